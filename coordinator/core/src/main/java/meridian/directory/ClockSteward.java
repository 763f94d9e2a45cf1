package meridian.directory;

import java.util.Optional;
import meridian.model.Limits;
import meridian.node.ClockBound;
import meridian.node.ClockRule;

/// Takes a cluster to the clock bound that an operator wants, in steps between which every server
/// must have heard of the last (rule K8). Answers wait for a bound before anybody reads by it, and
/// until nobody does any more. Any node can go on where another one stopped.
public final class ClockSteward {
  /// A version that was answered without a wait may have a timestamp this far ahead of some clock.
  static final long AHEAD_MILLIS = Limits.AHEAD_MILLIS_MAX + 1_000;

  /// More than the steps of one generation of the directory.
  private static final long VERSIONS_PER_GENERATION = 1 << 20;

  /// The step that all servers were last seen to know, and since when.
  private long knownVersion = -1;

  private long knownSinceMillis;

  /// Whether no step is left.
  public static boolean isReached(ClockRule rule, ClockBound wanted) {
    return rule.bound().equals(wanted) && rule.readsByClock() == wanted.isKnown();
  }

  /// The first step after a rebuild of the directory, if it has not been taken. A coordinator may
  /// follow a step that no surviving server knows. This one supersedes it, and ends its reads.
  public static Optional<ClockRule> afterRebuild(ClockRule rule, int generation) {
    long first = generation * VERSIONS_PER_GENERATION;
    return rule.version() < first
        ? Optional.of(new ClockRule(first, rule.bound(), false))
        : Optional.empty();
  }

  /// The next step, if one is due.
  ///
  /// @param isKnownToAll whether each server has `rule` on its disk
  /// @param nowMillis of a clock that never goes back
  public Optional<ClockRule> next(
      ClockRule rule, ClockBound wanted, boolean isKnownToAll, long nowMillis) {
    if (isKnownToAll && knownVersion != rule.version()) {
      knownVersion = rule.version();
      knownSinceMillis = nowMillis;
    }
    if (isReached(rule, wanted)) {
      return Optional.empty();
    } else if (rule.readsByClock()) {
      // A smaller bound may be in use beside the present one. A larger one is like a first one:
      // clocks may already differ by more than the bound that other servers still wait for.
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
