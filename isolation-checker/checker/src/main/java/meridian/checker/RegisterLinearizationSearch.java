package meridian.checker;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides whether the transactions on one register are linearizable.
///
/// A transaction of unknown outcome stays concurrent with everything after it, so a plain search
/// doubles its states with each timeout. These reductions lose no linearization:
///
/// - A read of the current value goes first.
/// - Of available transactions with equal operations, the first to complete goes first.
/// - A transaction of unknown outcome is placed only directly before one that begins with a read.
/// - A [Position] is skipped if the search reached it before using only a subset of the
///   unknown-outcome transactions used now, since the earlier visit had at least the same options.
final class RegisterLinearizationSearch {
  /// Converts the checker's search budget to the work units that one pass may spend. A work unit is
  /// one comparison, or about four bytes of stored states.
  private static final long WORK_PER_BUDGET = 200;

  private static final long WORK_PER_TRANSACTION = 500;
  private static final int WORK_PER_STATE = 40;

  /// How a search ended.
  sealed interface Result {
    /// All committed transactions, and some of unknown outcome, in a valid order.
    record Found(List<Integer> order) implements Result {}

    /// No valid order exists.
    record Impossible(Evidence evidence) implements Result {}

    /// The search was incomplete.
    record GaveUp() implements Result {}
  }

  /// The passes, in the order in which they run. Each is sound; they differ in what they find fast.
  private enum Strategy {
    /// Visits each search position once, using the fewest transactions of unknown outcome.
    NARROW(1),
    /// Lets each transaction of unknown outcome take effect any number of times. This also admits
    /// invalid orders, so finding an order proves nothing, but the absence of any order proves a
    /// violation.
    RELAXED(1),
    /// Tries a transaction of unknown outcome before backtracking, which suits highly concurrent
    /// histories.
    GREEDY(4),
    WIDE(16),
    EXHAUSTIVE(Integer.MAX_VALUE);

    /// How many different sets of unknown-outcome transactions are explored from one search
    /// position.
    private final int width;

    Strategy(int width) {
      this.width = width;
    }
  }

  /// The search's progress through the committed transactions, and the register's value at that
  /// point.
  ///
  /// @param open the committed transactions that may be linearized next, in order of completion
  /// @param admitted how many committed transactions are linearized or in `open`
  private record Position(List<Integer> open, int admitted, long value) {
    int placed() {
      return admitted - open.size();
    }
  }

  /// A node of the search tree.
  ///
  /// @param used the linearized transactions of unknown outcome, by index in `unknown`
  /// @param txn the transaction linearized last, if there is a parent
  private record State(Position position, BitSet used, int txn, Optional<State> parent) {}

  /// A state to extend, by either the committed transactions or those of unknown outcome.
  private record Task(State state, boolean byUnknown) {}

  private record Operation(History.Kind kind, long value) {}

  private final History history;
  private final long workMax;
  private final List<Integer> committed = new ArrayList<>();

  /// The transactions of unknown outcome, grouped into runs with equal operations. Each run is in
  /// order of invocation.
  private final List<Integer> unknown = new ArrayList<>();

  private final List<Integer> runEnds = new ArrayList<>();

  /// @param txns the register's transactions that committed or have an unknown outcome, in order of
  ///   invocation
  RegisterLinearizationSearch(History history, List<Integer> txns, long budget) {
    this.history = history;
    this.workMax =
        WORK_PER_BUDGET * Math.min(budget, Integer.MAX_VALUE) + WORK_PER_TRANSACTION * txns.size();
    var runs = new LinkedHashMap<List<Operation>, List<Integer>>();
    for (int txn : txns) {
      if (history.outcome(txn) == Outcome.COMMITTED) {
        committed.add(txn);
      } else {
        runs.computeIfAbsent(operations(txn), _ -> new ArrayList<>()).add(txn);
      }
    }
    for (var run : runs.values()) {
      unknown.addAll(run);
      runEnds.add(unknown.size());
    }
  }

  Result run() {
    for (var strategy : Strategy.values()) {
      var result = new Pass(strategy).run();
      if (!(result instanceof Result.GaveUp) || unknown.isEmpty()) {
        return result;
      }
    }
    return new Result.GaveUp();
  }

  private List<Operation> operations(int txn) {
    var operations = new ArrayList<Operation>(2);
    for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
      operations.add(new Operation(history.kind(op), history.value(op)));
    }
    return operations;
  }

  private boolean beginsWithRead(int txn) {
    return history.kind(history.firstOperation(txn)).isRead();
  }

  /// The first read that fails if the transaction runs on this value, or -1.
  private int failingRead(int txn, long before) {
    long value = before;
    for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
      if (!history.kind(op).isRead()) {
        value = history.value(op);
      } else if (value == ValueEncoding.UNWRITTEN
          ? !history.canBeInitial(op)
          : value != history.value(op)) {
        return op;
      }
    }
    return -1;
  }

  private long valueAfter(int txn, long before) {
    for (int op = history.endOfOperations(txn) - 1; op >= history.firstOperation(txn); op--) {
      if (!history.kind(op).isRead()) {
        return history.value(op);
      }
    }
    return before;
  }

  /// Whether real time allows `txn` to go next: no transaction in `open` completed before it was
  /// invoked.
  private boolean isAvailable(int txn, List<Integer> open) {
    return open.isEmpty() || history.invoked(txn) <= history.completed(open.getFirst());
  }

  /// Adds the committed transactions that have become available to `open`.
  private Position admit(List<Integer> open, int admitted, long value) {
    int next = admitted;
    for (; next < committed.size() && isAvailable(committed.get(next), open); next++) {
      long completed = history.completed(committed.get(next));
      int at = open.size();
      while (at > 0 && history.completed(open.get(at - 1)) > completed) {
        at--;
      }
      open.add(at, committed.get(next));
    }
    return new Position(List.copyOf(open), next, value);
  }

  private static List<Integer> orderOf(State last) {
    var order = new ArrayList<Integer>();
    for (var state = last; state.parent().isPresent(); state = state.parent().get()) {
      order.add(state.txn());
    }
    return order.reversed();
  }

  private final class Pass {
    private final Strategy strategy;
    private final Map<Position, List<BitSet>> seen = new HashMap<>();
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();
    private final BitSet scratch = new BitSet();
    private boolean truncated;
    private long work;

    Pass(Strategy strategy) {
      this.strategy = strategy;
    }

    Result run() {
      var furthest = admit(new ArrayList<>(), 0, ValueEncoding.UNWRITTEN);
      visit(new State(furthest, new BitSet(), -1, Optional.empty()));
      while (!tasks.isEmpty() && work <= workMax) {
        var task = tasks.removeFirst();
        var position = task.state().position();
        if (position.open().isEmpty()) {
          return strategy == Strategy.RELAXED
              ? new Result.GaveUp()
              : new Result.Found(orderOf(task.state()));
        }
        furthest = position.placed() > furthest.placed() ? position : furthest;
        if (task.byUnknown()) {
          extendByUnknown(task.state());
        } else {
          extendByCommitted(task.state());
        }
      }
      if (truncated || work > workMax) {
        return new Result.GaveUp();
      }
      int read = failingRead(furthest.open().getFirst(), furthest.value());
      return new Result.Impossible(
          new Evidence.NoOrder(history.key(read), furthest.placed(), read));
    }

    private boolean canFollow(State state, int txn) {
      work++;
      boolean afterUnknown =
          state.parent().isPresent() && history.outcome(state.txn()) == Outcome.UNKNOWN;
      return (!afterUnknown || beginsWithRead(txn))
          && failingRead(txn, state.position().value()) < 0;
    }

    private void extendByCommitted(State state) {
      var candidates = new LinkedHashMap<List<Operation>, Integer>();
      boolean reads = false;
      for (int txn : state.position().open()) {
        reads |= beginsWithRead(txn);
        if (canFollow(state, txn)) {
          boolean readOnly = valueAfter(txn, ValueEncoding.UNWRITTEN) == ValueEncoding.UNWRITTEN;
          if (readOnly) {
            place(state, txn);
            return;
          }
          candidates.putIfAbsent(operations(txn), txn);
        }
      }
      if (reads && !unknown.isEmpty()) {
        // Queue a task that extends this state with a transaction of unknown outcome. The
        // strategies that queue it at the back first visit all states that use fewer such
        // transactions.
        switch (strategy) {
          case GREEDY, RELAXED -> tasks.addFirst(new Task(state, true));
          case NARROW, WIDE, EXHAUSTIVE -> tasks.addLast(new Task(state, true));
        }
      }
      for (int txn : candidates.sequencedValues().reversed()) {
        if (work <= workMax) {
          place(state, txn);
        }
      }
    }

    private void place(State state, int txn) {
      var before = state.position();
      var open = new ArrayList<>(before.open());
      open.removeIf(other -> other == txn);
      var after = admit(open, before.admitted(), valueAfter(txn, before.value()));
      visit(new State(after, state.used(), txn, Optional.of(state)));
    }

    private void extendByUnknown(State state) {
      var before = state.position();
      int start = 0;
      for (int end : runEnds) {
        int index = state.used().nextClearBit(start);
        start = end;
        if (index < end
            && canFollow(state, unknown.get(index))
            && isAvailable(unknown.get(index), before.open())) {
          int txn = unknown.get(index);
          var used = (BitSet) state.used().clone();
          used.set(index, strategy != Strategy.RELAXED);
          work += used.size() / Integer.SIZE;
          var after =
              new Position(before.open(), before.admitted(), valueAfter(txn, before.value()));
          visit(new State(after, used, txn, Optional.of(state)));
        }
      }
    }

    private void visit(State state) {
      var earlier = seen.computeIfAbsent(state.position(), _ -> new ArrayList<>(1));
      work += state.position().open().size();
      for (var used : earlier) {
        work++;
        scratch.clear();
        scratch.or(used);
        scratch.andNot(state.used());
        if (scratch.isEmpty()) {
          return;
        }
      }
      if (earlier.size() == strategy.width) {
        truncated = true;
        return;
      }
      earlier.add(state.used());
      work += WORK_PER_STATE;
      tasks.addFirst(new Task(state, false));
    }
  }
}
