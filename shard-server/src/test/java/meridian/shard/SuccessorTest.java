package meridian.shard;

import static meridian.shard.LeaderlessBench.D;
import static meridian.shard.LeaderlessBench.E;
import static meridian.shard.LeaderlessBench.is;
import static meridian.shard.LeaderlessBench.put;
import static meridian.shard.TransferBench.A;
import static meridian.shard.TransferBench.B;
import static meridian.shard.TransferBench.C;
import static meridian.shard.TransferBench.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import meridian.model.NodeId;
import meridian.model.TxnPart;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.shard.TransferBench.Letter;
import meridian.state.StateMessage;
import org.junit.jupiter.api.Test;

/// Quick failover on whole nodes whose successor, B, is not in its usual state (rules B11, B12).
class SuccessorTest {
  private static void reportDown(TransferBench net, NodeId... survivors) {
    Stream.of(survivors).forEach(node -> net.step(node, new Input.Down(A)));
    net.deliver(TransferBench.among(survivors));
  }

  /// Repeated reports must not postpone the ordinary election.
  private static void assertElectsWithin(long millis, TransferBench net, NodeId... survivors) {
    for (long passed = 0; passed < millis; passed += 50) {
      reportDown(net, survivors);
      net.run(50_000, survivors);
    }
    assertEquals(
        1,
        Stream.of(survivors)
            .filter(node -> net.machines.get(node).node.replica(SHARD).isPresent())
            .filter(net::leads)
            .count());
  }

  @Test
  void aSuccessorThatWaitsForAStateTransferYields() {
    var bench = new LeaderlessBench(3, TransferBench.FORGETFUL);
    bench.prepare(bench.write(put("1")), A, C);
    bench.run(15_000, A, C);
    assertTrue(bench.replica(C).group().log().slotFirst() > bench.net.slot(B) + 1);
    bench.net.lost = is(StateMessage.SnapshotFetch.class);
    assertElectsWithin(1_200, bench.net, B, C);
  }

  @Test
  void aSuccessorThatLostItsDiskLeavesTheElectionToOthers() {
    var bench = new LeaderlessBench(5, Tuning.DEFAULT);
    bench.net.loseDisk(B);
    assertElectsWithin(1_200, bench.net, B, C, D, E);
    assertFalse(bench.net.leads(B));
  }

  @Test
  void aLeaderThatRestartsAtOnceFollowsItsSuccessor() {
    var bench = new LeaderlessBench(3, Tuning.DEFAULT);
    TxnPart part = bench.prepare(bench.write(put("1")), A, C);
    bench.net.restart(A);
    reportDown(bench.net, B, C);
    bench.run(2_000, bench.all);
    assertTrue(bench.net.leads(B));
    bench.assertCommitted(part, A);
  }

  @Test
  void aServerThatHandedOverCausesNoMessages() {
    var bench = new LeaderlessBench(3, Tuning.DEFAULT);
    bench.send(new PaxosMessage.TransferLeader(SHARD, C), bench.all);
    bench.run(300, bench.all);
    bench.net.delivered.clear();
    reportDown(bench.net, B, C);
    assertEquals(List.of(), bench.net.delivered);
    assertTrue(bench.net.leads(C));
  }

  @Test
  void anIdleShardFailsOverAtOnce() {
    var bench = new LeaderlessBench(3, Tuning.DEFAULT);
    bench
        .net
        .machines
        .values()
        .forEach(machine -> machine.host.idlePolicy = new IdleShards.Policy(1, 500_000));
    bench.run(1_500, bench.all);
    assertTrue(bench.replica(B).isIdle());
    assertElectsWithin(50, bench.net, B, C);
  }

  @Test
  void theLeaderMayDieDuringItsSuccessorsRemoval() {
    for (int steps = 0; steps < 40; steps += 6) {
      var bench = new LeaderlessBench(5, Tuning.DEFAULT);
      bench.net.letters.add(
          new Letter(A, A, new PaxosMessage.ChangeMembers(SHARD, 0, List.of(A, C, D))));
      int last = bench.net.delivered.size() + steps;
      bench.net.lost = _ -> bench.net.delivered.size() > last;
      bench.run(200, bench.all);
      bench.heal();
      assertElectsWithin(3_000, bench.net, B, C, D, E);
    }
  }
}
