package meridian.sql.engine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// The files in `cases/`. Each case is an expression or a query on one line, and its answer on the
/// next, after `=>`. After `refused:`, PostgreSQL has an answer that the engine must refuse to
/// give. A line `zone NAME` sets the time zone for the rest of the file, and `#` starts a comment.
final class Cases {
  private static final String ANSWER = "  => ";
  static final String REFUSED = "refused: ";

  private Cases() {}

  /// Returns the lines of a file, with the answers that `answer` gives for a query and a zone.
  static List<String> answered(Path file, BiFunction<String, String, Outcome> answer) {
    var lines = new ArrayList<String>();
    String zone = "UTC";
    for (String line : Resources.lines(file)) {
      if (line.startsWith(ANSWER)) {
        continue;
      }
      lines.add(line);
      if (line.startsWith("zone ")) {
        zone = line.substring("zone ".length());
      } else if (!line.isBlank() && !line.startsWith("#")) {
        lines.add(ANSWER + answer.apply(query(line), zone).line());
      }
    }
    return lines;
  }

  static String query(String line) {
    String text = line.startsWith(REFUSED) ? line.substring(REFUSED.length()) : line;
    return text.matches("\\(*(SELECT|WITH|VALUES)\\b.*") && !text.matches("\\(SELECT.*\\)")
        ? text
        : "SELECT " + text;
  }

  static String refusal() {
    return ANSWER + "ERROR 0A000";
  }
}
