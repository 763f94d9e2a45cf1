package meridian.server;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.UnknownHostException;
import meridian.client.MeridianException;
import meridian.config.BadConfig;
import meridian.exit.ExitCode;
import meridian.identity.NodeRejectedException;
import meridian.storage.StoreUnusable;

/// Reports the failures of commands that run nodes.
public final class ProcessFailure {
  private ProcessFailure() {}

  /// Prints the failure and returns its exit code.
  public static int report(Exception failure, PrintWriter err) {
    switch (failure) {
      case BadConfig bad -> bad.errors().forEach(complaint -> printError(complaint, err));
      case StoreUnusable unusable -> printError(String.valueOf(unusable.getMessage()), err);
      case NodeRejectedException dismissal ->
          printError(String.valueOf(dismissal.getMessage()), err);
      case IOException io -> printError(String.valueOf(io.getMessage()), err);
      case UncheckedIOException io -> printError(String.valueOf(io.getMessage()), err);
      case MeridianException unreachable ->
          printError(String.valueOf(unreachable.getMessage()), err);
      default -> {
        printError(failure.toString(), err);
        failure.printStackTrace(err);
      }
    }
    err.flush();
    return of(failure);
  }

  private static void printError(String what, PrintWriter err) {
    err.println("meridian: " + what);
  }

  private static int of(Exception failure) {
    return switch (failure) {
      case BadConfig bad -> ExitCode.CONFIG;
      case StoreUnusable unusable -> ExitCode.CANNOT_CREATE;
      // The exit code tells a process supervisor whether to restart. It should restart a
      // coordinator whose servers now belong to a new cluster, but never a server that the cluster
      // has rejected.
      case NodeRejectedException dismissal ->
          dismissal.reason() == NodeRejectedException.Reason.OTHER_CLUSTER
              ? ExitCode.UNAVAILABLE
              : ExitCode.CANNOT_CREATE;
      case BindException taken -> ExitCode.UNAVAILABLE;
      case UnknownHostException unknown -> ExitCode.UNAVAILABLE;
      case MeridianException failed -> ExitCode.of(failed);
      case IOException io -> ExitCode.IO;
      case UncheckedIOException io -> ExitCode.IO;
      default -> ExitCode.INTERNAL;
    };
  }
}
