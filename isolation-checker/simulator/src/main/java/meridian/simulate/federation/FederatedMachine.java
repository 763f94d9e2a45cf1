package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.federation.node.FederatedNode;
import meridian.federation.node.ServerIdentity;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.testbed.FederatedDisk;
import meridian.model.NodeId;
import meridian.node.DiskSpaceLevel;
import meridian.node.Effects;
import meridian.node.ForwardingNode;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.World;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.records.RecordStore;

/// The machine of a federated server, with a replaceable disk.
final class FederatedMachine implements SimDisk.Stores {
  /// An operator's action, which runs within a step of the node.
  interface Call {
    void run(FederatedNode node, Now now, Effects out);
  }

  /// Wraps the node of each new process.
  interface Wrapper {
    Node wrap(FederatedNode node, Machine.Boot boot);
  }

  private final Machine machine;
  private final SeededRandom journalChance;
  private final List<Call> calls = new ArrayList<>();
  private ServerIdentity identity;
  private FederatedDisk disk = new FederatedDisk();
  private Optional<FederatedNode> started = Optional.empty();

  FederatedMachine(World world, NodeId id, ServerIdentity identity, Wrapper wrapper) {
    SeededRandom clock = world.chance("clock of " + id);
    this.identity = identity;
    this.journalChance = world.chance("journal of " + id);
    this.machine =
        world.add(
            id,
            new SimClock(clock.between(-200, 200), clock.between(-5_000, 5_000)),
            new SimDisk(this),
            boot -> start(boot, wrapper));
  }

  private Node start(Machine.Boot boot, Wrapper wrapper) {
    var node =
        new FederatedNode(
            identity,
            (RecordStore) boot.log(),
            boot.state(),
            CoordinatorLimits.DEFAULT,
            boot.chance());
    started = Optional.of(node);
    return new Operated(wrapper.wrap(node, boot), node, calls);
  }

  private record Operated(Node node, FederatedNode inner, List<Call> calls)
      implements ForwardingNode {
    @Override
    public void step(Input input, Now now, Effects out) {
      node.step(input, now, out);
    }

    @Override
    public void finish(Now now, Effects out) {
      while (!calls.isEmpty()) {
        calls.removeFirst().run(inner, now, out);
      }
      node.finish(now, out);
    }
  }

  NodeId id() {
    return machine.id();
  }

  Machine machine() {
    return machine;
  }

  ServerIdentity identity() {
    return identity;
  }

  /// The running node, if there is one.
  Optional<FederatedNode> node() {
    return machine.isUp() ? started : Optional.empty();
  }

  Collection<FederatedReplica> replicas() {
    return node().map(FederatedNode::replicas).orElse(List.of());
  }

  /// Runs an action in the node's next step, which may follow a restart.
  void call(Call call) {
    calls.add(call);
  }

  FederatedDisk disk() {
    return disk;
  }

  FederatedDisk copyDisk() {
    return new FederatedDisk(disk.records().copy(), disk.state().copy());
  }

  void restartWith(ServerIdentity nextIdentity, FederatedDisk nextDisk) {
    machine.crash();
    identity = nextIdentity;
    disk = nextDisk;
    machine.disk().room(DiskSpaceLevel.ENOUGH);
    machine.boot();
  }

  @Override
  public LogStore openLog() {
    disk.records().losePower();
    // A disk gets its journal at a random start, so that runs cover the migration.
    if (journalChance.flip()) {
      disk.records().useJournal(new WireRecordFormat(), journalChance);
    }
    return disk.openLog();
  }

  @Override
  public void tearLog(List<LogWrite> batch) {
    disk.records().tear(batch);
  }

  @Override
  public StateStore openState() {
    return disk.openState();
  }

  @Override
  public void wipe() {
    disk.wipe();
  }

  @Override
  public void setFull(boolean full) {
    disk.setFull(full);
  }
}
