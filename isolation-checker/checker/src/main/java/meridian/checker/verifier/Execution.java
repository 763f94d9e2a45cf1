package meridian.checker.verifier;

import static meridian.checker.verifier.Verifier.require;

import module java.base;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import meridian.checker.History;
import meridian.checker.Level;
import meridian.checker.Outcome;

/// Evaluates the commit tests on one execution, as Crooks et al. (PODC 2017) write them. State p is
/// the one after p transactions: the parent state of the transaction at position p.
final class Execution {
  private final Reads reads;
  private final History history;
  private final int[] order;
  private final int[] position;

  /// By key, all writes so far.
  private final Map<Integer, List<Integer>> versions = new HashMap<>();

  /// For each key, the state produced by its most recently overwritten write, ignoring range
  /// deletions.
  private final Map<Integer, Integer> replaced = new HashMap<>();

  /// By operation, the interval of states that hold the value that it read or, for a write, the
  /// value that it replaced.
  private final int[] first;

  private final int[] last;

  /// For each transaction, by position: its predecessor in the session, or -1 (`previous`), and the
  /// first state that includes all earlier transactions of the session (`session`).
  private final int[] previous;

  private final int[] session;
  private boolean inOrder = true;

  /// For each state, the earliest completion time of the transactions that the state does not yet
  /// include.
  private final long[] completed;

  /// @throws IllegalArgumentException on an invalid order
  Execution(Reads reads, int[] order) {
    this.reads = reads;
    this.history = reads.history();
    this.order = order;
    position = new int[history.transactions()];
    first = new int[history.operations()];
    last = new int[history.operations()];
    previous = new int[order.length];
    session = new int[order.length];
    completed = new long[order.length + 1];
    Arrays.fill(position, -1);
    for (int at = 0; at < order.length; at++) {
      boolean isNew = position[order[at]] < 0;
      require(isNew && history.outcome(order[at]) != Outcome.ABORTED, at + ": twice, or aborted");
      position[order[at]] = at;
    }
    require(reads.counts().stream().allMatch(t -> position[t] >= 0), "a committed one is missing");
    Arrays.stream(order).forEach(reads.counts()::set);
    findPredecessors();
    Arrays.stream(order).flatMap(history::operationsOf).forEach(this::findStates);
  }

  private void findPredecessors() {
    var before = new HashMap<Integer, Integer>();
    for (int txn : reads.counts().stream().toArray()) {
      int at = position[txn];
      previous[at] = before.getOrDefault(history.session(txn), -1);
      session[at] = previous[at] < 0 ? 0 : Math.max(previous[at] + 1, session[previous[at]]);
      inOrder &= previous[at] < at;
      before.put(
          history.session(txn), history.outcome(txn) == Outcome.COMMITTED ? at : previous[at]);
    }
    completed[order.length] = History.NEVER_AFTER;
    for (int at = order.length - 1; at >= 0; at--) {
      completed[at] = Math.min(completed[at + 1], history.completed(order[at]));
    }
  }

  private int at(int op) {
    return position[history.transactionOf(op)];
  }

  private void findStates(int op) {
    var all = versions.computeIfAbsent(history.key(op), _ -> new ArrayList<>());
    boolean read = history.kind(op).isRead();
    int count = reads.isTested(op) ? seen(op, all) : all.size();
    boolean any = count > 0 && (at(all.get(count - 1)) == at(op) || (read && !reads.isTested(op)));
    first[op] = any || count < 1 ? 0 : at(all.get(count - 1)) + 1;
    last[op] = count < 0 ? -1 : any || count == all.size() ? at(op) : at(all.get(count));
    if (!read && first[op] > 0 && history.rangeOf(all.getLast()).isEmpty()) {
      replaced.put(history.key(op), first[op]);
    } else if (!read && first[op] > 0 && !history.conflicts(all.getLast(), order[at(op)])) {
      first[op] = replaced.getOrDefault(history.key(op), 0);
    }
    all.addAll(read ? List.of() : List.of(op));
  }

  /// The number of writes to the key in the state that a read saw, or -1 if none matches.
  private int seen(int op, List<Integer> all) {
    int others = history.seenOfOthers(op, reads.internal());
    if (history.isList(history.key(op))) {
      var there = all.stream().limit(Math.max(0, others)).map(history::value).toList();
      return others < 1 || there.equals(history.seen(op).subList(0, others)) ? others : -1;
    }
    int count = all.size();
    while (others > 0 && count > 0 && !shows(op, all, count)) {
      count--;
    }
    return others < 0 || (count == 0 && !history.canBeInitial(op)) ? -1 : count;
  }

  private boolean shows(int op, List<Integer> all, int count) {
    int write = all.get(count - 1);
    int txn = history.transactionOf(write);
    // Only a transaction's last write of the key is visible in any state.
    return (count == all.size() || at(all.get(count)) != at(write))
        && history.value(write) == history.value(op)
        && history.canHaveWritten(txn, op)
        && reads.chosen().getOrDefault((long) op, txn) == txn;
  }

  /// @throws IllegalArgumentException if some transaction fails the test of its level
  void check(IntFunction<Level> asks, int[] snapshot) {
    for (int at = 0; at < order.length; at++) {
      var level = asks.apply(order[at]);
      int state = level.implies(Level.SERIALIZABLE) ? at : snapshot[at];
      boolean snapshots = level.implies(Level.SNAPSHOT);
      boolean passes = snapshots ? complete(at, state, level) : seesAll(at, level);
      require(passes, order[at] + " fails the test of " + level.label());
    }
  }

  private IntStream operations(int at) {
    return history.operationsOf(order[at]);
  }

  private boolean complete(int at, int state, Level level) {
    return operations(at).allMatch(op -> first[op] <= state && state <= last[op])
        && (!level.ordersSessions() || session[at] <= state)
        && (!level.ordersRealTime() || completed[state] >= history.invoked(order[at]));
  }

  /// Whether each of a transaction's reads matches some state and misses no write of a predecessor.
  /// Predecessors are found through reads (only direct ones for read atomic), plus session order
  /// for causal, or overwrites for parallel snapshot.
  private boolean seesAll(int at, Level level) {
    // Predecessors normally come earlier in the execution, which bounds the search. If the
    // execution violates session order, a causal predecessor can be anywhere.
    boolean descends = inOrder || level != Level.CAUSAL;
    int window = descends ? operations(at).map(op -> last[op]).min().orElse(at) : 0;
    var preceding = new TreeSet<Integer>();
    var todo = new ArrayDeque<>(level.implies(Level.READ_ATOMIC) ? Set.of(at) : Set.of());
    while (!todo.isEmpty()) {
      var before = directly(todo.remove(), level).tailSet(window);
      before.removeIf(other -> !preceding.add(other));
      todo.addAll(level == Level.READ_ATOMIC ? Set.of() : before);
    }
    preceding.remove(at); // With reordered sessions, the search may reach the reader itself.
    return operations(at).allMatch(op -> level == Level.READ_UNCOMMITTED || sees(op, preceding))
        && (level != Level.CAUSAL || session[at] <= at);
  }

  private boolean sees(int op, NavigableSet<Integer> preceding) {
    int key = history.key(op);
    var missed = preceding.tailSet(last[op]).stream().map(other -> reads.shown(order[other], key));
    boolean current = !history.kind(op).isRead() || missed.allMatch(List::isEmpty);
    return first[op] <= last[op] && (current || history.isOfOwnWrite(op));
  }

  private NavigableSet<Integer> directly(int at, Level level) {
    var before = new TreeSet<>(List.of(level == Level.CAUSAL ? previous[at] : -1));
    operations(at)
        .filter(op -> history.kind(op).isRead() || level == Level.PARALLEL_SNAPSHOT)
        .forEach(op -> before.add(first[op] - 1));
    if (level == Level.PARALLEL_SNAPSHOT && !history.ranges().isEmpty()) {
      // A read-modify-write also conflicts with all earlier range deletions of its key, not only
      // with the write that it replaces.
      var keys = history.writesOf(order[at]).map(history::key);
      var updated = keys.filter(key -> history.readsValue(order[at], key)).mapToObj(versions::get);
      updated.flatMap(List::stream).map(this::at).filter(other -> other < at).forEach(before::add);
    }
    return before;
  }
}
