package meridian.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import tools.jackson.databind.ObjectMapper;

/// Receives each measurement as it finishes, so that a run that fails later does not lose it.
public interface ResultLog {
  ResultLog NONE = _ -> {};

  void append(Map<String, Object> measurement) throws IOException;

  /// Appends lines of JSON to a file. Creates it now, so that a bad path fails before the warm-up.
  static ResultLog appendingTo(Path file) throws IOException {
    Files.writeString(file, "", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    var json = new ObjectMapper();
    return measurement ->
        Files.writeString(
            file, json.writeValueAsString(measurement) + "\n", StandardOpenOption.APPEND);
  }
}
