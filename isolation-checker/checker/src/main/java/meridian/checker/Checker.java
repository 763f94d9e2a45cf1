package meridian.checker;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Decides which isolation levels a history satisfies, and proves it either way.
public final class Checker {
  private static final Level STRICT = Level.STRICT_SERIALIZABLE;

  /// The maximum number of candidate writers for falling back to [WriterAssignmentSearch] when the
  /// state search exhausts its budget. With more, the fallback is too slow.
  private static final int FALLBACK_WRITERS_MAX = 10_000;

  private static final String EXHAUSTED =
      "the search for a linearization exhausted its budget: write unique values,"
          + " use fewer clients per key, or give a larger --budget";

  private final History history;
  private final Options options;
  private final Progress progress;
  private final WriterAssignmentSearch readings;

  Checker(History history, Options options, Progress progress) {
    this.history = history;
    this.options = options;
    this.progress = progress;
    this.readings = new WriterAssignmentSearch(history, options);
  }

  /// Checks all levels with the default options.
  public static Report check(History history) {
    return check(history, Options.all());
  }

  public static Report check(History history, Options options) {
    return check(history, options, Progress.none());
  }

  /// @param progress receives the current step
  public static Report check(History history, Options options, Progress progress) {
    progress.at("resolving the writer of each read");
    if (!history.ranges().isEmpty()) {
      return new RangeChecker(history, options, progress).check();
    }
    var verdicts = new Checker(history, options, progress).verdicts();
    var decided = new EnumMap<Level, Verdict>(verdicts);
    for (var level : options.levels()) {
      decided.putIfAbsent(level, new Verdict.Unknown("not decided"));
    }
    var asked =
        history.hasAskedLevels()
            ? Optional.of(new Checker(history, options, progress).askedFor(decided))
            : Optional.<Verdict>empty();
    return new Report(history, options, decided, asked);
  }

  /// Decides whether each transaction got the level that it requested. Reuses the verdict of a
  /// level that holds and implies all requested levels, if there is one.
  private Verdict askedFor(Map<Level, Verdict> decided) {
    for (var level : Level.weakestFirst()) {
      if (decided.get(level) instanceof Verdict.Holds holds && impliesAllAsked(level)) {
        return holds;
      }
    }
    return asked();
  }

  private boolean impliesAllAsked(Level level) {
    for (int txn = 0; txn < history.transactions(); txn++) {
      if (!level.implies(history.asked(txn))) {
        return false;
      }
    }
    return true;
  }

  /// Decides one level using only single-key operations, ignoring range predicates.
  Verdict only(Level level) {
    var question = question(level, new EnumMap<>(Level.class));
    var judgement = question.judge(new TreeMap<>());
    if (level == Level.READ_UNCOMMITTED) {
      return judgement.anyOrder();
    }
    return judgement.ambiguous().isEmpty() || judgement.isUnreadable()
        ? question.verdict(judgement)
        : readings.decide(level, question);
  }

  Verdict asked() {
    var judgement = LevelDecider.ofAsked(history, options, Map.of(), progress);
    if (judgement.ambiguous().isEmpty() || judgement.isUnreadable()) {
      return judgement.asked();
    }
    return readings.decide(
        Level.READ_UNCOMMITTED,
        new WriterAssignmentSearch.AssignmentCheck() {
          @Override
          public LevelDecider judge(SortedMap<Integer, Integer> reading) {
            return LevelDecider.ofAsked(history, options, reading, progress);
          }

          @Override
          public Verdict verdict(LevelDecider of) {
            return of.asked();
          }
        });
  }

  /// Decides the levels. If some reads have several possible writers, each level needs its own
  /// search for an assignment of writers to reads. The strongest level is tried first, since most
  /// histories satisfy it and it implies all others. The rest go weakest first, because an
  /// assignment that violates one level need not be tried again at stronger levels.
  private Map<Level, Verdict> verdicts() {
    var judgement = new LevelDecider(history, options, Map.of(), progress);
    if (judgement.ambiguous().isEmpty() || judgement.isUnreadable()) {
      return judgement.verdicts();
    }
    var verdicts = new EnumMap<Level, Verdict>(Level.class);
    if (options.levels().contains(Level.READ_UNCOMMITTED)) {
      verdicts.put(Level.READ_UNCOMMITTED, judgement.anyOrder());
    }
    var search = new LinearizationSearch(history, options.budget());
    verdicts.putAll(byStates(search));
    long writers = judgement.ambiguous().stream().mapToLong(read -> read.writers().size()).sum();
    boolean tooHard = search.isExhausted() && writers > FALLBACK_WRITERS_MAX;
    if (!verdicts.containsKey(STRICT) && !tooHard) {
      var strongest =
          readings.decideQuickly(
              Level.STRICT_SERIALIZABLE, question(Level.STRICT_SERIALIZABLE, verdicts));
      if (strongest instanceof Verdict.Holds) {
        verdicts.put(STRICT, strongest);
      }
    }
    for (var level : Level.weakestFirst()) {
      if (options.levels().contains(level) && !verdicts.containsKey(level)) {
        if (level == STRICT && tooHard) {
          verdicts.put(level, new Verdict.Unknown(EXHAUSTED));
        } else {
          ask(level, verdicts);
        }
      }
    }
    return verdicts;
  }

  /// Searches for a linearization by tracking register values, which avoids choosing a writer for
  /// each read. Returns verdicts for the levels that the linearization satisfies, or a violation of
  /// strict serializability if there is provably none. Empty if the search is inconclusive.
  private Map<Level, Verdict> byStates(LinearizationSearch search) {
    progress.at("searching for a linearization");
    if (!options.internalReads()) {
      return Map.of();
    }
    var order = search.order();
    if (order.isEmpty()) {
      return search
          .evidence()
          .map(shown -> Map.<Level, Verdict>of(STRICT, new Verdict.Violated(shown)))
          .orElse(Map.of());
    }
    var writers = LinearizationSearch.writers(history, order.get());
    var judgement = new LevelDecider(history, options, writers, progress);
    return judgement.ambiguous().isEmpty() ? judgement.verified(order.get()) : Map.of();
  }

  private void ask(Level level, Map<Level, Verdict> verdicts) {
    var verdict = readings.decide(level, question(level, verdicts));
    verdicts.putIfAbsent(level, verdict);
    if (verdict instanceof Verdict.Violated) {
      for (var stronger : Level.weakestFirst()) {
        if (stronger.implies(level)) {
          verdicts.putIfAbsent(stronger, new Verdict.Violated(new Evidence.Weaker(level)));
        }
      }
    }
  }

  /// @param verdicts receives the levels that hold under some assignment of writers to reads
  private WriterAssignmentSearch.AssignmentCheck question(
      Level level, Map<Level, Verdict> verdicts) {
    var only = new Options(EnumSet.of(level), options.internalReads(), options.budget());
    return new WriterAssignmentSearch.AssignmentCheck() {
      @Override
      public LevelDecider judge(SortedMap<Integer, Integer> reading) {
        return new LevelDecider(history, only, reading, progress);
      }

      @Override
      public Verdict verdict(LevelDecider of) {
        var found = of.verdicts();
        found.forEach(
            (other, each) -> {
              if (each instanceof Verdict.Holds) {
                verdicts.put(other, each);
              }
            });
        return shown(level, found);
      }
    };
  }

  /// Returns a level's verdict. If it only refers to the violation of a weaker level, copies in
  /// that level's evidence, which is specific to the current assignment of writers to reads.
  private static Verdict shown(Level level, Map<Level, Verdict> found) {
    var verdict = found.getOrDefault(level, new Verdict.Unknown("not decided"));
    return verdict instanceof Verdict.Violated(Evidence.Weaker(var weaker))
            && found.get(weaker) instanceof Verdict.Violated(var evidence)
        ? new Verdict.Violated(new Evidence.AtLevel(weaker, evidence))
        : verdict;
  }
}
