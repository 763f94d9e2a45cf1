package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.LeaseSpace;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Locks and leases under late answers and interrupts.
@Timeout(60)
class LockAcquirerTest {
  private static final Key KEY = Key.utf8("lock");

  private final InMemoryTransport transport = new InMemoryTransport(new FakeStore(10), "oregon");
  private final Database db = Meridian.connect(transport, Options.defaults());
  private final Lease lease = db.leases().grant(Duration.ofMinutes(5));

  @AfterEach
  void close() {
    db.close();
  }

  @Test
  void aLockIsNotReturnedIfItsLeaseWasLostDuringTheCommit() {
    transport.lose(
        0,
        request -> false,
        reply -> {
          if (reply instanceof ClientMessage.Ended) {
            lease.onLoss().run();
          }
          return false;
        });
    var refused = assertThrows(PermanentException.class, () -> db.lock(KEY, lease));
    assertEquals(ErrorReason.NOT_FOUND, refused.errorReason());
  }

  @Test
  void aLockWithAnUnknownOutcomeIsNotLeftUnderALiveLease() {
    Thread caller = Thread.currentThread();
    transport.lose(
        0,
        request -> {
          if (request instanceof ClientMessage.Commit || request instanceof ClientMessage.Resolve) {
            caller.interrupt();
          }
          return false;
        },
        reply -> reply instanceof ClientMessage.Ended);
    assertThrows(UnknownOutcomeException.class, () -> db.lock(KEY, lease));
    assertTrue(Thread.interrupted());
    assertFalse(lease.isAlive());
  }

  @Test
  void anInterruptDuringAReleaseKeepsTheLease() {
    Lock lock = db.lock(KEY, lease);
    Thread caller = Thread.currentThread();
    var isFirst = new AtomicBoolean(true);
    transport.lose(
        0,
        request -> {
          boolean isLost = request instanceof ClientMessage.Read && isFirst.getAndSet(false);
          if (isLost) {
            caller.interrupt();
          }
          return isLost;
        },
        reply -> false);
    lock.close();
    assertTrue(Thread.interrupted());
    assertTrue(lease.isAlive());
    assertEquals(Optional.empty(), db.get(KEY));
  }

  @Test
  void anInterruptedThreadRevokesItsLease() {
    Thread.currentThread().interrupt();
    lease.close();
    assertTrue(Thread.interrupted());
    assertEquals(Optional.empty(), db.get(LeaseSpace.state(lease.id())));
  }
}
