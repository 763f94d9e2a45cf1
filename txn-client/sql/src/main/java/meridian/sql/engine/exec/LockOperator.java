package meridian.sql.engine.exec;

import java.util.ArrayList;
import java.util.List;
import meridian.model.Key;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.RowLocks;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Implements FOR UPDATE and FOR SHARE. It locks only the rows that it returns, a batch at a time.
final class LockOperator implements Operator {
  /// How many rows beyond those that are wanted SKIP LOCKED considers at a time.
  private static final int SPARE_CANDIDATES = 24;

  private final Operator input;
  private final List<KeyValueTable> tables;
  private final Evaluator[] versions;
  private final Relation.Lock.Waiting waiting;
  private final boolean isShared;

  LockOperator(Compiler compiler, Relation.Lock lock) {
    this.input = compiler.compile(lock.input());
    this.tables = lock.tables().stream().map(KeyValueTable.class::cast).toList();
    this.versions = compiler.over(lock.input()).compile(lock.versions());
    this.waiting = lock.waiting();
    this.isShared = lock.isShared();
  }

  @Override
  public Batches open(Frame frame) {
    Storage storage = ((StorageContext) frame.context()).storage();
    if (storage.isReadOnly()) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot execute SELECT FOR %s in a read-only transaction", isShared ? "SHARE" : "UPDATE");
    }
    if (storage.isLarge()) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "a statement with FOR UPDATE can access at most 100,000 keys and write 10 MiB: lock the rows in a statement of their own, or omit FOR UPDATE, since a large change holds all that it reads");
    }
    if (storage.isRehearsal()) {
      return input.open(frame);
    }
    RowLocks locks =
        storage
            .locks()
            .orElseThrow(
                () -> SqlError.unsupported("FOR UPDATE in a schema change", "lock the rows first"));
    // The servers and drivers of release 0.5.0 know only exclusive locks.
    boolean shares = isShared && storage.isUpgraded();
    locks.expect(
        waiting, shares, tables.stream().flatMap(table -> table.leaves().stream()).toList());
    Batches all = input.open(frame);
    Batches rows = max -> nextUnchanged(max, all, frame);
    if (waiting == Relation.Lock.Waiting.SKIP_LOCKED) {
      var candidates = new ArrayList<@Nullable Object[]>();
      return max -> reported(nextFree(max, rows, candidates, locks, shares, frame), frame);
    }
    return max -> {
      List<@Nullable Object[]> batch = rows.next(max);
      locks.lock(
          batch.stream().flatMap(row -> keys(row, frame, false).stream()).toList(),
          shares,
          waiting == Relation.Lock.Waiting.WAIT);
      return reported(batch, frame);
    };
  }

  private List<@Nullable Object[]> nextUnchanged(int max, Batches rows, Frame frame) {
    while (true) {
      List<@Nullable Object[]> batch = rows.next(max);
      List<@Nullable Object[]> unchanged =
          batch.stream().filter(row -> !isChanged(row, frame)).toList();
      if (batch.isEmpty() || !unchanged.isEmpty()) {
        return unchanged;
      }
    }
  }

  /// As in PostgreSQL, it skips a row that has changed since the query began: in a change of WITH,
  /// a function, or the body of a loop.
  private boolean isChanged(@Nullable Object[] row, Frame frame) {
    Storage storage = ((StorageContext) frame.context()).storage();
    return keys(row, frame, true).stream()
        .anyMatch(key -> storage.changerOf(key) != Storage.Changer.NOBODY);
  }

  private List<@Nullable Object[]> reported(List<@Nullable Object[]> batch, Frame frame) {
    var context = (StorageContext) frame.context();
    batch.forEach(row -> context.observeLock(() -> keys(row, frame, true)));
    return batch;
  }

  /// @param candidates the rows that have been read, but neither returned nor skipped
  private List<@Nullable Object[]> nextFree(
      int max,
      Batches rows,
      List<@Nullable Object[]> candidates,
      RowLocks locks,
      boolean shares,
      Frame frame) {
    candidates.removeIf(row -> isChanged(row, frame));
    while (true) {
      if (candidates.size() < max) {
        candidates.addAll(rows.next(Math.min(Batches.SIZE, max) + SPARE_CANDIDATES));
      }
      if (candidates.isEmpty()) {
        return List.of();
      }
      List<Integer> locked =
          locks.lockFree(
              candidates.stream().map(row -> keys(row, frame, false)).toList(), shares, max);
      List<@Nullable Object[]> batch = locked.stream().map(candidates::get).toList();
      candidates.subList(0, locked.size() < max ? candidates.size() : locked.getLast() + 1).clear();
      if (!batch.isEmpty()) {
        return batch;
      }
    }
  }

  private List<Key> keys(@Nullable Object[] row, Frame frame, boolean includesTemporary) {
    var keys = new ArrayList<Key>(versions.length);
    for (int i = 0; i < versions.length; i++) {
      if ((includesTemporary || !tables.get(i).isTemporary())
          && versions[i].evaluate(row, frame) instanceof byte[] version) {
        keys.add(tables.get(i).lockKey(version));
      }
    }
    return keys;
  }
}
