package meridian.client;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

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
}
