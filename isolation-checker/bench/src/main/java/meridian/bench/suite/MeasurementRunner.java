package meridian.bench.suite;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import meridian.bench.AccessOptions;
import meridian.bench.BenchJob;
import meridian.bench.BenchmarkException;
import meridian.bench.DataOptions;
import meridian.bench.Progress;
import meridian.bench.cluster.ResourceUsage;
import meridian.bench.cluster.TargetCluster;
import meridian.bench.load.Loop;
import meridian.bench.load.Tally;
import meridian.bench.load.Workload;
import meridian.bench.report.Costs;
import meridian.bench.report.Phase;
import meridian.bench.report.RunResult;

/// Measures one store with the procedure common to all: load, warm up, wait for stable leaders,
/// measure, verify and suspend.
final class MeasurementRunner implements AutoCloseable {
  /// The length of a warm-up step. Code counts as warm after a step with nearly idle JIT compilers.
  static final long STEP_MILLIS = 3_000;

  /// The ramp-up time, in which all clients start before a measurement.
  private static final long RAMP_MILLIS = 1_000;

  /// Leadership counts as stable after this many warm-up steps without a leader change.
  private static final int SETTLE_STEPS = 2;

  private static final long SETTLE_MILLIS_MAX = 30_000;

  /// Identifies the code that a job exercises, so that jobs that differ only in size share a JIT
  /// warm-up.
  private record CodePath(Workload workload, AccessOptions access) {
    static CodePath of(BenchJob job) {
      return new CodePath(job.plan().workload(), job.access());
    }
  }

  private final StoreUnderTest contender;
  private final BenchSettings settings;
  private final Progress progress;
  private final Dataset dataset;
  private final ProcessSuspender suspension = new ProcessSuspender();
  private final WriteLoadTimeline writes = new WriteLoadTimeline();
  private final Set<CodePath> warm = new HashSet<>();
  private List<String> connectedTo = List.of();
  private int stableSteps;
  private long runs;

  MeasurementRunner(StoreUnderTest contender, BenchSettings settings, Progress progress) {
    this.contender = contender;
    this.settings = settings;
    this.progress = progress;
    dataset = new Dataset(contender, progress);
  }

  StoreUnderTest contender() {
    return contender;
  }

  /// Suspends the store's processes until its next measurement.
  void suspend() throws BenchmarkException, IOException {
    if (!suspension.isActive() && !contender.processes().isEmpty()) {
      contender.disconnect();
      connectedTo = List.of();
      stableSteps = 0;
      suspension.suspend(contender.processes());
    }
  }

  /// Runs a job without measuring it, to prepare the store for the next measurement.
  void load(BenchJob job) throws BenchmarkException, IOException, InterruptedException {
    prepare(job, contender.name());
    run(job.lasting(0, job.plan().millis()), Loop.Watcher.until(() -> false));
  }

  RunResult measure(BenchJob job, int round, Optional<Phase> phase, OptionalDouble wideRoundTrips)
      throws BenchmarkException, IOException, InterruptedException {
    String what =
        "%s %s, %d clients, round %d/%d"
            .formatted(
                contender.name(),
                job.plan().workload(),
                job.plan().clients(),
                round,
                settings.rounds());
    prepare(job, what);
    String leaders = contender.servers().leaders();
    List<ResourceUsage> samples = new ArrayList<>();
    Runnable sample = () -> samples.add(contender.usage());
    Tally tally =
        run(
            job.lasting(leadInMillis(job), job.plan().millis()),
            progress.watch(what, sample, sample));
    RunResult.Conditions conditions = conditions(job, tally, leaders, phase);
    progress.startPhase("%s: %,.0f per second".formatted(what, tally.perSecond()));
    dataset.verify(job);
    return new RunResult(
        contender.name(),
        round,
        contender.variant(),
        job.plan(),
        contender.access(job),
        tally,
        Costs.between(samples.getFirst(), samples.getLast(), tally.committed()),
        wideRoundTrips,
        contender.leastMillis(job),
        conditions);
  }

  private void prepare(BenchJob job, String what)
      throws BenchmarkException, IOException, InterruptedException {
    if (suspension.isActive()) {
      progress.startPhase(contender.name() + ": resuming");
      suspension.resume();
      contender.servers().awaitReady();
    }
    followEndpoints();
    dataset.prepare(job.plan());
    if (warm.add(CodePath.of(job))) {
      progress.startPhase(what + ": waiting for the compilers");
      warmUp(busiestLike(job));
    }
    // Wait for stable leaders: suspending the servers causes elections, and leaders may then move
    // with the load.
    long left = Math.min(job.plan().warmUpMillis(), SETTLE_MILLIS_MAX);
    while (left > 0 && stableSteps < SETTLE_STEPS) {
      progress.startPhase(what + ": waiting for stable leaders");
      left -= step(job, left);
    }
    followEndpoints();
  }

  /// Reconnects if the endpoints have changed: the endpoint of etcd is its current leader.
  private void followEndpoints() throws BenchmarkException, IOException {
    List<String> endpoints = contender.servers().endpoints();
    if (!endpoints.equals(connectedTo)) {
      contender.connect();
      connectedTo = endpoints;
    }
  }

  /// Returns the equivalent job with the most clients, which warms up the JIT compilers fastest.
  private BenchJob busiestLike(BenchJob job) {
    return settings.jobs().stream()
        .filter(other -> CodePath.of(other).equals(CodePath.of(job)))
        .filter(other -> other.plan().warehouses().equals(job.plan().warehouses()))
        .max(Comparator.comparingInt(other -> other.plan().clients()))
        .orElse(job);
  }

  private void warmUp(BenchJob job) throws BenchmarkException, IOException, InterruptedException {
    long left = job.plan().warmUpMillis();
    while (left > 0) {
      ResourceUsage before = contender.usage();
      left -= step(job, left);
      // End the warm-up once the JIT compilers are idle, which cannot be observed in an external
      // cluster.
      if (!(contender.servers() instanceof TargetCluster.Connected)
          && contender.usage().isWarmSince(before)) {
        return;
      }
    }
  }

  /// Runs one step of unmeasured load, and returns its duration in milliseconds. That includes the
  /// operations in flight at its end, which can take a cold store far longer than the step itself.
  private long step(BenchJob job, long millisMax)
      throws BenchmarkException, IOException, InterruptedException {
    long start = System.nanoTime();
    String leaders = contender.servers().leaders();
    long planned = Math.min(STEP_MILLIS, millisMax);
    Tally tally = run(job.lasting(0, planned), Loop.Watcher.until(() -> false));
    boolean isStable = tally.committed() > 0 && leaders.equals(contender.servers().leaders());
    stableSteps = isStable ? stableSteps + 1 : 0;
    return Math.max(planned, Duration.ofNanos(System.nanoTime() - start).toMillis());
  }

  /// Returns how long to run a job before measuring it. If a retention period is configured, a
  /// write workload runs until its first writes are due for garbage collection, so that the
  /// measurement includes the cost of collection.
  private long leadInMillis(BenchJob job) {
    long ramp = Math.min(RAMP_MILLIS, job.plan().warmUpMillis());
    Optional<Duration> retention =
        contender.variant().flatMap(variant -> variant.shape().retention());
    if (retention.isEmpty() || !job.plan().workload().writes()) {
      return ramp;
    }
    return ramp + writes.leadIn(System.nanoTime(), retention.get()).toMillis();
  }

  private Tally run(BenchJob job, Loop.Watcher watcher)
      throws BenchmarkException, IOException, InterruptedException {
    long start = System.nanoTime();
    // Use a new seed for each run. Otherwise the measurement would access the same keys as the
    // warm-up, and find them all cached.
    Tally tally = contender.run(job.reseeded(runs++), watcher);
    if (job.plan().workload().writes()) {
      writes.add(start, System.nanoTime());
    }
    return tally;
  }

  private RunResult.Conditions conditions(
      BenchJob job, Tally tally, String leadersBefore, Optional<Phase> phase) {
    long end = System.nanoTime();
    long start = end - tally.nanos();
    String leadersAfter = contender.servers().leaders();
    String leaders =
        leadersAfter.equals(leadersBefore) ? leadersAfter : leadersBefore + ">" + leadersAfter;
    if (contender.variant().isEmpty() || !job.plan().workload().writes()) {
      return new RunResult.Conditions(
          leaders, OptionalDouble.empty(), OptionalDouble.empty(), phase);
    }
    DataOptions shape = contender.variant().get().shape();
    return new RunResult.Conditions(
        leaders,
        OptionalDouble.of(writes.expiringShare(start, end, shape.versionRetention())),
        OptionalDouble.of(writes.expiringShare(start, end, shape.outcomeRetention())),
        phase);
  }

  @Override
  public void close() {
    suspension.close();
    contender.close();
  }
}
