package meridian.sql;

import java.sql.SQLException;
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
}
