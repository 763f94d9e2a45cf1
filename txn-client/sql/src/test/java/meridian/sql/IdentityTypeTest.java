package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.SQLException;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdentityTypeTest {
  @ParameterizedTest
  @CsvSource({
    "smallserial, bigint, 5000",
    "smallserial, int, 2",
    "bigserial, int, 5000",
    "bigserial, int, 2",
    "smallserial, 'numeric(12, 0)', 5000"
  })
  void aColumnKeepsItsCounterWhenItsTypeChanges(String from, String to, int stepRows)
      throws SQLException {
    try (var local = new Local(50);
        Connection a = local.connect();
        Connection b = local.connect();
        Connection idle = local.connect()) {
      a.unwrap(Session.class).steps().setRows(stepRows);
      String insert = "insert into t(n) select x from generate_series(1, 20) x";
      each(a, "create table t(id %s unique, n int)".formatted(from), insert);
      each(b, insert);
      each(a, "alter table t alter column id type " + to, insert);
      each(b, insert);
      each(idle, "alter table t alter column id type bigint", insert);
      each(b, insert);
      assertEquals("120", rows(a, "select count(distinct id) from t"));

      each(a, "alter sequence t_id_seq as bigint restart with 3000000000", insert);
      assertEquals("3000000019", rows(a, "select max(id) from t"));
    }
  }
}
