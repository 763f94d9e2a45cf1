package meridian.server.etcd;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdValue;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.Value;
import meridian.txn.Entry;

/// Reads and changes the [EtcdLeaseRows] within a caller's transaction.
public final class LeaseStore {
  /// @param deadline a reading of the lease clock
  public record Lease(long id, long ttlSeconds, long deadline) {
    /// Returns the whole seconds that the holder can rely on.
    public long secondsLeft(long clock) {
      return Math.clamp((deadline - EtcdLeaseRows.deadlineAfter(clock, 0)) / 1_000, 0, ttlSeconds);
    }
  }

  private LeaseStore() {}

  /// Reads the lease clock, which is absent before the first grant. The read is strict, so that a
  /// deadline counts from after its request's arrival (rule X31). It is not part of the renewing
  /// transaction, which would otherwise conflict with every tick.
  public static OptionalLong clock(Database db) {
    return number(db.get(EtcdLeaseRows.CLOCK, ReadOptions.STRICT));
  }

  public static Optional<Lease> find(ReadTransaction tx, long id) {
    return Optional.ofNullable(findAll(tx, List.of(id)).get(id));
  }

  /// Returns those of the leases that exist, by id.
  public static Map<Long, Lease> findAll(ReadTransaction tx, List<Long> ids) {
    Map<Key, Value> rows =
        tx.getAll(
            ids.stream()
                .distinct()
                .flatMap(id -> Stream.of(EtcdLeaseRows.state(id), EtcdLeaseRows.deadline(id)))
                .toList());
    Map<Long, Lease> leases = new TreeMap<>();
    for (long id : ids) {
      OptionalLong ttl = number(Optional.ofNullable(rows.get(EtcdLeaseRows.state(id))));
      OptionalLong deadline = number(Optional.ofNullable(rows.get(EtcdLeaseRows.deadline(id))));
      // Reads that disagree are from different times, and the commit will reject them.
      if (ttl.isPresent() && deadline.isPresent()) {
        leases.put(id, new Lease(id, ttl.getAsLong(), deadline.getAsLong()));
      }
    }
    return leases;
  }

  /// Creates a lease, which must not exist.
  ///
  /// @param clock the result of [#clock]
  public static void grant(Transaction tx, long id, long ttlSeconds, OptionalLong clock) {
    long start = clock.orElseGet(() -> startClock(tx));
    EtcdLeaseRows.granted(id, ttlSeconds, EtcdLeaseRows.deadlineAfter(start, ttlSeconds))
        .forEach(tx::put);
  }

  private static long startClock(Transaction tx) {
    long clock = number(tx.get(EtcdLeaseRows.CLOCK)).orElse(0);
    setClock(tx, clock);
    return clock;
  }

  static void setClock(Transaction tx, long millis) {
    tx.put(EtcdLeaseRows.CLOCK, Value.number(millis), EtcdLeaseRows.CLOCK_TTL);
  }

  /// Gives a lease its whole time to live again. A slow renewal never moves the deadline back.
  public static void renew(Transaction tx, Lease lease, long clock) {
    long deadline = EtcdLeaseRows.deadlineAfter(clock, lease.ttlSeconds());
    if (deadline > lease.deadline()) {
      tx.delete(EtcdLeaseRows.due(lease.deadline(), lease.id()));
      tx.put(EtcdLeaseRows.due(deadline, lease.id()), Value.EMPTY);
      tx.put(EtcdLeaseRows.deadline(lease.id()), Value.number(deadline));
    }
  }

  /// Deletes a lease with all its keys (rule X33). The transaction must have a revision.
  ///
  /// @param check throws if a key must not be deleted
  public static void end(Transaction tx, Lease lease, Consumer<Key> check) {
    for (List<Entry> page : tx.scan(EtcdLeaseRows.attachedTo(lease.id())).pages()) {
      List<Key> keys = page.stream().map(row -> EtcdLeaseRows.attachedKey(row.key())).toList();
      keys.forEach(check);
      Map<Key, Value> values = tx.getAll(keys);
      for (Entry row : page) {
        // After a recovery that has lost one shard's writes, a row may outlive its key's lease.
        Value value = values.get(EtcdLeaseRows.attachedKey(row.key()));
        if (value != null && EtcdValue.hasLease(value, lease.id())) {
          tx.delete(EtcdLeaseRows.attachedKey(row.key()));
        }
        tx.delete(row.key());
      }
    }
    tx.delete(EtcdLeaseRows.state(lease.id()));
    tx.delete(EtcdLeaseRows.deadline(lease.id()));
    tx.delete(EtcdLeaseRows.due(lease.deadline(), lease.id()));
  }

  static OptionalLong number(Optional<Value> row) {
    OptionalLong number = row.map(Value::asNumber).orElse(OptionalLong.empty());
    Invariant.check(row.isPresent() == number.isPresent(), "a row of etcd's leases is no number");
    return number;
  }
}
