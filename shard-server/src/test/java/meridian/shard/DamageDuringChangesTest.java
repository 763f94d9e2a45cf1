package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.simulate.kernel.Machine;
import org.junit.jupiter.api.Test;

/// Damage to the state while a replica joins, catches up or leaves (rules M3, M15).
class DamageDuringChangesTest {
  private static final NodeId D = new NodeId(4);

  private final TransferFixture fixture = new TransferFixture();

  DamageDuringChangesTest() {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "old", 1, A, B, C);
    fixture.run(200_000, A, B, C);
    fixture.run(1_000_000, A, B);
    fixture.write(A, "missed", 2_000, A, B);
    fixture.run(200_000, A, B);
  }

  /// D fails as it replaces B. C needs A's state, and only B can repair that.
  @Test
  void aMemberBeforeRepairsTheLeader() {
    fixture.machines.put(D, fixture.new Machine(D, fixture.now()));
    tell(A, new PaxosMessage.ChangeMembers(SHARD, 0, List.of(A, C, D)));
    for (int i = 0; i < 100 && replica(A).group().configuration().number() == 0; i++) {
      fixture.run(50_000, A, B, D);
    }
    assertEquals(List.of(A, C, D), replica(A).group().configuration().members());
    assertTrue(
        fixture.machines.get(A).disk.corruptVersion(SHARD, Key.utf8("missed"), new Random(1)));

    fixture.run(20_000_000, A, B, C);

    fixture.write(A, "new", 1, A, B, C);
    assertTrue(
        replica(A).shardState().latest(Key.utf8("new")).isPresent(), "the shard has stalled");
    fixture.catchUp(A);
  }

  private void tell(NodeId to, Message message) {
    fixture.step(to, new Input.Deliver(A, Timestamp.ZERO, message));
  }

  private ShardReplica replica(NodeId node) {
    return fixture.machines.get(node).replica();
  }
}
