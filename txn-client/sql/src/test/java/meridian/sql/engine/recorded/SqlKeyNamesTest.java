package meridian.sql.engine.recorded;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.jdbc.MeridianDriver;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.Local;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleReader;
import meridian.sql.engine.time.IntervalType;
import meridian.sql.engine.time.TimeType;
import meridian.sql.engine.time.TimestampType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.NumericType;
import meridian.sql.engine.types.Type;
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
              "orders@wide(city='O''s $1', total=-1.50, due=2026-01-02, seen=1969-01-02 03:04:05.5+00, paid=NULL, id=300)"),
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

  @Test
  void everyShownValueLeadsBackToItsBytes() {
    Map<Type<?>, List<String>> shown =
        Map.of(
            NumericType.NUMERIC,
            List.of("0", "-12.5", "0.003", "1200", "NaN", "-Infinity"),
            TimestampType.TIMESTAMPTZ,
            List.of("infinity", "0044-03-15 12:00:00+00 BC"),
            TimeType.TIME,
            List.of("24:00:00"),
            IntegerType.INT4.array(),
            List.of("'{1,NULL}'"));
    shown.forEach(
        (type, texts) -> {
          var part = new KeyPart("c", type.erased(), Type.NO_MODIFIER);
          texts.forEach(text -> assertEquals(text, part.read(new TupleReader(part.encode(text)))));
        });
    // The key of an interval does not tell a month from 30 days.
    var span = new KeyPart("c", IntervalType.INTERVAL.erased(), Type.NO_MODIFIER);
    byte[] month = span.encode("'1 mon'");
    assertArrayEquals(month, span.encode(span.read(new TupleReader(month))));
  }
}
