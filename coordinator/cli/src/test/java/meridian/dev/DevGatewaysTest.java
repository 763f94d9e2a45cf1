package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vertx.core.Vertx;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import meridian.config.GatewayConfig;
import meridian.gateway.Gateway;
import meridian.runtime.grpc.NodeServer;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.Test;

class DevGatewaysTest {
  @Test
  void aBusyPortIsAnErrorOnlyIfTheUserChoseIt() throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    var config = GatewayConfig.embedded(TlsFiles.NONE, List.of());
    try (var busy = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        var gateway = new Gateway(config, List.of(), "", _ -> {})) {
      int port = busy.getLocalPort();
      for (var listener :
          List.<DevGateways.Listener>of(
              gateway::listenForPostgres, address -> gateway.listenForHttp(vertx, address))) {
        assertThrows(
            BindException.class, () -> DevGateways.listen(listener, Optional.of(port), 0, 0));
        assertNotEquals(port, DevGateways.listen(listener, Optional.empty(), port, 0));
      }
    } finally {
      vertx.close().await();
    }
  }
}
