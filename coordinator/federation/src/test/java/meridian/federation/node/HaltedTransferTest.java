package meridian.federation.node;

import static meridian.federation.membership.TestFederation.member;
import static meridian.federation.membership.TestFederation.memberSigner;
import static meridian.federation.membership.TestFederation.signer;
import static meridian.federation.validate.TestParts.S1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import meridian.chain.Encoder;
import meridian.federation.entry.Approval;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.Query;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.Input;
import meridian.node.Stamp;
import meridian.storage.CorruptRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule D3 in a shard that has halted before a change of members. Member 4 is faulty, and ignores
/// that shard. The departing member keeps running.
@Tag("slow")
class HaltedTransferTest {
  private static final Configuration FIRST = TestFederation.configuration(4, Key.utf8("m"));

  private final SimulatedFederation federation = new SimulatedFederation(FIRST);

  private boolean isTransferred;

  @Test
  void aDamagedReplicaRecovers() {
    federation.put(1, "old", "a");
    federation.drop((to, message) -> (to.number() == 3 || to.number() == 4) && isForS1(message));
    replaceSecondMember();
    federation.drop(
        (to, message) -> {
          isTransferred |= to.number() == 3 && carriesRows(message);
          return isIgnored(to, message);
        });
    // The damage stays until a transfer has replaced the state.
    for (int millis = 0; millis < 90_000 && !isTransferred; millis++) {
      replica().damaged(new CorruptRecord(S1, "tables"));
      federation.run(1);
    }
    assertTrue(isTransferred, "no state after 90 s");
    federation.run(20_000);
    federation.put(3, "new", "a");
  }

  @Test
  void anInterruptedTransferResumes() {
    federation.put(1, "old", "a");
    federation.drop((to, message) -> isIgnored(to, message) || carriesRows(message));
    replica().damaged(new CorruptRecord(S1, "tables"));
    federation.run(6_000);
    replaceSecondMember();
    federation.machine(3).crash();
    federation.machine(3).boot();
    Set<NodeId> asked = new TreeSet<>();
    federation.drop(
        (to, message) -> {
          if (message instanceof ReplicaMessage.FetchState) {
            asked.add(to);
          }
          // A real server has connections only to the members of these configurations.
          boolean isUnreachable =
              to.number() == 2
                  && message instanceof ReplicaMessage.FetchState
                  && !federation.node(3).peerConfigurations().contains(FIRST);
          return isUnreachable || isIgnored(to, message);
        });
    assertTrue(replica().needsState());
    for (int seconds = 0; seconds < 60 && !replica().isAvailable(); seconds++) {
      federation.run(1_000);
    }
    assertTrue(federation.node(2).replica(S1).orElseThrow().isAvailable());
    assertTrue(replica().isAvailable(), "no state after 60 s from " + asked);
    federation.run(20_000);
    assertEquals(List.of("old"), federation.get(3, "a"));
    federation.put(3, "new", "a");
  }

  private FederatedReplica replica() {
    return federation.node(3).replica(S1).orElseThrow();
  }

  private static boolean isIgnored(NodeId to, Message message) {
    return to.number() == 4 && isForS1(message);
  }

  private static boolean isForS1(Message message) {
    return message instanceof ReplicaMessage inner && inner.shard().equals(S1);
  }

  private static boolean carriesRows(Message message) {
    return message instanceof ReplicaMessage.StateReply state
        && state.reply().query() instanceof Query.VersionRows;
  }

  private void replaceSecondMember() {
    federation.add(
        new ServerIdentity(FIRST, SignatureScheme.SIMULATED, member(5), new NodeId(5), signer(5)));
    Configuration next = FIRST.successor(List.of(member(1), member(3), member(4), member(5)));
    List<Value> approvals =
        IntStream.rangeClosed(1, 3).mapToObj(member -> approval(next, member)).toList();
    var submit = new ReplicaMessage.Submit(ShardId.DIRECTORY, true, approvals);
    federation
        .machine(1)
        .arrive(new Input.Deliver(new NodeId(2), Stamp.NONE, Envelopes.wrap(submit)));
    federation.run(1_000);
    assertEquals(next, federation.node(3).configuration());
  }

  private Value approval(Configuration next, int member) {
    var approval =
        Approval.sign(
            TestFederation.domain(FIRST), next, member, federation.now(), memberSigner(member));
    return Value.wrap(Encoder.encode(approval::write));
  }
}
