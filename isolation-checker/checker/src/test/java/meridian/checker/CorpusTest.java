package meridian.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.checker.format.Recording;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks histories published with other tools, and compares the verdicts with those of their
/// sources, a brute-force evaluation, Elle and PolySI. The histories are not in this repository:
/// `-Dmeridian.histories=DIR` names their directory.
@Tag("slow")
class CorpusTest {
  /// Maps the level names in the corpus index to levels. For sources that include session order,
  /// `SI` and `SER` mean the session levels.
  private static final Map<String, Level> NAMES =
      Map.ofEntries(
          Map.entry("RU", Level.READ_UNCOMMITTED),
          Map.entry("RC", Level.READ_COMMITTED),
          Map.entry("RA", Level.READ_ATOMIC),
          Map.entry("CC", Level.CAUSAL),
          Map.entry("PSI", Level.PARALLEL_SNAPSHOT),
          Map.entry("PL-2+", Level.PARALLEL_SNAPSHOT),
          Map.entry("SI", Level.SNAPSHOT),
          Map.entry("SESS_SI", Level.SESSION_SNAPSHOT),
          Map.entry("STRONG_SI", Level.STRONG_SNAPSHOT),
          Map.entry("SER", Level.SERIALIZABLE),
          Map.entry("SESS_SER", Level.SESSION_SERIALIZABLE),
          Map.entry("SSER", Level.STRICT_SERIALIZABLE));

  private static final int STATED = 3;
  private static final int BRUTE_FORCE = 4;
  private static final int ELLE = 5;
  private static final int POLYSI = 6;

  /// Files that are skipped because they contain operations that the checker does not support.
  private static final List<String> UNREAD = List.of("elle-cli/jepsen-long-fork.edn");

  /// The page that lists and explains each differing verdict.
  private static final Path EXPLAINED = Path.of("../../docs/checker/corpus.md");

  private int compared;

  @Test
  void everyVerdictIsReproducedOrExplained() throws IOException {
    var folder =
        Path.of(System.getProperty("meridian.histories", "../../../shared/data/histories"));
    var index = folder.resolve("INDEX.tsv");
    Assumptions.assumeTrue(
        Files.exists(index), "no corpus in " + folder + ": give one by -Dmeridian.histories=DIR");
    var differences = new TreeSet<String>();
    for (var line : Files.readAllLines(index).stream().skip(1).toList()) {
      var row = line.split("\t", -1);
      if (!UNREAD.contains(row[0])) {
        var history = Recording.read(folder.resolve(row[0])).history();
        var options = Options.all().withInternalReads(false);
        // The verifier is designed to be short rather than fast, so the largest histories skip it.
        var report =
            history.transactions() <= 20_000
                ? Proofs.check(history, options)
                : Checker.check(history, options);
        compare(row, report, differences);
      }
    }
    assertEquals(explained(), differences);
    assertTrue(compared > 1000, compared + " verdicts compared");
  }

  /// Returns the differences that the page explains, each as file, source of the verdict, and
  /// claim.
  private static SortedSet<String> explained() throws IOException {
    var rows = new TreeSet<String>();
    for (var line : Files.readAllLines(EXPLAINED)) {
      var cells = line.split(" *\\| *", -1);
      if (line.startsWith("| `")) {
        assertTrue(cells.length == 6 && !cells[4].isBlank(), "no reason: " + line);
        rows.add(String.join(" ", List.of(cells).subList(1, 4)).replace("`", ""));
      }
    }
    return rows;
  }

  private void compare(String[] row, Report report, SortedSet<String> differences) {
    for (int column : List.of(STATED, BRUTE_FORCE, ELLE, POLYSI)) {
      for (var claim : claims(row[column], column)) {
        var parts = claim.split("=", -1);
        if (parts.length == 2 && NAMES.containsKey(parts[0]) && parts[1].matches("ok|fail")) {
          boolean sessions = row[column].contains("session order included");
          var level = level(parts[0], column == POLYSI || sessions);
          boolean differs = parts[1].equals("ok") ? !report.holds(level) : !report.violates(level);
          compared++;
          if (differs) {
            differences.add(row[0] + " " + WHO.get(column) + " " + claim);
          }
        }
      }
    }
  }

  private static final Map<Integer, String> WHO =
      Map.of(STATED, "source", BRUTE_FORCE, "definitions", ELLE, "Elle", POLYSI, "PolySI");

  private static Level level(String name, boolean sessions) {
    return switch (name) {
      case "SI" -> sessions ? Level.SESSION_SNAPSHOT : Level.SNAPSHOT;
      case "SER" -> sessions ? Level.SESSION_SERIALIZABLE : Level.SERIALIZABLE;
      default -> NAMES.getOrDefault(name, Level.READ_UNCOMMITTED);
    };
  }

  /// Returns the claims in a cell that use the definitions' level names. The models that Elle
  /// states are covered by its own column.
  private static List<String> claims(String cell, int column) {
    var claims = new ArrayList<String>();
    if (column != STATED || cell.startsWith("[") || cell.startsWith("by construction")) {
      var said = cell.replaceFirst("^\\[[^]]*\\]", "");
      for (var claim : said.split("[; ]+", -1)) {
        claims.add(claim);
      }
    }
    return claims;
  }
}
