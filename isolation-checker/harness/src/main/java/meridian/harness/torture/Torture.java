package meridian.harness.torture;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.harness.etcd.EtcdWorkload;
import meridian.harness.workload.Findings;
import meridian.harness.workload.RunNamespace;
import meridian.harness.workload.Store;
import meridian.harness.workload.Workload;
import meridian.harness.workload.Workloads;
import meridian.history.Recorder;
import meridian.terminal.StatusLine;

/// One torture run: drives workload clients against a cluster while injecting faults.
final class Torture {
  static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final Duration CONNECT = Duration.ofSeconds(10);

  /// The connect timeout in runs with reconfigurations, in which servers restart with many more
  /// replicas.
  private static final Duration CONNECT_IN_CHANGES = Duration.ofSeconds(60);

  private static final long OPEN_SECONDS_MAX = 60;

  /// How long a reconfiguration may take after the last fault, and how long a run waits for its
  /// first reconfigurations.
  private static final Duration CHANGE_MAX = Duration.ofMinutes(2);

  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);
  private static final long POLL_MILLIS = 500;
  private static final int WARM_UP_COMMITS = 5;

  private final ClusterUnderTest target;
  private final Settings settings;
  private final StatusLine progress;
  private final Recorder recorder;
  private final Options options;

  private final CountDownLatch over = new CountDownLatch(1);
  private final StepRateLimiter pace;
  private final List<Active> workloads = new ArrayList<>();
  private final List<Thread> clients = new ArrayList<>();
  private final List<String> unexpectedErrors = new CopyOnWriteArrayList<>();

  /// Makes this run's keys and tables unique, since the cluster may hold data of earlier runs.
  private final String id = Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);

  private final OutcomeCounters statements = new OutcomeCounters();
  private final SqlTallies tallies = new SqlTallies();
  private final SqlPurses purses = new SqlPurses();
  private final OutcomeCounters viaGateways = new OutcomeCounters();
  private final List<TortureResult.WorkloadResult> features = new ArrayList<>();

  /// Released once the last fault has been reverted, and the last reconfiguration has ended.
  private final CountDownLatch settled = new CountDownLatch(1);

  /// What a client does after its last step.
  private interface Finish extends AutoCloseable {
    @Override
    void close();
  }

  /// A workload that is running.
  private record Active(Workload workload, OutcomeCounters tally) {}

  Torture(ClusterUnderTest target, Settings settings, StatusLine progress, Recorder recorder) {
    this.target = target;
    this.settings = settings;
    this.progress = progress;
    this.recorder = recorder;
    this.options =
        target.clientOptions(
            Options.defaults()
                .withTimeout(TIMEOUT)
                .withConnectTimeout(settings.changes().isEmpty() ? CONNECT : CONNECT_IN_CHANGES));
    this.pace = new StepRateLimiter(settings.rate());
  }

  /// Runs for the configured time, then checks the final state.
  ///
  /// @throws MeridianException if the cluster is unreachable at the start
  /// @throws ClusterUnreachableException if no transaction commits during setup
  TortureResult run() throws InterruptedException, ClusterUnreachableException {
    RunNamespace run = new RunNamespace(id);
    for (String name : settings.workloads()) {
      Workloads.named(name, run)
          .ifPresent(workload -> workloads.add(new Active(workload, new OutcomeCounters())));
    }
    if (settings.isSql()) {
      progress.show("creating tables");
      try (SqlStore first = connectSql(0)) {
        SqlTables.create(first);
      }
    }
    try (Store first = connect(0)) {
      open(first);
    }
    Random random = new Random(settings.seed());
    NemesisRunner strikes =
        new NemesisRunner(target, settings.nemeses(), new Random(random.nextLong()), over);
    ReconfigurationRunner changes = new ReconfigurationRunner(target, settings.changes(), over);
    try {
      startClients(random);
      if (settings.isSql()) {
        startStatements(random);
      }
      settings.workloads().stream()
          .filter(SelfCheckingClient.NAMES::contains)
          .forEach(name -> startFeature(name, run, random));
      warmUpGateways();
      Thread nemesis = strikes.start();
      changes.start(random);
      if (target.script().isPresent()) {
        follow(target.script().get());
      } else {
        watch(strikes, changes);
      }
      over.countDown();
      nemesis.join();
      progress.show("waiting for the changes that are under way");
      changes.finish(CHANGE_MAX);
      settled.countDown();
      for (Thread client : clients) {
        client.join();
      }
    } finally {
      // Stops all threads after a failure too.
      over.countDown();
      settled.countDown();
    }
    target.audit().ifPresent(features::add);
    return result(strikes, changes);
  }

  private Store connect(int client) {
    return settings.isSql()
        ? connectSql(client)
        : new DatabaseStore(
            Meridian.connect(target.endpoints(client), options.withRecorder(recorder)));
  }

  private SqlStore connectSql(int client) {
    return new SqlStore(connectUnrecorded(client), new SqlTables(id), recorder);
  }

  private Database connectUnrecorded(int client) {
    return Meridian.connect(target.endpoints(client), options);
  }

  /// Returns the gateways for even-numbered clients. The others connect directly, and work on the
  /// same data.
  private Optional<Gateways> gatewaysOf(int client) {
    return target.gateways().filter(_ -> client % 2 == 0);
  }

  private Store connectThrough(Gateways gateways) {
    return viaGateways.counting(
        settings.isSql()
            ? new SqlStore(gateways, new SqlTables(id), recorder)
            : new HttpStore(gateways.http(), recorder));
  }

  private void open(Store store) throws InterruptedException, ClusterUnreachableException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(OPEN_SECONDS_MAX);
    for (Active active : workloads) {
      progress.show("opening " + active.workload.name());
      while (!active.workload.open(store)) {
        if (System.nanoTime() > end) {
          throw new ClusterUnreachableException(
              "nothing commits: " + active.workload.name() + " cannot begin");
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    }
  }

  private void startClients(Random random) {
    for (Active active : workloads) {
      for (int i = 0; i < settings.clients(); i++) {
        Workload.Client client = active.workload.client(new Random(random.nextLong()));
        Store store =
            gatewaysOf(i).map(this::connectThrough).orElseGet(() -> connect(clients.size()));
        String name = active.workload.name() + " " + (i + 1);
        Store counting = active.tally.counting(store);
        start(name, store::close, () -> client.step(counting));
      }
    }
  }

  private void startStatements(Random seeds) {
    var workload = new SqlAutocommitWorkload(tallies, purses);
    for (int i = 0; i < settings.clients(); i++) {
      var random = new Random(seeds.nextLong());
      SqlStore store =
          gatewaysOf(i)
              .map(gateways -> new SqlStore(gateways, new SqlTables(id), recorder))
              .orElseGet(() -> connectSql(clients.size()));
      start(
          SqlAutocommitWorkload.NAME + " " + (i + 1),
          store::close,
          () -> statements.count(workload.step(store, random)));
    }
  }

  private boolean hasGatewayClients() {
    return target.gateways().isPresent() && !workloads.isEmpty();
  }

  /// Waits for the first commits through the gateways. A new gateway is slow, and a short run would
  /// kill it before it has served anything.
  private void warmUpGateways() throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(OPEN_SECONDS_MAX);
    while (hasGatewayClients()
        && viaGateways.committed().get() < WARM_UP_COMMITS
        && unexpectedErrors.isEmpty()
        && System.nanoTime() < end) {
      progress.show("warming up the gateways");
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private void startFeature(String name, RunNamespace run, Random seeds) {
    var done = new TortureResult.WorkloadResult(name, new OutcomeCounters(), new Findings());
    features.add(done);
    Optional<EtcdWorkload> etcd =
        target
            .gateways()
            .filter(_ -> name.equals(EtcdWorkload.NAME))
            .map(gateways -> new EtcdWorkload(gateways::etcd, run, done.findings()));
    for (int i = 0; i < settings.clients(); i++) {
      int number = clients.size();
      Database db = connectUnrecorded(number);
      var random = new Random(seeds.nextLong());
      SelfCheckingClient client =
          switch (name) {
            case WatchClient.NAME -> new WatchClient(db, run, random, done.findings());
            case LockClient.NAME ->
                new LockClient(db, () -> connectUnrecorded(number), run, random, done.findings());
            case LargeTransactionClient.NAME ->
                new LargeTransactionClient(
                    db,
                    () -> connectUnrecorded(number),
                    new KilledWriter(target.endpoints(number), options.tls()),
                    run,
                    i,
                    random,
                    done.findings());
            case RequestIdClient.NAME ->
                new RequestIdClient(
                    db,
                    target.gateways().orElseThrow().http(),
                    run.key("request", i),
                    done.findings());
            case EtcdWorkload.NAME -> new EtcdClient(etcd.orElseThrow().session(random));
            default -> throw new IllegalArgumentException("unknown workload " + name);
          };
      Finish finish =
          () -> {
            try (db) {
              client.awaitRecovery(done, this::settlesBeforeNextStep, RECOVERY_TIMEOUT);
              client.finish();
            }
          };
      start(name + " " + (i + 1), finish, () -> done.tally().count(client.tryStep()));
    }
  }

  private boolean settlesBeforeNextStep() {
    try {
      return !pace.awaitUnless(settled);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  private void start(String name, Finish finish, Runnable step) {
    clients.add(Thread.ofVirtual().name(name).start(() -> steps(finish, step)));
  }

  private void steps(Finish finish, Runnable step) {
    try (finish) {
      while (pace.awaitUnless(over)) {
        step.run();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error surprise) {
      unexpectedErrors.add(
          "client " + Thread.currentThread().getName() + " failed with " + surprise);
    }
  }

  private void follow(ClusterUnderTest.Script script) throws InterruptedException {
    try {
      script.run(settings.time(), step -> progress.log(step + ": " + counts()));
    } catch (IOException failure) {
      unexpectedErrors.add(String.valueOf(failure.getMessage()));
    }
  }

  private String counts() {
    return "%,d committed, %,d aborted, %,d unknown"
        .formatted(
            total(OutcomeCounters::committed),
            total(OutcomeCounters::aborted),
            total(OutcomeCounters::unknown));
  }

  private long total(Function<OutcomeCounters, AtomicLong> count) {
    return Stream.concat(
            workloads.stream().map(Active::tally),
            features.stream().map(TortureResult.WorkloadResult::tally))
        .map(count)
        .mapToLong(AtomicLong::get)
        .sum();
  }

  private void watch(NemesisRunner strikes, ReconfigurationRunner changes)
      throws InterruptedException {
    long begun = System.nanoTime();
    long past = 0;
    long planned = settings.time().toMillis();
    while (past < planned || (!changes.hasTriedAll() && past < planned + CHANGE_MAX.toMillis())) {
      TimeUnit.MILLISECONDS.sleep(
          past < planned ? Math.min(POLL_MILLIS, planned - past) : POLL_MILLIS);
      past = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
      progress.show(
          "%d of %d s: %s %s"
              .formatted(
                  past / 1_000,
                  settings.time().toSeconds(),
                  counts(),
                  strikes.activeFault().map(fault -> "(" + fault + ")").orElse("")));
    }
  }

  private TortureResult result(NemesisRunner strikes, ReconfigurationRunner changes) {
    List<TortureResult.WorkloadResult> done = new ArrayList<>();
    try (Store last = connect(0)) {
      for (Active active : workloads) {
        progress.show("reading the final state of " + active.workload.name());
        done.add(
            new TortureResult.WorkloadResult(
                active.workload.name(), active.tally, active.workload.close(last)));
      }
    } catch (MeridianException unreachable) {
      for (Active active : workloads.subList(done.size(), workloads.size())) {
        active
            .workload
            .findings()
            .unknown("the final state could not be read: " + unreachable.getMessage());
        done.add(
            new TortureResult.WorkloadResult(
                active.workload.name(), active.tally, active.workload.findings()));
      }
    }
    if (settings.isSql()) {
      done.add(
          new TortureResult.WorkloadResult(SqlAutocommitWorkload.NAME, statements, checkTables()));
    }
    done.addAll(features);
    if (hasGatewayClients()) {
      done.add(new TortureResult.WorkloadResult("via gateways", viaGateways, new Findings()));
    }
    List<String> troubles = new ArrayList<>(strikes.troubles());
    target.unexpectedFailures().stream().filter(t -> !troubles.contains(t)).forEach(troubles::add);
    troubles.addAll(changes.troubles());
    troubles.addAll(unexpectedErrors);
    long failed = total(OutcomeCounters::aborted) + total(OutcomeCounters::unknown);
    if (target.script().isPresent() && failed > 0) {
      troubles.add(failed + " client operations failed, although there was no fault");
    }
    return new TortureResult(done, strikes.injectedFaults(), changes.made(), troubles);
  }

  private Findings checkTables() {
    progress.show("checking the tables");
    try (SqlStore last = connectSql(0)) {
      return SqlTables.checkAndDrop(last, tallies, purses);
    } catch (MeridianException unreachable) {
      var findings = new Findings();
      findings.unknown("the tables could not be checked: " + unreachable.getMessage());
      return findings;
    }
  }
}
