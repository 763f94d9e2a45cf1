package meridian.bench;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import meridian.bench.load.Loader;
import meridian.bench.load.Loop;
import meridian.bench.load.Plan;
import meridian.bench.load.Records;
import meridian.bench.load.Tally;
import meridian.bench.load.Workload;
import meridian.bench.load.Zipf;
import meridian.client.Options;
import meridian.history.Recorder;
import meridian.runtime.RegionMatrix;
import meridian.tls.TlsFiles;

/// A Meridian cluster whose clients run in this process.
final class MeridianContender implements Contender {
  static final String NAME = "meridian";

  private final String name;
  private final Variant variant;
  private final Target target;
  private final Records records;
  private final Zipf zipf;
  private Optional<Recorder> recorder = Optional.empty();
  private Optional<MeridianStore> store = Optional.empty();

  private MeridianContender(String name, Settings settings, Variant variant, Target target) {
    this.name = name;
    this.variant = variant;
    this.target = target;
    records = new Records(variant.shape().keys().orElse(settings.keys()), settings.valueBytes());
    zipf = new Zipf(records.loaded());
  }

  /// Starts a cluster of this release, or uses a running one.
  static Contender start(Settings settings, Variant variant)
      throws CannotMeasure, IOException, InterruptedException {
    var contender = new MeridianContender(NAME, settings, variant, target(settings, variant));
    try {
      contender.recorder = settings.record().map(Recorder::to);
      return contender;
    } catch (RuntimeException failure) {
      contender.close();
      throw failure;
    }
  }

  /// Starts a cluster of an earlier release, which may not know the settings of a [Shape]. Its
  /// history is not recorded: it would be mixed with ours.
  static Contender start(Settings settings, Variant variant, Peer.Release release)
      throws CannotMeasure, IOException, InterruptedException {
    release.prepare(settings.data());
    Target servers =
        ServerProcesses.start(
            release.command(), settings.layout(), variant.with(Shape.USUAL), settings.data());
    return new MeridianContender(release.name(), settings, variant, servers);
  }

  static Contender start(Settings settings, Variant variant, Peer.Federation federation)
      throws CannotMeasure, IOException, InterruptedException {
    Target servers =
        ServerProcesses.startFederation(
            federation.members(), settings.layout(), variant, settings.data());
    return new MeridianContender(federation.name(), settings, variant, servers);
  }

  private static Target target(Settings settings, Variant variant)
      throws CannotMeasure, IOException, InterruptedException {
    return switch (settings.whose()) {
      case Settings.Theirs(String uri, TlsFiles tls) -> Target.Connected.to(uri, tls);
      case Settings.InProcesses own ->
          ServerProcesses.start(
              ServerProcesses.thisRelease(), settings.layout(), variant, settings.data());
      case Settings.InThisProcess own ->
          Embedded.start(settings.layout(), variant.fastPath(), variant.matrix(), settings.data());
    };
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Optional<Variant> variant() {
    return target instanceof Target.Connected ? Optional.empty() : Optional.of(variant);
  }

  @Override
  public Optional<Access> access(Job job) {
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
    if (name.equals(Peer.Federation.NAME)) {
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
  public Tally run(Job job, Loop.Watcher watcher) throws InterruptedException {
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
  public Usage usage() {
    return Usage.of(target);
  }

  @Override
  public OptionalDouble leastMillis(Job job) {
    Optional<RegionMatrix> matrix = variant.matrix();
    Optional<Geography> places = matrix.isPresent() ? target.places() : Optional.empty();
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
