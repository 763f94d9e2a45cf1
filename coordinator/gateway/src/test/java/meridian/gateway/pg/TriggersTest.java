package meridian.gateway.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.StringJoiner;
import meridian.gateway.access.CallerConnectionPool;
import meridian.sql.Local;
import meridian.sql.engine.Client;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// Checks what PostgreSQL cannot show about functions and triggers: reruns, concurrent schema
/// changes, limits, refusals and the stored format.
@Tag("slow")
class TriggersTest {
  private final Local store = new Local(1_000);
  private final TestGateway gateway =
      new TestGateway(new CallerConnectionPool((_, _) -> store.database()));
  private final Connection client = gateway.connect();
  private final Connection driver = store.connect();

  TriggersTest() throws Exception {
    Local.each(
        driver,
        "set meridian.replay = off",
        "create table item(id int primary key, n int)",
        "create table log(id serial primary key, note text)",
        "create table total(n int primary key, firings int)",
        "insert into total values (0, 0)",
        function("note", "insert into log(note) values (tg_op || new.id); return null;"),
        function(
            "tally",
            "update total set firings = firings + 1; raise notice 'fired'; return coalesce(new, old);"));
  }

  private static String function(String name, String body) {
    return "create or replace function %s() returns trigger language plpgsql as $$ begin %s end $$"
        .formatted(name, body);
  }

  private static String trigger(String when, String function) {
    return "create trigger %1$s %2$s on item for each row execute function %1$s()"
        .formatted(function, when);
  }

  @AfterEach
  void close() throws Exception {
    client.close();
    driver.close();
    gateway.close();
  }

  private String firings() throws SQLException {
    return Local.rows(driver, "select firings from total");
  }

  @Test
  void aBeforeTriggerCostsNoRoundForEachRow() throws Exception {
    Local.each(
        client,
        "insert into item select g, g from generate_series(1, 5000) g",
        "alter table item add unique (n)",
        function("pass", "return new;"),
        trigger("before update", "pass"));
    try (var session = new Client(store.database())) {
      session.each("update item set n = n - 1");
      assertEquals(1, session.cost().runs());
      assertTrue(session.cost().rounds() <= 10, session.cost().rounds() + " rounds");
    }
  }

  @Test
  void anUpdateWithAJoinScansEachTableOnce() throws Exception {
    Local.each(
        client,
        "insert into item select g, -g from generate_series(1, 300) g",
        "create table source as select id from item",
        trigger("before update", "tally"));
    try (var session = new Client(store.database())) {
      session.each("update item set n = s.id from source s where s.id = -item.n");
      assertTrue(session.cost().rowsScanned() < 1_000, session.cost().rowsScanned() + " rows");
    }

    assertEquals("300", Local.rows(client, "select count(*) from item where n = id"));
    assertEquals("300", firings());
  }

  @Test
  void aStatementThatRunsAgainFiresOnce() throws Exception {
    Local.each(driver, "insert into item values (1, 0), (2, 0)");
    Local.each(driver, trigger("after update", "note"), trigger("before update", "tally"));
    try (Statement statement = client.createStatement()) {
      // The session does not know the triggers before its first run.
      statement.execute(
          "insert into item values (1, 1), (2, 1) on conflict (id) do update set n = 1");
      assertEquals(null, statement.getWarnings().getNextWarning().getNextWarning());
    }
    assertEquals("2", firings());
    assertEquals("1 UPDATE1;2 UPDATE2", Local.rows(driver, "select * from log"));
  }

  @Test
  void aReplayedTransactionFiresOnce() throws Exception {
    Local.each(driver, trigger("after insert", "tally"));
    client.setAutoCommit(false);
    Local.each(
        client, "do $$ begin insert into item values (1, 0); exception when others then end $$");
    Local.each(driver, "update total set firings = firings + 10");
    client.commit();
    assertEquals(null, client.getWarnings());
    assertEquals("11", firings());
  }

  @Test
  void aWriterCannotMissANewTriggerOrFunction() throws Exception {
    List<String> changes =
        List.of(
            trigger("before insert", "tally"),
            function("tally", "update total set firings = firings + 100; return new;"));
    int id = 0;
    for (String change : changes) {
      driver.setAutoCommit(false);
      Local.each(driver, "insert into item values (-1, 0)");
      Local.each(client, change);
      assertEquals("40001", assertThrows(SQLException.class, driver::commit).getSQLState());
      driver.setAutoCommit(true);
      Local.each(driver, "insert into item values (" + id++ + ", 0)");
    }
    assertEquals("101", firings());
  }

  @Test
  void aSessionThatKnowsLittleOfALargeSchemaFiresTriggers() throws Exception {
    for (int i = 0; i < 130; i++) {
      Local.each(driver, "create sequence s" + i);
    }
    Local.each(
        driver,
        "create function logged() returns bigint language sql as 'select count(*) from log'");
    try (Connection writer = store.connect();
        Connection reader = store.connect()) {
      Local.each(writer, "insert into item values (1, 0)");
      Local.each(driver, trigger("after insert", "note"));
      Local.each(writer, "insert into item values (2, 0)");
      assertEquals("1", Local.rows(reader, "select logged()"));
    }
  }

  @Test
  void copyIsOneStatement() throws Exception {
    Local.each(
        driver,
        function("odd", "return case when new.id % 2 = 1 then new end;"),
        function("note", "insert into log(note) select count(*) from item; return null;"),
        trigger("before insert", "odd"),
        trigger("after insert", "note"));
    assertEquals(
        2,
        client
            .unwrap(PGConnection.class)
            .getCopyAPI()
            .copyIn("copy item(id) from stdin", new StringReader("1\n2\n3\n")));
    assertEquals("2;2", Local.rows(driver, "select note from log"));
  }

  @Test
  void aTriggerThatMovesItsRowFiresOnceForEach() throws Exception {
    Local.each(
        driver,
        "insert into item select i, 0 from generate_series(1, 40) g(i)",
        trigger("before update", "tally"));
    Local.each(driver, "update item set n = n + 1");
    assertEquals("40", firings());
    Local.each(driver, function("tally", "new.id := new.id + 100; return new;"));
    Local.each(driver, "update item set n = n + 1");
    assertEquals("101 140 2", Local.rows(driver, "select min(id), max(id), max(n) from item"));
    assertEquals("", Local.problems(driver, "item"));
  }

  @Test
  void aTriggerCannotBreakAForeignKey() throws Exception {
    Local.each(
        driver,
        "alter table item add foreign key (n) references total on update cascade on delete cascade",
        "insert into item values (1, 0)",
        function("astray", "new.n := 7; return case when tg_op = 'UPDATE' then new end;"),
        trigger("before update or delete", "astray"));
    assertEquals("23503", Local.state(client, "update total set n = 1"));
    assertEquals("0A000", Local.state(client, "delete from total"));
    Local.each(driver, function("astray", "new.n := old.n; return new;"));
    assertEquals("0A000", Local.state(client, "update total set n = 1"));
    assertEquals("", Local.problems(driver, "item"));
  }

  @Test
  void aLoopCanBeCancelled() throws Exception {
    String loop = "loop begin null; exception when others then null; end; end loop;";
    Local.each(driver, function("spin", loop), trigger("after insert", "spin"));
    String insert = "insert into item values (1, 1)";
    for (Connection connection : List.of(client, driver)) {
      for (String sql : List.of("do $$ begin " + loop + " end $$", insert)) {
        try (Statement statement = connection.createStatement()) {
          statement.setQueryTimeout(1);
          assertEquals(
              "57014",
              assertThrows(SQLException.class, () -> statement.execute(sql)).getSQLState());
        }
      }
    }
    assertEquals("0", Local.rows(client, "select count(*) from item"));
  }

  @Test
  void whatIsOutsideTheSubsetIsRefusedByName() throws Exception {
    String f = "create function f";
    String plain = "() returns int language plpgsql ";
    var unnamed = new StringJoiner("\n");
    for (List<String> refused :
        List.of(
            List.of(f + "() returns record language sql as 'select 1'", "record"),
            List.of(f + "(a anyrange) returns int language sql as 'select 1'", "anyrange"),
            List.of(f + "(a item.id%type) returns int language sql as 'select 1'", "%TYPE"),
            List.of(f + "() returns int language plpython3u as 'return 1'", "plpython3u"),
            List.of(f + plain + "as 'declare c cursor for select 1; begin end'", "cursor"),
            List.of(f + plain + "as 'begin commit; end'", "COMMIT"),
            List.of(f + plain + "as $$ begin perform to_tsvector('a'); end $$", "to_tsvector"),
            List.of(f + plain + "set search_path from current as 'begin end'", "FROM CURRENT"),
            List.of(f + "() returns int return 1", "RETURN"),
            List.of(trigger("after truncate", "note"), "TRUNCATE"),
            List.of(trigger("instead of insert", "note"), "INSTEAD OF"),
            List.of("create constraint trigger t after insert on item", "CONSTRAINT TRIGGER"),
            List.of("create trigger t after insert on item referencing new table n", "REFERENCING"),
            List.of(
                "do 'begin create rule r as on insert to item do nothing; exception when others then end'",
                "CREATE RULE"))) {
      try {
        Local.each(client, "begin", refused.getFirst(), "select f()");
        unnamed.add(refused.getFirst() + ": accepted");
      } catch (SQLException error) {
        String message = error.getCause().getMessage();
        if (!error.getSQLState().equals("0A000") || !message.contains(refused.getLast())) {
          unnamed.add(refused.getFirst() + ": " + error.getSQLState() + " " + message);
        }
      }
      Local.each(client, "rollback");
    }
    assertEquals("", unnamed.toString());
  }

  @Test
  void aBodyWithABackslashNeedsStandardStrings() throws Exception {
    String block = "do $$ begin insert into log(note) values ('a\\b'); end $$";
    Local.each(client, block, "set standard_conforming_strings = off");
    assertEquals("0A000", Local.state(client, block));
    assertEquals("1", Local.rows(driver, "select count(*) from log"));
  }
}
