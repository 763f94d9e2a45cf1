package meridian.participant.recovery;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Decision;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.ClusterView;
import meridian.participant.group.Settings;
import meridian.participant.vote.TxnLookup;
import meridian.participant.vote.Voter;
import meridian.storage.ShardMetadata;

/// Finishes transactions that were left undecided, so that a dead coordinator does not lock keys
/// forever (rule R3). It first asks the coordinator, to avoid aborting a live transaction. It then
/// asks every participant, which reports its vote or logs a NO, and computes the outcome as a
/// coordinator would (C3). Any number of shards may do so at once, since all read the same chosen
/// votes.
final class OrphanResolver {
  /// The progress of the recovery of one transaction.
  private static final class PendingResolution {
    long nextMicros;
    int asked;
    final NavigableMap<ShardId, TxnStatus> votes = new TreeMap<>();

    PendingResolution(long nextMicros) {
      this.nextMicros = nextMicros;
    }
  }

  private final ShardId shard;
  private final Settings settings;
  private final ClusterView cluster;
  private final TxnLookup lookup;
  private final RandomGenerator random;
  private final Map<TxnId, PendingResolution> resolutions = new TreeMap<>();

  OrphanResolver(
      ShardId shard,
      Settings settings,
      ClusterView cluster,
      TxnLookup lookup,
      RandomGenerator random) {
    this.shard = shard;
    this.settings = settings;
    this.cluster = cluster;
    this.lookup = lookup;
    this.random = random;
  }

  void follow() {
    resolutions.clear();
  }

  /// Restarts the transaction's timeout, because its coordinator is still sending the parts.
  void postpone(TxnId txn) {
    resolutions.remove(txn);
  }

  /// Makes the next tick query the transaction's participants, without asking its coordinator.
  void expedite(TxnId txn) {
    PendingResolution resolution = resolutions.computeIfAbsent(txn, _ -> new PendingResolution(0));
    resolution.nextMicros = Long.MIN_VALUE;
    resolution.asked++;
  }

  /// Sends queries about all transactions that have been undecided for too long.
  ///
  /// @return the decisions that need no further answers
  NavigableMap<TxnId, Decision> tick(
      NavigableMap<TxnId, ShardMetadata.Prepared> prepared, Now now, Effects out) {
    NavigableMap<TxnId, Decision> decisions = new TreeMap<>();
    resolutions.keySet().removeIf(txn -> !prepared.containsKey(txn));
    for (ShardMetadata.Prepared p : prepared.values()) {
      PendingResolution resolution =
          resolutions.computeIfAbsent(
              p.part().txn(),
              t -> new PendingResolution(now.monotonicMicros() + randomTimeoutMicros()));
      if (now.monotonicMicros() >= resolution.nextMicros) {
        resolution.nextMicros = now.monotonicMicros() + randomTimeoutMicros() / 2;
        ask(p, resolution, out).ifPresent(decision -> decisions.put(p.part().txn(), decision));
      }
    }
    return decisions;
  }

  private long randomTimeoutMicros() {
    return settings.orphanMicros() + random.nextLong(settings.orphanMicros() / 2);
  }

  /// Estimates how long the coordinator's answer may be queued behind the transaction's other parts
  /// on a slow link. Parts sent after this one are no larger than it (rule R4).
  private static long transitMicros(TxnPart part) {
    long bytes = part.sizeBytes() * (part.participants().size() - 1);
    return Math.min(bytes, Limits.TXN_BYTES_MAX) / Settings.SLOW_LINK_BYTES_PER_MICRO;
  }

  private Optional<Decision> ask(
      ShardMetadata.Prepared p, PendingResolution resolution, Effects out) {
    TxnPart part = p.part();
    if (resolution.asked++ == 0) {
      out.send(part.coordinator(), new CoordinatorMessage.WhatBecameOf(shard, part.txn()));
      resolution.nextMicros += transitMicros(part);
      return Optional.empty();
    }
    noteOwnVote(part.txn(), resolution);
    for (ShardId participant : part.participants()) {
      if (cluster.map().isDissolved(participant)) {
        resolution.votes.putIfAbsent(participant, new TxnStatus.Forgotten());
      }
      if (!participant.equals(shard) && !resolution.votes.containsKey(participant)) {
        for (NodeId replica : cluster.replicas(participant)) {
          out.send(
              replica,
              new ParticipantMessage.QueryOrFence(
                  participant, part.txn(), part.participants(), shard));
        }
      }
    }
    return CommitRule.decide(part.participants(), resolution.votes);
  }

  private void noteOwnVote(TxnId txn, PendingResolution resolution) {
    lookup.chosenIfReadable(txn).ifPresent(status -> resolution.votes.put(shard, status));
  }

  /// Records another participant's answer.
  ///
  /// @return the decision, once the answers determine it
  Optional<Decision> on(ParticipantMessage.StatusReport report, ShardMetadata.Prepared p) {
    PendingResolution resolution = resolutions.get(report.txn());
    if (resolution == null) {
      return Optional.empty();
    }
    // The two shards have voted with different participant lists, from different shard maps. Each
    // votes only once, so the transaction cannot commit with either list (rule H8).
    if (report.status() instanceof TxnStatus.Prepared theirs
        && !theirs.division().matches(cluster.division(p.part().participants()))) {
      return Optional.of(new Decision.Abort(Voter.MOVING));
    }
    resolution.votes.put(report.from(), report.status());
    noteOwnVote(report.txn(), resolution);
    return CommitRule.decide(p.part().participants(), resolution.votes);
  }
}
