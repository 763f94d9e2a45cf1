package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.storage.LogWrite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// All servers restart after each message of a member change in turn, and one finds its log
/// damaged. Both configurations keep a healthy majority, so the change must end (rule N10).
class InterruptedChangeTest {
  private static final NodeId D = new NodeId(4);
  private static final NodeId[] ALL = {A, B, C, D};
  private static final List<NodeId> NEXT = List.of(B, C, D);

  @Test
  @Tag("slow")
  void aChangeEndsWhenOneLogIsDamagedAtAnyStep() {
    for (NodeId damaged : ALL) {
      boolean isOver = false;
      for (int messages = 0; !isOver; messages++) {
        TransferFixture fixture = changeFor(messages);
        isOver = replica(fixture, A).isEmpty();
        if (replica(fixture, damaged).isPresent()) {
          fixture.machines.get(damaged).log.commit(List.of(new LogWrite.Lost(SHARD)));
        }
        List.of(ALL).forEach(fixture::restart);
        assertChangeEnds(fixture, damaged + " damaged after " + messages + " messages");
      }
    }
  }

  private static TransferFixture changeFor(int messages) {
    TransferFixture fixture = new TransferFixture();
    fixture.machines.put(D, fixture.new Machine(D, fixture.now()));
    fixture.run(500_000, ALL);
    fixture.write(A, "before", 1, ALL);
    order(fixture);
    int end = fixture.delivered.size() + messages;
    while (fixture.delivered.size() < end) {
      fixture.micros += 50_000;
      List.of(ALL).forEach(node -> fixture.step(node, new Input.Tick()));
      fixture.deliver(any -> fixture.delivered.size() < end);
    }
    return fixture;
  }

  private static void assertChangeEnds(TransferFixture fixture, String schedule) {
    for (int round = 0; round < 40 && nextLeader(fixture).isEmpty(); round++) {
      order(fixture);
      fixture.run(500_000, ALL);
    }
    NodeId leader = nextLeader(fixture).orElseThrow(() -> new AssertionError(schedule));
    fixture.write(leader, "after", 1, ALL);
    var shardState = replica(fixture, leader).orElseThrow().shardState();
    assertTrue(shardState.latest(Key.utf8("before")).isPresent(), schedule);
    assertTrue(shardState.latest(Key.utf8("after")).isPresent(), schedule);
  }

  private static void order(TransferFixture fixture) {
    var order = new PaxosMessage.ChangeMembers(SHARD, 0, NEXT);
    List.of(ALL)
        .forEach(node -> fixture.step(node, new Input.Deliver(node, Timestamp.ZERO, order)));
  }

  private static Optional<NodeId> nextLeader(TransferFixture fixture) {
    return NEXT.stream()
        .filter(
            node ->
                replica(fixture, node)
                    .flatMap(replica -> replica.replica().leader())
                    .filter(leader -> leader.ballot().configuration() == 1)
                    .isPresent())
        .findFirst();
  }

  private static Optional<ShardReplica> replica(TransferFixture fixture, NodeId node) {
    return fixture.machines.get(node).node.replica(SHARD);
  }
}
