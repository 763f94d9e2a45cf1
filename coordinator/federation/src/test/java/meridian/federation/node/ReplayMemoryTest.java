package meridian.federation.node;

import static meridian.federation.validate.TestParts.S1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.node.Envelope;
import meridian.node.Input;
import meridian.node.Stamp;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule D11 accepts an old state if the replica has all later blocks. Their replay must respect the
/// limit on unflushed state. Server 2 lags, server 3 is damaged, and only server 4 lies.
@Tag("slow")
class ReplayMemoryTest {
  private static final int VALUE_BYTES = 512 * 1024;
  private static final int WRITES = 200;
  private static final long UNFLUSHED_BYTES_MAX = 96L << 20;

  private final FederationOperator operator = new FederationOperator(4);
  private final SimulatedFederation federation = operator.federation();

  @Test
  void anOldStateIsReplayedWithinTheLimit() {

    federation.run(1_000);
    operator.stop(2);
    operator.awaitHealth();
    String value = "x".repeat(VALUE_BYTES);
    for (int i = 0; i < WRITES; i++) {
      federation.put(1, value, "a" + i);
    }
    long reached = federation.node(3).replica(S1).orElseThrow().appliedHeight();
    federation.run(6_000);
    operator.stop(3);
    operator.damageState(3);
    operator.stop(4);
    delaySecond();
    List.of(2, 3).forEach(operator::start);

    FederatedReplica replica = federation.node(3).replica(S1).orElseThrow();
    for (int millis = 0; !replica.isAvailable(); millis++) {
      assertTrue(millis < 120_000, "the transfer has not finished");
      if (millis == 10_000) {
        federation.drop((_, _) -> false);
      }
      federation.run(1);
      long bytes = replica.state().versions().bytesInMemory();
      assertTrue(bytes <= UNFLUSHED_BYTES_MAX, () -> (bytes >> 20) + " MiB are unflushed");
    }
    assertTrue(replica.appliedHeight() >= reached);
    federation.drop((_, _) -> false);
    operator.assertServes(3);
    assertTrue(federation.get(3, "a" + (WRITES - 1)).contains(value));
  }

  /// Server 2 gets no blocks. Server 4 repeats its messages.
  private void delaySecond() {
    federation
        .world()
        .network()
        .tamper(
            (from, to, message) -> {
              if (!(message instanceof Envelope envelope)) {
                return List.of(0L);
              }
              Message inner = Envelopes.open(envelope);
              if (from.number() == 2 && to.number() == 3 && isRepeated(inner)) {
                federation.machine(3).arrive(new Input.Deliver(new NodeId(4), Stamp.NONE, message));
              }
              return inner instanceof ReplicaMessage.Consensus(_, AgreementMessage.ChainReply _)
                  ? List.of()
                  : List.of(0L);
            });
  }

  private static boolean isRepeated(Message message) {
    return message instanceof ReplicaMessage.StateReply
        || message instanceof ReplicaMessage.Consensus(_, AgreementMessage.Status _);
  }
}
