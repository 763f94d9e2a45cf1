package meridian.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the mutant definitions and the sources that they change. The working directory must be the
/// root of a checkout or one of its modules.
public final class MutantBank {
  private static final String BANK =
      "isolation-checker/simulator/src/test/resources/meridian/mutants";

  /// Modules whose classes may be mutated.
  private static final List<String> SOURCES =
      List.of(
          "coordinator/cli/src/main/java",
          "coordinator/core/src/main/java",
          "coordinator/federation/src/main/java",
          "coordinator/gateway/src/main/java",
          "coordinator/server/src/main/java",
          "shard-server/src/main/java",
          "txn-client/backup/src/main/java",
          "txn-client/client/src/main/java",
          "txn-client/sql/src/main/java");

  private static final String MUTANT = "=== ";
  private static final String FIND = "--- find";
  private static final String REPLACE = "--- replace";

  private MutantBank() {}

  /// Returns all mutants, ordered by file name and position in the file.
  ///
  /// @throws IllegalStateException if the working directory is not a source checkout
  public static List<Mutant> all() {
    List<Mutant> mutants = new ArrayList<>();
    for (String block : text().split("(?m)^" + MUTANT, -1)) {
      if (!block.isBlank() && !block.startsWith("#")) {
        mutants.add(parse(block));
      }
    }
    return mutants;
  }

  private static Path root() {
    for (Path root : List.of(Path.of(""), Path.of(".."), Path.of("..", ".."))) {
      if (Files.exists(root.resolve(BANK))) {
        return root;
      }
    }
    throw new IllegalStateException(
        "no " + BANK + " here: mutants are made from sources, so run this from a checkout's root");
  }

  /// Returns the concatenated definition files. Only the first begins with a header comment.
  public static String text() {
    try (Stream<Path> files = Files.list(root().resolve(BANK))) {
      return files.sorted().map(MutantBank::read).collect(Collectors.joining("\n"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Parses a block: a name, `key: value` lines, and the texts to find and to substitute.
  private static Mutant parse(String block) {
    int find = block.indexOf(FIND + "\n");
    int replace = block.indexOf(REPLACE + "\n");
    if (find < 0 || replace < find) {
      throw new IllegalStateException("a mutant without its two texts: " + block);
    }
    String[] head = block.substring(0, find).strip().split("\n", -1);
    var words = new TreeMap<String, String>();
    for (int i = 1; i < head.length; i++) {
      int colon = head[i].indexOf(':');
      words.put(head[i].substring(0, colon).strip(), head[i].substring(colon + 1).strip());
    }
    return new Mutant(
        head[0].strip(),
        required(words, "rule", block),
        required(words, "class", block),
        body(block.substring(find + FIND.length() + 1, replace)),
        body(block.substring(replace + REPLACE.length() + 1)),
        Optional.ofNullable(words.get("test")));
  }

  private static String required(Map<String, String> words, String word, String block) {
    String text = words.get(word);
    if (text == null) {
      throw new IllegalStateException("a mutant without a " + word + ": " + block);
    }
    return text;
  }

  /// Strips surrounding blank lines, but keeps indentation.
  private static String body(String lines) {
    return lines.replaceAll("^(\\s*\n)+", "").stripTrailing();
  }

  /// The source of a class.
  static String source(String type) {
    String file = type.replace('.', '/') + ".java";
    for (String module : SOURCES) {
      Path path = root().resolve(module).resolve(file);
      if (Files.exists(path)) {
        return read(path);
      }
    }
    throw new IllegalStateException("no source of " + type + " in " + SOURCES);
  }

  /// Returns how often a mutant's `find` text occurs in the source. A valid mutant has exactly one
  /// match.
  static int matches(Mutant mutant) {
    String source = source(mutant.type());
    int count = 0;
    for (int at = source.indexOf(mutant.find());
        at >= 0;
        at = source.indexOf(mutant.find(), at + 1)) {
      count++;
    }
    return count;
  }

  /// Returns the source with the mutation applied.
  static String mutated(Mutant mutant) {
    return source(mutant.type()).replace(mutant.find(), mutant.replace());
  }
}
