package meridian.federation.fast;

import meridian.chain.Signer;
import meridian.federation.membership.Committee;
import meridian.model.NodeId;

/// What the fast path needs from its replica.
public interface FastHost {
  NodeId self();

  Signer signer();

  /// Sends to a replica, possibly this one. A message may have to wait for the disk.
  void send(NodeId to, FastMessage message);

  default void broadcast(Committee committee, FastMessage message) {
    committee.replicas().forEach(replica -> send(replica, message));
  }
}
