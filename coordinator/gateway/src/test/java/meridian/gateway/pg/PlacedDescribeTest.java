package meridian.gateway.pg;

import static meridian.sql.Local.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.gateway.access.CallerConnectionPool;
import meridian.model.Key;
import meridian.sql.Local;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A client of the extended protocol needs only its home to use the tables there.
@Tag("slow")
class PlacedDescribeTest {
  private static final String JOIN = "select * from orders join products using (id) where id = ?";

  private final Local local = new Local(1_000);

  /// Describes a statement, runs it, and returns the number of described columns.
  private static int describeAndRun(Connection c, String sql) throws SQLException {
    try (PreparedStatement statement = c.prepareStatement(sql)) {
      var columns = statement.getMetaData();
      statement.setInt(1, 1);
      statement.execute();
      return columns == null ? 0 : columns.getColumnCount();
    }
  }

  private static void shop(Connection c) throws SQLException {
    c.setAutoCommit(false);
    describeAndRun(c, "insert into orders values (?)");
    assertEquals(2, describeAndRun(c, JOIN));
    describeAndRun(c, "select * from recent where id = ?");
    describeAndRun(c, "select 1 + ?");
    c.setAutoCommit(true);
    describeAndRun(c, "delete from orders where id = ?");
  }

  @Test
  void aDescribeReadsOnlyItsTablespacesAndSeesTheirChanges() throws Exception {
    try (var gateway = new TestGateway(new CallerConnectionPool((_, _) -> local.database()));
        Connection c = gateway.connect();
        Connection other = gateway.connect()) {
      each(
          c,
          "create tablespace us with (regions = 'oregon')",
          "create table products(id int primary key, name text) with (replicated)",
          "create table orders(id int primary key references products) tablespace us",
          "create view recent as select id from orders",
          "insert into products values (1, 'tea')");
      shop(c);
      var read = new CopyOnWriteArrayList<Key>();
      local
          .transport()
          .lose(
              0,
              request -> {
                if (request instanceof ClientMessage.Read ranges) {
                  ranges.ranges().forEach(range -> read.add(range.keys().start()));
                }
                return false;
              },
              _ -> false);
      shop(c);
      assertTrue(read.size() > 3);
      assertEquals(
          List.of(),
          read.stream()
              .filter(key -> SqlKeyLayout.tablespaceOf(key) == Placement.DEFAULT_TABLESPACE)
              .toList());

      each(other, "alter table products add column price int");
      assertEquals(3, describeAndRun(c, JOIN));
      each(other, "create or replace view recent as select id, 1 as one from orders");
      assertEquals(2, describeAndRun(c, "select * from recent where id = ?"));
    }
  }
}
