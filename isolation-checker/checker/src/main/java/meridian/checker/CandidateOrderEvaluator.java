package meridian.checker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import meridian.checker.TransactionOrderSatTheory.Before;

/// Replays the transactions in a given order of their starts and commits. Collects the register
/// reads and scans that do not match the replayed state, and any write conflicts. List order,
/// session order and real-time order are not checked here, because the dependency graph already
/// enforces them.
final class CandidateOrderEvaluator {
  /// A failed test.
  ///
  /// @param remedies ordering constraints that the current order violates; every passing order
  ///   satisfies at least one
  /// @param gap the key that a scan missed, if that is the failure
  record Fault(List<Before> remedies, Optional<Gap> gap) {}

  private final ResolvedHistory facts;
  private final History history;
  private final LevelConstraints shape;
  private final boolean internalReads;
  private final ScanOmissionFinder finder;
  private final Supplier<Writers> writers;

  /// The graph node that follows all included transactions.
  private final int end;

  private final KeyOrder.Subset present;

  /// For each key, the last committed write (`current`), and the last write by a transaction that
  /// has started (`own`).
  private final int[] current;

  private final int[] own;

  /// For each key, the last committed write as a write index of [ResolvedHistory], whereas
  /// `current` holds its operation number. Used to detect write conflicts between snapshot
  /// transactions.
  private final int[] lastWrite;

  private final WriteConflictTracker rivals;

  /// For each transaction's node, the number of the state at its start (`started`) and of the state
  /// that its commit produced (`made`, 0 until it commits).
  private final int[] started;

  private final int[] made;

  private final IntList order = new IntList();
  private final Map<Integer, Integer> chosen = new TreeMap<>();
  private final List<Fault> faults = new ArrayList<>();
  private int faultSize;

  CandidateOrderEvaluator(
      ResolvedHistory facts,
      LevelConstraints shape,
      boolean internalReads,
      ScanOmissionFinder finder,
      Supplier<Writers> writers,
      int end) {
    this.facts = facts;
    this.history = facts.history;
    this.shape = shape;
    this.internalReads = internalReads;
    this.finder = finder;
    this.writers = writers;
    this.end = end;
    present = finder.emptyState();
    current = new int[history.keys()];
    Arrays.fill(current, Writers.NOBODY);
    own = current.clone();
    lastWrite = new int[shape.split() ? history.keys() : 0];
    Arrays.fill(lastWrite, ResolvedHistory.INITIAL);
    rivals = new WriteConflictTracker(facts);
    started = new int[facts.nodes];
    made = new int[facts.nodes];
  }

  /// Replays the starts and commits in `points`, and returns the failed tests. Stops once all
  /// remaining transactions are optional (they may have aborted), or the total size of the faults
  /// reaches `sizeMax`.
  List<Fault> run(int[] points, int sizeMax) {
    int required = facts.nodes - facts.optional.cardinality();
    for (int at = 0; required > 0 && faultSize < sizeMax; at++) {
      int node = shape.split() ? points[at] / 2 : points[at];
      if (node < facts.nodes && points[at] == shape.start(node)) {
        start(node);
      }
      if (node < facts.nodes && points[at] == shape.commit(node)) {
        commit(node);
        required -= facts.optional.get(facts.txn[node]) ? 0 : 1;
      }
    }
    return faults;
  }

  /// Returns the execution. Valid only after [#run] has found no failed test.
  Execution execution() {
    chosen.keySet().removeIf(read -> made[nodeOf(read)] == 0);
    int[] nodes = order.toArray();
    return new Execution(
        Arrays.stream(nodes).map(node -> facts.txn[node]).toArray(),
        Arrays.stream(nodes).map(node -> started[node]).toArray(),
        chosen);
  }

  private void start(int node) {
    started[node] = order.size();
    if (shape.level(node) == Level.READ_UNCOMMITTED) {
      return;
    }
    int txn = facts.txn[node];
    for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
      if (history.kind(op) == History.Kind.WRITE) {
        own[history.key(op)] = op;
      } else if (!history.isList(history.key(op))) {
        read(node, op);
      }
    }
    List<Gap> missed = shape.anti(node) ? finder.missedIn(present, txn) : List.of();
    if (!missed.isEmpty()) {
      // Report only the oldest row that the scan missed. Ordering the scan before that row's write
      // explains the other missed rows too.
      var gap =
          Collections.min(missed, Comparator.comparingInt(one -> made[nodeOf(current[one.key()])]));
      var deleters =
          sources(
              gap.key(),
              History.ABSENT,
              write -> nodeOf(write) != node && writers.get().isLast(write));
      fail(node, remedies(node, current[gap.key()], deleters), Optional.of(gap));
    }
  }

  private void read(int node, int op) {
    int key = history.key(op);
    boolean followsOwn = own[key] >= history.firstOperation(facts.txn[node]) && own[key] < op;
    if (followsOwn && (internalReads || history.isOfOwnWrite(op))) {
      if (internalReads && history.value(own[key]) != history.value(op)) {
        fail(node, List.of(), Optional.empty());
      }
    } else if (!shows(op, current[key])) {
      var sources = sources(key, history.value(op), write -> writers.get().canHaveSeen(op, write));
      if (shape.anti(node)) {
        fail(node, remedies(node, current[key], sources), Optional.empty());
      } else if (!history.canBeInitial(op) && sources.stream().allMatch(from -> made[from] == 0)) {
        fail(node, remedies(node, Writers.NOBODY, sources), Optional.empty());
      }
    } else if (shape.snapshot(node) && isAmbiguous(op)) {
      chosen.put(op, current[key]);
    }
  }

  private boolean shows(int read, int write) {
    return write == Writers.NOBODY
        ? history.canBeInitial(read)
        : history.value(write) == history.value(read)
            && history.canHaveWritten(history.transactionOf(write), read);
  }

  private boolean isAmbiguous(int read) {
    int write = writers.get().of(history.key(read), history.value(read));
    return write != Writers.NOBODY
        && (history.canBeInitial(read) || writers.get().isRepeated(write));
  }

  /// The nodes with a visible write of a value to a key.
  private List<Integer> sources(int key, long value, IntPredicate isVisible) {
    var nodes = new ArrayList<Integer>();
    var index = writers.get();
    for (int write = index.of(key, value); write != Writers.NOBODY; write = index.another(write)) {
      if (nodeOf(write) >= 0 && isVisible.test(write)) {
        nodes.add(nodeOf(write));
      }
    }
    return nodes.reversed();
  }

  /// Returns the reorderings that could repair a read that failed to see the write `unseen`. Either
  /// the reader starts before `unseen` commits, or one of `sources`, the writers of the value that
  /// was read, commits after `unseen` and before the reader starts.
  private List<Before> remedies(int reader, int unseen, List<Integer> sources) {
    var remedies = new ArrayList<Before>();
    if (unseen != Writers.NOBODY && canPrecede(reader, nodeOf(unseen))) {
      remedies.add(new Before(shape.start(reader), shape.commit(nodeOf(unseen))));
    }
    for (int source : sources) {
      if (made[source] == 0 && canPrecede(source, reader)) {
        remedies.add(new Before(shape.commit(source), shape.start(reader)));
      } else if (made[source] > 0 && canPrecede(nodeOf(unseen), source)) {
        remedies.add(new Before(shape.commit(nodeOf(unseen)), shape.commit(source)));
      }
    }
    return remedies;
  }

  /// Whether real-time order allows `node` to precede `other`. Each deletion of a key is a possible
  /// explanation for its absence, so without this filter the SAT clauses for a frequently deleted
  /// key would be very long.
  private boolean canPrecede(int node, int other) {
    return !shape.realTime(node) || facts.invoked(node) <= facts.completed(other);
  }

  private void commit(int node) {
    for (int write = facts.writeFirst[node];
        shape.split() && write < facts.writeFirst[node + 1];
        write++) {
      int rival = rivals.of(write, lastWrite[facts.writeKey[write]]);
      if (rival != ResolvedHistory.INITIAL && made[facts.writeNode[rival]] > started[node]) {
        int point = shape.commit(facts.writeNode[rival]);
        fail(
            node,
            List.of(new Before(point, shape.start(node)), new Before(shape.commit(node), point)),
            Optional.empty());
      }
      rivals.apply(write);
      lastWrite[facts.writeKey[write]] = write;
    }
    int txn = facts.txn[node];
    for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
      if (Writers.isWrite(history, op)) {
        current[history.key(op)] = op;
        finder.apply(op, present, false);
      }
    }
    order.add(node);
    made[node] = order.size();
  }

  private void fail(int node, List<Before> remedies, Optional<Gap> gap) {
    var all = new ArrayList<>(remedies);
    if (facts.optional.get(facts.txn[node])) {
      all.addFirst(new Before(end, shape.start(node)));
    }
    faults.add(new Fault(all, gap));
    faultSize += 1 + all.size();
  }

  private int nodeOf(int op) {
    return facts.node[history.transactionOf(op)];
  }
}
