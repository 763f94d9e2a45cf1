package meridian.rights;

import java.util.List;
import java.util.Optional;
import meridian.model.ClusterEpoch;
import meridian.model.Complaint;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.txn.ClientMessage;

/// Authorizes clients' requests at a coordinator.
public interface RequestAuthorizer {
  /// Allows every request, as in a cluster without users.
  RequestAuthorizer OPEN = (client, request) -> Optional.empty();

  /// Returns the reason for denying a request, or empty if it is allowed.
  Optional<Complaint> refusal(NodeId client, ClientMessage.Request request);

  /// Returns the ranges of the grants that allow a client's writes of single keys (rule L70).
  default List<KeyRange> granted(NodeId client, List<Write> writes) {
    return List.of();
  }

  /// Whether a client may read every key. Asking leaves no audit record.
  default boolean mayReadAll(NodeId client) {
    return userName(client).isEmpty();
  }

  /// The user that a client is logged in as; empty in a cluster without users.
  default String userName(NodeId client) {
    return "";
  }

  /// The name under which the ledger records a client's commits; empty if it has none.
  default String author(NodeId client) {
    return userName(client);
  }

  /// The organization that runs this server in a federation; 0 outside a federation. The
  /// coordinator commits no transaction whose id names another organization. One organization
  /// cannot recognize another's requests, so a transaction resent through both could commit twice
  /// (rule U3).
  default int organization() {
    return 0;
  }

  /// The [ClusterEpoch#id] for a client's reads, or 0 if they need none.
  default long epochId(NodeId client) {
    return 0;
  }

  /// The epoch that clients are told, given the cluster's identity.
  default ClusterEpoch epoch(long cluster) {
    return new ClusterEpoch(cluster, 0, 0);
  }

  /// Returns why a client must not see what it has read at a timestamp, which is zero for the
  /// latest versions.
  default Optional<Complaint> snapshotRefusal(NodeId client, Timestamp at) {
    return Optional.empty();
  }

  /// Whether a recovery may have lost a vote on a client's transaction.
  default boolean mayHaveLostVotes(NodeId client, TxnId txn) {
    return false;
  }
}
