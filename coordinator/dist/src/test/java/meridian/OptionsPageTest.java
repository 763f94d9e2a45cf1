package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.tidy.Sources;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Rejects options in the manual that Meridian does not have.
class OptionsPageTest {
  private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z0-9-]*");
  private static final Pattern CODE_SPAN = Pattern.compile("`([^`]+)`");
  private static final Pattern COMMAND_LINE = Pattern.compile("\\bmeridian ([^`|;&#'\"()\\n]+)");

  /// Options of pgbench and pg_dump that the manual names without their program.
  private static final List<String> FOREIGN =
      List.of("--max-tries", "--inserts", "--quote-all-identifiers");

  private static final String IMPORT_OPTIONS =
      "txn-client/shell/src/main/java/meridian/shell/sql/ImportOptions.java";
  private static final String RELEASED =
      "coordinator/dist/src/test/compatibility/0.5.0/options.txt";
  private static final CommandLine ROOT = Main.commandLine();

  private final Set<String> known = new TreeSet<>(FOREIGN);

  OptionsPageTest() throws IOException {
    optionsOf(ROOT).forEach(known::add);
    optionsIn(Files.readString(Sources.root().resolve(IMPORT_OPTIONS))).forEach(known::add);
  }

  @Test
  void theManualNamesOnlyOptionsThatExist() throws IOException {
    // The changelog also names the options that were removed since the last release.
    List<String> released = optionsIn(Files.readString(Sources.root().resolve(RELEASED))).toList();
    List<String> found = new ArrayList<>();
    try (Stream<Path> docs = Files.walk(Sources.root().resolve("docs"))) {
      Stream<Path> files = Stream.concat(Stream.of(Sources.root().resolve("README.md")), docs);
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        unknown(Files.readString(page)).stream()
            .filter(option -> !page.endsWith("changelog.md") || !released.contains(option))
            .forEach(option -> found.add(Sources.root().relativize(page) + ": " + option));
      }
    }
    assertEquals(List.of(), found);
  }

  @Test
  void findsUnknownOptionsAndThoseOfOtherCommands() {
    assertEquals(
        List.of("--conections", "--days", "--scale"),
        unknown(
            "Use `--conections`, `--days`, `admin auto --days 1` or `curl --cacert`.\n\n    ./meridian shell --tls x \\\n --scale 2\n"));
  }

  private List<String> unknown(String page) {
    Stream<String> spans =
        CODE_SPAN
            .matcher(page.replaceAll("(?s)```.*?```", ""))
            .results()
            .map(span -> span.group(1));
    Stream<String> lines =
        COMMAND_LINE.matcher(page.replace("\\\n", " ")).results().map(line -> line.group(1));
    return Stream.concat(spans, lines).flatMap(this::unknownIn).toList();
  }

  /// Checks text that starts with an option against all commands, and text that starts with a
  /// command against that command. Other text belongs to another program.
  private Stream<String> unknownIn(String text) {
    if (text.startsWith("--")) {
      return optionsIn(text).filter(option -> !known.contains(option));
    }
    CommandLine command = ROOT;
    for (String word : text.split("\\s+", -1)) {
      if (!command.getSubcommands().containsKey(word)) {
        break;
      }
      command = command.getSubcommands().get(word);
    }
    if (command.getParent() == null) {
      return Stream.empty();
    }
    List<String> own = optionsOf(command).toList();
    return optionsIn(text).filter(option -> !own.contains(option));
  }

  private static Stream<String> optionsIn(String text) {
    return OPTION.matcher(text).results().map(MatchResult::group);
  }

  /// The options of a command and its subcommands, including hidden ones.
  private static Stream<String> optionsOf(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    return Stream.concat(
        Stream.of(spec.optionsMap(), spec.negatedOptionsMap())
            .flatMap(options -> options.keySet().stream()),
        command.getSubcommands().values().stream().flatMap(OptionsPageTest::optionsOf));
  }
}
