package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;
import meridian.model.RegionId;
import meridian.tls.TlsFiles;
import meridian.txn.ClientMessage.Reply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Netty logs a severe error if a connection finishes closing after its event loops have stopped.
@Tag("slow")
class TlsShutdownTest {
  private static final String SELF_SIGN =
      "openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=test"
          + " -addext subjectAltName=IP:127.0.0.1 -keyout test.key -out test.crt";

  @TempDir private Path folder;

  @Test
  void closingLogsNoError() throws Exception {
    assertEquals(
        0, new ProcessBuilder("sh", "-c", SELF_SIGN).directory(folder.toFile()).start().waitFor());
    var keys =
        new PemKeyCertOptions()
            .setKeyPath(folder.resolve("test.key").toString())
            .setCertPath(folder.resolve("test.crt").toString());
    var options = new HttpServerOptions().setSsl(true).setUseAlpn(true).setKeyCertOptions(keys);
    Logger netty = Logger.getLogger("io.netty.util.concurrent.DefaultPromise.rejectedExecution");
    List<Thread> loggers = new CopyOnWriteArrayList<>();
    netty.setFilter(_ -> loggers.add(Thread.currentThread()));
    Vertx vertx = Vertx.vertx();
    try {
      var server = vertx.createHttpServer(options).requestHandler(_ -> {});
      int port = server.listen(0, "127.0.0.1").await().actualPort();
      Thread loop = connectAndClose(port);
      assertTrue(loop.join(Duration.ofSeconds(20)));
      assertFalse(loggers.contains(loop));
    } finally {
      netty.setFilter(null);
      vertx.close().await();
    }
  }

  /// Delays the loop's next tasks, so that the other threads of Vert.x could stop before they run.
  private static void slowDown(Context loop, int turns) {
    if (turns > 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      loop.runOnContext(_ -> slowDown(loop, turns - 1));
    }
  }

  /// Returns the thread of the connection's event loop.
  private Thread connectAndClose(int port) throws Exception {
    var loop = new CompletableFuture<Thread>();
    try (var transport =
        new GrpcTransport(
            List.of(new Endpoint("127.0.0.1", port)),
            new RegionId(""),
            TlsFiles.parse("ca=test.crt", folder),
            Optional.empty(),
            Map.of(),
            new ClientLoop())) {
      transport.start(
          -1,
          new Transport.Events() {
            @Override
            public void onUp(int endpoint) {
              slowDown(Vertx.currentContext(), 20);
              loop.complete(Thread.currentThread());
            }

            @Override
            public void onDown(int endpoint, String why) {
              loop.completeExceptionally(new AssertionError(why));
            }

            @Override
            public void onReplies(int endpoint, List<Reply> replies) {}
          });
      transport.open(0);
      return loop.get(20, TimeUnit.SECONDS);
    }
  }
}
