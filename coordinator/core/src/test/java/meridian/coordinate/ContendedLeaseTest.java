package meridian.coordinate;

import static meridian.coordinate.VirtualCluster.SERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.client.Lease;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.Attempt;
import meridian.txn.ClientMessage;
import meridian.txn.ExpiredLeaseScanner;
import meridian.txn.TxnBody;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule X7: other clients cannot keep a dead holder's lock or keys alive.
@Tag("slow")
class ContendedLeaseTest {
  private static final Key LOCK = Key.utf8("lock");
  private static final long TTL_MILLIS = 5_000;

  /// The time that a commit across both shards takes, until a follower has applied it.
  private static final long COMMIT_MILLIS = 500;

  private final VirtualCluster cluster = new VirtualCluster();
  private final Database db = cluster.connect(SERVERS.getFirst()).database();
  private int writes;

  @Test
  void withoutContentionTheLockEndsWithTheKeys() {
    awaitLock(dieWith(900));
    assertEquals(0, leasedKeys());
  }

  @Test
  void aLeaseOfManyKeysEndsWithItsLock() {
    awaitLock(dieWith(9_000));
  }

  @Test
  void oneKeyIsOverwrittenAgainAndAgain() {
    assertEndsDespite(attempt -> attempt.put(key(0), Value.EMPTY));
  }

  @Test
  void theKeysAreOverwrittenOneAfterAnother() {
    assertEndsDespite(attempt -> attempt.put(key(writes++), Value.EMPTY));
  }

  @Test
  void additionsKeepAKeyInTheLease() {
    assertEndsDespite(attempt -> attempt.addBlind(key(0), 1));
  }

  @Test
  void manyHoldersDieAtOnce() {
    List<Key> locks = IntStream.range(0, 100).mapToObj(i -> Key.utf8("lock/" + i)).toList();
    List<LeaseId> leases = new ArrayList<>();
    try (Database holder = cluster.connect(SERVERS.getFirst()).database()) {
      for (Key lock : locks) {
        Lease lease = holder.leases().grant(Duration.ofMinutes(10));
        assertTrue(holder.tryLock(lock, lease).isPresent());
        holder.transact(
            tx -> {
              tx.put(key(0), Value.EMPTY, lease);
            });
        leases.add(lease.id());
      }
    }
    startReaper();
    keepWriting(attempt -> attempt.put(key(0), Value.EMPTY));
    db.withReservedKeys()
        .transact(
            tx -> {
              leases.forEach(lease -> tx.delete(LeaseSpace.keepAlive(lease)));
            });
    cluster.pass(2_000 + COMMIT_MILLIS);
    assertEquals(
        0, locks.stream().filter(lock -> db.get(lock, ReadOptions.NEAREST).isPresent()).count());
  }

  @Test
  void aRevokedHolderLosesItsLockAlthoughItsKeysAreContended() {
    startReaper();
    Database holder = cluster.connect(SERVERS.getFirst()).database();
    Lease lease = holder.leases().grant(Duration.ofMillis(TTL_MILLIS));
    assertTrue(holder.tryLock(LOCK, lease).isPresent());
    holder.transact(
        tx -> {
          IntStream.range(0, 900).forEach(i -> tx.put(key(i), Value.wrap(new byte[1_000]), lease));
        });
    keepWriting(attempt -> attempt.put(key(0), Value.EMPTY));
    Database remote = cluster.connect(SERVERS.get(1)).database();
    long revoked = cluster.millis();
    remote.leases().expire(lease.id());
    awaitLock(revoked + COMMIT_MILLIS);
  }

  @Test
  void aLockPassesFromOneDeadHolderToTheNextDuringASplit() {
    startReaper();
    for (int turn = 0; turn < 4; turn++) {
      long began = cluster.millis();
      try (Database holder = cluster.connect(SERVERS.get(turn % 3)).database()) {
        var _ = holder.lock(LOCK, holder.leases().grant(Duration.ofMillis(TTL_MILLIS)));
      }
      long waited = cluster.millis() - began;
      assertTrue(waited < TTL_MILLIS + 2_000 + COMMIT_MILLIS, waited + " ms");
      if (turn == 0) {
        cluster.after(1_000 * (TTL_MILLIS - 1_000), () -> cluster.planSplit(Key.utf8("k")));
      }
    }
    assertFalse(
        cluster
            .state(SERVERS.getFirst())
            .ownership()
            .migrations()
            .last()
            .orElseThrow()
            .isWithdrawal());
  }

  @Test
  void aShardThatFailsWhileItsKeysAreDeletedHoldsNoLock() {
    Key lock = Key.utf8("x-lock");
    try (Database holder = cluster.connect(SERVERS.getFirst()).database()) {
      Lease lease = holder.leases().grant(Duration.ofMillis(TTL_MILLIS));
      assertTrue(holder.tryLock(lock, lease).isPresent());
      holder.put(key(0), Value.EMPTY, lease);
    }
    var hasFailed = new AtomicBoolean();
    startReaper()
        .editRequests(
            request -> {
              if (request instanceof ClientMessage.Commit commit
                  && commit.writes().stream().map(Write::key).anyMatch(key(0)::equals)
                  && !hasFailed.getAndSet(true)) {
                cluster.cutOffLow(true);
              }
              return request;
            });
    cluster.pass(TTL_MILLIS + 2_000 + COMMIT_MILLIS);
    assertEquals(1, leasedKeys());
    Lease next = db.leases().grant(Duration.ofMillis(TTL_MILLIS));
    assertTrue(hasFailed.get());
    assertTrue(db.tryLock(lock, next).isPresent());

    cluster.cutOffLow(false);
    cluster.pass(15_000);
    assertEquals(0, leasedKeys());
    assertTrue(db.get(lock).isPresent());
  }

  private void assertEndsDespite(Consumer<Attempt> write) {
    long expiry = dieWith(900);
    keepWriting(write);
    awaitLock(expiry);
    cluster.pass(15_000);
    assertEquals(0, leasedKeys());
  }

  private void keepWriting(Consumer<Attempt> write) {
    VirtualCluster.Client writer = cluster.connect(SERVERS.getFirst());
    TxnBody body =
        attempt -> {
          write.accept(attempt);
          attempt.commit();
        };
    cluster.every(
        50,
        () ->
            writer.step(session -> session.transact(TxnOptions.within(1_000_000), body, _ -> {})));
  }

  private VirtualCluster.Client startReaper() {
    VirtualCluster.Client reaper = cluster.connect(SERVERS.get(1));
    cluster.every(
        250,
        () -> reaper.step(session -> ExpiredLeaseScanner.pass(session, KeyRange.ALL, _ -> {})));
    return reaper;
  }

  /// Takes the lock and writes `keys` keys under one lease, then crashes the holder. Returns the
  /// lease's expiry time in milliseconds.
  private long dieWith(int keys) {
    startReaper();
    try (Database holder = cluster.connect(SERVERS.getFirst()).database()) {
      Lease lease = holder.leases().grant(Duration.ofMillis(TTL_MILLIS));
      long expiry = cluster.millis() + TTL_MILLIS;
      assertTrue(holder.tryLock(LOCK, lease).isPresent());
      holder.transact(
          tx -> {
            tx.put(key(0), Value.number(0), lease);
            IntStream.range(1, keys)
                .forEach(i -> tx.put(key(i), Value.wrap(new byte[900_000 / keys]), lease));
          });
      return expiry;
    }
  }

  private void awaitLock(long expiry) {
    while (db.get(LOCK, ReadOptions.NEAREST).isPresent()) {
      assertTrue(cluster.millis() < expiry + 2_000 + COMMIT_MILLIS, "the lock is still held");
      cluster.pass(20);
    }

    assertTrue(cluster.millis() > expiry);
  }

  private long leasedKeys() {
    return IntStream.range(0, 900)
        .mapToObj(i -> cluster.state(SERVERS.getFirst()).latest(key(i)))
        .flatMap(Optional::stream)
        .filter(version -> version.value().isPresent() && !version.lifetime().isNone())
        .count();
  }

  private static Key key(int number) {
    return Key.utf8("q/" + number);
  }
}
