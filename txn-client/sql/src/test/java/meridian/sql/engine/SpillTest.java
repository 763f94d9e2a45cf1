package meridian.sql.engine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.spill.EncryptedFiles;
import meridian.sql.engine.spill.SpillCodec;
import meridian.sql.engine.spill.TemporaryFiles;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a statement gives the same result if its rows go through temporary files.
class SpillTest {
  private static final Context CONTEXT = new FixedContext();
  private static final Catalog CATALOG = TestCatalog.WITHOUT_TABLES;
  private static final String ROWS =
      "(SELECT n, n * 7919 % 401 AS k FROM generate_series(1, 1200) n)";

  /// Stands in a query for [#ROWS].
  private static final String TABLE = "§";

  private static Outcome run(String sql, TemporaryFiles files) {
    return Outcome.ofEngine(sql.replace(TABLE, ROWS), CATALOG, CONTEXT, new Memory(30_000, files));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT n FROM § t ORDER BY k",
        "SELECT n FROM § t ORDER BY k DESC LIMIT 300 OFFSET 200",
        "SELECT DISTINCT ON (k) n FROM § t",
        "SELECT k, sum(n), count(DISTINCT n % 2), array_agg(n) FROM § t GROUP BY GROUPING SETS (k, (k, n % 2)) ORDER BY 1, 2, 3",
        "SELECT count(DISTINCT k) FROM § t",
        "SELECT a.n, b.n FROM § a FULL JOIN § b ON a.k = b.k + 200 AND a.n < b.n",
        "SELECT a.n, count(*) FROM generate_series(1, 5) a (n) LEFT JOIN § b ON a.n < b.k GROUP BY 1 ORDER BY 1",
        "SELECT n, n IN (SELECT 3 * k FROM § u) FROM § t",
        "SELECT k FROM § t EXCEPT ALL SELECT k FROM § u WHERE n % 3 = 0",
        "SELECT k FROM § t INTERSECT SELECT n FROM § u",
        "SELECT sum(n) OVER (ORDER BY k GROUPS 1 PRECEDING), lag(n, 700) OVER (ORDER BY k) FROM § t",
        "WITH w AS MATERIALIZED § SELECT n FROM w UNION ALL SELECT k FROM w",
        "WITH RECURSIVE r AS (SELECT n FROM § t UNION SELECT n + 900 FROM r WHERE n < 1500) SELECT n FROM r"
      })
  void anOperatorKeepsItsRowsAndTheirOrder(String sql) {

    Outcome expected = Outcome.ofEngine(sql.replace(TABLE, ROWS), CATALOG, CONTEXT);
    var files = new FilesInMemory();
    Outcome actual = run(sql, files);
    assertFalse(expected.rows().isEmpty(), expected::toString);
    assertTrue(expected.agreesWith(actual), () -> expected + "\n" + actual);
    assertTrue(files.created > 0, "it has not spilled");
    assertTrue(files.openMax < 20, "open files: " + files.openMax);
    assertEquals(0, files.open);
  }

  @Test
  void filesAreDeletedAfterAnError() {
    var files = new FilesInMemory();
    assertEquals("ERROR 22012", run("SELECT 1 / (n - 1100) FROM § t ORDER BY 1", files).header());
    assertTrue(files.created > 0);
    assertEquals(0, files.open);
  }

  @Test
  void aValueThatCannotSpillIsBounded() {
    assertEquals("ERROR 53200", run("SELECT array_agg(n) FROM § t", new FilesInMemory()).header());
  }

  @Test
  void everySampleSurvivesAFile() {
    var codec = new SpillCodec();
    for (Type<?> type : Samples.TYPES) {
      for (String text : Samples.valid(type)) {
        Object value = type.parse(text, CONTEXT);
        codec.write(value);
        Object read = requireNonNull(codec.read(ByteBuffer.wrap(codec.take())));
        assertEquals(value.getClass(), read.getClass());
        assertArrayEquals(
            type.erased().toBinary(value, CONTEXT), type.erased().toBinary(read, CONTEXT), text);
      }
    }
  }

  @Test
  void encryptedFilesAreLimitedAndLeaveNothing(@TempDir Path directory) throws IOException {
    String sql = "SELECT n FROM § t ORDER BY k";
    var files = new EncryptedFiles(directory, 1 << 20);
    assertEquals(run(sql, new FilesInMemory()), run(sql, files));
    var small = new EncryptedFiles(directory, 5_000);
    assertEquals("ERROR 53400", run(sql, small).header());
    assertEquals(0, files.bytes() + small.bytes());
    try (Stream<Path> left = Files.list(directory)) {
      assertEquals(List.of(), left.toList());
    }
    assertEquals(
        "ERROR 58030", run(sql, new EncryptedFiles(directory.resolve("none"), 1 << 20)).header());
  }

  /// An open file has no name, but Linux shows it among the descriptors of this process.
  @Test
  @EnabledOnOs(OS.LINUX)
  void aFileHidesItsBlocksAndDetectsDamage(@TempDir Path directory) throws IOException {
    byte[] block = "secret ".repeat(20).getBytes(StandardCharsets.UTF_8);
    try (TemporaryFiles.File file = new EncryptedFiles(directory, 1 << 20).create()) {
      file.append(block);
      Path open = descriptorIn(directory.toRealPath());
      byte[] stored = Files.readAllBytes(open);
      assertTrue(stored.length > block.length);
      assertFalse(new String(stored, StandardCharsets.ISO_8859_1).contains("secret"));
      assertArrayEquals(block, file.read(0));
      stored[3] ^= 1;
      Files.write(open, stored);
      assertEquals("58030", assertThrows(SqlError.class, () -> file.read(0)).state());
    }
  }

  private static Path descriptorIn(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return all.filter(descriptor -> leadsInto(descriptor, directory)).findFirst().orElseThrow();
    }
  }

  private static boolean leadsInto(Path descriptor, Path directory) {
    try {
      return Files.readSymbolicLink(descriptor).startsWith(directory);
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }
}
