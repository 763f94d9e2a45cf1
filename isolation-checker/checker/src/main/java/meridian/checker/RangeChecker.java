package meridian.checker;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Decides the levels of a history with ranges, without listing every [Gap] of every scan.
///
/// [RangeSearch] proves most levels that hold. The remaining levels go to the single-key checker,
/// with only some gaps (keys that a scan did not return) added as explicit reads. Omitting reads
/// cannot create a violation, so any violation found is real. An execution, however, proves the
/// level only if it also explains the other gaps. If it does not, the unexplained gaps are added as
/// reads and the check is repeated.
final class RangeChecker {
  private static final int GAPS_PER_BUDGET = 5;
  private static final int ROUNDS_MAX = 100;

  private static final List<Level> SEARCHED =
      List.of(
          Level.STRICT_SERIALIZABLE,
          Level.SESSION_SERIALIZABLE,
          Level.STRONG_SNAPSHOT,
          Level.SERIALIZABLE,
          Level.SESSION_SNAPSHOT,
          Level.SNAPSHOT);

  /// A verdict, and the history that its operation numbers refer to.
  private record Decision(Verdict verdict, History history) {}

  private final History history;
  private final Options options;
  private final Progress progress;
  private final Map<Level, Decision> decided = new EnumMap<>(Level.class);
  private final Map<Level, List<Gap>> cores = new EnumMap<>(Level.class);
  private final SortedSet<Gap> reported = new TreeSet<>();

  RangeChecker(History given, Options options, Progress progress) {
    var recorded = given.withGaps(List.of());
    this.history =
        options.internalReads()
            ? recorded.withGaps(new ScanOmissionFinder(recorded).missedOwnWrites())
            : recorded;
    this.options = options;
    this.progress = progress;
  }

  Report check() {
    HistoryResolver.resolveCertain(history, options.internalReads(), false).ifPresent(this::search);
    for (var level : options.levels()) {
      if (!decided.containsKey(level)) {
        var core = cores.getOrDefault(level, List.of());
        record(level, refine(core, _ -> level, checker -> checker.only(level)));
      }
    }
    Optional<Decision> asked = history.hasAskedLevels() ? Optional.of(asked()) : Optional.empty();
    var shown = history.withGaps(reported);
    var verdicts = new EnumMap<Level, Verdict>(Level.class);
    decided.forEach((level, decision) -> verdicts.put(level, renumbered(decision, shown)));
    return new Report(shown, options, verdicts, asked.map(decision -> renumbered(decision, shown)));
  }

  /// Searches for an execution at each undecided level. Also tries stronger levels that were not
  /// requested, since they leave fewer orders to search.
  private void search(ResolvedHistory facts) {
    var search = new RangeSearch(facts, options);
    for (var level : SEARCHED) {
      if (options.levels().stream()
          .anyMatch(wanted -> level.implies(wanted) && !decided.containsKey(wanted))) {
        progress.at("deciding " + level.label());
        switch (confirmed(search.run(LevelConstraints.of(level)), _ -> level)) {
          case RangeSearch.Result.Found(var execution) -> record(level, holds(execution, history));
          case RangeSearch.Result.NotFound(var core) -> cores.put(level, core);
        }
      }
    }
  }

  private Decision asked() {
    var levels = EnumSet.noneOf(Level.class);
    IntStream.range(0, history.transactions()).forEach(txn -> levels.add(history.asked(txn)));
    for (var entry : decided.entrySet()) {
      if (entry.getValue().verdict() instanceof Verdict.Holds
          && levels.stream().allMatch(entry.getKey()::implies)) {
        return entry.getValue();
      }
    }
    var result =
        levels.stream().anyMatch(level -> LevelConstraints.of(level).judgedByPrecedence(0))
            ? RangeSearch.NOTHING
            : HistoryResolver.resolveCertain(history, options.internalReads(), true)
                .map(facts -> new RangeSearch(facts, options).run(LevelConstraints.asked(facts)))
                .orElse(RangeSearch.NOTHING);
    return switch (confirmed(result, history::asked)) {
      case RangeSearch.Result.Found(var execution) -> holds(execution, history);
      case RangeSearch.Result.NotFound(var core) -> refine(core, history::asked, Checker::asked);
    };
  }

  /// Discards an execution that may pass only because range deletions omit already deleted keys;
  /// see [Abridgement].
  private RangeSearch.Result confirmed(RangeSearch.Result result, IntFunction<Level> asks) {
    if (history.isAbridged() && result instanceof RangeSearch.Result.Found(var execution)) {
      int[] order = execution.order();
      boolean isValid =
          Abridgement.preservesExecution(history, order, execution.snapshot(), asks)
              && new ScanOmissionFinder(history).deletesAllPresent(order);
      return isValid ? result : RangeSearch.NOTHING;
    }
    return result;
  }

  private Decision refine(
      List<Gap> core, IntFunction<Level> asks, Function<Checker, Verdict> question) {
    if (!Abridgement.preservesVerdict(history, asks)) {
      var reason =
          "range deletions cover more than %d keys in total, so only strict-serializable can be refuted: delete narrower ranges, or record a shorter history"
              .formatted(DeletedKeys.UNABRIDGED_MAX);
      return new Decision(new Verdict.Unknown(reason), history);
    }
    int gapsMax =
        GAPS_PER_BUDGET * Math.clamp(options.budget(), 1, Integer.MAX_VALUE / GAPS_PER_BUDGET);
    var gaps = new TreeSet<>(history.gaps());
    gaps.addAll(core);
    for (int round = 0; round < ROUNDS_MAX && gaps.size() <= gapsMax; round++) {
      var explicit = history.withGaps(gaps);
      var verdict = question.apply(new Checker(explicit, options, progress));
      if (verdict instanceof Verdict.Violated) {
        reported.addAll(gaps);
      }
      if (!(verdict instanceof Verdict.Holds(var execution))) {
        return new Decision(verdict, explicit);
      }
      var unexplained = new ScanOmissionFinder(explicit).unexplained(execution, asks, gapsMax / 10);
      if (unexplained.isEmpty()) {
        return holds(execution, explicit);
      }
      gaps.addAll(unexplained);
    }
    var reason =
        "explaining the keys that scans did not return takes more than %d reads or %d rounds: scan narrower ranges, or give a larger --budget"
            .formatted(gapsMax, ROUNDS_MAX);
    return new Decision(new Verdict.Unknown(reason), history);
  }

  private static Decision holds(Execution execution, History of) {
    return new Decision(new Verdict.Holds(execution.with(of.gaps(), Optional.empty())), of);
  }

  /// Records a decision, and what it implies for other levels.
  private void record(Level level, Decision decision) {
    decided.put(level, decision);
    switch (decision.verdict()) {
      case Verdict.Holds(var execution) -> {
        var holds = new Verdict.Holds(execution.with(execution.gaps(), Optional.of(level)));
        Level.weakestFirst().stream()
            .filter(level::implies)
            .forEach(weaker -> decided.put(weaker, new Decision(holds, decision.history())));
      }
      case Verdict.Violated _ -> {
        var implied = new Decision(new Verdict.Violated(new Evidence.Weaker(level)), history);
        Level.weakestFirst().stream()
            .filter(other -> other.implies(level))
            .forEach(stronger -> decided.putIfAbsent(stronger, implied));
      }
      case Verdict.Unknown _ -> {}
    }
  }

  private static Verdict renumbered(Decision decision, History shown) {
    return decision.verdict() instanceof Verdict.Violated(var evidence)
            && !(evidence instanceof Evidence.Weaker)
        ? new Verdict.Violated(new EvidenceRenumbering(decision.history(), shown).of(evidence))
        : decision.verdict();
  }
}
