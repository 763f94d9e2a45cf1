package meridian.federation.transfer;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.membership.Committee;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.node.Now;

/// Confirms, for one piece at a time, that a shard has not completed a change of members. Until
/// then a departing member counts among the f faulty ones if it lies, so f + 1 of the earlier
/// members can still vouch for state (rule D14).
public final class HandoverCheck {
  private static final long RETRY_MICROS = 500_000;

  private final Committee successors;
  private final StateTransfer.Environment environment;
  private final Map<NodeId, Boolean> answers = new TreeMap<>();
  private Optional<Query> current = Optional.empty();
  private long retryAtMicros;

  /// @param successors the committee of the configuration that has changed the members
  public HandoverCheck(Committee successors, StateTransfer.Environment environment) {
    this.successors = successors;
    this.environment = environment;
  }

  /// Returns whether a quorum has answered since f + 1 peers named this hash.
  boolean confirms(Query piece, Hash hash, Now now) {
    Query query =
        new Query.StillBefore(
            successors.configuration().number(),
            Hash.of(Encoder.encode(piece::write), hash.bytes()));
    if (!current.equals(Optional.of(query))) {
      current = Optional.of(query);
      answers.clear();
      retryAtMicros = now.monotonicMicros();
    }
    if (now.monotonicMicros() >= retryAtMicros) {
      retryAtMicros = now.monotonicMicros() + RETRY_MICROS;
      successors.replicas().forEach(replica -> environment.ask(replica, query, false));
    }
    return Collections.frequency(answers.values(), true) >= successors.quorum();
  }

  void receive(NodeId from, PieceReply reply) {
    if (successors.contains(from) && current.equals(Optional.of(reply.query()))) {
      answers.put(from, !reply.isRefusal());
    }
  }

  void forget(NodeId peer) {
    answers.remove(peer);
  }

  boolean isRefused() {
    return Collections.frequency(answers.values(), false) >= successors.weakQuorum();
  }
}
