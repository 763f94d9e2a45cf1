package meridian.federation.fast;

import java.util.function.Consumer;
import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.Statement;
import meridian.model.NodeId;

/// The identity, signing key and network that a replica provides to the fast path.
public interface FastPathHost {
  NodeId self();

  /// Signs a statement, at once or in a later step.
  void sign(Statement statement, Consumer<ReplicaSignature> whenSigned);

  /// Sends a message to a replica, possibly this one. The message may be held until earlier writes
  /// are durable.
  void send(NodeId to, FastMessage message);

  default void broadcast(Committee committee, FastMessage message) {
    committee.replicas().forEach(replica -> send(replica, message));
  }
}
