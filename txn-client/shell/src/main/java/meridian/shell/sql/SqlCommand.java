package meridian.shell.sql;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.client.Address;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.Version;
import meridian.exit.ExitCode;
import meridian.history.Recorder;
import meridian.shell.AnsiStyle;
import meridian.shell.ClusterCommands;
import meridian.shell.History;
import meridian.shell.Listings;
import meridian.shell.LocalCluster;
import meridian.shell.ShellError;
import meridian.shell.ShellRunner;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.expiry.RowExpiry;
import meridian.sql.syntax.SqlError;
import meridian.terminal.DurationConverter;
import meridian.tls.TlsFiles;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian sql`: an SQL shell on a running cluster, or on a local one that it starts.
@Command(
    name = "sql",
    description = "Opens an SQL shell on a cluster, or runs statements on it.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeOnInvalidInput = ExitCode.USAGE,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:success",
      " 1:a statement failed permanently and had no effect",
      " 2:a transaction was aborted by a conflict or timeout and had no effect",
      " 3:the outcome of a transaction is unknown",
      "64:invalid arguments or syntax",
      "69:no coordinator could be reached",
      "74:output or a file could not be read or written",
      ExitCode.HELP_LOGIN_REFUSED
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian sql --dev",
      "  meridian sql --connect localhost:7101 -c 'select * from city'",
      "  meridian sql --connect localhost:7101 -o csv < report.sql > report.csv",
      "  meridian sql --connect localhost:7101 --expire-rows",
      "  meridian sql --connect eu-1:7101 --tls certs/ana"
    })
public final class SqlCommand implements Callable<Integer> {
  @ArgGroup(multiplicity = "0..1")
  private Where where = new Where();

  /// Which cluster to use.
  static final class Where {
    @Option(
        names = "--connect",
        paramLabel = "HOST:PORT,...",
        description =
            "The client addresses of servers or coordinators, the nearest first (default:"
                + " MERIDIAN_CONNECT).")
    private Optional<String> endpoints = Optional.empty();

    @Option(
        names = "--dev",
        description = "Start a cluster of three regions in this process, for as long as it runs.")
    private boolean isLocal;
  }

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "The TLS certificates: DIR/NAME as written by `meridian cert`, or"
              + " ca=FILE,cert=FILE,key=FILE (default: MERIDIAN_TLS).",
      defaultValue = "${env:MERIDIAN_TLS:-}")
  private String tls = "";

  @Option(
      names = {"-d", "--database"},
      paramLabel = "NAME",
      description = "The SQL database, if not the default one.")
  private String databaseName = "";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "With --dev: a persistent data directory.")
  private Optional<Path> data = Optional.empty();

  @Option(
      names = {"-c", "--command", "-e", "--execute"},
      paramLabel = "SQL",
      description = "Runs these statements and exits; may be repeated.")
  private List<String> statements = List.of();

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description =
          "Runs the statements of a file, or of standard input for -, and exits; -c and -f run in the order given.")
  private List<Path> files = List.of();

  @Option(
      names = {"-o", "--format"},
      paramLabel = "FORMAT",
      description =
          "How to print rows: table, csv, json, jsonl, line, markdown, or spreadsheet for CSV without formulas.",
      defaultValue = "table")
  private String format = "table";

  @Option(
      names = "--expire-rows",
      description =
          "Deletes the expired rows of all tables until stopped, instead of opening a shell.")
  private boolean expiresRows;

  @Option(names = "--keep-going", description = "Continues after a failed statement.")
  private boolean keepsGoing;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description =
          "How long to wait for the first connection, and for the cluster in each"
              + " statement (default: ${DEFAULT-VALUE}). Computations, large queries and online"
              + " schema changes can take longer; Ctrl-C ends them.",
      defaultValue = "10s")
  private Duration timeout = Duration.ofSeconds(10);

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = "The file that keeps the lines that you have typed, or none to keep none.",
      defaultValue = "${env:MERIDIAN_SQL_HISTORY:-${sys:user.home}/.meridian_sql_history}")
  private String history = "none";

  @Option(
      names = "--record",
      paramLabel = "FILE",
      description =
          "Appends the key-value reads and writes of each transaction to FILE, for `meridian check`.")
  private Optional<Path> record = Optional.empty();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if (data.isPresent() && !where.isLocal) {
      throw new ParameterException(spec.commandLine(), "--data requires --dev");
    }
    if (expiresRows && (!statements.isEmpty() || !files.isEmpty())) {
      throw new ParameterException(
          spec.commandLine(), "--expire-rows runs no statements: remove -c and -f");
    }
    try {
      return where.isLocal ? callLocal() : callRemote();
    } catch (ShellError wrong) {
      return fail(wrong.exitCode(), wrong);
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(spec.commandLine(), String.valueOf(wrong.getMessage()));
    } catch (MeridianException failed) {
      return fail(ExitCode.of(failed), failed);
    } catch (IOException e) {
      return fail(ExitCode.IO, e);
    } catch (SqlError e) {
      ShellError reported = SqlErrorReport.of(e).at("");
      return fail(reported.exitCode(), reported);
    }
  }

  private int callLocal() throws IOException {
    try (LocalCluster cluster = LocalCluster.start(data, true, isScript())) {
      String note = "Other clients can connect to " + cluster.endpoints() + ".\n";
      return call(cluster.endpoints(), TlsFiles.NONE, cluster.commands(), note);
    }
  }

  private int callRemote() throws IOException {
    TlsFiles certificates = TlsFiles.parse(tls, Path.of(""));
    var cluster = new Listings(Address.parse(endpoints(), certificates));
    return call(endpoints(), certificates, cluster, "");
  }

  private boolean isScript() {
    return !statements.isEmpty() || !files.isEmpty() || !ShellRunner.isTerminal();
  }

  private String endpoints() {
    return where
        .endpoints
        .or(() -> Optional.ofNullable(System.getenv("MERIDIAN_CONNECT")))
        .orElseThrow(
            () ->
                new ParameterException(
                    spec.commandLine(),
                    "no cluster specified: use --connect HOST:PORT, or --dev to start one"));
  }

  /// Builds the engine's table of functions while the main thread waits for the cluster.
  private static void loadEngine() {
    var _ = FunctionTable.named("count");
  }

  private int call(String endpoints, TlsFiles certificates, ClusterCommands cluster, String note)
      throws IOException {

    Options options =
        Options.defaults().withTimeout(timeout).withConnectTimeout(timeout).withTls(certificates);
    if (record.isEmpty()) {
      return run(endpoints, options, cluster, note);
    }
    try (Recorder recorder = Recorder.to(record.get())) {
      return run(endpoints, options.withRecorder(recorder), cluster, note);
    } catch (UncheckedIOException e) {
      return fail(ExitCode.IO, e);
    }
  }

  private int run(String endpoints, Options options, ClusterCommands cluster, String note)
      throws IOException {
    RowOutputMode mode = RowOutputMode.of(format);
    var line = spec.commandLine();
    boolean isScript = isScript();
    var style = new AnsiStyle(!isScript && AnsiStyle.isWanted(System.getenv()));
    if (expiresRows) {
      return expireRows(endpoints, options);
    }
    String user =
        Address.parse(endpoints, TlsFiles.NONE)
            .login()
            .map(login -> login.user())
            .orElse(ShellSession.Login.ANONYMOUS);
    Thread.ofPlatform().daemon().name("meridian-sql-warm-up").start(SqlCommand::loadEngine);
    try (Database database = Meridian.connect(endpoints, options);
        var shell =
            new SqlShell(
                new ShellSession.Login(database, databaseName, user),
                cluster,
                mode,
                style,
                !isScript,
                keepsGoing || !isScript,
                line.getOut(),
                line.getErr())) {
      if (!isScript) {
        return runConsole(shell, note, line.getOut());
      }
      return statements.isEmpty() && files.isEmpty()
          ? shell.runScript(System.in, "")
          : runGiven(shell);
    } finally {
      line.getOut().flush();
      line.getErr().flush();
    }
  }

  private int expireRows(String endpoints, Options options) {
    var err = new PrintWriter(spec.commandLine().getErr(), true);
    try (Database database = Meridian.connect(endpoints, options)) {
      DatabaseId id = SqlError.unchecked(() -> Databases.open(database, databaseName));
      err.println("deleting expired rows until stopped");
      RowExpiry.run(database, id, failure -> err.println("warning: " + failure));
    }
    return ExitCode.OK;
  }

  private int runGiven(SqlShell shell) throws IOException {
    int code = ExitCode.OK;
    Iterator<String> texts = statements.iterator();
    Iterator<Path> paths = files.iterator();
    // Run -c and -f in command-line order. `matchedArgs` lists an option once for each use.
    for (ArgSpec given : spec.commandLine().getParseResult().matchedArgs()) {
      if (code != ExitCode.OK && !keepsGoing) {
        break;
      }
      if (given.equals(spec.findOption("-c"))) {
        code = Math.max(code, shell.run(texts.next()));
      } else if (given.equals(spec.findOption("-f"))) {
        String file = paths.next().toString().replace("'", "''");
        code =
            Math.max(
                code,
                file.equals("-")
                    ? shell.runScript(System.in, "")
                    : shell.run(".read '" + file + "'"));
      }
    }
    return code;
  }

  private int runConsole(SqlShell shell, String note, PrintWriter out) throws IOException {
    try (Terminal terminal =
        TerminalBuilder.builder().system(true).encoding(StandardCharsets.UTF_8).build()) {
      out.println(
          "Meridian " + Version.CURRENT + ", SQL. Statements end with ; and .help lists commands.");
      out.print(note);
      out.flush();
      return new SqlConsole(shell, terminal, History.at(history, terminal.writer())).run();
    }
  }

  private int fail(int exitCode, Exception why) {
    spec.commandLine().getErr().println("error: " + why.getMessage());
    spec.commandLine().getErr().flush();
    return exitCode;
  }
}
