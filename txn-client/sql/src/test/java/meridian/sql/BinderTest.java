package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.ViewDefinition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests what the comparisons with PostgreSQL cannot: errors, limits, parameters and stored
/// definitions.
class BinderTest extends Cases {
  @BeforeEach
  void createTable() throws SQLException {
    run(
        "create table t(id int primary key, s text)",
        "create index on t(s)",
        "insert into t values (1, 'a'), (2, 'b')");
  }

  @Test
  void errorsPointToTheUsersText() {
    fails(
        "42S22",
        "\"x.missing\" not found (line 2, column 19)",
        "select 1 from t x\nwhere '😀' = s and x.missing");
    fails("42001", "near \")\": expected an expression (line 1, column 12)", "select (1 +) from t");
    fails("42883", "[text, int4]: add a cast (line 1, column 10)", "select s & id from t");
    fails("22012", "select 1 / (id - 1) from t", "select 1 / (id - 1) from t");
  }

  @Test
  void missingFeaturesAreNamed() {
    Map.of(
            "create event trigger g on sql_drop execute function f()",
            "CREATE EVENT TRIGGER",
            "create or replace procedure f() as $$ select 1; $$ language sql",
            "CREATE PROCEDURE",
            "do $$ $$ language plperl",
            "the language plperl",
            "create table p(a int) partition by range (a)",
            "PARTITION BY",
            "create table p(a tsvector)",
            "full-text search",
            "select to_tsvector(s) from t",
            "full-text search",
            "select s <-> s from t",
            "<->",
            "create view v as select k from t, lateral (select id k) x",
            "LATERAL",
            "alter table t add check (format('%s', s) <> '')",
            "format")
        .forEach((sql, name) -> fails("0A000", name, sql));
  }

  @Test
  void theLimitsAreNamed() {
    fails("54001", "500 levels", "select " + "(".repeat(501) + "1" + ")".repeat(501));
    fails("54001", "5000 operators", "select 1" + " + 1".repeat(5_001));
    fails(
        "54001",
        "4096 grouping sets",
        "select 1 from t group by cube(id" + ", id".repeat(12) + ")");
  }

  @Test
  void operatorsSeeEachExecutionsParametersAndRows() throws SQLException {
    try (PreparedStatement query =
        c.prepareStatement(
            "with recursive r(n) as (select 1 union select n + 1 from r where n < ?) select sum(k) from r, lateral (select id * ? k from t where id = n) x")) {
      for (int bound = 2; bound <= 4; bound++) {
        query.setInt(1, bound);
        query.setInt(2, 2);
        assertEquals(List.of("" + bound * (bound + 1)), Local.rows(query.executeQuery()));
        run("insert into t(id) values (" + (bound + 1) + ")");
      }
      query.setObject(2, new BigDecimal("0.25"));
      assertEquals(List.of("2.50"), Local.rows(query.executeQuery()));
    }
    gives("1", "select id from t where jsonb_build_array(s) ?? ?", "a");
  }

  @Test
  void changesWithinWithAreOneAtomicStatement() throws SQLException {
    fails("0A000", "only once", "with w as (update t set s = 'x') update t set s = 'y'");
    run("begin read only");
    fails("25006", "READ ONLY", "with w as (delete from t) select 1");
    run("rollback");
    gives("a;b", "with w as (update t set s = s || s) select s from t where s >= 'a' order by s");
    gives(
        "2 changed", "with w as (delete from t returning *) insert into t select id + 2, s from w");
    gives("3 aa;4 bb", "select * from t order by id");
    isIntact("t");
  }

  @Test
  void theStoredTextOfAViewCanBeLoadedAgain() throws SQLException {
    run(
        "create view v as with recursive r(n) as (select 1 union all select n + 1 from r where n < 3) select n, format('<%s>', s) f, to_jsonb(t) j from r full join t on id = n");
    run(
        "create view w as "
            + ((ViewDefinition) c.unwrap(SqlSession.class).catalog().named("v").orElseThrow())
                .query());
    try (Connection later = local.connect()) {
      for (String view : List.of("v", "w")) {
        assertEquals(
            "2 <b> {\"id\":2,\"s\":\"b\"};3 <> null",
            Local.rows(later, "select * from " + view + " where n > 1 order by n"));
      }
    }
  }

  /// Edits the stored definitions, as if another release had written them.
  private void replaceInDefinitions(String pattern, String replacement) {
    for (var entry : local.database().scan(KeyRange.ALL).list()) {
      String old = new String(entry.value().unsafeBytes(), StandardCharsets.ISO_8859_1);
      local
          .database()
          .withReservedKeys()
          .put(
              entry.key(),
              Value.wrap(
                  old.replaceAll(pattern, replacement).getBytes(StandardCharsets.ISO_8859_1)));
    }
  }

  @Test
  void checkTableReportsTheRowsOfAnEarlierMeaning() throws SQLException {
    run(
        "create table g(id int primary key, s text check (octet_length(s) > 1), n int generated always as (octet_length(s)) stored, r float generated always as (random()) stored)",
        "insert into g(id, s) values (1, 'ab'), (2, 'aé'), (3, 'é')");
    replaceInDefinitions("OCTET_LENGTH", "CHAR_LENGTH");
    try (Connection later = local.connect()) {
      String problems = Local.problems(later, "g");
      assertTrue(
          problems.matches(
                  ".*row 2 has a value.*UPDATE \"g\" SET \"n\" = DEFAULT.*row 3 does not fit CHECK: correct the row.*")
              && !problems.contains("row 1"),
          problems);
      Local.each(later, "delete from g where id = 3", "update g set n = default");
      assertEquals("", Local.problems(later, "g"));
    }
  }

  @Test
  void aDefinitionOfALaterDialectIsNotEvaluated() throws SQLException {
    run("create view v as select 1 n");
    replaceInDefinitions("(?s)(SELECT.*)\\x02\\z", "$1c");
    try (Connection later = local.connect()) {
      assertEquals("0A000", Local.state(later, "select * from v"));
      assertEquals("2", Local.rows(later, "select count(*) from t"));
    }
  }

  @Test
  void parametersAreDescribedByTheirContexts() throws SQLException {
    try (PreparedStatement query =
        c.prepareStatement("select 1 from t where id = ? and s = ? and current_date > ?")) {
      var types = query.getParameterMetaData();
      assertEquals(
          List.of("INTEGER", "CHARACTER VARYING", "DATE"),
          List.of(
              types.getParameterTypeName(1),
              types.getParameterTypeName(2),
              types.getParameterTypeName(3)));
    }
  }

  @Test
  void aChangeWithinWithRunsOnlyWithItsStatement() throws SQLException {
    String move = "with w as (delete from t returning *) select * from w";
    run("explain " + move, "begin", "explain " + move, "commit");
    fails("0A000", "IF NOT EXISTS", "create table if not exists t as " + move);
    fails("0A000", "WITH NO DATA", "create table u as " + move + " with no data");
    gives("2", "select count(*) from t");
    run("begin", "explain analyze " + move);
    gives("0", "select count(*) from t");
    run("rollback", "create table u as " + move);
    gives("0 2", "select (select count(*) from t), count(*) from u");
  }

  @Test
  void repeatedVolatileCallsHaveTheirOwnValues() throws SQLException {
    run("create sequence q");
    String two = "gen_random_uuid() a, gen_random_uuid() b";
    gives(
        "FALSE;FALSE", "select a = b from (select " + two + ", nextval('q') from t order by s) x");
    gives(
        "FALSE;FALSE",
        "select a = b from (select distinct on (s) " + two + " from t order by s, id) x");
  }

  @Test
  void volatileInputIsNotComputedTwice() throws SQLException {
    run("create sequence q");
    gives(
        "1;2;3",
        "select sum(n) from (select nextval('q') n from t) x group by rollup(n) order by 1");
    fails(
        "0A000", "grouping sets", "select count(*) from t where random() < 0.5 group by rollup(s)");
    fails("0A000", "FULL JOIN", "select 1 from t a full join t b on random() < 0.5");
  }

  @Test
  void forUpdateOfAcceptsColumns() throws SQLException {
    gives("a", "select s from t where id = 1 for update of s");
    gives("a", "select s from t x where id = 1 for update of x.s, x.id");
    fails("42S02", "missing", "select s from t for update of missing");
  }

  @Test
  void storedGreatestAndLeastCanBeLoadedAgain() throws SQLException {
    run(
        "create view v as select greatest(id, nullif(id, 1)) a, least(id, nullif(id, 1)) respect nulls b from t");
    String stored =
        ((ViewDefinition) c.unwrap(SqlSession.class).catalog().named("v").orElseThrow()).query();
    assertTrue(stored.contains("IGNORE NULLS"), stored);
    run("create view w as " + stored);
    gives("1 null;2 2", "select * from w order by a");
  }

  @Test
  void aChangeInFromRunsOnce() throws SQLException {
    try (var store = new Local(1_000);
        Connection session = store.connect()) {
      String change = "final table (insert into log values (1))";
      Local.each(session, "create table log(n int)");
      assertEquals(
          "1;1",
          Local.rows(
              session,
              "with w as (select n from "
                  + change
                  + ") select n from w union all select n from w"));
      assertEquals(
          "0A000", Local.state(session, "select n from " + change + " group by rollup(n)"));
      assertEquals("1", Local.rows(session, "select count(*) from log"));
    }
  }

  @Test
  void aLikeParameterMatchesWholeCharactersThroughAnIndex() throws SQLException {
    try (var store = new Local(1_000);
        Connection session = store.connect()) {
      Local.each(
          session,
          "create table words(w text primary key)",
          "insert into words values ('a😀'), ('abc'), ('b_')");
      String query = "select w from words where w like ?";
      try (var like = session.prepareStatement(query);
          var plan = session.prepareStatement("explain " + query)) {
        for (var expected :
            Map.of("a_", "a😀", "a__", "abc", "b\\_", "b_", "%c", "abc").entrySet()) {
          like.setString(1, expected.getKey());
          assertEquals(List.of(expected.getValue()), Local.rows(like.executeQuery()));
        }
        plan.setString(1, "a_");
        String text = Local.rows(plan.executeQuery()).toString();
        assertTrue(text.contains(">= 'a'"), text);
      }
    }
  }
}
