package meridian.participant.turn;

import java.util.ArrayList;
import java.util.List;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.txn.Turns;

/// A claim that is not answered yet, with the reads that carry it.
final class PendingClaim {
  /// A client that fails over sends its claim through several coordinators, and any may be dead.
  private static final int READS_MAX = 3;

  private static final long RANGE_OVERHEAD_BYTES = 128;

  /// A read request and its sender.
  record Read(ParticipantMessage.ReadRequest request, NodeId from) {}

  final Turns.Claim claim;
  final long beganMicros;
  final List<Read> reads = new ArrayList<>(1);
  final List<Key> granted = new ArrayList<>(1);
  final List<Key> busy = new ArrayList<>(0);

  /// When the claim began to wait for its current key.
  long queuedMicros;

  /// Whether a stage has that key, and whether the claim has given up waiting for stages.
  boolean awaitsStage;

  boolean passesStages;

  long reportedMicros;
  List<TxnId> reportedBlockers = List.of();

  PendingClaim(Turns.Claim claim, long nowMicros) {
    this.claim = claim;
    this.beganMicros = nowMicros;
    this.reportedMicros = nowMicros;
  }

  void add(Read read) {
    if (!reads.contains(read)) {
      reads.add(read);
    }
    if (reads.size() > READS_MAX) {
      reads.removeFirst();
    }
  }

  boolean isComplete() {
    return granted.size() + busy.size() == claim.keys().size()
        || (!claim.terms().waits() && granted.size() == claim.terms().takeMax());
  }

  /// Reports the keys granted so far as busy, since their turns end before the claim is answered.
  void revokeGrants() {
    busy.addAll(granted);
    granted.clear();
  }

  Key nextKey() {
    return claim.keys().get(granted.size() + busy.size());
  }

  long sizeBytes() {
    return Loops.sum(reads, read -> sizeBytes(read.request()));
  }

  static long sizeBytes(ParticipantMessage.ReadRequest request) {
    return Loops.sum(request.claimedKeys(), Turns::sizeBytes)
        + Loops.sum(
            request.ranges(),
            range ->
                RANGE_OVERHEAD_BYTES
                    + range.keys().start().size()
                    + range.keys().end().map(Key::size).orElse(0));
  }
}
