package meridian.simulate.fixed;

import java.util.List;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.simulate.fault.MessageFaults;
import meridian.simulate.kernel.Fault;
import meridian.simulate.kernel.Nemesis;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.World;

/// Restarts all servers during the first commit on a migration's target shard, and redelivers the
/// commit decision to the next leader. That leader then logs a write to migrated keys before it has
/// applied their copied data, and must not treat the keys as absent (rule H2).
final class MigrationTargetRestarts implements Observer {
  private static final long DOWN_MICROS = 50_000;
  private static final long HOLD_MICROS_MAX = 500_000;

  private record LostDecision(NodeId sender, ParticipantMessage.Decided message) {}

  private final World world;
  private final SimulationPlan plan;
  private final Nemesis nemesis;
  private final MessageFaults messageFaults;
  private final SeededRandom chance;
  private int migrationsSeen;
  private Optional<ShardId> target = Optional.empty();
  private Optional<LostDecision> lost = Optional.empty();

  MigrationTargetRestarts(
      World world, SimulationPlan plan, Nemesis nemesis, MessageFaults messageFaults) {
    this.world = world;
    this.plan = plan;
    this.nemesis = nemesis;
    this.messageFaults = messageFaults;
    this.chance = world.chance("restarts of heirs");
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (!messageFaults.isActive()) {
      return;
    }
    switch (message) {
      case ParticipantMessage.KeysMigrated m when m.map().migrations().count() > migrationsSeen -> {
        migrationsSeen = m.map().migrations().count();
        target = Optional.of(m.shard());
      }
      case ParticipantMessage.Decided m
          when target.equals(Optional.of(m.shard())) && m.decision() instanceof Decision.Commit -> {
        target = Optional.empty();
        lost = Optional.of(new LostDecision(from, m));
        world.after(0, () -> nemesis.begin(new Fault.Standstill(plan.servers(), DOWN_MICROS)));
      }
      case PaxosMessage.Accept m ->
          lost.filter(decision -> decision.message().shard().equals(m.shard()) && hasBarrier(m))
              .ifPresent(decision -> deliverAgain(decision, from));
      default -> {}
    }
  }

  private static boolean hasBarrier(PaxosMessage.Accept m) {
    return m.entries().stream().anyMatch(entry -> entry.command() instanceof Command.Barrier);
  }

  /// Redelivers the lost decision just after the new leader has sent its first log entry. Also
  /// delays the leader's later messages, so that the decision is not chosen at once, and the leader
  /// votes on other transactions before it has applied the decision.
  private void deliverAgain(LostDecision decision, NodeId leader) {
    lost = Optional.empty();
    world.tally().count("fault: early decision for a restarted target");
    Input late = new Input.Deliver(decision.sender(), Timestamp.ZERO, decision.message());
    world.after(
        0,
        () -> {
          messageFaults.hold(List.of(leader), plan.servers(), chance.between(0, HOLD_MICROS_MAX));
          world.machine(leader).arrive(late);
        });
  }
}
