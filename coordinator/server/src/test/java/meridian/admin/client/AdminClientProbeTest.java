package meridian.admin.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.Routes;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.model.ErrorReason;
import meridian.runtime.grpc.NodeServer;
import meridian.runtime.grpc.TlsPort;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AdminClientProbeTest {
  private final Vertx vertx = NodeServer.vertx(1);
  private final List<Boolean> requestsOverTls = new CopyOnWriteArrayList<>();
  @TempDir private Path folder;

  @BeforeEach
  void certify() throws Exception {
    Authority.create(folder, "shop", Validity.ofDays(1))
        .signNode("node", "oregon", Optional.of(1L), List.of(), Validity.ofDays(1));
  }

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  /// Starts a mock of a server, and returns its address.
  private String listen(HttpServerOptions options) {
    return "127.0.0.1:"
        + vertx
            .createHttpServer(options)
            .requestHandler(
                request -> {
                  requestsOverTls.add(request.isSSL());
                  request.response().end();
                })
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
  }

  private void sendWithCertificates(String at) throws AdminException, InterruptedException {
    try (var client = AdminClient.of(at, folder.resolve("node").toString())) {
      client.send(Routes.PIN_LEADER, new ClusterRequest.PinLeader("s1", "n1"));
    }
  }

  @Test
  void onlyARefusedConnectionShowsThatAServerHasStopped() {
    assertFalse(isSilence(new ClosedChannelException()));
    assertTrue(isSilence(new NoRouteToHostException()));
    assertTrue(isSilence(new SocketException("Network is unreachable")));
    assertTrue(isSilence(new UnresolvedAddressException()));
  }

  private static boolean isSilence(Exception cause) {
    return ServerProbe.isSilence(new ConnectException().initCause(cause));
  }

  @Test
  void aTlsPortGetsNoPlainText() throws Exception {
    var refusals = new AtomicInteger();
    var port =
        new TlsPort(
            Certificates.open(TlsFiles.parse("node", folder)),
            ClientAuth.REQUIRED,
            "n1",
            refusals::incrementAndGet);
    sendWithCertificates(listen(port.secured(new HttpServerOptions())));
    assertEquals(0, refusals.get());
    assertEquals(List.of(true), requestsOverTls);
  }

  @Test
  void aClientWithCertificatesSendsPlainTextOnlyOnRequest() throws Exception {
    String plain = listen(new HttpServerOptions());
    for (String at : List.of(plain, plain + "," + plain)) {
      var refusal = assertThrows(AdminException.class, () -> sendWithCertificates(at));
      assertEquals(ErrorReason.UNAVAILABLE, refusal.reason(), refusal::getMessage);
      assertTrue(refusal.getMessage().contains("--at http://" + plain), refusal::getMessage);
    }
    // The mock takes a TLS handshake for a malformed request, and rejects it before its handler.
    assertEquals(List.of(), requestsOverTls);

    sendWithCertificates("http://" + plain);
    assertEquals(List.of(false), requestsOverTls);
  }
}
