package meridian.sql.engine.define;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.engine.Steps;
import meridian.sql.syntax.SqlError;
import meridian.txn.Entry;

/// Deletes the keys that dropped tables, indexes and copies have left. The statement that drops one
/// deletes all its keys. If that is interrupted, each later schema change deletes some of the rest.
public final class DroppedDataSweeper {
  /// The most batches that a statement deletes on behalf of earlier statements.
  private static final int INHERITED_STEPS_MAX = 4;

  private final Database kv;
  private final Steps steps;
  private final Catalog catalog;
  private int inheritedSteps;

  /// @param catalog a committed catalog, which has the records of the drops
  public DroppedDataSweeper(Database kv, Steps steps, Catalog catalog) {
    this.kv = kv;
    this.steps = steps;
    this.catalog = catalog;
  }

  /// Returns the numbers of the records whose keys are gone. It never fails, because the statement
  /// has committed.
  ///
  /// @param isOwn selects the drops of that statement
  public Set<Long> sweep(Predicate<Definition.Dropped> isOwn) {
    var done = new TreeSet<Long>();
    try {
      for (Definition.Dropped dropped : catalog.all(Definition.Dropped.class)) {
        if (sweep(dropped, isOwn.test(dropped))) {
          done.add(dropped.number());
        }
      }
    } catch (MeridianException | SqlError unavailableOrCanceled) {
      // The drop stays recorded in the catalog, so a later schema change resumes the deletion.
    }
    return done;
  }

  /// Deletes the keys of all drops, or throws.
  void sweepAll() {
    catalog.all(Definition.Dropped.class).forEach(dropped -> sweep(dropped, true));
  }

  /// Returns whether nothing is left to delete.
  private boolean sweep(Definition.Dropped dropped, boolean isOwn) {
    boolean isSwept = dropped.ranges().stream().allMatch(range -> sweep(dropped, range, isOwn));
    if (isSwept) {
      whileDropped(dropped, tx -> Catalog.forget(tx, dropped));
    }
    return isSwept;
  }

  private boolean sweep(Definition.Dropped dropped, KeyRange range, boolean isOwn) {
    if (mustStop(isOwn)) {
      return false;
    }
    try {
      return scanAndDelete(dropped, range, isOwn);
    } catch (PermanentException unreadable) {
      // Only a range deletion clears keys that no replica can read (rule M39).
      if (unreadable.errorReason() != ErrorReason.UNAVAILABLE || !deleteAtOnce(dropped, range)) {
        throw unreadable;
      }
      return true;
    }
  }

  private boolean scanAndDelete(Definition.Dropped dropped, KeyRange range, boolean isOwn) {
    long deleted = 0;
    long bytes = 0;
    var keys = new ArrayList<Key>();
    for (List<Entry> page : kv.scanInPieces(range).pages()) {
      for (Entry entry : page) {
        keys.add(entry.key());
        bytes += entry.key().size();
        if (keys.size() == steps.rows() || bytes >= Steps.BYTES) {
          if ((deleted == 0 && deleteAtOnce(dropped, range)) || !delete(dropped, keys)) {
            return true;
          }
          deleted += keys.size();
          keys.clear();
          bytes = 0;
          steps.report("deleting old keys", deleted);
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

  /// Deletes all keys with one range deletion. That is kept for at least a full batch of keys,
  /// because a shard can hold only a few range tombstones.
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
    steps.checkCanceled();
    return !isOwn && inheritedSteps == INHERITED_STEPS_MAX;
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
