package meridian.state;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.log.Decision;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.storage.TxnRecord;

/// What committed batches have read. Another participant that does not know the decision yet asks
/// for it, so it is kept until each of them must know (rule Q4), which is a matter of seconds. Each
/// replica drops it by itself: nothing but an answer depends on it. What a replica had not dropped
/// when it ended goes with the outcome (rule G3).
public final class KeptInputs {
  private record Batch(TxnId txn, Timestamp ts, List<ShardId> others) {}

  private final ShardId shard;
  private final ShardState shardState;

  /// Batches with inputs, in the order in which they were applied.
  private final List<Batch> batches = new ArrayList<>();

  /// Up to when nothing can be undecided any more at other shards.
  private final SortedMap<ShardId, Timestamp> closedElsewhere = new TreeMap<>();

  /// Whether that has risen since batches were last looked at.
  private boolean risen;

  public KeptInputs(ShardId shard, ShardState shardState) {
    this.shard = shard;
    this.shardState = shardState;
  }

  /// A part has been settled.
  public void settled(TxnPart part) {
    if (part.hasPrograms()
        && shardState.versions().outcome(part.txn()).map(TxnRecord::decision).orElse(null)
            instanceof Decision.Commit commit
        && !commit.inputs().isEmpty()) {
      List<ShardId> others =
          part.participants().stream().filter(other -> !other.equals(shard)).toList();
      batches.add(new Batch(part.txn(), commit.ts(), others));
    }
  }

  /// Another shard has settled all that it committed up to a timestamp, and commits nothing below.
  public void closed(ShardId other, Timestamp through) {
    closedElsewhere.merge(other, through, Timestamp::max);
    risen = true;
  }

  /// Drops what nobody can want any more.
  ///
  /// @throws meridian.storage.CorruptRecord if an outcome is stored damaged; it stays then
  public void tick() {
    if (!risen) {
      return;
    }
    for (Iterator<Batch> each = batches.iterator(); each.hasNext(); ) {
      Batch batch = each.next();
      boolean isClosed =
          batch.others().stream()
              .map(other -> closedElsewhere.getOrDefault(other, Timestamp.ZERO))
              .noneMatch(through -> through.isBefore(batch.ts()));
      if (isClosed) {
        Optional<TxnRecord> known = shardState.versions().outcome(batch.txn());
        known.ifPresent(
            record ->
                shardState
                    .versions()
                    .remember(
                        new TxnRecord(
                            record.txn(), new Decision.Commit(batch.ts()), record.participants())));
        each.remove();
      }
    }
    risen = false;
  }
}
