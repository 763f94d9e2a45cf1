package meridian.directory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.ClusterMap.State;
import meridian.entry.Configuration;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.state.StateMessage.Holding;

/// Plans replica placement: turns a move, drain, replacement or policy into membership changes, or
/// refuses it with a reason. It is stateless, so a repeated command resumes from the current map.
public final class ReplicaPlanner {
  /// A request to change a shard's members.
  ///
  /// @param present the number of the configuration to replace
  public record MembershipOrder(ShardId shard, int present, List<NodeId> members) {
    public MembershipOrder {
      members = List.copyOf(members);
    }
  }

  private static final int REPLICAS_MAX = 9;
  private static final long MEBIBYTE = 1 << 20;

  private final ClusterMap map;
  private final Predicate<NodeId> isUp;
  private final ClusterMeasurements reports;
  private final BiPredicate<ShardId, NodeId> isAvoided;
  private final Predicate<NodeId> isBusy;

  /// Created on first use, since that takes a pass over all shards.
  private Optional<TargetSelector> selector = Optional.empty();

  /// @param isUp whether a node is reachable from this one
  public ReplicaPlanner(ClusterMap map, Predicate<NodeId> isUp) {
    this(map, isUp, ClusterMeasurements.NONE);
  }

  /// Creates a planner that considers reported sizes, loads and distances.
  public ReplicaPlanner(ClusterMap map, Predicate<NodeId> isUp, ClusterMeasurements reports) {
    this(map, isUp, reports, (shard, node) -> false, node -> false);
  }

  private ReplicaPlanner(
      ClusterMap map,
      Predicate<NodeId> isUp,
      ClusterMeasurements reports,
      BiPredicate<ShardId, NodeId> isAvoided,
      Predicate<NodeId> isBusy) {
    this.reports = reports;
    this.map = map;
    this.isUp = isUp;
    this.isAvoided = isAvoided;
    this.isBusy = isBusy;
  }

  /// Returns a planner with other restrictions, which shares this one's [TargetSelector].
  ///
  /// @param avoided whether a node must not get a new replica of a shard
  /// @param busy whether to prefer other nodes that are placed equally well
  ReplicaPlanner avoiding(BiPredicate<ShardId, NodeId> avoided, Predicate<NodeId> busy) {
    var restricted = new ReplicaPlanner(map, isUp, reports, avoided, busy);
    restricted.selector = Optional.of(selector());
    return restricted;
  }

  TargetSelector selector() {
    if (selector.isEmpty()) {
      selector = Optional.of(new TargetSelector(map, isUp, reports));
    }
    return selector.get();
  }

  /// Plans the move of one replica to another node.
  public List<MembershipOrder> move(ShardId id, NodeId source, NodeId to)
      throws ChangeRefusedException {
    Shard shard = shard(id);
    NodeId from = SiblingMapOperations.memberOf(map, id, source);
    checkExists(from);
    if (!shard.members().contains(from)) {
      throw new ChangeRefusedException(
          "%s has no replica of %s: %s have one".formatted(from, id, names(shard.members())));
    }
    return List.of(checked(shard, replaced(shard.members(), from, newcomer(shard, to))));
  }

  /// Plans the move of all replicas of a node, which may be dead, to another that holds none of
  /// those shards.
  public List<MembershipOrder> replace(NodeId gone, NodeId by) throws ChangeRefusedException {
    checkExists(gone);
    List<MembershipOrder> orders = new ArrayList<>();
    for (Shard shard : map.shards().values()) {
      NodeId member = SiblingMapOperations.memberOf(map, shard.shard().id(), gone);
      if (shard.members().contains(member)) {
        List<NodeId> next = replaced(shard.members(), member, newcomer(shard, by));
        orders.add(checked(shard, next, SiblingMapOperations.namedBy(map, gone)));
      }
    }
    return orders;
  }

  /// Plans the move of all replicas off the named nodes, each to the best remaining node.
  public List<MembershipOrder> drain(List<NodeId> named) throws ChangeRefusedException {
    List<NodeId> nodes =
        named.stream()
            .flatMap(name -> SiblingMapOperations.namedBy(map, name).stream())
            .distinct()
            .toList();
    for (NodeId node : nodes) {
      checkExists(node);
    }
    List<MembershipOrder> orders = new ArrayList<>();
    var planned = new TargetSelector(map, isUp, reports);
    for (Shard shard : map.shards().values()) {
      List<NodeId> next = shard.members();
      for (NodeId gone : nodes) {
        if (next.contains(gone)) {
          next = replaced(next, gone, successor(planned, shard, next, nodes));
        }
      }
      if (!next.equals(shard.members())) {
        MembershipOrder order = checked(shard, next, nodes);
        planned.assume(order);
        orders.add(order);
      }
    }
    return orders;
  }

  private NodeId successor(
      TargetSelector planned, Shard shard, List<NodeId> members, List<NodeId> leaving)
      throws ChangeRefusedException {
    List<NodeId> staying = members.stream().filter(any -> !leaving.contains(any)).toList();
    Predicate<NodeId> may =
        allowed(shard).and(any -> !leaving.contains(any) && !members.contains(any));
    return planned
        .best(staying, may.and(inLackingLeaderRegion(shard, staying)), isBusy)
        .or(() -> planned.best(staying, may, isBusy))
        .orElseThrow(
            () ->
                ChangeRefusedException.temporary(
                    "no other server can take over %s from %s: add a server first"
                        .formatted(shard.shard().id(), names(leaving))));
  }

  /// Plans the move of one replica to the node's replacement server, or else to the best eligible
  /// node.
  Optional<MembershipOrder> moveOff(Shard shard, NodeId node) {
    Predicate<NodeId> other = allowed(shard).and(any -> !any.equals(node));
    NodeId holder = ServerReplacement.latestReplacement(map, map.serverOf(node));
    Predicate<NodeId> isOnHolder = any -> map.serverOf(any).equals(holder);
    Predicate<NodeId> isLeading = inLackingLeaderRegion(shard, others(shard, node));
    return Stream.of(isOnHolder.and(_ -> isUp.test(holder)), isLeading, _ -> true)
        .map(preferred -> preferred.and(other))
        .flatMap(may -> best(others(shard, node), may).stream())
        .flatMap(next -> possible(shard, replaced(shard.members(), node, next)).stream())
        .findFirst();
  }

  /// Selects the nodes of a shard's leader region, unless one of the staying members is there.
  private Predicate<NodeId> inLackingLeaderRegion(Shard shard, List<NodeId> staying) {
    Optional<RegionId> lacking =
        policy(shard)
            .flatMap(Policy::leaderRegion)
            .filter(region -> inRegion(staying, region) == 0);
    return node -> lacking.isPresent() && lacking.get().equals(region(node));
  }

  /// Plans moves out of an over-represented region, if they make the shard survive the loss of any
  /// region.
  Optional<MembershipOrder> spread(Shard shard) {
    List<NodeId> next = shard.members();
    for (int moves = 0; moves < next.size() && !survivesRegions(next); moves++) {
      List<NodeId> before = next;
      NodeId crowded =
          memberToRemove(
              before.stream()
                  .filter(any -> 2 * inRegion(before, region(any)) >= before.size())
                  .toList());
      List<NodeId> staying = before.stream().filter(any -> !any.equals(crowded)).toList();
      next =
          best(staying, allowed(shard).and(any -> !shard.members().contains(any)))
              .map(target -> replaced(before, crowded, target))
              .orElse(before);
    }
    return survivesRegions(next) && !next.equals(shard.members())
        ? possible(shard, next)
        : Optional.empty();
  }

  /// Plans the move of a replica to a node in the same region whose load afterwards does not exceed
  /// the source's.
  Optional<MembershipOrder> moveToLessLoaded(Shard shard, Node node) {
    double less = selector().load(node.id()) - 2 * reports.weight(shard.shard());
    if (selector().lowestLoad(node.region()) > less) {
      return Optional.empty();
    }
    return best(
            others(shard, node.id()),
            allowed(shard)
                .and(any -> region(any).equals(node.region()) && selector().load(any) <= less))
        .flatMap(next -> possible(shard, replaced(shard.members(), node.id(), next)));
  }

  /// Plans the move of a replica to another node of the same server, if the disk has space for both
  /// copies.
  Optional<MembershipOrder> moveWithinServer(Shard shard, NodeId from, NodeId to) {
    boolean isPossible =
        !shard.members().contains(to)
            && isUp.test(to)
            && allowed(shard).test(to)
            && selector().spareBytes(to) > bytesFrom(shard.shard(), shard.shard().range().start());
    return isPossible ? possible(shard, replaced(shard.members(), from, to)) : Optional.empty();
  }

  private static List<NodeId> others(Shard shard, NodeId node) {
    return shard.members().stream().filter(any -> !any.equals(node)).toList();
  }

  private Optional<MembershipOrder> possible(Shard shard, List<NodeId> next) {
    try {
      return Optional.of(checked(shard, next));
    } catch (ChangeRefusedException cannotBe) {
      return Optional.empty();
    }
  }

  /// Plans a change of a shard's replica count.
  public List<MembershipOrder> replicas(ShardId id, int count) throws ChangeRefusedException {
    Shard shard = shard(id);
    checkCount(count);
    List<NodeId> members = new ArrayList<>(shard.members());
    while (members.size() < count) {
      members.add(
          best(members, any -> mayHold(shard, any))
              .orElseThrow(
                  () ->
                      ChangeRefusedException.temporary(
                          "%d replicas need as many running servers, but there are %d: add a server"
                              .formatted(count, members.size()))));
    }
    while (members.size() > count) {
      members.remove(memberToRemove(members));
    }
    return members.equals(shard.members()) ? List.of() : List.of(checked(shard, members));
  }

  /// Plans the growth of a shard to the largest odd size up to `count` that the servers allow.
  Optional<MembershipOrder> grow(Shard shard, int count) {
    List<NodeId> next = new ArrayList<>(shard.members());
    for (int lacking = count - next.size(); lacking > 0; lacking--) {
      best(next, allowed(shard)).ifPresent(next::add);
    }
    int size = next.size() % 2 == 0 ? next.size() - 1 : next.size();
    return size > shard.members().size()
        ? possible(shard, next.subList(0, size))
        : Optional.empty();
  }

  private static void checkCount(int count) throws ChangeRefusedException {
    if (count < 1 || count > REPLICAS_MAX || count % 2 == 0) {
      throw new ChangeRefusedException(
          "%d replicas: expected an odd number up to %d, since an even one survives no more failures"
              .formatted(count, REPLICAS_MAX));
    }
  }

  /// Returns the configuration of a rebuild from the running members, using only the map. Refuses
  /// if they are a majority, since a rebuild could then lose commits needlessly (rule N9).
  public Configuration rebuild(ShardId id) throws ChangeRefusedException {
    return survivors(id, Map.of()).rebuilt();
  }

  /// Returns a shard's surviving replicas, according to the replica states that servers have
  /// reported.
  public SurvivingReplicas survivors(ShardId id, Map<NodeId, Holding> answers)
      throws ChangeRefusedException {
    return new SurvivingReplicas(shard(id), isUp, answers, map::serverOf);
  }

  // ---- policies

  /// Refuses a policy that the nodes which are up cannot meet.
  public void check(Policy policy) throws ChangeRefusedException {
    checkCount(policy.replicas());
    SplitPlanner.checkLength(policy.prefix());
    List<RegionId> there =
        map.nodes().values().stream()
            .filter(node -> node.state() != State.RETIRED)
            .map(Node::region)
            .distinct()
            .toList();
    for (RegionId region :
        Stream.concat(policy.regions().stream(), policy.leaderRegion().stream()).toList()) {
      if (!there.contains(region)) {
        throw new ChangeRefusedException(
            "no server is in '%s', only in %s: is it misspelt?".formatted(region, there));
      }
      if (!policy.allows(region)) {
        throw new ChangeRefusedException(
            "the leader region %s is not among the regions %s: add it to them"
                .formatted(region, policy.regions()));
      }
    }
    Optional<String> complaint =
        complaint(policy, closestPlacement(policy, List.of(), any -> true));
    if (complaint.isPresent()) {
      throw ChangeRefusedException.temporary(
          "the servers that are up cannot meet the policy, which %s: add servers, or relax the policy"
              .formatted(complaint.get()));
    }
  }

  /// Plans the change that makes a shard meet its policy, if one is needed and possible.
  Optional<MembershipOrder> conform(Shard shard) {
    // Retry without the dead members, since keeping one may leave the next configuration without a
    // majority.
    return conform(shard, shard.members())
        .or(() -> conform(shard, shard.members().stream().filter(isUp).toList()));
  }

  private Optional<MembershipOrder> conform(Shard shard, List<NodeId> mayStay) {
    return attainablePolicy(shard, List.of())
        .filter(policy -> complaint(policy, shard.members()).isPresent())
        .flatMap(policy -> meeting(policy, mayStay, allowed(shard)))
        .flatMap(next -> possible(shard, next));
  }

  /// Whether a policy's keys have their own shards, with the required replicas.
  public boolean isMet(Policy policy) {
    return policy
            .boundaries()
            .allMatch(cut -> map.shardMap().owner(cut).range().start().equals(cut))
        && map.shards().values().stream()
            .filter(shard -> policy(shard).equals(Optional.of(policy)))
            .allMatch(shard -> unmet(shard).isEmpty());
  }

  /// Describes how a shard violates its policy, if it does.
  public Optional<String> unmet(Shard shard) {
    return policy(shard).flatMap(policy -> complaint(policy, shard.members()));
  }

  /// Chooses the members of a new target shard: those of the source, unless a policy requires
  /// others. The first member of the list becomes the initial leader. To spread the leaders, that
  /// place goes to the running node that is the first member of the fewest shards.
  ///
  /// @param bytes the size of the data to copy. When a policy applies, servers with enough space
  ///   for it are preferred
  List<NodeId> founders(Shard from, KeyRange keys, long bytes) throws ChangeRefusedException {
    Shard target = new Shard(new ShardMap.Shard(from.shard().id(), keys, 0, from.members()), 0);
    Predicate<NodeId> isLeading = inLackingLeaderRegion(target, List.of());
    List<NodeId> members =
        attainablePolicy(target, List.of())
            .flatMap(
                policy ->
                    meeting(policy, from.members(), node -> spareBytes(node) > bytes)
                        .or(() -> meeting(policy, from.members(), any -> true)))
            .orElse(from.members());
    checkMajority(from.shard().id(), from.members());
    checkMajority(from.shard().id(), members);
    for (NodeId member : members) {
      if (map.node(member).filter(node -> node.state() != State.RETIRED).isEmpty()) {
        throw new ChangeRefusedException(
            "%s has a replica on %s, which has left the cluster: run `meridian admin replace` first"
                .formatted(from.shard().id(), member));
      }
    }
    return withoutDraining(from.shard().id(), keys, members).stream()
        .sorted(
            Comparator.<NodeId, Boolean>comparing(node -> !isUp.test(node))
                .thenComparing(node -> !isLeading.test(node))
                .thenComparingLong(this::firstOf))
        .toList();
  }

  /// Replaces draining servers where another can take the replica. Otherwise splits can add
  /// replicas to a dead server faster than the rebalancer moves them away (rule N10).
  private List<NodeId> withoutDraining(ShardId from, KeyRange keys, List<NodeId> members) {
    List<NodeId> next = members;
    for (NodeId member : members) {
      if (map.node(member).orElseThrow().state() == State.DRAINING) {
        Shard target = new Shard(new ShardMap.Shard(from, keys, 0, next), 0);
        next = moveOff(target, member).map(MembershipOrder::members).orElse(next);
      }
    }
    return next;
  }

  /// Returns an upper bound on a shard's bytes from `start` on, according to its last report.
  long bytesFrom(ShardMap.Shard shard, Key start) {
    return reports
        .of(shard)
        .map(
            report -> {
              boolean isUpperHalf =
                  report
                      .bytes()
                      .middle()
                      .filter(middle -> middle.compareTo(start) <= 0)
                      .isPresent();
              return report.bytes().total() / (isUpperHalf ? 2 : 1) + report.uncountedBytes();
            })
        .orElse(0L);
  }

  /// Refuses a copy for which a server has reported too little disk space. It would stall, and
  /// block garbage collection until withdrawn (rule H10).
  void checkSpace(List<NodeId> servers, long bytes) throws ChangeRefusedException {
    for (NodeId server : servers) {
      long spare = spareBytes(server);
      if (spare <= bytes) {
        throw ChangeRefusedException.temporary(
            "the copy needs about %d MiB on %s, which has %d MiB beyond its disk-headroom: free some space there"
                .formatted(Math.ceilDiv(bytes, MEBIBYTE), server, spare / MEBIBYTE));
      }
    }
  }

  private long spareBytes(NodeId server) {
    return reports.spareBytes().getOrDefault(server, Long.MAX_VALUE);
  }

  private long firstOf(NodeId node) {
    return map.shards().tailMap(new ShardId(1)).values().stream()
        .map(Shard::shard)
        .filter(shard -> !shard.range().isEmpty())
        .filter(shard -> shard.replicas().getFirst().equals(node))
        .count();
  }

  private Optional<List<NodeId>> meeting(
      Policy policy, List<NodeId> present, Predicate<NodeId> mayAdd) {
    return Optional.of(closestPlacement(policy, present, mayAdd))
        .filter(next -> complaint(policy, next).isEmpty());
  }

  /// Returns the members that best approximate a policy, keeping as many current ones as it allows.
  private List<NodeId> closestPlacement(
      Policy policy, List<NodeId> present, Predicate<NodeId> mayAdd) {
    Predicate<NodeId> isLeading = node -> policy.leaderRegion().equals(Optional.of(region(node)));
    Optional<NodeId> leader =
        policy
            .leaderRegion()
            .flatMap(
                _ ->
                    present.stream()
                        .filter(isLeading)
                        .findFirst()
                        .or(() -> best(present, mayAdd.and(isLeading))));
    List<NodeId> members = new ArrayList<>();
    for (NodeId node : Stream.concat(leader.stream(), present.stream()).distinct().toList()) {
      boolean isCrowded =
          policy.survivesRegion() && inRegion(members, region(node)) >= policy.replicas() / 2;
      if (policy.allows(region(node)) && !isCrowded) {
        members.add(node);
      }
    }
    while (members.size() > policy.replicas()) {
      members.remove(memberToRemove(members, node -> !leader.equals(Optional.of(node))));
    }
    for (int lacking = policy.replicas() - members.size(); lacking > 0; lacking--) {
      best(members, mayAdd.and(node -> policy.allows(region(node)))).ifPresent(members::add);
    }
    return members;
  }

  private Optional<Policy> policy(Shard shard) {
    return map.wishes().policy(shard.shard().range());
  }

  /// Returns a shard's policy, without its leader region if no server there can hold a replica.
  /// Otherwise the loss of that region would prevent the replacement of its replicas.
  private Optional<Policy> attainablePolicy(Shard shard, List<NodeId> leaving) {
    Predicate<Node> canLead =
        node ->
            node.state() == State.IN
                && isUp.test(node.id())
                && !leaving.contains(node.id())
                && allowed(shard).and(inLackingLeaderRegion(shard, List.of())).test(node.id());
    return policy(shard)
        .map(
            policy ->
                policy.leaderRegion().isEmpty() || map.nodes().values().stream().anyMatch(canLead)
                    ? policy
                    : policy.withoutLeaderRegion());
  }

  private Predicate<NodeId> allowed(Shard shard) {
    Optional<Policy> placement = policy(shard);
    return node ->
        !isAvoided.test(shard.shard().id(), node)
            && mayHold(shard, node)
            && placement.map(policy -> policy.allows(region(node))).orElse(true);
  }

  /// Keeps the directory off sibling nodes: nodes learn of siblings from the directory, so it must
  /// be reachable without them.
  private boolean mayHold(Shard shard, NodeId node) {
    return !shard.shard().id().equals(ShardId.DIRECTORY) || map.serverOf(node).equals(node);
  }

  private Optional<String> complaint(Policy policy, List<NodeId> members) {
    return policy.complaint(members.stream().map(this::region).toList());
  }

  /// Returns the reason, if any, why a node cannot be retired.
  public Optional<String> complaintAboutRetiring(NodeId node) {
    long replicas = map.replicasOf(node);
    if (replicas > 0) {
      return Optional.of(
          "%s has %d replicas: drain it first, or replace it if it is dead"
              .formatted(node, replicas));
    }
    return reports.shards().entrySet().stream()
        .filter(report -> report.getValue().copies().containsKey(node))
        .findFirst()
        .map(
            report ->
                "%s is copying %s: wait and drain it, or run `meridian admin cancel %2$s`"
                    .formatted(node, report.getKey()));
  }

  /// Refuses a change that would give a replica to a server that is draining, retired or unknown.
  public void checkNewMembers(MembershipOrder order) throws ChangeRefusedException {
    Shard shard = shard(order.shard());
    for (NodeId id : order.members()) {
      if (!shard.members().contains(id)) {
        checkIn(known(id));
      }
    }
    checkServers(shard, order.members());
  }

  /// Refuses two members on one server, which would fail together, and directory members on sibling
  /// nodes (rule N24).
  private void checkServers(Shard shard, List<NodeId> next) throws ChangeRefusedException {
    for (NodeId node : next) {
      Optional<NodeId> rival = SiblingMapOperations.colocated(map, next, node);
      if (rival.isPresent()) {
        throw new ChangeRefusedException(
            "%s and %s run on the same server, which may have only one replica of %s: name a node of another server"
                .formatted(node, rival.get(), shard.shard().id()));
      }
      if (!mayHold(shard, node)) {
        throw new ChangeRefusedException(
            "the directory shard stays on the first node of a server: name %s instead of %s"
                .formatted(map.serverOf(node), node));
      }
    }
  }

  private static void checkIn(Node node) throws ChangeRefusedException {
    if (node.state() != State.IN) {
      throw new ChangeRefusedException(
          node.state() == State.DRAINING
              ? "%s is draining: name another node, or run `meridian admin undrain %1$s`"
                  .formatted(node.id())
              : "%s is retired: name another node".formatted(node.id()));
    }
  }

  // ---- node selection

  private Optional<NodeId> best(List<NodeId> others, Predicate<NodeId> may) {
    return selector().best(others, may, isBusy);
  }

  /// Chooses the member to remove. Prefers a dead one, then one in the region with the most
  /// members, then one with a full disk.
  private NodeId memberToRemove(List<NodeId> members) {
    return memberToRemove(members, _ -> true);
  }

  private NodeId memberToRemove(List<NodeId> members, Predicate<NodeId> mayLeave) {
    return members.stream()
        .filter(mayLeave)
        .max(
            Comparator.<NodeId>comparingInt(node -> isUp.test(node) ? 0 : 1)
                .thenComparingLong(node -> inRegion(members, region(node)))
                .thenComparing(node -> spareBytes(node) <= 0)
                .thenComparingInt(members::indexOf))
        .orElseThrow();
  }

  private long inRegion(List<NodeId> some, RegionId region) {
    return some.stream().filter(node -> region(node).equals(region)).count();
  }

  /// Returns a node's region. A node that the map lacks counts as a region of its own.
  private RegionId region(NodeId node) {
    return map.node(node).map(Node::region).orElseGet(() -> new RegionId("unknown-" + node));
  }

  // ---- validation

  Shard shard(ShardId id) throws ChangeRefusedException {
    return map.shard(id)
        .orElseThrow(
            () ->
                new ChangeRefusedException(
                    "there is no %s: there are %s to %s"
                        .formatted(id, map.shards().firstKey(), map.shards().lastKey())));
  }

  /// Refuses an unknown node, unless it is a member of a shard: such a replica must remain
  /// removable.
  private void checkExists(NodeId id) throws ChangeRefusedException {
    if (map.replicasOf(id) == 0) {
      known(id);
    }
  }

  private Node known(NodeId id) throws ChangeRefusedException {
    return map.node(id)
        .orElseThrow(
            () ->
                new ChangeRefusedException(
                    "there is no %s: `meridian admin nodes` lists them".formatted(id)));
  }

  private NodeId newcomer(Shard shard, NodeId id) throws ChangeRefusedException {
    Node node = known(id);
    if (shard.members().contains(id)) {
      throw new ChangeRefusedException(
          "%s has a replica of %s already".formatted(id, shard.shard().id()));
    }
    checkIn(node);
    if (!isUp.test(id)) {
      throw ChangeRefusedException.temporary(
          "%s does not answer: start it, or name another node".formatted(id));
    }
    return id;
  }

  private static List<NodeId> replaced(List<NodeId> members, NodeId from, NodeId to) {
    return members.stream().map(node -> node.equals(from) ? to : node).toList();
  }

  private MembershipOrder checked(Shard shard, List<NodeId> next) throws ChangeRefusedException {
    return checked(shard, next, List.of());
  }

  /// @param leaving the nodes that are about to leave the cluster
  private MembershipOrder checked(Shard shard, List<NodeId> next, List<NodeId> leaving)
      throws ChangeRefusedException {
    ShardId id = shard.shard().id();
    checkMajority(id, shard.members());
    checkMajority(id, next);
    checkServers(shard, next);
    Optional<Policy> policy = attainablePolicy(shard, leaving);
    Optional<String> broken = policy.flatMap(one -> complaint(one, next));
    boolean wasMet = policy.flatMap(one -> complaint(one, shard.members())).isEmpty();
    if (broken.isPresent() && wasMet) {
      throw new ChangeRefusedException(
          "the policy of %s %s: change that with `meridian admin policy`"
              .formatted(id, broken.get()));
    }
    // A shard may lose its tolerance of a region failure only in order to meet its policy.
    boolean isConforming = !wasMet && broken.isEmpty();
    if (!isConforming && survivesRegions(shard.members()) && !survivesRegions(next)) {
      throw new ChangeRefusedException(
          "%s survives the loss of any region, and would not with %s: it needs one in another region"
              .formatted(id, names(next)));
    }
    return new MembershipOrder(id, shard.configuration(), next);
  }

  void checkMajority(ShardId id, List<NodeId> members) throws ChangeRefusedException {
    List<NodeId> down = members.stream().filter(isUp.negate()).toList();
    if (members.size() - down.size() < Configuration.majority(members)) {
      throw ChangeRefusedException.temporary(
          "%s of %s's members %s do not answer: too few are left to change it"
              .formatted(names(down), id, names(members)));
    }
  }

  private boolean survivesRegions(List<NodeId> members) {
    return Policy.survivesRegion(members.stream().map(this::region).toList());
  }

  private static String names(List<NodeId> nodes) {
    return String.join(", ", new TreeSet<>(nodes.stream().map(NodeId::toString).toList()));
  }
}
