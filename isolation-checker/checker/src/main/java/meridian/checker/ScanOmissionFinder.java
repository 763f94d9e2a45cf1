package meridian.checker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Finds keys that exist in a state but that a scan did not return (see [Gap]). The cost is
/// proportional to the number of keys present in the range.
final class ScanOmissionFinder {
  private final History history;

  /// By transaction: the index of its first range operation.
  private final int[] firstRange;

  /// For each key, the most recently examined scan that read the key.
  private final int[] readBy;

  /// For each key, the operation that first deletes it within a transaction. Entries of previously
  /// examined transactions remain until they are overwritten.
  private final int[] deletedAt;

  ScanOmissionFinder(History history) {
    this.history = history;
    firstRange = new int[history.transactions() + 1];
    history.ranges().forEach(range -> firstRange[range.txn() + 1]++);
    for (int txn = 0; txn < history.transactions(); txn++) {
      firstRange[txn + 1] += firstRange[txn];
    }
    readBy = new int[history.keys()];
    deletedAt = new int[history.keys()];
    Arrays.fill(readBy, -1);
    Arrays.fill(deletedAt, -1);
  }

  KeyOrder.Subset emptyState() {
    return history.columns.keyOrder.new Subset();
  }

  private boolean hasRanges(int txn) {
    return firstRange[txn] < firstRange[txn + 1];
  }

  /// Returns the keys present in `state` that a transaction's scans omitted, except those that it
  /// had deleted.
  List<Gap> missedIn(KeyOrder.Subset state, int txn) {
    if (!hasRanges(txn)) {
      return List.of();
    }
    int first = history.firstOperation(txn);
    for (int op = history.endOfOperations(txn) - 1; op >= first; op--) {
      if (history.kind(op) == History.Kind.WRITE && history.value(op) == History.ABSENT) {
        deletedAt[history.key(op)] = op;
      }
    }
    var gaps = new ArrayList<Gap>();
    for (int scan = firstRange[txn]; scan < firstRange[txn + 1]; scan++) {
      int start = history.columns.ranges.get(scan).first();
      addUnread(scan, state, key -> deletedAt[key] < first || deletedAt[key] >= start, gaps);
    }
    return gaps;
  }

  private void addUnread(int scan, KeyOrder.Subset state, IntPredicate isVisible, List<Gap> gaps) {
    var range = history.columns.ranges.get(scan);
    if (range.isScan()) {
      for (int op = range.first(); op < range.end(); op++) {
        readBy[history.key(op)] = scan;
      }
      state.forEachIn(
          scan,
          key -> {
            if (readBy[key] != scan && isVisible.test(key)) {
              gaps.add(new Gap(scan, key));
            }
          });
    }
  }

  /// The rows that scans omitted although their own transactions had written them.
  List<Gap> missedOwnWrites() {
    var gaps = new ArrayList<Gap>();
    var own = emptyState();
    for (int txn = 0; txn < history.transactions(); txn++) {
      int op = history.firstOperation(txn);
      for (int scan = firstRange[txn]; scan < firstRange[txn + 1]; scan++) {
        for (; op < history.columns.ranges.get(scan).first(); op++) {
          apply(op, own, false);
        }
        addUnread(scan, own, _ -> true, gaps);
      }
      while (op > history.firstOperation(txn)) {
        own.set(history.key(--op), false);
      }
    }
    return gaps;
  }

  /// Whether each range deletion lists all keys that are present in its range in this order.
  boolean deletesAllPresent(int[] order) {
    var state = emptyState();
    var survivors = new IntList();
    for (int at = 0; at < order.length && survivors.isEmpty(); at++) {
      int txn = order[at];
      int op = history.firstOperation(txn);
      for (int i = firstRange[txn]; i < firstRange[txn + 1]; i++) {
        var range = history.columns.ranges.get(i);
        for (; op < range.end(); op++) {
          apply(op, state, false);
        }
        if (!range.isScan()) {
          state.forEachIn(i, survivors::add);
        }
      }
      for (; op < history.endOfOperations(txn); op++) {
        apply(op, state, false);
      }
    }
    return survivors.isEmpty();
  }

  /// Applies an operation to the set of registers that are present.
  void apply(int op, KeyOrder.Subset state, boolean keepsDeleted) {
    if (history.kind(op) == History.Kind.WRITE) {
      state.set(history.key(op), keepsDeleted || history.value(op) != History.ABSENT);
    }
  }

  /// Returns the gaps (keys that a scan did not return) that an execution does not explain. They
  /// must become explicit reads before the execution counts as a proof. If there are none, all
  /// scans pass their tests.
  ///
  /// @param most the search stops once it has found more gaps than this
  List<Gap> unexplained(Execution execution, IntFunction<Level> asks, int most) {
    int[] order = execution.order();
    int[] snapshot = execution.snapshot();
    var levels = EnumSet.noneOf(Level.class);
    Arrays.stream(order).forEach(txn -> levels.add(asks.apply(txn)));
    var readers = new TreeMap<Integer, List<Integer>>();
    for (int at = 0; at < order.length; at++) {
      int state =
          switch (asks.apply(order[at])) {
            // At these levels, a scan may have read any missing key from the initial state.
            case READ_UNCOMMITTED, READ_COMMITTED -> -1;
            case SNAPSHOT, SESSION_SNAPSHOT, STRONG_SNAPSHOT -> snapshot[at];
            // With mixed levels, compare a causal scan with the final state. Transactions at other
            // levels need not respect session order, so a causal predecessor of the scan may come
            // after it in the execution.
            case CAUSAL -> levels.size() > 1 ? order.length : at;
            case READ_ATOMIC,
                PARALLEL_SNAPSHOT,
                SERIALIZABLE,
                SESSION_SERIALIZABLE,
                STRICT_SERIALIZABLE ->
                at;
          };
      if (state >= 0 && hasRanges(order[at])) {
        readers.computeIfAbsent(state, _ -> new ArrayList<>()).add(order[at]);
      }
    }
    var gaps = sweep(order, readers, false, most);
    // For read atomic, causal and parallel snapshot, also report deleted keys. A scan that sees a
    // deletion depends on the deleting transaction, and only an explicit read records that
    // dependency.
    boolean byPrecedence =
        levels.stream().anyMatch(level -> LevelConstraints.of(level).judgedByPrecedence(0));
    return gaps.isEmpty() && byPrecedence ? sweep(order, readers, true, most) : gaps;
  }

  private List<Gap> sweep(
      int[] order, SortedMap<Integer, List<Integer>> readers, boolean keepsDeleted, int most) {
    var gaps = new ArrayList<Gap>();
    var state = emptyState();
    int applied = 0;
    for (var entry : readers.entrySet()) {
      for (; applied < entry.getKey(); applied++) {
        history.operationsOf(order[applied]).forEach(op -> apply(op, state, keepsDeleted));
      }
      for (int txn : entry.getValue()) {
        gaps.addAll(missedIn(state, txn));
        if (gaps.size() > most) {
          return gaps;
        }
      }
    }
    return gaps;
  }

  /// The gaps likely to be part of anomalies: keys that are never deleted, and whose writer was
  /// invoked before the scanning transaction completed.
  List<Gap> suspects(int most) {
    var txns =
        IntStream.range(0, history.transactions())
            .filter(txn -> history.outcome(txn) == Outcome.COMMITTED)
            .boxed()
            .toList();
    var deleted = new BitSet();
    txns.stream()
        .flatMapToInt(history::writesOf)
        .filter(op -> history.value(op) == History.ABSENT)
        .forEach(op -> deleted.set(history.key(op)));
    var writers = txns.stream().sorted(Comparator.comparingLong(history::invoked)).toList();
    var readers =
        txns.stream()
            .filter(this::hasRanges)
            .sorted(Comparator.comparingLong(history::completed))
            .toList();
    var state = emptyState();
    var gaps = new ArrayList<Gap>();
    int next = 0;
    for (int i = 0; i < readers.size() && gaps.size() < most; i++) {
      int reader = readers.get(i);
      for (;
          next < writers.size() && history.invoked(writers.get(next)) <= history.completed(reader);
          next++) {
        history
            .writesOf(writers.get(next))
            .filter(op -> !deleted.get(history.key(op)))
            .forEach(op -> apply(op, state, false));
      }
      gaps.addAll(missedIn(state, reader));
    }
    return gaps;
  }
}
