package meridian.sql.engine.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import meridian.sql.Local;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.engine.dump.Dump;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Dumps what release 0.5.0 has stored, and loads it into an empty database.
@Tag("slow")
class UpgradedDumpTest {
  private static final String TABLES =
      "select oid::regclass from pg_class where relkind = 'r' and oid >= 16384 order by oid";

  /// A time that a restore rounds.

  @ParameterizedTest
  @ValueSource(strings = {"definitions", "rows"})
  void allRowsAreRestored(String script) throws SQLException {
    try (var store = new ReleasedStore(script);
        var empty = new Local(100);
        Connection original = store.local.connect();
        Connection copy = empty.connect()) {

      String dump = Dump.text(store.kv(), DatabaseId.DEFAULT);
      Local.each(copy, dump.strip().split(";\n", -1));
      var differences = new ArrayList<String>();
      for (String table : Local.rows(original, TABLES).split(";", -1)) {
        String query = "select r.*::text from " + table + " r order by 1";

        if (!Local.rows(original, query).equals(Local.rows(copy, query))) {
          differences.add(
              table + ": " + Local.rows(original, query) + " became " + Local.rows(copy, query));
        }
      }
      assertEquals("", String.join("\n", differences));
      assertTrue(
          !script.equals("definitions")
              || dump.contains("-- not translated, in public.j_odd: constraint j_sounds"),
          dump);
    }
  }
}
