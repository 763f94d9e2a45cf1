package meridian.checker;

/// The ordering constraints that isolation levels impose on each node of a dependency graph. Either
/// all nodes have the same level, or each has its own.
final class LevelConstraints {
  private static final int ANTI = 1;
  private static final int SNAPSHOT = 2;
  private static final int SESSIONS = 4;
  private static final int REAL_TIME = 8;

  private final Level[] levels;
  private final byte[] demands;
  private final boolean split;

  private LevelConstraints(Level[] levels) {
    this.levels = levels;
    this.demands = new byte[levels.length];
    for (int i = 0; i < levels.length; i++) {
      demands[i] = i > 0 && levels[i] == levels[i - 1] ? demands[i - 1] : demands(levels[i]);
    }
    this.split = has(SNAPSHOT);
  }

  static LevelConstraints of(Level level) {
    return new LevelConstraints(new Level[] {level});
  }

  /// Returns the constraints of each transaction's requested level.
  static LevelConstraints asked(ResolvedHistory facts) {
    var levels = new Level[facts.nodes];
    for (int node = 0; node < levels.length; node++) {
      levels[node] = facts.history.asked(facts.txn[node]);
    }
    return new LevelConstraints(levels);
  }

  private static byte demands(Level level) {
    boolean anti = level.implies(Level.SNAPSHOT);
    return (byte)
        ((anti ? ANTI : 0)
            | (anti && !level.implies(Level.SERIALIZABLE) ? SNAPSHOT : 0)
            | (level.ordersSessions() ? SESSIONS : 0)
            | (level.ordersRealTime() ? REAL_TIME : 0));
  }

  /// Whether any transaction has separate start and commit nodes.
  boolean split() {
    return split;
  }

  /// Whether any transaction's level requires anti-dependency edges.
  boolean hasAnti() {
    return has(ANTI);
  }

  private boolean has(int what) {
    int all = 0;
    for (byte each : demands) {
      all |= each;
    }
    return (all & what) != 0;
  }

  /// Whether the results of the commit tests prove that an execution satisfies the level. Always
  /// false if transactions have individual levels.
  boolean isPassedBy(CommitTests tests) {
    return levels.length == 1 && tests.surelyPasses(levels[0]);
  }

  Level level(int node) {
    return levels[levels.length == 1 ? 0 : node];
  }

  /// Whether the transaction's level requires anti-dependency edges: its reads must precede the
  /// commit of any transaction that overwrites a version that it read.
  boolean anti(int node) {
    return asks(node, ANTI);
  }

  /// Whether a transaction reads from a snapshot, so that its start is a node of its own.
  boolean snapshot(int node) {
    return asks(node, SNAPSHOT);
  }

  boolean sessions(int node) {
    return asks(node, SESSIONS);
  }

  boolean realTime(int node) {
    return asks(node, REAL_TIME);
  }

  /// Whether the transaction's level is defined by precedence: the transaction must see its
  /// predecessors' writes, but may miss others. Graph edges alone cannot express this.
  boolean judgedByPrecedence(int node) {
    return switch (level(node)) {
      case READ_ATOMIC, CAUSAL, PARALLEL_SNAPSHOT -> true;
      case READ_UNCOMMITTED,
          READ_COMMITTED,
          SNAPSHOT,
          SESSION_SNAPSHOT,
          STRONG_SNAPSHOT,
          SERIALIZABLE,
          SESSION_SERIALIZABLE,
          STRICT_SERIALIZABLE ->
          false;
    };
  }

  /// Returns the graph node at which a transaction reads.
  int start(int node) {
    return snapshot(node) ? 2 * node : commit(node);
  }

  /// Returns the graph node at which a transaction writes.
  int commit(int node) {
    return split ? 2 * node + 1 : node;
  }

  private boolean asks(int node, int what) {
    return (demands[demands.length == 1 ? 0 : node] & what) != 0;
  }
}
