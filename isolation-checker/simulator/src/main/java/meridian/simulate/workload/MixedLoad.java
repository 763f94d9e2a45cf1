package meridian.simulate.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.shard.ShardReplica;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.LeaseChecks;
import meridian.simulate.oracle.VersionOracle;
import meridian.storage.CorruptRecord;
import meridian.txn.Session;

/// Runs a trimmed queue, expiring keys, leases, programs, request ids and a continuous backup
/// together, and names the background work that has not kept up with them.
public final class MixedLoad {
  public static final String NAME = "mixed";
  public static final int CLIENTS = 4;

  /// The approximate write rate when regions are far apart.
  public static final int CHANGES_PER_SECOND = 25;

  private static final long CHECK_MICROS = 100_000;

  private final TrimmedQueueWorkload queue = new TrimmedQueueWorkload();
  private final RepeatedRequests requests = new RepeatedRequests();
  private final GatewayLocks gatewayLocks = new GatewayLocks();
  private final ProgramBursts programs = new ProgramBursts();
  private final ContinuousBackup backup = new ContinuousBackup();
  private final AbandonedLockScenario lock = new AbandonedLockScenario();
  private final RangeDeletionCostChecks sweeps = new RangeDeletionCostChecks();

  /// Returns one workload per client.
  public List<Workload> workloads() {
    return List.of(queue, new ExpiryWorkload(), new Application(true), new Application(false));
  }

  /// Returns one workload per client, with registers in place of leases, locks and request ids.
  /// Their transactions rarely conflict, so they can commit without a leader, and the checker sees
  /// their reads.
  public List<Workload> workloadsWithRegisters() {
    return List.of(queue, new ExpiryWorkload(), new Backup(), RegisterWorkload.sparse());
  }

  public ContinuousBackup backup() {
    return backup;
  }

  /// Starts the version-loss and abandoned-lock scenarios, whose checks need a cluster without
  /// other faults.
  public void beginEpisodes(SimulatedCluster cluster) {
    backup.faults().begin(cluster);
    lock.begin(cluster);
  }

  public Optional<String> unfinishedEpisode() {
    return backup.faults().unfinished().or(lock::unfinished);
  }

  /// Checks the sweeping of deleted ranges, now and periodically.
  public void checkSweeps(SimulatedCluster cluster) {
    sweeps.check(cluster);
    cluster.world().after(CHECK_MICROS, () -> checkSweeps(cluster));
  }

  /// Returns a check that reports any background work that was due at the time of this call and is
  /// still unfinished. Passing it within a fixed time under steady load shows that the backlog is
  /// bounded.
  public Supplier<Optional<String>> backlog(SimulatedCluster cluster) {
    VersionOracle versions = cluster.oracles().versions();
    Timestamp time = versions.newest();
    KeyRange trimmed = queue.trimmed();
    return () ->
        backup
            .behind(time)
            .or(
                () ->
                    Optional.of("the queue accepts no writes")
                        .filter(_ -> queue.trimmed().equals(trimmed)))
            .or(() -> versions.lifetimes().unexpired(time))
            .or(
                () ->
                    cluster
                        .replicas()
                        .filter(
                            one ->
                                !one.shard().id().equals(ShardId.DIRECTORY)
                                    && !one.shard().range().isEmpty())
                        .flatMap(
                            one ->
                                garbage(cluster, one, time, trimmed)
                                    .map(
                                        what ->
                                            one.shard().id()
                                                + " on "
                                                + one.group().self()
                                                + " "
                                                + what)
                                    .stream())
                        .findFirst())
            .or(() -> new LeaseChecks(versions).unreapedSince(time));
  }

  /// Describes garbage from before `time` that a replica has not collected yet, if any.
  public static Optional<String> garbage(
      SimulatedCluster cluster, ShardReplica replica, Timestamp time, KeyRange trimmed) {
    // The horizon of a shard without writes stops at its last transaction.
    if (replica
        .shardState()
        .horizon()
        .isBefore(Timestamp.min(time, replica.shardState().ctsMax()))) {
      return Optional.of(
          "has its horizon at " + replica.shardState().horizon() + ", before " + time);
    }
    if (replica.shardState().versions().tombstones().stream()
        .anyMatch(one -> one.ts().isBefore(time))) {
      return Optional.of("keeps a range tombstone from before " + time);
    }
    try {
      return cluster
          .world()
          .machine(replica.group().self())
          .disk()
          .state()
          .piece(replica.shard().id(), trimmed, Timestamp.MAX, 1)
          .rows()
          .stream()
          .findFirst()
          .map(row -> "still stores " + row);
    } catch (CorruptRecord damaged) {
      return Optional.of("still stores a damaged version in " + trimmed);
    }
  }

  public Optional<String> violation(VersionOracle versions) {
    return requests
        .violation(versions)
        .or(() -> programs.violation(versions))
        .or(new LeaseChecks(versions)::earlyEnd);
  }

  /// A workload that runs only background tasks, and no transaction scripts.
  private abstract static class Background implements Workload {

    @Override
    public String name() {
      return "application";
    }

    @Override
    public boolean hasNext() {
      return false;
    }

    @Override
    public Script next(SeededRandom chance) {
      throw new IllegalStateException("an application has no scripts");
    }
  }

  private final class Backup extends Background {
    @Override
    public List<ClientTask> tasks(Session session, SimulatedCluster cluster, SeededRandom chance) {
      return List.of(new BlockingTask(session, task -> backup.follow(task, cluster, chance)));
    }
  }

  private final class Application extends Background {
    private final boolean runsBackup;

    Application(boolean runsBackup) {
      this.runsBackup = runsBackup;
    }

    @Override
    public List<ClientTask> tasks(Session session, SimulatedCluster cluster, SeededRandom chance) {
      List<ClientTask> tasks = new ArrayList<>();
      tasks.add(new LeaseHolder(session, cluster.world().tally(), chance));
      tasks.add(
          new BlockingTask(session, task -> requests.send(task, cluster.world().tally(), chance)));
      tasks.add(
          new BlockingTask(
              session, task -> gatewayLocks.step(task, cluster.world().tally(), chance)));
      if (runsBackup) {
        tasks.addAll(new Backup().tasks(session, cluster, chance));
      } else {
        tasks.add(programs.task(session, chance));
        tasks.add(lock.task(session, cluster));
        tasks.add(new CommitBurst(session, chance.split("commit bursts")));
      }
      return tasks;
    }
  }
}
