package meridian.sql.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.jdbc.MeridianDriver;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.Local;
import org.junit.jupiter.api.Test;

class SqlKeyNamesTest {
  @Test
  void keysReadAsTheirTablesAndValues() throws SQLException {
    try (Database db = new Local(1_000).database();
        var connection = MeridianDriver.connect(db);
        var sql = connection.createStatement()) {
      sql.execute(
          "create table orders(id int primary key, city text, total decimal(8,2), due date, seen timestamptz, paid boolean)");
      sql.execute("create index wide on orders(city, total, due, seen, paid)");
      sql.execute(
          "insert into orders values (300, 'O''s $1', -1.5, '2026-01-02', '1969-01-02 03:04:05.5+00', null)");
      var names = new SqlKeyNames(db.read(ReadOptions.STRICT, Catalog::read));
      List<Key> keys = db.scan(KeyRange.ALL).stream().map(row -> row.key()).toList();
      assertEquals(
          List.of(
              "SQL schema version",
              "definition of orders",
              "schema version of orders",
              "orders(id=300)",
              "orders@wide(city='O''s $1', total=-1.50, due=2026-01-02, seen=1969-01-02T03:04:05.500Z, paid=NULL, id=300)"),
          keys.stream().map(key -> names.rewrite(key.toString())).toList());
      assertEquals(
          "orders(id=256...) <= key < 0x73716c1563",
          names.rewrite("0x73716c150115011601 <= key < 0x73716c1563"));
      assertEquals("row locks of orders", names.rewrite(SqlKeyLayout.lockMarks(1).toString()));
      assertEquals("row locks of orders", names.rewrite("0x73716c15011500fedcba9876543210"));
      assertEquals("list of SQL databases", names.rewrite("0x73716c14ff140200"));
      assertEquals("index of the SQL schema", names.rewrite("0x73716c14ff00"));
      for (int length = 7; length < keys.getLast().size(); length++) {
        assertTrue(
            names
                .of(Key.wrap(Arrays.copyOf(keys.getLast().unsafeBytes(), length)))
                .orElseThrow()
                .startsWith("orders@wide("));
      }
    }
  }
}
