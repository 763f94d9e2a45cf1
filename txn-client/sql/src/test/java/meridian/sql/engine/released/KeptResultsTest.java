package meridian.sql.engine.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.Client;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks that the checks, generated columns and indexes of release 0.5.0 keep their results.
@Tag("slow")
class KeptResultsTest {
  /// The engine writes the sample rows again. It must admit those that the release has admitted,
  /// and give them the same generated values and index entries.
  @ParameterizedTest
  @CsvSource({"expressions, j_", "expressions, p_", "expressions, c_"})
  void theEngineWritesWhatTheReleaseHasWritten(String script, String prefix) {
    var wrong = new ArrayList<String>();
    try (var store = new ReleasedStore(script)) {
      Catalog catalog = store.catalog();
      List<TableDefinition> tables =
          catalog.all(TableDefinition.class).stream()
              .filter(table -> table.name().startsWith(prefix + "e"))
              .toList();
      assertTrue(tables.size() > 20, "the tables of the script");
      for (TableDefinition table : tables) {
        try {
          writeAgain(store, catalog, table, prefix + "sample");
        } catch (AssertionError different) {
          wrong.add(table.comment() + ": " + different.getMessage());
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
  }

  private static void writeAgain(
      ReleasedStore store, Catalog catalog, TableDefinition table, String sample) {
    Client client = store.client;
    String name = table.name();
    // The release did not keep the trailing zeros of a numeric without a scale.
    String generated =
        table
            .columnNamed("g")
            .map(g -> g.type().equals("DECFLOAT") ? "trim_scale(g)" : "g")
            .orElse("0");
    String query = "select id, %s from %s order by id".formatted(generated, name);
    String rows = client.rows(query);
    List<String> keys = ReleasedStore.keys(store.stored(catalog, name));
    assertEquals(List.of(), store.problems(name));

    client.each("delete from " + name);
    assertEquals(List.of(), store.stored(catalog, name), "after the deletion");
    for (String id : client.rows("select id from " + sample).split(";", -1)) {
      var _ =
          client.state(
              "insert into %s(%s) select * from %s where id = %s"
                  .formatted(name, Recorder.SAMPLE_COLUMNS, sample, id));
    }
    assertEquals(rows, client.rows(query));
    assertEquals(keys, ReleasedStore.keys(store.stored(catalog, name)));
  }
}
