package meridian.exit;

import meridian.client.MeridianException;
import meridian.client.RetriableException;
import meridian.model.ErrorReason;

/// The exit codes of all commands except the checker's. Those from 64 up follow sysexits.
public final class ExitCode {
  /// Success, or a requested shutdown.
  public static final int OK = 0;

  /// A shell statement failed permanently, or a test found a violation.
  public static final int FAILED = 1;

  /// A transaction or a change was aborted.
  public static final int ABORTED = 2;

  /// A change may or may not have taken effect.
  public static final int OUTCOME_UNKNOWN = 3;

  /// All statements succeeded, but a `cas` found an unexpected value.
  public static final int CAS_MISMATCH = 4;

  /// The arguments or the request are invalid.
  public static final int USAGE = 64;

  /// A backup or an input file is damaged or incomplete.
  public static final int DATA = 65;

  /// A port is in use, a server is unreachable, or the cluster refuses temporarily.
  public static final int UNAVAILABLE = 69;

  /// An invariant failed.
  public static final int INTERNAL = 70;

  /// The target cannot be created, is in use, or holds other data.
  public static final int CANNOT_CREATE = 73;

  /// The disk or the network failed.
  public static final int IO = 74;

  /// The cluster no longer has the snapshot, or the keys that a restore has written.
  public static final int GONE = 75;

  /// The credentials are invalid, or the user lacks a right.
  public static final int NO_PERMISSION = 77;

  /// The configuration is invalid.
  public static final int CONFIG = 78;

  /// Descriptions of the exit codes for `--help`.
  public static final String HELP_OK = "0:shutdown on request";

  public static final String HELP_USAGE = "64:invalid arguments";
  public static final String HELP_UNAVAILABLE = "69:a port is in use, or a server is unreachable";
  public static final String HELP_INTERNAL =
      "70:internal error: an invariant failed and the node stopped";
  public static final String HELP_CANNOT_CREATE =
      "73:the data directory cannot be created, is in use, or belongs to another node; or the server is retired";
  public static final String HELP_IO = "74:the disk or the network failed";
  public static final String HELP_CONFIG = "78:invalid configuration";

  public static final String HELP_NO_PERMISSION = "77:invalid credentials, or a missing right";
  public static final String HELP_LOGIN_REFUSED =
      "77:the login was refused; a statement that lacks a right exits with 1";

  private ExitCode() {}

  /// The exit code of a command whose request failed.
  public static int of(ErrorReason reason) {
    return switch (reason) {
      case INVALID_ARGUMENT, NOT_FOUND, LIMIT_EXCEEDED -> USAGE;
      case UNAUTHENTICATED, PERMISSION_DENIED -> NO_PERMISSION;
      case SNAPSHOT_TOO_OLD -> GONE;
      case CONFLICT -> ABORTED;
      case RESOURCE_EXHAUSTED, UNAVAILABLE -> UNAVAILABLE;
      case OUTCOME_UNKNOWN -> OUTCOME_UNKNOWN;
    };
  }

  /// The exit code of a command whose client call failed. Scripts retry on [#UNAVAILABLE].
  public static int of(MeridianException failure) {
    return failure instanceof RetriableException ? UNAVAILABLE : of(failure.errorReason());
  }
}
