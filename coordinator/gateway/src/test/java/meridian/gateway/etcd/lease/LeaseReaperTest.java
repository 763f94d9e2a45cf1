package meridian.gateway.etcd.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import meridian.client.Database;
import meridian.gateway.access.TestServer;
import meridian.model.EtcdLeaseRows;
import meridian.model.Value;
import meridian.server.etcd.LeaseReaper;
import meridian.server.etcd.LeaseStore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The test is the lease clock. Its row stays absent, so the server's own reaper does not run.
@Tag("slow")
class LeaseReaperTest {
  private static TestServer server;
  private static Database db;

  private final LeaseReaper reaper = new LeaseReaper();

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    server = new TestServer(folder);
    db = server.node().server().reaper().withReservedKeys();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void endAllLeases() {
    new LeaseReaper().pass(db, () -> Long.MAX_VALUE - 1);
  }

  @Test
  void aLeaseEndsAtItsDeadlineAndNotBefore() {
    grant(1, 250, 5_000);
    reaper.pass(db, () -> 4_999);
    assertEquals(250, db.scan(EtcdLeaseRows.STATES).count());
    reaper.pass(db, () -> 5_000);
    assertEquals(0, db.scan(EtcdLeaseRows.RENEWED).count());
  }

  @Test
  void aLeaseThatWasRenewedAfterItWasFoundSurvives() {
    grant(1, 1, 5_000);
    renew(1, 5_000);
    // This is the row that a lagging replica shows.
    db.put(EtcdLeaseRows.due(5_000, 1), Value.EMPTY);
    reaper.pass(db, () -> 5_000);
    db.delete(EtcdLeaseRows.due(5_000, 1));
    assertTrue(exists(1));
  }

  @Test
  void aClockThatIsSetBackDuringAPassEndsNoLeaseEarlyOrLate() {
    grant(1, 1, 5_000);
    // A restore ends after the pass has begun.
    var clock = new AtomicLong(30_000);
    reaper.pass(db, () -> clock.getAndSet(0));
    assertTrue(exists(1));
    reaper.pass(db, () -> 5_000);
    assertFalse(exists(1));
  }

  @Test
  void aSlowRenewalDoesNotShortenALease() {
    grant(1, 1, 50_000);
    renew(1, 0);
    reaper.pass(db, () -> 49_999);
    assertTrue(exists(1));
  }

  @Test
  void aDeadlineBehindTheLastPassIsFoundWithinAMinute() {
    reaper.pass(db, () -> 10_000);
    grant(1, 1, 5_000);
    reaper.pass(db, () -> 70_000);
    assertFalse(exists(1));
  }

  @Test
  void idleLeasesCostAPassNothing() {
    long withoutLeases = bytesReadByAPass(1_000);
    grant(1, 1_000, 1_000_000);
    assertEquals(withoutLeases, bytesReadByAPass(2_000));
    assertTrue(bytesReadByAPass(1_000_000) > withoutLeases);
  }

  private long bytesReadByAPass(long clock) {
    var bytes = new AtomicLong();
    reaper.pass(db.newSession(bytes::addAndGet), () -> clock);
    return bytes.get();
  }

  private static boolean exists(long id) {
    return db.get(EtcdLeaseRows.state(id)).isPresent();
  }

  private static void grant(long firstId, int count, long deadline) {
    db.transact(
        tx -> {
          LongStream.range(firstId, firstId + count)
              .forEach(id -> EtcdLeaseRows.granted(id, 2, deadline).forEach(tx::put));
        });
  }

  private static void renew(long id, long clock) {
    db.transact(
        tx -> {
          LeaseStore.renew(tx, LeaseStore.find(tx, id).orElseThrow(), clock);
        });
  }
}
