package meridian.federation.validate;

import java.util.SortedMap;
import java.util.TreeMap;
import meridian.federation.membership.Configuration;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Timestamp;

/// Restricts a member whose slow locks keep refusing others: it may then take locks only in a
/// short, periodic window (rule Z8).
///
/// The window is the same for all members and shards, so their obstructions overlap instead of
/// adding up. It is never closed entirely, because a faulty leader can make an honest member's
/// locks slow.
final class ObstructionAccounts {
  static final long PERIOD_MILLIS = 30_000;
  static final long WINDOW_MILLIS = 3_000;

  /// An honest transaction that waits for a lock in a distant shard is decided sooner.
  private static final long AGE_MILLIS_MIN = 2_000;

  /// A withheld part is fenced sooner (rule Z4), so an older lock waits for a halted shard.
  private static final long AGE_MILLIS_MAX = 10_000;

  /// Limits the charge for one refusal, which may follow a pause of this shard.
  private static final long CHARGE_MILLIS_MAX = 3_000;

  /// The debt that has no consequences. It covers a view change in another shard.
  private static final long ALLOWANCE_MILLIS = 4_000;

  private static final long DEBT_MILLIS_MAX = 12_000;
  private static final long REPAYMENT_PER_FAULT = 8;

  /// One member's debt.
  ///
  /// @param chargedMillis the time of the last charge, so that concurrent locks count once
  /// @param repaidMillis the time at which the debt reaches zero
  private record Account(long chargedMillis, long repaidMillis) {}

  private final SortedMap<Integer, Account> accounts = new TreeMap<>();

  ObstructionAccounts copy() {
    var copy = new ObstructionAccounts();
    copy.accounts.putAll(accounts);
    return copy;
  }

  /// Records that a lock of `holder`, taken at `locked`, has refused another member's part.
  void obstructed(int holder, Timestamp locked, Timestamp time, Configuration configuration) {
    long now = time.millis();
    long age = now - locked.millis();
    if (age <= AGE_MILLIS_MIN || age > AGE_MILLIS_MAX) {
      return;
    }
    Account before = accounts.getOrDefault(holder, new Account(0, 0));
    long uncharged = Math.min(age, now - before.chargedMillis);
    long charge = Math.min(uncharged, CHARGE_MILLIS_MAX);
    long repaid = Math.max(now, before.repaidMillis) + repaymentMillis(charge, configuration);
    long latest = now + repaymentMillis(DEBT_MILLIS_MAX, configuration);
    accounts.put(holder, new Account(now, Math.min(repaid, latest)));
  }

  boolean isRestricted(int member, Timestamp time, Configuration configuration) {
    Account account = accounts.get(member);
    return account != null
        && account.repaidMillis - time.millis() > repaymentMillis(ALLOWANCE_MILLIS, configuration);
  }

  static boolean isInWindow(Timestamp time) {
    return time.millis() % PERIOD_MILLIS < WINDOW_MILLIS;
  }

  /// Repayment slows down with f, so that all faulty members together can obstruct a shard for only
  /// an eighth of the time without being restricted.
  private static long repaymentMillis(long debtMillis, Configuration configuration) {
    return debtMillis * REPAYMENT_PER_FAULT * configuration.faultsMax();
  }

  void expire(Timestamp time) {
    accounts.values().removeIf(account -> account.repaidMillis <= time.millis());
  }

  boolean isEmpty() {
    return accounts.isEmpty();
  }

  static ObstructionAccounts read(Decoder in) {
    var all = new ObstructionAccounts();
    for (int left = in.i32(); left > 0; left--) {
      all.accounts.put(in.u8(), new Account(in.u63(), in.u63()));
    }
    return all;
  }

  void write(Encoder out) {
    out.i32(accounts.size());
    accounts.forEach(
        (member, account) -> out.u8(member).i64(account.chargedMillis).i64(account.repaidMillis));
  }
}
