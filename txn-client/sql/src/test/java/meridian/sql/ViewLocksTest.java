package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// This store grants every lock, so only the commit enforces those on a view (rule L17).
@Tag("slow")
class ViewLocksTest {
  @Test
  void onlyTheSelectedRowsConflict() throws SQLException {
    try (var local = new Local(1_000);
        Connection holder = local.connect();
        Connection other = local.connect()) {
      each(
          other,
          "create table job(id int primary key, rank int)",
          "insert into job select x, x from generate_series(1, 1200) x",
          "create view jobs as select rank, id from job",
          "set meridian.read_committed = on");
      each(holder, "set meridian.read_committed = on", "set meridian.replay = off");
      String hold = "select id from job where id = 1200 for update";
      each(holder, "begin", hold);
      each(other, "begin", "select id from jobs order by rank limit 1 for update", "commit");
      assertEquals("ok", state(holder, "commit"));
      each(holder, "begin", hold);
      each(other, "begin", "select id from jobs order by rank desc limit 1 for update", "commit");
      assertEquals("40001", state(holder, "commit"));
    }
  }
}
