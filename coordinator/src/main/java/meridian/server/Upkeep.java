package meridian.server;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import meridian.client.MeridianException;
import meridian.directory.Automation;
import meridian.directory.ClockSteward;
import meridian.directory.ClusterMap;
import meridian.directory.CutSteward;
import meridian.directory.Planner;
import meridian.directory.Refused;
import meridian.directory.ReportRows;
import meridian.directory.Reports;
import meridian.directory.Steward;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.ClockRule;
import meridian.storage.Feature;

/// A server's part in a cluster that looks after itself: it reports on the shards that it leads,
/// and while it leads the directory it does what the stewards say.
final class Upkeep implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("meridian.cluster");
  private static final Duration REPORT_EVERY = Duration.ofSeconds(1);
  private static final Duration PLAN_EVERY = Duration.ofMillis(500);

  private interface Chore {
    void run() throws Refused;
  }

  private final HostedNode node;
  private final MapKeeper keeper;
  private final Survey survey;
  private final List<Thread> threads;
  private volatile boolean isClosed;
  private Steward steward = new Steward();
  private CutSteward cutSteward = new CutSteward();
  private final ClockSteward clockSteward = new ClockSteward();
  private Reports written = Reports.NONE;

  /// The step of a change of clocks that this server has last confirmed.
  private long confirmedVersion;

  /// What the steward wanted last; it wants the same until that is done.
  private Optional<Steward.Step> wanted = Optional.empty();

  Upkeep(HostedNode node, Survey survey) {
    this.node = node;
    this.keeper = node.map();
    this.survey = survey;
    // Two, since it may take a minute to count a large shard.
    this.threads =
        List.of(
            repeating("survey", REPORT_EVERY, this::report),
            repeating("steward", PLAN_EVERY, this::plan));
  }

  void start() {
    threads.forEach(Thread::start);
  }

  private Thread repeating(String name, Duration pause, Chore chore) {
    return Thread.ofPlatform()
        .daemon()
        .name("meridian-" + name)
        .unstarted(
            () -> {
              while (!isClosed) {
                try {
                  Thread.sleep(pause);
                  chore.run();
                } catch (InterruptedException closed) {
                  return;
                } catch (Refused | MeridianException notNow) {
                  LOG.log(Level.DEBUG, "the {0} has to wait: {1}", name, notNow.getMessage());
                } catch (RuntimeException failure) {
                  LOG.log(
                      Level.WARNING,
                      "the {0} has failed, and tries again: {1}",
                      name,
                      failure.toString());
                }
              }
            });
  }

  private void report() throws Refused {
    Reports own = survey.take();
    keeper.measured(own);
    Automation automation = keeper.map().automation();
    if (own.shards().values().stream()
        .anyMatch(shard -> automation.isTooLarge(shard.bytes().total()))) {
      keeper.use(Feature.CESSIONS);
    }
    if (!isClosed && keeper.sharesReports() && !own.equals(written)) {
      ReportRows.write(node.server().directory(), node.server().self(), own);
      written = own;
    }
  }

  private void confirmClocks() {
    LiveClocks clocks = keeper.clocks();
    if (clocks.isChanging() && clocks.rule().version() > confirmedVersion) {
      clocks.confirm(node.server().directory(), node.server().self());
      confirmedVersion = clocks.rule().version();
    }
  }

  private void changeClocks(long nowMillis) throws Refused {
    LiveClocks clocks = keeper.clocks();
    if (!clocks.isChanging()) {
      return;
    }
    Optional<ClockRule> next =
        clockSteward.next(
            clocks.rule(),
            clocks.wanted(),
            clocks.isKnownToAll(node.server().directory()),
            nowMillis);
    if (next.isPresent()) {
      keeper.change(
          before -> before.changes() == clocks.map().changes() ? clocks.with(next.get()) : before);
    }
  }

  private void plan() throws Refused {
    confirmClocks();
    if (node.view().replica(ShardId.DIRECTORY).filter(NodeView.Replica::isSettled).isEmpty()) {
      // Nodes may come back, and loads change, while another node watches.
      steward = new Steward();
      cutSteward = new CutSteward();
      return;
    }
    ClusterMap map = keeper.map();
    Reports reports = keeper.reports();
    long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    changeClocks(nowMillis);
    moveReplicas(map, reports, nowMillis);
    Optional<CutSteward.Step> cut = cutSteward.next(map, keeper::isUp, reports, nowMillis);
    if (cut.isPresent()) {
      keeper.use(Feature.CESSIONS);
      keeper.cut(
          cut.get().why(), before -> before.changes() == map.changes() ? cut.get().map() : before);
    }
  }

  private void moveReplicas(ClusterMap map, Reports reports, long nowMillis) throws Refused {
    boolean isCopying =
        reports.shards().values().stream().anyMatch(shard -> !shard.copies().isEmpty());
    // Balance waits for the copies of others, and leaves a cluster alone that is as its file says.
    boolean mayBalance = map.changes() > 0 && !isCopying;
    ClusterMap seen =
        mayBalance ? map : map.with(new Automation(map.automation().replaceAfter(), false));
    Optional<Steward.Step> planned = steward.next(seen, keeper::isUp, reports, nowMillis);
    // Loads change all the time, and a copy that was begun anew for each change would never end.
    Optional<Steward.Step> next =
        wanted.filter(step -> isUnderWay(step.order(), map, reports)).or(() -> planned);
    if (next.isPresent()) {
      Planner.Order order = next.get().order();
      keeper.use(Feature.CONFIGURATIONS);
      if (!next.equals(wanted)) {
        keeper.note(
            "%s: %s is to have its replicas on %s"
                .formatted(next.get().why(), order.shard(), MapKeeper.names(order.members())));
      }
      keeper.order(order);
    }
    wanted = next;
  }

  private boolean isUnderWay(Planner.Order order, ClusterMap map, Reports reports) {
    Set<NodeId> copies =
        map.shard(order.shard())
            .filter(shard -> shard.configuration() == order.present())
            .flatMap(shard -> reports.of(shard.shard()))
            .map(report -> report.copies().keySet())
            .orElse(Set.of());
    return !copies.isEmpty()
        && order.members().containsAll(copies)
        && copies.stream().allMatch(keeper::isUp);
  }

  /// Returns once nothing here reads the stores any more.
  @Override
  public void close() {
    isClosed = true;
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
  }
}
