package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import meridian.sql.Local;
import meridian.sql.engine.session.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Makes views of generated queries, and compares their texts with those that PostgreSQL prints.
@Tag("slow")
class ViewTextJudgeTest {
  private static final int QUERIES = 100 * Integer.getInteger("engine.rounds", 3);
  private static final int SHOWN = Integer.getInteger("engine.shown", 10);

  @Test
  void viewsArePrintedAsInPostgres() throws IOException, SQLException {
    var random = new SplittableRandom(Long.getLong("engine.seed", 1));
    var differences = new ArrayList<String>();
    int compared = 0;
    try (var oracle = new Oracle();
        var store = new Local(100);
        var session = new Client(store.database())) {
      String tables = new TestTables(random).sql();
      oracle.define(tables);
      Source.split(TestCatalog.DEFINITIONS + tables).forEach(one -> session.outcome(one.text()));
      for (int i = 0; i < QUERIES; i++) {
        // The outer query hides columns of the same name, which a view cannot have.
        String create =
            "CREATE OR REPLACE VIEW v AS SELECT FROM (%s) q"
                .formatted(new QueryGenerator(random).query());
        if (oracle.run(create).isError() || session.outcome(create).isError()) {
          continue;
        }
        compared++;
        for (boolean isPretty : List.of(false, true)) {
          String query = "SELECT pg_get_viewdef('v', " + isPretty + ")";
          Outcome expected = oracle.run(query);
          Outcome actual = session.outcome(query);
          if (!actual.agreesWith(expected)) {
            differences.add(
                "%s%n  expected %s%n  actual   %s%n"
                    .formatted(create, expected.rows(), actual.rows()));
            break;
          }
        }
      }
    }
    String counts = compared + " views, " + differences.size() + " differ";
    assertEquals("", String.join("", differences.stream().limit(SHOWN).toList()), counts);
    assertTrue(compared * 2 > QUERIES, counts);
  }
}
