package meridian.txn;

import java.util.List;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.TxnId;

/// The contents of the messages about turns. A *turn* is an advisory lock on a key, which the
/// shard's leader keeps in memory. It saves a transaction from losing a conflict, but the commit is
/// validated as if there were none (rule L10).
public final class Turns {
  /// The interval at which a client renews its turns, and a leader reports a continuing wait.
  public static final long RENEWAL_MICROS = 300_000;

  /// A leader ends the turns of a transaction that it has not heard of for this long.
  public static final long LEASE_MICROS = 1_700_000;

  /// The limit on the keys of one transaction's turns, as counted by [#sizeBytes].
  public static final long TXN_BYTES_MAX = 1 << 20;

  /// The number of transactions in the longest deadlock that is detected.
  public static final int CHAIN_MAX = 64;

  private static final long KEY_OVERHEAD_BYTES = 96;

  private Turns() {}

  /// Returns the approximate memory that a leader needs for a turn.
  public static long sizeBytes(Key key) {
    return KEY_OVERHEAD_BYTES + key.size();
  }

  /// How a claim treats the keys that other transactions hold.
  ///
  /// @param takeMax 0 to wait for all keys. Otherwise the claim does not wait, and takes up to this
  ///   many free keys of each shard
  /// @param patienceMicros how long to wait for any one holder; 0 for no limit. After that time the
  ///   claim takes the turn over if neither transaction is firm, and otherwise gives up
  /// @param isFirm whether the application relies on the lock, so that no waiter may take it over
  /// @param isOnlyIfNear whether to omit the claim if it would cost a round trip to another region
  /// @param isShared whether other claims with such terms may hold the keys too (rule L24)
  public record Terms(
      int takeMax, long patienceMicros, boolean isFirm, boolean isOnlyIfNear, boolean isShared) {
    /// The terms of a lock that the application has asked for.
    public static final Terms FIRM = new Terms(0, 0, true, false, false);

    /// The terms of a lock that the application does not know of. Its wait is bounded, because the
    /// waiting thread may be the one that would end the holder's transaction.
    public static final Terms IMPLICIT = new Terms(0, 5_000_000, false, false, false);

    public boolean waits() {
      return takeMax == 0;
    }

    /// Returns terms that take up to `count` free keys without waiting.
    public Terms takingFree(int count) {
      return new Terms(count, patienceMicros, isFirm, isOnlyIfNear, isShared);
    }

    public Terms withPatience(long micros) {
      return new Terms(takeMax, micros, isFirm, isOnlyIfNear, isShared);
    }

    public Terms onlyIfNear(boolean on) {
      return new Terms(takeMax, patienceMicros, isFirm, on, isShared);
    }

    public Terms shared(boolean on) {
      return new Terms(takeMax, patienceMicros, isFirm, isOnlyIfNear, on);
    }
  }

  /// A request for turns, which travels with a read. The read shows the previous holder's writes.
  ///
  /// @param txn the transaction, with attempt number 0
  /// @param step a number that grows with each of the transaction's claims and releases, so that a
  ///   leader can ignore late messages
  /// @param keys in ascending order if the claim waits, and otherwise in order of preference
  /// @param holdsTurns whether the transaction already has turns, and so may be part of a deadlock
  public record Claim(TxnId txn, int step, List<Key> keys, Terms terms, boolean holdsTurns) {
    public Claim {
      keys = List.copyOf(keys);
    }

    public Claim withKeys(List<Key> others) {
      return new Claim(txn, step, others, terms, holdsTurns);
    }
  }

  /// The answer to a claim. A key is in neither list if the cluster has not tried to lock it.
  ///
  /// @param busy the keys that another transaction holds
  /// @param waitedMicros the time that the claim has spent in queues
  public record Answer(List<Key> granted, List<Key> busy, long waitedMicros) {
    public static final Answer NONE = new Answer(List.of(), List.of(), 0);

    public Answer {
      granted = List.copyOf(granted);
      busy = List.copyOf(busy);
    }

    public boolean isEmpty() {
      return granted.isEmpty() && busy.isEmpty();
    }

    /// Combines the answers of two shards.
    public Answer plus(Answer other) {
      return isEmpty()
          ? other
          : new Answer(
              Stream.concat(granted.stream(), other.granted.stream()).toList(),
              Stream.concat(busy.stream(), other.busy.stream()).toList(),
              waitedMicros + other.waitedMicros);
    }
  }

  /// Reports that a claim is queued.
  ///
  /// @param blockers the key's holder, the transaction that the holder waits for, and so on
  public record Wait(Key key, List<TxnId> blockers) {
    public Wait {
      blockers = List.copyOf(blockers);
    }
  }

  /// A transaction's statement of the turns that it has. It renews those. With a new `step`, it
  /// also releases all others and withdraws a queued claim.
  ///
  /// @param others awaited and released keys, whose shards must get this statement too
  /// @param blockers the transactions that it waits for, as in [Wait]
  /// @param shared those held keys that other transactions may hold too
  public record Renewal(
      TxnId txn,
      int step,
      List<Key> held,
      List<Key> others,
      boolean isFirm,
      List<TxnId> blockers,
      List<Key> shared) {
    public Renewal {
      held = List.copyOf(held);
      shared = List.copyOf(shared);
      others = List.copyOf(others);
      blockers = List.copyOf(blockers);
    }
  }
}
