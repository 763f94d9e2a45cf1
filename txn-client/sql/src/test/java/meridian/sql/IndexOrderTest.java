package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An index never changes the result of ORDER BY.
class IndexOrderTest {
  private static final List<String> ORDERS =
      List.of("", "desc", "nulls first", "nulls last", "desc nulls first", "desc nulls last");

  @Test
  void everyDeclaredOrderGivesTheRowsOfATableWithoutTheIndex() throws SQLException {
    try (var local = new Local(3);
        Connection c = local.connect()) {
      each(
          c,
          "create table plain(a int, b int)",
          "create table t(a int, b int)",
          "insert into plain values (1, 2), (null, 1), (2, null), (1, null), (null, null), (2, 1)",
          "insert into t select * from plain");
      for (String declared : ORDERS) {
        each(c, "create index i on t(a %1$s, b %1$s)".formatted(declared));
        try (Connection later = local.connect()) {
          for (String first : ORDERS) {
            for (String second : List.of(first, "nulls last")) {
              String order = " order by a %s, b %s limit 4".formatted(first, second);
              String expected = rows(c, "select a, b from plain" + order);
              assertEquals(expected, rows(c, "select a, b from t" + order), declared + order);
              assertEquals(expected, rows(later, "select a, b from t" + order), declared + order);
            }
          }
        }
        each(c, "drop index i");
      }
    }
  }
}
