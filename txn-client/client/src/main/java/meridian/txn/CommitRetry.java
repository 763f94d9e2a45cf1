package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Timestamp;

/// Saves an attempt that has locked its keys from an abort that its locks cannot prevent: a short
/// commit lock of another transaction, a migration, the lock of a neighboring row ([LockMarks]), or
/// a change that none of its checks depends on. It reads everything again. If the body would see no
/// difference, the same writes can be committed under a new ID without running the body (rule L15).
final class CommitRetry {
  static final int RETRIES_MAX = 10;

  /// How long to wait for the holder of a key that was only checked. A holder that takes longer is
  /// unlikely to commit at the same instant, and may be waiting for this transaction.
  private static final long PATIENCE_MICROS = 200_000;

  private CommitRetry() {}

  static boolean mayHelp(Attempt attempt, AbortReason reason, HeldTurns turns) {
    if (mayConcernNeighbor(attempt, reason)) {
      return true;
    }
    boolean mayBeUnchanged =
        reason
            .key()
            .filter(
                key ->
                    turns.held().contains(key)
                        || attempt.buffer().existenceChecks().containsKey(key)
                        || Loops.any(
                            attempt.buffer().gapChecks(),
                            check -> check.page().covered().contains(key)))
            .isPresent();
    return attempt.followsLocks()
        && !turns.held().isEmpty()
        && ((reason.kind() == AbortReason.Kind.LOCK_CONFLICT
                && (reason.holder().isPresent() || mayBeUnchanged))
            || reason.kind() == AbortReason.Kind.TOO_OLD
            || (reason.kind() == AbortReason.Kind.READ_CONFLICT && mayBeUnchanged));
  }

  private static boolean mayConcernNeighbor(Attempt attempt, AbortReason reason) {
    return (reason.kind() == AbortReason.Kind.READ_CONFLICT
            || reason.kind() == AbortReason.Kind.LOCK_CONFLICT)
        && reason.key().filter(attempt.marks()::mayBeNeighbor).isPresent();
  }

  /// Replaces the attempt's reads with current ones if they are equivalent, and reports whether
  /// they are.
  static void refreshReads(
      Attempt attempt, AbortReason reason, HeldTurns turns, Consumer<Boolean> then) {
    if (mayConcernNeighbor(attempt, reason)) {
      attempt.marks().refresh(then);
      return;
    }
    TxnBuffer buffer = attempt.buffer();
    NavigableMap<Key, Reading.Page> checks = buffer.existenceChecks();
    List<KeyRange> exact = Loops.map(buffer.coverage().since(0), TxnReadSet.ReadInterval::range);
    List<KeyRange> all =
        Stream.of(
                exact.stream(),
                checks.keySet().stream().map(KeyRange::point),
                buffer.gapChecks().stream().map(check -> check.page().covered()))
            .flatMap(ranges -> ranges)
            .toList();
    Optional<Turns.Claim> claim =
        turns.nextClaim(
            reason.key().filter(checks::containsKey).stream().toList(),
            Turns.Terms.FIRM.withPatience(PATIENCE_MICROS));
    new Rereading(attempt, Timestamp.ZERO, buffer.coverage()::differsFrom)
        .read(
            all,
            claim,
            current -> {
              boolean isSame = current.isPresent() && adopt(current.get(), exact, attempt);
              if (isSame && reason.kind() == AbortReason.Kind.TOO_OLD) {
                attempt.marks().refresh(then);
              } else {
                then.accept(isSame);
              }
            },
            failure -> then.accept(false));
  }

  private static boolean hasChanged(TxnBuffer.GapCheck check, TxnReadSet current) {
    var before = new TxnReadSet();
    before.add(check.page());
    return check.searches().stream()
        .flatMap(search -> current.pages(search).stream())
        .anyMatch(page -> before.differsFrom(StatementReads.withoutValues(page)));
  }

  private static boolean adopt(TxnReadSet current, List<KeyRange> exact, Attempt attempt) {
    NavigableMap<Key, Reading.Page> checks = attempt.buffer().existenceChecks();
    if (Loops.anyValue(
        checks,
        check -> current.pages(check.covered()).getFirst().rows().size() != check.rows().size())) {
      return false;
    }
    var gaps = new ArrayList<TxnBuffer.GapCheck>();
    for (TxnBuffer.GapCheck check : attempt.buffer().gapChecks()) {
      if (hasChanged(check, current)) {
        return false;
      }
      for (Reading.Page page : current.pages(check.page().covered())) {
        gaps.add(new TxnBuffer.GapCheck(StatementReads.withoutValues(page), check.searches()));
      }
    }
    attempt.buffer().gapChecks().clear();
    attempt.buffer().gapChecks().addAll(gaps);
    checks.replaceAll((key, check) -> current.pages(check.covered()).getFirst());
    attempt.forgetReads(0);
    try {
      exact.forEach(range -> current.pages(range).forEach(attempt::keep));
      return true;
    } catch (InvalidRequest tooLarge) {
      return false;
    }
  }
}
