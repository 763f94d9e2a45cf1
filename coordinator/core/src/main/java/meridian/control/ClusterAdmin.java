package meridian.control;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.client.MeridianException;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.State;
import meridian.directory.ClusterMeasurements;
import meridian.directory.MapRecovery;
import meridian.directory.MapText;
import meridian.directory.PendingMemberChanges;
import meridian.directory.PolledDirectoryValue;
import meridian.directory.RecoveryState;
import meridian.directory.ReplicaPlanner;
import meridian.directory.ServerReplacement;
import meridian.directory.SiblingMapOperations;
import meridian.directory.SplitPlanner;
import meridian.directory.SurvivingReplicas;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.PaxosMessage;
import meridian.state.StateMessage.Holding;
import meridian.storage.Feature;

/// The administrative operations that add, drain and retire servers, move replicas, and rebuild
/// shards. Each may wait for the directory, and throws a [meridian.client.MeridianException] if the
/// directory does not answer.
public final class ClusterAdmin {
  /// How long a command waits for other servers. They dial a new server once per second.
  private static final Duration WAIT = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(50);

  /// The configuration in which a shard's surviving replicas continue.
  ///
  /// @param lost the servers that must never start with their disks again
  public record Rebuild(ClusterMap.Shard shard, List<NodeId> lost) {}

  private final ControlPlaneHost host;
  private final LocalClusterMap local;

  public ClusterAdmin(ControlPlaneHost host, LocalClusterMap local) {
    this.host = host;
    this.local = local;
  }

  /// Returns a planner for this node's map, after waiting for newly joined servers to connect.
  public ReplicaPlanner planner() throws ChangeRefusedException {
    await(
        () ->
            local.map().nodes().values().stream()
                .filter(node -> node.state() == State.IN && !host.isUp(node.id()))
                .allMatch(node -> local.map().replicasOf(node.id()) > 0));
    return new ReplicaPlanner(local.map(), host::isUp, local.reports());
  }

  /// Returns a planner of splits and merges for `map`.
  public SplitPlanner splitPlanner(ClusterMap map) {
    return new SplitPlanner(map, new ReplicaPlanner(map, host::isUp, local.reports()));
  }

  /// Asks the source shard to withdraw the split that is under way.
  ///
  /// @param isDry whether only to check that this is possible
  /// @return the map before the request
  public ClusterMap cancelSplit(boolean isDry) throws ChangeRefusedException {
    local.refresh();
    ClusterMap known = local.map();
    var _ = SplitPlanner.cancelled(known);
    if (!isDry) {
      long stage = known.cuts().migrations().stage();
      // Cancel only the migration that the operator saw, not a later one.
      local.change(
          map -> map.cuts().migrations().stage() == stage ? SplitPlanner.cancelled(map) : map);
      local.recordEvent("an operator asked to cancel the split");
    }
    return known;
  }

  void await(BooleanSupplier isDone) throws ChangeRefusedException {
    long due = host.monotonicNanos() + WAIT.toNanos();
    while (!isDone.getAsBoolean() && host.monotonicNanos() - due < 0) {
      host.sleep(POLL);
    }
  }

  private void awaitMergedServers() throws ChangeRefusedException {
    awaitRebuiltMap(map -> MapRecovery.awaitedServers(map).stream().noneMatch(host::isUp));
  }

  /// Waits until the map satisfies `isDone` and, if this node knows that the directory was rebuilt,
  /// also records that rebuild. Only a map that records the rebuild lists the servers that have yet
  /// to report their state to the rebuilt directory.
  private void awaitRebuiltMap(Predicate<ClusterMap> isDone) throws ChangeRefusedException {
    await(() -> !local.lacksRebuild(local.map()) && isDone.test(local.map()));
  }

  /// Adds the server with the given disk id to the map.
  ///
  /// @param joining the change that assigns its node number
  public Node join(
      long disk, PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> joining)
      throws ChangeRefusedException {
    local.use(Feature.CONFIGURATIONS);
    // Wait for the servers' reports first: a rebuilt directory may have lost node numbers that are
    // in use.
    awaitMergedServers();
    if (RecoveryState.isRecovering(local.map(), host.epoch())) {
      throw ChangeRefusedException.temporary(RecoveryGate.MESSAGE);
    }
    Set<NodeId> roster = host.roster();
    ClusterMap after = local.change(map -> joining.apply(MapRecovery.withNumbersUsed(map, roster)));
    Node node = after.ofDisk(disk).orElseThrow();
    local.recordEvent("%s joins in %s at %s".formatted(node.id(), node.region(), node.address()));
    return node;
  }

  /// Refuses a shard that the directory does not list.
  public void requireShard(ShardId id) throws ChangeRefusedException {
    if (local.map().shard(id).isEmpty() && local.isInDirectory()) {
      local.refresh();
    }
    if (local.map().shard(id).isEmpty()) {
      throw new ChangeRefusedException(
          "there is no shard %s: `meridian admin shards` lists them".formatted(id));
    }
  }

  /// Asks a group to change its members. The caller repeats the request until the map shows the
  /// change.
  ///
  /// @param isFirst false for a repeated request
  public void order(ReplicaPlanner.MembershipOrder order, boolean isFirst)
      throws ChangeRefusedException {
    // A duplicate member would count twice in the group's size, so the group might never reach a
    // majority.
    if (order.members().stream().distinct().count() < order.members().size()) {
      throw new ChangeRefusedException("'members' names a server twice");
    }
    local.use(Feature.CONFIGURATIONS);
    record(order);
    int count = order.members().size();
    if (local
            .map()
            .shard(order.shard())
            .filter(
                shard ->
                    shard.configuration() == order.present() && shard.members().size() != count)
            .isPresent()
        && count > 0) {
      limitReplicas(order.shard(), count);
    }
    local.order(order);
    if (isFirst) {
      local.recordEvent("an operator asked to place " + order.shard() + " on " + order.members());
    }
  }

  /// Makes an operator's replica count override the one from before a recovery (rule N26).
  public void limitReplicas(ShardId id, int count) throws ChangeRefusedException {
    if (count < RecoveryState.wantedReplicas(local.map(), id)) {
      local.change(map -> RecoveryState.limited(map, id, count));
    }
  }

  /// Sends the rebalancer's requests, each only to its shard's members.
  void orderAll(List<ReplicaPlanner.MembershipOrder> orders) throws ChangeRefusedException {
    local.use(Feature.CONFIGURATIONS);
    if (orders.size() > 1) {
      recordTogether(orders);
    }
    for (ReplicaPlanner.MembershipOrder order : orders) {
      record(order);
      var request = new PaxosMessage.ChangeMembers(order.shard(), order.present(), order.members());
      local
          .map()
          .shard(order.shard())
          .ifPresent(shard -> shard.members().forEach(member -> host.send(member, request)));
    }
  }

  /// Tries to save [#record] a change of the map for each request.
  private void recordTogether(List<ReplicaPlanner.MembershipOrder> orders) {
    try {
      ClusterMap known = local.map();
      if (!PendingMemberChanges.withAll(known, orders).equals(known)) {
        local.change(map -> PendingMemberChanges.withAll(map, orders));
      }
    } catch (ChangeRefusedException | MeridianException failure) {
      host.log(
          System.Logger.Level.DEBUG, "recording the moves one by one: " + failure.getMessage());
    }
  }

  /// Records the new members of a requested change, so that none is retired before it joins (rule
  /// N7).
  private void record(ReplicaPlanner.MembershipOrder order) throws ChangeRefusedException {
    ClusterMap known = local.map();
    boolean isBehind =
        known.shard(order.shard()).filter(s -> s.configuration() >= order.present()).isEmpty();
    if (!isBehind && PendingMemberChanges.with(known, order).equals(known)) {
      return;
    }
    local.change(map -> PendingMemberChanges.with(map, order));
  }

  /// Drains a server, undoes a drain, or retires a server.
  ///
  /// @return a message for the operator
  public String set(NodeId id, State state) throws ChangeRefusedException {
    local.use(Feature.CONFIGURATIONS);
    String result = id + " is " + state.name().toLowerCase(Locale.ROOT);
    if (state == State.RETIRED && host.self().filter(id::equals).isPresent()) {
      // Record the event first: once retired, this server cannot reach the directory.
      local.recordEvent("an operator asked to retire " + id);
      retire(id, false);
      return result;
    }
    if (state == State.RETIRED) {
      retire(id, false);
    } else {
      local.change(map -> in(state, id, map));
    }
    local.recordEvent(result);
    return result;
  }

  /// Retires a server like [#set], but does not give up the ledger blocks of one that is down (rule
  /// T12).
  public String retireKeepingLedger(NodeId id) throws ChangeRefusedException {
    if (host.isInUse(Feature.LEDGER) && !host.isUp(id)) {
      local.refresh();
      if (local.map().node(id).filter(node -> node.state() != State.RETIRED).isPresent()) {
        checkEmpty(id, local.map(), local.reports());
        new LedgerRetirementCheck(host, local).checkRunningServers(id);
      }
    }
    return set(id, State.RETIRED);
  }

  /// Retires a server that another has replaced, unless an operator undrains it first.
  void retireReplaced(NodeId id) throws ChangeRefusedException {
    retire(id, true);
    local.recordEvent(id + " is retired");
  }

  /// Retires a server. A membership request that names it may be pending, or complete but
  /// unrecorded. The shard therefore first advances to its next configuration, which voids the
  /// request; otherwise a retired server could become a member (rule N7).
  private void retire(NodeId id, boolean isReplaced) throws ChangeRefusedException {
    boolean hasJoined = host.roster().contains(id);
    local.refresh();
    ClusterMeasurements reports = local.reports();
    checkEmpty(id, local.map(), reports);
    retireSiblings(id, isReplaced, reports);
    new UnrecordedMemberCheck(host, local).checkAbsent(id);
    if (hasJoined && local.map().node(id).isEmpty()) {
      retireUnlisted(id);
      return;
    }
    new LedgerRetirementCheck(host, local).checkCopiedFrom(id);
    await(
        () -> {
          List<ReplicaPlanner.MembershipOrder> expiring =
              PendingMemberChanges.expiring(local.map(), id);
          expiring.forEach(local::order);
          return expiring.isEmpty();
        });
    local.change(
        map -> {
          if (isReplaced && !ServerReplacement.finished(map).contains(map.serverOf(id))) {
            throw ChangeRefusedException.temporary(id + " is no longer ready to be retired");
          }
          checkEmpty(id, map, reports);
          List<ReplicaPlanner.MembershipOrder> open = PendingMemberChanges.expiring(map, id);
          if (!open.isEmpty()) {
            throw ChangeRefusedException.temporary(
                ("%s may still get a replica of %s: run `meridian admin cancel %2$s` and try again."
                        + " That shard needs a leader of this release")
                    .formatted(id, open.getFirst().shard()));
          }
          return in(State.RETIRED, id, map);
        });
  }

  /// Retires a server's sibling nodes first, because retiring the server stops their process.
  private void retireSiblings(NodeId server, boolean isReplaced, ClusterMeasurements reports)
      throws ChangeRefusedException {
    List<Node> siblings = SiblingMapOperations.of(local.map(), server);
    for (Node sibling : siblings) {
      checkEmpty(sibling.id(), local.map(), reports);
    }
    for (Node sibling : siblings) {
      retire(sibling.id(), isReplaced);
    }
  }

  /// Retires a server that is missing from the cluster map because a directory rebuild lost its
  /// join. The server is still in the roster, the server list that nodes exchange when they
  /// connect, and would block the enabling of any feature.
  private void retireUnlisted(NodeId id) throws ChangeRefusedException {
    if (host.self().isEmpty()) {
      // Retiring it here would have no effect, since servers ignore a standalone coordinator's
      // roster.
      throw new ChangeRefusedException(
          "the directory does not list " + id + ": run this command with --at set to a server");
    }
    if (host.isUp(id)) {
      throw ChangeRefusedException.temporary(
          id + " is running, and the directory does not list it: stop it first");
    }
    host.retireInRoster(id);
  }

  private void checkEmpty(NodeId id, ClusterMap map, ClusterMeasurements reports)
      throws ChangeRefusedException {
    Optional<String> complaint =
        new ReplicaPlanner(map, host::isUp, reports).complaintAboutRetiring(id);
    if (complaint.isPresent()) {
      boolean needsDrain =
          map.replicasOf(id) > 0
              && map.node(id).filter(node -> node.state() == State.IN).isPresent();
      throw needsDrain
          ? new ChangeRefusedException(complaint.get())
          : ChangeRefusedException.temporary(complaint.get());
    }
  }

  private static ClusterMap in(State state, NodeId id, ClusterMap map)
      throws ChangeRefusedException {
    Node node = known(id, map);
    if (node.state() == State.RETIRED && state != State.RETIRED) {
      throw new ChangeRefusedException(
          "%s is retired, which is final: start a new server with --join".formatted(id));
    }
    if (state == State.RETIRED && !SiblingMapOperations.of(map, id).isEmpty()) {
      throw ChangeRefusedException.temporary(
          id + " has just added a node: drain it, and repeat this command");
    }
    if (state == State.IN && node.isSibling() && known(node.server(), map).state() != State.IN) {
      throw new ChangeRefusedException(
          "%s runs on %s, which is draining: undrain that".formatted(id, node.server()));
    }
    return state == State.IN
        ? ServerReplacement.undrained(map, node)
        : SiblingMapOperations.withState(map, node, state);
  }

  private static Node known(NodeId id, ClusterMap map) throws ChangeRefusedException {
    return map.node(id)
        .orElseThrow(
            () ->
                new ChangeRefusedException(
                    "there is no %s: `meridian admin nodes` lists them".formatted(id)));
  }

  /// Plans a rebuild without executing it. Does not need the directory, which may be the shard to
  /// rebuild.
  public Rebuild planRebuild(ShardId id) throws ChangeRefusedException {
    return planRebuild(id, local.map(), census(id, false));
  }

  /// Announces again any rebuild of the directory that a census reveals, since the surviving
  /// replicas may have missed it (rule N17).
  public void repeatDirectoryRebuild() throws ChangeRefusedException {
    var _ = census(ShardId.DIRECTORY, true);
  }

  private Map<NodeId, Holding> census(ShardId id, boolean isClaim) throws ChangeRefusedException {
    Map<NodeId, Holding> answers = host.census().take(host, id, local.servers(), isClaim);
    if (id.equals(ShardId.DIRECTORY)) {
      checkNoNewerMap(answers);
    }
    return answers;
  }

  /// Refuses the rebuild if a running server may have a newer cluster map. With an outdated map
  /// this node could overlook replicas (rule N15), and it cannot refresh its map while the
  /// directory is down.
  ///
  /// A server that this node's map does not list has joined later, and is presumed to have a newer
  /// map. If the map does not even list this server, all other running servers are presumed to have
  /// one. Servers that report having no map yet are exempt.
  void checkNoNewerMap(Map<NodeId, Holding> answers) throws ChangeRefusedException {
    Optional<NodeId> unlistedSelf = host.self().filter(self -> !local.listsSelf());
    Stream<NodeId> others =
        unlistedSelf.isPresent()
            ? local.servers().stream()
                .filter(host::isUp)
                .filter(Predicate.not(unlistedSelf.get()::equals))
            : local.unlisted(local.map());
    Optional<NodeId> newest =
        others
            .filter(server -> !answers.containsKey(server) || !answers.get(server).lacksMap())
            .max(Comparator.naturalOrder());
    if (newest.isPresent()) {
      throw ChangeRefusedException.temporary(
          "this node's map is too old to list %s, which is running: run this command with --at set to %s"
              .formatted(unlistedSelf.orElse(newest.get()), newest.get()));
    }
  }

  /// Returns a running server that has not yet reported its state to the rebuilt directory.
  private Optional<NodeId> unreported(ClusterMap map) {
    return Stream.concat(
            local.unlisted(map), MapRecovery.awaitedServers(map).stream().filter(host::isUp))
        .findFirst()
        .or(() -> host.self().filter(self -> map.node(self).isEmpty()));
  }

  /// Refuses while a running server has not reported to the rebuilt directory. It may know of a
  /// migration that the shard has lost (rule N11), or hold the newest replica (rule N15).
  private void checkAllHaveReported(ShardId id, ClusterMap map) throws ChangeRefusedException {
    Optional<NodeId> late = unreported(map);
    if (late.isPresent()) {
      throw ChangeRefusedException.temporary(
          ("%1$s is running, and has not told the directory yet what it knows of %2$s: repeat this"
                  + " command in a few seconds. If that does not help, upgrade %1$s, or stop it"
                  + " and never start it again")
              .formatted(late.get(), id));
    }
  }

  private Rebuild planRebuild(ShardId id, ClusterMap read, Map<NodeId, Holding> census)
      throws ChangeRefusedException {
    ClusterMap map = withOwnRebuilds(id.equals(ShardId.DIRECTORY) ? withAnnounced(read) : read);
    SurvivingReplicas survivors = new ReplicaPlanner(map, host::isUp).survivors(id, census);
    Configuration next = survivors.rebuilt(local.servers());
    List<NodeId> lost = new ArrayList<>(survivors.lost());
    if (RecoveryState.isRecovering(read, host.epoch())
        && !new RecoverySurvey(host, local).absent().isEmpty()) {
      throw ChangeRefusedException.temporary(
          "a survivor of the recovery is down, and may have the best replica: start it, or run `meridian admin recover`");
    }
    if (!id.equals(ShardId.DIRECTORY)) {
      if (!hasMajority(map.directory())) {
        throw new ChangeRefusedException(
            "the directory has lost its majority, too: rebuild s0 first");
      }
      lost.addAll(lostWitnesses(id, map.with(id, survivors.newest())));
    }
    return new Rebuild(
        map.with(id, next).shard(id).orElseThrow(), lost.stream().distinct().toList());
  }

  /// Returns the servers that are down and have not reported to the rebuilt directory. They must be
  /// given up before shard `id` is rebuilt, because one may know of a migration that the directory
  /// has lost. If it returned and restored that migration, the shard would lose everything that it
  /// has since written to the migrated keys (rule N11).
  ///
  /// @throws ChangeRefusedException if one of them is still in service, and is not a member of any
  ///   shard that has lost its majority
  private List<NodeId> lostWitnesses(ShardId id, ClusterMap map) throws ChangeRefusedException {
    List<NodeId> down =
        MapRecovery.awaitedServers(map).stream().filter(any -> !host.isUp(any)).toList();
    for (NodeId server : down) {
      // Compare servers instead of nodes: all nodes of a server are lost together.
      Predicate<NodeId> isDownWithIt =
          member -> !host.isUp(member) && map.serverOf(member).equals(map.serverOf(server));
      boolean isLost =
          known(server, map).state() != State.IN
              || map.shards().values().stream()
                  .map(ClusterMap.Shard::members)
                  .anyMatch(
                      members -> members.stream().anyMatch(isDownWithIt) && !hasMajority(members));
      if (!isLost) {
        throw ChangeRefusedException.temporary(
            ("%1$s is down, and may know of a split or merge of %2$s that the directory has lost:"
                    + " start it. If it is lost, retire it, or start a new server with --join and"
                    + " --replaces %1$s")
                .formatted(server, id));
      }
    }
    return down;
  }

  boolean hasMajority(List<NodeId> members) {
    return members.stream().filter(host::isUp).count() >= Configuration.majority(members);
  }

  /// If this server is a member of the planned configuration `next` but its replica could not lead
  /// the shard, returns the reason. Rebuilding from such a replica would stop the shard permanently
  /// (rule N9).
  private Optional<String> obstacleToRebuild(ClusterMap.Shard next) {
    ShardId id = next.shard().id();
    return host.self()
        .filter(next.members()::contains)
        .flatMap(
            self ->
                replica(id)
                    .map(LocalReplica::obstacle)
                    .orElse(Optional.of("it has no replica"))
                    .map(
                        why ->
                            "%s cannot be rebuilt from %s, because %s: %s"
                                .formatted(id, self, why, remedy(self, next))));
  }

  private static String remedy(NodeId unusable, ClusterMap.Shard next) {
    return next.members().size() > 1
        ? "stop %s, repeat this command, and start %1$s again".formatted(unusable)
        : "start a lost member with its disk, or restore a backup into a new cluster";
  }

  private Optional<LocalReplica> replica(ShardId id) {
    return host.replicas().stream().filter(own -> own.shard().equals(id)).findFirst();
  }

  /// Adds to a map the rebuilds that this server's replicas know of, which the map may not show
  /// yet.
  private ClusterMap withOwnRebuilds(ClusterMap read) {
    ClusterMap map = read;
    for (LocalReplica replica : host.replicas()) {
      if (replica.configuration().before().isEmpty()) {
        map = map.with(replica.shard(), replica.configuration());
      }
    }
    return map;
  }

  private ClusterMap withAnnounced(ClusterMap read) {
    return host.census()
        .directoryRebuilds()
        .announced()
        .map(rebuilt -> read.with(ShardId.DIRECTORY, rebuilt))
        .orElse(read);
  }

  /// Makes a shard's surviving replicas continue without a majority (rule N9). The directory
  /// records the rebuild first, so that two rebuilds cannot give one configuration number to
  /// different members. This is one step of a [ClusterRecovery].
  public Rebuild rebuild(ShardId id) throws ChangeRefusedException {
    return rebuild(id, UnaryOperator.identity());
  }

  /// @param note a further change of the map, which commits with the rebuild of a data shard
  Rebuild rebuild(ShardId id, UnaryOperator<ClusterMap> note) throws ChangeRefusedException {
    if (id.equals(ShardId.DIRECTORY)) {
      return rebuildDirectory();
    }
    refreshBeforeRebuild(id);
    awaitRebuiltMap(map -> unreported(map).isEmpty());
    checkAllHaveReported(id, local.map());
    Map<NodeId, Holding> census = censusOnceClockHasPassed(id);
    Rebuild planned = prepareRebuild(id, census);
    ClusterMap.Shard next =
        local.change(map -> note.apply(rebuilt(id, map, census))).shard(id).orElseThrow();
    host.broadcast(ClusterMapSync.announcement(next));
    return new Rebuild(next, planned.lost());
  }

  /// Takes a census, and requires this node's time to pass every timestamp that a server may have
  /// served. The time of a rebuild decides which snapshots and aborts are in doubt (rule N37).
  private Map<NodeId, Holding> censusOnceClockHasPassed(ShardId id) throws ChangeRefusedException {
    Map<NodeId, Holding> census = census(id, false);
    long closed = census.values().stream().mapToLong(one -> one.closed().millis()).max().orElse(0);
    BooleanSupplier hasPassed = () -> host.directory().now().millis() > closed;
    if (hasPassed.getAsBoolean()) {
      return census;
    }
    await(hasPassed);
    if (!hasPassed.getAsBoolean()) {
      List<NodeId> ahead =
          census.entrySet().stream()
              .filter(one -> one.getValue().closed().millis() == closed)
              .map(Map.Entry::getKey)
              .sorted()
              .toList();
      throw ChangeRefusedException.temporary(
          "a replica on %s has reached %s, but the cluster's time is only %s: wait until then, or set the servers' clocks past that time, and repeat this command"
              .formatted(
                  MapText.names(ahead),
                  Instant.ofEpochMilli(closed),
                  Instant.ofEpochMilli(host.directory().now().millis())));
    }
    return census(id, false); // The first one is outdated after the wait.
  }

  /// Refreshes the map, because one from before a directory rebuild does not list the servers that
  /// have yet to report.
  private void refreshBeforeRebuild(ShardId id) throws ChangeRefusedException {
    try {
      local.refresh();
    } catch (MeridianException unreachable) {
      // Plan with the cached map, only to see whether that throws. A refusal tells the operator
      // what to do, so it is a more useful error than the failed refresh.
      var _ = planRebuild(id);
      throw unreachable;
    }
  }

  /// Rebuilds the directory, unless a concurrent rebuild is detected. Otherwise one configuration
  /// number could get two sets of members (rule N17).
  private Rebuild rebuildDirectory() throws ChangeRefusedException {
    // Surviving replicas accept a new configuration only from a server.
    NodeId self =
        host.self()
            .orElseThrow(
                () ->
                    new ChangeRefusedException(
                        "a coordinator cannot rebuild s0: run this command with --at set to a server"));
    DirectoryRebuilds rebuilds = host.census().directoryRebuilds();
    DirectoryRebuilds.ObservedRebuilds before = rebuilds.heard(self);
    Rebuild planned = prepareRebuild(ShardId.DIRECTORY, census(ShardId.DIRECTORY, true));
    rebuilds.decide(self, before, configuration(planned.shard()));
    host.broadcast(ClusterMapSync.announcement(planned.shard()));
    return planned;
  }

  private Rebuild prepareRebuild(ShardId id, Map<NodeId, Holding> census)
      throws ChangeRefusedException {
    Rebuild planned = planRebuild(id, local.map(), census);
    Optional<String> obstacle = obstacleToRebuild(planned.shard());
    if (obstacle.isPresent()) {
      throw new ChangeRefusedException(obstacle.get());
    }
    host.force(Feature.CONFIGURATIONS);
    return planned;
  }

  private ClusterMap rebuilt(ShardId id, ClusterMap map, Map<NodeId, Holding> census)
      throws ChangeRefusedException {
    checkAllHaveReported(id, map);
    return MapRecovery.withMembers(map, id, configuration(planRebuild(id, map, census).shard()));
  }

  private static Configuration configuration(ClusterMap.Shard rebuilt) {
    return new Configuration(rebuilt.configuration(), rebuilt.members(), List.of());
  }
}
