package meridian.coordinate;

import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import meridian.model.NodeId;
import meridian.rights.RequestAuthorizer;
import meridian.storage.Feature;
import meridian.txn.ClientMessage;

/// The services that a coordinator needs from its process.
///
/// @param isInUse whether the cluster uses a feature
/// @param serverOf the server that runs a node, so that each server's clock counts only once (rule
///   N25)
/// @param clusterIdentity carried by watch tokens, so that no watch resumes in a restored cluster
///   (rule W17); 0 if the cluster has none
/// @param gate refuses the requests that a client has no right to
/// @param procedures answers a request about procedures or rights; empty if it replies
///   asynchronously
/// @param isFederated whether the shards are a federation's, which have no expiry, range deletions
///   or turns
public record CoordinatorHost(
    Predicate<Feature> isInUse,
    UnaryOperator<NodeId> serverOf,
    LongSupplier clusterIdentity,
    RequestAuthorizer gate,
    BiFunction<ClientMessage.OfDirectory, NodeId, Optional<ClientMessage.Reply>> procedures,
    boolean isFederated) {
  /// Describes the host of an ordinary cluster's coordinator.
  public CoordinatorHost(
      Predicate<Feature> isInUse,
      UnaryOperator<NodeId> serverOf,
      LongSupplier clusterIdentity,
      RequestAuthorizer gate,
      BiFunction<ClientMessage.OfDirectory, NodeId, Optional<ClientMessage.Reply>> procedures) {
    this(isInUse, serverOf, clusterIdentity, gate, procedures, false);
  }
}
