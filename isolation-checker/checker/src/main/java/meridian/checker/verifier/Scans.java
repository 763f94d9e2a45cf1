package meridian.checker.verifier;

import static meridian.checker.verifier.Verifier.require;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.checker.Abridgement;
import meridian.checker.Gap;
import meridian.checker.History;
import meridian.checker.Level;
import meridian.checker.Range;

/// Checks the keys that scans did not return. The rows that they did return are ordinary reads.
record Scans(History history, boolean internal) {
  private static final Set<Level> BY_PRECEDENCE =
      Set.of(Level.READ_ATOMIC, Level.CAUSAL, Level.PARALLEL_SNAPSHOT);

  /// Validates the gaps and adds them to the history as reads. A scan implicitly read as absent
  /// each register in its range that it did not return (lemma *gaps*).
  static History withGaps(History history, List<Gap> gaps) {
    for (var gap : gaps) {
      var scan = history.ranges().get(gap.scan());
      boolean covered = scan.isScan() && scan.range().contains(history.keyName(gap.key()));
      boolean omitted = scan.operations().noneMatch(op -> history.key(op) == gap.key());
      require(covered && omitted && !history.isList(gap.key()), "not a gap: " + gap);
    }
    return history.withGaps(gaps);
  }

  /// Checks that each register that a scan omitted is absent in the scanned state.
  ///
  /// If any transaction is checked at read atomic, causal or parallel snapshot, the register must
  /// also never have been written up to that state. Otherwise the scan could depend on the deleting
  /// transaction, or miss a predecessor's write, and only explicit reads are checked for that. With
  /// mixed levels, a causal scan is checked against the final state, because its predecessors may
  /// be anywhere in the order.
  void check(int[] order, int[] snapshot, IntFunction<Level> asks) {
    require(Abridgement.preservesExecution(history, order, snapshot, asks), "abridged deletions");
    var levels = Arrays.stream(order).mapToObj(asks).collect(Collectors.toSet());
    var readers = new TreeMap<Integer, List<Integer>>();
    for (int at = 0; at < order.length; at++) {
      var level = asks.apply(order[at]);
      if (level != Level.READ_UNCOMMITTED && !history.rangesOf(order[at]).isEmpty()) {
        boolean ofParent = BY_PRECEDENCE.contains(level) || level.implies(Level.SERIALIZABLE);
        int state = level == Level.READ_COMMITTED ? 0 : ofParent ? at : snapshot[at];
        require(0 <= state && state <= at, order[at] + " scans a state after its parent state");
        state = level == Level.CAUSAL && levels.size() > 1 ? order.length : state;
        readers.computeIfAbsent(state, _ -> new ArrayList<>()).add(order[at]);
      }
    }
    boolean keepsDeleted = !Collections.disjoint(levels, BY_PRECEDENCE);
    var present = new TreeMap<String, Integer>();
    for (int state = 0; !readers.isEmpty() && state <= order.length; state++) {
      readers.getOrDefault(state, List.of()).forEach(txn -> checkScans(txn, present));
      if (state < order.length) {
        history.writesOf(order[state]).forEach(op -> apply(op, present, keepsDeleted));
      }
    }
  }

  /// Checks that a transaction's scans and range deletions list every key present in their ranges.
  private void checkScans(int txn, SortedMap<String, Integer> present) {
    var own = new TreeMap<String, Integer>();
    var deleted = new HashSet<Integer>();
    int op = history.firstOperation(txn);
    for (var scan : history.rangesOf(txn)) {
      for (; op < scan.first(); op++) {
        apply(op, own, false);
        if (!history.kind(op).isRead() && history.value(op) == History.ABSENT) {
          deleted.add(history.key(op));
        }
      }
      var read = scan.operations().mapToObj(history::key).collect(Collectors.toSet());
      var visible = within(present, scan.range()).filter(key -> !deleted.contains(key));
      var due = internal ? Stream.concat(visible, within(own, scan.range())) : visible;
      require(due.allMatch(read::contains), txn + " misses a key in " + scan.range());
    }
  }

  private void apply(int op, SortedMap<String, Integer> present, boolean keepsDeleted) {
    if (history.kind(op) == History.Kind.WRITE) {
      boolean stays = keepsDeleted || history.value(op) != History.ABSENT;
      var name = Range.sortKey(history.keyName(history.key(op)));
      present.compute(name, (_, _) -> stays ? history.key(op) : null);
    }
  }

  private static Stream<Integer> within(SortedMap<String, Integer> keys, Range range) {
    var tail = keys.tailMap(Range.sortKey(range.from()));
    return range.to().map(Range::sortKey).map(tail::headMap).orElse(tail).values().stream();
  }
}
