package meridian.simulate.cluster;

import java.util.Optional;
import meridian.model.Complaint;
import meridian.model.NodeId;
import meridian.rights.RequestAuthorizer;
import meridian.txn.ClientMessage;

/// Allows every request. Each coordinator names a client differently and some name none, so the
/// chain forks if a replica takes a resent transaction's author from anywhere but the log (rule
/// T28).
record SimAuthors(NodeId coordinator) implements RequestAuthorizer {
  @Override
  public Optional<Complaint> refusal(NodeId client, ClientMessage.Request request) {
    return Optional.empty();
  }

  @Override
  public String author(NodeId client) {
    return coordinator.number() % 3 == 0 ? "" : client + "@" + coordinator;
  }
}
