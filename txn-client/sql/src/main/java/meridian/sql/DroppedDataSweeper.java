package meridian.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.GrantTransfers;
import meridian.sql.h2.DdlBatching;
import meridian.sql.h2.Engine;
import meridian.txn.Entry;

/// Deletes the keys that dropped tables and indexes have left. The statement that drops one deletes
/// all its keys. If that is interrupted, each later schema change deletes some of the rest.
final class DroppedDataSweeper {
  /// The maximum number of batches that a statement deletes on behalf of earlier statements.
  private static final int INHERITED_STEPS_MAX = 4;

  private final Database kv;
  private final Engine engine;
  private int inheritedSteps;

  DroppedDataSweeper(Database kv, Engine engine) {
    this.kv = kv;
    this.engine = engine;
  }

  /// Deletes the keys of dropped tables and indexes. It never fails, because the statement has
  /// already committed; unfinished work stays recorded in the catalog.
  ///
  /// @param before the definitions before the statement
  void sweep(Catalog before) {
    GrantTransfers.tryToFinish(kv, engine.databaseId());
    var done = new TreeSet<Long>();
    try {
      for (Definition.Dropped dropped : engine.catalog().all(Definition.Dropped.class)) {
        if (sweep(dropped, !dropped.equals(before.definitions().get(dropped.number())))) {
          whileDropped(dropped, tx -> Catalog.forget(tx, dropped));
          done.add(dropped.number());
        }
      }
    } catch (MeridianException later) {
      // The drop stays recorded in the catalog, so a later schema change resumes the deletion.
    }
    engine.accept(engine.catalog().without(done));
  }

  /// Deletes the keys of all drops, or throws.
  void sweepAll() throws SQLException {
    Catalog stored = kv.read(ReadOptions.STRICT, engine.databaseId()::catalog);
    for (Definition.Dropped dropped : stored.all(Definition.Dropped.class)) {
      if (!sweep(dropped, true)) {
        throw new SQLException("the statement was cancelled", "57014");
      }
      whileDropped(dropped, tx -> Catalog.forget(tx, dropped));
    }
  }

  /// @return whether nothing is left to delete
  private boolean sweep(Definition.Dropped dropped, boolean isOwn) {
    return dropped.ranges().stream().allMatch(range -> sweep(dropped, range, isOwn));
  }

  private boolean sweep(Definition.Dropped dropped, KeyRange range, boolean isOwn) {
    if (mustStop(isOwn)) {
      return false;
    }
    long deleted = 0;
    long bytes = 0;
    var keys = new ArrayList<Key>();
    for (List<Entry> page : kv.scanInPieces(range).pages()) {
      for (Entry entry : page) {
        keys.add(entry.key());
        bytes += entry.key().size();
        if (keys.size() == engine.steps().rows() || bytes >= DdlBatching.BYTES) {
          if (deleted == 0 && deleteAtOnce(dropped, range)) {
            return true;
          }
          if (!delete(dropped, keys)) {
            return true;
          }
          deleted += keys.size();
          keys.clear();
          bytes = 0;
          engine.steps().report("deleting old keys", deleted);
          inheritedSteps += isOwn ? 0 : 1;
          if (mustStop(isOwn)) {
            return false;
          }
        }
      }
    }
    if (!keys.isEmpty()) {
      delete(dropped, keys);
    }
    return true;
  }

  /// Deletes all keys with one range deletion. Used only if there is at least a full batch of keys,
  /// because a shard can hold only a small number of range tombstones.
  ///
  /// @return false if the cluster refuses, as a federation does
  private boolean deleteAtOnce(Definition.Dropped dropped, KeyRange range) {
    try {
      whileDropped(dropped, tx -> tx.deleteRange(range));
      return true;
    } catch (PermanentException refused) {
      return false;
    }
  }

  private boolean mustStop(boolean isOwn) {
    return Thread.currentThread().isInterrupted()
        || (!isOwn && inheritedSteps == INHERITED_STEPS_MAX);
  }

  private boolean delete(Definition.Dropped dropped, List<Key> keys) {
    return whileDropped(dropped, tx -> keys.forEach(tx::delete));
  }

  /// Commits a deletion, or returns false if the record of the drop is gone. A rebuild may have
  /// lost the drop, so that the keys are in use (rule N40).
  private boolean whileDropped(Definition.Dropped dropped, Consumer<Transaction> deletion) {
    return kv.transact(
        tx -> {
          boolean isDropped = Catalog.records(tx, dropped);
          if (isDropped) {
            deletion.accept(tx);
          }
          return isDropped;
        });
  }
}
