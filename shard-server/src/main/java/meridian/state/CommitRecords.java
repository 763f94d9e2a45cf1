package meridian.state;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import meridian.entry.Decision;
import meridian.ledger.format.ChainRecord;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;

/// Derives the ledger records of a committed part.
public record CommitRecords(TxnPart part, Decision.Commit commit, ProgramEffects effects) {
  /// Passes on the records in order.
  ///
  /// @param owned the keys of the part's shard
  public void emit(KeyRange owned, Consumer<ChainRecord> out) {
    if (!part.hasPrograms() && part.writes().isEmpty()) {
      // Do not record a read-only part. It may be a large `Batch` whose precondition has failed,
      // and the record would serve as a proof that the batch committed (rule T26).
      return;
    }
    if (part.isOfClient() && part.programs().size() == 1 && !effects.isCompleted(0)) {
      out.accept(new ChainRecord.Aborted(part.txn())); // A lone program without effect (rule Q14).
      return;
    }
    Timestamp ts = commit.ts();
    out.accept(new ChainRecord.Committed(part.txn(), ts));
    for (int i = 0; i < effects.ends().size(); i++) {
      out.accept(new ChainRecord.Ran(part.programs().get(i).txn(), ts, effects.isCompleted(i)));
    }
    for (var input : commit.inputs().values().entrySet()) {
      if (owned.contains(input.getKey())) { // Recorded reads serve as proofs of values (rule T2).
        out.accept(new ChainRecord.Read(input.getKey(), ts, input.getValue()));
      }
    }
    if (part.authors().size() > 1) {
      emitBatchWrites(out);
    } else {
      emitWrites(out);
    }
  }

  private void emitWrites(Consumer<ChainRecord> out) {
    if (!part.authors().isEmpty() && (!part.hasPrograms() || effects.isCompleted(0))) {
      out.accept(author(0));
    }
    part.deletedRanges()
        .forEach(range -> out.accept(new ChainRecord.RangeDeleted(range, commit.ts())));
    effects.writes().forEach(write -> out.accept(recordOf(write, commit.ts())));
  }

  /// A batch mixes the programs of several users, so each key names only those that wrote it (rule
  /// T28).
  private void emitBatchWrites(Consumer<ChainRecord> out) {
    SortedMap<Key, List<Integer>> writers =
        ProgramEffects.writers(part.programs(), commit.inputs());
    List<Integer> named = List.of();
    for (Write write : effects.writes()) {
      List<Integer> programs = Objects.requireNonNull(writers.get(write.key()));
      if (!programs.equals(named)) {
        programs.forEach(program -> out.accept(author(program)));
        named = programs;
      }
      out.accept(recordOf(write, commit.ts()));
    }
  }

  private ChainRecord author(int position) {
    TxnId txn = part.hasPrograms() ? part.programs().get(position).txn() : part.txn();
    return new ChainRecord.Author(txn, commit.ts(), part.authors().get(position));
  }

  static ChainRecord recordOf(Write write, Timestamp ts) {
    return write instanceof Write.Add(Key key, long delta)
        ? new ChainRecord.Added(key, ts, delta)
        : new ChainRecord.Written(write.key(), ts, ShardState.result(write, Optional.empty()));
  }
}
