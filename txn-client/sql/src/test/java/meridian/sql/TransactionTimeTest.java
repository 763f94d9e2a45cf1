package meridian.sql;

import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The current time is the same throughout a transaction.
class TransactionTimeTest extends Cases {
  @BeforeEach
  void create() throws SQLException {
    run("create table t(id int primary key, seen timestamptz default now())");
    run("insert into t(id) values (1), (2)");
  }

  @Test
  void rowsOfThisTransactionAreNotOlderThanNow() throws SQLException {
    run("begin", "update t set seen = now() where id = 1", "savepoint s");
    fails("23505", "", "insert into t(id) values (1)");
    run("rollback to s", "set time zone 'Asia/Tokyo'", "insert into t(id) values (3)");
    gives("2", "delete from t where seen < current_timestamp returning id");
    run("commit");
    gives("2", "select count(*) from t where seen < now()");
  }

  @Test
  void eachTransactionHasItsOwnTime() throws SQLException {
    c.setAutoCommit(false);
    run("update t set seen = now()");
    gives("2", "select count(*) from t where seen = now()");
    c.commit();
    gives("0", "select count(*) from t where seen = now()");
  }

  @Test
  void aBatchHasOneTime() throws SQLException {
    try (var batch = c.createStatement()) {
      batch.addBatch("update t set seen = now() where id = 1");
      batch.addBatch("update t set seen = now() where id = 2");
      batch.executeBatch();
    }
    gives("1", "select count(distinct seen) from t");
  }

  @Test
  void schemaChangesUseThatTime() throws SQLException {
    run("begin", "alter table t add a timestamp default now(), add b timestamp default now()");
    run("create table u as select now() n");
    gives("2", "select count(*) from t, u where a = b and a = n and n = now()");
  }
}
