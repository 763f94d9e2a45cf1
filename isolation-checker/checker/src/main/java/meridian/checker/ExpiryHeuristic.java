package meridian.checker;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;

/// Guesses when keys expired. An expiry appears in a history as a transaction of unknown outcome
/// that only deletes one key. The expiries of a key are interchangeable, so a SAT search would
/// waste time on equivalent orders. This heuristic instead places each expiry just before the first
/// transaction that found the key absent.
final class ExpiryHeuristic {
  private final ResolvedHistory facts;
  private final History history;
  private final ScanOmissionFinder finder;
  private final KeyOrder.Subset present;
  private final SequencedSet<Integer> order = new LinkedHashSet<>();

  /// By key: the expiries not yet placed, earliest first.
  private final Map<Integer, Deque<Integer>> unused = new HashMap<>();

  /// By key: the expiry placed since its last write.
  private final Map<Integer, Integer> placed = new HashMap<>();

  ExpiryHeuristic(ResolvedHistory facts, ScanOmissionFinder finder) {
    this.facts = facts;
    this.history = facts.history;
    this.finder = finder;
    present = finder.emptyState();
    facts.optional.stream()
        .filter(this::isExpiry)
        .boxed()
        .sorted(Comparator.comparingLong(history::invoked))
        .forEach(
            txn ->
                unused
                    .computeIfAbsent(
                        history.key(history.firstOperation(txn)), _ -> new ArrayDeque<>())
                    .add(facts.node[txn]));
  }

  private boolean isExpiry(int txn) {
    int op = history.firstOperation(txn);
    return history.endOfOperations(txn) == op + 1 && history.value(op) == History.ABSENT;
  }

  /// Returns the guessed order with the expiries moved into place.
  ///
  /// @param guess all transaction nodes in guessed order, with the optional ones last
  int[] improve(int[] guess) {
    if (unused.isEmpty()) {
      return guess;
    }
    for (int node : guess) {
      if (!facts.optional.get(facts.txn[node])) {
        run(facts.txn[node]);
      }
      order.add(node);
    }
    return order.stream().mapToInt(Integer::intValue).toArray();
  }

  private void run(int txn) {
    finder.missedIn(present, txn).forEach(gap -> expire(gap.key()));
    for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
      int key = history.key(op);
      if (!history.kind(op).isRead()) {
        placed.remove(key);
        finder.apply(op, present, false);
      } else if (history.value(op) == History.ABSENT) {
        expire(key);
      } else {
        retract(key);
      }
    }
  }

  private void expire(int key) {
    var expiries = unused.get(key);
    if (present.contains(key) && expiries != null && !expiries.isEmpty()) {
      int node = expiries.removeFirst();
      order.add(node);
      placed.put(key, node);
      present.set(key, false);
    }
  }

  /// Undoes the placement of a key's expiry. The key turned out to still exist, so the transaction
  /// that found it absent read an earlier state.
  private void retract(int key) {
    Integer node = placed.remove(key);
    if (node != null) {
      order.remove(node);
      unused.computeIfAbsent(key, _ -> new ArrayDeque<>()).addFirst(node);
      present.set(key, true);
    }
  }
}
