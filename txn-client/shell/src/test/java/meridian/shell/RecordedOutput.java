package meridian.shell;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Assertions;

/// The shells' output in each format, on which scripts depend.
public final class RecordedOutput {
  private RecordedOutput() {}

  public static void assertEquals(String file, String printed) throws IOException {
    try (InputStream recorded =
        Objects.requireNonNull(
            RecordedOutput.class.getResourceAsStream("/meridian/shell/" + file))) {
      Assertions.assertEquals(
          new String(recorded.readAllBytes(), StandardCharsets.UTF_8),
          printed
              .replaceAll("\\d{13}\\.\\d+", "TIME")
              .replaceAll("\"id\":\"[^\"]+\"", "\"id\":ID")
              .replaceAll("[\\d.]+ ms|\"millis\":[\\d.E-]+", "ELAPSED")
              .replaceAll("(?m) $", "·"));
    }
  }
}
