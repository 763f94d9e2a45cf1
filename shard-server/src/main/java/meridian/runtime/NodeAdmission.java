package meridian.runtime;

import io.vertx.core.Future;
import meridian.identity.Epoch;
import meridian.model.NodeId;
import meridian.model.RegionId;

/// Admits new servers to a running cluster.
public interface NodeAdmission {
  /// Identifies the server that a new one replaces.
  sealed interface Replaces {
    Replaces NONE = new None();

    record None() implements Replaces {}

    /// Replaces the server that is registered at the new server's address, if there is one.
    record AtAddress() implements Replaces {}

    /// Replaces the server with this id or, if that was already replaced, its successor.
    record Server(NodeId id) implements Replaces {}
  }

  /// A server's request to join the cluster.
  ///
  /// @param host with `port`, the address at which other nodes reach the server
  /// @param disk the random id of its data directory, so that a retry after a lost reply gets the
  ///   same node number
  record Request(RegionId region, String host, int port, long disk, Replaces replaces) {}

  /// A granted request to join.
  ///
  /// @param clusterFile the file from which the cluster was created
  record Granted(NodeId node, String clusterFile) {}

  /// The reply to an admitted server.
  ///
  /// @param cluster the cluster's identity, or 0 if it has none yet
  record Welcome(Granted granted, long cluster, Epoch epoch) {}

  /// Refuses every request; for a process that is not a server.
  NodeAdmission CLOSED =
      (request, number) ->
          Future.failedFuture("this process is not a server: name one of the servers");

  /// Adds a server to the cluster, and assigns its node number.
  ///
  /// @param number the requested node number, or `NodeId.NONE` for the next free one
  /// @return a future that fails with a message for the operator if the server cannot join
  Future<Granted> admit(Request request, NodeId number);
}
