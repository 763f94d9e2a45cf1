package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.sql.Local;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that this engine and the one that it replaces store the same bytes, and read each other's
/// rows.
@Tag("slow")
class StoredRowsTest {
  /// A type, two values in ascending order, and whether it can be a key in both engines.
  private record Sample(String type, String low, String high, boolean isKey) {
    Sample(String type, String low, String high) {
      this(type, low, high, true);
    }
  }

  private static final List<Sample> SAMPLES =
      List.of(
          new Sample("boolean", "false", "true"),
          new Sample("smallint", "-32768", "300"),
          new Sample("int", "-2", "2147483647"),
          new Sample("bigint", "0", "9223372036854775807"),
          new Sample("numeric(8,2)", "-1.50", "123456.78"),
          new Sample("numeric", "-0.001", "12345678901234567890.5"),
          new Sample("real", "-1.5", "0.25"),
          new Sample("double precision", "-2.5", "1024.125"),
          new Sample("text", "''", "'Zoë 😀'"),
          new Sample("varchar(5)", "'a '", "'b'"),
          new Sample("char(4)", "'a'", "'b c'"),
          new Sample("bytea", "decode('00ff', 'hex')", "decode('01', 'hex')"),
          new Sample("date", "'1969-12-31'", "'2024-02-29'"),
          new Sample("time(6)", "'00:00:00'", "'23:59:59.999999'"),
          new Sample("timestamp", "'1969-12-31 23:59:59'", "'2024-01-01 12:00:00.000001'"),
          new Sample("timestamptz", "'1969-12-31 23:59:59+00'", "'2024-01-01 12:00:00.5+00'"),
          new Sample(
              "uuid",
              "'00000000-0000-0000-0000-000000000001'",
              "'ffffffff-0000-4000-8000-000000000000'"),
          new Sample("inet", "'10.0.0.1'", "'192.168.0.0/16'"),
          new Sample("cidr", "'10.0.0.0/8'", "'192.168.0.0/16'"),
          new Sample("mood", "'sad'", "'glad'"),
          new Sample("price", "1.25", "2.50"),
          new Sample("int[]", "ARRAY[1, NULL]", "ARRAY[2]"),
          new Sample("numeric(4,1)[]", "ARRAY[1.5]", "ARRAY[2.0, -3.5]"),
          new Sample("text[]", "ARRAY['']", "ARRAY['a', 'b']"),
          new Sample("json", "'[1,2]'", "'{\"a\":null}'", false),
          new Sample("jsonb", "'[1, \"a \\\" b\"]'", "'{\"a\":null}'", false));

  private final Local store = new Local(3);
  private final Connection old = store.connect();
  private final Client client = new Client(store.database());

  StoredRowsTest() throws SQLException {}

  @AfterEach
  void close() throws SQLException {
    client.close();
    old.close();
    store.close();
  }

  private void inOld(String... statements) throws SQLException {
    Local.each(old, statements);
  }

  private String oldRows(String query) throws SQLException {
    return Local.rows(old, query);
  }

  private void assertSound(String table) throws SQLException {
    assertEquals("", Local.problems(old, table));
  }

  /// Returns all rows and index entries of a table, in all its tablespaces.
  private List<String> stored(String table) {
    TableDefinition definition =
        store
            .database()
            .reading(ReadOptions.STRICT, meridian.sql.catalog.Catalog::read)
            .table(table)
            .orElseThrow();
    var hex = HexFormat.of();
    return definition.keys().all().stream()
        .flatMap(range -> store.database().scan(range).list().stream())
        .map(
            entry ->
                hex.formatHex(entry.key().unsafeBytes())
                    + "="
                    + hex.formatHex(entry.value().unsafeBytes()))
        .toList();
  }

  /// Runs changes in each engine from an empty table, and compares what they have stored.
  private void assertSameBytes(String table, String... changes) throws SQLException {
    List<String> empty = stored(table);
    inOld(changes);
    List<String> expected = stored(table);
    String seenByOld = oldRows("SELECT * FROM " + table);
    String seenByNew = client.rows("SELECT * FROM " + table);
    assertNotEquals(empty, expected);
    client.each("DELETE FROM " + table);
    assertEquals(empty, stored(table), "after deleting the other engine's rows");
    client.each(changes);
    assertEquals(expected, stored(table), changes[0]);
    assertEquals(seenByOld, oldRows("SELECT * FROM " + table));
    assertEquals(seenByNew, client.rows("SELECT * FROM " + table));
    assertSound(table);
  }

  @Test
  void everyTypeHasTheSameBytesInRowsAndKeys() throws SQLException {
    inOld("CREATE TYPE mood AS ENUM ('sad', 'glad')", "CREATE DOMAIN price AS numeric(6,2)");
    for (Sample sample : SAMPLES) {
      String table = "t" + SAMPLES.indexOf(sample);
      String key = sample.isKey() ? sample.type() : "int";
      inOld(
          "CREATE TABLE %s (n int, k %s, v %s, u %2$s UNIQUE, PRIMARY KEY (k, n))"
              .formatted(table, key, sample.type()));
      String low = sample.isKey() ? sample.low() : "1";
      String high = sample.isKey() ? sample.high() : "2";
      inOld("CREATE INDEX ON %s (u, k)".formatted(table));
      assertSameBytes(
          table,
          "INSERT INTO %s VALUES (1, %s, %s, %2$s)".formatted(table, low, sample.low()),
          "INSERT INTO %s VALUES (2, %s, %s, NULL)".formatted(table, high, sample.high()),
          "INSERT INTO %s VALUES (3, %s, NULL, NULL)".formatted(table, high),
          "UPDATE %s SET u = k, n = 4 WHERE n = 3".formatted(table));
      assertEquals(
          "2;4",
          client.rows(
              "SELECT n FROM %s WHERE k = CAST(%s AS %s) ORDER BY n".formatted(table, high, key)),
          key);
      assertEquals(
          "1",
          client.rows("SELECT n FROM %s WHERE u = CAST(%s AS %s)".formatted(table, low, key)),
          key);
      assertEquals(
          "1",
          client.rows("SELECT n FROM %s WHERE u < CAST(%s AS %s)".formatted(table, high, key)),
          key);
    }
  }

  @Test
  void computedIndexesHaveTheSameEntries() throws SQLException {
    inOld(
        "CREATE TABLE t (id int PRIMARY KEY, s text, n numeric(5,2))",
        "CREATE UNIQUE INDEX ON t (lower(s))",
        "CREATE INDEX ON t (n) WHERE id > 1",
        "CREATE UNIQUE INDEX ON t (n, s) NULLS NOT DISTINCT");
    assertSameBytes(
        "t",
        "INSERT INTO t VALUES (1, 'A', 1), (2, 'B', 2.5), (3, NULL, NULL)",
        "UPDATE t SET id = 4 WHERE id = 1");
    assertEquals("2", client.rows("SELECT id FROM t WHERE id > 1 AND n = 2.5"));
  }

  @Test
  void rowsSurviveAddedAndDroppedColumns() throws SQLException {
    inOld(
        "CREATE TABLE t (a int, b text, c int)",
        "CREATE INDEX ON t (c)",
        "INSERT INTO t VALUES (1, 'gone', 10), (2, 'gone', 20)",
        "ALTER TABLE t DROP COLUMN b",
        "ALTER TABLE t ADD COLUMN d int DEFAULT 7",
        "ALTER TABLE t ALTER COLUMN d DROP DEFAULT",
        "ALTER TABLE t ADD COLUMN e text");
    assertEquals("1|10|7|∅;2|20|7|∅", client.rows("SELECT * FROM t"));
    client.each("UPDATE t SET c = 11, e = 'x' WHERE c = 10", "INSERT INTO t (a) VALUES (3)");
    assertEquals("1 11 7 x;2 20 7 null;3 null null null", oldRows("SELECT * FROM t ORDER BY a"));
    assertSound("t");
  }

  @Test
  void bothEnginesDrawFromOneSequenceAndKeepAnExpiryPolicy() throws SQLException {
    inOld(
        "CREATE TABLE t (id serial PRIMARY KEY, until timestamptz)",
        "CREATE INDEX ON t (until)",
        "ALTER TABLE t SET EXPIRY (until)");
    for (int i = 0; i < 20; i++) {
      inOld("INSERT INTO t (until) VALUES (NULL)");
      client.each("INSERT INTO t (until) VALUES (now())");
    }
    assertEquals("40 20", oldRows("SELECT count(*), count(until) FROM t"));
    assertSound("t");
  }

  @Test
  void placedTablesHaveTheSameKeysAndAreReadInOrder() throws SQLException {
    inOld(
        "CREATE TABLESPACE eu WITH (regions = 'belgium')",
        "CREATE TABLESPACE us WITH (regions = 'oregon')");
    List<String> placements =
        List.of("TABLESPACE eu", "WITH (replicated)", "WITH (tablespace_column = 'home')");
    for (String placement : placements) {
      String t = "t" + placements.indexOf(placement);
      inOld(
          "CREATE TABLE %s (home text, id int, email text, n int NOT NULL, PRIMARY KEY (home, id)) %s"
              .formatted(t, placement),
          "CREATE INDEX ON %s (n)".formatted(t),
          "CREATE UNIQUE INDEX ON %s (email) %s"
              .formatted(t, placement.contains("column") ? "TABLESPACE pg_default" : ""));
      assertSameBytes(
          t,
          "INSERT INTO %s VALUES ('eu', 1, 'a', 5), ('us', 1, 'b', 4), ('pg_default', 1, NULL, 3), ('eu', 2, 'c', 2), ('us', 2, 'd', 1)"
              .formatted(t),
          "UPDATE %s SET home = 'us', id = 3 WHERE email = 'c'".formatted(t));
      assertEquals("1;2;3;4;5", client.rows("SELECT n FROM %s ORDER BY n LIMIT 9".formatted(t)));
      assertEquals(
          "2;1;4;3",
          client.rows("SELECT n FROM %s ORDER BY home DESC, id DESC LIMIT 4".formatted(t)));
      assertEquals(
          "4;2",
          client.rows("SELECT n FROM %s WHERE home = 'us' AND n > 1 ORDER BY n DESC".formatted(t)));
      assertEquals(
          "4",
          client.rows("SELECT n FROM %s WHERE home IN ('eu', 'us', 'x') AND n = 4".formatted(t)));
      assertEquals("23505", client.state("INSERT INTO %s VALUES ('eu', 9, 'd', 0)".formatted(t)));
    }
    assertEquals("23514", client.state("INSERT INTO t2 VALUES ('nowhere', 9, NULL, 0)"));
    assertEquals("23502", client.state("INSERT INTO t2 VALUES (NULL, 9, NULL, 0)"));
  }

  @Test
  void aCommitRevealsNoValueOfAnotherTablespace() throws SQLException {
    inOld(
        "CREATE TABLESPACE eu WITH (regions = 'belgium')",
        "CREATE TABLE person (name text PRIMARY KEY) TABLESPACE eu",
        "CREATE TABLE banned (name text PRIMARY KEY)",
        "CREATE TABLE counts (n bigint)",
        "INSERT INTO person VALUES ('secret')",
        "INSERT INTO banned VALUES ('a'), ('z')");
    var starts = new ArrayList<Key>();
    store
        .transport()
        .lose(
            0,
            request -> {
              if (request instanceof ClientMessage.Commit commit) {
                commit.reads().forEach(read -> starts.add(read.observed().range().start()));
              }
              return false;
            },
            _ -> false);
    client.each(
        "INSERT INTO counts SELECT count(*) FROM person JOIN banned USING (name) WHERE person.name = (SELECT min(name) FROM person)");
    List<String> outside =
        starts.stream()
            .filter(key -> SqlKeyLayout.tablespaceOf(key) == Placement.DEFAULT_TABLESPACE)
            .map(key -> new String(key.unsafeBytes(), StandardCharsets.ISO_8859_1))
            .toList();
    assertTrue(
        outside.stream().anyMatch(key -> key.endsWith("a\0\0")), "the gap after 'a' is validated");
    assertFalse(outside.stream().anyMatch(key -> key.contains("secret")));
  }
}
