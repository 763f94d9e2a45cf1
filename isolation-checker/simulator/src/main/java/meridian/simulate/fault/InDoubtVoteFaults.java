package meridian.simulate.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import meridian.model.NodeId;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.World;

/// Injects faults that leave a leaderless vote in doubt, which random faults rarely do. It lets a
/// bare majority of replicas accept the vote, and then delays all messages from f of them,
/// including the proposer, where f is the number of failures that the group tolerates. With five
/// replicas, the leader cannot tell from the other three whether the vote had a majority. It must
/// keep the vote, since the transaction may have committed (rule O8).
final class InDoubtVoteFaults {
  private static final long SECONDS = 1_000_000;

  private final World world;
  private final FaultTargets plan;
  private final MessageFaults messageFaults;
  private final SeededRandom chance;
  private final boolean isEnabled;

  /// The servers whose messages will be delayed, with the proposer first. The delay begins when
  /// that proposer next collects a majority for a leaderless vote.
  private List<NodeId> minority = List.of();

  private long untilMicros;

  InDoubtVoteFaults(World world, FaultTargets plan, MessageFaults messageFaults) {
    this.world = world;
    this.plan = plan;
    this.messageFaults = messageFaults;
    this.chance = world.chance("hidden proofs");
    this.isEnabled = plan.has(DisruptionKind.AIMED_FAULTS) && chance.flip();
  }

  void proven(NodeId proposer) {
    long leftMicros = untilMicros - world.nowMicros();
    if (leftMicros > 0 && minority.indexOf(proposer) == 0) {
      world.tally().count("fault: hidden proof");
      messageFaults.hold(minority, plan.servers(), leftMicros);
      minority = List.of();
    } else if (isEnabled
        && leftMicros < -(plan.isSwarm() ? 1 : 15) * SECONDS
        && plan.servers().size() >= 3) {
      narrow(proposer);
    }
  }

  private void narrow(NodeId proposer) {
    List<NodeId> servers = new ArrayList<>(plan.servers());
    servers.remove(proposer);
    Collections.shuffle(servers, chance);
    servers.addFirst(proposer);
    int faults = servers.size() >= 5 ? 2 : 1;
    long micros = chance.between(2 * SECONDS, 5 * SECONDS);
    minority = servers.subList(0, faults);
    untilMicros = world.nowMicros() + micros;
    messageFaults.hold(List.of(proposer), servers.reversed().subList(0, faults), micros);
  }
}
