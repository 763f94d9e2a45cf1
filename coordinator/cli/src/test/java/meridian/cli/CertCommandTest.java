package meridian.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import meridian.exit.ExitCode;
import meridian.tls.Own;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests the files and output of `meridian cert`.
class CertCommandTest {
  @TempDir private Path folder;

  private final StringWriter said = new StringWriter();

  @BeforeEach
  void makeAuthority() throws Exception {
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        cluster: shop
        nodes:
          - {id: 1, region: oregon, host: 10.1.0.10, port: 1}
          - {id: 2, region: taiwan, host: 10.2.0.10, port: 1}
          - {id: 3, region: oregon, host: 10.1.0.11, port: 1}
        """);
    assertEquals(0, cert("ca --cluster " + folder.resolve("cluster.yaml")));
  }

  private int cert(String words) {
    said.getBuffer().setLength(0);
    Stream<String> in = Stream.of("--in", folder.resolve("certs").toString());
    return new CommandLine(new CertCommand())
        .setOut(new PrintWriter(said))
        .setErr(new PrintWriter(said))
        .execute(Stream.concat(in, Stream.of(words.split(" "))).toArray(String[]::new));
  }

  private X509Certificate certificate(String name) {
    Path certs = folder.resolve("certs");
    return Own.read(certs.resolve(name + ".crt"), certs.resolve(name + ".key")).chain().getFirst();
  }

  @Test
  void aRotationKeepsTheFirstAuthorityOfAFederationMember() throws Exception {
    Files.createFile(folder.resolve("certs/member.key"));
    String first = Files.readString(folder.resolve("certs/ca.crt"));

    for (String step : new String[] {"begin", "renew", "finish", "begin"}) {
      assertEquals(0, cert("rotate " + step), said::toString);
    }

    assertEquals(first, Files.readString(folder.resolve("certs/ca-first.pem")));
    assertTrue(said.toString().contains("ca-first.pem instead of"), said::toString);
  }

  @Test
  void theServersOfARegionMayHaveANameInCommon() throws Exception {
    String cluster = "node --cluster " + folder.resolve("cluster.yaml");
    assertEquals(0, cert(cluster + " --region oregon --host oregon.shop.internal"));
    assertTrue(Files.notExists(folder.resolve("certs/node2.crt")));
    for (String name : new String[] {"node1", "node3"}) {
      String hosts = certificate(name).getSubjectAlternativeNames().toString();
      assertTrue(hosts.contains("oregon.shop.internal") && hosts.contains("10.1.0.1"), hosts);
    }
    assertEquals(0, cert(cluster)); // signs the remaining node
    assertTrue(Files.exists(folder.resolve("certs/node2.crt")));
    assertEquals(ExitCode.CANNOT_CREATE, cert(cluster));
    assertEquals(ExitCode.USAGE, cert(cluster + " --region sydney"));
    assertTrue(said.toString().contains("no nodes in sydney"), said::toString);
  }

  @Test
  void aRenewalNamesItsSignerAndANewerAuthorityThatDoesNotSign() {
    assertEquals(0, cert("user --days 30 ada"));
    String signer = certificate("ca").getSubjectX500Principal().getName();
    assertEquals(0, cert("rotate begin"));
    assertEquals(0, cert("renew ada"));
    assertTrue(said.toString().contains("signed by " + signer), said::toString);
    assertTrue(said.toString().contains("ca.key is the old key"), said::toString);
    Instant until = certificate("ada").getNotAfter().toInstant();
    assertTrue(until.isBefore(Instant.now().plus(Duration.ofDays(30))), until::toString);
    assertEquals(ExitCode.USAGE, cert("renew --days 0 ada"));
    assertEquals(ExitCode.USAGE, cert("rotate finish"));
    assertEquals(ExitCode.USAGE, cert("rotate sideways"));
  }

  @Test
  void aRevocationNamesEveryProcessThatNeedsTheList() {
    assertEquals(0, cert("client ana"));
    assertEquals(0, cert("revoke ana"));
    String list = folder.resolve("certs/ca.crl").toString();
    assertTrue(
        said.toString().contains(list + " beside ca.crt on every node, gateway and client."),
        said::toString);
  }

  @Test
  void whatIsRenewedIsGoodForAsLongAsIsSaid() {
    assertEquals(0, cert("client --days 1 ana"));
    X509Certificate old = certificate("ana");
    assertEquals(0, cert("renew --days 9 ana"));
    assertTrue(said.toString().contains("ana.crt"), said::toString);
    assertTrue(said.toString().contains("meridian:shop/client/ana"), said::toString);
    Instant until = certificate("ana").getNotAfter().toInstant();
    assertTrue(until.isAfter(old.getNotAfter().toInstant()));
    assertEquals(ExitCode.USAGE, cert("renew bob"));
    assertTrue(said.toString().contains("there is no file"), said::toString);
  }
}
