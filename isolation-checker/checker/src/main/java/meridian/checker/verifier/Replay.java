package meridian.checker.verifier;

import static meridian.checker.verifier.Verifier.require;

import module java.base;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.checker.History;
import meridian.checker.Level;
import meridian.checker.Outcome;
import meridian.checker.verifier.Certificate.Edge;
import meridian.checker.verifier.Certificate.Line;
import meridian.checker.verifier.Certificate.Refutation;

/// Verifies a refutation step by step. The lemmas that justify the steps are listed in
/// `docs/checker/reference.md`.
///
/// @param reads finds the writers of reads
/// @param assumed the orderings of transaction pairs that are to be refuted
record Replay(History history, Reads reads, Set<List<Integer>> assumed) {
  /// Verifies a refutation. Every register value or list element read has a writer, so refuting
  /// each candidate writer suffices (lemma *cases*).
  static void check(Reads reads, Refutation refutation) {
    if (refutation.register() != null) {
      require(!States.of(reads, refutation.register()).canOrder(), "its states allow an order");
      return;
    }
    refutation.counts().forEach(reads::count);
    int read = refutation.read();
    if (read < 0) {
      check(reads, refutation.lines());
      return;
    }
    var cases = refutation.writers();
    var writers = reads.sources(read).get(refutation.at());
    boolean all = !writers.isEmpty() && cases.keySet().containsAll(writers);
    require(all, read + ": a writer is missing");
    long question = reads.question(read, refutation.at());
    cases.forEach((txn, each) -> check(reads.with(reads.asks(), Map.of(question, txn)), each));
  }

  private static void check(Reads reads, List<Line> lines) {
    var excluded = new ArrayList<Set<List<Integer>>>();
    for (var line : lines) {
      var replay = new Replay(reads.history(), reads, line.not());
      var premises = line.premises().stream().map(excluded::get).toList();
      boolean follows =
          line.read() >= 0
              ? reads.sources(line.read()).contains(Set.of())
              : line.cycle().isEmpty() ? replay.isExcluded(premises) : replay.isCycle(line.cycle());
      require(follows, "line " + excluded.size() + " does not follow");
      excluded.add(line.not());
    }
    require(excluded.getLast().isEmpty(), "the last line assumes something");
  }

  /// Whether the `assumed` orderings contradict the premises, each a set of orderings that cannot
  /// all hold. If all but one ordering of a premise hold, the reverse of the remaining one is
  /// deduced. A premise whose orderings all hold is a contradiction (lemma *propagation*).
  private boolean isExcluded(List<Set<List<Integer>>> premises) {
    var made = new HashSet<>(assumed);
    for (boolean more = true; more; ) {
      more = false;
      for (var premise : premises) {
        var open = premise.stream().filter(choice -> !made.contains(choice)).toList();
        if (open.isEmpty()) {
          return true;
        }
        more |= open.size() == 1 && made.add(open.getFirst().reversed());
      }
    }
    return false;
  }

  /// Whether the edges are valid and form a cycle. A cycle is a contradiction, since no transaction
  /// precedes itself (lemma *cycle*).
  private boolean isCycle(List<Edge> cycle) {
    var before = cycle.getLast();
    for (var edge : cycle) {
      boolean goesOn = before.to() == edge.from() && edge.from() != edge.to();
      boolean counts = reads.counts().get(edge.from());
      require(goesOn && counts && comesBefore(edge, before, cycle), "not proved: " + edge);
      before = edge;
    }
    return true;
  }

  private boolean comesBefore(Edge edge, Edge before, List<Edge> cycle) {
    int from = edge.from();
    int to = edge.to();
    int read = edge.read();
    var sources = read < 0 ? List.<Set<Integer>>of() : reads.sources(read);
    return switch (edge.rule()) {
      // Lemma *session*: session order applies if the level of `to`, or a causal reader in the
      // cycle, requires it.
      case "session" ->
          history.session(from) == history.session(to)
              && from < to
              && history.outcome(from) == Outcome.COMMITTED
              && (reads.level(to).ordersSessions() || cycle.stream().anyMatch(this::isCausal));
      // Lemma *real time*: `from` completed before `to` was invoked.
      case "real-time" ->
          history.completed(from) < history.invoked(to) && reads.level(to).ordersRealTime();
      // Lemma *overwrites*: both transactions wrote the same key, and this case of the proof
      // assumes their order.
      case "ww" ->
          assumed.contains(List.of(from, to))
              && history.writesOf(from).anyMatch(write -> wrote(to, write));
      // Lemma *list*: the read shows appends of `from` before any of `to`.
      case "list" ->
          history.isList(history.key(read))
              && wrote(to, read)
              && sources.stream().takeWhile(t -> !t.contains(to)).anyMatch(Set.of(from)::equals);
      // Lemma *sources*: a reader follows its writer.
      case "wr" -> history.transactionOf(read) == to && sources.contains(Set.of(from));
      case "rw" -> misses(edge, sources) && forbidsMissing(edge, before, cycle);
      default -> false;
    };
  }

  private boolean isCausal(Edge edge) {
    return edge.rule().equals("rw") && reads.level(edge.from()) == Level.CAUSAL;
  }

  private boolean wrote(int txn, int operation) {
    return !reads.shown(txn, history.key(operation)).isEmpty();
  }

  /// Lemma *misses*: `from` read the initial version of a key that `to` wrote, or a version assumed
  /// to precede that write, or a list without the appends of `to`.
  private boolean misses(Edge edge, List<Set<Integer>> sources) {
    boolean list = history.isList(history.key(edge.read()));
    return history.transactionOf(edge.read()) == edge.from()
        && wrote(edge.to(), edge.read())
        && sources.stream().noneMatch(possible -> possible.contains(edge.to()))
        && (list || sources.getFirst().stream().allMatch(txn -> isFirst(txn, edge.to())));
  }

  private boolean isFirst(int txn, int other) {
    return txn == Reads.INITIAL || assumed.contains(List.of(txn, other));
  }

  /// Whether the reader's level forbids missing the write, given the rest of the cycle.
  ///
  /// A serializable reader must precede any writer whose write it missed. At snapshot levels, only
  /// the reader's start must precede that writer. The cycle is then a contradiction only if the
  /// previous edge leads to the reader's start, which is true of every edge type but `rw` (lemma
  /// *points*).
  ///
  /// Weaker levels forbid missing a write only if the rest of the cycle shows that the reader
  /// depends on the writer: by one direct read for read atomic, by reads and session order for
  /// causal, or by reads and overwrites for parallel snapshot (lemma *precedes*).
  private boolean forbidsMissing(Edge edge, Edge before, List<Edge> cycle) {
    var others = cycle.stream().filter(e -> !e.equals(edge)).map(this::strength).toList();
    return switch (reads.level(edge.from())) {
      case READ_UNCOMMITTED, READ_COMMITTED -> false;
      case READ_ATOMIC -> cycle.size() == 2 && others.equals(List.of("wr"));
      case CAUSAL -> Set.of("wr", "session").containsAll(others);
      case PARALLEL_SNAPSHOT -> Set.of("wr", "ww", "list").containsAll(others);
      case SNAPSHOT, SESSION_SNAPSHOT, STRONG_SNAPSHOT -> !strength(before).equals("rw");
      case SERIALIZABLE, SESSION_SERIALIZABLE, STRICT_SERIALIZABLE -> true;
    };
  }

  /// Returns an edge's effective type. A `ww` edge between writes that do not conflict counts as
  /// `rw`, because it constrains only the target's commit, not its start.
  private String strength(Edge edge) {
    var last = new HashMap<Integer, Integer>();
    history.writesOf(edge.from()).forEach(write -> last.put(history.key(write), write));
    var shared = last.values().stream().filter(write -> wrote(edge.to(), write));
    boolean weak =
        edge.rule().equals("ww") && shared.noneMatch(w -> history.conflicts(w, edge.to()));
    return weak ? "rw" : edge.rule();
  }
}
