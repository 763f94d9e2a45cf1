package meridian.checker;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Searches for an execution of a history with range operations, at the snapshot and serializable
/// levels, where all reads of a transaction see the same state.
///
/// An absent key may be unwritten or deleted, so a [Gap] has no single writer for [ExecutionSearch]
/// to order. This search orders starts and commits directly. [CandidateOrderEvaluator] runs the
/// current order, each failed test becomes a SAT clause, and a solution of the clauses is the next
/// order. A transaction of unknown outcome is omitted by placing it after a special end node.
///
/// The search can prove that a level holds, but not that it is violated. If it finds no execution,
/// it reports the gaps responsible, which [RangeChecker] adds as explicit reads to look for a proof
/// of the violation.
final class RangeSearch {
  private static final int LITERALS_PER_ROUND = 200_000;
  private static final int LITERALS_PER_BUDGET = 10;
  private static final int POINTS_PER_BUDGET = 500;

  sealed interface Result {
    record Found(Execution execution) implements Result {}

    /// No execution was found.
    ///
    /// @param core the gaps (keys that a scan did not return) in the unsatisfiable core, if the
    ///   search found one
    record NotFound(List<Gap> core) implements Result {}
  }

  static final Result NOTHING = new Result.NotFound(List.of());

  private final ResolvedHistory facts;
  private final Options options;
  private final RealTimeOrder time;
  private final ScanOmissionFinder finder;
  private final int[] guess;
  private final CommitTests guessed;

  /// The index of writes by value. Built lazily, since it is not needed if the first guessed order
  /// passes.
  private Optional<Writers> writers = Optional.empty();

  RangeSearch(ResolvedHistory facts, Options options) {
    this.facts = facts;
    this.options = options;
    time = new RealTimeOrder(facts);
    finder = new ScanOmissionFinder(facts.history);
    int[] first = new OrderHeuristic(facts, time).first();
    int[] optionalLast =
        IntStream.concat(
                Arrays.stream(first).filter(node -> !isOptional(node)),
                Arrays.stream(first).filter(this::isOptional))
            .toArray();
    guess = new ExpiryHeuristic(facts, finder).improve(optionalLast);
    guessed = CommitTests.of(facts, time, guess);
  }

  private boolean isOptional(int node) {
    return facts.optional.get(facts.txn[node]);
  }

  Result run(LevelConstraints shape) {
    if (!shape.split() && shape.isPassedBy(guessed)) {
      var trial = trial(shape, facts.nodes);
      if (trial.run(guess, 1).isEmpty()) {
        return new Result.Found(trial.execution());
      }
    }
    var builder = DependencyGraphBuilder.of(facts, time, shape);
    int end = builder.addNode();
    for (int node = 0; node < facts.nodes; node++) {
      if (!isOptional(node)) {
        builder.edge(shape.commit(node), end, Rule.PASSES, -1);
      }
    }
    var graph = builder.build();
    int[] sorted = graph.topological(priority(shape, graph.nodes));
    return sorted.length < graph.nodes
        ? NOTHING
        : repair(shape, new DynamicTopologicalOrder(graph, sorted), end);
  }

  /// Returns each graph node's priority for the topological sort. Commits follow the guessed order,
  /// and each start goes at the latest state that matches the transaction's known reads.
  private int[] priority(LevelConstraints shape, int points) {
    var priority = new int[points];
    Arrays.fill(priority, -1);
    for (int at = 0; at < guess.length; at++) {
      priority[shape.start(guess[at])] = 2 * guessed.snapshot[guess[at]];
      priority[shape.commit(guess[at])] = 2 * at + 1;
    }
    return priority;
  }

  private Result repair(LevelConstraints shape, DynamicTopologicalOrder order, int end) {
    var theory = new TransactionOrderSatTheory(order);
    var clauses = new SatSolver(theory);
    var gapByClause = new TreeMap<Integer, Gap>();
    long literals = 0;
    long points = 0;
    while (Math.max(literals / LITERALS_PER_BUDGET, points / POINTS_PER_BUDGET)
        <= options.budget()) {
      var trial = trial(shape, end);
      var faults = trial.run(order.order(), LITERALS_PER_ROUND);
      if (faults.isEmpty()) {
        return new Result.Found(trial.execution());
      }
      for (var fault : faults) {
        fault.gap().ifPresent(gap -> gapByClause.put(clauses.clauses.size(), gap));
        clauses.add(
            fault.remedies().stream()
                .mapToInt(remedy -> theory.literal(remedy, clauses))
                .toArray());
        literals += fault.remedies().size();
      }
      points += end + literals;
      int solved = clauses.solve(options.budget(), _ -> {});
      if (solved >= 0) {
        boolean[] needed = clauses.neededFor(solved);

        gapByClause.keySet().removeIf(clause -> clause > solved || !needed[clause]);
        return new Result.NotFound(List.copyOf(gapByClause.values()));
      }
      if (solved == -2) {
        break;
      }
    }
    return NOTHING;
  }

  private CandidateOrderEvaluator trial(LevelConstraints shape, int end) {
    return new CandidateOrderEvaluator(
        facts, shape, options.internalReads(), finder, this::writers, end);
  }

  private Writers writers() {
    if (writers.isEmpty()) {
      writers = Optional.of(new Writers(facts.history));
    }
    return writers.get();
  }
}
