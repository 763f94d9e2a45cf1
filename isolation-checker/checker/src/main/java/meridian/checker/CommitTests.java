package meridian.checker;

import java.util.Arrays;

/// Determines the levels whose commit tests all transactions of one execution pass.
///
/// State 0 is the initial state. The transaction at position `p` turns its parent state `p` into
/// state `p+1`. The states that can explain a read form an interval: from the state that its writer
/// produced to the one before the next write of the key, or to the parent state. The latest state
/// that explains all of a transaction's reads is its best snapshot, so no search is needed: one
/// pass over the operations decides every level except the two that need a transitive closure.
final class CommitTests {
  private final ResolvedHistory facts;
  private final WriteConflictTracker rivals;

  /// Each transaction's position in the execution, indexed by graph node.
  final int[] position;

  /// By write: the position of the next write to its key in the execution.
  final int[] next;

  /// By key: the last write so far, or INITIAL.
  private final int[] current;

  /// For each key, the position of its first write in the execution.
  final int[] nextOfInitial;

  /// For each transaction's node, the latest state that can serve as its snapshot, or -1.
  final int[] snapshot;

  boolean readsCommitted = true;
  boolean snapshots = true;
  boolean sessionSnapshots = true;
  boolean strongSnapshots = true;
  boolean serial = true;
  boolean sessionsInOrder = true;
  boolean realTimeInOrder = true;

  private CommitTests(ResolvedHistory facts, int[] order) {
    this.facts = facts;
    this.rivals = new WriteConflictTracker(facts);
    this.position = new int[facts.nodes];
    this.next = new int[facts.writes()];
    this.current = new int[facts.history.keys()];
    this.nextOfInitial = new int[facts.history.keys()];
    this.snapshot = new int[facts.nodes];
    for (int at = 0; at < order.length; at++) {
      position[order[at]] = at;
    }
    Arrays.fill(next, Integer.MAX_VALUE);
    Arrays.fill(nextOfInitial, Integer.MAX_VALUE);
    Arrays.fill(current, ResolvedHistory.INITIAL);
  }

  /// Evaluates all tests but those of read atomic, causal and parallel snapshot.
  static CommitTests of(ResolvedHistory facts, RealTimeOrder time, int[] order) {
    var tests = new CommitTests(facts, order);
    var latest = time.latestBefore(tests.position);
    for (int node : order) {
      tests.visit(node, latest[node] + 1);
    }
    return tests;
  }

  /// Whether all transactions pass the test of a level. May return a false negative for read
  /// atomic, causal and parallel snapshot.
  boolean surelyPasses(Level level) {
    return switch (level) {
      case READ_UNCOMMITTED -> true;
      case READ_COMMITTED -> readsCommitted;
      case READ_ATOMIC, PARALLEL_SNAPSHOT -> readsCommitted && (serial || snapshots);
      case CAUSAL -> sessionsInOrder && (sessionSnapshots || (serial && readsCommitted));
      case SNAPSHOT -> snapshots;
      case SESSION_SNAPSHOT -> sessionSnapshots;
      case STRONG_SNAPSHOT -> strongSnapshots;
      case SERIALIZABLE -> serial;
      case SESSION_SERIALIZABLE -> serial && sessionsInOrder;
      case STRICT_SERIALIZABLE -> serial && sessionsInOrder && realTimeInOrder;
    };
  }

  /// Returns the position of the transaction that overwrites the version that a read saw.
  int nextAfter(int read) {
    int from = facts.readFrom[read];
    return from == ResolvedHistory.INITIAL ? nextOfInitial[facts.readKey[read]] : next[from];
  }

  /// Returns the state produced by a read's writer.
  int firstReadState(int read) {
    int from = facts.readFrom[read];
    return from == ResolvedHistory.INITIAL ? 0 : position[facts.writeNode[from]] + 1;
  }

  private void visit(int node, int realTimeState) {
    int parent = position[node];
    int earliest = 0;
    int latest = parent;
    for (int read = facts.readFirst[node]; read < facts.readFirst[node + 1]; read++) {
      int made = firstReadState(read);
      readsCommitted &= made <= parent;
      serial &= facts.readFrom[read] == current[facts.readKey[read]];
      earliest = Math.max(earliest, made);
      latest = Math.min(latest, nextAfter(read));
    }
    for (int write = facts.writeFirst[node]; write < facts.writeFirst[node + 1]; write++) {
      earliest = Math.max(earliest, apply(write, parent));
    }
    int session = facts.before[node] < 0 ? 0 : position[facts.before[node]] + 1;
    sessionsInOrder &= session <= parent;
    realTimeInOrder &= realTimeState <= parent;
    snapshots &= earliest <= latest;
    sessionSnapshots &= Math.max(earliest, session) <= latest;
    strongSnapshots &= Math.max(earliest, Math.max(session, realTimeState)) <= latest;
    snapshot[node] = latest;
  }

  /// Makes a write the current one of its key. Returns the number of the state produced by the
  /// latest conflicting write, or 0 if there is none. The writer's snapshot must be at least that
  /// recent to avoid a write-write conflict.
  private int apply(int write, int at) {
    int key = facts.writeKey[write];
    int replaced = current[key];
    int rival = rivals.of(write, replaced);
    rivals.apply(write);
    current[key] = write;
    inListOrder(write, replaced);
    if (replaced == ResolvedHistory.INITIAL) {
      nextOfInitial[key] = at;
      return 0;
    }
    next[replaced] = at;
    return rival == ResolvedHistory.INITIAL ? 0 : position[facts.writeNode[rival]] + 1;
  }

  /// Checks append order: a read of `[a, b]` matches no state unless b is appended directly after
  /// a.
  private void inListOrder(int write, int replaced) {
    var chain = facts.chain[facts.writeKey[write]];
    if (chain.length == 0) {
      return;
    }
    int index = facts.chainIndex[write];
    int expected =
        index == 0
            ? ResolvedHistory.INITIAL
            : index > 0 ? chain[index - 1] : chain[chain.length - 1];
    boolean inOrder =
        replaced == expected
            || (index < 0 && replaced != ResolvedHistory.INITIAL && facts.chainIndex[replaced] < 0);
    if (!inOrder) {
      readsCommitted = false;
      snapshots = false;
      sessionSnapshots = false;
      strongSnapshots = false;
      serial = false;
    }
  }
}
