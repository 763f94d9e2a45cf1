package meridian.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.runtime.Cluster;
import meridian.server.Logging;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Tests YAML parsing with the features and mistakes of hand-written configuration files.
@Isolated("redirects the log")
class YamlTest {
  private static final String ANCHORS =
      """
      cluster: shop
      nodes:
        - {id: 1, region: &r oregon, host: &h 127.0.0.1, port: 7901}
        - &second {id: 2, region: *r, host: *h, port: 7902}
        - {id: 3, region: taiwan, host: *h, port: 7903}
      """;

  @TempDir Path folder;

  @AfterEach
  void logNowhere() {
    java.util.logging.LogManager.getLogManager().reset();
  }

  private static String complaint(String text) {
    var wrong = assertThrows(BadConfig.class, () -> Yaml.parse(text, "f.yaml", Path.of("")));
    return String.join("\n", wrong.errors());
  }

  private static String valueOf(String text) throws BadConfig {
    return ((Yaml.Text) Yaml.parse(text, "f.yaml", Path.of("")).fields().get("key")).text();
  }

  @Test
  void aValueMayBeNamedAndUsedAgain() throws Exception {
    Path file = Files.writeString(folder.resolve("cluster.yaml"), ANCHORS);
    List<Cluster.Member> nodes = ClusterFile.read(file).nodes();
    assertEquals("oregon", nodes.get(1).region().name());
    assertEquals("127.0.0.1", nodes.get(2).host());
    assertEquals("f.yaml:2: not YAML: invalid alias: b", complaint("a: &a 1\nb: *b\nc: *a\n"));
  }

  @Test
  void everySpellingOfNullIsAnEmptyValue() throws Exception {
    for (String none : List.of("", "~", "null", "Null", "NULL")) {
      assertEquals("", valueOf("key: " + none), none);
    }
  }

  @Test
  void numbersAreKeptAsWritten() throws Exception {
    for (String number : List.of("010", "089", "-09", "0o17", "0x1F", "1_000", "1.50")) {
      assertEquals(number, valueOf("key: " + number));
    }
  }

  /// The parser reads in blocks, and a block may end between the two halves of such a character.
  @Test
  void anEmojiMayBeAnywhere() throws Exception {
    String emojis = "\uD83D\uDE00".repeat(1500);
    assertEquals(emojis, valueOf("key: " + emojis));
    assertEquals(emojis, valueOf("key:  " + emojis));
  }

  @Test
  void aSecondDocumentIsNotIgnored() throws Exception {
    assertEquals(
        "f.yaml:3: a second document begins here; expected one per file",
        complaint("a: 1\n---\nb: 2\n"));
    Yaml.parse("---\na: 1\n...\n", "f.yaml", Path.of(""));
  }

  /// Covers indentation with tabs, and the encodings in which editors save files.
  @Test
  void whatCannotBeReadIsNamed() throws Exception {
    String tab = complaint("a:\n\tb: 1\n");
    assertTrue(tab.startsWith("f.yaml:1: ") && tab.contains("TAB"), tab);
    Path file = folder.resolve("cluster.yaml");
    for (Charset utf16 : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE)) {
      Files.writeString(file, ANCHORS, utf16);
      String wrong =
          assertThrows(BadConfig.class, () -> ClusterFile.read(file)).errors().getFirst();
      assertTrue(wrong.endsWith("it is UTF-16: save it as UTF-8"), wrong);
    }
    Files.writeString(file, "\uFEFF" + ANCHORS.replace("\n", "\r\n"));
    assertEquals(3, ClusterFile.read(file).nodes().size());
  }

  @Test
  void durationsAreInTheUnitsThatPeopleUse() throws Exception {
    List<String> complaints = new ArrayList<>();
    ConfigSection section =
        new ConfigSection(Yaml.parse("a: 1h\nb: 2m\nc: 3y\n", "f.yaml", Path.of("")), complaints);
    assertEquals(3_600_000_000L, section.micros("a", 1));
    assertEquals(120_000_000, section.micros("b", 1));
    section.micros("c", 1);
    assertEquals(
        List.of("f.yaml:3: c: '3y': expected a duration with its unit, such as 80ms, 5s or 1h"),
        complaints);
  }

  /// In `java.util.logging` file patterns, `%` starts a placeholder and must be escaped.
  @Test
  void aLogGoesToAFolderOfAnyName() throws IOException {
    Path log = folder.resolve("50%up/%h/dev.log");
    Logging.toFile(log);
    assertEquals(true, Files.exists(log));
  }
}
