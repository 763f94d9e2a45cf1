package meridian.shell;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import meridian.backup.TextInput;
import meridian.client.Database;
import meridian.exit.ExitCode;
import meridian.model.Isolation;

/// Reads commands and carries them out until there are no more, one at a time, on one thread.
final class Shell implements AutoCloseable {
  private final Database database;
  private final Interpreter interpreter;
  private final Tracing tracing;
  private final ClusterCommands cluster;
  private final PrintWriter out;
  private final PrintWriter err;
  private final PrintWriter costs;
  private final AnsiStyle style;
  private Format format;
  private boolean isTiming = true;
  private volatile boolean isOver;

  /// Held while a command runs and its answer is printed, by the thread in `worker`.
  private final ReentrantLock working = new ReentrantLock();

  private volatile Optional<Thread> worker = Optional.empty();

  /// @param costs receives transaction statistics; it is the result stream only in an interactive
  ///   shell
  Shell(
      Database database,
      ClusterCommands cluster,
      Format format,
      AnsiStyle style,
      PrintWriter out,
      PrintWriter err,
      PrintWriter costs) {
    this.database = database;
    this.interpreter = new Interpreter(database, format.text());
    this.tracing = new Tracing(database);
    this.cluster = cluster;
    this.format = format;
    this.style = style;
    this.out = out;
    this.err = err;
    this.costs = costs;
  }

  /// Runs the commands in a text.
  ///
  /// @param where their position in a script, followed by a space; may be empty
  /// @param keepsGoing whether to continue after a failed command
  /// @return the exit code of the first command that failed, or OK
  int run(String text, String where, boolean keepsGoing) {
    List<List<CommandToken>> commands;
    try {
      commands = Lexer.commands(text);
    } catch (ShellError | Lexer.OpenQuote wrong) {
      fail(ShellError.usage(String.valueOf(wrong.getMessage())), where);
      return ExitCode.USAGE;
    }
    int code = ExitCode.OK;
    for (List<CommandToken> command : commands) {
      if (isOver || (code != ExitCode.OK && !keepsGoing)) {
        break;
      }
      int next = runOne(command, where);
      code = code == ExitCode.OK ? next : code;
      if (out.checkError()) {
        isOver = true; // the output has been closed by its reader
        return ExitCode.IO;
      }
    }
    return code;
  }

  /// Carries out a script that is in UTF-8, or begins with a byte order mark.
  int runScript(InputStream bytes, boolean keepsGoing) throws IOException {
    var text = new InputStreamReader(TextInput.script(bytes), StandardCharsets.UTF_8);
    return runScript(new BufferedReader(text), keepsGoing);
  }

  /// Carries out a script, line by line as it comes.
  ///
  /// @return the exit code of the first command that failed, or OK
  int runScript(BufferedReader script, boolean keepsGoing) throws IOException {
    int code = ExitCode.OK;
    int number = 0;
    var text = new StringBuilder();
    int start = 1;
    for (String line = script.readLine(); line != null; line = script.readLine()) {
      number++;
      text.append(line).append('\n');
      if (isComplete(text.toString())) {
        int next = run(text.toString(), "line " + start + ": ", keepsGoing);
        code = code == ExitCode.OK ? next : code;
        text.setLength(0);
        start = number + 1;
        if (isOver || (code != ExitCode.OK && !keepsGoing)) {
          return code; // do not wait for another line, which may never arrive
        }
      }
    }
    int last =
        text.isEmpty() ? ExitCode.OK : run(text.toString(), "line " + start + ": ", keepsGoing);
    return code == ExitCode.OK ? last : code;
  }

  /// Whether a text ends outside of quotes.
  static boolean isComplete(String text) {
    try {
      Lexer.commands(text);
      return true;
    } catch (Lexer.OpenQuote open) {
      return false;
    } catch (ShellError wrong) {
      return true; // more input cannot fix this error
    }
  }

  boolean isOver() {
    return isOver;
  }

  /// Whether a `cas` has found an unexpected value.
  boolean hasMissed() {
    return interpreter.hasMissed();
  }

  Interpreter.State state() {
    return interpreter.state();
  }

  ClusterCommands cluster() {
    return cluster;
  }

  AnsiStyle style() {
    return style;
  }

  @Override
  public void close() {
    tracing.stop();
    interpreter.close();
  }

  /// Ends the shell from another thread. A write that is under way prints its outcome token first.
  void stop(Duration patience) {
    isOver = true;
    worker.ifPresent(Thread::interrupt);
    try {
      if (working.tryLock(patience.toMillis(), TimeUnit.MILLISECONDS)) {
        working.unlock();
      }
    } catch (InterruptedException impatient) {
      Thread.currentThread().interrupt();
    }
  }

  private int runOne(List<CommandToken> command, String where) {
    worker = Optional.of(Thread.currentThread());
    working.lock();
    try {
      List<String> names = cluster.commands().stream().map(ClusterCommands.Command::name).toList();
      Reply reply = carryOut(Parser.parse(command, names));
      printer().print(reply, isTiming);
      return ExitCode.OK;
    } catch (RuntimeException error) {
      return fail(error, where);
    } finally {
      tracing.print(printer());
      out.flush();
      err.flush();
      worker = Optional.empty();
      working.unlock();
    }
  }

  private int fail(RuntimeException error, String where) {
    Failure failure = Failure.of(error);
    printer().print(failure, where);
    return failure.exitCode();
  }

  private Reply carryOut(Statement statement) {
    return switch (statement) {
      case Statement.Data data -> interpreter.data(data);
      case Statement.Begin(Optional<Isolation> level) -> interpreter.begin(level);
      case Statement.Watch watch -> watch(watch);
      case Statement.Commit commit -> interpreter.commit();
      case Statement.Rollback rollback -> interpreter.rollback();
      case Statement.ResolveOutcome(var token) -> interpreter.ask(token);
      case Statement.Help(Optional<String> topic) ->
          Reply.of("help", Table.line(Help.text(topic, cluster.commands())));
      case Statement.Timing(Optional<Boolean> on) -> {
        isTiming = on.orElse(!isTiming);
        yield Reply.of("timing", Table.line("timing is " + (isTiming ? "on" : "off")));
      }
      case Statement.Trace(Optional<Boolean> on) -> tracing.set(on);
      case Statement.UseFormat(Format wanted) -> {
        format = wanted;
        interpreter.show(format.text());
        yield Reply.of("format", Table.nothing());
      }
      case Statement.UseIsolation(Optional<Isolation> level) -> interpreter.useIsolation(level);
      case Statement.UseSnapshot(Optional<Duration> age) -> interpreter.useSnapshot(age);
      case Statement.UseToken(Optional<String> token) -> interpreter.useToken(token);
      case Statement.Quit quit -> {
        isOver = true;
        yield Reply.of("quit", Table.nothing());
      }
      case Statement.Cluster(String name, List<String> arguments) ->
          Reply.of(name, cluster.run(name, arguments));
    };
  }

  private Reply watch(Statement.Watch statement) {
    if (state() != Interpreter.State.NONE) {
      throw new ShellError(
          ExitCode.FAILED, "cannot watch in a transaction: commit or rollback first");
    }
    new WatchCommand(printer(), format.text(), out, err).run(database, statement);
    return Reply.of("watch", Table.nothing());
  }

  private Printer printer() {
    return new Printer(format, out, err, costs, style);
  }
}
