package meridian.client.grpc;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClientOptions;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(60)
class DialTest {
  @Test
  void aSilentPeerDoesNotKeepVertxFromClosing() throws Exception {
    var http =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false);
    try (var server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      Vertx vertx = Vertx.vertx(Dialling.clientOptions());
      var dial = new Dial(vertx, new GrpcClientOptions(), http, Optional.empty());
      var request =
          dial.client()
              .request(SocketAddress.inetSocketAddress(server.getLocalPort(), "127.0.0.1"));
      try (Socket peer = server.accept()) {
        assertNotEquals(-1, peer.getInputStream().read());

        vertx.close().await();

        assertTrue(request.failed());
      }
    }
  }
}
