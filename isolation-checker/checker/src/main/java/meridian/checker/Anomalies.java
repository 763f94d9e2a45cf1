package meridian.checker;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Lists all kinds of anomalies in a history. The check of a level stops at its first violation,
/// but a developer who fixes a database needs the others too.
///
/// Reads that no write explains are found first and set aside. Then come the dependency cycles that
/// each level forbids, from the weakest level up. No transaction is counted in two cycles, so each
/// fault is counted once and the counts are lower bounds.
public final class Anomalies {
  /// The largest history that is searched for all anomalies, a search that doubles the memory
  /// needed. Larger histories report only the evidence of their verdicts.
  private static final int OPERATIONS_MAX = 3_000_000;

  /// How many edges to examine when searching for a cycle through one transaction.
  private static final int EFFORT_EACH = 2_000;

  private static final int ROUNDS_MAX = 20;
  private static final int GAPS_MAX = 200_000;

  private static final List<Level> LEVELS =
      List.of(
          Level.READ_COMMITTED,
          Level.SERIALIZABLE,
          Level.SESSION_SERIALIZABLE,
          Level.STRICT_SERIALIZABLE);

  /// All anomalies with the same name.
  ///
  /// @param name the name used by Adya and Elle
  /// @param count the number of unexplained reads or of cycles
  /// @param example the first instance, in plain English
  /// @param transactions the transactions in the example
  public record Kind(String name, int count, String example, List<Integer> transactions) {
    public Kind {
      transactions = List.copyOf(transactions);
    }
  }

  private final Report report;

  /// The report's history, plus explicit reads of keys that scans omitted and that may reveal
  /// further anomalies.
  private final History history;

  private final Map<String, List<Evidence>> found = new LinkedHashMap<>();
  private final Set<Integer> taken = new TreeSet<>();

  private Anomalies(Report report) {
    this.report = report;
    var proved = report.history();
    var gaps = new ArrayList<>(proved.gaps());
    if (!proved.ranges().isEmpty() && proved.operations() <= OPERATIONS_MAX) {
      gaps.addAll(new ScanOmissionFinder(proved).suspects(GAPS_MAX));
    }
    this.history = gaps.size() > proved.gaps().size() ? proved.withGaps(gaps) : proved;
  }

  /// Returns the kinds of anomalies, most severe first. Empty if no level is violated.
  public static List<Kind> of(Report report) {
    if (Level.weakestFirst().stream().noneMatch(report::violates)) {
      return List.of();
    }
    var anomalies = new Anomalies(report);
    anomalies.violations();
    if (report.history().operations() <= OPERATIONS_MAX && !report.history().isAbridged()) {
      anomalies.others();
    }
    var kinds = new ArrayList<Kind>();
    anomalies.found.forEach(
        (name, all) -> {
          var example = all.getFirst();
          var told = VerdictExplainer.explain(anomalies.history, example);
          kinds.add(new Kind(name, all.size(), told, anomalies.involved(example)));
        });
    return kinds;
  }

  /// Adds the evidence of each violated level, unless its cycles share a transaction with earlier
  /// evidence.
  private void violations() {
    for (var level : Level.weakestFirst()) {
      if (report.verdict(level) instanceof Verdict.Violated(var evidence)
          && !(evidence instanceof Evidence.Weaker)) {
        add(
            history.gaps().isEmpty()
                ? evidence
                : new EvidenceRenumbering(report.history(), history).of(evidence));
      }
    }
  }

  private void add(Evidence evidence) {
    var txns = inCycles(evidence);
    if (txns.stream().noneMatch(taken::contains)) {
      found.computeIfAbsent(Anomaly.of(history, evidence), _ -> new ArrayList<>()).add(evidence);
      taken.addAll(txns);
    }
  }

  private void others() {
    var unexplained = new TreeMap<Integer, Unreadable>();
    var options = report.options();
    var facts = HistoryResolver.resolveRest(history, options.internalReads(), unexplained);
    if (!facts.ambiguous.isEmpty()) {
      return; // Some reads have several possible writers, so dependencies are unknown.
    }
    // A bad read is an anomaly by itself, even if its transaction is also in a cycle.
    var known = new LinkedHashSet<Integer>();
    found.values().stream()
        .flatMap(List::stream)
        .forEach(
            evidence -> {
              if (evidence instanceof Evidence.BadRead(var read)) {
                known.add(read.operation());
              }
            });
    unexplained.forEach(
        (operation, read) -> {
          if (!known.contains(operation)) {
            var evidence = new Evidence.BadRead(read);
            found
                .computeIfAbsent(Anomaly.of(history, evidence), _ -> new ArrayList<>())
                .add(evidence);
          }
        });
    var left = new TreeSet<Integer>();
    for (int txn : facts.txn) {
      left.add(txn);
    }
    LEVELS.forEach(level -> cycles(level, facts, left));
  }

  private void cycles(Level level, ResolvedHistory facts, NavigableSet<Integer> left) {
    for (int round = 0; round < ROUNDS_MAX; round++) {
      left.removeAll(taken);
      var part = left.size() == facts.nodes ? facts : facts.restrictedTo(left);
      var shape = LevelConstraints.of(level);
      var graph = DependencyGraphBuilder.of(part, new RealTimeOrder(part), shape).build();
      var walks = graph.disjointCycles(part.nodes, EFFORT_EACH);
      if (walks.isEmpty()) {
        return;
      }
      var cycles = new CycleTranslator(part, shape.split());
      walks.forEach(walk -> add(new Evidence.Cycle(cycles.edges(graph, walk))));
    }
  }

  /// Returns the transactions on the evidence's cycles. A transaction whose read merely proves an
  /// edge between two others is not included, so it may appear in several anomalies.
  private static Set<Integer> inCycles(Evidence evidence) {
    var txns = new TreeSet<Integer>();
    switch (evidence) {
      case Evidence.Cycle(var edges) -> edges.forEach(edge -> txns.add(edge.from()));
      case Evidence.Cases(var cycles, _) ->
          cycles.forEach(each -> each.cycle().forEach(edge -> txns.add(edge.from())));
      case Evidence.BadRead _,
          Evidence.NoOrder _,
          Evidence.Weaker _,
          Evidence.AtLevel _,
          Evidence.Writers _,
          Evidence.Appenders _ -> {}
    }
    txns.remove(Edge.INITIAL_STATE);
    return txns;
  }

  private List<Integer> involved(Evidence evidence) {
    return List.copyOf(InvolvedTransactions.in(history, evidence));
  }
}
