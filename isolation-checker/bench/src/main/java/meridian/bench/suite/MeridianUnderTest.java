package meridian.bench.suite;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import meridian.bench.AccessOptions;
import meridian.bench.BenchJob;
import meridian.bench.BenchmarkException;
import meridian.bench.ClusterVariant;
import meridian.bench.DataOptions;
import meridian.bench.cluster.ClusterPlacement;
import meridian.bench.cluster.InProcessCluster;
import meridian.bench.cluster.MeridianStore;
import meridian.bench.cluster.ResourceUsage;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.cluster.Servers;
import meridian.bench.cluster.TargetCluster;
import meridian.bench.load.Loader;
import meridian.bench.load.Loop;
import meridian.bench.load.Plan;
import meridian.bench.load.Records;
import meridian.bench.load.Tally;
import meridian.bench.load.Workload;
import meridian.bench.load.Zipf;
import meridian.bench.peer.PeerStore;
import meridian.client.Options;
import meridian.history.Recorder;
import meridian.runtime.RegionMatrix;
import meridian.tls.TlsFiles;

/// A Meridian cluster whose clients run in this process.
final class MeridianUnderTest implements StoreUnderTest {
  static final String NAME = "meridian";

  private final String name;
  private final ClusterVariant variant;
  private final TargetCluster target;
  private final Records records;
  private final Zipf zipf;
  private Optional<Recorder> recorder = Optional.empty();
  private Optional<MeridianStore> store = Optional.empty();

  private MeridianUnderTest(
      String name, BenchSettings settings, ClusterVariant variant, TargetCluster target) {
    this.name = name;
    this.variant = variant;
    this.target = target;
    records = new Records(variant.shape().keys().orElse(settings.keys()), settings.valueBytes());
    zipf = new Zipf(records.loaded());
  }

  /// Starts a cluster of this release, or uses a running one.
  static StoreUnderTest start(BenchSettings settings, ClusterVariant variant)
      throws BenchmarkException, IOException, InterruptedException {
    var contender = new MeridianUnderTest(NAME, settings, variant, target(settings, variant));
    try {
      contender.recorder = settings.record().map(Recorder::to);
      return contender;
    } catch (RuntimeException failure) {
      contender.close();
      throw failure;
    }
  }

  /// Starts a cluster of another release, which may not know the settings of a [DataOptions]. Its
  /// transaction history is not recorded, to avoid mixing it with this release's.
  static StoreUnderTest start(
      BenchSettings settings, ClusterVariant variant, PeerStore.Release release)
      throws BenchmarkException, IOException, InterruptedException {
    release.prepare(settings.data());
    TargetCluster servers =
        ServerProcesses.start(
            release.command(),
            settings.layout(),
            variant.with(DataOptions.DEFAULT),
            settings.data());
    return new MeridianUnderTest(release.name(), settings, variant, servers);
  }

  static StoreUnderTest start(
      BenchSettings settings, ClusterVariant variant, PeerStore.Federation federation)
      throws BenchmarkException, IOException, InterruptedException {
    TargetCluster servers =
        ServerProcesses.startFederation(
            federation.members(), settings.layout(), variant, settings.data());
    return new MeridianUnderTest(federation.name(), settings, variant, servers);
  }

  private static TargetCluster target(BenchSettings settings, ClusterVariant variant)
      throws BenchmarkException, IOException, InterruptedException {
    return switch (settings.whose()) {
      case BenchSettings.Existing(String uri, TlsFiles tls) -> TargetCluster.Connected.to(uri, tls);
      case BenchSettings.InProcesses own ->
          ServerProcesses.start(
              ServerProcesses.thisRelease(), settings.layout(), variant, settings.data());
      case BenchSettings.InThisProcess own ->
          InProcessCluster.start(
              settings.layout(), variant.fastPath(), variant.matrix(), settings.data());
    };
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Optional<ClusterVariant> variant() {
    return target instanceof TargetCluster.Connected ? Optional.empty() : Optional.of(variant);
  }

  @Override
  public Optional<AccessOptions> access(BenchJob job) {
    return Optional.of(job.access());
  }

  @Override
  public Servers servers() {
    return target;
  }

  @Override
  public void connect() {
    disconnect();
    Options plain = Options.defaults().withTls(target.tls());
    Options options = recorder.map(plain::withRecorder).orElse(plain);
    store = Optional.of(open(options));
  }

  private MeridianStore open(Options options) {
    if (name.equals(PeerStore.Federation.NAME)) {
      return MeridianStore.connectEach(
          target.endpoints(), options.withConnectTimeout(MeridianStore.LOAD_TIMEOUT));
    }
    return variant.delays()
        ? MeridianStore.connect(target.endpoints(), options)
        : MeridianStore.shared(target.endpoints(), options);
  }

  @Override
  public void disconnect() {
    store.ifPresent(MeridianStore::close);
    store = Optional.empty();
  }

  @Override
  public List<ProcessHandle> processes() {
    return target.processes();
  }

  @Override
  public void load(Plan plan) throws InterruptedException {
    store.orElseThrow().fill(plan.workload() == Workload.TPCC ? plan.warehouses() : records);
  }

  @Override
  public Tally run(BenchJob job, Loop.Watcher watcher) throws InterruptedException {
    return Loop.run(store.orElseThrow().in(job.access()), records, zipf, job.plan(), watcher);
  }

  @Override
  public void verify(Plan plan) throws InterruptedException {
    if (plan.workload() == Workload.TPCC) {
      plan.warehouses().check(store.orElseThrow());
    } else {
      Loader.checkTotal(store.orElseThrow(), records);
    }
  }

  @Override
  public ResourceUsage usage() {
    return ResourceUsage.of(target);
  }

  @Override
  public OptionalDouble leastMillis(BenchJob job) {
    Optional<RegionMatrix> matrix = variant.matrix();
    Optional<ClusterPlacement> places = matrix.isPresent() ? target.placement() : Optional.empty();
    Records sample = new Records(records.loaded(), records.valueBytes());
    return places.stream()
        .mapToDouble(at -> at.leastMillis(job, matrix.orElseThrow(), sample))
        .findAny();
  }

  @Override
  public void close() {
    disconnect();
    recorder.ifPresent(Recorder::close);
    target.close();
  }
}
