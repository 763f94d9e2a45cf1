package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.proxy.RequestProxy;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Value;
import meridian.node.Node;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.federation.byzantine.SharedKeys;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.World;
import meridian.simulate.oracle.WatchOracle;
import meridian.simulate.workload.RecordingTransaction;
import meridian.simulate.workload.SimClient;
import meridian.simulate.workload.SimClients;
import meridian.simulate.workload.SimWatcher;
import meridian.simulate.workload.Workload;

/// The clients of the honest members. Each connects only to its own member's servers.
final class FederatedClients {
  private static final long FIRST_ID = 80_000;

  private final World world;
  private final FederatedPlan plan;
  private final WatchOracle watches;
  private final Workload workload;
  private final Workload register = new HotRegisterWorkload();
  private final SimClients running;
  private final List<NodeId> ids = new ArrayList<>();

  /// The writes that must still commit to show liveness.
  private final List<Probe> probes = new ArrayList<>();

  private boolean runsWorkload = true;

  FederatedClients(
      FederatedCluster cluster,
      Workload workload,
      WatchOracle watches,
      SimClient.SharedContext context) {
    this.plan = cluster.plan();
    this.watches = watches;
    this.world = cluster.world();
    this.workload = workload;
    this.running = new SimClients(world, context, _ -> true);
    running.demandCeilings();
    List<Member> members =
        cluster.plan().first().members().stream()
            .filter(member -> cluster.plan().isHonest(member.number()))
            .toList();
    for (int i = 0; i <= members.size(); i++) {
      Member member = members.get(i % members.size());
      ids.add(new NodeId(FIRST_ID + (long) i * FederatedPlan.MACHINE_STRIDE + member.number()));
      world.add(
          ids.getLast(),
          new SimClock(0, 0),
          new SimDisk(new SimStores(false)),
          boot -> start(member, boot));
    }
  }

  private Node start(Member member, Machine.Boot boot) {
    List<NodeId> servers = member.servers().stream().map(Server::id).toList();
    var payments =
        new PaymentWorkload(
            member.name(),
            plan.first().storesRequestResults()
                ? OptionalInt.of(member.organization())
                : OptionalInt.empty());
    SimClient client =
        running.start(
            boot, servers, new Mix(boot.id(), payments), boot.id().equals(ids.getFirst()));
    SeededRandom watching = boot.chance().split("watcher");
    if (watching.flip()) {
      ShardMap map = RequestProxy.layout(plan.first(), member).map();
      client.add(new SimWatcher(client.session(), watches, () -> map, world.tally(), watching));
    }
    return client;
  }

  List<NodeId> ids() {
    return ids;
  }

  /// Stops the workload. Clients then only run liveness probes, which keeps a slow recovery cheap
  /// to simulate.
  void endWorkload() {
    runsWorkload = false;
  }

  /// Adds the liveness probes: each client must commit on all shards, and one client on the key
  /// that Byzantine coordinators keep locking.
  void probe() {
    probes.add(new Probe(ids.getLast(), List.of(SharedKeys.CONTESTED)));
    for (NodeId id : ids) {
      probes.add(
          new Probe(
              id,
              Stream.of("a", "l", "z").map(letter -> Key.utf8(letter + "/probe/" + id)).toList()));
    }
  }

  Optional<String> unansweredProbe() {
    return probes.stream()
        .findFirst()
        .map(
            probe ->
                "member " + FederatedPlan.memberOf(probe.client) + " cannot write " + probe.keys);
  }

  Optional<String> waiting() {
    return running.waiting();
  }

  private final class Probe implements Workload.Script {
    private final NodeId client;
    private final List<Key> keys;

    Probe(NodeId client, List<Key> keys) {
      this.client = client;
      this.keys = keys;
    }

    @Override
    public void run(RecordingTransaction tx) {
      keys.forEach(key -> tx.putUnrecorded(key, Value.number(0)));
      tx.commit();
    }

    @Override
    public Isolation weakest() {
      return Isolation.SERIALIZABLE;
    }

    @Override
    public void committed() {
      probes.remove(this);
    }
  }

  private final class Mix implements Workload {
    private final NodeId client;
    private final PaymentWorkload payments;

    Mix(NodeId client, PaymentWorkload payments) {
      this.client = client;
      this.payments = payments;
    }

    @Override
    public String name() {
      return workload.name();
    }

    @Override
    public boolean hasNext() {
      return runsWorkload || Loops.any(probes, probe -> probe.client.equals(client));
    }

    @Override
    public Script next(SeededRandom chance) {
      for (Probe probe : probes) {
        if (probe.client.equals(client)) {
          return probe;
        }
      }
      return (chance.percent(15) ? payments : chance.percent(35) ? register : workload)
          .next(chance);
    }
  }
}
