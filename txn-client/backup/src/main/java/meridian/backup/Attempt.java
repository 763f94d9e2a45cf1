package meridian.backup;

import java.io.IOException;
import java.io.PrintWriter;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.exit.ExitCode;
import picocli.CommandLine.Model.CommandSpec;

/// What a command does; whatever goes wrong ends it with a line and an exit code.
interface Attempt {
  /// @param out for what was asked for
  /// @param err for progress
  void run(PrintWriter out, PrintWriter err) throws IOException;

  /// @param goOn what to do after the cluster or a disk has failed
  /// @return the exit code
  static int of(CommandSpec command, String goOn, Attempt attempt) {
    PrintWriter out = command.commandLine().getOut();
    PrintWriter err = command.commandLine().getErr();
    try {
      attempt.run(out, err);
      out.flush();
      return ExitCode.OK;
    } catch (BackupException why) {
      return fail(err, why.exitCode(), String.valueOf(why.getMessage()));
    } catch (IOException why) {
      return fail(err, ExitCode.IO, reason(why) + goOn);
    } catch (PermanentException refused) {
      // The arguments were checked, so the cluster's state is the cause, such as a stopped server.
      int code = ExitCode.of(refused);
      return fail(
          err,
          code == ExitCode.USAGE ? ExitCode.UNAVAILABLE : code,
          String.valueOf(refused.getMessage()));
    } catch (MeridianException why) {
      return fail(err, ExitCode.of(why), why.getMessage() + goOn);
    }
  }

  private static int fail(PrintWriter err, int exitCode, String what) {
    err.println("error: " + what);
    err.flush();
    return exitCode;
  }

  /// Java's messages are sometimes the name of the file alone.
  private static String reason(IOException why) {
    String message = String.valueOf(why.getMessage());
    return message.contains(" ") ? message : why.getClass().getSimpleName() + ": " + message;
  }
}
