package meridian.control;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import meridian.directory.ClusterMap;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.State;
import meridian.directory.Cutter;
import meridian.directory.Planner;
import meridian.directory.Rebuilds;
import meridian.directory.Refused;
import meridian.directory.Reports;
import meridian.directory.Watched;
import meridian.log.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.storage.Feature;

/// The commands by which servers join, move their replicas, and leave. Each may wait for the
/// directory, and throws a [meridian.client.MeridianException] if that does not answer.
public final class Admin {
  /// How long a command waits for other servers. They dial a new server once per second.
  private static final Duration WAIT = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(50);

  /// Long enough for every server to read the map, and then to report its copies.
  private static final Duration REPORTED = Duration.ofMillis(2_500);

  /// A configuration in which the survivors of a shard go on.
  ///
  /// @param lost the members that must never start with their disks again
  public record Rebuild(ClusterMap.Shard shard, List<NodeId> lost) {}

  private final Host host;
  private final LocalMap local;

  public Admin(Host host, LocalMap local) {
    this.host = host;
    this.local = local;
  }

  /// Plans by this node's map. It first waits for servers that have just joined.
  public Planner planner() throws Refused {
    await(
        () ->
            local.map().nodes().values().stream()
                .filter(node -> node.state() == State.IN && !host.isUp(node.id()))
                .allMatch(node -> local.map().replicasOf(node.id()) > 0));
    return new Planner(local.map(), host::isUp, local.reports());
  }

  /// Plans splits and merges by a map.
  public Cutter cutter(ClusterMap map) {
    return new Cutter(map, new Planner(map, host::isUp, local.reports()));
  }

  /// Asks the ceding shard to withdraw the split that is under way.
  ///
  /// @param isDry whether only to check that this is possible
  /// @return the map before the request
  public ClusterMap cancelSplit(boolean isDry) throws Refused {
    local.refresh();
    ClusterMap known = local.map();
    var _ = Cutter.cancelled(known);
    if (!isDry) {
      long stage = known.cuts().cessions().stage();
      // The next plan is not the one that the operator has seen.
      local.change(map -> map.cuts().cessions().stage() == stage ? Cutter.cancelled(map) : map);
      local.note("an operator wants the split cancelled");
    }
    return known;
  }

  private void await(BooleanSupplier isDone) throws Refused {
    long due = host.monotonicNanos() + WAIT.toNanos();
    while (!isDone.getAsBoolean() && host.monotonicNanos() - due < 0) {
      host.sleep(POLL);
    }
  }

  /// Adds the server with a disk to the map.
  ///
  /// @param joining the change that gives it a number
  public Node join(long disk, Watched.Change<ClusterMap, Refused> joining) throws Refused {
    local.use(Feature.CONFIGURATIONS);
    // A rebuilt directory may have lost numbers that are in use.
    await(() -> Rebuilds.awaitedServers(local.map()).stream().noneMatch(host::isUp));
    Node node = local.change(joining).ofDisk(disk).orElseThrow();
    local.note("%s joins in %s at %s".formatted(node.id(), node.region(), node.address()));
    return node;
  }

  /// Tells a group to change its members; to be repeated until the map shows it.
  ///
  /// @param isFirst whether this is not a repetition
  public void order(Planner.Order order, boolean isFirst) throws Refused {
    local.use(Feature.CONFIGURATIONS);
    if (local.map().shard(order.shard()).isPresent()) {
      new Planner(local.map(), host::isUp).checkNewMembers(order);
    }
    local.order(order);
    if (isFirst) {
      local.note("an operator wants " + order.shard() + " on " + order.members());
    }
  }

  /// Drains a server, undoes a drain, or retires a server.
  ///
  /// @return the result, for people
  public String set(NodeId id, State state) throws Refused {
    local.use(Feature.CONFIGURATIONS);
    String result = id + " is " + state.name().toLowerCase(Locale.ROOT);
    if (state == State.RETIRED && host.self().filter(id::equals).isPresent()) {
      // A retired server cannot reach the directory any more.
      local.note("an operator wants " + id + " retired");
      retire(id);
      return result;
    }
    if (state == State.RETIRED) {
      retire(id);
    } else {
      local.change(map -> in(state, id, map));
    }
    local.note(result);
    return result;
  }

  /// Only the leader of a shard knows of a copy that has just begun. So a running server is first
  /// closed to new orders, and retired once the leaders have had time to report (rule N7).
  private void retire(NodeId id) throws Refused {
    local.refresh();
    State before = known(id, local.map()).state();
    if (before == State.RETIRED || !host.isUp(id)) {
      setIfEmpty(id, State.RETIRED);
      return;
    }
    setIfEmpty(id, State.DRAINING);
    host.sleep(REPORTED);
    try {
      setIfEmpty(id, State.RETIRED);
    } catch (Refused hasReplica) {
      local.change(map -> in(before, id, map));
      throw hasReplica;
    }
  }

  private void setIfEmpty(NodeId id, State state) throws Refused {
    Reports reports = local.reports();
    local.change(
        map -> {
          var complaint = new Planner(map, host::isUp, reports).complaintAboutRetiring(id);
          if (complaint.isPresent()) {
            throw new Refused(complaint.get());
          }
          return in(state, id, map);
        });
  }

  private static ClusterMap in(State state, NodeId id, ClusterMap map) throws Refused {
    Node node = known(id, map);
    if (node.state() == State.RETIRED && state != State.RETIRED) {
      throw new Refused(
          "%s is retired, which is final: start a new server with --join".formatted(id));
    }
    return map.with(node.in(state));
  }

  private static Node known(NodeId id, ClusterMap map) throws Refused {
    return map.node(id)
        .orElseThrow(
            () -> new Refused("there is no %s: `meridian admin nodes` lists them".formatted(id)));
  }

  /// What `rebuild` would do. It needs no directory, which may be the shard to rebuild.
  public Rebuild planRebuild(ShardId id) throws Refused {
    return planRebuild(id, local.map());
  }

  private Rebuild planRebuild(ShardId id, ClusterMap read) throws Refused {
    ClusterMap map = withOwnReplicas(read);
    Configuration next = new Planner(map, host::isUp).rebuild(id);
    if (!id.equals(ShardId.DIRECTORY)
        && map.directory().stream().filter(host::isUp).count()
            < Configuration.majority(map.directory())) {
      throw new Refused("the directory has lost its majority, too: rebuild s0 first");
    }
    return new Rebuild(
        map.with(id, next).shard(id).orElseThrow(),
        map.shard(id).orElseThrow().members().stream().filter(any -> !next.isMember(any)).toList());
  }

  /// A replica on this server may know of a rebuild that the map does not show yet.
  private ClusterMap withOwnReplicas(ClusterMap read) {
    ClusterMap map = read;
    for (LocalReplica replica : host.replicas()) {
      if (replica.configuration().before().isEmpty()) {
        map = map.with(replica.shard(), replica.configuration());
      }
    }
    return map;
  }

  /// Makes the survivors of a shard go on without a majority (rule N9). The directory records that
  /// first, so that two rebuilds cannot give one number to different members.
  public Rebuild rebuild(ShardId id) throws Refused {
    Rebuild planned = planRebuild(id);
    host.force(Feature.CONFIGURATIONS);
    ClusterMap.Shard next =
        id.equals(ShardId.DIRECTORY)
            ? planned.shard()
            : local.change(map -> rebuilt(id, map)).shard(id).orElseThrow();
    host.tellAll(MapSync.announcement(next));
    return new Rebuild(next, planned.lost());
  }

  private ClusterMap rebuilt(ShardId id, ClusterMap map) throws Refused {
    ClusterMap.Shard next = planRebuild(id, map).shard();
    return map.with(id, new Configuration(next.configuration(), next.members(), List.of()));
  }
}
