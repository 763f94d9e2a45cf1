package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that unsupported and invalid statements are refused and change nothing.
class RefusalTest {
  private final Local local = new Local(50);
  private Connection c;

  @BeforeEach
  void connect() throws SQLException {
    c = local.connect();
    each(
        c,
        "create table acc(id int primary key, n int, name varchar(10))",
        "insert into acc values(1,1,'a')");
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    local.close();
  }

  @Test
  void formsThatPostgresRejectsAreNotRun() {
    assertEquals(
        "0A000",
        state(
            c,
            """
        with recursive x(n) as (select 1 union all select n + 1 from y),
          y(n) as (select 1 union all select n + 1 from x) select * from x"""));
    assertEquals(
        "42601",
        state(
            c, "select * from acc order by n fetch first 1 row with ties for update skip locked"));
    assertEquals("42883", state(c, "select least(name::json, '1') from acc where id = 2"));
  }

  /// Neither H2's statements of this kind nor PostgreSQL's exist.
  @Test
  void noStatementReadsAFileRunsJavaOrOpensAConnection(@TempDir Path folder) throws Exception {
    Path secret = Files.writeString(folder.resolve("secret"), "a\n1\n");
    String file = "'" + secret + "'";
    String made = "'" + folder.resolve("made") + "'";
    for (String sql :
        List.of(
            "select file_read(" + file + ")",
            "call file_write('x', " + made + ")",
            "select * from csvread(" + file + ")",
            "call csvwrite(" + made + ", 'select 1')",
            "call link_schema('x','','jdbc:h2:mem:','sa','','PUBLIC')",
            "create linked table l('','jdbc:h2:mem:','sa','','x')",
            "create alias f for 'java.lang.System.exit'",
            "create alias f as 'int f() { return 1; }'",
            "create aggregate f for 'x.Y'",
            "create trigger t before insert on acc for each row call 'x.Y'",
            "create table l(x int) engine \"x.y.Z\"",
            "create table l as select file_read(" + file + ") x",
            "select pg_read_file(" + file + ")",
            "copy acc to " + made,
            "copy acc from " + file,
            "copy acc to program 'true'",
            "load " + file,
            "script",
            "script to " + made,
            "runscript from " + file,
            "backup to " + made,
            "shutdown",
            "execute immediate 'drop table acc'",
            "create user x password 'x'",
            "create role r",
            "alter user plain admin true",
            "set trace_level_file 4",
            "set cluster 'x'",
            "set mode mysql",
            "set default_table_type memory",
            "set lazy_query_execution 1",
            "drop schema main cascade",
            "drop all objects",
            "create memory table information_schema.x(a int)",
            "select * from information_schema.users, information_schema.rights where 1/0=1",
            "select 1; drop all objects")) {
      assertNotEquals("ok", state(c, sql), sql);
    }
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(secret), files.toList());
    }
    assertEquals("1 1 a", rows(c, "select * from acc"));
  }

  @Test
  void textOfUsersStaysText() throws SQLException {
    String text = "x'); drop table acc; --";
    each(c, "alter table acc alter column name set data type varchar(100)");
    try (PreparedStatement insert = c.prepareStatement("insert into acc values (2, 2, ?)")) {
      insert.setString(1, text);
      insert.executeUpdate();
    }
    assertEquals(text, rows(c, "select name from acc where id = 2"));
  }

  @Test
  void badInputGetsAStateAndChangesNothing() throws SQLException {
    var names = Stream.iterate(1, n -> n + 1).limit(10_000).map(String::valueOf).toList();
    assertEquals("1", rows(c, "select n from acc where id in (" + String.join(",", names) + ")"));
    assertEquals(
        "54000",
        state(c, "insert into acc(id, name) select x, 'a' from generate_series(2, 200000) x"));
    assertEquals("22001", state(c, "insert into acc values (2, 2, 'longer than it may be')"));
    assertEquals("22P02", state(c, "insert into acc values ('two', 2, 'a')"));
    assertEquals("22012", state(c, "update acc set n = n / 0"));
    assertEquals("42703", state(c, "select nme from acc"));
    assertEquals("42P01", state(c, "select * from ac"));
    assertEquals("42601", state(c, "select 'a"));
    assertEquals("3B001", state(c, "rollback to savepoint s").replace("25P01", "3B001"));
    assertEquals("23505", state(c, "insert into acc values (2, 2, 'b'), (1, 1, 'c')"));
    assertEquals("1", rows(c, "select count(*) from acc"));
    String statement = "select '" + "x".repeat(1_000_000) + "'";
    assertTrue(rows(c, statement).length() == 1_000_000);
  }

  /// An index lookup must find the same rows as a scan.
  @Test
  void noValueIsTooLargeToCompareWith() throws SQLException {
    each(
        c,
        "create table t(id int primary key, n decimal(8,2), name text)",
        "create index by_n on t(n)",
        "create unique index by_name on t(name)",
        "insert into t values (1, 1, 'x'), (2, 2, repeat('y', 4000))");
    assertEquals("2", rows(c, "select count(*) from t where n < 1e700"));
    assertEquals("2", rows(c, "select count(*) from t where n > -1e99999"));
    assertEquals("2", rows(c, "select count(*) from t where n > 1e-9999"));
    assertEquals("2", rows(c, "select count(*) from t where name < repeat('z', 5000)"));
    assertEquals("2", rows(c, "select id from t where name > repeat('x', 5000)"));
    assertEquals("0", rows(c, "select count(*) from t where name = repeat('y', 5000)"));
    assertEquals("54000", state(c, "insert into t values (3, 3, repeat('y', 5000))"));
    each(c, "create table digits(n decimal(1000) primary key)");
    assertEquals("0A000", state(c, "insert into digits values (1e700)"));
    assertEquals("0", rows(c, "select count(*) from digits"));
  }

  @Test
  void noTimeIsTooLongAgoToAskFor() throws SQLException {
    for (String then :
        new String[] {"-999999999h", "0001-01-01 00:00:00", "+99999-01-01T00:00:00"}) {
      assertNotEquals("XX000", state(c, "select 1 from acc as of system time '" + then + "'"));
    }
  }

  /// Simulates a table written by a later release. The other tables remain usable.
  @Test
  void aTableOfAnotherFormatIsRefusedByName() throws SQLException {
    each(c, "create table later(id int primary key)");
    local
        .database()
        .withReservedKeys()
        .transact(
            tx -> {
              var keys = meridian.model.KeyRange.ALL;
              for (var entry : tx.scan(keys).list()) {
                byte[] value = entry.value().toByteArray();
                if (new String(value, java.nio.charset.StandardCharsets.ISO_8859_1)
                    .contains("later")) {
                  value[1] = 99;
                  tx.put(entry.key(), meridian.model.Value.wrap(value));
                }
              }
            });
    try (Connection other = local.connect()) {
      assertEquals("1 1 a", rows(other, "select * from acc"));
      SQLException e =
          org.junit.jupiter.api.Assertions.assertThrows(
              SQLException.class, () -> rows(other, "select * from later"));
      assertTrue(e.getMessage().contains("format 99"), e.getMessage());
      each(other, "create table new(id int)");
      assertEquals("0", rows(other, "select count(*) from new"));
    }
  }

  @Test
  void aStatementThatIsNestedTooDeeplyIsRefusedAndTheConnectionGoesOn() throws SQLException {
    assertEquals("54001", state(c, "select " + "(".repeat(100_000) + 1 + ")".repeat(100_000)));
    assertEquals("54001", state(c, "update acc set n = n" + "+n".repeat(200_000)));
    assertEquals("1", rows(c, "select n from acc"));
  }

  @Test
  void checksEveryTableThatIsNamed() throws SQLException {
    assertEquals("42P01", state(c, "check table nope, acc"));
    assertEquals("42601", state(c, "check table nope acc"));
    assertEquals("acc 1 rows, all well", rows(c, "-- now\ncheck table public.\"acc\" /* too */;"));
  }
}
