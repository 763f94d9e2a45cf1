package meridian.simulate;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.entry.Period;
import meridian.exit.ExitCode;
import meridian.federation.membership.Configuration;
import meridian.latency.LatencyPlan;
import meridian.latency.LatencyRow;
import meridian.simulate.control.ControlSimulation;
import meridian.simulate.fault.CoveragePoint;
import meridian.simulate.fault.FeatureCoveragePoint;
import meridian.simulate.federation.FederatedCoveragePoint;
import meridian.simulate.federation.FederatedLatency;
import meridian.simulate.federation.FederatedSimulation;
import meridian.simulate.federation.SendingSimulation;
import meridian.simulate.fixed.Simulation;
import meridian.simulate.large.LargeSimulation;
import meridian.simulate.latency.HeatMap;
import meridian.simulate.latency.LatencySimulation;
import meridian.simulate.network.NetworkSimulation;
import meridian.simulate.report.SimulationFailed;
import meridian.simulate.report.Summary;
import meridian.terminal.DurationConverter;
import meridian.terminal.FormatConverter;
import meridian.terminal.StatusLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian simulate`: runs seeds, prints a summary, and prints the command that replays the first
/// failure.
@Command(
    name = "simulate",
    mixinStandardHelpOptions = true,
    description = {
      "Runs the whole system in virtual time, with fault injection, and checks it.",
      "A seed always reproduces its run. Exits with 0 if all runs passed, and with 1 if one failed."
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class SimulateCommand implements Callable<Integer> {

  private static final int THREADS_MAX = 64;

  private static final int NODES_MIN = 3;
  private static final int NODES_MAX = 9;
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LOGGED_PROGRESS_INTERVAL = Duration.ofMinutes(1);

  @Option(names = "--seed", paramLabel = "N", description = "Run this seed.")
  private Optional<Long> seed = Optional.empty();

  @Option(names = "--seeds", paramLabel = "A..B", description = "Run these seeds, both included.")
  private Optional<String> seeds = Optional.empty();

  @Option(
      names = "--minutes",
      paramLabel = "MINUTES",
      converter = DurationConverter.Minutes.class,
      description = "Run for this long, starting at --seed or a random seed.")
  private Optional<Duration> limit = Optional.empty();

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      defaultValue = Simulation.Options.ALL,
      description =
          "list-append, bank, registers, scans, churn, all (these five, the default), bookings, combined, etcd, expiry, ledger, locks, mixed, queues, ranges, watch or sql.")
  private String workload = Simulation.Options.ALL;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "How many servers, 3 to 9; drawn from the seed by default.")
  private Optional<Integer> nodes = Optional.empty();

  @Option(
      names = "--reshard",
      description = "Split and merge shards in every run; drawn from the seed by default.")
  private boolean reshards;

  @Option(
      names = "--swarm",
      description = {
        "Run short seeds with tiny limits, each with a few kinds of faults and operations.",
        "Every 20th seed is a run of --control, unless other options shape the cluster.",
        "Example: meridian simulate --swarm --minutes 10"
      })
  private boolean isSwarm;

  @Option(
      names = "--control",
      description = {
        "Change the set of servers: they join, drain, retire, are lost and rebuilt.",
        "Example: meridian simulate --control --seeds 1..100"
      })
  private boolean isControl;

  @Option(
      names = "--network",
      description =
          "Apply one network fault per seed to connections, and check the clients' longest pauses.")
  private boolean isNetwork;

  @Option(
      names = "--large",
      description = {
        "Run the planners of 100 servers and 10,000 shards through the loss of a server and a region.",
        "Replica copies are modelled. Example: meridian simulate --large --seed 2"
      })
  private boolean isLarge;

  @Option(
      names = "--federation",
      paramLabel = "N",
      description = {
        "Simulate a federation of N members, 4 to 16, of which up to (N - 1) / 3 are Byzantine.",
        "Example: meridian simulate --federation 4 --swarm --seeds 1..100"
      })
  private Optional<Integer> federation = Optional.empty();

  @Option(
      names = "--peer",
      paramLabel = "N",
      description = {
        "With --federation, exchange messages with a second federation of N members.",
        "Every 8th seed of a federation's swarm has a peer of 4 or 7 anyway."
      })
  private Optional<Integer> peer = Optional.empty();

  @Option(
      names = "--electorate",
      paramLabel = "N,E",
      description = {
        "How many replicas a shard has, and how many of them vote on the fast path,",
        "such as 3,2 or 5,3, or 3,0 for no fast path; drawn from the seed by default.",
        "Given several times, all seeds are run for each."
      })
  private List<String> electorates = List.of();

  @Option(
      names = "--leaderless",
      paramLabel = "N",
      arity = "0..1",
      fallbackValue = "3",
      description = {
        "Give shards N replicas, 3 (the default) or 5, and switch their leaderless policy on and off.",
        "With --latency it stays on. Example: meridian simulate --leaderless 5 --swarm --seeds 1..100"
      })
  private Optional<Integer> leaderless = Optional.empty();

  @Option(names = "--threads", paramLabel = "N", description = "Seeds to run in parallel.")
  private int threads = Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors());

  @Option(names = "--keep-going", description = "Run the remaining seeds after a failure.")
  private boolean keepsGoing;

  @Option(names = "--trace", description = "Print every event (of one seed).")
  private boolean trace;

  @Option(
      names = "--coverage-points",
      description = "Only list the counters of --json that a long campaign should reach.")
  private boolean listsCoveragePoints;

  @Option(names = "--json", description = "Print one JSON object per run.")
  private boolean json;

  @Option(
      names = "--latency",
      description = {
        "Measure instead how long commits and reads take between regions, with and without a fast",
        "path, and how that compares with the lower bound from distance."
      })
  private boolean latency;

  @Option(
      names = "--regions",
      split = ",",
      paramLabel = "REGION",
      description = "Which regions to measure between (default: all six that are known).")
  private List<String> regions = List.of();

  @Option(
      names = "--load-from",
      paramLabel = "REGION",
      description = {
        "Send all measured requests from this region, and let leaders follow the load.",
        "Measurement starts once the leaders have settled."
      })
  private Optional<String> loadFrom = Optional.empty();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      converter = Format.Converter.class,
      defaultValue = "table",
      description = "Format of the measurement: table (the default), json, or svg, a heat map.")
  private Format format = Format.TABLE;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    check();
    if (listsCoveragePoints) {
      coveragePoints().forEach(spec.commandLine().getOut()::println);
      spec.commandLine().getOut().flush();
      return ExitCode.OK;
    }
    if (isLarge) {
      return runLarge(spec.commandLine().getOut());
    }
    if (latency) {
      return measure(spec.commandLine().getOut());
    }
    Seeds range = range();
    PrintWriter out = spec.commandLine().getOut();
    int code = 0;
    for (Optional<Simulation.Electors> sizes : electors()) {
      code = code == 0 ? run(range, sizes, out) : code;
    }
    return code;
  }

  private Stream<String> coveragePoints() {
    return federation.isPresent()
        ? Stream.of(FederatedCoveragePoint.values()).map(FederatedCoveragePoint::label)
        : Stream.concat(
            Stream.of(CoveragePoint.values()).map(CoveragePoint::label),
            Stream.of(FeatureCoveragePoint.values()).map(FeatureCoveragePoint::label));
  }

  private int run(Seeds range, Optional<Simulation.Electors> sizes, PrintWriter out) {
    if (!json) {
      out.println(range.announcement() + sizes.map(s -> ", electorate " + s).orElse(""));
      out.flush();
    }
    if (range.first() == range.last()) {
      return runOne(range.first(), sizes, out);
    }
    SeedRunner runner =
        new SeedRunner(range, number -> run(number, sizes, Optional.empty()), trace ? 1 : threads);
    return report(runner, out);
  }

  private Summary run(
      long number, Optional<Simulation.Electors> sizes, Optional<Consumer<String>> printer) {
    if (federation.isPresent()) {
      int members = federation.get();
      return peer.or(() -> SendingSimulation.peerInSwarm(number, members).filter(_ -> isSwarm))
          .map(others -> SendingSimulation.run(number, members, others, isSwarm, printer))
          .orElseGet(() -> FederatedSimulation.run(number, members, isSwarm, printer));
    }
    if (isNetwork) {
      return NetworkSimulation.run(number, printer);
    }
    if (isControl) {
      return ControlSimulation.run(number, workload, leaderless, printer);
    }
    var options =
        new Simulation.Options(number, workload, nodes, sizes, reshards, isSwarm, leaderless);
    // Delegate to `Swarm` only with default options: it may choose a control-plane run, which
    // generates its own cluster and workload and cannot honor other options.
    return options.equals(Simulation.Options.swarm(number, Simulation.Options.ALL, leaderless))
        ? Swarm.run(number, leaderless, printer)
        : Simulation.run(options, printer);
  }

  private int runLarge(PrintWriter out) {
    for (var option : spec.commandLine().getParseResult().matchedOptions()) {
      if (!List.of("--large", "--seed", "--json", "--format").contains(option.longestName())) {
        throw wrong("--large runs one seed of its own cluster: omit " + option.longestName());
      }
    }
    if (format == Format.SVG) {
      throw wrong("--large has no heat map: use --format table or json");
    }
    try {
      LargeSimulation.run(
          seed.orElse(1L),
          LargeSimulation.SERVERS,
          LargeSimulation.SHARDS,
          System::nanoTime,
          phase -> {
            out.println(json || format == Format.JSON ? phase.json() : phase.line());
            out.flush();
          });
      return ExitCode.OK;
    } catch (SimulationFailed failed) {
      printFailure(failed, out);
      out.flush();
      return ExitCode.FAILED;
    }
  }

  private int measure(PrintWriter out) {

    List<LatencyRow> rows;
    try {
      rows = latencies();
    } catch (IllegalArgumentException badOption) {
      throw wrong(String.valueOf(badOption.getMessage()));
    }
    switch (format) {
      case JSON -> rows.forEach(row -> out.println(row.json()));
      case SVG -> out.print(HeatMap.svg(rows));
      case TABLE -> rows.forEach(row -> out.println(row.line()));
    }
    out.flush();
    return ExitCode.OK;
  }

  private List<LatencyRow> latencies() {
    LatencyPlan.Regions where = LatencyPlan.Regions.of(regions);
    if (federation.isPresent()) {
      return FederatedLatency.table(federation.get(), regions, seed.orElse(1L));
    }
    return leaderless.isPresent()
        ? LatencySimulation.leaderless(where, leaderless.get(), seed.orElse(1L))
        : LatencySimulation.table(
            where, Optional.empty(), loadFrom.map(where::require), seed.orElse(1L));
  }

  /// An inclusive range of seeds, with an optional time limit.
  record Seeds(long first, long last, Optional<Duration> limit) {
    private String announcement() {
      String until =
          limit
              .map(
                  time ->
                      ", for "
                          + (time.toMillis() % 60_000 == 0
                              ? time.toMinutes() + " min"
                              : time.toMillis() / 1e3 + " s"))
              .orElse("");
      if (first == last) {
        return "seed " + first;
      }
      return "seeds " + first + (last == Long.MAX_VALUE ? " and on" : ".." + last) + until;
    }
  }

  /// Validates the options, including those that would run nothing and so pass vacuously.
  private void check() {
    if (!workload.equals(Simulation.Options.ALL)
        && !Simulation.workloadNames().contains(workload)) {
      throw wrong(
          "unknown workload %s: use one of %s, or all"
              .formatted(workload, Simulation.workloadNames()));
    }
    for (String other : List.of("--swarm", "--workload", "--nodes", "--reshard", "--electorate")) {
      boolean isAddition =
          other.equals("--workload") && ControlSimulation.ADDITIONS.contains(workload);
      if (isControl && !isAddition && spec.commandLine().getParseResult().hasMatchedOption(other)) {
        throw wrong("--control draws its own cluster and workload: omit " + other);
      }
    }
    for (String other :
        List.of(
            "--swarm",
            "--control",
            "--large",
            "--latency",
            "--federation",
            "--leaderless",
            "--workload",
            "--nodes",
            "--reshard",
            "--electorate")) {
      if (isNetwork && spec.commandLine().getParseResult().hasMatchedOption(other)) {
        throw wrong("--network has its own cluster and workload: omit " + other);
      }
    }
    federation.ifPresent(this::checkFederation);
    peer.ifPresent(this::checkPeer);
    leaderless.ifPresent(this::checkLeaderless);
    nodes.ifPresent(
        count -> requireWithin("--nodes", count, leaderless.orElse(NODES_MIN), NODES_MAX));
    requireWithin("--threads", threads, 1, THREADS_MAX);
    if (!limit.stream().allMatch(Duration::isPositive)) {
      throw wrong("--minutes must be positive");
    }
  }

  private void checkLeaderless(int replicas) {
    if (!Period.isPossibleWith(replicas)) {
      throw wrong("--leaderless is %d: use 3 or 5".formatted(replicas));
    }
    for (String other : List.of("--federation", "--electorate", "--load-from")) {
      if (spec.commandLine().getParseResult().hasMatchedOption(other)) {
        throw wrong("--leaderless cannot be combined with %s: omit one".formatted(other));
      }
    }
    if (format == Format.SVG) {
      throw wrong("--leaderless has no heat map: use --format table or json");
    }
  }

  private void checkPeer(int members) {
    requireWithin("--peer", members, Configuration.MEMBERS_MIN, Configuration.MEMBERS_MAX);
    if (federation.isEmpty() || latency) {
      throw wrong("--peer needs --federation, and excludes --latency");
    }
  }

  private void checkFederation(int members) {
    requireWithin("--federation", members, Configuration.MEMBERS_MIN, Configuration.MEMBERS_MAX);
    for (String other :
        List.of("--control", "--workload", "--nodes", "--reshard", "--electorate", "--load-from")) {
      if (spec.commandLine().getParseResult().hasMatchedOption(other)) {
        throw wrong("--federation draws its own cluster and workload: omit " + other);
      }
    }
    if (format == Format.SVG) {
      throw wrong("--federation has no heat map: use --format table or json");
    }
  }

  private void requireWithin(String option, long value, long least, long most) {
    if (value < least || value > most) {
      throw wrong("%s is %d: use %d to %d".formatted(option, value, least, most));
    }
  }

  private Seeds range() {
    if (limit.isPresent() && seeds.isEmpty()) {
      long first = seed.orElseGet(() -> System.nanoTime() & Integer.MAX_VALUE);
      return new Seeds(first, Long.MAX_VALUE, limit);
    }
    if (seeds.isEmpty()) {
      long only = seed.orElse(1L);
      return new Seeds(only, only, Optional.empty());
    }
    String[] ends = seeds.get().split("\\.\\.", -1);
    try {
      Seeds range =
          new Seeds(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]), limit);
      if (ends.length == 2 && range.first() <= range.last()) {
        return range;
      }
    } catch (NumberFormatException notANumber) {
      // The usage error below covers this case.
    }
    throw wrong("--seeds expects A..B, with A not above B: " + seeds.get());
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /// Returns the requested pairs of replica count and fast-path electorate size. Every seed is run
  /// once per pair. An empty element means that the sizes are drawn from the seed.
  private List<Optional<Simulation.Electors>> electors() {
    try {
      return electorates.isEmpty()
          ? List.of(Optional.empty())
          : electorates.stream().map(Simulation.Electors::parse).map(Optional::of).toList();
    } catch (IllegalArgumentException badOption) {
      throw wrong(String.valueOf(badOption.getMessage()));
    }
  }

  private int runOne(long number, Optional<Simulation.Electors> sizes, PrintWriter out) {
    try {
      Summary summary = run(number, sizes, trace ? Optional.of(out::println) : Optional.empty());
      out.println(json ? summary.json() : summary.line());
      return ExitCode.OK;
    } catch (SimulationFailed failed) {
      printFailure(failed, out);
      return ExitCode.FAILED;
    } finally {
      out.flush();
    }
  }

  private int report(SeedRunner runner, PrintWriter out) {
    boolean onTerminal = System.console() != null && System.console().isTerminal() && !json;
    var status = new StatusLine(out, onTerminal);
    long intervalNanos = (onTerminal ? PROGRESS_INTERVAL : LOGGED_PROGRESS_INTERVAL).toNanos();
    Consumer<String> progress = onTerminal ? status::show : spec.commandLine().getErr()::println;
    AtomicLong nextProgress = new AtomicLong(intervalNanos);
    List<SimulationFailed> failures =
        runner.run(
            (summary, totals) -> {
              if (json) {
                out.println(summary.json());
              } else if (totals.nanos() > nextProgress.get()) {
                nextProgress.set(totals.nanos() + intervalNanos);
                progress.accept(totals.line());
              }
            },
            failed -> {
              if (keepsGoing) {
                status.clear();
                printFailure(failed, out);
                out.flush();
              }
              return keepsGoing;
            });
    status.clear();
    if (!json) {
      out.println(runner.totals().report());
    }
    if (!keepsGoing) {
      failures.stream().findFirst().ifPresent(failed -> printFailure(failed, out));
    } else if (!failures.isEmpty()) {
      out.println(
          "FAILED: "
              + failures.size()
              + " of "
              + (failures.size() + runner.totals().runs())
              + " seeds");
    }
    out.flush();
    return failures.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private static void printFailure(SimulationFailed failed, PrintWriter out) {
    out.println("FAILED: " + failed.getMessage());
    for (Throwable cause = failed.getCause(); cause != null; cause = cause.getCause()) {
      for (StackTraceElement frame : cause.getStackTrace()) {
        if (frame.getClassName().startsWith("meridian.")) {
          out.println("    at " + frame);
        }
      }
      out.println("  ---");
    }
    out.println("replay: " + failed.replay());
  }

  enum Format {
    TABLE,
    JSON,
    SVG;

    static final class Converter extends FormatConverter<Format> {
      Converter() {
        super(Format.class);
      }
    }
  }
}
