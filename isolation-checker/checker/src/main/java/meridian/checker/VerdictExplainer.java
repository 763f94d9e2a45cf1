package meridian.checker;

import java.util.List;
import java.util.StringJoiner;

/// Explains verdicts in plain English.
final class VerdictExplainer {
  private final History history;

  private VerdictExplainer(History history) {
    this.history = history;
  }

  static String explain(Report report, Level level) {
    var narrator = new VerdictExplainer(report.history());
    return level.label()
        + " "
        + switch (report.verdict(level)) {
          case Verdict.Holds(var execution) ->
              "holds: " + execution.order().length + " transactions pass in one order";
          case Verdict.Violated(Evidence.Weaker(var weaker)) ->
              "is violated, because it implies what is violated here: " + explain(report, weaker);
          case Verdict.Violated(var evidence) -> "is violated: " + narrator.evidence(evidence);
          case Verdict.Unknown(var reason) -> "is unknown: " + reason;
        };
  }

  static String explainAsked(Report report) {
    var narrator = new VerdictExplainer(report.history());
    return "what each transaction asked for "
        + switch (report.asked().orElse(new Verdict.Unknown("no transaction names a level"))) {
          case Verdict.Holds(var execution) ->
              "was given: " + execution.order().length + " transactions pass in one order";
          case Verdict.Violated(var evidence) -> "was not given: " + narrator.evidence(evidence);
          case Verdict.Unknown(var reason) -> "is unknown: " + reason;
        };
  }

  static String edge(History history, Edge edge) {
    return new VerdictExplainer(history).edge(edge);
  }

  static String explain(History history, Evidence evidence) {
    return new VerdictExplainer(history).evidence(evidence);
  }

  static String read(History history, Unreadable read) {
    return new VerdictExplainer(history).badRead(read);
  }

  /// How many candidates are shown if a read has many possible writers.
  private static final int WRITERS_SHOWN = 4;

  private String evidence(Evidence evidence) {
    return switch (evidence) {
      case Evidence.BadRead(var read) -> badRead(read);
      case Evidence.Cycle(var edges) ->
          Anomaly.ownWriteMissed(edges)
              .map(this::ownWriteMissed)
              .orElseGet(() -> "these come before each other" + lines("  ", edges));
      case Evidence.Cases(var cycles, var steps) -> cases(cycles, steps);
      case Evidence.NoOrder(var register, var longest, var read) ->
          "no linearization of the transactions on "
              + history.keyName(register)
              + " explains every read; the longest ends after "
              + longest
              + " of them, when "
              + describeOperation(read);
      case Evidence.Weaker(var level) -> level.label() + " is violated";
      case Evidence.AtLevel(var level, var shown) ->
          level.label() + " is violated: " + evidence(shown);
      case Evidence.Writers(var operation, var writers, var per) ->
          several(
              describeOperation(operation)
                  + (history.isGap(operation)
                      ? "; that absence has several possible causes"
                      : " has several possible writers"),
              writers,
              per);
      case Evidence.Appenders(var operation, var place, var writers, var per) ->
          several(
              describeOperation(operation)
                  + " shows what several transactions appended, as number "
                  + (place + 1)
                  + " of the list",
              writers,
              per);
    };
  }

  private String ownWriteMissed(Edge edge) {
    int writer = edge.rule() == Rule.CAUSAL ? edge.from() : edge.to();
    int write = history.writesOf(writer, edge.key()).max().orElseThrow();
    return describeOperation(edge.operation())
        + ", but its own session had written that before: "
        + describeOperation(write);
  }

  private String several(String what, List<Integer> writers, List<Evidence> per) {
    var lines = new StringJoiner("\n  ", "", "");
    lines.add(what + ", and none will do:");
    int shown = writers.size() <= 2 * WRITERS_SHOWN ? writers.size() : WRITERS_SHOWN;
    for (int i = 0; i < shown; i++) {
      var writer = writers.get(i) < 0 ? "the initial state" : describeOperation(writers.get(i));
      lines.add("if it was " + writer + ", " + evidence(per.get(i)));
    }
    if (shown < writers.size()) {
      lines.add("and " + (writers.size() - shown) + " more, all in the certificate");
    }
    return lines.toString();
  }

  private String badRead(Unreadable read) {
    return describeOperation(read.operation())
        + ", but "
        + read.reason().text()
        + (read.other() < 0 ? "" : lookalike(read) + ": " + describeOperation(read.other()));
  }

  /// Returns a hint for clients that write numbers but read back text, which makes every read a
  /// violation.
  private static String lookalike(Unreadable read) {
    return read.reason() == Unreadable.Reason.NEVER_WRITTEN
        ? ", only one that looks like it; leave out blanks around it, and record both as numbers,"
            + " or both as texts"
        : "";
  }

  private String cases(List<Evidence.Conditional> cycles, List<Evidence.Step> steps) {
    var lines = new StringJoiner("\n  ", "", "");
    lines.add("whatever the order of writes, there is a cycle (" + steps.size() + " steps)");
    for (var cycle : cycles) {
      var choices = new StringJoiner(" and ", "if ", "");
      choices.setEmptyValue("in any case");
      for (var choice : cycle.choices()) {
        choices.add(
            name(choice.first())
                + " wrote "
                + history.keyName(choice.key())
                + " before "
                + name(choice.second()));
      }
      lines.add(choices + lines("    ", cycle.cycle()));
    }
    return lines.toString();
  }

  private String lines(String indent, List<Edge> edges) {
    var lines = new StringJoiner("\n" + indent, ":\n" + indent, "");
    for (var edge : edges) {
      lines.add(edge(edge));
    }
    return lines.toString();
  }

  private String edge(Edge edge) {
    var from = name(edge.from());
    var to = name(edge.to());
    var key = edge.key() < 0 ? "" : history.keyName(edge.key());
    var shown = edge.operation() < 0 ? "" : ": " + describeOperation(edge.operation(), edge);
    return switch (edge.rule()) {
      case READS_FROM -> to + " saw what " + from + " wrote to " + key + shown;
      case OVERWRITES ->
          shown.isEmpty()
              ? to + " overwrote " + key + " after " + from + ", as assumed"
              : to + " wrote " + key + " after " + from + shown;
      case ANTI_DEPENDS ->
          edge.from() < 0
              ? from + " comes before " + to
              : from + " did not see what " + to + " wrote to " + key + shown;
      case SESSION -> from + " came before " + to + " in their session";
      case REAL_TIME -> from + " completed before " + to + " was invoked";
      case ATOMIC ->
          (edge.to() < 0
                  ? "a reader saw a write of %s, but missed its write to %s".formatted(from, key)
                  : "a reader saw a write of %1$s, but read %2$s from %3$s, so %3$s overwrote what %1$s wrote to it"
                      .formatted(from, key, to))
              + shown;
      case CAUSAL ->
          from
              + " wrote "
              + key
              + " and was known to a reader that saw "
              + to
              + shown
              + (edge.path().isEmpty() ? "" : lines("      ", edge.path()));
      case INSIDE, PASSES -> from + " before " + to;
    };
  }

  /// Describes an operation and its transaction, abbreviating a long list to the elements relevant
  /// to the edge.
  private String describeOperation(int operation, Edge edge) {
    var read =
        history.isList(edge.key()) ? history.shortText(operation, edge) : history.text(operation);
    return name(history.transactionOf(operation)) + " did " + read;
  }

  private String describeOperation(int operation) {
    return name(history.transactionOf(operation)) + " did " + history.text(operation);
  }

  private String name(int txn) {
    return txn < 0 ? "the initial state" : history.name(txn);
  }
}
