package meridian.control;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.client.MeridianException;
import meridian.directory.Automation;
import meridian.directory.ClusterMap;
import meridian.directory.Events;
import meridian.directory.MapRows;
import meridian.directory.MapText;
import meridian.directory.Planner;
import meridian.directory.Rebuilds;
import meridian.directory.Refused;
import meridian.directory.ReportRows;
import meridian.directory.Reports;
import meridian.directory.SplitPlanner;
import meridian.directory.Watch;
import meridian.directory.Watched;
import meridian.log.Configuration;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.PaxosMessage;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;

/// A node's copy of the cluster's map, and its way to change the map in the directory. Any thread
/// may call. Methods that reach the directory throw a [MeridianException] if it does not answer.
public final class LocalMap {
  private final Host host;
  private final Watch<ClusterMap> directory;
  private final Events events;
  private final FeedSync feeds;
  private volatile Reports measured = Reports.NONE;

  /// The map that the node routes by. Its counter never decreases.
  private volatile ClusterMap map;

  /// The map on disk. It is older than `map` while writes fail.
  private volatile ClusterMap stored;

  /// The last map that a leader of the directory has confirmed. A standalone coordinator may route
  /// by a later one, and must still report what a rebuild has lost of this one.
  private volatile ClusterMap adopted;

  private boolean isStoreFailing;

  /// @param stored the map on disk, or else the first map
  public LocalMap(Host host, ClusterMap stored) {
    this.host = host;
    this.map = stored;
    this.stored = stored;
    this.adopted = stored;
    this.directory =
        new Watch<>(
            MapRows.CHANGES,
            Rebuilds.raisingCounters(new MapRows(this::first)),
            host::directory,
            host::monotonicNanos);
    this.events = new Events(host.self().orElse(NodeId.NONE), host::directory);
    this.feeds = new FeedSync(host, this);
  }

  public FeedSync feeds() {
    return feeds;
  }

  /// Gives the stored map to a node that has just started.
  public synchronized void begin() {
    if (map.changes() > 0) {
      host.follow(map);
    }
  }

  private ClusterMap first() {
    ClusterMap first = host.firstMap();
    return host.isInUse(Feature.AUTOMATION) ? first.with(Automation.USUAL) : first;
  }

  /// The map as this node knows it.
  public ClusterMap map() {
    return map.changes() == 0 ? first() : map;
  }

  /// The servers of the map, this one, and those that are connected to it. A new server may get
  /// replicas before any map here lists it (rule N15).
  public List<NodeId> servers() {
    ClusterMap known = map();
    return Stream.of(known.nodes().keySet().stream(), host.self().stream(), unlisted(known))
        .flatMap(servers -> servers)
        .distinct()
        .toList();
  }

  /// See [ClusterMap#serverOf]. Cheap enough for every message.
  public NodeId serverOf(NodeId node) {
    return map.serverOf(node);
  }

  /// The running servers that a map lacks.
  Stream<NodeId> unlisted(ClusterMap read) {
    return host.roundTripMicros().keySet().stream()
        .filter(server -> host.isUp(server) && read.node(server).isEmpty());
  }

  /// Whether this is a server that its stored map lists (rule N18).
  public boolean listsSelf() {
    return host.self().flatMap(stored::node).isPresent();
  }

  /// The map that this node would start with after a crash.
  public ClusterMap stored() {
    return stored;
  }

  /// Whether the map may have changed since the cluster began.
  boolean isInDirectory() {
    return host.isInUse(Feature.CONFIGURATIONS) || host.isInUse(Feature.MIGRATIONS);
  }

  /// Whether servers keep their reports in the directory. All servers must be able to write there.
  /// Every release with procedures can, since it stores them there.
  boolean sharesReports() {
    return isInDirectory() || host.isInUse(Feature.PROCEDURES);
  }

  /// Reads the map from the directory.
  void refresh() throws Refused {
    store();
    ClusterMap now = look();
    if (rebuiltHere(now).isPresent()) {
      change(recovered -> recovered);
    } else {
      adopt(now);
    }
  }

  /// A node that the directory's leader does not dial may lack that leader's address, and must then
  /// learn it from another replica (rule N18).
  private ClusterMap look() {
    try {
      return directory.look();
    } catch (MeridianException noLeader) {
      if (!isDialled()) {
        ClusterMap recent = directory.peek();
        // A server first gives a rebuilt directory what that has lost (rule N9).
        if (host.self().isEmpty() || Rebuilds.generation(recent) == Rebuilds.generation(map)) {
          take(recent);
        }
      }
      throw noLeader;
    }
  }

  /// Whether this is a server that listens where its map says. A founder's address is fixed.
  private boolean isDialled() {
    return host.self()
        .map(this::serverOf)
        .flatMap(map()::node)
        .filter(own -> own.disk() == 0 || host.address().stream().allMatch(own.address()::equals))
        .isPresent();
  }

  /// Changes the map, and returns the result.
  ///
  /// @throws Refused if the change is not possible; then nothing has changed
  public ClusterMap change(Watched.Change<ClusterMap, Refused> change) throws Refused {
    ClusterMap known = map;
    ClusterMap changed = directory.change(before -> change.apply(recovered(before, known)));
    try {
      return adopt(changed);
    } catch (Refused | MeridianException notYet) {
      return changed; // It has committed, and a later refresh adopts it (rule C12).
    }
  }

  /// Changes the map, and records the migration that this plans.
  public ClusterMap cut(String why, Watched.Change<ClusterMap, Refused> change) throws Refused {
    Optional<Migrations.Plan> known = plan(map);
    ClusterMap after = change(feeds.guard(before -> planned(before, change.apply(before))));
    plan(after)
        .filter(plan -> !known.equals(Optional.of(plan)))
        .ifPresent(plan -> note(why + ": " + MapText.migration(plan)));
    return after;
  }

  private static Optional<Migrations.Plan> plan(ClusterMap map) {
    return map.cuts().migrations().plan();
  }

  /// Checks the plan that a change has made, if any, and sets the terms of its withdrawal.
  private ClusterMap planned(ClusterMap before, ClusterMap after) throws Refused {
    if (after.cuts().migrations().stage() == before.cuts().migrations().stage()) {
      return after;
    }
    List<String> awaited = Rebuilds.awaited(before);
    if (!awaited.isEmpty()) {
      throw Refused.temporary(
          "the rebuilt directory has not heard from %s, which may know of a split that it has lost:"
                  .formatted(String.join(" ", awaited))
              + " rebuild each shard, and start, upgrade or retire each server");
    }
    ClusterMap next = host.isInUse(Feature.WITHDRAWALS) ? SplitPlanner.withdrawable(after) : after;
    return host.isInUse(Feature.MERGE_WITHDRAWALS) ? SplitPlanner.withdrawableMerge(next) : next;
  }

  /// The configuration of this server's replica of the directory, if a map lacks its rebuild.
  private Optional<LocalReplica> rebuiltHere(ClusterMap read) {
    return host.replicas().stream()
        .filter(replica -> replica.shard().equals(ShardId.DIRECTORY) && replica.isSettled())
        .filter(
            replica ->
                Rebuilds.generation(replica.configuration().number()) > Rebuilds.generation(read))
        .findFirst();
  }

  /// Whether this node knows of a rebuild of the directory that a map does not show. The directory
  /// serves before its leader's server has recorded the rebuild, and awaits no server until then.
  boolean lacksRebuild(ClusterMap read) {
    Stream<Configuration> own =
        host.replicas().stream()
            .filter(replica -> replica.shard().equals(ShardId.DIRECTORY))
            .map(LocalReplica::configuration)
            .filter(Configuration::isRebuilt);
    return Stream.concat(own, host.census().directoryRebuilds().announced().stream())
        .anyMatch(rebuilt -> Rebuilds.generation(rebuilt.number()) > Rebuilds.generation(read));
  }

  /// A map from the directory with what a rebuild made it lose (rule N9).
  ///
  /// @param known this node's map from before the read
  private ClusterMap recovered(ClusterMap read, ClusterMap known) throws Refused {
    ClusterMap begun =
        rebuiltHere(read)
            .map(replica -> Rebuilds.begun(read, replica.configuration(), host::isUp))
            .orElse(read);
    if (lacksRebuild(begun)) {
      throw Refused.temporary(
          "the directory has not recorded its rebuild yet: repeat this command in a few seconds");
    }
    if (Rebuilds.generation(begun) > Rebuilds.generation(known)) {
      return host.self().isPresent()
          ? Rebuilds.awaitingAbsent(Rebuilds.merged(begun, known), known, host::isUp)
          : Rebuilds.mergedFromCoordinator(begun, known);
    }
    if (read.changes() < known.changes()) {
      throw Refused.temporary(
          "the directory has an older map than this node: wait for its rebuild");
    }
    return begun;
  }

  /// Takes a map from the directory, which first gets what only this node remembers.
  private ClusterMap adopt(ClusterMap read) throws Refused {
    ClusterMap known = host.self().isPresent() ? map : adopted;
    boolean isNewGeneration = Rebuilds.generation(read) > Rebuilds.generation(known);
    ClusterMap now = isNewGeneration ? directory.change(before -> recovered(before, known)) : read;
    take(now);
    adopted = now;
    return now;
  }

  private synchronized void take(ClusterMap now) {
    if (now.changes() > map.changes()) {
      map = now;
      host.follow(now);
      store();
    }
  }

  /// A failed write is repeated at each refresh. The node goes by the new map meanwhile.
  private synchronized void store() {
    if (stored.changes() == map.changes()) {
      return;
    }
    try {
      host.store(map);
      stored = map;
      isStoreFailing = false;
    } catch (StoreUnusable failure) {
      host.log(isStoreFailing ? Level.DEBUG : Level.WARNING, String.valueOf(failure.getMessage()));
      isStoreFailing = true;
    }
  }

  /// Makes the cluster use a feature, and with it changes of members.
  ///
  /// @throws Refused if a server does not support them, or a shard cannot start
  public void use(Feature feature) throws Refused {
    if (!host.isInUse(Feature.CONFIGURATIONS)) {
      new FirstChange(host, this).checkShardsHaveStarted();
    }
    // The later one first: if that is refused, nothing has changed.
    for (Feature each : List.of(feature, Feature.CONFIGURATIONS)) {
      if (!host.isInUse(each)) {
        host.begin(each);
      }
    }
  }

  /// Tells a group to change its members; to be repeated until the map shows it.
  public void order(Planner.Order order) {
    host.tellAll(new PaxosMessage.ChangeMembers(order.shard(), order.present(), order.members()));
  }

  void measured(Reports own) {
    measured = own;
  }

  /// What all servers have measured; only this server's part if the directory does not answer.
  public Reports reports() {
    try {
      return sharesReports()
          ? ReportRows.read(host.directory(), host::isUp).and(measured)
          : measured;
    } catch (MeridianException unreachable) {
      return measured;
    }
  }

  /// Writes a line to the log and, if the directory answers, to the cluster's events.
  public void note(String what) {
    host.log(Level.INFO, MapText.readable(what));
    try {
      events.note(host.wallTime(), what);
    } catch (MeridianException unreachable) {
      host.log(Level.DEBUG, "the directory does not answer: " + unreachable.getMessage());
    }
  }

  /// The cluster's latest events, the newest first.
  public List<Events.Event> events(int most) {
    return events.last(most);
  }
}
