package meridian.backup.text;

import java.io.IOException;
import tools.jackson.core.JacksonException;

/// Unwraps the failures of a stream below Jackson, so that a full disk or a closed pipe is reported
/// as such.
final class JacksonIo {
  private JacksonIo() {}

  static void run(Runnable writing) throws IOException {
    try {
      writing.run();
    } catch (JacksonException failed) {
      // Within a list, Jackson throws a DatabindException instead of a JacksonIOException.
      if (failed.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw failed;
    }
  }
}
