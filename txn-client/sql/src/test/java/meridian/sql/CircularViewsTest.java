package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that CREATE OR REPLACE VIEW cannot make a view read itself.
@Tag("slow")
class CircularViewsTest extends Cases {
  @Test
  void theOldViewStays() throws SQLException {
    run(
        "create table t(v int)",
        "insert into t values (1)",
        "create view v as select v from t",
        "create view w as select v from v");
    for (String query :
        List.of(
            "select v from v",
            "select v from w",
            "select v from (select v from w) q",
            "with q as (select v from w) select v from q",
            "select v from t where v in (select v from w)")) {
      assertEquals("0A000", Local.state(c, "create or replace view v as " + query), query);
      gives("1", "select v from w");
    }
    run("create or replace view v as select v + 1 as v from t v");
    gives("2", "select v from w");
  }
}
