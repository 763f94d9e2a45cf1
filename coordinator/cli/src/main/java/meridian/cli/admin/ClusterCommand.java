package meridian.cli.admin;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import meridian.admin.AdminException;
import meridian.admin.MapView;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.SqlRequest;
import meridian.directory.MapText;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.shell.KeyArgumentParser;
import meridian.terminal.FormatOption;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/// The base of the commands that show or change the cluster.
abstract class ClusterCommand implements Callable<Integer> {
  static final String DRY_RUN = "Show the plan without changing anything.";

  @Spec CommandSpec spec;
  @ParentCommand AdminCommand admin = new AdminCommand();

  @Option(
      names = "--at",
      required = true,
      paramLabel = "HOST:PORT",
      description = "The health or client address of any server.")
  String at = "";

  @Mixin private FormatOption format = new FormatOption();

  /// Whether the cluster has accepted a change from this run.
  private boolean hasChanged;

  abstract void run() throws AdminException, InterruptedException;

  @Override
  public final Integer call() throws InterruptedException {

    hasChanged = false;
    int code = FailureReporter.report(spec, this::run);
    return code == ExitCode.OK ? exitCode() : code;
  }

  /// The exit code after [#run] has returned.
  int exitCode() {
    return ExitCode.OK;
  }

  /// Sends a request. An accepted change continues without this command, so any later error is
  /// reported as an unknown outcome.
  <Q extends Request, A> A send(Route<Q, A> route, Q request)
      throws AdminException, InterruptedException {
    try {
      A answer = admin.client(at).send(route, request);
      hasChanged |= route.isChange(request);
      return answer;
    } catch (AdminException failure) {
      throw hasChanged && failure.reason() != ErrorReason.OUTCOME_UNKNOWN
          ? AdminException.unconfirmed(true, failure.getMessage())
          : failure;
    }
  }

  MapView map() throws AdminException, InterruptedException {
    return send(Routes.MAP, new Request.None());
  }

  /// Parses a key. It refuses the displayed form of an SQL key, which would be taken as text.
  Key parseKey(String text) throws InterruptedException {
    if (text.matches("[^(]+\\(.*\\).*") && isTable(text.split("[(.@]", 2)[0])) {
      throw new IllegalArgumentException(
          text
              + " is how an SQL key is displayed: give its bytes as 0x and hexadecimal digits, as `admin shards --format json` shows them");
    }
    return KeyArgumentParser.parse(text);
  }

  private boolean isTable(String name) throws InterruptedException {
    try {
      return send(Routes.SQL_TABLES, new SqlRequest.Tables(true)).stream()
          .anyMatch(table -> table.name().equalsIgnoreCase(name));
    } catch (AdminException refusedOrEarlierRelease) {
      return false;
    }
  }

  /// Prints a one-sentence result.
  void printResult(String result) {
    show(JsonObject.of("result", result).encode(), List.of(List.of(result)));
  }

  boolean isJson() {
    return format.isJson();
  }

  boolean isCsv() {
    return format.isCsv();
  }

  /// Reformats the key range at the end of a server's message for display. JSON and CSV output keep
  /// the original text.
  String withRange(String text) {
    return isJson() || isCsv() ? text : MapText.readable(text);
  }

  /// Prints a result in the selected format.
  ///
  /// @param table the result as rows, beginning with the column titles
  void show(String json, List<List<String>> table) {
    format.print(
        json, isJson() || isCsv() ? table : SqlKeyCells.named(table, () -> admin.client(at)), spec);
  }
}
