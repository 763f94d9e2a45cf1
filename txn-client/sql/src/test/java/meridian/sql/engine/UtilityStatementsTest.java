package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.Local;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Settings, CHECK TABLE, and the other statements that a session runs itself.
class UtilityStatementsTest {
  private final Local local = new Local(50);
  private final Client client = new Client(local.database());

  @AfterEach
  void close() {
    client.close();
    local.close();
  }

  @Test
  void resetReturnsToTheValuesOfTheConnection() {
    client.session.configure(
        Map.of("statement_timeout", "1min"),
        Map.of("TimeZone", "asia/tokyo", "options", "-c app.tenant=a\\ b --lock-timeout=2000"));
    String shown =
        "select current_setting('statement_timeout') || ' ' || current_setting('timezone')"
            + " || ' ' || current_setting('app.tenant') || ' ' || current_setting('lock_timeout')";
    for (String reset : List.of("reset all", "discard all")) {
      client.each("set statement_timeout = 0", "set time zone utc", "set app.tenant = c");
      assertEquals("0 UTC c 2s", client.rows(shown));
      client.each(reset);
      assertEquals("1min Asia/Tokyo a b 2s", client.rows(shown));
    }
    assertEquals("Asia/Tokyo", client.session.reportedSettings().get("TimeZone"));
  }

  @Test
  void anOffsetAsTheZoneCountsEastward() {
    Map.of(
            "-7",
            "<-07>+07",
            "5.5",
            "<+05:30>-05:30",
            "interval '-08:00' hour to minute",
            "<-08>+08")
        .forEach(
            (written, shown) -> {
              client.each("set time zone " + written);
              assertEquals(shown, client.rows("show time zone"));
            });
    client.each("set time zone -7");
    assertEquals("2023-12-31 17:00:00-07", client.rows("select '2024-01-01 00:00Z'::timestamptz"));
  }

  @Test
  void aWrongSettingHasPostgresCodeUnlessPostgresWouldAcceptIt() {
    Map.of(
            "set nonsense = 1", "42704",
            "show app.unset", "42704",
            "set meridian.nonsense = 1", "42704",
            "set random_page_cost = 1", "0A000",
            "set server_version = 16", "55P02",
            "set meridian.replay = some", "22023",
            "set meridian.home = nowhere", "42704",
            "set role other", "0A000",
            "set session authorization other", "0A000",
            "set work_mem 5", "42601")
        .forEach((sql, state) -> assertEquals(state, client.state(sql), sql));
    client.each("set role test", "set role none", "set session authorization default");
  }

  @Test
  void customSettingsAreBounded() {
    assertEquals("54000", client.state("select set_config('a.b', repeat('x', 70000), false)"));
    String many = "select set_config('a.%s' || n, '', false) from generate_series(1, 200) n";
    client.each(many.formatted("b"));
    assertEquals("54000", client.state(many.formatted("c")));
    client.each("reset all", many.formatted("c"));
  }

  @Test
  void theErrorForAStatementOfH2NamesItsReplacement() {
    Map.of(
            "show tables", "information_schema.tables",
            "show columns from t", "information_schema.columns",
            "script", "pg_dump",
            "call 1 + 1", "SELECT",
            "set schema public", "search_path",
            "set autocommit off", "BEGIN",
            "set @a = 1", "set_config",
            "merge into t key (id) values (1)", "ON CONFLICT")
        .forEach(
            (sql, remedy) -> {
              String said =
                  assertThrows(SqlError.class, () -> client.session.execute(sql)).getMessage();
              assertTrue(said.contains(remedy), sql + ": " + said);
            });
  }

  @Test
  void aNoteBelongsToItsTransaction() {
    client.each("select meridian_set_note('n', 'kept')", "begin");
    client.each("select meridian_set_note('n', null)");
    assertEquals("t", client.rows("select meridian_note('n') is null"));
    client.each("rollback");
    assertEquals("kept", client.rows("select meridian_note('n')"));
  }

  @Test
  void maintenanceChecksItsTablesAndItsTransaction() {
    client.each("create table t(id int)", "vacuum", "vacuum full t", "vacuum analyze t");
    assertEquals("42P01", client.state("vacuum u"));
    assertEquals("25P01", client.state("lock t in access share mode"));
    for (String sql : List.of("vacuum", "create database d", "grant all on t to ada")) {
      client.each("begin");
      assertEquals("25001", client.state(sql), sql);
      client.each("rollback");
    }
    client.each("set default_transaction_read_only = on");
    for (String sql : List.of("notify c", "create database d", "grant all on t to ada")) {
      assertEquals("25006", client.state(sql), sql);
    }
  }

  @Test
  void checkTableFindsEachKindOfDamagedRow() {
    client.each(
        "create type mood as enum ('ok')",
        "create table p(a int, b text, unique (b, a))",
        "insert into p values (1, 'x')",
        "create table t(id int primary key, n int not null, g int generated always as (n + 1) stored,"
            + " a bigint, b text, m mood, foreign key (a, b) references p(a, b))",
        "create index by_twice on t((n * 2)) where n > 0",
        "insert into t(id, n, a, b) values (1, 0, 1, 'x'), (2, 5, null, 'y')");
    assertTrue(client.rows("check table t, p").matches("t.2 rows, all well;p.1 rows, all well"));

    damage("lies under the key of another", start(7).integer(0).integer(1));
    damage("row 1 has NULL", start(1));
    damage("expression no longer gives", start(1).integer(0).integer(9));
    damage("row 1 has no entry", start(1).integer(3).integer(4));
    damage("row 1 has no parent", start(1).integer(0).integer(1).integer(2).text("x"));
    damage(
        "does not allow", start(1).integer(0).integer(1).nullValue().nullValue().text("unheard"));
  }

  private static TupleWriter start(int id) {
    return new TupleWriter().integer(id);
  }

  /// Overwrites the first row of `t`, and expects a finding.
  private void damage(String finding, TupleWriter row) {
    Catalog catalog = local.database().reading(ReadOptions.STRICT, Catalog::read);
    byte[] table = SqlKeyLayout.table(catalog.named("t").orElseThrow().number());
    Key key = Key.wrap(new TupleWriter().raw(table).integer(1).integer(1).toBytes());
    local.database().withReservedKeys().put(key, Value.wrap(row.toBytes()));
    String found = client.rows("check table t");
    assertTrue(found.contains(finding), found);
  }
}
