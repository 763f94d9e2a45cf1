package meridian.federation.transfer;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.agreement.AgreementMessage.Status;
import meridian.federation.membership.Committee;
import meridian.model.NodeId;

/// Lets a replica that is transferring state join a view change that f + 1 peers request (rule V1).
/// The view change may need this replica for its quorum. A faulty leader could otherwise lead
/// forever: by omitting the replica's checkpoint request from its blocks, it would keep the replica
/// from finishing the transfer, and so from supporting the view change.
final class ViewChangeResponder {
  private final Committee committee;
  private final Map<NodeId, Status> latest = new TreeMap<>();

  ViewChangeResponder(Committee committee) {
    this.committee = committee;
  }

  /// Returns the view-change request to send to a peer, if any. Replies only while the peer's chain
  /// grows, since a halted shard offers its state without a view change (rule D7).
  Optional<Status> replyTo(NodeId from, Status status) {

    Status previous = latest.put(from, status);
    if (previous == null || status.height() <= previous.height()) {
      return Optional.empty();
    }
    return latest.values().stream()
        .map(Status::requested)
        .filter(view -> view.configuration() == status.requested().configuration())
        .sorted(Comparator.reverseOrder())
        .skip(committee.weakQuorum() - 1L)
        .findFirst()
        .map(view -> new Status(view, 0));
  }
}
