package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import meridian.client.fake.FakeStore;
import org.junit.jupiter.api.Test;

/// Tests queries that accept stale reads.
class ReadsTest {
  @Test
  void queriesReadAsTheirConnectionIsSet() throws SQLException {
    var store = new FakeStore(3, "sql");
    try (var writer = new Local(store);
        var local = new Local(store);
        Connection a = writer.connect();
        Connection b = local.connect()) {
      each(a, "create table t(id int primary key)", "insert into t values (1)");
      assertEquals("strict", rows(b, "show reads"));
      assertEquals("1", rows(b, "select count(*) from t"), "b knows the table");
      each(b, "set reads nearest");
      local.transport().lag(1);
      each(a, "insert into t values (2)");
      assertEquals("1", rows(b, "select count(*) from t"));
      each(b, "set reads strict");
      assertEquals("2", rows(b, "select count(*) from t"));

      each(b, "set reads max-staleness 10s");
      assertEquals("42P01", state(b, "select id from t"), "the table is younger");
      local.awaitAge(writer, 10);
      local.resetRequests();
      each(b, "set reads max-staleness 10ms", "select a.id from t a join t b on a.id = b.id + 1");
      assertTrue(local.requests().endsWith(" 0 commit"), local.requests());
      String plan = rows(b, "explain select id from t");
      assertTrue(plan.endsWith("max-staleness 10ms"), plan);
      for (String wrong : new String[] {"", " soon", " stale", " stale 5", " nearest 5s"}) {
        assertEquals("42601", state(b, "set reads" + wrong), wrong);
      }
    }
  }
}
