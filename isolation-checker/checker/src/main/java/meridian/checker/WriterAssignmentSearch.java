package meridian.checker;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Decides levels when reads are ambiguous because several transactions wrote the same value.
///
/// A *reading* assigns one writer to each such read. A reading that passes a level's tests proves
/// the level. A failure depends on the writers of only a few reads, and that combination is
/// excluded from then on. A SAT solver finds the next reading. If none remains, the level is
/// violated, and the failures form a proof by cases.
final class WriterAssignmentSearch {
  /// The total number of operations that the search may examine, over all assignments, before it
  /// gives up with an unknown verdict. This value, a few seconds of work, applies at the default
  /// budget and is scaled for other budgets. A few assignments are tried however large the history
  /// is.
  private static final long OPERATIONS_MAX = 4_000_000;

  private static final String ADVICE =
      ": write unique values, record the version of each read, or give a larger --budget";

  private static final int READINGS_MIN = 50;

  private static final int CONFLICTS_MAX = 1_000_000;

  /// How many cases a proof may have.
  private static final int CASES_MAX = 10_000;

  private final History history;
  private final long readingsMax;

  /// By read: its possible writers. `Writers.NOBODY` is the initial state.
  private final SortedMap<Integer, List<Integer>> writers = new TreeMap<>();

  /// The list positions with several candidate appenders, by ID.
  private final SortedMap<Integer, ResolvedHistory.AmbiguousRead> places = new TreeMap<>();

  /// The current assignment of writers to reads.
  private SortedMap<Integer, Integer> reading = new TreeMap<>();

  private final List<ExcludedAssignment> reasons = new ArrayList<>();
  private long tried;

  /// A combination of writers that violates a level. `writers` maps reads to writes, in the order
  /// in which a proof uses them: a read by a transaction of unknown outcome comes after the entries
  /// that prove that this transaction committed.
  private record ExcludedAssignment(Level level, Map<Integer, Integer> writers, Evidence evidence) {
    boolean agreesWith(Map<Integer, Integer> chosen) {
      return writers.entrySet().stream()
          .allMatch(
              each -> chosen.getOrDefault(each.getKey(), each.getValue()).equals(each.getValue()));
    }

    /// Returns the first read without a chosen writer, or -1.
    int open(Map<Integer, Integer> chosen) {
      return writers.keySet().stream()
          .filter(read -> !chosen.containsKey(read))
          .findFirst()
          .orElse(-1);
    }
  }

  WriterAssignmentSearch(History history, Options options) {
    this.history = history;
    double budgets = (double) options.budget() / Options.DEFAULT_BUDGET;
    long most = (long) (budgets * OPERATIONS_MAX / Math.max(1, history.operations()));
    this.readingsMax = Math.min(options.budget(), Math.max(READINGS_MIN, most));
  }

  /// The check to run on each assignment of writers.
  interface AssignmentCheck {
    LevelDecider judge(SortedMap<Integer, Integer> reading);

    /// Returns the verdict for one assignment of writers to reads. Its evidence is valid only for
    /// that assignment. Called at most once per `judgement`.
    Verdict verdict(LevelDecider judgement);
  }

  /// Like [#decide], but returns an unknown verdict after a few assignments.
  Verdict decideQuickly(Level level, AssignmentCheck question) {
    return decide(level, question, Math.min(readingsMax, tried + READINGS_MIN));
  }

  /// @param level the level to decide; combinations that violate it are also excluded for stronger
  ///   levels
  Verdict decide(Level level, AssignmentCheck question) {
    return decide(level, question, readingsMax);
  }

  private Verdict decide(Level level, AssignmentCheck question, long most) {
    var clauses = new SatSolver(new AnyWriter());
    var given = new HashMap<Integer, ExcludedAssignment>();
    variables.clear();
    meanings.clear();
    writers.forEach((read, possible) -> addRead(clauses, read, possible));
    for (var reason : reasons) {
      if (level.implies(reason.level())) {
        forbid(clauses, given, reason);
      }
    }
    while (true) {
      int solved = clauses.solve(CONFLICTS_MAX, _ -> {});
      if (solved == -2) {
        return new Verdict.Unknown(
            "the search for the writer of each read exhausted its budget of "
                + CONFLICTS_MAX
                + " conflicts"
                + ADVICE);
      }
      if (solved >= 0) {
        return proof(clauses, given, solved);
      }
      takeFrom(clauses);
      var judgement = question.judge(reading);
      if (!judgement.ambiguous().isEmpty() && !judgement.isUnreadable()) {
        long possible = judgement.ambiguous().stream().mapToLong(r -> r.writers().size()).sum();
        if (possible > ResolvedHistory.WRITERS_MAX) {
          return new Verdict.Unknown(
              "reads of repeated values have more than "
                  + ResolvedHistory.WRITERS_MAX
                  + " possible writers, too many to try them"
                  + ADVICE.replace(", or give a larger --budget", ""));
        }
        for (var read : judgement.ambiguous()) {
          writers.put(read.operation(), read.writers());
          if (read.place() != ResolvedHistory.NONE) {
            places.put(read.operation(), read);
          }
          reading.put(read.operation(), judgement.likely(read));
          addRead(clauses, read.operation(), read.writers());
        }
        continue;
      }
      var verdict = question.verdict(judgement);
      if (!(verdict instanceof Verdict.Violated(var evidence))) {
        return verdict;
      }
      if (++tried > most) {
        return new Verdict.Unknown(
            most + " assignments of writers to reads exhausted the budget" + ADVICE);
      }
      var reason = new ExcludedAssignment(level, concerned(judgement, evidence), evidence);
      reasons.add(reason);
      forbid(clauses, given, reason);
    }
  }

  // By pair of read and writer: the variable that is true if the read saw that writer.

  private final Map<List<Integer>, Integer> variables = new HashMap<>();
  private final List<List<Integer>> meanings = new ArrayList<>();

  private void addRead(SatSolver clauses, int read, List<Integer> possible) {
    var one = new int[possible.size()];
    for (int i = 0; i < one.length; i++) {
      var meaning = List.of(read, possible.get(i));
      int variable = clauses.addVariable();
      variables.put(meaning, variable);
      meanings.add(meaning);
      one[i] = 2 * variable;
    }
    clauses.add(one);
  }

  private void forbid(
      SatSolver clauses, Map<Integer, ExcludedAssignment> given, ExcludedAssignment reason) {
    given.put(clauses.clauses.size(), reason);
    clauses.add(
        reason.writers().entrySet().stream()
            .mapToInt(each -> 2 * variable(each.getKey(), each.getValue()) + 1)
            .toArray());
  }

  private int variable(int read, int writer) {
    return variables.getOrDefault(List.of(read, writer), -1);
  }

  /// Takes the next assignment from the solver. Each read keeps its writer if the solution allows
  /// it.
  private void takeFrom(SatSolver clauses) {
    var next = new TreeMap<Integer, Integer>();
    writers.forEach(
        (read, possible) -> {
          int before = reading.getOrDefault(read, possible.getFirst());
          boolean stays = clauses.isTrue(2 * variable(read, before));
          next.put(
              read,
              stays
                  ? before
                  : possible.stream()
                      .filter(writer -> clauses.isTrue(2 * variable(read, writer)))
                      .findFirst()
                      .orElseThrow());
        });
    reading = next;
  }

  /// A theory that accepts every literal and prefers the current writers.
  private final class AnyWriter implements SatSolver.Theory {
    @Override
    public int[] assertTrue(int literal) {
      return new int[0];
    }

    @Override
    public void backtrack(int count) {}

    @Override
    public int preferred(int variable) {
      var meaning = meanings.get(variable);
      boolean taken = meaning.getLast().equals(reading.get(meaning.getFirst()));
      return 2 * variable + (taken ? 0 : 1);
    }
  }

  /// Returns the assigned writers that evidence depends on: those of its reads, and of the reads
  /// that prove that transactions of unknown outcome committed.
  private Map<Integer, Integer> concerned(LevelDecider judgement, Evidence evidence) {
    var shown = new LinkedHashSet<Integer>();
    var txns = new LinkedHashSet<Integer>();
    collect(evidence, shown, txns);
    shown.forEach(read -> txns.add(history.transactionOf(read)));
    var reads = new LinkedHashSet<>(judgement.readsProvingCommit(txns));
    reads.addAll(shown);
    var concerned = new LinkedHashMap<Integer, Integer>();
    boolean unexplained = shown.stream().anyMatch(read -> isUnexplainedList(evidence, read));
    for (var place : places.values()) {
      if (unexplained || concerns(place, txns)) {
        concerned.put(place.operation(), reading.get(place.operation()));
      }
    }
    for (int read : reads) {
      var writer = reading.get(read);
      if (writer != null) {
        concerned.put(read, writer);
      }
    }
    return concerned;
  }

  /// Whether the choice at a list position affects `txns`: one of them is a candidate, or the
  /// candidates appended different numbers of elements, which shifts all later positions.
  private boolean concerns(ResolvedHistory.AmbiguousRead place, Set<Integer> txns) {
    int key = history.key(place.read());
    var txnsThere = place.writers().stream().map(history::transactionOf).toList();
    long lengths =
        txnsThere.stream()
            .map(txn -> history.writesOf(txn).filter(op -> history.key(op) == key).count())
            .distinct()
            .count();
    return lengths > 1 || txnsThere.stream().anyMatch(txns::contains);
  }

  private boolean isUnexplainedList(Evidence evidence, int read) {
    return evidence instanceof Evidence.BadRead && history.isList(history.key(read));
  }

  private static void collect(Evidence evidence, Set<Integer> reads, Set<Integer> txns) {
    switch (evidence) {
      case Evidence.BadRead(var read) -> reads.addAll(read.reads());
      case Evidence.Cycle(var edges) -> collect(edges, reads, txns);
      case Evidence.Cases(var cycles, _) ->
          cycles.forEach(each -> collect(each.cycle(), reads, txns));
      case Evidence.AtLevel(_, var shown) -> collect(shown, reads, txns);
      case Evidence.NoOrder _, Evidence.Weaker _, Evidence.Writers _, Evidence.Appenders _ ->
          throw new IllegalStateException("not of one reading: " + evidence);
    }
  }

  private static void collect(List<Edge> edges, Set<Integer> reads, Set<Integer> txns) {
    for (var edge : edges) {
      for (int txn : List.of(edge.from(), edge.to())) {
        if (txn != Edge.INITIAL_STATE) {
          txns.add(txn);
        }
      }
      for (int read : List.of(edge.operation(), edge.other())) {
        if (read >= 0) {
          reads.add(read);
        }
      }
      collect(edge.path(), reads, txns);
    }
  }

  // The number of cases in the proof so far.

  private int cases;

  private Verdict proof(SatSolver clauses, Map<Integer, ExcludedAssignment> given, int empty) {
    var needed = new ArrayList<ExcludedAssignment>();
    var isNeeded = clauses.neededFor(empty);
    for (int id = 0; id < isNeeded.length; id++) {
      var reason = given.get(id);
      if (isNeeded[id] && reason != null) {
        needed.add(reason);
      }
    }
    cases = 0;
    var evidence = byCases(needed, new TreeMap<>());
    return cases <= CASES_MAX
        ? new Verdict.Violated(evidence)
        : new Verdict.Unknown("a proof would exceed the limit of " + CASES_MAX + " cases");
  }

  /// Builds the proof by cases, given the writers `chosen` by the enclosing cases. The combinations
  /// in `needed` exclude every assignment, so at least one is consistent with `chosen`. Takes the
  /// one with the fewest unassigned reads, and creates a case for each possible writer of its first
  /// unassigned read. If it has no such read, its evidence concludes the current case.
  private Evidence byCases(List<ExcludedAssignment> needed, SortedMap<Integer, Integer> chosen) {
    var reason =
        needed.stream()
            .filter(each -> each.agreesWith(chosen))
            .min(
                Comparator.comparingLong(
                    each ->
                        each.writers().keySet().stream()
                            .filter(r -> !chosen.containsKey(r))
                            .count()))
            .orElseThrow();
    int read = reason.open(chosen);
    if (read < 0 || cases > CASES_MAX) {
      cases++;
      return reason.evidence();
    }
    var possible = writers.getOrDefault(read, List.of());
    var each = new ArrayList<Evidence>();
    for (int writer : possible) {
      var further = new TreeMap<>(chosen);
      further.put(read, writer);
      each.add(byCases(needed, further));
    }
    var place = places.get(read);
    return place == null
        ? new Evidence.Writers(read, possible, each)
        : new Evidence.Appenders(place.read(), place.place(), possible, each);
  }
}
