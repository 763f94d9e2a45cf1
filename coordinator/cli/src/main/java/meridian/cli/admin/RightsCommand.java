package meridian.cli.admin;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.rights.Right;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/// What `meridian admin user`, `role` and `token` share.
abstract class RightsCommand implements Runnable {
  /// The rights that a command gives.
  static final class GrantOptions {
    @Option(names = "--read", paramLabel = "PREFIX", description = "May read these keys.")
    private List<String> read = new ArrayList<>();

    @Option(names = "--write", paramLabel = "PREFIX", description = "May read and write these.")
    private List<String> write = new ArrayList<>();

    @Option(
        names = "--admin-of",
        paramLabel = "PREFIX",
        description = "May read and write these, and give or take others' rights to them.")
    private List<String> adminOf = new ArrayList<>();

    JsonObject toJson() {
      return new JsonObject()
          .put(Right.READ.label(), new JsonArray(read))
          .put(Right.WRITE.label(), new JsonArray(write))
          .put(Right.ADMIN.label(), new JsonArray(adminOf));
    }
  }

  @Spec CommandSpec spec;
  @ParentCommand private AdminCommand admin = new AdminCommand();

  @Option(
      names = "--at",
      paramLabel = "HOST:PORT",
      description = "The health address of any node.",
      scope = ScopeType.INHERIT)
  private Optional<String> at = Optional.empty();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.",
      scope = ScopeType.INHERIT)
  boolean wantsHelp;

  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Print version information and exit.")
  boolean wantsVersion;

  private final String path;
  private final String whenEmpty;

  /// @param path of the list, see `UserOperations`
  /// @param whenEmpty printed in place of an empty table
  RightsCommand(String path, String whenEmpty) {
    this.path = path;
    this.whenEmpty = whenEmpty;
  }

  /// What the table says of an entry, after its name.
  abstract String describe(JsonObject entry);

  @Override
  public void run() {
    throw usage("say what is wanted: " + String.join(", ", spec.subcommands().keySet()));
  }

  @Command(name = "list", description = "Lists them.")
  int list(
      @Option(
              names = "--format",
              paramLabel = "table|json|csv",
              defaultValue = "table",
              description = "table, if not said.")
          String format)
      throws InterruptedException {
    UnaryOperator<String> shown =
        switch (format) {
          case "table" -> said -> table(entries(said));
          case "json" -> said -> said;
          case "csv" -> said -> csv(entries(said));
          default -> throw usage("--format wants table, json or csv");
        };
    return call()
        .get(path, said -> shown.apply(said).lines().forEach(spec.commandLine().getOut()::println));
  }

  private static List<JsonObject> entries(String said) {
    return new JsonArray(said).stream().map(JsonObject.class::cast).toList();
  }

  private String table(List<JsonObject> entries) {
    return entries.isEmpty()
        ? whenEmpty
        : entries.stream()
            .map(entry -> "%-20s %s".formatted(entry.getString("name"), describe(entry)))
            .collect(Collectors.joining("\n"));
  }

  /// A list stands in its cell as JSON, since a prefix may hold any separator.
  private static String csv(List<JsonObject> entries) {
    Stream<String> titles =
        entries.stream().limit(1).map(first -> String.join(",", first.fieldNames()));
    Stream<String> rows =
        entries.stream()
            .map(
                entry ->
                    entry.stream()
                        .map(cell -> '"' + cell.getValue().toString().replace("\"", "\"\"") + '"')
                        .collect(Collectors.joining(",")));
    return Stream.concat(titles, rows).collect(Collectors.joining("\n"));
  }

  /// The rights of a user or a role, for a table.
  static String rights(JsonObject entry) {
    List<String> parts = new ArrayList<>();
    for (String field : List.of("read", "write", "admin-of", "roles")) {
      List<String> texts =
          entry.getJsonArray(field, new JsonArray()).stream()
              .map(text -> text.equals("") ? "''" : (String) text)
              .toList();
      if (!texts.isEmpty()) {
        parts.add(field + " " + String.join(",", texts));
      } else if (field.equals("read") || field.equals("write")) {
        parts.add(field + " -");
      }
    }
    return String.join("  ", parts);
  }

  /// An option that was not given is null to picocli.
  static JsonArray array(List<String> given) {
    return given == null ? new JsonArray() : new JsonArray(given);
  }

  int change(String name, String verb, JsonObject body) throws InterruptedException {
    return change(name, verb, body, said -> said);
  }

  int change(String name, String verb, JsonObject body, UnaryOperator<String> shown)
      throws InterruptedException {
    String whole = path + "/" + URLEncoder.encode(name, StandardCharsets.UTF_8) + "/" + verb;
    return call().post(whole, body.encode(), shown, "--at wants HOST:PORT: ");
  }

  ParameterException usage(String what) {
    return new ParameterException(spec.commandLine(), what);
  }

  private OperatorCall call() {
    return admin.call(
        at.orElseThrow(() -> usage("--at is missing: the health address of any node")));
  }
}
