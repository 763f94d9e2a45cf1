package meridian.sql;

import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Functions and types mean the same under each spelling of their names.
class SpellingsTest extends Cases {
  @Test
  void quotesDoNotChangeTheResult() throws SQLException {
    gives("h", "select \"substring\"('hello', -1, 3)");
    gives("3", "select \"position\"('hello', 'l')");
    gives("helo", "select \"left\"('hello', -2) || \"right\"('hello', 1)");
    gives("1.5", "select\"mod\"(7.5, 2)");
    gives("1", "select 1 where \"date_trunc\"('week', date '2024-01-07') = date '2024-01-01'");
  }

  @Test
  void aTypeMayHaveItsSchema() throws SQLException {
    gives("object", "select jsonb_typeof('{}'::pg_catalog.jsonb)");
    gives("true", "select cast(true as pg_catalog.text)");
  }

  @Test
  void theShortNamesOfIntegersAreIntegers() throws SQLException {
    gives("1", "select (date '2024-01-31' + 1::int4) - date '2024-01-31'");
    gives("1", "select 1 where nullif(7::int8, 2.5) / 2 = 3.5");
  }

  @Test
  void aDecimalIsDividedLikeANumeric() throws SQLException {
    run("create table t(n int)", "insert into t values (2)");
    for (String cast : List.of("n::decimal", "cast(n as decimal)", "n::dec", "2::decimal")) {
      gives("1", "select 1 from t where (" + cast + " / 3)::text = (n::numeric / 3)::text");
    }
    gives("3", "select (select 7 as dec) / n from t");
  }

  @Test
  void aTableMayHaveTheNameOfAFunction() throws SQLException {
    run(
        "create table \"position\"(a int primary key, b int)",
        "create table c(a int references \"position\"(a))",
        "create index on \"position\"(b, a)",
        "insert into \"position\"(a, b) values (1, 2)");
    gives(
        "3",
        "with x as (select 1), \"left\"(p, q) as (select a, b from \"position\")"
            + " select p + n from \"left\", (values (2)) \"right\"(n)");
  }
}
