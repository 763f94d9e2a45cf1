package meridian.cli.admin;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.RecordJson;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.UserRequest;
import meridian.admin.client.AdminClient;
import meridian.terminal.CsvFields;
import meridian.terminal.FormatOption;
import meridian.terminal.TableLayout;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/// The base of `meridian admin user`, `role` and `token`.
abstract class RightsCommand<E> implements Runnable {
  /// The options that specify the rights to grant.
  static final class GrantOptions {
    @Option(
        names = "--read",
        paramLabel = "PREFIX",
        description = "Grant the right to read the keys with this prefix. Repeatable.")
    private List<String> read = new ArrayList<>();

    @Option(
        names = "--write",
        paramLabel = "PREFIX",
        description = "Grant the right to read and write the keys with this prefix. Repeatable.")
    private List<String> write = new ArrayList<>();

    @Option(
        names = "--admin-of",
        paramLabel = "PREFIX",
        description =
            "Grant the right to read and write the keys with this prefix, and to manage"
                + " other users' rights to them. Repeatable.")
    private List<String> adminOf = new ArrayList<>();

    UserRequest.Allow request(String name, List<String> roles) {
      return new UserRequest.Allow(name, read, write, adminOf, roles);
    }
  }

  @Spec CommandSpec spec;
  @ParentCommand private AdminCommand admin = new AdminCommand();

  @Option(
      names = "--at",
      paramLabel = "HOST:PORT",
      description = "The health address of any node. Separate several with commas.",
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

  private final Route<Request.None, List<E>> listing;
  private final String whenEmpty;

  /// @param whenEmpty the message to print in place of an empty table
  RightsCommand(Route<Request.None, List<E>> listing, String whenEmpty) {
    this.listing = listing;
    this.whenEmpty = whenEmpty;
  }

  abstract String name(E entry);

  /// The text that follows the entry's name in a table.
  abstract String describe(E entry);

  @Override
  public void run() {
    throw usage("missing subcommand: " + String.join(", ", spec.subcommands().keySet()));
  }

  @Command(name = "list", description = "Lists all ${PARENT-COMMAND-NAME}s.")
  int list(@Mixin FormatOption format) throws InterruptedException {
    Function<List<E>, String> shown =
        switch (format.value()) {
          case TABLE -> this::table;
          case JSON -> RecordJson::pretty;
          case CSV -> entries -> csv(entries.stream().map(RecordJson::write).toList());
        };
    return print(listing, new Request.None(), shown);
  }

  private String table(List<E> entries) {
    return entries.isEmpty()
        ? whenEmpty
        : entries.stream()
            .map(
                entry -> TableLayout.fixed(20, 0).paddedLine(List.of(name(entry), describe(entry))))
            .collect(Collectors.joining("\n"));
  }

  /// Formats entries as CSV. List cells are written as JSON, since a key prefix may contain any
  /// separator.
  private static String csv(List<JsonObject> entries) {
    Stream<String> titles =
        entries.stream().limit(1).map(first -> String.join(",", first.fieldNames()));
    Stream<String> rows =
        entries.stream()
            .map(
                entry ->
                    entry.stream()
                        .map(cell -> CsvFields.quoted(cell.getValue().toString()))
                        .collect(Collectors.joining(",")));
    return Stream.concat(titles, rows).collect(Collectors.joining("\n"));
  }

  /// The rights of a user or a role, for a table.
  static String rights(
      List<String> read, List<String> write, List<String> adminOf, List<String> roles) {
    return "read "
        + joined(read)
        + "  write "
        + joined(write)
        + (adminOf.isEmpty() ? "" : "  admin-of " + joined(adminOf))
        + (roles.isEmpty() ? "" : "  roles " + joined(roles));
  }

  private static String joined(List<String> texts) {
    return texts.isEmpty()
        ? "-"
        : texts.stream().map(text -> text.isEmpty() ? "''" : text).collect(Collectors.joining(","));
  }

  /// Replaces null, which picocli passes for an absent list option, with an empty list.
  static List<String> orEmpty(List<String> given) {
    return given == null ? List.of() : given;
  }

  <Q extends Request> int change(Route<Q, String> route, Q request) throws InterruptedException {
    return print(route, request, answer -> answer);
  }

  <Q extends Request, A> int print(Route<Q, A> route, Q request, Function<A, String> shown)
      throws InterruptedException {
    return FailureReporter.report(
        spec,
        () ->
            shown
                .apply(client().send(route, request))
                .lines()
                .forEach(spec.commandLine().getOut()::println));
  }

  /// Returns false if the list is unavailable. The request that follows reports that.
  boolean isListed(String wanted) throws InterruptedException {
    try {
      return client().send(listing).stream().map(this::name).anyMatch(wanted::equals);
    } catch (AdminException | IllegalArgumentException unavailable) {
      return false;
    }
  }

  ParameterException usage(String what) {
    return new ParameterException(spec.commandLine(), what);
  }

  private AdminClient client() {
    return admin.client(
        at.orElseThrow(() -> usage("--at is missing: the health address of any node")));
  }
}
