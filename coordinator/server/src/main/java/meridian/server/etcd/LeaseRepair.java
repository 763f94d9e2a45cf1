package meridian.server.etcd;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import meridian.client.Database;
import meridian.client.Transaction;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.Entry;

/// Makes the rows of leases agree with each other and with the keys, after a recovery has lost
/// commits in only some shards (rule X39). The states of leases and the values of keys decide.
///
/// Each step rereads its rows in a transaction, and changes only those that disagree. So it is safe
/// beside clients, and beside another server's repair.
public final class LeaseRepair {
  private static final int ROWS_PER_STEP = 100;

  private record Pass(
      KeyRange rows, Predicate<Entry> concerns, BiConsumer<Transaction, Key> repair) {}

  private static final List<Pass> PASSES =
      List.of(
          new Pass(EtcdLeaseRows.STATES, _ -> true, LeaseRepair::repairDeadline),
          new Pass(EtcdLeaseRows.DEADLINES, _ -> true, LeaseRepair::repairDeadline),
          new Pass(EtcdLeaseRows.DUE, _ -> true, LeaseRepair::repairDue),
          new Pass(
              KeyRange.prefix(EtcdSpace.KEYS),
              row -> EtcdValue.leaseOf(row.value()) != 0,
              LeaseRepair::repairKey),
          new Pass(
              KeyRange.prefix(EtcdLeaseRows.ATTACHED), _ -> true, LeaseRepair::repairAttachment));

  /// The epoch of the repair in progress, and how far it has come. A failure repeats only one step.
  private long epochId;

  private int pass = PASSES.size();
  private Key next = Key.EMPTY;

  /// Repairs all rows, unless that has been done in this epoch.
  public void run(Database db, long currentEpochId) {
    if (currentEpochId != epochId) {
      OptionalLong repaired = LeaseStore.number(db.get(EtcdLeaseRows.REPAIRED));
      pass = repaired.orElse(0) == currentEpochId ? PASSES.size() : 0;
      next = Key.EMPTY;
      epochId = currentEpochId;
    }
    while (pass < PASSES.size()) {
      if (step(db, PASSES.get(pass))) {
        if (pass == PASSES.size() - 1) {
          var _ = db.put(EtcdLeaseRows.REPAIRED, Value.number(epochId));
        }
        next = Key.EMPTY;
        pass++;
      }
    }
  }

  /// @return whether the pass is complete
  private boolean step(Database db, Pass current) {
    List<Entry> rows =
        db.scanInPieces(current.rows().intersect(KeyRange.from(next))).limit(ROWS_PER_STEP).list();
    List<Key> keys = rows.stream().filter(current.concerns()).map(Entry::key).toList();
    if (!keys.isEmpty()) {
      var _ =
          db.revisions()
              .write(
                  tx -> {
                    var _ = tx.getAll(keys);
                    keys.forEach(key -> current.repair().accept(tx, key));
                    return true;
                  });
    }
    if (rows.size() < ROWS_PER_STEP) {
      return true;
    }
    next = rows.getLast().key().next();
    return false;
  }

  /// A lease whose deadline is lost, or refers to a lost clock, gets its whole time to live.
  private static void repairDeadline(Transaction tx, Key row) {
    long id = EtcdLeaseRows.id(row);
    OptionalLong ttl = LeaseStore.number(tx.get(EtcdLeaseRows.state(id)));
    OptionalLong deadline = LeaseStore.number(tx.get(EtcdLeaseRows.deadline(id)));
    if (ttl.isEmpty()) {
      deadline.ifPresent(_ -> tx.delete(EtcdLeaseRows.deadline(id)));
    } else if (deadline.isEmpty() || isClockBehind(tx, ttl.getAsLong(), deadline.getAsLong())) {
      LeaseStore.grant(tx, id, ttl.getAsLong(), OptionalLong.empty());
    } else if (tx.get(EtcdLeaseRows.due(deadline.getAsLong(), id)).isEmpty()) {
      tx.put(EtcdLeaseRows.due(deadline.getAsLong(), id), Value.EMPTY);
    }
  }

  /// Whether the clock lacks the reading from which a deadline was computed. The lease would then
  /// outlive its time to live by all the time that the clock has lost.
  private static boolean isClockBehind(Transaction tx, long ttlSeconds, long deadline) {
    OptionalLong clock = LeaseStore.number(tx.get(EtcdLeaseRows.CLOCK));
    return clock.isEmpty() || EtcdLeaseRows.deadlineAfter(clock.getAsLong(), ttlSeconds) < deadline;
  }

  private static void repairDue(Transaction tx, Key row) {
    long id = EtcdLeaseRows.id(row);
    Optional<Key> wanted =
        LeaseStore.find(tx, id).map(lease -> EtcdLeaseRows.due(lease.deadline(), id));
    if (!wanted.equals(Optional.of(row)) && tx.get(row).isPresent()) {
      tx.delete(row);
    }
  }

  /// A key whose lease is gone must go too, since nothing else would ever end it.
  private static void repairKey(Transaction tx, Key key) {
    long id = tx.get(key).map(EtcdValue::leaseOf).orElse(0L);
    if (id == 0) {
      return;
    }
    if (tx.get(EtcdLeaseRows.state(id)).isEmpty()) {
      tx.delete(key);
    } else if (tx.get(EtcdLeaseRows.attached(id, key)).isEmpty()) {
      tx.put(EtcdLeaseRows.attached(id, key), Value.EMPTY);
    }
  }

  private static void repairAttachment(Transaction tx, Key row) {
    long id = tx.get(EtcdLeaseRows.attachedKey(row)).map(EtcdValue::leaseOf).orElse(0L);
    if (id != EtcdLeaseRows.attachedLease(row) && tx.get(row).isPresent()) {
      tx.delete(row);
    }
  }
}
