package meridian.client.grpc;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClientOptions;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DialTest {
  @Test
  void connectsAndClosesAfterGarbageCollections() throws Exception {
    Vertx vertx = Vertx.vertx(Dialling.clientOptions());
    try {
      Promise<Void> closed = Promise.promise();
      HttpServer server =
          vertx
              .createHttpServer()
              .connectionHandler(connection -> connection.closeHandler(closed::complete))
              .requestHandler(_ -> {})
              .listen(0, "127.0.0.1")
              .await(30, SECONDS);
      var http =
          new HttpClientOptions()
              .setProtocolVersion(HttpVersion.HTTP_2)
              .setHttp2ClearTextUpgrade(false);
      var dial = new Dial(vertx, new GrpcClientOptions(), http, Optional.empty());
      System.gc();
      dial.client()
          .request(SocketAddress.inetSocketAddress(server.actualPort(), "127.0.0.1"))
          .await(30, SECONDS);
      System.gc();
      dial.close();
      closed.future().await(30, SECONDS);
    } finally {
      vertx.close().await();
    }
  }
}
