package meridian.backup.text;

import java.io.IOException;
import tools.jackson.core.exc.JacksonIOException;

/// Unwraps the failures of a stream below Jackson, so that a full disk or a closed pipe is reported
/// as such.
final class JacksonIo {
  private JacksonIo() {}

  static void run(Runnable writing) throws IOException {
    try {
      writing.run();
    } catch (JacksonIOException failed) {
      throw failed.getCause();
    }
  }
}
