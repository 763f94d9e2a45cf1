package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.stream.Stream;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.model.Key;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Timeout(30)
@Isolated("forces garbage collections")
class ConnectionLeakGuardTest {
  private static final Key KEY = Key.utf8("lock");

  private final Logger logger = Logger.getLogger(ConnectionLeakGuard.class.getName());
  private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();

  @BeforeEach
  void captureWarnings() {
    logger.setFilter(
        warning -> {
          if (Stream.of(warning.getThrown().getStackTrace())
              .anyMatch(frame -> frame.getClassName().equals(getClass().getName()))) {
            warnings.add(warning.getMessage());
          }
          return false;
        });
  }

  @AfterEach
  void restoreLogger() {
    logger.setFilter(null);
  }

  private static Database view() {
    var transport = new InMemoryTransport(new FakeStore(10), "oregon");
    return Meridian.connect(transport, Options.defaults()).withTimeout(Duration.ofSeconds(5));
  }

  private static CompletableFuture<Void> leakLock(boolean closesView) {
    Database db = view();
    db.newSession().close();
    Lease lease = db.leases().grant(Duration.ofMinutes(5));
    db.lock(KEY, lease);
    if (closesView) {
      db.close();
    }
    return lease.whenLost();
  }

  private String nextWarning() throws InterruptedException {
    String warning = null;
    while (warning == null) {
      System.gc();
      warning = warnings.poll(50, TimeUnit.MILLISECONDS);
    }
    return warning;
  }

  @Test
  void onlyAnUnreachableConnectionIsReleasedAfterItsViewWasClosed() throws Exception {
    List<Database> shared = new ArrayList<>(List.of(view()));
    shared.getFirst().close();
    CompletableFuture<Void> lost = leakLock(true);
    assertTrue(nextWarning().contains("was closed"));
    lost.get();
    assertEquals(Optional.empty(), shared.removeFirst().get(KEY));
    assertTrue(nextWarning().contains("was closed"));
  }

  @Test
  void aLockThatIsHeldForTheLifeOfTheProcessStays() throws Exception {
    CompletableFuture<Void> lost = leakLock(false);
    assertTrue(nextWarning().contains("keeps renewing"));
    assertFalse(lost.isDone());
  }
}
