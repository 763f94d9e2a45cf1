package meridian.control;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.client.MeridianException;
import meridian.directory.Automation;
import meridian.directory.CachedDirectoryValue;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterEventLog;
import meridian.directory.ClusterMap;
import meridian.directory.ClusterMeasurements;
import meridian.directory.MapRecovery;
import meridian.directory.MapRows;
import meridian.directory.MapText;
import meridian.directory.PolledDirectoryValue;
import meridian.directory.RecoveryState;
import meridian.directory.ReplicaPlanner;
import meridian.directory.ReportRows;
import meridian.directory.SplitPlanner;
import meridian.entry.Configuration;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.PaxosMessage;
import meridian.storage.Feature;
import meridian.storage.StoreUnusable;

/// A node's cached copy of the cluster map, through which it also updates the map in the directory.
/// Thread-safe. Methods that access the directory throw a [MeridianException] if it does not
/// answer.
public final class LocalClusterMap {
  private final ControlPlaneHost host;
  private final CachedDirectoryValue<ClusterMap> directory;
  private final ClusterEventLog events;
  private final FeedSync feeds;
  private volatile ClusterMeasurements measured = ClusterMeasurements.NONE;

  /// The map that the node routes by. Its change counter never decreases.
  private volatile ClusterMap map;

  /// The map on disk. It is older than `map` while writes fail.
  private volatile ClusterMap stored;

  /// The last map read from a directory leader. `map` can be newer, since it may also come from a
  /// follower. After a directory rebuild, a standalone coordinator uses this field, not `map`, to
  /// detect the rebuild and to restore the entries that the directory has lost.
  private volatile ClusterMap adopted;

  private boolean isStoreFailing;

  /// @param stored the map on disk, or the cluster's initial map if none is stored
  public LocalClusterMap(ControlPlaneHost host, ClusterMap stored) {
    this.host = host;
    this.map = stored;
    this.stored = stored;
    this.adopted = stored;
    this.directory =
        new CachedDirectoryValue<>(
            MapRows.CHANGES,
            MapRecovery.raisingCounters(
                new MapRows(this::first, () -> host.isInUse(Feature.MAP_PAGES))),
            host::directory,
            host::monotonicNanos);
    this.events = new ClusterEventLog(host.self().orElse(NodeId.NONE), host::directory);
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
    return host.isInUse(Feature.AUTOMATION) ? first.with(Automation.DEFAULT) : first;
  }

  /// The map as this node knows it.
  public ClusterMap map() {
    return map.changes() == 0 ? first() : map;
  }

  /// Like [#map], but an initial map lacks its default automation. Adding that copies the map,
  /// which is too slow for every request.
  public ClusterMap routingMap() {
    return map;
  }

  /// Returns the servers in the map, this server, and all connected servers. A new server may get
  /// replicas before the local map lists it, and a census must not miss those (rule N15).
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

  /// Whether the map on disk lists this server. Until it does, the server refuses to host a
  /// directory replica. This ensures that of any two directory members, at least one has stored the
  /// other's address, so that they can connect and elect a leader (rule N18).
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

  /// Reads the map from the directory.
  void refresh() throws ChangeRefusedException {
    store();
    ClusterMap now = readFromDirectory();
    if (rebuiltHere(now).isPresent()) {
      change(recovered -> recovered);
    } else {
      adopt(now);
    }
  }

  /// Reads the map from the directory's leader. A standalone coordinator may lack the leader's
  /// address, and is never dialled. It therefore updates its map from any replica before it
  /// rethrows a failure (rule N18).
  private ClusterMap readFromDirectory() {
    try {
      return directory.refresh();
    } catch (MeridianException noLeader) {
      if (host.self().isEmpty()) {
        take(directory.peek());
      }
      throw noLeader;
    }
  }

  /// Changes the map, and returns the result.
  ///
  /// @throws ChangeRefusedException if the change is not possible; then nothing has changed
  public ClusterMap change(PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> change)
      throws ChangeRefusedException {
    ClusterMap known = map;
    ClusterMap changed = directory.change(before -> change.apply(recovered(before, known)));
    try {
      return adopt(changed);
    } catch (ChangeRefusedException | MeridianException notYet) {
      return changed; // Committed, so do not report a failure (rule C12).
      // A later refresh adopts the changed map.
    }
  }

  /// Changes the map, and records an event for any migration that the change plans.
  public ClusterMap planMigration(
      String why, PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> change)
      throws ChangeRefusedException {
    Optional<Migrations.Plan> known = plan(map);
    ClusterMap after =
        change(
            feeds.guard(before -> RecoveryState.inherited(planned(before, change.apply(before)))));
    plan(after)
        .filter(plan -> !known.equals(Optional.of(plan)))
        .ifPresent(plan -> recordEvent(why + ": " + MapText.migration(plan)));
    return after;
  }

  private static Optional<Migrations.Plan> plan(ClusterMap map) {
    return map.cuts().migrations().plan();
  }

  /// Validates a newly planned migration, if any, and marks it as withdrawable if the cluster
  /// supports that.
  private ClusterMap planned(ClusterMap before, ClusterMap after) throws ChangeRefusedException {
    if (after.cuts().migrations().stage() == before.cuts().migrations().stage()) {
      return after;
    }
    List<String> awaited = MapRecovery.awaited(before);
    if (!awaited.isEmpty()) {
      throw ChangeRefusedException.temporary(
          "the rebuilt directory has not heard from %s, which may know of a split that it has lost:"
                  .formatted(String.join(" ", awaited))
              + " rebuild each shard, and start, upgrade or retire each server");
    }
    return SplitPlanner.withdrawableMerge(SplitPlanner.withdrawable(after));
  }

  /// Returns this server's directory replica if it leads a rebuilt directory, and the given map
  /// does not record that rebuild yet.
  private Optional<LocalReplica> rebuiltHere(ClusterMap read) {
    return host.replicas().stream()
        .filter(replica -> replica.shard().equals(ShardId.DIRECTORY) && replica.isSettled())
        .filter(
            replica ->
                MapRecovery.generation(replica.configuration().number())
                    > MapRecovery.generation(read))
        .findFirst();
  }

  /// Whether this node knows of a directory rebuild that `read` does not record. A rebuilt
  /// directory answers reads before its leader has written the rebuild into the map. A map read in
  /// that interval does not show that servers have yet to report their state to the directory.
  boolean lacksRebuild(ClusterMap read) {
    Stream<Configuration> own =
        host.replicas().stream()
            .filter(replica -> replica.shard().equals(ShardId.DIRECTORY))
            .map(LocalReplica::configuration)
            .filter(Configuration::isRebuilt);
    return Stream.concat(own, host.census().directoryRebuilds().announced().stream())
        .anyMatch(
            rebuilt -> MapRecovery.generation(rebuilt.number()) > MapRecovery.generation(read));
  }

  /// Restores the entries that a rebuild has lost to a map read from the directory, so that no
  /// server or migration number is reused (rule N9).
  ///
  /// @param known this node's map from before the read
  private ClusterMap recovered(ClusterMap read, ClusterMap known) throws ChangeRefusedException {
    ClusterMap begun =
        rebuiltHere(read)
            .map(replica -> MapRecovery.begun(read, replica.configuration(), host::isUp))
            .orElse(read);
    if (lacksRebuild(begun)) {
      throw ChangeRefusedException.temporary(
          "the directory has not recorded its rebuild yet: repeat this command in a few seconds");
    }
    if (MapRecovery.generation(begun) > MapRecovery.generation(known)) {
      return host.self().isPresent()
          ? MapRecovery.awaitingAbsent(MapRecovery.merged(begun, known), known, host::isUp)
          : MapRecovery.mergedFromCoordinator(begun, known);
    }
    if (read.changes() < known.changes()) {
      throw ChangeRefusedException.temporary(
          "the directory has an older map than this node: wait for its rebuild");
    }
    return begun;
  }

  /// Adopts a map read from the directory. After a rebuild, first writes back the entries that only
  /// this node has.
  private ClusterMap adopt(ClusterMap read) throws ChangeRefusedException {
    ClusterMap known = host.self().isPresent() ? map : adopted;
    boolean isNewGeneration = MapRecovery.generation(read) > MapRecovery.generation(known);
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

  /// Writes the map to disk. A failed write is retried at each refresh, and the node uses the new
  /// map meanwhile.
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

  /// Enables a feature in the cluster, together with membership changes.
  ///
  /// @throws ChangeRefusedException if a server does not support them, or a shard cannot start
  public void use(Feature feature) throws ChangeRefusedException {
    if (!host.isInUse(Feature.CONFIGURATIONS)) {
      new FirstReconfigurationCheck(host, this).checkShardsHaveStarted();
    }
    // Enable the newer feature first, so that a refusal changes nothing.
    for (Feature each : List.of(feature, Feature.CONFIGURATIONS)) {
      if (!host.isInUse(each)) {
        host.begin(each);
      }
    }
  }

  /// Asks a group to change its members. The caller repeats the request until the map shows the
  /// change.
  public void order(ReplicaPlanner.MembershipOrder order) {
    host.broadcast(new PaxosMessage.ChangeMembers(order.shard(), order.present(), order.members()));
  }

  void measured(ClusterMeasurements own) {
    measured = own;
  }

  /// Returns the reports of all servers, or only this server's if the directory does not answer.
  public ClusterMeasurements reports() {
    try {
      return ReportRows.read(host.directory(), host::isUp).and(measured);
    } catch (MeridianException unreachable) {
      return measured;
    }
  }

  /// Like [#reports], but does not wait for a directory whose majority is not connected.
  public ClusterMeasurements reachableReports() {
    List<NodeId> members = map().directory();
    return members.stream().filter(host::isUp).count() > members.size() / 2 ? reports() : measured;
  }

  /// Writes a line to the log and, if the directory answers, to the cluster's events.
  public void recordEvent(String what) {
    recordEvents(List.of(what));
  }

  void recordEvents(List<String> lines) {
    if (lines.isEmpty()) {
      return;
    }
    lines.forEach(line -> host.log(Level.INFO, MapText.readable(line)));
    try {
      events.append(host.wallTime(), lines);
    } catch (MeridianException unreachable) {
      host.log(Level.DEBUG, "the directory does not answer: " + unreachable.getMessage());
    }
  }

  /// The cluster's latest events, the newest first.
  public List<ClusterEventLog.Event> events(int most) {
    return events.last(most);
  }
}
