package meridian.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import meridian.bench.load.Loader;
import meridian.bench.load.Loop;
import meridian.bench.load.Records;
import meridian.bench.load.Tally;
import meridian.bench.load.Warehouses;
import meridian.bench.load.Workload;
import meridian.bench.load.Zipf;
import meridian.client.Options;
import meridian.history.Recorder;
import meridian.runtime.RegionMatrix;
import meridian.tls.TlsFiles;

/// One cluster of Meridian with its clients, which stays what it is from one measurement to the
/// next: loaded, compiled and warm.
final class Contender implements AutoCloseable {
  static final String NAME = "meridian";

  private final String name;
  private final Settings settings;
  private final Variant variant;
  private final Target target;
  private final Optional<Recorder> recorder;
  private final MeridianStore store;

  /// Whether all records are there, and whether their balances add up.
  private boolean isLoaded;

  private boolean isBalanced;

  /// How many warehouses are there.
  private int warehouses;

  private Contender(
      String name,
      Settings settings,
      Variant variant,
      Target target,
      Optional<Recorder> recorder,
      MeridianStore store) {
    this.name = name;
    this.settings = settings;
    this.variant = variant;
    this.target = target;
    this.recorder = recorder;
    this.store = store;
  }

  /// Starts it, or connects to it.
  static Contender start(Settings settings, Variant variant)
      throws CannotMeasure, IOException, InterruptedException {
    return start(NAME, settings, variant, target(settings, variant), settings.record());
  }

  /// Starts one of another release. What its clients see is not recorded: it would be mixed with
  /// what ours see.
  static Contender start(Settings settings, Variant variant, Peer.Release release)
      throws CannotMeasure, IOException, InterruptedException {
    release.prepare(settings.data());
    Target servers =
        ServerProcesses.start(release.command(), settings.layout(), variant, settings.data());
    return start(release.name(), settings, variant, servers, Optional.empty());
  }

  private static Contender start(
      String name, Settings settings, Variant variant, Target target, Optional<Path> record) {
    Optional<Recorder> recorder = record.map(Recorder::to);
    try {
      Options options = Options.defaults().withTls(target.tls());
      MeridianStore store =
          MeridianStore.connect(
              target.endpoints(), recorder.map(options::withRecorder).orElse(options));
      return new Contender(name, settings, variant, target, recorder, store);
    } catch (RuntimeException failure) {
      recorder.ifPresent(Recorder::close);
      target.close();
      throw failure;
    }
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

  /// Whether it is of this release, or whatever a URI leads to.
  boolean isOurs() {
    return name.equals(NAME);
  }

  Variant variant() {
    return variant;
  }

  /// Does a job, after loading what it needs.
  ///
  /// @param wideRoundTrips that an operation takes, where that was measured
  Run measure(Job job, int round, OptionalDouble wideRoundTrips, Progress progress)
      throws InterruptedException {
    Records records = settings.records();
    load(job, records, progress);
    List<Usage> looks = new ArrayList<>();
    Runnable look =
        () -> looks.add(Usage.at(target.meters(), target.processes(), ProcessHandle.current()));
    String what =
        "%s %s, round %d/%d".formatted(name, job.plan().workload(), round, settings.rounds());
    Tally tally =
        Loop.run(
            store.in(job.access()),
            records,
            new Zipf(settings.keys()),
            job.plan(),
            progress.watch(what, look, look));
    check(job, records, progress);
    return new Run(
        name,
        round,
        settings.whose() instanceof Settings.Theirs ? Optional.empty() : Optional.of(variant),
        job.plan(),
        Optional.of(job.access()),
        tally,
        Costs.between(looks.getFirst(), looks.getLast(), tally.committed()),
        wideRoundTrips,
        leastMillis(job));
  }

  private void load(Job job, Records records, Progress progress) throws InterruptedException {
    if (job.plan().workload() == Workload.TPCC) {
      Warehouses wanted = job.plan().warehouses();
      if (warehouses < wanted.count()) {
        progress.say(name + ": loading " + wanted.count() + " warehouses");
        store.fill(wanted);
        warehouses = wanted.count();
      }
    } else if (!isLoaded || (job.plan().workload().isTransfer() && !isBalanced)) {
      progress.say(name + ": loading " + settings.keys() + " keys");
      store.fill(records);
      isLoaded = true;
    }
  }

  private void check(Job job, Records records, Progress progress) throws InterruptedException {
    if (job.plan().workload() == Workload.TPCC) {
      if (job.access().losesUpdates()) {
        warehouses = 0;
      } else {
        progress.say(name + ": verifying payments");
        job.plan().warehouses().check(store);
      }
      return;
    }
    isBalanced = job.plan().workload().isTransfer() && !job.access().losesUpdates();
    if (isBalanced) {
      progress.say(name + ": verifying balances");
      Loader.checkTotal(store, records);
    }
  }

  /// What distance allows, with the leaders that there are now.
  private OptionalDouble leastMillis(Job job) {
    Optional<RegionMatrix> matrix = variant.matrix();
    Optional<Geography> places = matrix.isPresent() ? target.places() : Optional.empty();
    return places.isPresent()
        ? OptionalDouble.of(places.get().leastMillis(job, matrix.orElseThrow(), settings.records()))
        : OptionalDouble.empty();
  }

  @Override
  public void close() {
    store.close();
    recorder.ifPresent(Recorder::close);
    target.close();
  }
}
