package meridian.participant.group;

import java.util.List;
import meridian.model.NodeId;
import meridian.node.Now;

/// The shortages of disk space, memory and time that make a replica refuse work.
public interface ResourcePressure {
  /// Returns the replicas whose full disks block new writes (rule F1). The list is normally empty.
  List<NodeId> blockingFullDisks();

  /// Whether this node's state store keeps up with what is written (rule M7).
  boolean hasMemoryForWrites();

  /// Whether this replica has enough memory to log any transaction, even one that only deletes or
  /// reads (rule M7).
  boolean hasMemoryForEntries();

  /// Returns whether a [LeaderTask] may take a step of a long scan now. If not, the node ticks the
  /// task again when it is this replica's turn (rule M24).
  boolean tryScan(Now now);
}
