package meridian.backup.cli;

import java.io.IOException;
import java.io.PrintWriter;
import meridian.backup.BackupException;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.exit.ExitCode;
import picocli.CommandLine.Model.CommandSpec;

/// The body of a command. Its failures are mapped to a one-line error and an exit code.
public interface CommandBody {
  /// @param out receives the results
  /// @param err receives progress reports
  void run(PrintWriter out, PrintWriter err) throws IOException;

  /// @param goOn recovery advice, appended to cluster and I/O errors
  /// @return the exit code
  static int of(CommandSpec command, String goOn, CommandBody attempt) {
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
      // Do not report a usage error: the arguments were already checked, so the refusal comes from
      // the cluster's state, such as a stopped server.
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

  /// Describes an I/O error, whose own message is sometimes only a file name.
  private static String reason(IOException why) {
    String message = String.valueOf(why.getMessage());
    return message.contains(" ") ? message : why.getClass().getSimpleName() + ": " + message;
  }
}
