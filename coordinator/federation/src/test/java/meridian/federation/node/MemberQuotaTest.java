package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.federation.fast.FastMessage;
import meridian.federation.membership.Quotas;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.ReplicaMessage;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Write;
import meridian.node.ClockStamp;
import meridian.node.Input;
import org.junit.jupiter.api.Test;

/// Rule J10 in whole servers. Server 11 has member 1's replica of shard 1, and server 1 the others.
class MemberQuotaTest {
  private static final int QUOTA = 32_768;

  private final SimulatedFederation federation =
      new SimulatedFederation(
          TestFederation.withServerPerShard(Key.utf8("m"))
              .withRules(2)
              .withQuotas(new Quotas(new TreeMap<>(Map.of("org1", (long) QUOTA)))));

  @Test
  void everyCoordinatorNamesTheQuota() {
    federation.put(1, "x".repeat(QUOTA), "a");
    for (int server : List.of(1, 11)) {
      String reply = federation.commit(server, List.of(new Write.Delete(Key.utf8("a")))).toString();
      assertTrue(reply.contains("org1 has used its quota of 32768 bytes a day in s1"), reply);
    }
    federation.put(1, "other shard", "z");
    federation.put(2, "other member", "a");
    assertEquals(List.of("other member"), federation.get(1, "a"));
    assertTrue(
        MemberQuota.allOf(federation.node(12))
            .getFirst()
            .warning()
            .orElseThrow()
            .endsWith("quota in s1"));
  }

  @Test
  void anotherMembersNotesCannotUseTheQuota() {
    for (int i = 0; i < 64; i++) {
      var note =
          new ReplicaMessage.Fast(
              ShardId.DIRECTORY, new FastMessage.StoreNote(new Hash(0, 0, 0, i)));
      federation
          .machine(1)
          .arrive(new Input.Deliver(new NodeId(4), ClockStamp.NONE, EnvelopeCodec.wrap(note)));
    }
    federation.run(2_200);
    long used = MemberQuota.allOf(federation.node(1)).getFirst().usedBytes();
    assertTrue(0 < used && used <= QUOTA / 16, "used " + used);
  }
}
