package meridian.shard;

import static meridian.shard.TransferBench.A;
import static meridian.shard.TransferBench.B;
import static meridian.shard.TransferBench.C;
import static meridian.shard.TransferBench.SHARD;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.storage.LogWrite;
import org.junit.jupiter.api.Test;

/// All servers restart after each message of a member change in turn, and one finds its log
/// damaged. Both configurations keep a healthy majority, so the change must end (rule N10).
class InterruptedChangeTest {
  private static final NodeId D = new NodeId(4);
  private static final NodeId[] ALL = {A, B, C, D};
  private static final List<NodeId> NEXT = List.of(B, C, D);

  @Test
  void aChangeEndsWhenOneLogIsDamagedAtAnyStep() {
    for (NodeId damaged : ALL) {
      boolean isOver = false;
      for (int messages = 0; !isOver; messages++) {
        TransferBench bench = changeFor(messages);
        isOver = replica(bench, A).isEmpty();
        if (replica(bench, damaged).isPresent()) {
          bench.machines.get(damaged).log.commit(List.of(new LogWrite.Lost(SHARD)));
        }
        List.of(ALL).forEach(bench::restart);
        assertChangeEnds(bench, damaged + " damaged after " + messages + " messages");
      }
    }
  }

  private static TransferBench changeFor(int messages) {
    TransferBench bench = new TransferBench();
    bench.machines.put(D, bench.new Machine(D, bench.now()));
    bench.run(500_000, ALL);
    bench.write(A, "before", 1, ALL);
    order(bench);
    int end = bench.delivered.size() + messages;
    while (bench.delivered.size() < end) {
      bench.micros += 50_000;
      List.of(ALL).forEach(node -> bench.step(node, new Input.Tick()));
      bench.deliver(any -> bench.delivered.size() < end);
    }
    return bench;
  }

  private static void assertChangeEnds(TransferBench bench, String schedule) {
    for (int round = 0; round < 40 && nextLeader(bench).isEmpty(); round++) {
      order(bench);
      bench.run(500_000, ALL);
    }
    NodeId leader = nextLeader(bench).orElseThrow(() -> new AssertionError(schedule));
    bench.write(leader, "after", 1, ALL);
    var shardState = replica(bench, leader).orElseThrow().shardState();
    assertTrue(shardState.latest(Key.utf8("before")).isPresent(), schedule);
    assertTrue(shardState.latest(Key.utf8("after")).isPresent(), schedule);
  }

  private static void order(TransferBench bench) {
    var order = new PaxosMessage.ChangeMembers(SHARD, 0, NEXT);
    List.of(ALL).forEach(node -> bench.step(node, new Input.Deliver(node, Timestamp.ZERO, order)));
  }

  private static Optional<NodeId> nextLeader(TransferBench bench) {
    return NEXT.stream()
        .filter(
            node ->
                replica(bench, node)
                    .flatMap(replica -> replica.replica().leader())
                    .filter(leader -> leader.ballot().configuration() == 1)
                    .isPresent())
        .findFirst();
  }

  private static Optional<ShardReplica> replica(TransferBench bench, NodeId node) {
    return bench.machines.get(node).node.replica(SHARD);
  }
}
