package meridian.gateway.access;

import static meridian.gateway.access.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.runtime.grpc.NodeServer;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class LoopConnectionsTest {
  @Test
  void aBusyLoopGetsItsAnswersOnItsOwnThreadUntilTheLoginEnds(@TempDir Path folder)
      throws Exception {
    Vertx vertx = NodeServer.vertx(1);
    Context loop = vertx.getOrCreateContext();
    Key key = Key.utf8("a");
    try (var server = new TestServer(folder);
        var callers = server.callers()) {
      var lease = callers.lease(CallerCredentials.ANONYMOUS, "127.0.0.1");
      Timestamp version = lease.database().put(key, Value.utf8("1"));
      for (int i = 0; i < LoopConnections.CALLS_MIN; i++) {
        assertSame(lease.database(), lease.databaseOn(loop));
      }
      eventually(() -> !lease.databaseOn(loop).equals(lease.database()));
      Database own = lease.databaseOn(loop);

      var staysOnThread = new CompletableFuture<Boolean>();
      var answer = new CompletableFuture<CallbackResult<List<Optional<Entry>>>>();
      loop.runOnContext(
          _ -> {
            Thread caller = Thread.currentThread();
            own.nonBlocking()
                .orElseThrow()
                .getAll(
                    List.of(key),
                    ReadOptions.STRICT,
                    result -> {
                      staysOnThread.complete(Thread.currentThread().equals(caller));
                      answer.complete(result);
                    });
          });
      assertTrue(staysOnThread.get());
      var found = (CallbackResult.Ok<List<Optional<Entry>>>) answer.get();
      assertEquals(Optional.of(version), found.value().getFirst().flatMap(Entry::version));

      lease.invalidate();
      lease.close();
      assertThrows(PermanentException.class, () -> own.get(key));
    } finally {
      vertx.close().await();
    }
  }
}
