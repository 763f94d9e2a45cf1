package meridian.cli.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import meridian.admin.AdminException;
import meridian.admin.RecordJson;
import meridian.admin.Routes;
import meridian.admin.SqlActivity;
import meridian.admin.SqlRequest;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that show and cancel the SQL statements of all gateways.
final class SqlCommands {
  private static final String RIGHTS =
      "Administrators see all users, others only themselves. Values are shown as ?.";

  private SqlCommands() {}

  abstract static class Listing extends ClusterCommand {
    SqlActivity fetch(boolean statements) throws AdminException, InterruptedException {
      SqlActivity activity = send(Routes.SQL_ACTIVITY, new SqlRequest.Show(statements, false));
      activity
          .warnings()
          .forEach(
              warning -> spec.commandLine().getErr().println("warning: " + printable(warning)));
      return activity;
    }

    <T> void show(List<T> items, List<String> titles, Function<T, List<Object>> cells) {
      var table = new ArrayList<>(List.of(titles));
      items.forEach(
          item -> table.add(cells.apply(item).stream().map(SqlCommands::printable).toList()));
      show(RecordJson.pretty(items), table);
    }
  }

  @Command(
      name = "sessions",
      description = {
        "Lists the SQL sessions of all gateways, the longest-running statement first.",
        RIGHTS,
        "",
        "  meridian admin sessions --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Sessions extends Listing {
    @Override
    void run() throws AdminException, InterruptedException {
      show(
          fetch(false).sessions(),
          List.of(
              "pid", "state", "seconds", "user", "client", "application", "gateway", "statement"),
          one ->
              List.of(
                  one.pid(),
                  one.state() + one.progress().map(" (%s)"::formatted).orElse(""),
                  thousands(one.stateMillis()),
                  one.user(),
                  one.client(),
                  one.application(),
                  one.gateway(),
                  one.query()));
    }
  }

  @Command(
      name = "statements",
      description = {
        "Lists the finished SQL statements of all gateways by fingerprint, the costliest first.",
        RIGHTS,
        "`admin sessions` lists those that are running.",
        "",
        "  meridian admin statements --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Statements extends Listing {
    @Override
    void run() throws AdminException, InterruptedException {
      SqlActivity activity = fetch(true);
      show(
          activity.statements(),
          List.of(
              "total ms",
              "calls",
              "mean ms",
              "max ms",
              "rows",
              "errors",
              "wide-area trips",
              "user",
              "fingerprint",
              "statement"),
          one ->
              List.of(
                  thousands(one.totalMicros()),
                  one.calls(),
                  thousands(one.totalMicros() / Math.max(1, one.calls())),
                  thousands(one.maxMicros()),
                  one.rows(),
                  one.errors(),
                  one.wideAreaRoundTrips(),
                  one.user(),
                  one.fingerprint(),
                  one.query()));
      if (activity.sessions().stream().anyMatch(SqlCommands::isActive)) {
        spec.commandLine()
            .getErr()
            .println("running statements are not included: see `meridian admin sessions`");
      }
    }
  }

  @Command(
      name = "cancel-statement",
      description = {
        "Cancels the running SQL statement of a session, on any gateway.",
        "",
        "  meridian admin cancel-statement 1804289383 --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Cancel extends ClusterCommand {
    @Parameters(
        paramLabel = "PID",
        description = "The session's number, as shown by `admin sessions`.")
    private int pid;

    @Option(
        names = "--terminate",
        description = "Also roll back its transaction, and disconnect it.")
    private boolean terminate;

    @Override
    void run() throws AdminException, InterruptedException {
      SqlActivity found = send(Routes.SQL_CANCEL, new SqlRequest.Cancel(pid, terminate, false));
      if (found.sessions().isEmpty()) {
        String what =
            "found no session " + pid + " that you may cancel: see `meridian admin sessions`";
        throw found.warnings().isEmpty()
            ? new AdminException(ErrorReason.INVALID_ARGUMENT, what)
            : AdminException.unconfirmed(
                true, printable(what + "; " + String.join("; ", found.warnings())));
      }
      SqlActivity.Session session = found.sessions().getFirst();
      String which = "session %d of %s".formatted(pid, session.user());
      printResult(
          printable(
              terminate
                  ? "terminating " + which
                  : isActive(session)
                      ? "cancelling in " + which + ": " + session.query()
                      : which
                          + " is "
                          + session.state()
                          + ": nothing was cancelled; --terminate disconnects it"));
    }
  }

  private static boolean isActive(SqlActivity.Session session) {
    return session.state().equals(SqlActivity.Session.ACTIVE);
  }

  private static String thousands(long number) {
    return String.format(Locale.ROOT, "%.1f", number / 1e3);
  }

  private static String printable(Object cell) {
    return cell.toString().replaceAll("\\p{Cc}", "?");
  }
}
