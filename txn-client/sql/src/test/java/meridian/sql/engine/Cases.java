package meridian.sql.engine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

  /// Returns a case in which a token is dropped, repeated, or replaced by one of another case.
  static String damaged(RandomGenerator random) {
    var tokens = new ArrayList<>(Tokenized.ALL.get(random.nextInt(Tokenized.ALL.size())));
    List<String> other = Tokenized.ALL.get(random.nextInt(Tokenized.ALL.size()));
    int at = random.nextInt(1, tokens.size());
    switch (random.nextInt(4)) {
      case 0 -> tokens.remove(at);
      case 1 -> tokens.add(at, other.get(random.nextInt(other.size())));
      case 2 -> tokens.set(at, tokens.get(random.nextInt(tokens.size())));
      default -> tokens.set(at, other.get(random.nextInt(other.size())));
    }
    return String.join(" ", tokens);
  }

  /// The cases that cannot run without end, or give another answer each time, when they are
  /// damaged.
  private static final class Tokenized {
    private static final Pattern TOKEN =
        Pattern.compile("'(?:[^']|'')*'|\"[^\"]*\"|[\\w.]+|::|[-+*/<>=~!@#%^&|?]+|\\S");
    private static final Pattern UNSUITABLE = Pattern.compile("RECURSIVE|random|\\d{6}|\\$\\d");

    static final List<List<String>> ALL =
        Stream.of("composites.txt", "conversions.txt", "queries.txt")
            .flatMap(
                name ->
                    Resources.lines(Resources.DIRECTORY.resolve("cases").resolve(name)).stream())
            .filter(
                line ->
                    !line.matches("(#|zone |" + ANSWER + "|" + REFUSED + ").*|")
                        && !UNSUITABLE.matcher(line).find())
            .map(line -> TOKEN.matcher(query(line)).results().map(found -> found.group()).toList())
            .toList();
  }

  static String refusal() {
    return ANSWER + "ERROR 0A000";
  }
}
