package meridian.runtime.grpc;

import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Predicate;
import meridian.model.NodeId;
import meridian.vertx.EventLoops;

/// Describes how a node shares its process with other nodes. They all listen on one port, and
/// Vert.x distributes its connections among them round-robin. Each connection is served on the
/// event loop of the node that received it.
///
/// @param position selects the event loop
/// @param nodes the number of nodes among which memory is divided
/// @param isLocal whether a node listens in this process now
/// @param siblingOf the first node of the process; `NodeId.NONE` for that node itself
public record Colocation(int position, int nodes, Predicate<NodeId> isLocal, NodeId siblingOf) {
  public static final Colocation NONE = new Colocation(0, 1, _ -> false, NodeId.NONE);

  /// The part of the heap from which this node takes its budgets.
  public long heapBytes() {
    return Runtime.getRuntime().maxMemory() / nodes;
  }

  /// Creates the node's Vert.x context. With several nodes it selects the event loop explicitly,
  /// since Vert.x could put two nodes on one loop.
  Context newContext(Vertx vertx) {
    List<EventLoop> loops = EventLoops.all(vertx);
    return nodes == 1
        ? EventLoops.newContext(vertx)
        : EventLoops.newContext(vertx, loops.get(position % loops.size()));
  }
}
