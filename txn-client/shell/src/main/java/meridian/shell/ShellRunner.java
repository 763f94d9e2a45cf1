package meridian.shell;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import meridian.client.Database;
import meridian.exit.ExitCode;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/// Runs a shell the way it was called: with commands from its arguments, at a terminal, or with a
/// script from standard input.
public final class ShellRunner {
  private static final Duration LAST_ANSWER = Duration.ofSeconds(2);

  private ShellRunner() {}

  /// Runs until the input ends or the user quits. An open transaction is then rolled back; the
  /// database stays open.
  ///
  /// @param cluster the additional cluster commands
  /// @param greeting shown at a terminal only; may be empty
  /// @param out receives results
  /// @param err receives errors, except in JSON format
  /// @return the exit code: a constant of `ExitCode`
  public static int run(
      Database database,
      ClusterCommands cluster,
      ShellOptions options,
      String greeting,
      PrintWriter out,
      PrintWriter err) {
    boolean isTerminal = isTerminal();
    AnsiStyle style = options.style(isTerminal);
    boolean isScript = !options.commands().isEmpty() || !isTerminal;
    PrintWriter costs = isScript ? err : out;
    try (var shell = new Shell(database, cluster, options.format(), style, out, err, costs)) {
      if (!isScript) {
        return runConsole(shell, options, greeting, out);
      }
      int code = runScript(shell, options);
      return code == ExitCode.OK && shell.hasMissed() ? ExitCode.CAS_MISMATCH : code;
    } catch (IOException e) {
      err.println("error: " + e.getMessage());
      return ExitCode.IO;
    } finally {
      out.flush();
      err.flush();
    }
  }

  /// Whether both standard input and output are a terminal.
  @SuppressWarnings("SystemConsoleNull") // some JDK releases return a null console
  public static boolean isTerminal() {
    return System.console() != null && System.console().isTerminal();
  }

  /// Runs non-interactively. On Ctrl-C or SIGTERM, a pending write prints its outcome or outcome
  /// token before the process exits.
  private static int runScript(Shell shell, ShellOptions options) throws IOException {
    Thread hook = new Thread(() -> shell.stop(LAST_ANSWER));
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return options.commands().isEmpty()
          ? shell.runScript(System.in, options.keepsGoing())
          : runCommands(shell, options);
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException alreadyEnding) {
        // The JVM is shutting down, so the hook is already running.
      }
    }
  }

  private static int runCommands(Shell shell, ShellOptions options) {
    int code = ExitCode.OK;
    for (String commands : options.commands()) {
      int next = shell.run(commands, "", options.keepsGoing());
      code = code == ExitCode.OK ? next : code;
      if (shell.isOver() || (code != ExitCode.OK && !options.keepsGoing())) {
        break;
      }
    }
    return code;
  }

  private static int runConsole(Shell shell, ShellOptions options, String greeting, PrintWriter out)
      throws IOException {
    try (Terminal terminal =
        TerminalBuilder.builder().system(true).encoding(StandardCharsets.UTF_8).build()) {
      if (!greeting.isEmpty()) {
        out.println(greeting);
        out.flush();
      }
      return new Console(shell, terminal, options.history()).run();
    }
  }
}
