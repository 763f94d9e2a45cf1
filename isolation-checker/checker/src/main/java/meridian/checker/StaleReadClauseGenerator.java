package meridian.checker;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.TreeSet;

/// Finds violations of the levels defined by precedence: a transaction T read a version older than
/// a write by S, although S precedes T. Precedence is a single read for read atomic, a path of
/// reads and session order for causal, and a path of reads and overwrites for parallel snapshot.
///
/// Each violation becomes a clause that forbids the combination of write orders on which its path
/// and read depend in the current execution.
final class StaleReadClauseGenerator {
  private static final int CLAUSES_PER_ROUND = 200;

  private final ResolvedHistory facts;
  private final LevelConstraints shape;
  private final WriteOrderSatTheory theory;
  private final SatSolver clauses;
  private final CycleTranslator cycles;

  /// For each write, the previous write of the same key in the execution.
  private final int[] previous;

  private final int[] seen;
  private int search;

  /// For each node that the backward search reached, the node from which it was reached
  /// (`cameFrom`) and the edge used (`by`): a read index, the complement of a write index, or
  /// `SESSION`.
  private final int[] cameFrom;

  private final int[] by;
  private static final int SESSION = Integer.MAX_VALUE;

  /// By node: how many write-order choices the path from it depends on.
  private final int[] choices;

  StaleReadClauseGenerator(
      ResolvedHistory facts,
      LevelConstraints shape,
      WriteOrderSatTheory theory,
      SatSolver clauses) {
    this.facts = facts;
    this.shape = shape;
    this.theory = theory;
    this.clauses = clauses;
    this.cycles = new CycleTranslator(facts, false);
    this.previous = new int[facts.writes()];
    this.seen = new int[facts.nodes];
    this.cameFrom = new int[facts.nodes];
    this.by = new int[facts.nodes];
    this.choices = new int[facts.nodes];
  }

  /// Adds a clause for each violation found in an execution. Returns false if there is none.
  ///
  /// @param tests the results of the execution's commit tests
  boolean refine(int[] order, CommitTests tests) {
    var current = new int[facts.history.keys()];
    Arrays.fill(current, ResolvedHistory.INITIAL);
    for (int node : order) {
      for (int write = facts.writeFirst[node]; write < facts.writeFirst[node + 1]; write++) {
        previous[write] = current[facts.writeKey[write]];
        current[facts.writeKey[write]] = write;
      }
    }
    var found = new ArrayList<int[]>();
    for (int node : order) {
      for (int read = facts.readFirst[node];
          shape.judgedByPrecedence(node) && read < facts.readFirst[node + 1];
          read++) {
        int next = tests.nextAfter(read);
        boolean missed =
            next < tests.position[node] || (next < order.length && !tests.sessionsInOrder);
        if (found.size() < CLAUSES_PER_ROUND && missed) {
          int preceding = preceding(read, node, next, tests);
          if (preceding >= 0) {
            found.add(clause(read, preceding, node));
          }
        }
      }
    }
    found.forEach(clauses::add);
    return !found.isEmpty();
  }

  /// Returns a predecessor of `node`, at position `from` or later, that wrote the key of `read`, or
  /// -1. Searches backward for the dependency path that assumes the fewest write orders. Each
  /// assumed order becomes a literal, and a shorter clause excludes more executions.
  private int preceding(int read, int node, int from, CommitTests tests) {
    var level = shape.level(node);
    // With mixed levels, the execution may violate session order. A causal path can then pass
    // through positions before `from`, so the whole execution must be searched.
    int limit = level == Level.CAUSAL && !tests.sessionsInOrder ? 0 : from;
    search++;
    var todo = new ArrayDeque<Integer>();
    todo.add(node);
    choices[node] = 0;
    seen[node] = search;
    while (!todo.isEmpty()) {
      int at = todo.remove();
      if (at != node
          && tests.position[at] >= from
          && facts.writeOf(at, facts.readKey[read]) != ResolvedHistory.NONE) {
        return at;
      }
      if (at == node || level != Level.READ_ATOMIC) {
        visitBefore(at, level, limit, tests.position, todo);
      }
    }
    return -1;
  }

  private void visitBefore(
      int at, Level level, int limit, int[] position, ArrayDeque<Integer> todo) {
    for (int read = facts.readFirst[at]; read < facts.readFirst[at + 1]; read++) {
      int source = facts.readNode(read);
      if (source >= 0 && position[source] >= limit) {
        visit(source, at, read, 0, todo);
      }
    }
    if (level == Level.CAUSAL && facts.before[at] >= 0 && position[facts.before[at]] >= limit) {
      visit(facts.before[at], at, SESSION, 0, todo);
    }
    for (int write = facts.writeFirst[at];
        level == Level.PARALLEL_SNAPSHOT && write < facts.writeFirst[at + 1];
        write++) {
      // Visit the earlier writes of the key that conflict with this one. Normally the previous
      // write suffices, since the search continues from there. A range deletion, however, conflicts
      // only with later writers that read the key as present. So continue past range deletions and,
      // if this writer read the key as present, visit all earlier writes.
      boolean visitsAll = !facts.byRange.isEmpty() && facts.updatesValue(write);
      int before = previous[write];
      while (before != ResolvedHistory.INITIAL && position[facts.writeNode[before]] >= limit) {
        if (facts.conflicts(before, write)) {
          visit(facts.writeNode[before], at, ~write, isKnown(before, write) ? 0 : 1, todo);
        }
        before =
            visitsAll || facts.byRange.get(before) ? previous[before] : ResolvedHistory.INITIAL;
      }
    }
  }

  private void visit(int source, int to, int because, int cost, ArrayDeque<Integer> todo) {
    int total = choices[to] + cost;
    if (seen[source] != search || total < choices[source]) {
      seen[source] = search;
      choices[source] = total;
      cameFrom[source] = to;
      by[source] = because;
      if (cost == 0) {
        todo.addFirst(source);
      } else {
        todo.addLast(source);
      }
    }
  }

  /// Returns a clause that forbids the write orders under which `missed` precedes `node`, although
  /// `node` read a version that `missed` overwrote.
  private int[] clause(int read, int missed, int node) {
    var literals = new TreeSet<Integer>();
    var walk = new CycleTranslator.Walk();
    for (int at = missed; at != node; at = cameFrom[at]) {
      if (by[at] == SESSION) {
        walk.add(at, cameFrom[at], Rule.SESSION, -1);
      } else if (by[at] >= 0) {
        walk.add(at, cameFrom[at], Rule.READS_FROM, by[at]);
      } else {
        int write = ~by[at];
        walk.add(at, cameFrom[at], Rule.OVERWRITES, write);
        int before = facts.writeOf(at, facts.writeKey[write]);
        if (!isKnown(before, write)) {
          literals.add(literal(before, write) ^ 1);
        }
      }
    }
    walk.add(node, missed, Rule.ANTI_DEPENDS, read);
    int from = facts.readFrom[read];
    int overwriting = facts.writeOf(missed, facts.readKey[read]);
    if (from != ResolvedHistory.INITIAL && !isKnown(from, overwriting)) {
      literals.add(literal(from, overwriting) ^ 1);
    }
    theory.refusals.add(new Evidence.Conditional(theory.choices(literals), cycles.edges(walk)));
    return literals.stream().mapToInt(i -> i).toArray();
  }

  private int literal(int write, int other) {
    if (theory.literal(write, other) < 0) {
      theory.define(clauses.addVariable(), write, other);
    }
    return theory.literal(write, other);
  }

  /// Whether two writes of one key are in this order in every execution: as a list shows it, or
  /// because the second read the first.
  private boolean isKnown(int write, int next) {
    if (facts.history.isList(facts.writeKey[write])) {
      return facts.chainIndex[write] >= 0;
    }
    int node = facts.writeNode[next];
    for (int read = facts.readFirst[node]; read < facts.readFirst[node + 1]; read++) {
      if (facts.readFrom[read] == write) {
        return true;
      }
    }
    return false;
  }
}
