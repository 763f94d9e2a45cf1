package meridian.harness.jdbc;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.logging.LogManager;
import java.util.stream.Stream;
import meridian.checker.Level;
import meridian.checker.certificate.Certificate;
import meridian.exit.ExitCode;
import meridian.files.SecretFile;
import meridian.terminal.DurationConverter;
import meridian.terminal.FormatOption;
import meridian.terminal.StatusLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of `meridian torture` for testing any SQL database.
public final class JdbcOptions {
  private static final String PASSWORD_VARIABLE = "MERIDIAN_JDBC_PASSWORD";
  private static final Duration DURATION_DEFAULT = Duration.ofSeconds(10);
  private static final Duration DURATION_MAX = Duration.ofDays(7);
  private static final Duration FAULT_INTERVAL_DEFAULT = Duration.ofSeconds(2);
  private static final int CLIENTS_DEFAULT = 8;
  private static final int CLIENTS_MAX = 1000;
  private static final int RATE_DEFAULT = 1000;
  private static final int TRANSACTIONS_UNPACED = 100_000;
  private static final int TRANSACTIONS_MAX = 1_000_000;
  private static final List<String> SHARED =
      List.of(
          "--workload",
          "--duration",
          "--seconds",
          "--minutes",
          "--clients",
          "--rate",
          "--level",
          "--expect",
          "--out",
          "--seed");

  /// The values of the options that also apply to a Meridian cluster.
  public record Shared(
      List<String> workloads,
      Optional<Duration> duration,
      Optional<Integer> clients,
      Optional<Integer> rate,
      List<String> levels,
      Optional<String> expect,
      Path out,
      long seed) {}

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Spec private CommandSpec own;

  @Option(
      names = "--jdbc",
      paramLabel = "URL",
      description =
          "Test the SQL database at this URL, in tables that the test creates and drops. Repeat it to spread sessions over a cluster. The options below require it.")
  private List<String> urls = List.of();

  @Option(
      names = "--replica",
      paramLabel = "URL",
      description = "A replica whose sessions only read. Repeatable.")
  private List<String> replicas = List.of();

  @Option(
      names = "--driver",
      paramLabel = "FILE",
      description = "A jar of the JDBC driver. Repeatable. PostgreSQL and Meridian are built in.")
  private List<Path> jars = List.of();

  @Option(
      names = "--driver-class",
      paramLabel = "NAME",
      description = "The driver's class, if its jar does not declare it.")
  private Optional<String> driverClass = Optional.empty();

  @Option(names = "--user", paramLabel = "NAME", description = "The database user.")
  private Optional<String> user = Optional.empty();

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "Read the password from the first line of FILE (default: the variable "
              + PASSWORD_VARIABLE
              + ").")
  private Optional<Path> passwordFile = Optional.empty();

  /// `--password` is declared only to be rejected: the error for an unknown option would print the
  /// password.
  @Option(names = "--password", hidden = true)
  private Optional<String> passwordArgument = Optional.empty();

  @Option(
      names = "--transactions",
      paramLabel = "N",
      description =
          "End a level early after N transactions, at most 1000000 (default: rate times duration; 100000 with --rate 0).")
  private Optional<Integer> transactions = Optional.empty();

  @Option(
      names = "--fault-command",
      paramLabel = "COMMAND",
      description = "A shell command that injects a fault. MERIDIAN_FAULT has the fault's number.")
  private Optional<String> faultCommand = Optional.empty();

  @Option(
      names = "--heal-command",
      paramLabel = "COMMAND",
      description = "A shell command that follows every fault, also after Ctrl-C.")
  private Optional<String> healCommand = Optional.empty();

  @Option(
      names = "--fault-interval",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "The pause before each fault and each heal (default: 2s).")
  private Optional<Duration> faultInterval = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "The longest wait for an answer, a replica or recovery (default: 30s).")
  private Duration timeout = Duration.ofSeconds(30);

  @Mixin private FormatOption format = new FormatOption();

  public boolean isSelected() {
    return !urls.isEmpty();
  }

  /// Rejects JDBC options without `--jdbc`, and Meridian cluster options with it.
  public void refuseInapplicable() {
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      String name = option.longestName();
      if (!SHARED.contains(name) && own.optionsMap().containsKey(name) != isSelected()) {
        throw usageError(
            name
                + (isSelected() ? " does not apply with --jdbc" : " requires --jdbc")
                + (name.equals("--nemesis") ? "; use --fault-command and --heal-command" : ""));
      }
    }
  }

  /// Runs the test, and returns the exit code.
  public int run(Shared shared, StatusLine display) throws InterruptedException {

    JdbcTestPlan plan = plan(shared);
    Optional<String> password = password();
    var redactor = new Redactor(plan.endpoints().stream().map(Endpoint::url).toList(), password);
    var login = new Properties();
    user.ifPresent(name -> login.setProperty("user", name));
    password.ifPresent(secret -> login.setProperty("password", secret));
    // Disable logging: drivers log URLs, passwords included, to standard error.
    LogManager.getLogManager().reset();
    System.setProperty("mariadb.logging.disable", "true");
    try {
      var connector = new Connector(Drivers.load(jars, driverClass), login, timeout, redactor);
      return new JdbcTorture(plan, connector, display)
          .run(survey -> format.print(survey.json(), survey.table(), spec));
    } catch (CannotRunException stopped) {
      display.log("meridian: " + stopped.getMessage());
      return stopped.exitCode();
    } catch (IOException error) {
      display.log("meridian: cannot write to " + plan.out() + ": " + error);
      return ExitCode.IO;
    } catch (OutOfMemoryError full) {
      display.log("meridian: out of memory; raise MERIDIAN_JAVA_HEAP, or lower --transactions");
      return ExitCode.INTERNAL;
    } catch (RuntimeException bug) {
      var trace = new StringWriter();
      bug.printStackTrace(new PrintWriter(trace));
      display.log("meridian: internal error: " + redactor.text(trace.toString()));
      return ExitCode.INTERNAL;
    }
  }

  private JdbcTestPlan plan(Shared shared) {
    var endpoints = new ArrayList<Endpoint>();
    urls.forEach(
        url -> endpoints.add(new Endpoint("server " + (endpoints.size() + 1), url, false)));
    replicas.forEach(
        url ->
            endpoints.add(
                new Endpoint("replica " + (endpoints.size() - urls.size() + 1), url, true)));
    for (Endpoint endpoint : endpoints) {
      if (!endpoint.url().startsWith("jdbc:")) {
        throw usageError(
            "the URL of "
                + endpoint
                + " must have the form jdbc:postgresql://HOST/DATABASE, or that of another driver");
      }
    }
    if (Stream.of(Isolation.values())
        .anyMatch(level -> Files.exists(shared.out().resolve(level.label())))) {
      throw usageError(shared.out() + " has the history of another run; choose another --out");
    }
    JdbcTestPlan.Load load = load(shared, endpoints.size());
    return new JdbcTestPlan(
        endpoints,
        choose("--level", shared.levels(), List.of(Isolation.values()), Isolation::label),
        shared.expect().filter(name -> !name.equals(Certificate.ASKED)).map(this::expected),
        load,
        faults(load.duration()),
        bounded("--timeout", timeout),
        shared.out());
  }

  private JdbcTestPlan.Load load(Shared shared, int endpoints) {
    Duration duration = bounded("--duration", shared.duration().orElse(DURATION_DEFAULT));
    int clients = shared.clients().orElse(Math.max(CLIENTS_DEFAULT, endpoints));
    if (clients < endpoints || clients > CLIENTS_MAX) {
      throw usageError(
          "--clients: expected %d (one for each URL) to %d".formatted(endpoints, CLIENTS_MAX));
    }
    int rate = shared.rate().orElse(RATE_DEFAULT);
    if (rate < 0) {
      throw usageError("--rate: expected 0 or more");
    }
    long count =
        transactions
            .map(Long::valueOf)
            .orElse(rate == 0 ? TRANSACTIONS_UNPACED : rate * duration.toMillis() / 1000);
    List<Workload> all = List.of(Workload.values());
    List<Workload> workloads =
        shared.workloads().isEmpty()
            ? all
            : choose("--workload", shared.workloads(), all, Workload::label);
    int least = workloads.size() * Workload.GROUP_SIZE;
    if (count < least || count > TRANSACTIONS_MAX) {
      throw usageError(
          "a level needs %d to %d transactions, not %d: change --rate, --duration or --transactions"
              .formatted(least, TRANSACTIONS_MAX, count));
    }
    return new JdbcTestPlan.Load(workloads, duration, (int) count, clients, rate, shared.seed());
  }

  private Optional<JdbcTestPlan.Faults> faults(Duration duration) {
    if (faultCommand.isEmpty() && (healCommand.isPresent() || faultInterval.isPresent())) {
      throw usageError("--heal-command and --fault-interval require --fault-command");
    }
    Duration interval = bounded("--fault-interval", faultInterval.orElse(FAULT_INTERVAL_DEFAULT));
    if (faultCommand.isPresent() && interval.compareTo(duration) >= 0) {
      throw usageError("--fault-interval (default: 2s) must be shorter than --duration");
    }
    return faultCommand.map(command -> new JdbcTestPlan.Faults(command, healCommand, interval));
  }

  private Optional<String> password() {
    if (passwordArgument.isPresent()) {
      throw usageError(
          "other users can see --password: use --password-file or " + PASSWORD_VARIABLE);
    }
    if (passwordFile.isEmpty()) {
      return Optional.ofNullable(System.getenv(PASSWORD_VARIABLE));
    }
    try {
      return Optional.of(SecretFile.read(passwordFile.get()));
    } catch (IOException unreadable) {
      throw usageError("--password-file: cannot read " + passwordFile.get() + " as UTF-8 text");
    }
  }

  private Level expected(String name) {
    return Level.named(name)
        .orElseThrow(
            () ->
                usageError(
                    "--expect: "
                        + Level.ofOthers(name)
                            .orElse(
                                "unknown level " + name + "; expected asked, " + Level.labels())));
  }

  private <T> List<T> choose(
      String option, List<String> names, List<T> known, Function<T, String> label) {
    List<String> labels = known.stream().map(label).toList();
    var chosen = new ArrayList<T>();
    for (String name : names) {
      int index = labels.indexOf(name.toLowerCase(Locale.ROOT).replaceAll("[ _]", "-"));
      if (index < 0) {
        throw usageError(
            "%s: unknown value %s; with --jdbc, expected %s"
                .formatted(option, name, String.join(", ", labels)));
      }
      chosen.add(known.get(index));
    }
    return chosen.stream().distinct().toList();
  }

  private Duration bounded(String option, Duration time) {
    if (!time.isPositive() || time.compareTo(DURATION_MAX) > 0) {
      throw usageError(option + ": expected 1ms to " + DURATION_MAX.toDays() + "d");
    }
    return time;
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
