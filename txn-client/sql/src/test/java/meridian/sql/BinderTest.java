package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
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
  void theLimitsAreNamed() {
    fails("54001", "500 levels", "select " + "(".repeat(501) + "1" + ")".repeat(501));
    fails("54001", "nested too deeply", "select 1" + " + 1".repeat(5_001));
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
    run("begin");
    gives("2 changed", "with w as (update t set s = 'x') update t set s = 'y'");
    gives("y;y", "select s from t");
    run("rollback");
    run("begin read only");
    fails("25006", "read-only", "with w as (delete from t) select 1");
    run("rollback");
    gives("a;b", "with w as (update t set s = s || s) select s from t where s >= 'a' order by s");
    gives(
        "2 changed", "with w as (delete from t returning *) insert into t select id + 2, s from w");
    gives("3 aa;4 bb", "select * from t order by id");
    isIntact("t");
  }

  @Test
  void parametersAreDescribedByTheirContexts() throws SQLException {
    try (PreparedStatement query =
        c.prepareStatement("select 1 from t where id = ? and s = ? and current_date > ?")) {
      var types = query.getParameterMetaData();
      assertEquals(
          List.of("int4", "text", "date"),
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
    run(
        "create table if not exists t as " + move,
        "create table empty as " + move + " with no data");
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
    gives("f;f", "select a = b from (select " + two + ", nextval('q') from t order by s) x");
    gives("f;f", "select a = b from (select distinct on (s) " + two + " from t order by s, id) x");
  }

  @Test
  void volatileInputIsNotComputedTwice() throws SQLException {
    run("create sequence q");
    gives(
        "1;2;3",
        "select sum(n) from (select nextval('q') n from t) x group by rollup(n) order by 1");
    gives("1;1", "select count(*) from t where nextval('q') % 2 = 0 group by rollup(s)");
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
        assertTrue(text.contains("Index Cond: (w LIKE $1)"), text);
      }
    }
  }

  @Test
  void errorsPointToTheUsersText() {
    fails("42703", "Position: 37", "select 1 from t x\nwhere 'é' = s and x.missing");
    fails("42601", "Position: 12", "select (1 +) from t");
    fails("42883", "text & integer", "select s & id from t");
  }

  @Test
  void missingFeaturesAreNamed() {
    Map.of(
            "create event trigger g on sql_drop execute function f()", "CREATE EVENT TRIGGER",
            "create aggregate f(int) (sfunc = int4pl, stype = int)", "CREATE AGGREGATE",
            "do $$ $$ language plperl", "language",
            "create table p(a int) inherits (t)", "INHERITS",
            "create table p(a tsvector)", "tsvector",
            "select to_tsvector(s) from t", "to_tsvector")
        .forEach((sql, name) -> fails("0A000", name, sql));
  }

  @Test
  void aViewKeepsEveryFormOfItsQuery() throws SQLException {
    run(
        "create view v as with recursive r(n) as (select 1 union all select n + 1 from r where n < 3) select n, format('<%s>', s) f, to_jsonb(t) j from r full join t on id = n",
        "create view w as select k, greatest(k, null) from t, lateral (select id k) x");
    try (Connection later = local.connect()) {
      assertEquals(
          "2 <b> {\"s\": \"b\", \"id\": 2};3 <> null",
          Local.rows(later, "select * from v where n > 1 order by n"));
      assertEquals("1 1;2 2", Local.rows(later, "select * from w order by k"));
    }
  }
}
