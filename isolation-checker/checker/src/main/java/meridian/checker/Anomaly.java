package meridian.checker;

import java.util.List;
import java.util.Optional;

/// Gives violations their standard names: those of Adya (PhD thesis, 1999), of Berenson et al. ("A
/// Critique of ANSI SQL Isolation Levels", 1995) and of Elle.
public final class Anomaly {
  private Anomaly() {}

  /// Returns the name of the anomaly that violates a level, if any.
  public static Optional<String> of(Report report, Level level) {
    return switch (report.verdict(level)) {
      case Verdict.Violated(Evidence.Weaker(var weaker)) -> of(report, weaker);
      case Verdict.Violated(var evidence) -> Optional.of(of(report.history(), evidence));
      case Verdict.Holds _, Verdict.Unknown _ -> Optional.empty();
    };
  }

  /// Returns the name of the anomaly that violates a transaction's requested level, if any.
  public static Optional<String> ofAsked(Report report) {
    return report.asked().orElse(new Verdict.Unknown("")) instanceof Verdict.Violated(var evidence)
        ? Optional.of(of(report.history(), evidence))
        : Optional.empty();
  }

  /// Returns the name of the anomaly that the evidence shows.
  static String of(History history, Evidence evidence) {
    return switch (evidence) {
      case Evidence.BadRead(var read) -> name(read.reason());
      case Evidence.Cycle(var edges) -> name(history, edges);
      case Evidence.Cases(var cycles, _) ->
          name(history, cycles.getFirst().cycle()) + ", in every case";
      case Evidence.NoOrder _ -> "register out of order (not linearizable)";
      case Evidence.Weaker(var weaker) -> "violation of " + weaker.label();
      case Evidence.AtLevel(_, var shown) -> of(history, shown);
      // The proof has one case per possible writer. For a key that a scan omitted, name the anomaly
      // after the case in which the scan read the initial state, which shows the missed row.
      case Evidence.Writers(var read, var writers, var each) ->
          of(history, each.get(history.isGap(read) ? writers.indexOf(Writers.NOBODY) : 0));
      case Evidence.Appenders(_, _, _, var each) -> of(history, each.getFirst());
    };
  }

  private static String name(Unreadable.Reason reason) {
    return switch (reason) {
      case ABORTED -> "aborted read (G1a)";
      case INTERMEDIATE -> "intermediate read (G1b)";
      case NEVER_WRITTEN -> "read of a value never written";
      case OTHER_VERSION -> "read of a version never written";
      case FUTURE -> "read of an own later write";
      case INTERNAL -> "internal inconsistency";
      case DUPLICATE -> "duplicate elements";
      case SCATTERED -> "scattered appends (G0)";
      case INCOMPATIBLE -> "incompatible orders (G0)";
    };
  }

  /// If the cycle is purely a read-your-writes violation, returns the edge that identifies the read
  /// and the missed write.
  static Optional<Edge> ownWriteMissed(List<Edge> edges) {
    return missed(edges, List.of(Rule.SESSION));
  }

  /// Returns the edge that identifies a missed write, if the path from the writer to the reader has
  /// exactly the edge types in `steps`.
  private static Optional<Edge> missed(List<Edge> edges, List<Rule> steps) {
    for (var edge : edges) {
      var others = edges.stream().filter(other -> !other.equals(edge)).map(Edge::rule).toList();
      boolean causal = edge.rule() == Rule.CAUSAL && edges.size() == 2;
      boolean known = causal && edge.path().stream().map(Edge::rule).toList().equals(steps);
      boolean direct = edge.rule() == Rule.ANTI_DEPENDS && edge.from() >= 0;
      if (known || (direct && others.size() == steps.size() && others.containsAll(steps))) {
        return Optional.of(edge);
      }
    }
    return Optional.empty();
  }

  private static String name(History history, List<Edge> edges) {
    return edges.stream()
        .filter(edge -> edge.missesRow(history))
        .findFirst()
        .map(missed -> onRange(history, edges, missed))
        .orElseGet(() -> onItems(edges));
  }

  /// Names a cycle with a predicate anti-dependency.
  private static String onRange(History history, List<Edge> edges, Edge missed) {
    var back =
        missed.path().isEmpty()
            ? edges.stream().filter(edge -> !edge.equals(missed)).toList()
            : missed.path();
    if (back.size() == 1 && back.getFirst().rule() == Rule.READS_FROM) {
      // The reader saw one of a transaction's writes but missed another. If both belong to the same
      // scan, the scan is fractured. Otherwise this is a phantom, also known as
      // predicate-many-preceders (PMP).
      boolean sameScan =
          history.rangeOf(back.getFirst().operation()).equals(history.rangeOf(missed.operation()));
      return sameScan ? "fractured scan (G-single)" : "phantom (PMP)";
    }
    var suffix = suffix(back) + ")";
    if (!has(back, Rule.ANTI_DEPENDS)) {
      return "missed row (G-single" + suffix;
    }
    if (!adjacent(edges)) {
      return "long fork on a range (G-nonadjacent" + suffix;
    }
    return (edges.size() == 2 ? "write skew" : "anti-dependency cycle")
        + " on a range (G2"
        + suffix;
  }

  private static String suffix(List<Edge> edges) {
    return has(edges, Rule.REAL_TIME) ? "-realtime" : has(edges, Rule.SESSION) ? "-session" : "";
  }

  private static String onItems(List<Edge> edges) {
    if (ownWriteMissed(edges).isPresent()) {
      return "own write missed (read-your-writes, G-single-session)";
    }
    if (missed(edges, List.of(Rule.READS_FROM, Rule.SESSION)).isPresent()) {
      return "older read after a newer one (monotonic-reads, G-single-session)";
    }
    boolean halves = edges.size() == 2 && has(edges, Rule.READS_FROM);
    boolean twoKeys = edges.getFirst().key() != edges.getLast().key();
    if (has(edges, Rule.ATOMIC) || (halves && twoKeys && has(edges, Rule.ANTI_DEPENDS))) {
      return "fractured read (G-single)";
    }
    if (has(edges, Rule.CAUSAL)) {
      return "missed cause";
    }
    long anti = edges.stream().filter(edge -> edge.rule() == Rule.ANTI_DEPENDS).count();
    var suffix = suffix(edges);
    if (anti == 0) {
      boolean onlyWrites = edges.stream().allMatch(edge -> edge.rule() == Rule.OVERWRITES);
      return onlyWrites ? "write cycle (G0)" : "circular information flow (G1c" + suffix + ")";
    }
    boolean oneKey = edges.size() == 2 && edges.getFirst().key() == edges.getLast().key();
    if (oneKey && suffix.isEmpty() && !has(edges, Rule.READS_FROM)) {
      return "lost update (P4)";
    }
    if (anti == 1) {
      return (suffix.isEmpty() ? "read skew (G-single)" : "stale read (G-single" + suffix + ")");
    }
    if (!adjacent(edges)) {
      return suffix.isEmpty()
          ? "long fork (G-nonadjacent)"
          : "long fork (G-nonadjacent" + suffix + ")";
    }
    return (edges.size() == 2 ? "write skew (G2-item" : "anti-dependency cycle (G2-item")
        + suffix
        + ")";
  }

  private static boolean has(List<Edge> edges, Rule rule) {
    return edges.stream().anyMatch(edge -> edge.rule() == rule);
  }

  private static boolean adjacent(List<Edge> edges) {
    for (int i = 0; i < edges.size(); i++) {
      if (edges.get(i).rule() == Rule.ANTI_DEPENDS
          && edges.get((i + 1) % edges.size()).rule() == Rule.ANTI_DEPENDS) {
        return true;
      }
    }
    return false;
  }
}
