package meridian.directory;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.state.StateMessage.Condition;
import meridian.state.StateMessage.Holding;

/// Decides whether a shard must be rebuilt, and from which replicas, so that no commit is lost
/// needlessly (rules N9, N15).
///
/// The directory records a membership change only after it completes, so the replicas' census
/// replies take precedence. A running member that has not replied counts as intact.
public final class SurvivingReplicas {
  private final ClusterMap.Shard recorded;
  private final ShardId id;
  private final Predicate<NodeId> isUp;
  private final SortedMap<NodeId, Holding> answers;
  private final UnaryOperator<NodeId> serverOf;

  /// The latest configuration that the map or a server knows. It lists previous members only if the
  /// map has not recorded it.
  private final Configuration newest;

  public SurvivingReplicas(
      ClusterMap.Shard recorded, Predicate<NodeId> isUp, Map<NodeId, Holding> answers) {
    this(recorded, isUp, answers, UnaryOperator.identity());
  }

  SurvivingReplicas(
      ClusterMap.Shard recorded,
      Predicate<NodeId> isUp,
      Map<NodeId, Holding> answers,
      UnaryOperator<NodeId> serverOf) {
    this.serverOf = serverOf;
    this.recorded = recorded;
    this.id = recorded.shard().id();
    this.isUp = isUp;
    this.answers = new TreeMap<>(answers);
    this.newest =
        this.answers.values().stream()
            .flatMap(answer -> answer.configuration().stream())
            .filter(known -> known.number() > recorded.configuration())
            .max(
                Comparator.comparingInt(Configuration::number)
                    .thenComparingInt(known -> known.before().size()))
            .orElse(new Configuration(recorded.configuration(), recorded.members(), List.of()));
  }

  /// Returns the configuration in which the survivors continue. The fewer replicas are eligible to
  /// survive, the higher its configuration number. So if another replica is lost and the shard is
  /// rebuilt again, the second rebuild supersedes the first, even if the announcement of the first
  /// is still in transit.
  ///
  /// @throws ChangeRefusedException if the shard can elect a leader, or has no usable replica
  public Configuration rebuilt() throws ChangeRefusedException {
    return rebuilt(List.of());
  }

  /// Like [#rebuilt()], but also checks that the necessary servers have replied.
  ///
  /// @param servers all servers of the cluster
  /// @throws ChangeRefusedException also if the choice depends on a running server that has not
  ///   replied
  public Configuration rebuilt(Collection<NodeId> servers) throws ChangeRefusedException {
    if (canElect()) {
      throw new ChangeRefusedException(
          ("a majority of %s answers: `meridian admin replace` loses nothing, but needs a leader."
                  + " If the shard elects none, see \"A majority is lost\" in docs/operate/recovery.md")
              .formatted(id));
    }
    List<NodeId> candidates = candidates();
    List<NodeId> left = eligible();
    List<NodeId> best = survivors();
    checkAnswered(servers, best);
    if (left.isEmpty()) {
      throw new ChangeRefusedException(noReplica());
    }
    int limit = newest.before().isEmpty() ? newest.majority() : electors().size() + 1;
    return new Configuration(
        newest.number() + (limit - candidates.size()) * Configuration.REBUILD_STEP,
        left.stream().filter(best::contains).toList(),
        List.of());
  }

  private List<NodeId> eligible() {
    List<NodeId> candidates = candidates();
    return candidates.isEmpty() ? copies() : candidates;
  }

  /// Keeps at most two survivors: of three, two could elect a leader that lacks entries that the
  /// third has applied. The others erase their replicas (rule N13).
  private List<NodeId> survivors() {
    return onePerServer(eligible()).sorted(byLog().reversed()).limit(2).toList();
  }

  /// Keeps the best replica of each server, since two members must not fail together (rule N24). A
  /// server has two during a move between its nodes.
  private Stream<NodeId> onePerServer(List<NodeId> nodes) {
    Map<NodeId, NodeId> best = new LinkedHashMap<>();
    nodes.forEach(node -> best.merge(serverOf.apply(node), node, BinaryOperator.maxBy(byLog())));
    return best.values().stream();
  }

  /// Refuses the rebuild if it depends on a running server that has not replied. That server may
  /// have the newest replica, which the rebuild would erase. A survivor that has not replied may be
  /// unusable, so no other copy is erased in its favor (rule N15).
  private void checkAnswered(Collection<NodeId> servers, List<NodeId> survivors)
      throws ChangeRefusedException {
    boolean isCopyAtRisk =
        survivors.stream().noneMatch(answers::containsKey) && !copies().isEmpty();
    Optional<NodeId> silent =
        servers.stream()
            .filter(isUp.and(node -> !answers.containsKey(node)))
            .filter(node -> isCopyAtRisk || !survivors.contains(node))
            .findFirst();
    if (silent.isPresent()) {
      throw ChangeRefusedException.temporary(
          ("%1$s is running, but has not reported what it has of %2$s, so a rebuild could"
                  + " erase the best replica: repeat this command")
              .formatted(silent.get(), id));
    }
  }

  /// The usable replica with the best log, from which an election or a rebuild would continue.
  public Optional<NodeId> best() {
    return eligible().stream().max(byLog());
  }

  /// The replica that a rebuild would keep beside the best.
  Optional<NodeId> second() {
    return survivors().stream().filter(node -> !best().equals(Optional.of(node))).findFirst();
  }

  /// The replica that leads the newest configuration, if one does.
  Optional<NodeId> leader() {
    return answers.entrySet().stream()
        .filter(one -> one.getValue().leads() && mayHaveNewestLog(one.getKey()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /// The servers that are down, and may have voted in the group.
  public List<NodeId> lost() {
    return Stream.concat(electors().stream(), recorded.members().stream())
        .filter(isUp.negate())
        .distinct()
        .toList();
  }

  /// The latest configuration that the map or a server knows.
  public Configuration newest() {
    return newest;
  }

  /// Whether the shard can elect a leader without a rebuild. That takes a majority of the current
  /// members. Until one of them has a log of the current configuration, it also takes a majority of
  /// the previous members, so that no chosen entry is lost (rule N2). Damaged replicas count as
  /// voters only while the shard has a leader that can repair them.
  boolean canElect() {
    boolean isLed = answers.values().stream().anyMatch(Holding::leads);
    Predicate<NodeId> votes =
        isUp.and(node -> isLed || condition(node) != Condition.DAMAGED)
            .and(node -> !ignoresRebuild(node));
    return isMajority(newest.members(), votes)
        && (newest.before().isEmpty()
            || newest.members().stream().filter(votes).anyMatch(this::mayHaveNewestLog)
            || isMajority(newest.before(), votes.and(node -> condition(node) != Condition.ABSENT)));
  }

  /// Whether a replica has incomplete state from before the latest rebuild. Such a replica ignores
  /// that rebuild, to avoid mixing two histories (rule N13). It may still have been chosen as a
  /// member, if its status reply was late or lost.
  private boolean ignoresRebuild(NodeId node) {
    return condition(node) == Condition.IN_PIECES
        && answer(node).flatMap(Holding::configuration).filter(newest::isRebuiltSince).isPresent();
  }

  private static boolean isMajority(List<NodeId> members, Predicate<NodeId> counts) {
    return members.stream().filter(counts).count() >= Configuration.majority(members);
  }

  /// Returns the replicas eligible to survive. Previous members may have the only copy of a commit,
  /// so they qualify until a member has a log of the newest configuration.
  private List<NodeId> candidates() {
    List<NodeId> members = newest.members().stream().filter(this::isUsable).toList();
    if (members.stream().filter(answers::containsKey).anyMatch(this::mayHaveNewestLog)) {
      return members;
    }
    return Stream.concat(members.stream(), newest.before().stream().filter(this::hasUsableLog))
        .distinct()
        .toList();
  }

  /// Returns the replicas that were joining or leaving the shard, from which it is rebuilt as a
  /// last resort.
  private List<NodeId> copies() {
    return answers.keySet().stream()
        .filter(this::hasUsableLog)
        .filter(
            node ->
                answer(node)
                    .flatMap(Holding::configuration)
                    .filter(known -> known.number() == newest.number())
                    .isPresent())
        .toList();
  }

  private String noReplica() {
    List<NodeId> unusable =
        electors().stream().filter(isUp).filter(any -> condition(any) != Condition.ABSENT).toList();
    String found =
        unusable.isEmpty()
            ? "no replica of %s answers".formatted(id)
            : "the replicas of %s on %s are damaged, or were still receiving its state"
                .formatted(id, MapText.names(unusable));
    String start = lost().isEmpty() ? "" : "start one of %s, or ".formatted(MapText.names(lost()));
    return "%s: %srestore a backup into a new cluster".formatted(found, start);
  }

  private List<NodeId> electors() {
    return Stream.concat(newest.members().stream(), newest.before().stream()).distinct().toList();
  }

  /// Orders replicas by log ballot and then length, as an election does to avoid losing chosen
  /// entries (rule P2).
  private Comparator<NodeId> byLog() {
    return Comparator.comparing(this::logBallot)
        .thenComparingLong(node -> answer(node).map(this::length).orElse(0L));
  }

  /// Returns a log's length for ranking. Under a live leader, logs grow during the census and their
  /// lengths are not comparable; the leader's is the longest.
  private long length(Holding log) {
    if (log.leads()) {
      return Long.MAX_VALUE;
    }
    boolean grows =
        answers.values().stream()
            .anyMatch(any -> any.leads() && any.logBallot().equals(log.logBallot()));
    return grows ? 0 : log.slotLast();
  }

  private boolean isUsable(NodeId node) {
    return isUp.test(node) && condition(node) == Condition.WHOLE;
  }

  private boolean hasUsableLog(NodeId node) {
    return isUsable(node) && logBallot(node).isAbove(Ballot.ZERO);
  }

  private boolean mayHaveNewestLog(NodeId node) {
    return !answers.containsKey(node) || logBallot(node).configuration() == newest.number();
  }

  private Condition condition(NodeId node) {
    return answer(node).map(Holding::condition).orElse(Condition.WHOLE);
  }

  private Ballot logBallot(NodeId node) {
    return answer(node).map(Holding::logBallot).orElse(Ballot.ZERO);
  }

  private Optional<Holding> answer(NodeId node) {
    return Optional.ofNullable(answers.get(node));
  }
}
