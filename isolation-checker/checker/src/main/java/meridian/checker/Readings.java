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

/// Decides levels where reads show values that several transactions wrote, so that nobody knows
/// whose write they saw.
///
/// A *reading* takes one writer for each such read. One that passes a level's tests shows that the
/// level holds. One that fails does so for a reason, and the reason is about the writers of a few
/// reads only: these are never taken together again. A clause search finds the next reading that is
/// left. If there is none, the level is violated, and the reasons make up a proof by cases.
final class Readings {
  /// How many operations all readings together may look at before the verdict is unknown, which is
  /// a matter of seconds; but a few readings are tried of any history. For the usual budget, and in
  /// proportion for others.
  private static final long OPERATIONS_MAX = 4_000_000;

  private static final String WHAT_HELPS =
      ": write unique values, record the version of each read, or give a larger --budget";

  private static final int READINGS_LEAST = 50;

  private static final int CONFLICTS_MAX = 1_000_000;

  /// How many cases a proof may have.
  private static final int CASES_MAX = 10_000;

  private final History history;
  private final long readingsMax;

  /// By read: its possible writers. `Writers.NOBODY` is the initial state.
  private final SortedMap<Integer, List<Integer>> writers = new TreeMap<>();

  /// By place in a list: the question that it is.
  private final SortedMap<Integer, Facts.Ambiguous> places = new TreeMap<>();

  /// The reading at hand.
  private SortedMap<Integer, Integer> reading = new TreeMap<>();

  private final List<Reason> reasons = new ArrayList<>();
  private long tried;

  /// Writers that a level forbids to take together, in an order in which each read's transaction is
  /// known to count by the writers before it.
  private record Reason(Level level, Map<Integer, Integer> writers, Evidence evidence) {
    boolean isAbout(Map<Integer, Integer> chosen) {
      return writers.entrySet().stream()
          .allMatch(
              each -> chosen.getOrDefault(each.getKey(), each.getValue()).equals(each.getValue()));
    }

    /// The first read whose writer is open, or -1.
    int open(Map<Integer, Integer> chosen) {
      return writers.keySet().stream()
          .filter(read -> !chosen.containsKey(read))
          .findFirst()
          .orElse(-1);
    }
  }

  Readings(History history, Options options) {
    this.history = history;
    double budgets = (double) options.budget() / Options.DEFAULT_BUDGET;
    long most = (long) (budgets * OPERATIONS_MAX / Math.max(1, history.operations()));
    this.readingsMax = Math.min(options.budget(), Math.max(READINGS_LEAST, most));
  }

  /// What is asked about each reading.
  interface Question {
    Judgement judge(SortedMap<Integer, Integer> reading);

    /// Asked at most once of each judgement. Evidence is about this reading.
    Verdict verdict(Judgement judgement);
  }

  /// The same, but unknown after a few readings.
  Verdict quickly(Level level, Question question) {
    return decide(level, question, Math.min(readingsMax, tried + READINGS_LEAST));
  }

  /// @param level reasons why it is violated are reasons for levels that imply it
  Verdict decide(Level level, Question question) {
    return decide(level, question, readingsMax);
  }

  private Verdict decide(Level level, Question question, long most) {
    var clauses = new Clauses(new AnyWriter());
    var given = new HashMap<Integer, Reason>();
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
                + WHAT_HELPS);
      }
      if (solved >= 0) {
        return proof(clauses, given, solved);
      }
      takeFrom(clauses);
      var judgement = question.judge(reading);
      if (!judgement.ambiguous().isEmpty() && !judgement.isUnreadable()) {
        long possible = judgement.ambiguous().stream().mapToLong(r -> r.writers().size()).sum();
        if (possible > Facts.WRITERS_MAX) {
          return new Verdict.Unknown(
              "reads of repeated values have more than "
                  + Facts.WRITERS_MAX
                  + " possible writers, too many to try them"
                  + WHAT_HELPS.replace(", or give a larger --budget", ""));
        }
        for (var read : judgement.ambiguous()) {
          writers.put(read.operation(), read.writers());
          if (read.place() != Facts.NONE) {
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
            most + " assignments of writers to reads exhausted the budget" + WHAT_HELPS);
      }
      var reason = new Reason(level, concerned(judgement, evidence), evidence);
      reasons.add(reason);
      forbid(clauses, given, reason);
    }
  }

  // Writers as variables: that a read saw one.

  private final Map<List<Integer>, Integer> variables = new HashMap<>();
  private final List<List<Integer>> meanings = new ArrayList<>();

  private void addRead(Clauses clauses, int read, List<Integer> possible) {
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

  private void forbid(Clauses clauses, Map<Integer, Reason> given, Reason reason) {
    given.put(clauses.clauses.size(), reason);
    clauses.add(
        reason.writers().entrySet().stream()
            .mapToInt(each -> 2 * variable(each.getKey(), each.getValue()) + 1)
            .toArray());
  }

  private int variable(int read, int writer) {
    return variables.getOrDefault(List.of(read, writer), -1);
  }

  /// Reads keep their writers where nothing speaks against them.
  private void takeFrom(Clauses clauses) {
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

  /// All writers are fine until a reading has failed.
  private final class AnyWriter implements Clauses.Theory {
    @Override
    public int[] assertTrue(int literal) {
      return new int[0];
    }

    @Override
    public void retreat(int count) {}

    @Override
    public int preferred(int variable) {
      var meaning = meanings.get(variable);
      boolean taken = meaning.getLast().equals(reading.get(meaning.getFirst()));
      return 2 * variable + (taken ? 0 : 1);
    }
  }

  // Reasons.

  /// The writers that evidence rests on: of the reads that it shows, and of those by which
  /// transactions of unknown outcome count.
  private Map<Integer, Integer> concerned(Judgement judgement, Evidence evidence) {
    var shown = new LinkedHashSet<Integer>();
    var txns = new LinkedHashSet<Integer>();
    collect(evidence, shown, txns);
    shown.forEach(read -> txns.add(history.transactionOf(read)));
    var reads = new LinkedHashSet<>(judgement.whyCounted(txns));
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

  /// Whether it matters to some transactions who is at a place: one of them may be. Where one of
  /// those that may be there appended more than another, all that follows depends on it.
  private boolean concerns(Facts.Ambiguous place, Set<Integer> txns) {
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

  // The proof.

  private int cases;

  private Verdict proof(Clauses clauses, Map<Integer, Reason> given, int empty) {
    var needed = new ArrayList<Reason>();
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

  /// Whatever the writers chosen so far, some reason is about them or about ones still open. That
  /// with the fewest open ones is asked for the next read to look at.
  private Evidence byCases(List<Reason> needed, SortedMap<Integer, Integer> chosen) {
    var reason =
        needed.stream()
            .filter(each -> each.isAbout(chosen))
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
