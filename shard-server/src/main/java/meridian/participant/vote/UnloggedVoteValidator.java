package meridian.participant.vote;

import meridian.entry.LeaderlessVote;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.state.ReadTimestampFloors;
import meridian.state.ShardState;
import meridian.storage.Version;
import meridian.validation.LogTail;
import meridian.validation.PrepareTimeReads;
import meridian.validation.Validation;

/// Decides whether a log can prepare a part at exactly its proposed timestamp. Votes that were cast
/// outside the log must pass this check (rules B2, O2, O5).
///
/// @param floors the per-range read timestamps of unapplied commits, which the part's writes must
///   exceed
public record UnloggedVoteValidator(
    ShardState shardState, LogTail tail, ReadTimestampFloors floors) {
  /// Returns whether a part can be prepared at the end of the log, at its proposed timestamp.
  ///
  /// @throws meridian.storage.CorruptRecord if a stored version is damaged
  public boolean allows(TxnPart part) {
    // This check reads no table, so damage cannot keep a lagging elector's old vote from being
    // dismissed. That would prevent every election that needs this elector.
    return part.ts().isAfter(tail.closedTimestamp())
        && !isKnown(part.txn())
        && part.programs().stream().noneMatch(program -> tail.isOver(program.txn()))
        && !part.isolation().isSnapshot()
        && part.deletedRanges().isEmpty()
        && part.staged().isEmpty()
        && !tail.stages().contains(part.txn())
        && (tail.stages().isEmpty() || part.keys().noneMatch(tail.stages().logged()::overlap))
        && !tail.ownership().lacks(part)
        && part.txn().begin().isAfter(tail.watermark())
        && tail.locks().conflicts(part).isEmpty()
        && part.ts().isAfter(floor(part))
        && Validation.checkWrites(part, tail).isEmpty()
        && PrepareTimeReads.inputs(part, tail).isPresent();
  }

  /// Returns whether the log has a leaderless commit. Its outcome may be forgotten, but the
  /// watermark passes no commit that the log lacks (rule O14).
  public boolean hasLogged(LeaderlessVote.Subject commit) {
    return !commit.txn().begin().isAfter(tail.watermark()) || isKnown(commit.txn());
  }

  boolean isKnown(TxnId txn) {
    return shardState.prepared().containsKey(txn)
        || shardState.versions().outcome(txn).isPresent()
        || tail.lastEntryOf(txn).isPresent();
  }

  /// Returns the timestamp that this part must exceed. A leader's own votes also obey conservative
  /// bounds, which come from neighbouring keys or from its election. Those bounds are omitted here,
  /// since they could reject a valid vote that was cast before they arose.
  private Timestamp floor(TxnPart part) {
    Validation.Result reads = Validation.of(part, tail);
    if (reads.complaint().isPresent()) {
      return Timestamp.MAX;
    }
    Timestamp floor = reads.above();
    for (Write write : part.writes()) {
      floor = Timestamp.max(floor, floors.at(write.key()));
      floor = Timestamp.max(floor, shardState.floorAt(write.key()));
      floor =
          Timestamp.max(floor, tail.latest(write.key()).map(Version::ts).orElse(Timestamp.ZERO));
    }
    return floor;
  }
}
