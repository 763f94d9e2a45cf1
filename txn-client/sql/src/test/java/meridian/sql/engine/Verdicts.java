package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Collects the results of a judge. A query passes if the engine agrees with PostgreSQL or refuses.
final class Verdicts {
  private static final int SHOWN_MAX = Integer.getInteger("engine.shown", 20);

  /// A judge that only met refusals or errors would prove nothing.
  private static final double REFUSED_SHARE_MAX = 0.1;

  private static final double ANSWERED_SHARE_MIN = 0.25;

  private record Difference(String sql, Outcome expected, Outcome actual) {
    @Override
    public String toString() {
      return sql + "\n    PostgreSQL: " + expected + "\n    engine:     " + actual;
    }
  }

  private final List<Difference> differences = new ArrayList<>();
  private final Map<String, Integer> refusals = new TreeMap<>();
  private int queries;
  private int answered;

  void add(String sql, Outcome expected, Outcome actual) {
    queries++;
    if (expected.agreesWith(actual)) {
      answered += expected.isError() ? 0 : 1;
    } else if (actual.isRefusal()) {
      refusals.merge(actual.message().replaceAll("\".*\"|'.*'", "..."), 1, Integer::sum);
    } else {
      differences.add(new Difference(sql, expected, actual));
    }
  }

  /// Fails with the shortest of the queries that differ.
  void check() {
    check(ANSWERED_SHARE_MIN);
  }

  void check(double answeredShareMin) {
    int refused = refusals.values().stream().mapToInt(n -> n).sum();
    long silent = differences.stream().filter(one -> !one.actual().isError()).count();
    String summary =
        "%d queries: %d answered alike, %d failed alike, %d refused, %d differ (%d of them silently)"
            .formatted(
                queries,
                answered,
                queries - answered - refused - differences.size(),
                refused,
                differences.size(),
                silent);
    System.out.println(summary);
    if (Boolean.getBoolean("engine.refusals")) {
      refusals.entrySet().stream()
          .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
          .limit(SHOWN_MAX)
          .forEach(System.out::println);
    }
    if (!differences.isEmpty()) {
      differences.sort(Comparator.comparingInt(one -> one.sql().length()));
      fail(
          differences.stream()
              .map(Difference::toString)
              .distinct()
              .limit(SHOWN_MAX)
              .collect(Collectors.joining("\n", summary + "\n", "")));
    }
    assertTrue(
        refused <= REFUSED_SHARE_MAX * queries && answered >= answeredShareMin * queries, summary);
  }
}
