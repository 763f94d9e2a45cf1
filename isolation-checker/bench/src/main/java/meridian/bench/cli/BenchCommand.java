package meridian.bench.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import meridian.bench.AccessOptions;
import meridian.bench.BenchJob;
import meridian.bench.BenchmarkException;
import meridian.bench.ClusterVariant;
import meridian.bench.DataOptions;
import meridian.bench.Progress;
import meridian.bench.cluster.ClusterSize;
import meridian.bench.load.Plan;
import meridian.bench.load.Records;
import meridian.bench.load.Warehouses;
import meridian.bench.load.Workload;
import meridian.bench.peer.PeerStore;
import meridian.bench.report.LatencyChart;
import meridian.bench.report.Report;
import meridian.bench.report.ThroughputChart;
import meridian.bench.suite.BenchSettings;
import meridian.bench.suite.WorkloadBench;
import meridian.client.MeridianException;
import meridian.config.ElectorateOption;
import meridian.exit.ExitCode;
import meridian.model.Isolation;
import meridian.terminal.DurationConverter;
import meridian.tls.TlsFiles;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `meridian bench`: measures a cluster, optionally alternating with other stores for comparison.
@Command(
    name = "bench",
    subcommands = {
      BackupBenchCommand.class,
      BulkBenchCommand.class,
      ChangesBenchCommand.class,
      EtcdBenchCommand.class,
      KubernetesBenchCommand.class,
      FailoverBenchCommand.class,
      GatewayBenchCommand.class,
      LargeDataBenchCommand.class,
      OverloadBenchCommand.class,
      PostgresBenchCommand.class,
      SqlBenchCommand.class,
      WatchBenchCommand.class,
      YcsbCommand.class
    },
    description = {
      "Measures a cluster's throughput, latency and cost per transaction.",
      "",
      "Without --rate, clients run in a closed loop: each waits for a response before its next request. By default,"
          + " the command starts three servers in a temporary directory. Keys have 17 characters"
          + " and start with a letter; with --connect, existing values of these keys are"
          + " overwritten. Options that take a comma-separated list measure each value in turn."
          + " Progress goes to standard error."
    })
public final class BenchCommand extends SuiteCommand {
  private static final int PROCESSES = 3;

  private static final int ABBA_ROUNDS = 2;
  private static final Duration WARM_UP_MAX = Duration.ofMinutes(1);
  private static final Duration FIXED_WARM_UP = Duration.ofSeconds(5);
  private static final int VALUE_BYTES = 100;

  /// The mutually exclusive options that select the cluster.
  static final class ClusterChoice {
    @Option(
        names = "--connect",
        paramLabel = "URI",
        description =
            "Use the running cluster at this address, such as"
                + " `meridian://host:port,host:port`")
    private Optional<String> connect = Optional.empty();

    @Option(
        names = "--processes",
        paramLabel = "N",
        description = "Start a cluster of N server processes (default: 3)")
    private Optional<Integer> processes = Optional.empty();

    @Option(names = "--embedded", description = "Start three nodes in this process")
    private boolean embedded;
  }

  @ArgGroup private ClusterChoice where = new ClusterChoice();

  @Option(names = "--sql", description = "Alias of `bench sql`")
  private boolean comparesSql;

  @Option(names = "--postgres", description = "Alias of `bench postgres`")
  private boolean comparesGateway;

  @Option(
      names = "--postgres-bin",
      paramLabel = "DIR",
      description = "With --postgres: see `bench postgres`")
  private Optional<Path> postgresBin = Optional.empty();

  @Option(
      names = "--scale",
      paramLabel = "N",
      description = "With --postgres: see `bench postgres`")
  private Optional<Integer> scale = Optional.empty();

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      split = ",",
      defaultValue = "transfer",
      description =
          "put, get, transfer, hot (transfers between ten keys), hot-key, tpcc (orders and payments),"
              + " scan, or ycsb-a to ycsb-f (default: transfer); watch is an alias of `bench watch`")
  private List<String> workloads = List.of();

  @Option(
      names = "--clients",
      paramLabel = "N",
      split = ",",
      defaultValue = "64",
      description = "Concurrent clients (default: 64)")
  private List<Integer> clients = List.of();

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Start N operations per second, at most --clients at a time, and measure each latency from the intended start (default: a closed loop)")
  private Optional<Integer> rate = Optional.empty();

  @Option(
      names = "--then-rate-percent",
      paramLabel = "N",
      description =
          "With --consecutive, add rounds of the first workload at a fixed rate, each just after saturation: N percent of its median throughput on the cluster that runs first")
  private Optional<Integer> thenRatePercent = Optional.empty();

  @Option(
      names = "--steady-seconds",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description = "With --then-rate-percent, add rounds of this length in the steady state")
  private Optional<Duration> steadySeconds = Optional.empty();

  @Option(
      names = "--warehouses",
      paramLabel = "N",
      split = ",",
      defaultValue = "1",
      description = "Warehouses for tpcc (default: 1)")
  private List<Integer> warehouses = List.of();

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      split = ",",
      converter = ModeName.class,
      defaultValue = "interactive",
      description = "How to run transfer, hot and tpcc: interactive (default) or programs")
  private List<AccessOptions.Mode> modes = List.of();

  @Option(
      names = "--isolation",
      paramLabel = "LEVEL",
      split = ",",
      converter = LevelName.class,
      defaultValue = "strict-serializable",
      description = "Isolation level: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})",
      completionCandidates = LevelNames.class)
  private List<Isolation> isolations = List.of();

  @Option(
      names = "--reads",
      paramLabel = "KIND",
      split = ",",
      converter = ReadsName.class,
      defaultValue = "level",
      description =
          "Consistency of read-only operations: level (default; a transaction at --isolation),"
              + " strict, session, stale (5 s) or nearest")
  private List<AccessOptions.Reads> reads = List.of();

  @Option(
      names = "--electorate",
      paramLabel = "VOTERS",
      split = ",",
      defaultValue = ElectorateOption.DEFAULT,
      description =
          "Replicas that vote on the fast path: off, nearest (default) or a number;"
              + " each value gets its own cluster")
  private List<String> electorates = List.of();

  @Option(
      names = "--delays",
      paramLabel = "MODE",
      arity = "0..1",
      split = ",",
      fallbackValue = "on",
      defaultValue = "off",
      description =
          "Emulate the latency between oregon, belgium, taiwan, ...: on or off (default);"
              + " each value gets its own cluster")
  private List<String> delays = List.of();

  @Option(
      names = "--secure",
      paramLabel = "MODE",
      arity = "0..1",
      split = ",",
      fallbackValue = "on",
      defaultValue = "off",
      description = "TLS for nodes and clients: off (default), on, or users to add access control")
  private List<String> secure = List.of();

  @Option(
      names = "--ledger",
      paramLabel = "MODE",
      arity = "0..1",
      split = ",",
      fallbackValue = "on",
      defaultValue = "off",
      description = "Keep a signed history: on or off (default); each value gets its own cluster")
  private List<String> ledgers = List.of();

  @Option(
      names = "--leaderless",
      paramLabel = "MODE",
      arity = "0..1",
      split = ",",
      fallbackValue = "on",
      defaultValue = "off",
      description = "Leaderless commits: on or off (default); each value gets its own cluster")
  private List<String> leaderless = List.of();

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "With --connect, TLS certificates: DIR/NAME as written by `meridian cert`,"
              + " or ca=FILE,cert=FILE,key=FILE (default: MERIDIAN_TLS)",
      defaultValue = "${env:MERIDIAN_TLS:-}")
  private String tls = "";

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      defaultValue = "10",
      description =
          "Duration of each measurement, best a multiple of the flush period (default: 10)")
  private Duration time = Duration.ZERO;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      split = ",",
      converter = DurationConverter.Seconds.class,
      description =
          "Longest warm-up per cluster and workload; it ends when the JIT compilers are quiet"
              + " (default: 60). With --connect, its exact length (default: 5). A list has one value for each workload")
  private List<Duration> warmUps = List.of();

  @Option(
      names = "--keys",
      paramLabel = "N",
      split = ",",
      defaultValue = "100000",
      description = "Keys to preload (default: 100000); each value gets its own cluster")
  private List<Long> keys = List.of();

  @Option(
      names = "--spread",
      paramLabel = "MODE",
      arity = "0..1",
      split = ",",
      fallbackValue = "on",
      defaultValue = "off",
      description =
          "Keep leaders spread over the servers: on or off (default); each value gets its own cluster")
  private List<String> spreads = List.of();

  @Option(
      names = "--retention",
      paramLabel = "SECONDS",
      split = ",",
      defaultValue = "default",
      description =
          "Seconds for which Meridian retains old versions and outcomes, so that collection runs"
              + " during the measurement: 10 to 600, or default; each value gets its own cluster")
  private List<String> retentions = List.of();

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description = "Value size (default: 100); always 16 with programs, which need numbers")
  private Optional<Integer> valueBytes = Optional.empty();

  @Option(
      names = "--shards",
      paramLabel = "N",
      defaultValue = "4",
      description = "Shards of each new cluster, up to 200 (default: 4)")
  private int shards;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Random seed of the workload (default: 1)")
  private long seed;

  @Option(
      names = "--peer",
      paramLabel = "PEER",
      description =
          "Compare with another store: etcd (the newest installed), ignite, or the"
              + " directory of an etcd or of another Meridian release, which is driven by this"
              + " release's clients; repeatable")
  private List<String> peers = List.of();

  @Option(
      names = "--federation",
      paramLabel = "N",
      description =
          "Also measure a federation of N members, 4 to 16, in turn with the ordinary cluster")
  private Optional<Integer> federation = Optional.empty();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "Rounds, alternating clusters and modes (default: 2 with several clusters or modes,"
              + " otherwise 1); ratios are medians over the rounds")
  private Optional<Integer> rounds = Optional.empty();

  @Option(
      names = "--consecutive",
      description =
          "Run all rounds of a cluster before the next one starts, peers first, so that no suspension replaces warm leaders")
  private boolean consecutive;

  @Option(
      names = "--record",
      paramLabel = "FILE",
      description = "Record the clients' history in a new file, for meridian check")
  private Optional<Path> record = Optional.empty();

  @Option(
      names = "--chart",
      paramLabel = "FILE",
      description = "Plot throughput against warehouses or clients, as SVG")
  private Optional<Path> chart = Optional.empty();

  @Option(
      names = "--latency-chart",
      paramLabel = "FILE",
      description = "Plot latency against throughput for each store and value of --clients, as SVG")
  private Optional<Path> latencyChart = Optional.empty();

  @Mixin private DataOption dataOption = new DataOption();
  @Mixin private ResultsOption resultsOption = new ResultsOption();

  @Option(
      names = "--no-wide-area",
      description = "Do not count wide-area round trips, which takes a few seconds per workload")
  private boolean noWideArea;

  @Override
  int run() throws BenchmarkException, IOException, InterruptedException {
    require(
        comparesGateway || (scale.isEmpty() && postgresBin.isEmpty()),
        "--scale and --postgres-bin require --postgres");
    if (comparesGateway) {
      return runAlias("--postgres", new PostgresBenchCommand());
    }
    if (comparesSql) {
      return runAlias("--sql", new SqlBenchCommand());
    }
    if (workloads.contains("watch")) {
      require(workloads.size() == 1, "--workload watch cannot be combined with other workloads");
      return runAlias("--workload", new WatchBenchCommand());
    }
    return runWorkloads();
  }

  /// Runs the suite that an option selects, with all the other options.
  private int runAlias(String alias, SuiteCommand suite) throws InterruptedException {
    CommandLine own = spec.commandLine();
    CommandLine target = new CommandLine(suite).setOut(own.getOut()).setErr(own.getErr());
    target.setCommandName(spec.qualifiedName() + " " + target.getCommandName());
    List<String> arguments = new ArrayList<>();
    for (OptionSpec option : own.getParseResult().matchedOptionsSet()) {
      String name = option.longestName();
      if (!name.equals(alias)) {
        require(
            target.getCommandSpec().optionsMap().containsKey(name),
            "%s does not use %s: omit it".formatted(target.getCommandName(), name));
        option.originalStringValues().forEach(value -> arguments.add(name + "=" + value));
      }
    }
    target.parseArgs(arguments.toArray(String[]::new));
    return suite.call();
  }

  private int runWorkloads() throws BenchmarkException, IOException, InterruptedException {
    var given = spec.commandLine().getParseResult();
    require(
        where.connect.isPresent() || !given.hasMatchedOption("--tls"),
        "--tls requires --connect; for a new cluster, use --secure");
    require(
        workloads.contains("tpcc") || !given.hasMatchedOption("--warehouses"),
        "--warehouses requires --workload tpcc");
    require(
        warmUps.size() <= 1 || warmUps.size() == workloads.size(),
        "--warm-up takes one value, or one for each workload");
    require(
        thenRatePercent.isEmpty()
            || (rate.isEmpty() && clients.size() == 1 && chart.isEmpty() && latencyChart.isEmpty()),
        "--then-rate-percent cannot be combined with --rate, a chart or several --clients");
    BenchSettings settings = validated(this::settings);
    try {
      Report report;
      try (Progress progress = Progress.onStandardError(spec.commandLine().getErr())) {
        report = new WorkloadBench(settings, progress, resultsOption.open()).run();
      }
      report.print(format.value(), spec.commandLine().getOut());
      if (latencyChart.isPresent()) {
        Files.writeString(latencyChart.get(), LatencyChart.svg(report.runs()));
      }
      if (chart.isPresent()) {
        Files.writeString(chart.get(), ThroughputChart.svg(report.runs()));
      }
      return ExitCode.OK;
    } catch (MeridianException unreachable) {
      return fail(unreachable, ExitCode.of(unreachable));
    }
  }

  private BenchSettings settings() {
    record
        .filter(file -> file.toFile().length() > 0)
        .ifPresent(
            file -> {
              throw new IllegalArgumentException(
                  file + " is not empty: --record requires a new file");
            });
    return new BenchSettings(
        whose(),
        jobs(),
        variants(),
        new ClusterSize(where.processes.orElse(PROCESSES), shards),
        new Records(Collections.min(keys), valueBytes()).loaded(),
        valueBytes(),
        otherStores(),
        rounds.orElse(
            !otherStores().isEmpty() || modes.size() > 1 || variants().size() > 1
                ? ABBA_ROUNDS
                : 1),
        consecutive,
        thenRatePercent,
        steadySeconds,
        record,
        dataOption.directory(),
        !noWideArea && where.connect.isEmpty());
  }

  private List<PeerStore> otherStores() {
    return Stream.concat(
            federation.map(PeerStore.Federation::new).stream(),
            peers.stream().map(PeerStore::named))
        .toList();
  }

  private int valueBytes() {
    if (!modes.contains(AccessOptions.Mode.PROGRAMS)) {
      return valueBytes.orElse(VALUE_BYTES);
    }
    if (valueBytes.filter(bytes -> bytes != Records.NUMBER_DIGITS).isPresent()) {
      throw new IllegalArgumentException(
          "programs use numeric values of a fixed size: omit --value-bytes");
    }
    return Records.NUMBER_DIGITS;
  }

  private List<ClusterVariant> variants() {
    List<ClusterVariant> variants = new ArrayList<>();
    for (String who : electorates) {
      for (String isFar : delays) {
        for (String isSecure : secure) {
          boolean users = isSecure.equals("users");
          for (String ledger : ledgers) {
            for (String mode : leaderless) {
              variants.add(
                  new ClusterVariant(
                      who,
                      isOn("--delays", isFar),
                      users || isOn("--secure", isSecure),
                      users,
                      isOn("--ledger", ledger),
                      isOn("--leaderless", mode),
                      List.of(),
                      DataOptions.DEFAULT));
            }
          }
        }
      }
    }
    List<DataOptions> shapes =
        DataOptions.combine(
            spreads.stream().map(mode -> isOn("--spread", mode)).toList(), retentions, keys);
    return variants.stream().flatMap(variant -> shapes.stream().map(variant::with)).toList();
  }

  private static boolean isOn(String option, String whether) {
    if (!whether.equals("on") && !whether.equals("off")) {
      throw new IllegalArgumentException(option + " must be on or off, not " + whether);
    }
    return whether.equals("on");
  }

  private Duration warmUp(int workloadIndex) {
    if (warmUps.isEmpty()) {
      return where.connect.isPresent() ? FIXED_WARM_UP : WARM_UP_MAX;
    }
    return warmUps.get(warmUps.size() == 1 ? 0 : workloadIndex);
  }

  private List<BenchJob> jobs() {
    List<BenchJob> jobs = new ArrayList<>();
    for (int i = 0; i < workloads.size(); i++) {
      Workload workload = Workload.titled(workloads.get(i));
      long warmUpMillis = warmUp(i).toMillis();
      for (Warehouses some : workload == Workload.TPCC ? warehouses() : List.of(Plan.ONE)) {
        for (int count : clients) {
          Plan plan =
              new Plan(
                  workload,
                  count,
                  some,
                  warmUpMillis,
                  time.toMillis(),
                  seed,
                  rate.map(OptionalInt::of).orElse(OptionalInt.empty()));
          accesses().forEach(access -> jobs.add(new BenchJob(plan, access)));
        }
      }
    }
    return jobs;
  }

  private List<Warehouses> warehouses() {
    return warehouses.stream().map(Warehouses::new).toList();
  }

  private List<AccessOptions> accesses() {
    List<AccessOptions> accesses = new ArrayList<>();
    for (Isolation isolation : isolations) {
      for (AccessOptions.Reads kind : reads) {
        modes.forEach(mode -> accesses.add(new AccessOptions(isolation, kind, mode)));
      }
    }
    return accesses;
  }

  private BenchSettings.Deployment whose() {
    if (where.connect.isPresent()) {
      if (!delays.equals(List.of("off"))
          || !electorates.equals(List.of(ElectorateOption.DEFAULT))) {
        throw new IllegalArgumentException(
            "--delays and --electorate cannot be combined with --connect");
      }
      return new BenchSettings.Existing(where.connect.get(), TlsFiles.parse(tls, Path.of("")));
    }
    return where.embedded ? new BenchSettings.InThisProcess() : new BenchSettings.InProcesses();
  }

  /// Parses an isolation level by its name in histories.
  static final class LevelName implements ITypeConverter<Isolation> {
    @Override
    public Isolation convert(String name) {
      return AccessOptions.level(name);
    }
  }

  /// Lists the names of the isolation levels for `--help`.
  static final class LevelNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(Isolation.values()).map(Isolation::label).iterator();
    }
  }

  /// Parses `--mode`.
  static final class ModeName implements ITypeConverter<AccessOptions.Mode> {
    @Override
    public AccessOptions.Mode convert(String name) {
      return AccessOptions.Mode.titled(name);
    }
  }

  /// Parses `--reads`.
  static final class ReadsName implements ITypeConverter<AccessOptions.Reads> {
    @Override
    public AccessOptions.Reads convert(String name) {
      return AccessOptions.Reads.titled(name);
    }
  }

  /// Lets an option's value be the name of a subcommand, as in `--workload watch`.
  @Spec
  void allowSuiteNamesAsValues(CommandSpec command) {
    command.parser().allowSubcommandsAsOptionParameters(true);
  }
}
