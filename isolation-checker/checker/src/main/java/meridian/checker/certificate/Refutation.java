package meridian.checker.certificate;

import static meridian.checker.certificate.Certificate.members;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import meridian.checker.Choice;
import meridian.checker.Edge;
import meridian.checker.Evidence;
import meridian.checker.History;
import meridian.checker.Level;
import meridian.checker.Rule;
import meridian.checker.Unreadable;
import meridian.checker.Writers;

/// Converts evidence to the form that the verifier replays. A read with several possible writers
/// has a nested refutation for each. Otherwise a refutation is a list of lines. Each line excludes
/// a set of choices, the last one the empty set, for one of these reasons:
///
/// - `"cycle"`: the choices create a dependency cycle;
/// - `"read"`: no write explains this read;
/// - `"premises"`: the choices contradict earlier lines.
///
/// The choice `[3,5]` means that transaction 3 precedes 5. `"counts"` lists the reads that prove
/// that transactions of unknown outcome are in every execution.
final class Refutation {
  private static final int NONE = -1;

  private final History history;

  private final Writers writers;
  private final CommitWitnesses counted;

  /// The list position on which the proof splits into cases, if any.
  private int place = NONE;

  /// Transactions whose unknown outcome matters.
  private final NavigableSet<Integer> involved = new TreeSet<>();

  private final List<Object> lines = new ArrayList<>();

  private Refutation(
      History history,
      Writers writers,
      IntFunction<Level> asks,
      NavigableMap<Integer, Integer> chosen) {
    this.history = history;
    this.writers = writers;
    this.counted = new CommitWitnesses(history, writers, asks, chosen);
  }

  /// @param asks maps each transaction to the level at which it is checked
  static Object of(History history, Writers writers, IntFunction<Level> asks, Evidence evidence) {
    return of(history, writers, asks, evidence, new TreeMap<>());
  }

  /// @param before the writers that enclosing cases have chosen for ambiguous reads
  private static Object of(
      History history,
      Writers writers,
      IntFunction<Level> asks,
      Evidence evidence,
      NavigableMap<Integer, Integer> before) {
    if (evidence instanceof Evidence.NoOrder(var register, _, _)) {
      return members("register", register);
    }
    var refutation = new Refutation(history, writers, asks, before);
    var cases = new TreeMap<Integer, Object>();
    int read = NONE;
    switch (evidence) {
      case Evidence.Writers(var operation, var possible, var each) -> {
        read = operation;
        refutation.cases(asks, before, operation, possible, each, cases);
      }
      case Evidence.Appenders(var operation, var place, var possible, var each) -> {
        read = operation;
        int question = writers.place(history.key(operation), place);
        refutation.cases(asks, before, question, possible, each, cases);
        refutation.place = place;
      }
      case Evidence.BadRead _,
          Evidence.NoOrder _,
          Evidence.Cycle _,
          Evidence.Cases _,
          Evidence.Weaker _,
          Evidence.AtLevel _ ->
          refutation.refute(evidence);
    }
    if (read != NONE) {
      refutation.involved.add(history.transactionOf(read));
    }
    var counts = refutation.counted.show(refutation.involved);
    int cut = refutation.counted.cut();
    if (cut != NONE && !refutation.isAbout(cut)) {
      return of(
          history,
          writers,
          asks,
          new Evidence.BadRead(new Unreadable(cut, Unreadable.Reason.SCATTERED, NONE)),
          before);
    }
    var members =
        members("counts", counts, "read", read, "writers", cases, "lines", refutation.lines);
    if (refutation.place != NONE) {
      members.put("at", refutation.place);
    }
    return members;
  }

  private boolean isAbout(int read) {
    return lines.size() == 1
        && lines.getFirst() instanceof Map<?, ?> line
        && line.containsValue(read);
  }

  private void cases(
      IntFunction<Level> asks,
      NavigableMap<Integer, Integer> before,
      int question,
      List<Integer> possible,
      List<Evidence> each,
      Map<Integer, Object> cases) {
    for (int i = 0; i < possible.size(); i++) {
      int writer = possible.get(i);
      var chosen = new TreeMap<>(before);
      chosen.put(question, writer);
      int txn = writer < 0 ? NONE : history.transactionOf(writer);
      cases.put(txn, of(history, writers, asks, each.get(i), chosen));
    }
  }

  private int refute(Evidence evidence) {
    return switch (evidence) {
      case Evidence.BadRead(var read) -> badRead(read);
      case Evidence.Cycle(var edges) -> cycle(List.of(), edges);
      case Evidence.Cases(var cycles, var steps) -> cases(cycles, steps);
      case Evidence.AtLevel(_, var shown) -> refute(shown);
      case Evidence.Writers _, Evidence.Appenders _, Evidence.NoOrder _, Evidence.Weaker _ ->
          throw new IllegalStateException("evidence that is elsewhere");
    };
  }

  private int badRead(Unreadable read) {
    if (read.reason() == Unreadable.Reason.INCOMPATIBLE) {
      var one = counted.appenders().of(read.operation());
      var other = counted.appenders().of(read.other());
      int at = 0;
      while (at < Math.min(one.size(), other.size()) && one.get(at).equals(other.get(at))) {
        at++;
      }
      boolean both = at < Math.min(one.size(), other.size());
      if (both && one.get(at) >= 0 && other.get(at) >= 0) {
        int first = history.transactionOf(one.get(at));
        int second = history.transactionOf(other.get(at));
        return cycle(
            List.of(),
            List.of(
                edge(Rule.OVERWRITES, first, second, read.operation()),
                edge(Rule.OVERWRITES, second, first, read.other())));
      }
      // One of the reads shows only some of a transaction's appends, which is a violation by
      // itself.
      return unexplained(one.getLast() < 0 ? read.operation() : read.other());
    }
    return unexplained(read.operation());
  }

  private int unexplained(int operation) {
    involved.add(history.transactionOf(operation));
    return add(List.of(), operation, List.of(), List.of());
  }

  private int cases(List<Evidence.Conditional> cycles, List<Evidence.Step> steps) {
    var numbers = new ArrayList<Integer>();
    for (var each : cycles) {
      numbers.add(cycle(choices(each.choices()), each.cycle()));
    }
    for (var step : steps) {
      var premises = step.premises().stream().map(numbers::get).toList();
      numbers.add(add(choices(step.choices()), NONE, List.of(), premises));
    }
    return numbers.getLast();
  }

  private static List<List<Integer>> choices(List<Choice> choices) {
    return choices.stream().map(choice -> List.of(choice.first(), choice.second())).toList();
  }

  /// Adds the proof lines for a cycle. Atomic and causal edges, and edges derived from a
  /// read-modify-write, rely on an inferred order of two writes, which must itself be proved. For
  /// each such edge, first adds a line showing that the opposite order would form another cycle.
  private int cycle(List<List<Integer>> not, List<Edge> edges) {
    var choices = new ArrayList<>(not);
    var premises = new ArrayList<Integer>();
    var simple = new ArrayList<Edge>();
    for (var edge : edges) {
      if (edge.rule() == Rule.ATOMIC || edge.rule() == Rule.CAUSAL) {
        var missed = new ArrayList<Edge>();
        missed.add(edge(Rule.ANTI_DEPENDS, reader(edge), edge.from(), edge.operation()));
        missed.addAll(edge.path());
        if (edge.to() == Edge.INITIAL_STATE) {
          return line(not, missed);
        }
        premises.add(otherwise(not, edge.from(), edge.to(), missed, choices));
        simple.add(edge(Rule.OVERWRITES, edge.from(), edge.to(), NONE));
      } else if (edge.other() >= 0) {
        int source = counted.source(edge.operation());
        var back =
            List.of(
                edge(Rule.OVERWRITES, edge.to(), source, NONE),
                edge(Rule.READS_FROM, source, edge.to(), edge.other()));
        premises.add(otherwise(not, source, edge.to(), back, choices));
        simple.add(edge);
      } else {
        simple.add(edge);
      }
    }
    int last = line(choices, simple);
    if (premises.isEmpty()) {
      return last;
    }
    premises.add(last);
    return add(not, NONE, List.of(), premises);
  }

  /// Proves by contradiction that transaction `first` precedes `second`. Adds a proof line in which
  /// the opposite order creates `cycle`, and adds the proven order to `choices`.
  private int otherwise(
      List<List<Integer>> not,
      int first,
      int second,
      List<Edge> cycle,
      List<List<Integer>> choices) {
    var opposite = new ArrayList<>(not);
    opposite.add(List.of(second, first));
    choices.add(List.of(first, second));
    return line(opposite, cycle);
  }

  private int reader(Edge edge) {
    return history.transactionOf(edge.operation());
  }

  private static Edge edge(Rule rule, int from, int to, int read) {
    return new Edge(rule, from, to, NONE, read, NONE, List.of());
  }

  private int line(List<List<Integer>> not, List<Edge> edges) {
    var cycle = new ArrayList<>();
    for (var edge : edges) {
      involved.add(edge.from());
      involved.add(edge.to());
      if (edge.operation() >= 0) {
        involved.add(reader(edge));
      }
      boolean shown = edge.rule() == Rule.OVERWRITES && edge.operation() >= 0;
      var rule = shown ? "list" : edge.rule().label();
      cycle.add(
          members("rule", rule, "from", edge.from(), "to", edge.to(), "read", edge.operation()));
    }
    return add(not, NONE, cycle, List.of());
  }

  private int add(List<List<Integer>> not, int read, List<?> cycle, List<Integer> premises) {
    lines.add(members("not", not, "read", read, "cycle", cycle, "premises", premises));
    return lines.size() - 1;
  }
}
