package meridian.simulate.fixed;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.commit.ParticipantMessage;
import meridian.model.BatchedProgram;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.simulate.fault.MessageFaults;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.World;
import meridian.txn.ClientMessage;

/// Makes a client fail over to a coordinator that has missed a split, while the client's program is
/// in an undecided batch. The program must not run twice or in only one shard (rule Q6).
///
/// This class only breaks streams and delays messages, and leaves it to the client to resend the
/// program. If it injected a copy instead, the client would take a refusal of that copy as the
/// answer to its only request, and report an abort although the program may commit (rule C6).
final class StaleMapFailovers implements Observer {
  private static final long SECONDS = 1_000_000;
  private static final int FAILOVER_PERCENT = 50;

  private final World world;
  private final SimulationPlan plan;
  private final MessageFaults messageFaults;
  private final FixedCluster cluster;
  private final SeededRandom chance;

  /// The client of each program that has not failed over yet.
  private final SortedMap<TxnId, NodeId> clients = new TreeMap<>();

  private int migrationsSeen;

  StaleMapFailovers(FixedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.plan = cluster.plan();
    this.messageFaults = cluster.messageFaults();
    this.chance = world.chance("failovers");
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (!messageFaults.isActive()) {
      return;
    }
    switch (message) {
      case ClientMessage.Execute m -> clients.put(m.txn(), from);
      case ParticipantMessage.CopyKeys m -> hideMigration(m.migrations());
      case ParticipantMessage.PrepareTxn m -> m.part().programs().forEach(p -> aimAt(p, from));
      default -> {}
    }
  }

  /// Makes a coordinator miss the end of a split or merge that has just begun.
  private void hideMigration(int migrationsBefore) {
    if (migrationsBefore >= migrationsSeen) {
      migrationsSeen = migrationsBefore + 1;
      messageFaults.withholdMapsAtLeast(
          chance.pick(plan.coordinators()), chance.between(0, 8 * SECONDS));
    }
  }

  private void aimAt(BatchedProgram program, NodeId sender) {
    Optional<NodeId> client = Optional.ofNullable(clients.remove(program.txn()));
    List<NodeId> stale =
        plan.coordinators().stream().filter(node -> lacksShard(node, program)).toList();
    if (client.isPresent() && !stale.isEmpty() && chance.percent(FAILOVER_PERCENT)) {
      failOver(client.get(), chance.pick(stale), sender);
    }
  }

  private boolean lacksShard(NodeId coordinator, BatchedProgram program) {
    return cluster
        .process(coordinator)
        .map(node -> node.router().map().shards().stream().map(ShardMap.Shard::id).toList())
        .filter(owners -> !owners.containsAll(program.participants()))
        .isPresent();
  }

  private void failOver(NodeId client, NodeId target, NodeId sender) {
    world.tally().count("fault: failover to a stale map");
    long micros = chance.between(0, 2 * SECONDS);
    List<NodeId> others =
        plan.coordinators().stream().filter(node -> !node.equals(target)).toList();
    others.forEach(other -> messageFaults.breakStream(client, other));
    messageFaults.hold(others, List.of(client), micros);
    messageFaults.withholdMapsAtLeast(target, micros);
    // Delay the votes to the first coordinator, so that the batch stays undecided.
    messageFaults.hold(plan.servers(), List.of(sender), micros);
  }
}
