package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import meridian.sql.Local;
import meridian.sql.postgres.Postgres;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGResultSetMetaData;

/// Compares the tables and columns that JDBC names for the columns of a result with PostgreSQL's.
@Tag("slow")
class OriginJudgeTest {
  private static final String[] SCHEMA = {
    "create table a (id serial primary key, v int not null, s varchar(5))",
    "create table b (id bigint, v int)",
    "create view w (n, twice) as select id, 2 * v from a"
  };

  private static final List<String> STATEMENTS =
      List.of(
          "select *, v + 1, v::int, s::text from a x order by 2",
          "select * from a join b using (v) left join w on true",
          "select * from a full join b using (v)",
          "select * from a join b using (id)",
          "select q.y, max(q.s), (select id from b) from (select s, v as y from a) q group by y",
          "with c (k) as (select id, s from a) select distinct * from c",
          "select id from a union all select v from a",
          "with recursive r as (select v from a union select v from r) table r",
          "select relname, viewname from pg_class, pg_views limit 0",
          "update a set v = 1 from b returning a.id, b.v, -a.v",
          "delete from w returning *",
          "with c as (insert into a (v) values (1) returning s) table c");

  @Test
  void aColumnKnowsItsTableUnlessItIsComputed() throws IOException, SQLException {
    Optional<Path> programs = Postgres.programs();
    Assumptions.assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
    try (var server = new Postgres(programs.get());
        var store = new Local(100);
        Connection theirs = server.connect();
        Connection ours = store.connect()) {
      assertEquals(origins(theirs), origins(ours));
    }
  }

  private static String origins(Connection connection) throws SQLException {
    Local.each(connection, SCHEMA);
    var lines = new StringBuilder();
    for (String sql : STATEMENTS) {
      try (var statement = connection.createStatement()) {
        ResultSetMetaData columns = statement.executeQuery(sql).getMetaData();
        lines.append('\n').append(sql).append(':');
        for (int i = 1; i <= columns.getColumnCount(); i++) {
          lines.append(
              " %s.%s"
                  .formatted(
                      columns.getTableName(i),
                      ((PGResultSetMetaData) columns).getBaseColumnName(i)));
          lines.append(columns.isAutoIncrement(i) ? "+" : "");
          lines.append(
              columns.isNullable(i) == ResultSetMetaData.columnNoNulls && !sql.contains("pg_")
                  ? "!"
                  : "");
        }
      }
    }
    return lines.toString();
  }
}
