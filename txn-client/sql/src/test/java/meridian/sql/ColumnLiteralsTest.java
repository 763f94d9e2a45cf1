package meridian.sql;

import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A string literal takes the type of its column in a set operation and in VALUES.
class ColumnLiteralsTest extends Cases {
  @Test
  void jsonIsParsed() throws SQLException {
    run("create table t(id int primary key, j jsonb)");
    run("insert into t select 1, '{\"a\":1}'::jsonb union all select 2, '{\"a\":2}'");
    run("insert into t select * from (values (3, '{\"a\":3}'::jsonb), (4, '{\"a\":4}')) v");
    run("insert into t select 5, '{\"a\":5}' j union all (select 6, j from t where id = 1)");
    gives("1;2;3;4;5;1", "select j->>'a' from t order by id");
  }

  @Test
  void bytesAreDecoded() throws SQLException {
    gives(
        "00ff;01ff",
        "select encode(x, 'hex') from (values ('\\x00ff'::bytea), ('\\x01ff')) v(x) order by 1");
  }

  @Test
  void everyFormOfOperandGivesItsType() throws SQLException {
    run("create table e(j jsonb)");
    run("insert into e values ('{\"a\":{}}')");
    run("create table t(j jsonb)");
    for (String query :
        List.of(
            "select j->'a' from e union all select '{}'",
            "select j || '{\"b\":1}' from e union all select '{}'",
            "select jsonb_object_agg('k', j) from e union all select '{}'",
            "(select j from e limit 1) union all (select '{}')",
            "((select '{}')) union all select j from e",
            "with w as (select j from e) (select '{}') union all select j from w",
            "select j from e union all select ('{}')")) {
      run("insert into t(j) " + query);
      gives("object;object", "select jsonb_typeof(j) from t");
      run("delete from t");
    }
  }

  @Test
  void parametersAreParsed() throws SQLException {
    run("create table t(j jsonb, y bytea)");
    String insert = "insert into t select '{}'::jsonb, '\\x00ff'::bytea union all select ?, ?";
    gives("2 changed", insert, "{}", "\\x00ff");
    gives("2 changed", insert, "{}", new byte[] {0, -1});
    gives("4", "select count(*) from t where jsonb_typeof(j) = 'object' and length(y) = 2");
  }

  @Test
  void aLiteralBesideBytesIsDecoded() throws SQLException {
    run("create table t(y bytea)");
    run("insert into t values ('ab')");
    run("update t set y = '\\x00' || y");
    gives("006162", "select encode(y, 'hex') from t");
    gives("006162ff01", "select encode(y || '\\xff' || '\\x01', 'hex') from t");
    gives("3", "select position('\\x62' in y) from t");
    gives("ff", "select encode(coalesce(nullif(y || y, y || y), '\\xff'), 'hex') from t");
    gives("1", "select count(*) from t where substring(y from 2 for 1) = '\\x61'");
  }

  @Test
  void aByteLiteralMayHaveABareAlias() throws SQLException {
    gives("00", "select encode(y, 'hex') from (select '\\x00'::bytea y union select '\\x00') s");
  }

  @Test
  void aNewTableKnowsItsOwnColumns() throws SQLException {
    run(
        "create table t(y bytea, j jsonb, p bytea generated always as ('\\x01' || y) stored,"
            + " k jsonb generated always as (coalesce(j, '{}')) stored)");
    run("insert into t(y) values ('\\xff')");
    gives("01ff", "select encode(p, 'hex') from t");
    gives("object", "select jsonb_typeof(k) from t");
  }

  @Test
  void anOffsetIsIgnoredBesideATimestamp() throws SQLException {
    run("create table t(ts timestamp)");
    run("insert into t values ('2024-01-01 10:00')");
    gives(
        "1", "select count(*) from (select ts from t union select '2024-01-01 10:00:00+05:45') s");
    gives("1", "select count(*) from t where least(ts, '2024-01-01 10:00:00+13:45') = ts");
  }
}
