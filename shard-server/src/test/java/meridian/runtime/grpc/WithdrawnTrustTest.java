package meridian.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.cert.Rotation;
import meridian.model.NodeId;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Open connections end when trust in the peer does. Node B has a copy of its files that never
/// changes, as a thief would, so A has to close both the connection that it has accepted and the
/// one that it has opened.
class WithdrawnTrustTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final Validity DAY = Validity.ofDays(1);

  @TempDir private Path folder;
  @TempDir private Path stolen;

  private final Nodes nodes = new Nodes();
  private final Said said = new Said("meridian.tls", "meridian.peers");
  private Authority authority;
  private NodeServer a;
  private NodeServer b;

  @BeforeEach
  void createAuthority() throws IOException {
    authority = Authority.create(folder, "shop", DAY);
  }

  @AfterEach
  void close() throws Exception {
    nodes.close();
    said.close();
  }

  private void connect(Validity ofB) throws Exception {
    authority.signNode("a", Nodes.region(A).name(), Optional.of(1L), List.of(), DAY);
    a = nodes.start(A, new Probe(), Optional.of(Certificates.open(TlsFiles.parse("a", folder))));
    authority.signNode("b", Nodes.region(B).name(), Optional.of(2L), List.of(), ofB);
    for (String file : List.of("ca.crt", "b.crt", "b.key")) {
      Files.copy(folder.resolve(file), stolen.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    b = nodes.start(B, new Probe(), Optional.of(Certificates.open(TlsFiles.parse("b", stolen))));
    nodes.connect(a, b);
  }

  private void bothConnectionsEnd(String reason) {
    said.await(":%d: its certificate, CN=b,O=shop, %s".formatted(b.port(), reason));
    Nodes.await(() -> !a.peers().get(B).connected() && !b.peers().get(A).connected());
    Nodes.await(() -> a.peers().get(B).trouble().contains(reason)); // of a new attempt
    assertFalse(a.peers().get(B).connected());
  }

  @Test
  void whenItsCertificateIsRevoked() throws Exception {
    connect(DAY);
    authority.revoke("b");
    bothConnectionsEnd("is revoked");
  }

  @Test
  void unusableFilesCanAddRevocationsButNotRemoveThem() throws Exception {
    for (String name : List.of("ana", "bob")) {
      authority.signClient(name, DAY);
    }
    var ana = Certificates.open(TlsFiles.parse("ana", folder));
    String key = Files.readString(folder.resolve("ana.key"));
    Files.writeString(folder.resolve("ana.key"), "not a key");
    authority.revoke("bob");
    lookUntil(ana, () -> ana.current().revokedCount() == 1);

    Files.writeString(folder.resolve("ana.key"), key);
    Files.move(folder.resolve("ana.crt"), folder.resolve("aside"));
    Files.writeString(folder.resolve("ana.crt"), "not a certificate");
    Files.delete(folder.resolve("ca.crl"));
    lookUntil(ana, () -> ana.warning().orElse("").contains("ana.crt has no certificate"));
    assertEquals(1, ana.current().revokedCount());

    Files.move(
        folder.resolve("aside"), folder.resolve("ana.crt"), StandardCopyOption.REPLACE_EXISTING);
    lookUntil(ana, () -> ana.current().revokedCount() == 0);
    said.await("ca.crl is missing or has lost 1 of its entries");
  }

  private static void lookUntil(Certificates certificates, BooleanSupplier condition) {
    Nodes.await(
        () -> {
          certificates.look();
          return condition.getAsBoolean();
        });
  }

  @Test
  void whenItsCertificateExpires() throws Exception {
    connect(new Validity(DAY.from(), Instant.now().plusSeconds(5)));
    said.await("the certificate CN=b,O=shop expires at");
    bothConnectionsEnd("has expired");
  }

  @Test
  void whenItsAuthorityIsRemoved() throws Exception {
    connect(DAY);
    Rotation rotation = new Rotation(folder);
    rotation.begin(DAY);
    rotation.renew(name -> {});
    rotation.finish();
    bothConnectionsEnd("is from CN=authority");
  }

  @Test
  void anExpiredAuthorityIsNotTrusted() throws Exception {
    Path brief = folder.resolve("brief");
    Instant end = Instant.now().plusSeconds(3);
    Authority.create(brief, "shop", new Validity(DAY.from(), end)).signClient("ana", DAY);
    var ana = Certificates.open(TlsFiles.parse("ana", brief));
    assertTrue(ana.warning().orElseThrow().startsWith("the authority CN=authority"));
    Nodes.await(() -> ana.current().complaintAboutOwn().isPresent());
    assertTrue(ana.current().complaintAboutOwn().orElseThrow().contains("which has expired"));
  }

  @Test
  void aDamagedRevocationListIsNotTakenForAnEmptyOne() throws Exception {
    authority.signClient("ana", DAY);
    Files.writeString(folder.resolve("ca.crl"), "not a list");
    var error =
        assertThrows(
            IllegalArgumentException.class, () -> Certificates.open(TlsFiles.parse("ana", folder)));
    assertTrue(error.getMessage().contains("ca.crl has no revocation list"), error.getMessage());
  }
}
