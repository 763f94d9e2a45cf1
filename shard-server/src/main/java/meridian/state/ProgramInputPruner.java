package meridian.state;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import meridian.entry.Decision;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.storage.TxnRecord;

/// Drops the stored inputs of committed batches once they are no longer needed. A participant that
/// lacks the decision needs them to run the batch, so they are kept until all participants have
/// settled it (rule Q4), which takes seconds. Each replica drops them independently, since only
/// answers to queries depend on them. Inputs that remain at a restart are dropped later with their
/// outcome (rule G3).
public final class ProgramInputPruner {
  private record Batch(TxnId txn, Timestamp ts, List<ShardId> others) {}

  private final ShardId shard;
  private final ShardState shardState;

  /// Batches with inputs, in the order in which they were applied.
  private final List<Batch> batches = new ArrayList<>();

  private final SettledShards elsewhere;

  /// The version of `elsewhere` against which the batches were last checked.
  private long checkedVersion;

  public ProgramInputPruner(ShardId shard, ShardState shardState, SettledShards elsewhere) {
    this.elsewhere = elsewhere;
    this.shard = shard;
    this.shardState = shardState;
  }

  /// Starts to track a settled part, if it is a committed batch with stored inputs.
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

  /// Drops the inputs that no other participant can need any more.
  ///
  /// @throws meridian.storage.CorruptRecord if an outcome is damaged; its inputs are then kept
  public void tick() {
    if (checkedVersion == elsewhere.closedVersion()) {
      return;
    }
    for (Iterator<Batch> each = batches.iterator(); each.hasNext(); ) {
      Batch batch = each.next();
      boolean isClosed =
          batch.others().stream()
              .map(elsewhere::closed)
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
    checkedVersion = elsewhere.closedVersion();
  }
}
