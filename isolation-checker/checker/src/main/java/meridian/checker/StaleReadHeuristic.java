package meridian.checker;

import java.util.Arrays;

/// Improves a guessed order for parallel snapshot isolation by removing stale reads. Wherever a
/// transaction read an already overwritten version, the reader or the overwriter is moved, unless
/// the move contradicts a reads-from dependency or a list's append order, or otherwise creates a
/// cycle. Each stale read may violate the level, so the search is much faster from an order that
/// has few of them.
final class StaleReadHeuristic {
  private static final int ROUNDS = 40;

  private final ResolvedHistory facts;
  private final int[] guess;
  private final DynamicTopologicalOrder order;

  StaleReadHeuristic(ResolvedHistory facts, RealTimeOrder time, int[] guess) {
    this.facts = facts;
    this.guess = guess;
    var shape = LevelConstraints.of(Level.PARALLEL_SNAPSHOT);
    var known = DependencyGraphBuilder.of(facts, time, shape).build();
    var priority = new int[known.nodes];
    Arrays.fill(priority, -1);
    for (int at = 0; at < guess.length; at++) {
      priority[guess[at]] = at;
    }
    var sorted = known.topological(priority);
    this.order =
        new DynamicTopologicalOrder(known, sorted.length == known.nodes ? sorted : new int[0]);
  }

  int[] improved() {
    boolean moved = order.order().length > 0;
    for (int round = 0; moved && round < ROUNDS; round++) {
      moved = moveStaleReads();
    }
    var nodes = Arrays.stream(order.order()).filter(node -> node < facts.nodes).toArray();
    return nodes.length == facts.nodes ? nodes : guess;
  }

  private boolean moveStaleReads() {
    var current = new int[facts.history.keys()];
    Arrays.fill(current, ResolvedHistory.INITIAL);
    boolean moved = false;
    for (int node : order.order().clone()) {
      for (int read = start(node); read < end(node); read++) {
        int now = current[facts.readKey[read]];
        if (now != facts.readFrom[read] && now != ResolvedHistory.INITIAL) {
          moved |= move(node, facts.writeNode[now], facts.readNode(read));
        }
      }
      for (int write = first(node); write < last(node); write++) {
        current[facts.writeKey[write]] = write;
      }
    }
    return moved;
  }

  // Returns the index of a node's first read. Helper nodes read and write nothing, and get an empty
  // range.

  private int start(int node) {
    return node < facts.nodes ? facts.readFirst[node] : 0;
  }

  private int end(int node) {
    return node < facts.nodes ? facts.readFirst[node + 1] : 0;
  }

  private int first(int node) {
    return node < facts.nodes ? facts.writeFirst[node] : 0;
  }

  private int last(int node) {
    return node < facts.nodes ? facts.writeFirst[node + 1] : 0;
  }

  /// Orders a reader before the overwriter of its version or, failing that, the overwriter before
  /// that version's writer.
  private boolean move(int reader, int replacing, int writer) {
    if (reader == replacing || order.place[reader] < order.place[replacing]) {
      return false;
    }
    return order.add(reader, replacing).length == 0
        || (writer >= 0 && writer != replacing && order.add(replacing, writer).length == 0);
  }
}
