package meridian.shard;

import static meridian.shard.TransferBench.A;
import static meridian.shard.TransferBench.B;
import static meridian.shard.TransferBench.C;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import meridian.commit.LeaderlessMessage;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

/// The grace time at the start of a leaderless period (rule O15).
class PeriodGraceTest {
  private int keys;

  @Test
  void aCoordinatorThatOnlyAsksTheLeaderEndsThePeriodAfterTheGraceTime() {
    var bench = LeaderlessBench.inPeriod(3);
    askLeader(bench, 50, bench.all);
    bench.run(2_500, bench.all);
    assertFalse(bench.isInPeriod(A));
  }

  @Test
  void aNewLeaderEndsThePeriodOfABusyShard() {
    var bench = LeaderlessBench.inPeriod(3);
    bench.elect(B, C);
    askLeader(bench, 50, B, C, A);
    bench.run(2_500, bench.all);
    assertFalse(bench.isInPeriod(B));
  }

  @Test
  void aFewClaimsAtANewLeaderDoNotEndThePeriod() {
    var bench = LeaderlessBench.inPeriod(3);
    bench.elect(B, C);
    askLeader(bench, 6, B, C, A);
    bench.run(10_000, bench.all);
    assertTrue(bench.isInPeriod(B));
  }

  @Test
  void aNewLeaderContinuesTheGraceTime() {
    var bench = LeaderlessBench.inPeriod(3);
    bench.elect(B, C);
    askLeader(bench, 10, B, C, A);
    bench.run(10_000, bench.all);
    assertTrue(bench.isInPeriod(B));
  }

  /// The refusal of the first proposal sends the coordinator to the leader for half a second,
  /// although its second proposal was already in flight and succeeds.
  @Test
  void proposalsOnBothSidesOfTheStartDoNotEndThePeriod() {
    var bench = new LeaderlessBench(3, Tuning.DEFAULT);
    bench.setPolicy(true);
    bench.propose(freshWrite(bench), bench.all);
    assertFalse(bench.delivered(LeaderlessMessage.ProposalRefused.class).getFirst().isLeaderless());
    bench.run(500, bench.all);
    bench.prove(freshWrite(bench), bench.all);
    askLeader(bench, 8, bench.all);
    bench.run(10_000, bench.all);
    assertTrue(bench.isInPeriod(A));
  }

  @Test
  void claimsJustBeforeThePolicyIsRemovedDoNotDelayItsReturn() {
    var bench = LeaderlessBench.inPeriod(3);
    bench.run(2_000, bench.all);
    askLeader(bench, 10, bench.all);
    bench.setPolicy(false);
    bench.run(2_500, bench.all);
    assertFalse(bench.isInPeriod(A));

    bench.setPolicy(true);
    bench.run(500, bench.all);

    assertTrue(bench.isInPeriod(A));
  }

  private void askLeader(LeaderlessBench bench, int times, NodeId... nodes) {
    for (int i = 0; i < times; i++) {
      bench.prepare(freshWrite(bench), nodes);
      bench.run(50, nodes);
    }
  }

  private TxnPart freshWrite(LeaderlessBench bench) {
    return bench.write(new Write.Put(Key.utf8("fresh" + keys++), Value.EMPTY));
  }
}
