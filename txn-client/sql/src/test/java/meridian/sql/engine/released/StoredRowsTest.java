package meridian.sql.engine.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.Client;
import meridian.sql.engine.recorded.RecordedRows;
import meridian.sql.engine.recorded.RowDecoder;
import meridian.txn.ClientMessage;
import meridian.txn.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the engine reads the rows of release 0.5.0, and stores the same bytes.
@Tag("slow")
class StoredRowsTest {
  private final ReleasedStore store = new ReleasedStore("rows");
  private final Client client = store.client;
  private final Catalog catalog = store.catalog();

  @AfterEach
  void close() {
    store.close();
  }

  private List<TableDefinition> tables(String pattern) {
    List<TableDefinition> found =
        catalog.all(TableDefinition.class).stream()
            .filter(table -> table.name().matches(pattern))
            .toList();
    assertFalse(found.isEmpty());
    return found;
  }

  private List<Entry> rows(TableDefinition table) {
    return store.kv().scan(table.keys().rows().getFirst()).list();
  }

  /// Empties a table, repeats the changes of the script, and compares what they have stored.
  private void assertSameBytes(String table) {
    List<String> expected = store.stored(catalog, table);
    String rows = client.rows("SELECT * FROM " + table);
    assertNotEquals(List.of(), expected);
    assertEquals(List.of(), store.problems(table));
    client.each("DELETE FROM " + table);
    assertEquals(List.of(), store.stored(catalog, table), "after deleting the release's rows");
    store.statements("(insert into|update) " + table + " .*").forEach(client::each);
    assertEquals(expected, store.stored(catalog, table), table);
    assertEquals(rows, client.rows("SELECT * FROM " + table));
  }

  @Test
  void everyTypeHasTheSameBytesInRowsAndKeys() {
    for (TableDefinition table : tables("type\\d+")) {
      assertSameBytes(table.name());
      String query = "SELECT n FROM %s WHERE %s (SELECT k FROM %1$s WHERE n = %d) ORDER BY n";
      assertEquals("2;4", client.rows(query.formatted(table.name(), "k =", 2)), table.name());
      assertEquals("1", client.rows(query.formatted(table.name(), "u =", 1)), table.name());
      assertEquals("1", client.rows(query.formatted(table.name(), "u <", 2)), table.name());
    }
  }

  @Test
  void extremeValuesKeepTheirOrderAndTheirKeys() {
    for (TableDefinition table : tables("edge\\d+")) {
      String name = table.name();
      List<String> stored = store.stored(catalog, name);
      assertEquals(List.of(), store.problems(name));
      // Texts are compared by code points, where the release compared UTF-16 code units.
      String both =
          table.columnAt(1).type().contains("VARYING") ? "v::text NOT IN ('～', '😀')" : "true";
      assertEquals(
          "",
          client.rows(
              "SELECT id FROM %s e WHERE %s AND smaller <> (SELECT count(*) FROM %1$s WHERE v < e.v)"
                  .formatted(name, both)),
          name);
      client.each("UPDATE " + name + " SET id = -id", "UPDATE " + name + " SET id = -id");
      // The release also stored the notation of a number, and the offset of an instant.
      UnaryOperator<List<String>> compared =
          table.columnAt(1).type().matches("DECFLOAT|.* ZONE") ? ReleasedStore::keys : all -> all;
      assertEquals(compared.apply(stored), compared.apply(store.stored(catalog, name)), name);
    }
  }

  @Test
  void changeFeedsAndTheLedgerShowWhatTheReleaseShowed() {
    var lines = new ArrayList<String>();
    for (TableDefinition table : tables("type\\d+|edge\\d+|altered")) {
      var decoder = new RowDecoder(table);
      for (Entry row : rows(table)) {
        lines.add(
            decoder.decode(row.value()).entrySet().stream()
                .map(column -> json(column.getKey()) + ":" + json(column.getValue()))
                .collect(Collectors.joining(",", table.name() + " {", "}")));
      }
    }
    assertEquals(ReleasedStore.lines("rows.changes.txt"), lines);
  }

  private static String json(Object value) {
    return switch (value) {
      case Optional<?> optional -> optional.map(StoredRowsTest::json).orElse("null");
      case List<?> all ->
          all.stream().map(StoredRowsTest::json).collect(Collectors.joining(",", "[", "]"));
      case Number number when !Double.isFinite(number.doubleValue()) -> json(number.toString());
      case String text ->
          '"'
              + text.replace("\\", "\\\\")
                  .replace("\"", "\\\"")
                  .replace("\0", "\\u0000")
                  .replace("\1", "\\u0001")
                  .replace("😀", "\\uD83D\\uDE00")
              + '"';
      default -> value.toString();
    };
  }

  @Test
  void theLedgerFindsARowByTheTextsOfItsKey() {
    for (TableDefinition table : tables("type\\d+")) {
      for (Entry row : table.columnAt(1).isArray() ? List.<Entry>of() : rows(table)) {
        var columns = RecordedRows.columns(table, row.value());
        List<String> key =
            List.of("k", "n").stream()
                .map(name -> columns.getOrDefault(name, Optional.empty()).orElseThrow().toString())
                .toList();
        assertEquals(row.key(), RecordedRows.keyOf(table, key), table.name() + key);
      }
    }
  }

  @Test
  void computedIndexesHaveTheSameEntries() {
    assertSameBytes("computed");
    assertEquals("2", client.rows("SELECT id FROM computed WHERE id > 1 AND n = 2.5"));
  }

  @Test
  void rowsSurviveAddedAndDroppedColumns() {
    assertEquals("1|10|7|∅;2|20|7|∅", client.rows("SELECT * FROM altered"));
    client.each(
        "UPDATE altered SET c = 11, e = 'x' WHERE c = 10", "INSERT INTO altered (a) VALUES (3)");
    assertEquals("1|11|7|x;2|20|7|∅;3|∅|∅|∅", client.rows("SELECT * FROM altered ORDER BY a"));
    assertEquals(List.of(), store.problems("altered"));
  }

  @Test
  void aSequenceContinuesAndAnExpiryPolicyStays() {
    assertEquals("t", client.rows("INSERT INTO expiring (until) VALUES (now()) RETURNING id > 3"));
    store.finishUpgrade();
    client.each("ALTER TABLE expiring ADD note text DEFAULT 'converted'");
    assertEquals(
        List.of("until"),
        ExpiryPolicy.all(store.catalog()).stream().map(one -> one.column().name()).toList());
    assertEquals(List.of(), store.problems("expiring"));
  }

  @Test
  void placedTablesHaveTheSameKeysAndAreReadInOrder() {
    for (TableDefinition table : tables("placed\\d")) {
      String t = table.name();
      assertSameBytes(t);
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
    assertEquals("23514", client.state("INSERT INTO placed2 VALUES ('nowhere', 9, NULL, 0)"));
    assertEquals("23502", client.state("INSERT INTO placed2 VALUES (NULL, 9, NULL, 0)"));
  }

  @Test
  void aCommitRevealsNoValueOfAnotherTablespace() {
    client.each(
        "CREATE TABLE person (name text PRIMARY KEY) TABLESPACE eu",
        "CREATE TABLE banned (name text PRIMARY KEY)",
        "CREATE TABLE counts (n bigint)",
        "INSERT INTO person VALUES ('secret')",
        "INSERT INTO banned VALUES ('a'), ('z')");
    var starts = new ArrayList<Key>();
    store
        .local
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

  @Test
  void newFormsOfValuesWaitForTheEndOfTheUpgrade() {
    try (var store = new ReleasedStore("rows")) {
      store.client.each("CREATE TABLE shapes (a int[], z float8)");
      assertEquals("0A000", store.client.state("INSERT INTO shapes VALUES ('{{1},{2}}', 1)"));
      store.client.each("INSERT INTO shapes VALUES ('{1}', '-0')");
      assertEquals("0", store.client.rows("SELECT z FROM shapes"));

      store.client.each(
          "CREATE TABLE times (d date, t time(0), s timestamp, z timestamptz, l date[])");
      List<String> changes =
          List.of(
              "INSERT INTO times (d) VALUES ('infinity')",
              "INSERT INTO times (t) VALUES ('23:59:59.9')",
              "INSERT INTO times (s) VALUES ('-infinity')",
              "INSERT INTO times (z) VALUES ('infinity')",
              "INSERT INTO times (l) VALUES ('{infinity}')",
              "ALTER TABLE shapes ADD COLUMN d timestamp DEFAULT 'infinity', ALTER COLUMN d SET DEFAULT now()");
      changes.forEach(sql -> assertEquals("0A000", store.client.state(sql), sql));
      assertEquals("0", store.client.rows("SELECT count(*) FROM times WHERE d < 'infinity'"));

      store.finishUpgrade();
      changes.forEach(store.client::each);
      store.client.each("UPDATE shapes SET a[0] = 5, z = '-0'");
      assertEquals("[0:1]={5,1} -0", store.client.rows("SELECT a::text || ' ' || z FROM shapes"));
      assertEquals(List.of(), store.problems("shapes"));
    }
  }
}
