package meridian.sql;

import java.math.BigDecimal;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Arrays keep values that are longer or more precise than their other elements.
class ArrayElementsTest extends Cases {
  @BeforeEach
  void fill() throws SQLException {
    run(
        "create table t(id int primary key, s text, c char(2))",
        "insert into t values (1, 'longer', 'x'), (2, 'l', 'x')");
  }

  @Test
  void aParameterBesideAShorterTextSelectsItsOwnRow() throws SQLException {
    gives("1", "select id from t where s = any(array['a', ?])", "longer");
    gives("1", "select id from t where s = any(array[c, ?]::text[])", "longer");
    gives("1 changed", "delete from t where s = any(array['a', ?])", "longer");
    gives("2", "select id from t");
  }

  @Test
  void everyWayToBuildAnArrayKeepsTheText() throws SQLException {
    for (String array :
        new String[] {
          "array[?, 'a']",
          "array[coalesce(?, 'z')] || array['a']",
          "array_append(array[coalesce(?, 'z')], 'a')",
          "array(select coalesce(?, 'z'))",
          "array_agg(coalesce(?, 'z'))"
        }) {
      gives("longer", "select (%s)[1] from t where id = 1".formatted(array), "longer");
    }
    gives("a;longer", "select x from unnest(array['a', ?]::text[]) u(x)", "longer");
  }

  @Test
  void aTimestampKeepsItsFraction() throws SQLException {
    run("create table w(at timestamp(0))", "insert into w values ('2024-01-01')");
    gives("2024-01-01 00:00:00.5", "select (array[at + interval '0.5 second'])[1] from w");
  }

  @Test
  void aCastStillShortens() throws SQLException {
    gives("lo", "select (array['a', ?]::varchar(2)[])[2]", "longer");
  }

  @Test
  void aParameterKeepsItsFractionInAConcatenation() throws SQLException {
    var fraction = new BigDecimal("2.55");
    gives("2.55", "select (array[1] || ?)[2]", fraction);
    gives("2.55", "select (array[1.5] || ?)[2]", (Object) new BigDecimal[] {fraction});
  }

  @Test
  void aTextIsReadAsAnArray() throws SQLException {
    gives("1;2", "select id from t where s = any(?::text[])", "{l,longer}");
    gives("1;2", "select id from t where s = any(?)", "{l,longer}");
    gives("2", "select id from t where s <> all(?::text[])", "{x,longer}");
    gives("2", "select id from t where id = any(?::int[])", "{2,3}");
  }

  @Test
  void aCastReadsTheElementsAsItsType() throws SQLException {
    String json = "select j->>'a' from unnest(%s::jsonb[]) u(j)";
    gives("1", json.formatted("?"), (Object) new String[] {"{\"a\": 1}"});
    gives("1", json.formatted("array['{\"a\": 1}']"));
    gives("1", "select length((?::bytea[])[1])", (Object) new String[] {"\\x61"});
    gives("10:00:00.4", "select ('{10:00:00.4}'::time[])[1]");
  }

  /// A dump writes the cast of a view in this form.
  @Test
  void aCastToTheStandardsArrayTypeKeepsTheElements() throws SQLException {
    gives("b", "select (cast(array['a', 'b'] as character varying array))[2]");
    gives("1", "select 1 where 'a' = any(cast(array['a', 'b'] as varchar(3) array))");
  }
}
