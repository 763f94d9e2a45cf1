package meridian.client;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.model.Key;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class DriverTest {
  /// It would register a wait that no timer thread is left to end.
  @Test
  void whoComesWhileItIsBeingClosedIsTurnedAway() {
    var transport = new InMemoryTransport(new FakeStore(1), "oregon");
    var host = new StreamHost(new Session(SessionConfig.of(1), -1, new Random(1)), transport);
    host.start(-1);
    var driver = new Driver(host);
    var late = new CompletableFuture<Boolean>();
    driver.enter(
        session -> {
          Thread thread =
              Thread.ofPlatform()
                  .start(
                      () -> {
                        try {
                          driver.enter(any -> late.complete(true));
                        } catch (PermanentException closed) {
                          late.completeExceptionally(closed);
                        }
                      });
          while (thread.getState() != Thread.State.WAITING) {
            Thread.onSpinWait(); // until it has come as far as it can
          }
          driver.close();
        });
    var refused = Assertions.assertThrows(CompletionException.class, late::join);
    assertInstanceOf(PermanentException.class, refused.getCause());
  }

  /// The interrupt comes as the request leaves, before its thread has begun to wait.
  @Test
  @Timeout(20)
  void anInterruptRightAfterTheCommitEndsItAtOnce() {
    Thread caller = Thread.currentThread();
    var real = InMemoryTransport.ofTwoRegions();
    var interrupting =
        (Transport)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("send")
                      && (arguments[1] instanceof ClientMessage.Commit
                          || arguments[1] instanceof ClientMessage.Execute)) {
                    if (Thread.currentThread().equals(caller)) {
                      caller.interrupt();
                    }
                    return null;
                  }
                  return method.invoke(real, arguments);
                });
    try (Database db =
        Meridian.connect(interrupting, Options.defaults().withTimeout(Duration.ofSeconds(50)))) {
      assertThrows(UnknownOutcomeException.class, () -> db.put(Key.utf8("a"), Value.number(1)));
      assertTrue(Thread.interrupted());
      assertThrows(UnknownOutcomeException.class, () -> db.add(Key.utf8("a"), 1));
      assertTrue(Thread.interrupted());
    }
  }
}
