package meridian.shard.placement;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.ServerMessage.ServerLoad;

/// Decides once per round which shard leaders a server hands to nearby servers (rule B9).
/// *Gathering* concentrates the leaders on one server, which gives the largest batches and so uses
/// the least CPU time. *Shedding* hands leaders away when that server becomes the bottleneck.
///
/// Gathering always moves leaders towards the server that leads more shards, and shedding towards
/// one with fewer requests, so neither moves leaders in a cycle. The two do not alternate either:
/// after shedding, no nearby server gathers until the load has fallen.
public final class GatheringPlanner {
  /// A shard that this server leads.
  ///
  /// @param successors the nearby replicas that may take over now
  public record LedShard(ShardId shard, long requests, List<NodeId> successors) {}

  private record Report(ServerLoad load, long round) {}

  /// An event loop with this much CPU time is a bottleneck. Time spent waiting for a core does not
  /// count.
  private static final int BUSY_PERCENT = 70;

  /// The lower bottleneck threshold that applies if the machine is saturated.
  private static final int STARVED_PERCENT = 30;

  private static final int SATURATED_IDLE_PERCENT = 10;
  private static final int SPARE_PERCENT = 50;
  private static final int REPORT_ROUNDS = 3;

  /// The rounds to wait after leaders have moved, so that servers can exchange load reports.
  /// Otherwise two servers could hand their leaders to each other.
  private static final int STABLE_ROUNDS = 2;

  static final int BUSY_ROUNDS = 10;
  static final int CALM_ROUNDS = 120;
  private static final int CALM_ROUNDS_MAX = 64 * CALM_ROUNDS;

  /// The minimum number of rounds between two decisions to shed leaders. A new leader needs about
  /// this long to measure its load.
  private static final int SHED_REST_ROUNDS = 60;

  private final NodeId self;
  private final Map<NodeId, Report> reports = new TreeMap<>();
  private ServerLoad own = new ServerLoad(0, 0, 0, 0, false, List.of());
  private long round;
  private long changedRound;
  private long shedRound = -SHED_REST_ROUNDS;
  private int busyRounds;
  private int calmRounds;
  private int calmRoundsNeeded = CALM_ROUNDS;

  /// The round in which this server last allowed gathering to resume.
  private long calmedRound = -CALM_ROUNDS;

  /// The event loop's CPU usage when this server last shed leaders; zero once the load has fallen.
  private int shedAtPercent;

  public GatheringPlanner(NodeId self) {
    this.self = self;
  }

  public void onLoadReport(NodeId from, ServerLoad load) {
    Report before = reports.put(from, new Report(load, round));
    if (before == null || before.load().leaders() > load.leaders()) {
      changedRound = round;
    }
  }

  /// Returns the load report to send to nearby servers after a round.
  public ServerLoad report() {
    return own;
  }

  /// Returns the handovers of the next round.
  ///
  /// @param pinned the shards for which this server knows a pin
  public Map<ShardId, NodeId> plan(
      List<LedShard> led, List<ShardId> pinned, GatheringHost.Usage usage) {
    round++;
    reports.values().removeIf(report -> round - report.round() > REPORT_ROUNDS);
    if (led.size() != own.leaders()) {
      changedRound = round;
    }
    watchForCalm(usage);
    own =
        new ServerLoad(
            led.size(),
            led.stream().mapToLong(LedShard::requests).sum(),
            usage.loopPercent(),
            usage.idlePercent(),
            shedAtPercent > 0,
            pinned);
    busyRounds =
        isBusy() && loads().anyMatch(GatheringPlanner::hasSpareCapacity) ? busyRounds + 1 : 0;
    if (busyRounds >= BUSY_ROUNDS && round - shedRound >= SHED_REST_ROUNDS) {
      return shed(led);
    }
    return mayGather() ? gather(led) : new TreeMap<>();
  }

  private boolean isBusy() {
    return own.loopPercent()
        >= (own.idlePercent() < SATURATED_IDLE_PERCENT ? STARVED_PERCENT : BUSY_PERCENT);
  }

  /// Returns whether a server can take more leaders. Its machine must have idle CPU time too: an
  /// idle event loop is no help if it shares saturated cores with this server.
  private static boolean hasSpareCapacity(ServerLoad load) {
    return load.loopPercent() < BUSY_PERCENT && load.idlePercent() >= SPARE_PERCENT;
  }

  /// Allows gathering again once one event loop could do the work of all leading servers, with a
  /// third to spare, for enough rounds in a row.
  private void watchForCalm(GatheringHost.Usage usage) {
    int total =
        usage.loopPercent()
            + loads().filter(load -> load.requests() > 0).mapToInt(ServerLoad::loopPercent).sum();
    calmRounds = 3 * total < 2 * shedAtPercent ? calmRounds + 1 : 0;
    if (calmRounds >= calmRoundsNeeded) {
      calmedRound = round;
      shedAtPercent = 0;
    }
  }

  private boolean mayGather() {
    boolean keepsSpread = own.keepsSpread() || loads().anyMatch(ServerLoad::keepsSpread);
    return !keepsSpread
        && own.loopPercent() < SPARE_PERCENT
        && round - changedRound >= STABLE_ROUNDS;
  }

  private Map<ShardId, NodeId> gather(List<LedShard> led) {
    Comparator<NodeId> byRank =
        Comparator.<NodeId>comparingInt(node -> loadOf(node).leaders())
            .thenComparing(Comparator.reverseOrder());
    Map<ShardId, NodeId> moves = new TreeMap<>();
    for (LedShard one : led) {
      successors(one)
          .filter(
              node -> loadOf(node).loopPercent() < BUSY_PERCENT && byRank.compare(node, self) > 0)
          .max(byRank)
          .ifPresent(node -> moves.put(one.shard(), node));
    }
    return moves;
  }

  /// Hands over the busiest shards first, each only if its successor stays clearly less loaded than
  /// this server was.
  private Map<ShardId, NodeId> shed(List<LedShard> led) {
    Map<ShardId, NodeId> moves = new TreeMap<>();
    Map<NodeId, Long> given = new TreeMap<>();
    ToLongFunction<NodeId> requests =
        node -> loadOf(node).requests() + given.getOrDefault(node, 0L);
    long kept = own.requests();
    for (LedShard one :
        led.stream().sorted(Comparator.comparingLong(LedShard::requests).reversed()).toList()) {
      Optional<NodeId> target =
          successors(one)
              .filter(node -> hasSpareCapacity(loadOf(node)))
              .min(Comparator.comparingLong(requests));
      if (target.isPresent()
          && one.requests() > 0
          && 10 * (requests.applyAsLong(target.get()) + one.requests()) < 9 * kept) {
        moves.put(one.shard(), target.get());
        given.merge(target.get(), one.requests(), Long::sum);
        kept -= one.requests();
        keepSpread();
      }
    }
    return moves;
  }

  /// Suspends gathering after shedding. If this server is overloaded again soon after gathering
  /// resumed, the next suspension is longer. That can happen when the other servers are faster: the
  /// CPU usage that they report understates what their load would cost here.
  private void keepSpread() {
    if (shedAtPercent == 0) {
      boolean isRelapse = round - calmedRound < CALM_ROUNDS;
      calmRoundsNeeded = isRelapse ? Math.min(4 * calmRoundsNeeded, CALM_ROUNDS_MAX) : CALM_ROUNDS;
    }
    shedRound = round;
    shedAtPercent = Math.min(own.loopPercent(), BUSY_PERCENT);
  }

  private Stream<NodeId> successors(LedShard one) {
    return one.successors().stream()
        .filter(node -> reports.containsKey(node) && !loadOf(node).pinned().contains(one.shard()));
  }

  private Stream<ServerLoad> loads() {
    return reports.values().stream().map(Report::load);
  }

  private ServerLoad loadOf(NodeId node) {
    return node.equals(self)
        ? own
        : Invariant.present(reports.get(node), "%s has not reported", node).load();
  }
}
