package meridian.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.bench.load.Plan;
import meridian.bench.load.Records;
import meridian.bench.load.Warehouses;
import meridian.bench.load.Workload;
import meridian.client.MeridianException;
import meridian.config.Electorates;
import meridian.model.Isolation;
import meridian.server.ExitCode;
import meridian.shell.ShellError;
import meridian.tls.TlsFiles;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian bench`: measures a cluster, and a peer in turn with it.
@Command(
    name = "bench",
    subcommands = {BackupBenchCommand.class, ChangesBenchCommand.class},
    mixinStandardHelpOptions = true,
    description = {
      "Measures how many transactions a second a cluster does, how long each takes, and what it"
          + " costs.",
      "",
      "Clients ask in a closed loop: each waits for its answer before it asks again. Without a word"
          + " about",
      "which cluster, it starts three servers of its own, with their files in a temporary folder."
          + " Keys",
      "are 17 characters that begin with a letter; with --connect, they overwrite what is there."
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class BenchCommand implements Callable<Integer> {
  private static final int PROCESSES = 3;
  private static final int ROUNDS_IN_TURN = 3;
  private static final int VALUE_BYTES = 100;
  private static final double MILLIS_PER_SECOND = 1e3;

  /// Which cluster.
  static final class Where {
    @Option(
        names = "--connect",
        paramLabel = "URI",
        description = "The cluster at meridian://host:port,host:port")
    private Optional<String> connect = Optional.empty();

    @Option(
        names = "--processes",
        paramLabel = "N",
        description = "One of so many servers, started for the purpose (default: 3)")
    private Optional<Integer> processes = Optional.empty();

    @Option(names = "--embedded", description = "One of three nodes in this process")
    private boolean embedded;
  }

  @ArgGroup private Where where = new Where();

  @Option(
      names = "--sql",
      description = "Compare SQL with the client that it stands on, and nothing else")
  private boolean comparesSql;

  @Option(
      names = "--workload",
      paramLabel = "NAME",
      split = ",",
      converter = WorkloadName.class,
      defaultValue = "transfer",
      description =
          "put, get, transfer, hot (transfers between ten keys), tpcc (its orders and payments),"
              + " scan, ycsb-a to ycsb-f; several one after the other")
  private List<Workload> workloads = List.of();

  @Option(
      names = "--clients",
      paramLabel = "N",
      split = ",",
      defaultValue = "64",
      description = "At once (64); several numbers one after the other")
  private List<Integer> clients = List.of();

  @Option(
      names = "--warehouses",
      paramLabel = "N",
      split = ",",
      defaultValue = "1",
      description = "Of tpcc (1); several numbers one after the other")
  private List<Integer> warehouses = List.of();

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      split = ",",
      converter = ModeName.class,
      defaultValue = "interactive",
      description = {
        "Do transfer, hot and tpcc as interactive transactions or as programs: interactive,"
            + " programs,",
        "or both in turn (interactive)"
      })
  private List<Access.Mode> modes = List.of();

  @Option(
      names = "--isolation",
      paramLabel = "LEVEL",
      split = ",",
      converter = LevelName.class,
      defaultValue = "strict-serializable",
      description = "Of transactions, several one after the other: ${COMPLETION-CANDIDATES}",
      completionCandidates = LevelNames.class)
  private List<Isolation> isolations = List.of();

  @Option(
      names = "--reads",
      paramLabel = "KIND",
      split = ",",
      converter = ReadsName.class,
      defaultValue = "level",
      description =
          "How to do what only reads, several one after the other: level (as a transaction of its"
              + " level), strict, session, stale (5 s), nearest")
  private List<Access.Reads> reads = List.of();

  @Option(
      names = "--electorate",
      paramLabel = "WHO",
      split = ",",
      defaultValue = Electorates.USUAL,
      description =
          "Who votes on the fast path, several in turn, each on a cluster of its own:"
              + " off, nearest, or how many replicas (nearest)")
  private List<String> electorates = List.of();

  @Option(
      names = "--delays",
      paramLabel = "WHETHER",
      arity = "0..1",
      split = ",",
      fallbackValue = "on",
      defaultValue = "off",
      description =
          "Keep the nodes as far apart as oregon, belgium, taiwan, ... are: on or off, or"
              + " off,on, in turn, each on a cluster of its own (off)")
  private List<String> delays = List.of();

  @Option(
      names = "--secure",
      paramLabel = "WHETHER",
      arity = "0..1",
      split = ",",
      fallbackValue = "on",
      defaultValue = "off",
      description =
          "Have nodes and clients speak TLS: off, on, or users for rights too; several in turn"
              + " (off)")
  private List<String> secure = List.of();

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "With --connect, certificates for TLS: FOLDER/NAME as `meridian cert` has written them,"
              + " or ca=FILE,cert=FILE,key=FILE; or MERIDIAN_TLS",
      defaultValue = "${env:MERIDIAN_TLS:-}")
  private String tls = "";

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "10",
      description = "Measured (10), after warming up")
  private double seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "S",
      defaultValue = "5",
      description =
          "Not measured (5), before each measurement; at most 3 where the same was measured before")
  private double warmUp;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Loaded first (100000)")
  private long keys;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description = "Of each value (100); with programs always 16, as these calculate with them")
  private Optional<Integer> valueBytes = Optional.empty();

  @Option(
      names = "--shards",
      paramLabel = "N",
      defaultValue = "4",
      description = "Of a cluster that is started for the purpose, up to 200 (4)")
  private int shards;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Of what clients ask (1)")
  private long seed;

  @Option(
      names = "--peer",
      paramLabel = "PEER",
      description = {
        "Measure another store as well, in turn: etcd, the newest that is installed, or one by its",
        "folder; or an earlier release of Meridian, by its folder. The clients are this release's."
      })
  private Optional<String> peer = Optional.empty();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "How often (3 with a peer or several modes, else 1), clusters and modes taking turns;"
              + " ratios are medians of the rounds")
  private Optional<Integer> rounds = Optional.empty();

  @Option(
      names = "--record",
      paramLabel = "FILE",
      description = "Write down what clients see, in a new file, for meridian check")
  private Optional<Path> record = Optional.empty();

  @Option(
      names = "--chart",
      paramLabel = "FILE",
      description = "Draw throughput over warehouses or clients, as SVG")
  private Optional<Path> chart = Optional.empty();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Where the files of clusters go meanwhile (the folder for temporary files)")
  private Path data = Path.of(System.getProperty("java.io.tmpdir"));

  @Option(
      names = "--no-wide-area",
      description = "Do not count wide-area round trips, which takes a few seconds a workload")
  private boolean noWideArea;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "table, json or csv")
  private String format = "table";

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    if (comparesSql) {
      return compareSql();
    }
    Settings settings = settings();
    Report.Format printed = printed();
    boolean onTerminal = System.console() != null && System.console().isTerminal();
    Progress progress = new Progress(System.err, onTerminal);
    try {
      Report report = new Bench(settings, progress).run();
      progress.clear();
      report.print(printed, spec.commandLine().getOut());
      if (chart.isPresent()) {
        Files.writeString(chart.get(), Curves.svg(report.runs()));
      }
      return ExitCode.OK;
    } catch (CannotMeasure trouble) {
      return fail(progress, trouble, ExitCode.UNAVAILABLE);
    } catch (MeridianException unreachable) {
      return fail(progress, unreachable, ExitCode.UNAVAILABLE);
    } catch (IOException failure) {
      return fail(progress, failure, ExitCode.IO);
    }
  }

  private int compareSql() {
    try {
      new SqlBench(spec.commandLine().getOut()).run();
      return ExitCode.OK;
    } catch (SQLException | MeridianException | ShellError failure) {
      return fail(new Progress(System.err, false), failure, ExitCode.UNAVAILABLE);
    }
  }

  private int fail(Progress progress, Exception failure, int code) {
    progress.clear();
    spec.commandLine().getErr().println("meridian: " + failure.getMessage());
    spec.commandLine().getErr().flush();
    return code;
  }

  private Settings settings() {
    try {
      record
          .filter(file -> file.toFile().length() > 0)
          .ifPresent(
              file -> {
                throw new IllegalArgumentException(file + " has the history of another run");
              });
      return new Settings(
          whose(),
          jobs(),
          variants(),
          new ClusterSize(where.processes.orElse(PROCESSES), shards),
          new Records(keys, valueBytes()).loaded(),
          valueBytes(),
          peer.map(Peer::named),
          rounds.orElse(peer.isPresent() || modes.size() > 1 ? ROUNDS_IN_TURN : 1),
          record,
          data,
          !noWideArea && where.connect.isEmpty());
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
    }
  }

  private int valueBytes() {
    if (!modes.contains(Access.Mode.PROGRAMS)) {
      return valueBytes.orElse(VALUE_BYTES);
    }
    if (valueBytes.filter(bytes -> bytes != Records.NUMBER_DIGITS).isPresent()) {
      throw new IllegalArgumentException(
          "programs calculate with values, which are numbers then: leave out --value-bytes");
    }
    return Records.NUMBER_DIGITS;
  }

  private List<Variant> variants() {
    List<Variant> variants = new ArrayList<>();
    for (String who : electorates) {
      for (String isFar : delays) {
        for (String isSecure : secure) {
          boolean users = isSecure.equals("users");
          variants.add(
              new Variant(
                  who, isOn("--delays", isFar), users || isOn("--secure", isSecure), users));
        }
      }
    }
    return variants;
  }

  private static boolean isOn(String option, String whether) {
    if (!whether.equals("on") && !whether.equals("off")) {
      throw new IllegalArgumentException(option + " is on or off, not " + whether);
    }
    return whether.equals("on");
  }

  private List<Job> jobs() {
    List<Job> jobs = new ArrayList<>();
    for (Workload workload : workloads) {
      for (Warehouses some : workload == Workload.TPCC ? warehouses() : List.of(Plan.ONE)) {
        for (int count : clients) {
          Plan plan = new Plan(workload, count, some, millis(warmUp), millis(seconds), seed);
          accesses().forEach(access -> jobs.add(new Job(plan, access)));
        }
      }
    }
    return jobs;
  }

  private List<Warehouses> warehouses() {
    return warehouses.stream().map(Warehouses::new).toList();
  }

  private List<Access> accesses() {
    List<Access> accesses = new ArrayList<>();
    for (Isolation isolation : isolations) {
      for (Access.Reads kind : reads) {
        modes.forEach(mode -> accesses.add(new Access(isolation, kind, mode)));
      }
    }
    return accesses;
  }

  private Settings.Whose whose() {
    if (where.connect.isPresent()) {
      if (!delays.equals(List.of("off")) || !electorates.equals(List.of(Electorates.USUAL))) {
        throw new IllegalArgumentException(
            "--delays and --electorate are for clusters that are started for the purpose, not for"
                + " one that is there");
      }
      return new Settings.Theirs(where.connect.get(), TlsFiles.parse(tls, Path.of("")));
    }
    return where.embedded ? new Settings.InThisProcess() : new Settings.InProcesses();
  }

  private Report.Format printed() {
    try {
      return Report.Format.valueOf(format.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException unknown) {
      throw new ParameterException(
          spec.commandLine(), "--format is table, json or csv, not " + format, unknown);
    }
  }

  private static long millis(double seconds) {
    return Math.round(seconds * MILLIS_PER_SECOND);
  }

  /// Levels by the names that they have in histories.
  static final class LevelName implements ITypeConverter<Isolation> {
    @Override
    public Isolation convert(String name) {
      return Access.level(name);
    }
  }

  /// Their names, for the help.
  static final class LevelNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(Isolation.values()).map(Isolation::label).iterator();
    }
  }

  /// Modes by their names.
  static final class ModeName implements ITypeConverter<Access.Mode> {
    @Override
    public Access.Mode convert(String name) {
      return Access.Mode.titled(name);
    }
  }

  /// Kinds of reads by their names.
  static final class ReadsName implements ITypeConverter<Access.Reads> {
    @Override
    public Access.Reads convert(String name) {
      return Access.Reads.titled(name);
    }
  }

  /// Workloads by the names that they have here.
  static final class WorkloadName implements ITypeConverter<Workload> {
    @Override
    public Workload convert(String name) {
      return Workload.titled(name);
    }
  }
}
