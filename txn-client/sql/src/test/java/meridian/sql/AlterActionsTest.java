package meridian.sql;

import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An ALTER TABLE with several actions is one statement.
class AlterActionsTest extends Cases {
  @BeforeEach
  void create() throws SQLException {
    run("create table t(id int primary key, a int, b int)", "insert into t values (1, 2, 3)");
  }

  @Test
  void actionsRunInTheOrderOfPostgres() throws SQLException {
    gives("0 changed", "/* v2 */ alter table t add unique (a), add a int default 7,drop a;");
    gives("1 3 7", "select * from t");
    run("alter table t alter b set default 5, alter b drop default");
    gives("5", "insert into t(id, a) values (2, 8) returning b");
    fails("23505", "", "insert into t(id) values (3)");
    isIntact("t");
  }

  @Test
  void aFailureLeavesNoAction() throws SQLException {
    String failing = "alter table t drop a, alter b type numeric(4, 1), add check (b < 0)";
    fails("23514", "", failing);
    run("begin", "insert into t values (4, 5, 6)");
    run("savepoint s");
    fails("23514", "", failing);
    run("rollback to s", "alter table t add x int default 8, add y int default 9", "savepoint s");
    fails("23514", "", failing);
    run("rollback to s", "commit");
    gives("1 2 3 8 9;4 5 6 8 9", "select * from t order by id");
    isIntact("t");
  }

  @Test
  void conversionsReadTheRowAsItWas() throws SQLException {
    run("alter table t alter a type int using b, alter b type int using a");
    gives("1 3 2", "select * from t");
    fails("0A000", "twice", "alter table t alter \"a\" type text, alter a type int");
  }

  @Test
  void aReplacedColumnMustPassTheCheckOfItsPredecessor() throws SQLException {
    run("alter table t add check (a > 0)");
    fails("23514", "t_a_check", "alter table t drop a, add a int default 0 check (a > 0)");
  }
}
