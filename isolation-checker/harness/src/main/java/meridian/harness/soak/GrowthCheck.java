package meridian.harness.soak;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Checks a server's samples for resource growth and leaks.
final class GrowthCheck {
  private static final int SHOWN_MAX = 3;

  /// Garbage stays on disk for about a minute, and the reserve file follows the state's peak.
  private static final Duration STATE_SETTLING = Duration.ofMinutes(3);

  private static final Duration MIXED_STATE_SETTLING = Duration.ofMinutes(10);

  /// The state grows between collections, so its trend shows only over several of them.
  private static final Duration STATE_CYCLES = Duration.ofMinutes(4);

  /// Matches the classes exempt from the leak check: arrays, `java.*` classes such as collections,
  /// Meridian's own classes, and the entries of weight-bounded caches.
  private static final Pattern DATA =
      Pattern.compile("\\[|java\\.|meridian\\.|com\\.github\\.benmanes\\.caffeine\\.cache\\.PSMW");

  private GrowthCheck() {}

  /// Returns a result for each gauge, and one for classes whose instance counts keep rising.
  static List<SoakCheckResult> of(ResourceSampler watch, Settings settings) {
    double second = settings.warmUp().toSeconds();
    String node = watch.name();
    Samples samples = watch.samples();
    if (samples.since(second, Gauge.HEAP).isEmpty()) {
      return List.of(
          SoakCheckResult.unknown(node, "growth", Unit.BYTES, "too few samples after the warm-up"));
    }
    List<SoakCheckResult> rows = new ArrayList<>();
    for (Gauge gauge : Gauge.values()) {
      samples.since(second, gauge).ifPresent(parts -> rows.add(row(node, gauge, parts, settings)));
    }
    rows.add(classes(node, samples.classesSince(second)));
    return rows;
  }

  static SoakCheckResult row(String node, Gauge gauge, IntervalMinima parts, Settings settings) {
    String remark = gauge.unit.format(parts.first()) + " to " + gauge.unit.format(parts.last());
    Duration settling = settings.isMixed() ? MIXED_STATE_SETTLING : STATE_SETTLING;
    if (gauge == Gauge.STATE
        && (settings.warmUp().compareTo(settling) < 0
            || settings.time().minus(settings.warmUp()).compareTo(STATE_CYCLES) < 0)) {
      String why =
          "%s; needs a warm-up of %d minutes, and %d more"
              .formatted(remark, settling.toMinutes(), STATE_CYCLES.toMinutes());
      return SoakCheckResult.unknown(node, gauge.label, gauge.unit, why);
    }
    double allowed = gauge.allowance(parts.first(), settings);
    return SoakCheckResult.atMost(node, gauge.label, gauge.unit, parts.growth(), allowed, remark);
  }

  /// Finds leaks too slow to show in the heap size: classes whose instance count rises in every
  /// interval. Only library classes count, since the store's own data may grow while its caches
  /// fill.
  private static SoakCheckResult classes(String node, Map<String, IntervalMinima> classes) {
    String what = "library classes that leak";
    List<Map.Entry<String, IntervalMinima>> rising =
        classes.entrySet().stream()
            .filter(
                of ->
                    !DATA.matcher(of.getKey()).lookingAt() && of.getValue().isStrictlyIncreasing())
            .sorted(Comparator.comparingLong(of -> of.getValue().first() - of.getValue().last()))
            .toList();
    String remark =
        rising.stream()
            .limit(SHOWN_MAX)
            .map(of -> of.getKey() + " " + of.getValue().first() + " to " + of.getValue().last())
            .collect(Collectors.joining(", "));
    return SoakCheckResult.atMost(node, what, Unit.COUNT, rising.size(), 0, remark);
  }
}
