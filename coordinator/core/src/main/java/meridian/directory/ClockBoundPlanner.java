package meridian.directory;

import java.util.Optional;
import meridian.model.Limits;
import meridian.node.ClockBound;
import meridian.node.ClockRule;

/// Plans a change of the clock bound in steps that all servers confirm. Commit wait starts before
/// clock-based reads and ends after them; otherwise a read could miss a commit (rule K8). Any node
/// can take over at any step.
public final class ClockBoundPlanner {
  /// How far ahead of any clock a version's timestamp may be if it was acknowledged without commit
  /// wait.
  static final long AHEAD_MILLIS = Limits.AHEAD_MILLIS_MAX + 1_000;

  /// The number of clock rule versions reserved for the period between two directory rebuilds; more
  /// than are ever used.
  private static final long VERSIONS_PER_GENERATION = 1 << 20;

  /// The last rule version that all servers have confirmed. `knownSinceMillis` is when that was
  /// first observed.
  private long knownVersion = -1;

  private long knownSinceMillis;

  /// Whether the change to `wanted` is complete.
  public static boolean isReached(ClockRule rule, ClockBound wanted) {
    return rule.bound().equals(wanted) && rule.readsByClock() == wanted.isKnown();
  }

  /// Returns the first clock rule to install after a directory rebuild, or empty if that was
  /// already done. The rebuild may have lost a rule that a coordinator still follows and that no
  /// surviving server knows. The new rule has a higher version than any lost one, so it supersedes
  /// them all. It also disables clock-based reads.
  public static Optional<ClockRule> afterRebuild(ClockRule rule, int generation) {
    long first = generation * VERSIONS_PER_GENERATION;
    return rule.version() < first
        ? Optional.of(new ClockRule(first, rule.bound(), false))
        : Optional.empty();
  }

  /// Returns the next step, if one is due.
  ///
  /// @param isKnownToAll whether each server has `rule` on its disk
  /// @param nowMillis a monotonic clock reading
  public Optional<ClockRule> next(
      ClockRule rule, ClockBound wanted, boolean isKnownToAll, long nowMillis) {
    if (isKnownToAll && knownVersion != rule.version()) {
      knownVersion = rule.version();
      knownSinceMillis = nowMillis;
    }
    if (isReached(rule, wanted)) {
      return Optional.empty();
    } else if (rule.readsByClock()) {
      // Clock-based reads can continue while the bound is lowered, since servers with the old bound
      // only wait longer than necessary. When it is raised, suspend them until all servers have the
      // new bound, just as when a bound is first set: clocks may already differ by more than the
      // old commit wait covers.
      boolean isNoLarger = wanted.isKnown() && wanted.millis() <= rule.bound().millis();
      return Optional.of(rule.next(wanted.isKnown() ? wanted : rule.bound(), isNoLarger));
    } else if (!wanted.isKnown()) {
      return isKnownToAll ? Optional.of(rule.next(wanted, false)) : Optional.empty();
    } else if (!rule.bound().equals(wanted)) {
      return Optional.of(rule.next(wanted, false));
    }
    boolean isSettled = isKnownToAll && nowMillis - knownSinceMillis >= AHEAD_MILLIS;
    return isSettled ? Optional.of(rule.next(wanted, true)) : Optional.empty();
  }
}
