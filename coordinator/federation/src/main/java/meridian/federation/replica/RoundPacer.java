package meridian.federation.replica;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.node.NearbyServers;
import meridian.node.Now;

/// Makes the rounds of a busy server fewer and larger. It spaces them in time if the quorum is
/// distant (rule V9), and keeps the shards in step if it is near (rule V10).
public final class RoundPacer {
  /// A server is busy if it applies this many transactions within a round trip to a quorum. One
  /// client cannot cause that, since each of its transactions takes a round trip.
  private static final int BUSY_TRANSACTIONS = 8;

  private static final long BUSY_MICROS = 500_000;
  private static final long ROUND_TRIP_MICROS_MAX = 300_000;
  private static final int ROUNDS_PER_ROUND_TRIP = 10;

  /// Ticks are too rare to end a shorter interval on time.
  private static final long INTERVAL_MICROS_MIN = 3_000;

  private static final long INTERVAL_MICROS_MAX = 10_000;

  private final Collection<FederatedReplica> replicas;
  private final PhaseBarrier barrier = new PhaseBarrier();
  private final NearbyServers nearby =
      new NearbyServers(BatchingPolicy.NEAR_MICROS, Collections.emptySortedMap());
  private final RoundTrips roundTrips;

  /// The transactions applied since `countedFromMicros`, until they suffice to show load.
  private final Set<TxnId> recent = new TreeSet<>();

  private int busyTransactions = BUSY_TRANSACTIONS;
  private long countedFromMicros;
  private long busyUntilMicros = Long.MIN_VALUE;
  private long signedAtMicros;

  /// The round trip to the nearest quorum; 0 while it is unknown.
  private long quorumMicros;

  RoundPacer(NodeId self, Collection<FederatedReplica> replicas) {
    this.roundTrips = new RoundTrips(self);
    this.replicas = replicas;
  }

  /// Paces at any load, so that a simulation with few clients covers it.
  public void paceAlways() {
    busyTransactions = 0;
  }

  /// Reports a round trip to a server of another member.
  public void measured(NodeId peer, long roundTripMicros) {
    nearby.measured(peer, roundTripMicros);
    roundTrips.measured(
        peer,
        nearby.contains(peer)
            ? BatchingPolicy.NEAR_MICROS
            : Math.min(roundTripMicros, ROUND_TRIP_MICROS_MAX));
    quorumMicros =
        replicas.stream()
            .findFirst()
            .flatMap(replica -> roundTrips.microsToQuorum(replica.agreement().committee()))
            .orElse(0L);
  }

  public void applied(LogEntry entry) {
    if (recent.size() < busyTransactions && entry.command() instanceof Command.OfTxn step) {
      recent.add(step.txn());
    }
  }

  void signed(Now now) {
    signedAtMicros = now.monotonicMicros();
  }

  RoundPlan plan(Now now) {
    long micros = now.monotonicMicros();
    measureLoad(micros);
    if (micros >= busyUntilMicros) {
      return RoundPlan.UNPACED;
    }
    if (quorumMicros == BatchingPolicy.NEAR_MICROS) {
      return barrier.plan(replicas, micros);
    }
    long interval = Math.min(quorumMicros / ROUNDS_PER_ROUND_TRIP, INTERVAL_MICROS_MAX);
    if (interval < INTERVAL_MICROS_MIN) {
      return RoundPlan.UNPACED;
    }
    return micros - signedAtMicros >= interval ? RoundPlan.EVERYTHING : RoundPlan.NOTHING;
  }

  private void measureLoad(long micros) {
    boolean isBusy = recent.size() >= busyTransactions;
    if (isBusy) {
      busyUntilMicros = micros + BUSY_MICROS;
    }
    if (isBusy || micros - countedFromMicros > quorumMicros) {
      recent.clear();
      countedFromMicros = micros;
    }
  }
}
