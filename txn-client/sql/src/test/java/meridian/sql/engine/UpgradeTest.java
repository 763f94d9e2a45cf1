package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.Local;
import meridian.sql.SqlSession;
import meridian.sql.catalog.Catalog;
import meridian.sql.engine.upgrade.UpgradeReport;
import meridian.sql.h2.function.TextFunctions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Creates definitions with the old engine, through JDBC and as a gateway does, and uses them with
/// the new one.
@Tag("slow")
class UpgradeTest {
  private static final String COLUMNS =
      "id int primary key, n int, p numeric(10, 2), d numeric, f double precision, r real, t text, b boolean, day date, at timestamp, m mood";
  private static final String NAMES = "id, n, p, d, f, r, t, b, day, at, m";
  private static final List<String> ROWS =
      List.of(
          "5, 2.50, 100.0, 2.5, 0.1, 'Straße', true, '2026-01-01', '2026-01-01 00:00:07.25', 'sad'",
          "-7, -0.05, 0.00000012, -2.5, 1.5, ' İΟΣ ', false, '2020-02-29', '1999-12-31 23:59:59.999999', 'ok'",
          "0, 0, 0, 1e10, 0, '', null, '2021-01-03', '2021-01-03', 'happy'",
          "1000, 99999.99, 1.50, 1e-5, 1e9, 'a😀-1@b.c', true, null, null, null",
          "null, null, null, null, null, null, null, null, null, null");

  private static Connection connect(Local store, boolean isGateway) throws SQLException {
    Connection old = store.connect();
    if (isGateway) {
      old.unwrap(SqlSession.class).engine().usePostgresDefaults(TextFunctions.class);
    }
    Local.each(old, "create type mood as enum ('sad', 'ok', 'happy')");
    return old;
  }

  private static List<UpgradeReport.Finding> leftovers(Local store) {
    return UpgradeReport.of(store.database().transact(Catalog::read));
  }

  private static String insert(int row, int id) {
    return "insert into t(%s) values (%d, %s)".formatted(NAMES, id, ROWS.get(row));
  }

  /// Each engine writes the same rows. Both must admit the same ones, and CHECK TABLE of the old
  /// engine recomputes the generated column and the index entries of all.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expressionsOfTablesKeepTheirResults(boolean isGateway) throws SQLException {
    var wrong = new ArrayList<String>();
    try (var store = new Local(100);
        Connection old = connect(store, isGateway)) {
      for (String line : DefinitionJudgeTest.lines("former-expressions.txt")) {
        String[] parts = line.split(": ", 2);
        String clause =
            parts[0].equals("check")
                ? "check (" + parts[1] + ")"
                : "g " + parts[0] + " generated always as (" + parts[1] + ") stored";
        Local.each(old, "create table t(" + COLUMNS + ", " + clause + ")");
        var _ = Local.state(old, "create index on t((" + parts[1] + "))");
        try (var session = new Client(store.database())) {
          for (int row = 0; row < ROWS.size(); row++) {
            boolean isAdmitted = Local.state(old, insert(row, row)).equals("ok");
            Outcome outcome = session.outcome(insert(row, 100 + row));
            if (isAdmitted == outcome.isError()) {
              wrong.add(line + " in row " + row + ": " + outcome);
              break;
            }
          }
        }
        Optional.of(Local.problems(old, "t"))
            .filter(text -> !text.isEmpty())
            .ifPresent(text -> wrong.add(line + ": " + text));
        Local.each(old, "drop table t");
      }
    }
    assertEquals("", String.join("\n", wrong));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void viewsDefaultsAndDomainsHavePostgresResults(boolean isGateway) throws SQLException {
    try (var store = new Local(100);
        Connection old = connect(store, isGateway);
        var session = new Client(store.database())) {
      Local.each(
          old,
          "create schema app",
          "create sequence app.ids start with 7",
          "create domain code as varchar(3) default 'abc' check (value <> 'bad')",
          "create table app.d(id bigint default nextval('app.ids'), c code, m mood default 'ok', j jsonb default '{\"a\": []}', u uuid default gen_random_uuid(), at timestamptz default now(), x numeric(8, 2) default 1.5 * 3, s serial, a int[] default '{1,2}', ip inet default '10.0.0.1')",
          "create table t(" + COLUMNS + ")",
          insert(0, 0),
          insert(1, 1),
          insert(2, 2));
      List<String> queries = DefinitionJudgeTest.lines("former-views.sql");
      for (int i = 0; i < queries.size(); i++) {
        Local.each(old, "create view v" + i + " as " + queries.get(i));
      }
      assertEquals(List.of(), leftovers(store));
      assertEquals(
          "7|abc|ok|{\"a\": []}|t|t|4.50|1|{1,2}|10.0.0.1",
          session.rows(
              "insert into app.d default values returning id, c, m, j, u is not null, at = now(), x, s, a, ip"));
      assertEquals("23514", session.state("insert into app.d(c) values ('bad')"));
      for (int i = 0; i < queries.size(); i++) {
        Outcome expected = session.outcome(queries.get(i));
        assertFalse(expected.rows().isEmpty(), queries.get(i));
        assertEquals(
            expected.sorted().rows(),
            session.outcome("select * from v" + i).sorted().rows(),
            queries.get(i));
      }
    }
  }

  @Test
  void whatCannotBeTranslatedIsNamedAndTheRowsStayReadable() throws SQLException {
    try (var store = new Local(100);
        Connection old = connect(store, false);
        var session = new Client(store.database())) {
      Local.each(
          old,
          "create table t(id int primary key, j jsonb, constraint differs check (j <> '{\"a\":1,\"b\":2}'))",
          "create unique index by_key on t((j ->> 'k'))",
          "insert into t values (1, '{\"k\": \"x\"}')",
          "create view odd as select ora_hash(id) h from t");
      assertEquals(
          List.of("constraint differs of t", "index by_key", "view odd"),
          leftovers(store).stream().map(UpgradeReport.Finding::object).toList());
      assertEquals("1", session.rows("select id from t where j ->> 'k' = 'x'"));
      Outcome view = session.outcome("select * from odd");
      assertTrue(view.isRefusal() && view.message().contains("view odd"), view::toString);
      assertEquals("0A000", session.state("insert into t values (2, '{}')"));

      leftovers(store).subList(0, 2).forEach(one -> session.each(one.remedy().split("; ", -1)[0]));
      session.each(
          "create or replace view odd as select id h from t", "insert into t values (2, '{}')");
      assertEquals("23514", session.state("insert into t values (3, '{\"b\":2,\"a\":1}')"));
      assertEquals("23505", session.state("insert into t values (3, '{\"k\": \"x\"}')"));
      assertEquals(List.of(), leftovers(store));
    }
  }
}
