package meridian.simulate.workload;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.simulate.cluster.SimProcess;
import meridian.simulate.fault.StreamLost;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.World;

/// The running client processes of a simulation. It tells them when a coordinator crashes, and the
/// history when one of them does.
public final class SimClients implements Observer {
  private final World world;
  private final SimClient.SharedContext context;
  private final Predicate<NodeId> breaksStreams;
  private final SortedMap<NodeId, SimClient> running = new TreeMap<>();
  private boolean demandsCeilings;

  /// @param breaksStreams whether clients notice the crash of a machine
  public SimClients(World world, SimClient.SharedContext context, Predicate<NodeId> breaksStreams) {
    this.world = world;
    this.context = context;
    this.breaksStreams = breaksStreams;
    world.observe(this);
  }

  /// Gives a [CeilingProbe] to each client that starts from now on.
  public void demandCeilings() {
    demandsCeilings = true;
  }

  /// Starts the process of a client's machine.
  ///
  /// @param runsErrands whether it sets the workloads up, and makes their last reads
  public SimClient start(
      Machine.Boot boot, List<NodeId> coordinators, Workload workload, boolean runsErrands) {
    var client =
        new SimClient(
            SimProcess.sessionName(boot),
            coordinators,
            workload,
            context,
            boot.chance(),
            runsErrands);
    if (demandsCeilings) {
      client.add(
          new CeilingProbe(
              client.session(),
              context.promises(),
              world.tally(),
              boot.chance().split("ceilings")));
    }
    running.put(boot.id(), client);
    return client;
  }

  public WorkloadPhases phases() {
    return context.stage();
  }

  public List<NodeId> machines() {
    return List.copyOf(running.keySet());
  }

  /// Returns the commits of a machine's current process.
  public long commits(NodeId machine) {
    return Optional.ofNullable(running.get(machine)).map(SimClient::commits).orElse(0L);
  }

  /// Describes a client that is not idle, if there is one.
  public Optional<String> waiting() {
    return running.entrySet().stream()
        .filter(client -> !client.getValue().isIdle())
        .findFirst()
        .map(client -> client.getKey() + " still waits for an answer");
  }

  /// Releases the threads and connections of SQL clients.
  public void close() {
    running.values().forEach(SimClient::abandon);
  }

  @Override
  public void crashed(NodeId machine) {
    Optional.ofNullable(running.remove(machine)).ifPresent(SimClient::abandon);
    if (breaksStreams.test(machine)) {
      Input lost = new Input.Deliver(machine, Timestamp.ZERO, new StreamLost());
      running.keySet().forEach(client -> world.machine(client).arrive(lost));
    }
  }
}
