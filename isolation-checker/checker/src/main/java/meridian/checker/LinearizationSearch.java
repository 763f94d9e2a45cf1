package meridian.checker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Searches for a strictly serializable order of register transactions by state rather than by
/// writer. When a few values are written repeatedly, each read has many possible writers, but there
/// are few states.
///
/// A transaction may run next if no remaining one must precede it and its reads match the state
/// (Wing and Gong, "Testing and Verifying Concurrent Objects", 1993). Visited states are memoized
/// with the set of placed transactions (Lowe, "Testing for Linearizability", 2017). Groups of
/// transactions with disjoint keys are searched separately: only real time relates them, so their
/// orders can be merged (Herlihy and Wing, "Linearizability", 1990).
///
/// The resulting order is verified like any other guess. [RegisterLinearizationSearch] handles a
/// group with a single key, and can also prove that no order exists.
final class LinearizationSearch {
  /// How many states to remember, of all keys together.
  private static final int STATES_MAX = 400_000;

  private final History history;
  private int states;
  private boolean exhausted;

  /// The search budget per register. It is halved whenever a register exhausts it, so that many
  /// hard registers take bounded time.
  private long budget;

  private Optional<Evidence> evidence = Optional.empty();

  LinearizationSearch(History history, long budget) {
    this.history = history;
    this.budget = budget;
  }

  /// Returns an order in which each read sees the latest write, with all committed transactions and
  /// the necessary ones of unknown outcome. Empty if none was found within the budget.
  Optional<int[]> order() {
    return appliesTo(history) ? orderOfAll() : Optional.empty();
  }

  /// Returns the proof that no order exists, if [#order] found one.
  Optional<Evidence> evidence() {
    return evidence;
  }

  /// Whether the search of some register ran out of budget.
  boolean isExhausted() {
    return exhausted;
  }

  /// Whether this search applies. Without times, all transactions are concurrent and there are too
  /// many states.
  private static boolean appliesTo(History history) {
    for (int key = 0; key < history.keys(); key++) {
      if (history.isList(key)) {
        return false;
      }
    }
    return !history.namesVersions() && history.timed() == history.committed();
  }

  private Optional<int[]> orderOfAll() {
    var placed = new ArrayList<Placed>();
    boolean complete = true;
    for (var group : groups()) {
      var order = orderOf(group);
      if (evidence.isPresent()) {
        return Optional.empty();
      }
      if (order.isEmpty()) {
        complete = false; // Another register may still prove a violation.
        continue;
      }
      // Give each transaction the earliest possible linearization point: its invocation time or the
      // point of its predecessor in the group, whichever is later. Sorting by these points merges
      // the groups' orders.
      long moment = Long.MIN_VALUE;
      for (int txn : order.get()) {
        moment = Math.max(moment, history.invoked(txn));
        placed.add(new Placed(txn, moment));
      }
    }
    for (int txn = 0; txn < history.transactions(); txn++) {
      boolean empty = history.operationsOf(txn).findAny().isEmpty();
      if (empty && history.outcome(txn) == Outcome.COMMITTED) {
        placed.add(new Placed(txn, history.invoked(txn)));
      }
    }
    placed.sort(Comparator.comparingLong(Placed::moment)); // a stable sort
    return complete
        ? Optional.of(placed.stream().mapToInt(Placed::txn).toArray())
        : Optional.empty();
  }

  private Optional<int[]> orderOf(List<Integer> group) {
    if (group.stream().flatMapToInt(history::operationsOf).map(history::key).distinct().count()
        > 1) {
      return new Group(group).order();
    }
    switch (new RegisterLinearizationSearch(history, group, budget).run()) {
      case RegisterLinearizationSearch.Result.Found(var order) -> {
        return Optional.of(order.stream().mapToInt(txn -> txn).toArray());
      }
      case RegisterLinearizationSearch.Result.Impossible(var proof) ->
          evidence = Optional.of(proof);
      case RegisterLinearizationSearch.Result.GaveUp() -> {
        exhausted = true;
        budget /= 2;
      }
    }
    return Optional.empty();
  }

  private record Placed(int txn, long moment) {}

  /// Maps each external read to the write that it sees in `order`, or [Writers#NOBODY]. Omits the
  /// reads of transactions that [IncludedTransactions] excludes.
  static Map<Integer, Integer> writers(History history, int[] order) {
    var latest = new int[history.keys()];
    Arrays.fill(latest, Writers.NOBODY);
    var writers = new TreeMap<Integer, Integer>();
    for (int txn : order) {
      history
          .operationsOf(txn)
          .filter(op -> history.kind(op).isRead() && !history.isOfOwnWrite(op))
          .forEach(op -> writers.put(op, latest[history.key(op)]));
      history.writesOf(txn).forEach(op -> latest[history.key(op)] = op);
    }
    var observed = new HashSet<Integer>();
    for (int at = order.length - 1; at >= 0; at--) {
      int txn = order[at];
      var reads = writers.subMap(history.firstOperation(txn), history.endOfOperations(txn));
      if (history.outcome(txn) == Outcome.UNKNOWN && !observed.contains(txn)) {
        reads.clear();
      }
      reads.values().stream()
          .filter(write -> write != Writers.NOBODY)
          .forEach(write -> observed.add(history.transactionOf(write)));
    }
    return writers;
  }

  /// Groups the possibly committed transactions by shared keys, each group in invocation order.
  private List<List<Integer>> groups() {
    var leader = new int[history.keys()];
    Arrays.setAll(leader, key -> key);
    var txns = new ArrayList<Integer>();
    for (int txn = 0; txn < history.transactions(); txn++) {
      boolean unknown = history.outcome(txn) == Outcome.UNKNOWN;
      boolean writes = history.writesOf(txn).findAny().isPresent();
      boolean counts = history.outcome(txn) == Outcome.COMMITTED || (unknown && writes);
      if (counts && history.firstOperation(txn) < history.endOfOperations(txn)) {
        txns.add(txn);
        int first = leaderOf(leader, history.key(history.firstOperation(txn)));
        history.operationsOf(txn).forEach(op -> leader[leaderOf(leader, history.key(op))] = first);
      }
    }
    txns.sort(Comparator.comparingLong(history::invoked));
    var groups = new TreeMap<Integer, List<Integer>>();
    for (int txn : txns) {
      int key = leaderOf(leader, history.key(history.firstOperation(txn)));
      groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(txn);
    }
    return List.copyOf(groups.values());
  }

  private static int leaderOf(int[] leader, int key) {
    int at = key;
    while (leader[at] != at) {
      leader[at] = leader[leader[at]];
      at = leader[at];
    }
    return at;
  }

  /// A search state: the transactions ordered so far, and the resulting register values. The
  /// ordered transactions are those up to index `last`, except those in `missing`.
  private record State(List<Integer> missing, int last, List<Long> values) {}

  /// The search over one group of transactions that are connected by shared keys.
  private final class Group {
    private final int[] txns;

    /// The unplaced transactions, as a circular linked list in invocation order with its sentinel
    /// at index `end`.
    private final int[] next;

    private final int[] previous;
    private final int end;

    /// The current value of each key of this group.
    private final Map<Integer, Long> values = new TreeMap<>();

    private final Set<State> seen = new HashSet<>();
    private final IntList order = new IntList();
    private int committedLeft;

    Group(List<Integer> group) {
      txns = group.stream().mapToInt(txn -> txn).toArray();
      end = txns.length;
      next = new int[end + 1];
      previous = new int[end + 1];
      for (int at = 0; at <= end; at++) {
        next[at] = at == end ? 0 : at + 1;
        previous[at] = at == 0 ? end : at - 1;
      }
      for (int txn : txns) {
        committedLeft += history.outcome(txn) == Outcome.COMMITTED ? 1 : 0;
        history
            .operationsOf(txn)
            .forEach(op -> values.put(history.key(op), ValueEncoding.UNWRITTEN));
      }
    }

    /// A frame of the search: the candidate transactions, how many were tried, and the values that
    /// the last one overwrote.
    private static final class Step {
      final int[] possible;
      final int last;
      int tried;
      Map<Integer, Long> overwritten = Map.of();

      Step(int[] possible, int last) {
        this.possible = possible;
        this.last = last;
      }
    }

    Optional<int[]> order() {
      var steps = new ArrayList<Step>();
      steps.add(new Step(possible(), -1));
      while (committedLeft > 0) {
        var step = steps.getLast();
        if (step.tried == step.possible.length) {
          steps.removeLast();
          if (steps.isEmpty()) {
            return Optional.empty();
          }
          undo(steps.getLast());
          continue;
        }
        int at = step.possible[step.tried++];
        step.overwritten = place(at);
        int last = Math.max(step.last, at);
        if (seen.add(state(last))) {
          if (++states > STATES_MAX) {
            return Optional.empty();
          }
          steps.add(new Step(possible(), last));
        } else {
          undo(step);
        }
      }
      return Optional.of(Arrays.stream(order.toArray()).map(at -> txns[at]).toArray());
    }

    /// Returns the transactions that may run next: their reads match the current state, and no
    /// unplaced transaction completed before they were invoked. If one of them is read-only,
    /// returns only that one, since it changes no state and so cannot invalidate another candidate.
    private int[] possible() {
      var found = new ArrayList<Integer>();
      long earliest = Long.MAX_VALUE;
      for (int at = next[end]; at != end && history.invoked(txns[at]) <= earliest; at = next[at]) {
        int txn = txns[at];
        earliest = Math.min(earliest, history.completed(txn));
        if (fits(txn)) {
          if (history.writesOf(txn).findAny().isEmpty()) {
            return new int[] {at};
          }
          found.add(at);
        }
      }
      // Completion order is the most likely. Transactions that never completed go last.
      found.sort(Comparator.comparingLong(at -> history.completed(txns[at])));
      return found.stream().mapToInt(at -> at).toArray();
    }

    /// Whether each read of a transaction shows the state or its own writes.
    private boolean fits(int txn) {
      var own = new TreeMap<Integer, Long>();
      for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
        int key = history.key(op);
        if (!history.kind(op).isRead()) {
          own.put(key, history.value(op));
          continue;
        }
        long held = own.getOrDefault(key, values.getOrDefault(key, ValueEncoding.UNWRITTEN));
        if (held == ValueEncoding.UNWRITTEN
            ? !history.canBeInitial(op)
            : held != history.value(op)) {
          return false;
        }
      }
      return true;
    }

    private Map<Integer, Long> place(int at) {
      next[previous[at]] = next[at];
      previous[next[at]] = previous[at];
      order.add(at);
      committedLeft -= history.outcome(txns[at]) == Outcome.COMMITTED ? 1 : 0;
      var overwritten = new TreeMap<Integer, Long>();
      history
          .writesOf(txns[at])
          .forEach(
              op -> {
                long held = values.getOrDefault(history.key(op), ValueEncoding.UNWRITTEN);
                overwritten.putIfAbsent(history.key(op), held);
                values.put(history.key(op), history.value(op));
              });
      return overwritten;
    }

    private void undo(Step step) {
      int at = order.removeLast();
      next[previous[at]] = at;
      previous[next[at]] = at;
      committedLeft += history.outcome(txns[at]) == Outcome.COMMITTED ? 1 : 0;
      values.putAll(step.overwritten);
    }

    private State state(int last) {
      var missing = new ArrayList<Integer>();
      for (int at = next[end]; at < last; at = next[at]) {
        missing.add(at);
      }
      return new State(missing, last, List.copyOf(values.values()));
    }
  }
}
