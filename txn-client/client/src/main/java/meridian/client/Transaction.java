package meridian.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.history.Op;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Attempt;
import meridian.txn.Entry;
import meridian.txn.InvalidRequest;
import meridian.txn.LeaseOperations;
import meridian.txn.LockClaim;
import meridian.txn.Overflow;

/// A transaction in progress. Its reads reflect its own writes, and its writes become visible
/// atomically when it commits. Writing a key that Meridian reserves for SQL tables, leases or
/// request results throws [PermanentException].
///
/// An [OpenTransaction] reads one current snapshot. **The reads of a transaction body are validated
/// only at commit.** Until then, each read returns the current data of the nearest replica, so two
/// reads may be inconsistent. For example, the total of two accounts may be wrong during a
/// transfer. The commit detects this and the body runs again. A body may thus observe a state that
/// never existed, but all results of that attempt are discarded, including any exception that it
/// throws.
///
/// A transaction may have any size. Beyond 10 MiB or 100,000 keys, it sends its reads and writes to
/// the cluster as it goes, and other transactions cannot write those keys until it ends. It may
/// then last an hour, and the connection's timeout applies to each operation.
///
/// If inconsistent reads could make the body loop or allocate without bound, use
/// [meridian.model.Isolation#SNAPSHOT], which performs all reads at one timestamp.
public sealed class Transaction extends ReadTransaction permits OpenTransaction {
  Transaction(
      BlockingSession driver, Attempt attempt, Optional<HistoryRecording.AttemptJournal> journal) {
    super(driver, attempt, journal);
  }

  /// Locks a key until this transaction ends, and then returns its value. Use it for a contended
  /// key that the transaction will write: transactions then wait in line, instead of running again.
  ///
  /// The lock costs a round trip to the key's leader. It does not stop plain reads, programs, or
  /// writes of transactions that have not read the key. The commit is validated as usual.
  ///
  /// @throws PermanentException if the user may not write the key, the isolation level is below
  ///   `SERIALIZABLE`, the transaction would lock more than 1 MiB of keys, or in a federation
  /// @throws RetriableException at the timeout, if this transaction is the youngest in a deadlock,
  ///   or if the key's shard has no room for the lock
  public Optional<Value> getForUpdate(Key key) {
    return Optional.ofNullable(getAllForUpdate(List.of(key)).get(key));
  }

  /// Locks and reads several keys, like [#getForUpdate] and [#getAll]. Transactions that lock all
  /// their keys with one call cannot deadlock.
  public Map<Key, Value> getAllForUpdate(List<Key> keys) {
    keys.forEach(this::requireWritable);
    try {
      return values(keys, withRoom(then -> attempt().getAllForUpdate(keys, then)));
    } catch (PermanentException interruptedOrInvalid) {
      driver().runEvenIfClosed(session -> attempt().stopWaiting());
      throw interruptedOrInvalid;
    }
  }

  /// Sets the value of a key, and removes its deadline or lease.
  public void put(Key key, Value value) {
    write(key, value, Lifetime.none());
  }

  /// Sets the value of a key, which expires `ttl` after the commit. Reads show the key until the
  /// cluster has deleted it, shortly after that deadline.
  ///
  /// @param ttl from 1 ms to 10 years
  public void put(Key key, Value value, Duration ttl) {
    write(key, value, Lifetime.of(ttl));
  }

  /// Sets the value of a key, which is deleted when a lease ends unless it is overwritten first.
  ///
  /// @throws PermanentException if the lease has ended (`NOT_FOUND`), or the isolation level is
  ///   below `SERIALIZABLE`
  public void put(Key key, Value value, Lease lease) {
    put(key, value, lease.id());
  }

  /// Equivalent to [#put(Key,Value,Lease)] for a lease of this user that any connection renews.
  public void put(Key key, Value value, LeaseId lease) {
    requireWritable(key);
    this.<Boolean>withRoom(then -> LeaseOperations.put(attempt(), key, value, lease, then));
    recordPut(key, value);
    recordLifetime(key);
  }

  /// Lets this transaction commit only while a lock is held.
  ///
  /// @throws PermanentException if the lock was lost or released (`NOT_FOUND`), or the isolation
  ///   level is below `SERIALIZABLE`
  public void require(Lock lock) {
    requireLock(lock.key(), lock.token());
  }

  /// Equivalent to [#require(Lock)] for a fencing token from another process.
  public void requireLock(Key key, long token) {
    if (token < 0
        || !driver()
            .<Boolean>await(then -> LockClaim.isHeld(attempt(), key, new Timestamp(token), then))) {
      var lost =
          new PermanentException(
              ErrorReason.NOT_FOUND,
              "lock " + key + " is not held with token " + token + ": take the lock again");
      driver().runInSession(session -> attempt().veto(lost));
      throw lost;
    }
  }

  /// Sets the value of a key, which expires at a deadline. The deadline may be in the past.
  public void putUntil(Key key, Value value, Timestamp deadline) {
    write(key, value, new Lifetime.Deadline(deadline));
  }

  void write(Key key, Value value, Lifetime lifetime) {
    requireWritable(key);
    change(() -> attempt().put(key, value, lifetime));
    recordPut(key, value);
    if (!lifetime.isNone()) {
      recordLifetime(key);
    }
  }

  /// Buffers a write, and then waits until the buffer has room for more.
  private void change(Runnable write) {
    boolean isFull =
        driver()
            .query(
                _ -> {
                  write.run();
                  return attempt().overflow().isFull();
                });
    if (isFull) {
      makeRoom();
    }
  }

  private void recordPut(Key key, Value value) {
    if (isRecorded()) {
      record(new Op.Write(text(key), Optional.of(text(value))));
    }
  }

  /// Deletes a key if it exists.
  public void delete(Key key) {
    requireWritable(key);
    change(() -> attempt().delete(key));
    if (isRecorded()) {
      record(new Op.Write(text(key), Optional.empty()));
    }
  }

  /// Deletes all keys in a range, however many, without reading them. Later writes of this
  /// transaction to the range take effect. Keys that Meridian reserves, such as those of SQL
  /// tables, are left out.
  ///
  /// @throws PermanentException if the range is invalid, has only reserved keys, or exceeds a
  ///   limit. The commit fails if the transaction has read at a snapshot isolation level
  public void deleteRange(KeyRange range) {
    List<Entry> recordedSingly =
        isRecorded() && !recordsRanges()
            ? attempt().deletable(range).stream()
                .flatMap(part -> scan(part).list().stream())
                .toList()
            : List.of();
    change(() -> attempt().deleteRange(range));
    recordedSingly.forEach(entry -> record(new Op.Write(text(entry.key()), Optional.empty())));
    if (recordsRanges()) {
      attempt().deletable(range).forEach(part -> record(new Op.DeleteRange(part)));
    }
  }

  /// Adds `delta` to a counter and returns the new value. An absent key counts as 0.
  ///
  /// @throws PermanentException if the current value is not a 64-bit decimal integer or the sum
  ///   overflows
  public long add(Key key, long delta) {
    requireWritable(key);
    recordRead(key, withRoom(then -> attempt().get(key, then)));
    long sum = driver().<Long>await(then -> attempt().add(key, delta, then));
    record(new Op.Write(text(key), Optional.of(Long.toString(sum))));
    return sum;
  }

  /// Sets a key to `update` if its current value equals `expected`.
  ///
  /// @param expected the required value, or empty if the key must be absent
  /// @return `true` if the value was set
  public boolean compareAndSet(Key key, Optional<Value> expected, Value update) {
    boolean holds = get(key).equals(expected);
    if (holds) {
      put(key, update);
    }
    return holds;
  }

  /// Internal: returns a savepoint for [#undoTo]. Used by the SQL layer.
  public Mark mark() {
    return new Mark(driver().query(session -> attempt().overflow().savepoint()), opsRecorded());
  }

  /// Internal: discards all writes made since a savepoint. Reads are retained and are still
  /// validated at commit.
  public void undoTo(Mark mark) {
    driver().runInSession(session -> attempt().overflow().undoTo(mark.writes()));
    forgetWrites(mark.ops());
  }

  /// Internal: like [#undoTo], but also ends a large transaction's wait for locks that an
  /// interrupted operation has left behind. No operation may be under way.
  public void abandonSince(Mark mark) {
    driver().runInSession(session -> attempt().overflow().abandonSince(mark.writes()));
    forgetWrites(mark.ops());
  }

  /// Internal: whether a commit would write anything.
  public boolean hasWrites() {
    return driver().query(_ -> !attempt().buffer().isReadOnly());
  }

  /// Internal: a savepoint in a transaction's sequence of writes.
  public static final class Mark {
    private final Overflow.Savepoint writes;
    private final int ops;

    private Mark(Overflow.Savepoint writes, int ops) {
      this.writes = writes;
      this.ops = ops;
    }

    private Overflow.Savepoint writes() {
      return writes;
    }

    private int ops() {
      return ops;
    }
  }

  /// Returns the approximate size of what this transaction has written, and of the keys that it has
  /// read, in bytes. It grows while a large transaction runs, and so shows its progress.
  public long approximateSize() {
    return attempt().buffer().approximateSizeBytes() + attempt().overflow().movedBytes();
  }

  /// Adds `delta` to a counter without reading it, so that concurrent increments do not conflict at
  /// the serializable levels. An absent key counts as 0. A later read of the key in this
  /// transaction shows the sum, and can conflict like any read.
  ///
  /// @throws PermanentException here or at the commit, if the current value is not a 64-bit decimal
  ///   integer or the sum overflows
  public void increment(Key key, long delta) {
    if (isRecorded()) { // A checker must know the written value.
      add(key, delta);
    } else {
      requireWritable(key);
      change(() -> attempt().addBlind(key, delta));
    }
  }

  private void requireWritable(Key key) {
    try {
      attempt().requireWritable(key);
    } catch (InvalidRequest reserved) {
      throw BlockingSession.translated(reserved);
    }
  }
}
