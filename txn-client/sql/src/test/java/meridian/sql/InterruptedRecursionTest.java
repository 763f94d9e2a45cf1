package meridian.sql;

import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A recursive query starts from its first term again after an execution that ended early.
class InterruptedRecursionTest extends Cases {
  private static final String TREE =
      "with recursive r(id, x) as (select id, 1 from t where id = 1 union all"
          + " select t.id, 10 / t.d from t join r on t.parent = r.id) ";

  @BeforeEach
  void create() throws SQLException {
    run(
        "create table t(id int primary key, parent int, d int)",
        "insert into t values (1, null, 1), (2, 1, 1), (3, 2, 0), (4, 3, 1)",
        "create view v as " + TREE + "select * from r");
  }

  @Test
  void aQueryOrAViewFailsAgainAndThenReturnsAllRows() throws SQLException {
    for (String query :
        List.of(
            TREE + "select count(*) from r",
            TREE + "select count(*) from r a join r b on a.id = b.id",
            "select count(*) from v",
            "select count(*) from t where id in (select id from v)",
            "with recursive s(n) as (select id from v union all select n from s where n < 0)"
                + " select count(*) from s a join s b on a.n = b.n")) {
      run("update t set d = 0 where id = 3");
      fails("22012", "", query);
      fails("22012", "", query);
      run("update t set d = 1");
      gives("4", query);
    }
  }

  @Test
  void aChangeThroughAViewWritesAllRows() throws SQLException {
    run("create table copy(id int primary key)");
    fails("22012", "", "insert into copy select id from v");
    run("update t set d = 1");
    gives("4 changed", "insert into copy select id from v");
  }
}
