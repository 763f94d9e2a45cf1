package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that metadata queries describe the application's objects, as in PostgreSQL.
class IntrospectionTest extends Cases {
  @Test
  void systemTablesAreNotTakenForThoseOfTheApplication() throws SQLException {
    String tables = "select table_schema from information_schema.tables where ";
    for (String name : List.of("users", "roles", "settings", "sessions", "locks")) {
      gives("", tables + "table_name = ?", name);
      gives("", tables + "lower(table_name) = ?", name);
    }
    run("create table users(id int primary key)");
    gives("public", tables + "table_name = 'users'");
    gives("id", "select column_name from information_schema.columns where table_name = 'users'");
    gives("users", "select tablename from pg_indexes where schemaname = 'public'");
  }

  @Test
  void anUnnamedIndexHasPostgresName() throws SQLException {
    run("create table t(a int, b int)", "create unique index on t(a, b)");
    gives("t_a_b_idx", "select indexname from pg_indexes where tablename = 't'");
    run("drop index if exists t_a_b_idx", "insert into t values (1, 1), (1, 1)");
  }

  @Test
  void anotherConnectionSeesTheColumnsOfKeys() throws SQLException {
    run("create table t(a int primary key, b int unique, c int references t)");
    String query =
        "select column_name from information_schema.key_column_usage where table_name = 't' order by 1";
    try (Connection other = local.connect()) {
      assertEquals("a;b;c", Local.rows(other, query));
      Local.each(other, "alter table t rename column c to d");
      gives("a;b;d", query);
    }
  }

  @Test
  void functionsGiveNoPlaceholders() throws SQLException {
    run("create table t(id int primary key)", "comment on table t is 'notes'");
    gives("Asia/Tokyo", "select set_config('timezone', 'Asia/Tokyo', false)");
    gives("Asia/Tokyo", "show timezone");
    gives("notes", "select obj_description('t'::regclass)");
  }
}
