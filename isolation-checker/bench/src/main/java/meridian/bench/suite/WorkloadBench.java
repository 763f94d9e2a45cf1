package meridian.bench.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.bench.AccessOptions;
import meridian.bench.BenchJob;
import meridian.bench.BenchmarkException;
import meridian.bench.ClusterVariant;
import meridian.bench.Progress;
import meridian.bench.load.Plan;
import meridian.bench.load.Workload;
import meridian.bench.peer.EtcdCluster;
import meridian.bench.peer.IgniteCluster;
import meridian.bench.peer.PeerBuild;
import meridian.bench.peer.PeerStore;
import meridian.bench.report.Phase;
import meridian.bench.report.Ratio;
import meridian.bench.report.Report;
import meridian.bench.report.ResultLog;
import meridian.bench.report.RunResult;
import meridian.paxos.FastPathSettings;

/// Measures the clusters in turns, one at a time, while the others are suspended. Each round
/// reverses the order (A, B, B, A), so that a drift in the machine's speed affects all alike.
///
/// A suspension causes elections, and a new leader has not compiled a leader's code yet. Where that
/// matters more than drift, each cluster runs its rounds consecutively instead.
public final class WorkloadBench {
  /// The time at a fixed rate after which a store counts as steady: two periods of state flushes.
  private static final long SETTLE_MILLIS = 20_000;

  private interface Starter {
    StoreUnderTest start() throws BenchmarkException, IOException, InterruptedException;
  }

  /// The parameters that determine the number of round trips.
  private record Kind(FastPathSettings fastPath, Workload workload, AccessOptions access) {
    static Kind of(ClusterVariant variant, BenchJob job) {
      return new Kind(variant.fastPath(), job.plan().workload(), job.access());
    }
  }

  private final BenchSettings settings;
  private final Progress progress;
  private final ResultLog log;
  private final List<RunResult> ours = new ArrayList<>();
  private final List<RunResult> theirs = new ArrayList<>();
  private final List<RunResult> federated = new ArrayList<>();
  private final Map<Kind, OptionalDouble> wideRoundTrips = new LinkedHashMap<>();

  public WorkloadBench(BenchSettings settings, Progress progress, ResultLog log) {
    this.settings = settings;
    this.progress = progress;
    this.log = log;
  }

  /// Runs all requested measurements.
  ///
  /// @throws BenchmarkException if a prerequisite is missing or a cluster does not start
  public Report run() throws BenchmarkException, IOException, InterruptedException {
    if (settings.wideArea()) {
      for (ClusterVariant variant : settings.variants()) {
        for (BenchJob job : settings.jobs()) {
          countRoundTrips(Kind.of(variant, job));
        }
      }
    }
    if (settings.consecutive()) {
      runConsecutively(starters());
    } else {
      runInTurns(starters());
    }
    return new Report(
        title(),
        allRuns(),
        Stream.of(Ratio.of(federated, ours), Ratio.of(ours, theirs), Ratio.among(ours))
            .flatMap(List::stream)
            .toList());
  }

  private void runInTurns(List<Starter> starters)
      throws BenchmarkException, IOException, InterruptedException {
    List<MeasurementRunner> started = new ArrayList<>();
    try {
      // A cluster starts just before its first turn, so that a cold start is really cold.
      for (int i = 0; i < starters.size(); i++) {
        for (MeasurementRunner idle : started) {
          idle.suspend();
        }
        started.add(start(starters, i));
        takeTurn(started.getLast(), started, 1);
      }
      for (int round = 2; round <= settings.rounds(); round++) {
        for (MeasurementRunner measurer : inOrder(started, round)) {
          takeTurn(measurer, started, round);
        }
      }
    } finally {
      started.forEach(MeasurementRunner::close);
    }
  }

  /// Begins with the peers, since the first one determines the fixed rate for all clusters.
  private void runConsecutively(List<Starter> starters)
      throws BenchmarkException, IOException, InterruptedException {
    List<Starter> peersFirst = new ArrayList<>(starters);
    Collections.rotate(peersFirst, -settings.variants().size());
    Optional<BenchJob> paced = Optional.empty();
    for (int i = 0; i < starters.size(); i++) {
      try (MeasurementRunner measurer = start(peersFirst, i)) {
        for (int round = 1; round <= settings.rounds(); round++) {
          measure(measurer, settings.jobs(), round, Optional.empty());
        }
        if (i == 0) {
          paced = settings.thenRatePercent().map(this::firstJobAtPercent);
        }
        if (paced.isPresent()) {
          measureTails(measurer, paced.get());
        }
      }
    }
  }

  /// Measures a fixed rate just after saturation, and then in the steady state if requested.
  private void measureTails(MeasurementRunner measurer, BenchJob paced)
      throws BenchmarkException, IOException, InterruptedException {
    for (int round = 1; round <= settings.rounds(); round++) {
      measurer.load(supported(measurer, settings.jobs().getFirst()));
      measure(measurer, List.of(paced), round, Optional.of(Phase.AFTER_SATURATION));
    }
    if (settings.steady().isPresent()) {
      long warmUpMillis = paced.plan().warmUpMillis();
      long settleMillis = Math.clamp(warmUpMillis, 1, SETTLE_MILLIS);
      measurer.load(supported(measurer, paced.lasting(warmUpMillis, settleMillis)));
      BenchJob steady = paced.lasting(warmUpMillis, settings.steady().get().toMillis());
      for (int round = 1; round <= settings.rounds(); round++) {
        measure(measurer, List.of(steady), round, Optional.of(Phase.STEADY));
      }
    }
  }

  /// Returns the job with the options that the store supports.
  private static BenchJob supported(MeasurementRunner measurer, BenchJob job) {
    return new BenchJob(job.plan(), measurer.contender().access(job).orElse(AccessOptions.DEFAULT));
  }

  private BenchJob firstJobAtPercent(int percent) {
    BenchJob job = settings.jobs().getFirst();
    double perSecond =
        Ratio.median(
            allRuns().stream()
                .filter(
                    run ->
                        run.plan().equals(job.plan())
                            && run.access().stream().allMatch(job.access()::equals))
                .map(run -> run.tally().perSecond())
                .toList());
    return job.atRate(Math.clamp(Math.round(perSecond * percent / 100), 1, Plan.RATE_MAX));
  }

  private MeasurementRunner start(List<Starter> starters, int index)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("starting cluster %d of %d".formatted(index + 1, starters.size()));
    return new MeasurementRunner(starters.get(index).start(), settings, progress);
  }

  private void countRoundTrips(Kind kind)
      throws BenchmarkException, IOException, InterruptedException {
    if (!wideRoundTrips.containsKey(kind)) {
      progress.startPhase("counting the wide-area round trips of " + kind.workload());
      wideRoundTrips.put(
          kind,
          WideAreaBench.roundTrips(
              settings.layout(),
              kind.fastPath(),
              kind.workload(),
              kind.access(),
              settings.valueBytes(),
              settings.data()));
    }
  }

  /// Returns a starter for each cluster. Builds the peers' clients now, so that a missing tool
  /// fails before any measurement.
  private List<Starter> starters() throws BenchmarkException, IOException, InterruptedException {
    List<Starter> starters = new ArrayList<>();
    settings
        .variants()
        .forEach(variant -> starters.add(() -> MeridianUnderTest.start(settings, variant)));
    for (PeerStore peer : settings.peers()) {
      progress.startPhase(peer.name() + ": preparing");
      switch (peer) {
        case PeerStore.Release release ->
            settings
                .variants()
                .forEach(
                    variant ->
                        starters.add(() -> MeridianUnderTest.start(settings, variant, release)));
        case PeerStore.Federation federation ->
            settings
                .variants()
                .forEach(
                    variant ->
                        starters.add(() -> MeridianUnderTest.start(settings, variant, federation)));
        case PeerStore.Etcd etcd -> {
          Path program = etcd.file();
          PeerBuild build = PeerBuild.of("etcd");
          starters.add(
              () ->
                  PeerUnderTest.start(
                      peer, EtcdCluster.start(program, settings.data()), build, settings));
        }
        case PeerStore.Ignite _ -> {
          PeerBuild build = PeerBuild.of("ignite");
          int partitions = settings.layout().shards();
          starters.add(
              () ->
                  PeerUnderTest.start(
                      peer,
                      IgniteCluster.start(build, partitions, settings.data()),
                      build,
                      settings));
        }
      }
    }
    return starters;
  }

  private void takeTurn(MeasurementRunner measurer, List<MeasurementRunner> all, int round)
      throws BenchmarkException, IOException, InterruptedException {
    for (MeasurementRunner other : all) {
      if (!other.equals(measurer)) {
        other.suspend();
      }
    }
    measure(measurer, settings.jobs(), round, Optional.empty());
  }

  private void measure(
      MeasurementRunner measurer, List<BenchJob> wanted, int round, Optional<Phase> phase)
      throws BenchmarkException, IOException, InterruptedException {
    StoreUnderTest contender = measurer.contender();
    List<BenchJob> jobs = wanted.stream().map(job -> supported(measurer, job)).distinct().toList();
    for (BenchJob job : inOrder(jobs, round)) {
      if (contender.name().equals(MeridianUnderTest.NAME)) {
        OptionalDouble roundTrips =
            contender
                .variant()
                .map(variant -> wideRoundTrips.get(Kind.of(variant, job)))
                .orElse(OptionalDouble.empty());
        keep(ours, measurer.measure(job, round, phase, roundTrips));
      } else {
        List<RunResult> runs =
            contender.name().equals(PeerStore.Federation.NAME) ? federated : theirs;
        keep(runs, measurer.measure(job, round, phase, OptionalDouble.empty()));
      }
    }
  }

  private List<RunResult> allRuns() {
    return Stream.of(ours, federated, theirs).flatMap(List::stream).toList();
  }

  private void keep(List<RunResult> runs, RunResult run) throws IOException {
    runs.add(run);
    log.append(Report.knownFields(run));
  }

  private static <T> List<T> inOrder(List<T> items, int round) {
    return round % 2 == 1 ? items : items.reversed();
  }

  private String title() {
    String where =
        switch (settings.whose()) {
          case BenchSettings.Existing theirs -> theirs.uri();
          case BenchSettings.InProcesses own ->
              settings.layout().nodes() + " processes, " + shards();
          case BenchSettings.InThisProcess own ->
              settings.layout().nodes() + " nodes in this process, " + shards();
        };
    String what =
        settings.jobs().stream()
            .map(job -> job.plan().workload().title())
            .distinct()
            .collect(Collectors.joining(", "));
    String keys =
        settings.variants().stream()
            .map(variant -> Long.toString(variant.shape().keys().orElse(settings.keys())))
            .distinct()
            .collect(Collectors.joining(" or "));
    return "%s on %s; %s keys with values of %d bytes"
        .formatted(what, where, keys, settings.valueBytes());
  }

  private String shards() {
    String far =
        settings.variants().stream().anyMatch(ClusterVariant::delays)
            ? ", with emulated delays between regions: " + settings.layout().regions()
            : "";
    int replicas = settings.layout().replicas();
    return "%d shards of %d replica%s%s"
        .formatted(settings.layout().shards(), replicas, replicas == 1 ? "" : "s", far);
  }
}
