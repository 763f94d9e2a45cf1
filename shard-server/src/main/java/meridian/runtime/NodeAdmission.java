package meridian.runtime;

import io.vertx.core.Future;
import meridian.model.NodeId;
import meridian.model.RegionId;

/// Lets new servers into a running cluster.
public interface NodeAdmission {
  /// Which server a new one takes the place of.
  sealed interface Replaces {
    Replaces NONE = new None();

    record None() implements Replaces {}

    /// The server that the cluster has at the new one's address, if there is one.
    record AtAddress() implements Replaces {}

    /// This server, or the one that has replaced it since.
    record Server(NodeId id) implements Replaces {}
  }

  /// A server that wants to be one of the cluster.
  ///
  /// @param host where others reach it, and `port`
  /// @param disk drawn at random when its data directory was made: a server that asks again, since
  ///   the answer was lost, gets the same number
  record Request(RegionId region, String host, int port, long disk, Replaces replaces) {}

  /// It is one from now on.
  ///
  /// @param clusterFile that the cluster began with
  record Granted(NodeId node, String clusterFile) {}

  /// What the new server is told.
  ///
  /// @param cluster the cluster's identity, or 0 if it has none yet
  record Welcome(Granted granted, long cluster) {}

  /// Where nobody can join.
  NodeAdmission CLOSED =
      (request, number) ->
          Future.failedFuture("this process is not a server: name one of the servers");

  /// @param number that it wants, or `NodeId.NONE` for the next
  /// @return fails with a message for people if it cannot join
  Future<Granted> admit(Request request, NodeId number);
}
