package meridian.cli.admin;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.admin.AdminException;
import meridian.admin.MapView;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.SqlRequest;
import meridian.directory.MapJson;
import meridian.directory.MapText;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyText;
import meridian.terminal.FormatOption;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/// The base of the commands that show or change the cluster.
abstract class ClusterCommand implements Callable<Integer> {
  static final String DRY_RUN = "Show the plan without changing anything.";

  private static final Pattern SQL_KEY_NAME = Pattern.compile("([^(@]+)(@[^(]+)?\\((.+=.*)?\\)");

  @Spec CommandSpec spec;
  @ParentCommand AdminCommand admin = new AdminCommand();

  @Option(
      names = "--at",
      required = true,
      paramLabel = "HOST:PORT",
      description =
          "The health address or client address of any server. Separate several with" + " commas.")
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

  /// Parses a key argument. The name of an SQL key, as [#show] prints it, would be misread as text.
  Key parseKey(String text) throws AdminException, InterruptedException {
    Key key = KeyText.parse(text);
    Matcher name = SQL_KEY_NAME.matcher(text);
    if (name.matches() && hasTable(name.group(1))) {
      throw new IllegalArgumentException(
          "%s names an SQL key: specify it in hexadecimal, as `admin hot-keys` and `admin shards --format csv` print it. For the text itself, use 0x%s"
              .formatted(text, MapJson.hex(key)));
    }
    return key;
  }

  private boolean hasTable(String name) throws AdminException, InterruptedException {
    try {
      return send(Routes.SQL_TABLES, new SqlRequest.Tables(true)).stream()
          .anyMatch(table -> table.name().equalsIgnoreCase(name));
    } catch (AdminException failure) {
      if (failure.reason() == ErrorReason.NOT_FOUND
          || failure.reason() == ErrorReason.PERMISSION_DENIED) {
        return false; // a server without SQL, or a user to whom no names are shown
      }
      throw failure;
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
