package meridian.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.RetriableException;
import meridian.model.NodeId;
import meridian.runtime.Cluster;
import meridian.runtime.Meter;
import meridian.tls.Certificates;
import meridian.tls.Own;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which peers may connect over TLS, and the errors that both sides report for a refusal.
@Tag("slow")
class TlsTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final Validity DAY = Validity.ofDays(1);

  @TempDir private static Path folder;

  private final Nodes nodes = new Nodes();
  private final Said said = new Said("meridian.tls", "meridian.peers");

  @BeforeAll
  static void makeCertificates() throws Exception {
    Authority shop = Authority.create(folder.resolve("shop"), "shop", DAY);
    Authority next = Authority.create(folder.resolve("next"), "shop", DAY);
    Authority week = Authority.create(folder.resolve("week"), "week", DAY);
    Instant yesterday = Instant.now().minus(Duration.ofDays(1));
    Validity over = new Validity(yesterday.minus(Duration.ofDays(1)), yesterday);
    node(shop, "a", A, A.number(), DAY);
    node(shop, "b", B, B.number(), DAY);
    node(shop, "other-region", A, B.number(), DAY);
    node(shop, "other-number", B, 3, DAY);
    node(shop, "expired", B, B.number(), over);
    node(next, "a", A, A.number(), DAY);
    node(week, "b", B, B.number(), DAY);
    shop.signClient("ana", DAY);
  }

  private static void node(Authority by, String name, NodeId in, long number, Validity validity)
      throws IOException {
    by.signNode(name, Nodes.region(in).name(), Optional.of(number), List.of(), validity);
  }

  @AfterEach
  void close() throws Exception {
    nodes.close();
    said.close();
  }

  private static TlsFiles files(String name) {
    return TlsFiles.parse(name, folder);
  }

  private NodeServer start(NodeId id, TlsFiles files) throws Exception {
    return nodes.start(
        id, new Probe(), files.isNone() ? Optional.empty() : Optional.of(Certificates.open(files)));
  }

  @Test
  void nodesTalkToEachOther() throws Exception {
    var probeA = new Probe();
    var a = nodes.start(A, probeA, Optional.of(Certificates.open(files("shop/a"))));
    nodes.connect(a, start(B, files("shop/b")));
    assertEquals("", a.peers().get(B).trouble());
  }

  /// Asserts that A refuses B's certificate, and that both report the expected reasons.
  private void refused(TlsFiles files, String reasonOfA, String reasonOfB) throws Exception {
    var a = start(A, files("shop/a"));
    var b = start(B, files);
    b.join(new Cluster(List.of(Nodes.member(a)))).await(10, TimeUnit.SECONDS);
    said.await(reasonOfA);
    Nodes.await(() -> !b.peers().get(A).trouble().equals("not reached yet"));
    String trouble = b.peers().get(A).trouble();
    assertTrue(trouble.contains(reasonOfB), trouble);
    assertEquals(0, a.counters().get(Meter.STREAMS_OPENED));
  }

  @Test
  void aClientsCertificateIsNoNodes() throws Exception {
    String why =
        "meridian:shop/client/ana is a client certificate, but a node certificate is required";
    refused(files("shop/ana"), why, why);
  }

  @Test
  void aNodeOfAnotherRegionIsRefused() throws Exception {
    String why = "meridian:shop/node/region-n1/2 is not valid for region region-n2";
    refused(files("shop/other-region"), why, why);
  }

  @Test
  void anotherNodesCertificateIsRefused() throws Exception {
    String why = "meridian:shop/node/region-n2/3 belongs to another node";
    refused(files("shop/other-number"), why, why);
  }

  @Test
  void aCertificateOfAnotherAuthorityIsRefused() throws Exception {
    refused(
        TlsFiles.of(
            folder.resolve("shop/ca.crt"),
            folder.resolve("week/b.crt"),
            folder.resolve("week/b.key")),
        "O=week, which is not trusted here",
        "the peer does not accept this side's certificate, CN=b,O=week");
  }

  @Test
  void whoeverDialsRefusesAnotherAuthorityToo() throws Exception {
    refused(
        files("week/b"),
        "the peer does not accept this side's certificate, CN=a,O=shop",
        "O=shop, which is not trusted here");
  }

  @Test
  void plainTextAndTlsDoNotMeet() throws Exception {
    refused(
        TlsFiles.NONE, "the peer uses plain text, but this side uses TLS", "it may require TLS");
  }

  @Test
  void tlsAndPlainTextDoNotMeet() throws Exception {
    var a = start(A, TlsFiles.NONE);
    var b = start(B, files("shop/b"));
    b.join(new Cluster(List.of(Nodes.member(a)))).await(10, TimeUnit.SECONDS);
    said.await("it may require TLS");
    Nodes.await(() -> b.peers().get(A).trouble().contains("the peer uses plain text"));
  }

  @Test
  void anExpiredCertificateIsRefused() throws Exception {
    var a = start(A, files("shop/a"));
    Own expired = Own.read(folder.resolve("shop/expired.crt"), folder.resolve("shop/expired.key"));
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(
        expired.managers().getKeyManagers(),
        new TrustManager[] {Certificates.open(files("shop/b")).current().trust()},
        null);
    try (var socket = (SSLSocket) context.getSocketFactory().createSocket(Nodes.HOST, a.port())) {
      assertThrows(IOException.class, () -> readAll(socket));
    }
    said.await("CN=expired,O=shop, has expired at");
    assertTrue(a.counters().get(Meter.CONNECTIONS_REFUSED) > 0);

    var error =
        assertThrows(
            IllegalArgumentException.class, () -> Certificates.open(files("shop/expired")));
    assertTrue(error.getMessage().contains("has expired at"), error.getMessage());
  }

  private static void readAll(SSLSocket socket) throws IOException {
    socket.startHandshake();
    socket.getInputStream().readAllBytes();
  }

  @Test
  void aClientIsToldWhatIsWrong() throws Exception {
    String address = "127.0.0.1:" + start(A, files("shop/a")).port();
    String ca = folder.resolve("shop/ca.crt").toString();
    clientHears(address, "it may require TLS");
    clientHears(address + "?ca=" + ca, "the peer requires a certificate from this side");
    clientHears(
        address + "?ca=" + folder.resolve("week/ca.crt"), "O=shop, which is not trusted here");
    clientHears(
        "localhost" + address.substring(9) + "?ca=" + ca, "the peer requires a certificate");
  }

  private static void clientHears(String uri, String reason) {
    Options hurried = Options.defaults().withConnectTimeout(Duration.ofMillis(700));
    var error = assertThrows(RetriableException.class, () -> Meridian.connect(uri, hurried));
    assertTrue(error.getMessage().contains(reason), error.getMessage());
  }

  /// First both authorities are trusted, then there is a certificate of the new one.
  @Test
  void newFilesAreTakenOverAndOpenStreamsStay() throws Exception {
    Path live = Files.createDirectory(folder.resolve("live"));
    for (String file : List.of("ca.crt", "a.crt", "a.key")) {
      Files.copy(folder.resolve("shop").resolve(file), live.resolve(file));
    }
    var a = start(A, files("live/a"));
    var b = start(B, files("shop/b"));
    nodes.connect(a, b);
    BigInteger before = serialOf(a);

    Files.writeString(
        live.resolve("ca.crt"),
        Files.readString(folder.resolve("shop/ca.crt"))
            + Files.readString(folder.resolve("next/ca.crt")));
    Files.copy(
        folder.resolve("next/a.crt"), live.resolve("a.crt"), StandardCopyOption.REPLACE_EXISTING);
    said.await("a.key is not the key of the certificate");
    assertEquals(before, serialOf(a), "what cannot be used is in use");
    Files.copy(
        folder.resolve("next/a.key"), live.resolve("a.key"), StandardCopyOption.REPLACE_EXISTING);
    said.await("new certificates are in use");
    Nodes.await(() -> !before.equals(serialOf(a)));
    assertNotEquals(before, serialOf(a));
    assertEquals(2, a.counters().get(Meter.STREAMS_OPENED));
    assertTrue(a.peers().get(B).connected() && b.peers().get(A).connected());
  }

  /// Returns the serial number of the certificate that the node presents to a new connection.
  private static BigInteger serialOf(NodeServer node) {
    TlsFiles both =
        new TlsFiles(
            Optional.of(folder.resolve("live/ca.crt")),
            Optional.of(folder.resolve("shop/b.crt")),
            Optional.of(folder.resolve("shop/b.key")));
    SSLContext context = Certificates.open(both).current().context();
    try (var socket =
        (SSLSocket) context.getSocketFactory().createSocket(Nodes.HOST, node.port())) {
      socket.startHandshake();
      var shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];
      return shown.getSerialNumber();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aKeyThatOthersMayReadIsWarnedOfOnce() throws Exception {
    Path open = Files.createDirectory(folder.resolve("open"));
    for (String file : List.of("ca.crt", "a.crt", "a.key")) {
      Files.copy(folder.resolve("shop").resolve(file), open.resolve(file));
    }
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("shop/a.key"))));
    Files.setPosixFilePermissions(
        open.resolve("a.key"), PosixFilePermissions.fromString("rw-r--r--"));
    Certificates.open(files("open/a"));
    Certificates.open(files("open/a"));
    assertEquals(1, said.count("open/a.key: chmod 600"));
  }

  @Test
  void nothingIsOverwritten() {
    assertThrows(IOException.class, () -> Authority.create(folder.resolve("shop"), "shop", DAY));
    Authority shop = Authority.open(folder.resolve("shop"));
    assertThrows(IOException.class, () -> shop.signClient("ana", DAY));
    assertThrows(IllegalArgumentException.class, () -> shop.signClient("../ana", DAY));
  }
}
