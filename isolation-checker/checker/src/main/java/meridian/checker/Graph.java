package meridian.checker;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A directed graph in compressed sparse row form. Each edge carries a kind and the operation or
/// write that causes it; only the caller interprets these.
final class Graph {
  final int nodes;

  /// The edges of a node are those from `first[node]` to `first[node + 1]`.
  final int[] first;

  final int[] target;
  final byte[] kind;
  final int[] why;

  private Graph(int nodes, int[] first, int[] target, byte[] kind, int[] why) {
    this.nodes = nodes;
    this.first = first;
    this.target = target;
    this.kind = kind;
    this.why = why;
  }

  /// Collects edges in any order.
  static final class Builder {
    private int nodes;
    private final IntList from = new IntList();
    private final IntList to = new IntList();
    private final IntList why = new IntList();
    private byte[] kind = new byte[16];

    Builder(int nodes) {
      this.nodes = nodes;
    }

    int addNode() {
      return nodes++;
    }

    void edge(int source, int destination, Rule rule, int because) {
      if (from.size() == kind.length) {
        kind = Arrays.copyOf(kind, 2 * kind.length);
      }
      kind[from.size()] = rule.code();
      from.add(source);
      to.add(destination);
      why.add(because);
    }

    Graph build() {
      var first = new int[nodes + 1];
      for (int edge = 0; edge < from.size(); edge++) {
        first[from.get(edge) + 1]++;
      }
      for (int node = 0; node < nodes; node++) {
        first[node + 1] += first[node];
      }
      var place = first.clone();
      var target = new int[from.size()];
      var kinds = new byte[from.size()];
      var whys = new int[from.size()];
      for (int edge = 0; edge < from.size(); edge++) {
        int at = place[from.get(edge)]++;
        target[at] = to.get(edge);
        kinds[at] = kind[edge];
        whys[at] = why.get(edge);
      }
      return new Graph(nodes, first, target, kinds, whys);
    }
  }

  /// Returns a topological order, breaking ties by lowest priority. It is shorter than `nodes` if
  /// there is a cycle.
  int[] topological(int[] priority) {
    var waiting = new int[nodes];
    for (int to : target) {
      waiting[to]++;
    }
    var ready = new IntHeap(priority);
    for (int node = 0; node < nodes; node++) {
      if (waiting[node] == 0) {
        ready.add(node);
      }
    }
    var order = new int[nodes];
    int size = 0;
    while (!ready.isEmpty()) {
      int node = ready.removeLeast();
      order[size++] = node;
      for (int edge = first[node]; edge < first[node + 1]; edge++) {
        if (--waiting[target[edge]] == 0) {
          ready.add(target[edge]);
        }
      }
    }
    return size == nodes ? order : Arrays.copyOf(order, size);
  }

  /// Returns the edges of a short cycle in order, or an empty array if the graph is acyclic. The
  /// search stops looking for shorter cycles after about `effort` edges, so the result may not be
  /// the shortest.
  int[] shortCycle(long effort) {
    var component = StronglyConnectedComponents.of(this);
    var size = new int[nodes];
    for (int of : component) {
      size[of]++;
    }
    int[] best = {};
    long spent = 0;
    var reachedBy = new int[nodes];
    var distance = new int[nodes];
    var seen = new int[nodes];
    for (int start = 0; start < nodes && (best.length == 0 || spent < effort); start++) {
      if (size[component[start]] > 1) {
        var queue = new ArrayDeque<Integer>();
        seen[start] = start + 1;
        queue.add(start);
        distance[start] = 0;
        int closing = -1;
        while (closing < 0 && !queue.isEmpty()) {
          int node = queue.remove();
          if (best.length > 0 && distance[node] + 1 >= best.length) {
            break; // no shorter cycle can follow
          }
          for (int edge = first[node]; edge < first[node + 1] && closing < 0; edge++) {
            int to = target[edge];
            spent++;
            if (to == start) {
              closing = edge;
            } else if (component[to] == component[start] && seen[to] != start + 1) {
              distance[to] = distance[node] + 1;
              seen[to] = start + 1;
              reachedBy[to] = edge;
              queue.add(to);
            }
          }
          if (closing >= 0) {
            best = shorter(best, walkBack(start, node, closing, reachedBy));
          }
        }
      }
    }
    return best;
  }

  /// Returns short cycles, each as its edges in order, found by a search of bounded effort. No node
  /// numbered below `own` is in two of them. A cyclic graph yields at least one.
  List<int[]> disjointCycles(int own, int effortEach) {
    var component = StronglyConnectedComponents.of(this);
    var size = new int[nodes];
    for (int of : component) {
      size[of]++;
    }
    var found = new ArrayList<int[]>();
    var taken = new boolean[nodes];
    var reachedBy = new int[nodes];
    var seen = new int[nodes];
    boolean any = false;
    for (int start = 0; start < own; start++) {
      if (size[component[start]] > 1 && !taken[start]) {
        any = true;
        int closing = closing(start, component, taken, reachedBy, seen, effortEach);
        if (closing >= 0) {
          var cycle = walkBack(start, source(closing), closing, reachedBy);
          for (int edge : cycle) {
            taken[target[edge]] = target[edge] < own;
          }
          found.add(cycle);
        }
      }
    }
    if (found.isEmpty() && any) {
      found.add(shortCycle(effortEach));
    }
    return found;
  }

  /// Returns the edge that closes a short cycle through `start`, or -1.
  private int closing(
      int start, int[] component, boolean[] taken, int[] reachedBy, int[] seen, int effort) {
    var queue = new ArrayDeque<Integer>();
    seen[start] = start + 1;
    queue.add(start);
    for (int spent = 0; !queue.isEmpty() && spent < effort; ) {
      int node = queue.remove();
      for (int edge = first[node]; edge < first[node + 1]; edge++) {
        int to = target[edge];
        spent++;
        if (to == start) {
          return edge;
        }
        if (component[to] == component[start] && !taken[to] && seen[to] != start + 1) {
          seen[to] = start + 1;
          reachedBy[to] = edge;
          queue.add(to);
        }
      }
    }
    return -1;
  }

  private int[] walkBack(int start, int last, int closing, int[] reachedBy) {
    var reversed = new IntList();
    reversed.add(closing);
    for (int node = last; node != start; node = source(reachedBy[node])) {
      reversed.add(reachedBy[node]);
    }
    var cycle = new int[reversed.size()];
    for (int i = 0; i < cycle.length; i++) {
      cycle[i] = reversed.get(cycle.length - 1 - i);
    }
    return cycle;
  }

  private static int[] shorter(int[] best, int[] found) {
    return best.length == 0 || found.length < best.length ? found : best;
  }

  /// The node that an edge leaves.
  int source(int edge) {
    int low = 0;
    int high = nodes;
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      if (first[middle] <= edge) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
