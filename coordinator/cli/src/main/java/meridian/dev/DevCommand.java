package meridian.dev;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Predicate;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.config.BadConfig;
import meridian.exit.ExitCode;
import meridian.federation.membership.Configuration;
import meridian.history.Recorder;
import meridian.latency.LatencyPlan;
import meridian.latency.LatencyRow;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.paxos.FastPathSettings;
import meridian.server.Logging;
import meridian.server.ProcessFailure;
import meridian.shell.ClusterCommands;
import meridian.shell.ShellOptions;
import meridian.shell.ShellRunner;
import meridian.storage.StoreUnusable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian dev`: runs a multi-region cluster in one process, with a shell that can inject faults.
@Command(
    name = "dev",
    description = {
      "Starts a whole multi-region cluster in this process, and opens a shell.",
      "",
      "Nodes use real files and loopback connections, with emulated latency between"
          + " regions. With -e or standard input it runs commands on a fresh cluster, prints"
          + " the results, and exits. In the background, or without input, it only serves."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:success",
      " 1:a command failed permanently and had no effect",
      " 2:a transaction was aborted by a conflict or timeout and had no effect",
      " 3:the outcome of a transaction is unknown",
      " 4:all commands succeeded, but a cas found an unexpected value and wrote nothing",
      "64:invalid arguments or syntax",
      ExitCode.HELP_UNAVAILABLE,
      ExitCode.HELP_INTERNAL,
      ExitCode.HELP_CANNOT_CREATE,
      ExitCode.HELP_IO,
      ExitCode.HELP_CONFIG
    },
    exitCodeOnInvalidInput = ExitCode.USAGE,
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian dev",
      "  meridian dev --regions oregon,iowa,sydney --rtt oregon-sydney=80ms --data ./try",
      "  meridian dev -e 'put a 1; get a'",
      "  meridian dev --secure",
      "  meridian dev --federation 4",
      "  meridian dev --headless --port 7101"
    })
public final class DevCommand implements Callable<Integer> {
  private static final long LEADERS_MILLIS_MAX = 10_000;

  /// The only options that affect `--latency`.
  private static final List<String> LATENCY_OPTIONS =
      List.of("--latency", "--regions", "--electorate", "--rtt", "--format", "--color");

  private static final List<String> SHELL_OPTIONS =
      List.of("--execute", "--keep-going", "--record");

  private static final List<String> GATEWAY_OPTIONS =
      List.of("--postgres-port", "--http-port", "--http-origin");
  private static final List<String> NON_FEDERATION_OPTIONS =
      List.of(
          "--etcd-port",
          "--nodes",
          "--replicas",
          "--electorate",
          "--follow-load",
          "--ledger",
          "--clock-bound",
          "--console-port");

  @Spec private CommandSpec spec;
  @Mixin private DevOptions options;
  @Mixin private DevGatewayOptions gatewayOptions;
  @Mixin private ShellOptions shell;

  @Option(
      names = "--console-port",
      paramLabel = "N",
      description =
          "The port of the web console, which is also the cluster's health address (default: 8100,"
              + " or any if that is taken).")
  private Optional<Integer> consolePort = Optional.empty();

  @Option(names = "--headless", description = "Only serve clients, without opening a shell.")
  private boolean headless;

  @Option(
      names = "--latency",
      description = {
        "Measure commits and reads between the regions (default: all six known regions),",
        "as `simulate --latency` does in virtual time; -o json prints one row per line."
            + " Takes two minutes."
      })
  private boolean latency;

  private volatile DevMode mode = DevMode.TERMINAL;

  private int measure() throws InterruptedException {
    var commandLine = spec.commandLine();
    try {
      LatencyPlan.Regions regions = options.measured();
      FastPathSettings fastPath = options.fastPath();
      Path folder = Files.createTempDirectory("meridian-latency-");
      try (DevLifecycle stay = new DevLifecycle(folder, true, false, Optional.empty())) {
        stay.endOnSignal(() -> {});
        Logging.toFile(folder.resolve("dev.log"));
        List<LatencyRow> rows = DevLatency.table(regions, fastPath, folder, stay);
        boolean json = shell.wantsJson();
        rows.forEach(row -> commandLine.getOut().println(json ? row.json() : row.line()));
        commandLine.getOut().flush();
        return ExitCode.OK;
      }
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(commandLine, String.valueOf(wrong.getMessage()));
    } catch (IOException | UncheckedIOException | StoreUnusable | MeridianException failure) {
      return ProcessFailure.report(failure, commandLine.getErr());
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    if (latency) {
      refuse("--latency", option -> !LATENCY_OPTIONS.contains(option));
      return measure();
    }
    if (headless) {
      refuse("--headless", SHELL_OPTIONS::contains);
    }
    if (consolePort.filter(port -> port < 1 || port > HostPort.PORT_MAX).isPresent()) {
      throw new ParameterException(
          spec.commandLine(),
          "--console-port: expected 1 to %d, not %d"
              .formatted(HostPort.PORT_MAX, consolePort.get()));
    }
    long begun = System.nanoTime();
    mode =
        headless
            ? DevMode.HEADLESS
            : spec.commandLine().getParseResult().hasMatchedOption("--execute")
                ? DevMode.SCRIPT
                : DevMode.ofInput();
    boolean script = mode == DevMode.SCRIPT;
    try {
      if (options.isFederation()) {
        return runFederation(script);
      }
      DevPlan plan = options.plan(script, gatewayOptions.splits());
      try (DevLifecycle stay = newLifecycle(plan.data());
          var gateways = new DevGateways()) {
        gatewayOptions.check(plan.cluster().nodes().size());
        Logging.toFile(plan.data().resolve("dev.log"));
        if (options.isSecure() && DevCredentials.of(plan.data()).isEmpty()) {
          DevCredentials.make(plan.data(), plan.cluster());
        }
        DevCluster cluster = stay.start(plan);
        if (options.keepsData(mode.isTemporary())) {
          Files.writeString(
              plan.data().resolve(DevOptions.CLUSTER_FILE), cluster.clusterFile().toYaml());
        }
        if (gatewayOptions.isEnabled(script)) {
          gateways.start(cluster, gatewayOptions); // gateways start while shards elect leaders
        }
        cluster.awaitLeaders(LEADERS_MILLIS_MAX);
        Optional<DevCredentials> security = DevCredentials.of(plan.data());
        if (security.isPresent()) {
          security.get().addUsers(cluster.nodes().getFirst());
        }
        try (var console =
            new DevConsole(cluster, consolePort.or(() -> Optional.of(0).filter(_ -> script)))) {
          String banner =
              Banner.of(cluster, console.url(), gateways, (System.nanoTime() - begun) / 1_000_000);
          serveUntilCommands(banner);
          return openShell(cluster, banner + " \\help shows commands, \\q quits.");
        }
      }
    } catch (BadConfig
        | IOException
        | UncheckedIOException
        | StoreUnusable
        | MeridianException failure) {
      return ProcessFailure.report(failure, spec.commandLine().getErr());
    }
  }

  /// Rejects options that `mode` would otherwise silently ignore.
  private void refuse(String mode, Predicate<String> isIgnored) {
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (isIgnored.test(option.longestName())) {
        throw new ParameterException(
            spec.commandLine(),
            option.longestName() + " cannot be combined with " + mode + ": omit one of them");
      }
    }
  }

  private int runFederation(boolean script) throws BadConfig, IOException, InterruptedException {
    refuse("a federation", NON_FEDERATION_OPTIONS::contains);
    gatewayOptions.check(Configuration.MEMBERS_MAX);
    DevOptions.Federated plan = options.federation(script);
    try (DevLifecycle stay = newLifecycle(plan.data());
        var gateways = new DevGateways()) {
      Logging.toFile(plan.data().resolve("dev.log"));
      DevFederation federation = stay.startFederation();
      plan.delays().ifPresent(federation.wan()::emulate);
      NodeId first = federation.running().getFirst();
      if (!federation.clientTls(first).isEmpty()) {
        refuse("a federation with TLS", GATEWAY_OPTIONS::contains);
      } else if (gatewayOptions.isEnabled(script)) {
        gateways.start(federation, gatewayOptions);
      }
      federation
          .awaitReady()
          .ifPresent(trouble -> spec.commandLine().getErr().println("warning: " + trouble));
      String banner = Banner.of(federation, plan.data(), gateways);
      serveUntilCommands(banner);
      return openShell(
          how -> federation.connect(first, how),
          new FederationCommands(federation),
          banner + " The shell is a client of n1. Try \\lie n2 twins, put a 1, and \\evidence.");
    }
  }

  private DevLifecycle newLifecycle(Path data) {
    var stay =
        new DevLifecycle(
            data,
            options.isDataNew(),
            options.keepsData(mode.isTemporary()),
            mode.isTemporary() ? Optional.empty() : Optional.of(spec.commandLine().getOut()));
    // Exit with code 0: a signal is the normal way to stop a headless cluster.
    stay.endOnSignal(
        () -> {
          if (mode == DevMode.HEADLESS || mode == DevMode.UNDECIDED) {
            Runtime.getRuntime().halt(ExitCode.OK);
          }
        });
    return stay;
  }

  private int openShell(DevCluster cluster, String banner) {
    String region = cluster.members().getFirst().region().name();
    return openShell(
        how -> Meridian.connect(Banner.uri(cluster), how.withRegion(region)),
        new DevShellCommands(cluster),
        banner);
  }

  private int openShell(
      Function<Options, Database> connect, ClusterCommands commands, String banner) {
    Optional<Recorder> recorder = shell.recorder();
    Options how = Options.defaults();
    try (Database database = connect.apply(recorder.map(how::withRecorder).orElse(how))) {
      var commandLine = spec.commandLine();
      return ShellRunner.run(
          database, commands, shell, banner, commandLine.getOut(), commandLine.getErr());
    } finally {
      recorder.ifPresent(Recorder::close);
    }
  }

  /// Blocks until there is input for a shell. In headless mode it never returns.
  private void serveUntilCommands(String banner) throws InterruptedException {
    if (mode == DevMode.TERMINAL || mode == DevMode.SCRIPT) {
      return;
    }
    // Print the banner to standard error if a script may follow, whose results go to standard
    // output.
    PrintWriter out =
        mode == DevMode.HEADLESS ? spec.commandLine().getOut() : spec.commandLine().getErr();
    out.println(banner + " To stop it: kill " + ProcessHandle.current().pid());
    out.flush();
    if (mode == DevMode.HEADLESS || !DevMode.awaitScript()) {
      new CountDownLatch(1).await();
    }
    mode = DevMode.SCRIPT;
  }
}
