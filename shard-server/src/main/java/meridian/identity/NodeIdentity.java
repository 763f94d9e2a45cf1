package meridian.identity;

import meridian.model.NodeId;

/// Identifies a node's disk and cluster. A server keeps it on disk, and every node sends it in its
/// greetings.
///
/// @param disk the id of this node's disk, never 0; a coordinator picks a random one at each start
/// @param vote the cluster identity that this server has voted for while founding a cluster, or 0
/// @param isConfirmed whether the node may exchange messages with its cluster
public record NodeIdentity(long disk, long vote, boolean isConfirmed, Roster roster, Epoch epoch) {
  /// Stands in a greeting that names no identity, such as that of a request to join.
  public static final NodeIdentity ABSENT = new NodeIdentity(0, 0, true, Roster.NONE);

  public NodeIdentity(long disk, long vote, boolean isConfirmed, Roster roster) {
    this(disk, vote, isConfirmed, roster, Epoch.FIRST);
  }

  /// Returns the identity of an empty disk, or of a coordinator that has not met a server.
  public static NodeIdentity blank(long disk) {
    return new NodeIdentity(disk, 0, false, Roster.NONE);
  }

  /// Returns the identity of a server that needs no confirmation: it has joined, or it has taken
  /// part in a cluster without an identity.
  ///
  /// @param cluster 0 if the cluster has no identity yet
  public static NodeIdentity member(NodeId self, long disk, long cluster) {
    Roster empty = new Roster(cluster, Roster.NONE.disks());
    return new NodeIdentity(
        disk, 0, true, empty.with(self, new Roster.Disk(cluster == 0 ? 0 : 1, true, disk)));
  }

  public boolean isAbsent() {
    return disk == 0;
  }

  /// Whether the node has not yet committed itself to any cluster.
  boolean isBlank() {
    return !isConfirmed && !roster.hasIdentity();
  }

  NodeIdentity with(Roster other) {
    return new NodeIdentity(disk, vote, isConfirmed, other, epoch);
  }

  public NodeIdentity in(Epoch other) {
    return new NodeIdentity(disk, vote, isConfirmed, roster, other);
  }
}
