package meridian.simulate.workload;

import java.util.List;
import java.util.Optional;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.oracle.VersionOracle;
import meridian.txn.Attempt;
import meridian.txn.CausalContext;
import meridian.txn.LeaseOperations;
import meridian.txn.Session;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;

/// A scenario in which a lock's holder dies while another key of its lease is on an unavailable
/// shard. The lock must be released before that shard returns, or an unrelated outage would block
/// its waiters (rule X7).
final class AbandonedLockScenario {
  private static final LeaseId LEASE = new LeaseId("", 1);
  private static final Key LOCK = Key.utf8("zz/lock");
  private static final Key OTHER = Key.utf8("a/abandoned");
  private static final long TTL_MILLIS = 2_000;
  private static final long RELEASE_MICROS_MAX = 30_000_000;

  private enum Phase {
    IDLE,
    WANTED,
    REQUESTED,
    HELD
  }

  private Phase phase = Phase.IDLE;

  /// Starts the scenario unless both keys are in one shard. Faults and migrations must have ended.
  void begin(SimulatedCluster cluster) {
    if (!owner(cluster, OTHER).equals(owner(cluster, LOCK))) {
      phase = Phase.WANTED;
    }
  }

  Optional<String> unfinished() {
    return Optional.of("the abandoned lock is " + phase).filter(_ -> phase != Phase.IDLE);
  }

  ClientTask task(Session session, SimulatedCluster cluster) {
    return new Holder(session, cluster);
  }

  private static ShardId owner(SimulatedCluster cluster, Key key) {
    return cluster.map().shardMap().owner(key).id();
  }

  /// Grants the lease and attaches both keys in one transaction, so that it cannot expire in
  /// between.
  private static void acquire(Attempt attempt) {
    LeaseOperations.grant(attempt, LEASE, TTL_MILLIS);
    attempt.put(LeaseSpace.lockAttachment(LEASE, LOCK), Value.wrap(LOCK.unsafeBytes()));
    attempt.put(LOCK, Value.EMPTY, new Lifetime.Leased(LEASE));
    attempt.put(LeaseSpace.attachment(LEASE, OTHER), Value.wrap(OTHER.unsafeBytes()));
    attempt.put(OTHER, Value.EMPTY, new Lifetime.Leased(LEASE));
    attempt.commit();
  }

  private final class Holder implements ClientTask {
    private final Session session;
    private final SimulatedCluster cluster;
    private boolean isBusy;
    private boolean isCommitted;
    private long stalledMicros;

    Holder(Session session, SimulatedCluster cluster) {
      this.session = session;
      this.cluster = cluster;
    }

    @Override
    public void step(boolean isWorking, long nowMicros) {
      phase =
          switch (phase) {
            case IDLE -> Phase.IDLE;
            case WANTED -> request();
            case REQUESTED -> stallBeforeExpiry(nowMicros);
            case HELD -> awaitRelease(nowMicros);
          };
    }

    /// Requests the lock. If the outcome is unknown, the scenario is skipped rather than retried,
    /// because the same lease cannot be granted twice.
    private Phase request() {
      isBusy = true;
      var _ =
          session.transact(
              new CausalContext(),
              TxnOptions.within(5_000_000),
              AbandonedLockScenario::acquire,
              result -> {
                isBusy = false;
                isCommitted = result.end() instanceof TxnEnd.Committed;
              });
      return Phase.REQUESTED;
    }

    /// Makes the other key's shard unavailable once the lock is held. This must precede the lease's
    /// expiry, because a cleanup transaction that has begun to commit locks both keys.
    private Phase stallBeforeExpiry(long nowMicros) {
      VersionOracle versions = cluster.oracles().versions();
      List<Key> rows =
          List.of(
              LOCK,
              LeaseSpace.state(LEASE),
              LeaseSpace.keepAlive(LEASE),
              LeaseSpace.lockAttachment(LEASE, LOCK));
      if (isBusy
          || (isCommitted
              && rows.stream()
                  .anyMatch(key -> versions.writtenAfter(key, Timestamp.ZERO).isEmpty()))) {
        return Phase.REQUESTED;
      }
      if (!isCommitted || !exists(LeaseSpace.keepAlive(LEASE))) {
        return Phase.IDLE;
      }
      stalledMicros = nowMicros;
      cluster.messageFaults().stall(owner(cluster, OTHER));
      return Phase.HELD;
    }

    private Phase awaitRelease(long nowMicros) {
      if (exists(LOCK)) {
        Invariant.check(
            nowMicros - stalledMicros <= RELEASE_MICROS_MAX,
            "the lock of an expired lease waits for the unavailable shard of %s",
            OTHER);
        return Phase.HELD;
      }
      cluster.messageFaults().resume(owner(cluster, OTHER));
      return Phase.IDLE;
    }

    private boolean exists(Key key) {
      return cluster.oracles().versions().asOf(key, Timestamp.MAX).isPresent();
    }

    @Override
    public boolean isIdle() {
      return !isBusy;
    }
  }
}
