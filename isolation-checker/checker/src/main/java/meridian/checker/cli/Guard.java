package meridian.checker.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParameterException;

/// Sees to it that a command that fails does not end as if it had found a violation.
final class Guard {
  private Guard() {}

  /// What the command ends with; else a code that says why it could not be done, and a message.
  static int run(PrintWriter out, PrintWriter err, Callable<Integer> command) {
    int code;
    try {
      code = command.call();
    } catch (ParameterException e) {
      throw e;
    } catch (IOException e) {
      return failed(err, Exit.OUTPUT, "cannot write: " + e);
    } catch (OutOfMemoryError _) {
      long megabytes = Runtime.getRuntime().maxMemory() >> 20;
      return failed(
          err,
          Exit.CRASHED,
          "out of memory (heap limit %,d MB): set MERIDIAN_JAVA_OPTS=-Xmx%dm"
              .formatted(megabytes, 4 * megabytes));
    } catch (StackOverflowError _) {
      return failed(err, Exit.CRASHED, "stack overflow: set MERIDIAN_JAVA_OPTS=-Xss512m");
    } catch (Exception | Error e) {
      e.printStackTrace(err);
      return failed(err, Exit.CRASHED, "internal error in the checker: no verdict");
    }
    // A full device swallows what is printed.
    boolean lost = out.checkError() || System.out.checkError();
    return lost ? failed(err, Exit.OUTPUT, "the output could not be written") : code;
  }

  private static int failed(PrintWriter err, int code, String why) {
    err.println(why);
    err.flush();
    return code;
  }

  /// Finds out before a long check whether its result has somewhere to go.
  ///
  /// @throws IOException if a file, if one is wanted, cannot be written
  static void requireWritable(@Nullable Path file) throws IOException {
    if (file != null) {
      var folder = file.toAbsolutePath().getParent();
      if (folder != null && !Files.isDirectory(folder)) {
        throw new IOException(file + ": no such directory");
      }
      if (Files.isDirectory(file) || (Files.exists(file) && !Files.isWritable(file))) {
        throw new IOException(file + ": is a directory or is not writable");
      }
    }
  }
}
