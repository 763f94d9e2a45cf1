package meridian.server;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.UnknownHostException;
import meridian.client.MeridianException;
import meridian.config.BadConfig;
import meridian.identity.Dismissal;
import meridian.model.ErrorReason;
import meridian.storage.StoreUnusable;

/// Exit codes. Those from 64 up follow sysexits.
public final class ExitCode {
  /// Success, or a requested shutdown.
  public static final int OK = 0;

  /// A concurrent change aborted this one. The shells use the same code.
  public static final int ABORTED = 2;

  /// A change may or may not have taken effect. The shells use the same code.
  public static final int OUTCOME_UNKNOWN = 3;

  /// The arguments are invalid, or the cluster refused the request.
  public static final int USAGE = 64;

  /// A port is in use, or a server is unreachable.
  public static final int UNAVAILABLE = 69;

  /// An invariant failed and the node stopped.
  public static final int INTERNAL = 70;

  /// The data directory cannot be created, is in use, or belongs to another node.
  public static final int CANNOT_CREATE = 73;

  /// The disk or the network failed.
  public static final int IO = 74;

  /// The snapshot has been garbage-collected. Backup uses the same code.
  public static final int SNAPSHOT_TOO_OLD = 75;

  /// The credentials are invalid, or the user lacks a right.
  public static final int NO_PERMISSION = 77;

  /// The configuration is wrong.
  public static final int CONFIG = 78;

  /// For the help of commands.
  public static final String HELP_OK = "0:shutdown on request";

  public static final String HELP_USAGE = "64:invalid arguments";
  public static final String HELP_UNAVAILABLE = "69:a port is in use, or a server is unreachable";
  public static final String HELP_INTERNAL =
      "70:internal error: an invariant failed and the node stopped";
  public static final String HELP_CANNOT_CREATE =
      "73:the data directory cannot be created, is in use, or belongs to another node; or the server is retired";
  public static final String HELP_IO = "74:the disk or the network failed";
  public static final String HELP_CONFIG = "78:the configuration is wrong";

  private ExitCode() {}

  /// Prints the failure and returns its exit code.
  public static int report(Exception failure, PrintWriter err) {
    switch (failure) {
      case BadConfig bad -> bad.complaints().forEach(complaint -> say(complaint, err));
      case StoreUnusable unusable -> say(String.valueOf(unusable.getMessage()), err);
      case Dismissal dismissal -> say(String.valueOf(dismissal.getMessage()), err);
      case IOException io -> say(String.valueOf(io.getMessage()), err);
      case UncheckedIOException io -> say(String.valueOf(io.getMessage()), err);
      case MeridianException unreachable -> say(String.valueOf(unreachable.getMessage()), err);
      default -> {
        say(failure.toString(), err);
        failure.printStackTrace(err);
      }
    }
    err.flush();
    return of(failure);
  }

  private static void say(String what, PrintWriter err) {
    err.println("meridian: " + what);
  }

  /// The exit code of a command whose request failed.
  public static int of(ErrorReason reason) {
    return switch (reason) {
      case INVALID_ARGUMENT, NOT_FOUND, LIMIT_EXCEEDED -> USAGE;
      case UNAUTHENTICATED, PERMISSION_DENIED -> NO_PERMISSION;
      case SNAPSHOT_TOO_OLD -> SNAPSHOT_TOO_OLD;
      case CONFLICT -> ABORTED;
      case RESOURCE_EXHAUSTED, UNAVAILABLE -> UNAVAILABLE;
      case OUTCOME_UNKNOWN -> OUTCOME_UNKNOWN;
    };
  }

  private static int of(Exception failure) {
    return switch (failure) {
      case BadConfig bad -> CONFIG;
      case StoreUnusable unusable -> CANNOT_CREATE;
      // A supervisor should restart such a coordinator, and none of these servers.
      case Dismissal dismissal ->
          dismissal.reason() == Dismissal.Reason.OTHER_CLUSTER ? UNAVAILABLE : CANNOT_CREATE;
      case BindException taken -> UNAVAILABLE;
      case UnknownHostException unknown -> UNAVAILABLE;
      case MeridianException unreachable -> UNAVAILABLE;
      case IOException io -> IO;
      case UncheckedIOException io -> IO;
      default -> INTERNAL;
    };
  }
}
