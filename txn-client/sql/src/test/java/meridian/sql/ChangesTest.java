package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// Upserts, RETURNING, changes with joins, and cascades. The expected results are PostgreSQL's.
class ChangesTest extends Cases {
  @Test
  void aSkippedRowLeavesNothing() throws SQLException {
    run(
        "create table team(id int primary key)",
        "create table u(id int primary key, nick text unique, email text unique, team int references team)",
        "create table bag(email text unique)",
        "insert into u values (1, 'x', 'a', null)",
        "insert into bag values ('a')");
    gives("0 changed", "insert into u values (2, 'y', 'a', 999) on conflict do nothing");
    gives("0 changed", "insert into u (select 3, 'z', 'a', null) on conflict do nothing");
    gives("b", "insert into bag values ('a'), ('b'), ('b') on conflict do nothing returning *");
    gives("1 x a null", "select * from u");
    isIntact("u, bag");
  }

  @Test
  void onlyAConflictInTheTargetIsSkipped() throws SQLException {
    run(
        "create table u(id int primary key, email text constraint one_email unique, g int)",
        "insert into u values (1, 'a', 1), (2, 'b', 1)");
    fails("23505", "", "insert into u values (3, 'a', 1) on conflict (id) do nothing");
    fails("23505", "", "insert into u select 3, 'a', 1 on conflict (id) do nothing");
    fails(
        "23505", "", "insert into u values (2, 'a', 1) on conflict (id) do update set email = 'a'");
    fails(
        "42P10",
        "no unique",
        "insert into u values (3, 'c', 1) on conflict (g) do update set g = 2");
    gives(
        "1 a 7",
        "insert into u values (3, 'a', 7) on conflict on constraint one_email do update set g = excluded.g returning *");
    isIntact("u");
  }

  @Test
  void aDuplicateNamesTheExpressionOfItsIndex() throws SQLException {
    run("create table u(mail text)", "create unique index on u(lower(mail))");
    fails("23505", "Key (lower(mail))=(a) already exists", "insert into u values ('a'), ('A')");
  }

  @Test
  void anUpsertConvertsAndFillsLikeAnInsert() throws SQLException {
    run("create table t(k varchar(4) primary key, s varchar(5), n int default 9)");
    String upsert =
        "insert into t(k, s) values (?, ?) on conflict (k) do update set s = excluded.s";
    gives("1 changed", upsert, "anna", "x");
    fails("22001", "", upsert, "annabel", "y");
    fails("22001", "", upsert, "anna", "much too long");
    gives(
        "007;8",
        "insert into t values ('a', '007', 1), ('b', 8, default) on conflict (k) do nothing returning s");
    gives(
        "9",
        "insert into t(k) values ('a') on conflict (k) do update set n = excluded.n returning n");
    fails("42601", "", "insert into t(k) values ('q'), 2 2 on conflict (k) do nothing");
  }

  @Test
  void anUpsertSeesItsOwnRows() throws SQLException {
    run("create table t(k text primary key, n int)");
    gives("a 1", "insert into t values ('a', 1), ('a', 2) on conflict (k) do nothing returning *");
    String update = " on conflict (k) do update set n = excluded.n";
    fails("21000", "second time", "insert into t values ('b', 1), ('b', 2)" + update);
    fails("21000", "second time", "insert into t values ('a', 1), ('a', 2)" + update);
    gives("a 1", "select * from t");
  }

  @Test
  void parametersKeepTheirPlaces() throws SQLException {
    run(
        "create table t(id int primary key, n int)",
        "insert into t values (1, 10), (2, 20), (3, 30)");
    gives("4", "delete from t where id = ? returning id + ?", 3, 1);
    gives("107", "update t set n = ? where id = ? returning n + ?", 7, 2, 100);
    String upsert =
        "insert into t as old select ?, ? on conflict (id) do update set n = old.n + excluded.n * ?"
            + " where old.n < ? returning id, n, ?";
    gives("1 20 x", upsert, 1, 5, 2, 11, "x");
    gives("", upsert, 1, 5, 2, 11, "x");
  }

  @Test
  void aPreparedUpsertFollowsItsTable() throws SQLException {
    run("create table t(id int primary key, d decimal(6, 2))", "insert into t values (1, 0)");
    try (Connection other = local.connect();
        PreparedStatement upsert =
            c.prepareStatement(
                "insert into t values (1, ?) on conflict (id) do update set d = excluded.d")) {
      upsert.setBigDecimal(1, new BigDecimal("1.2345"));
      assertEquals(1, upsert.executeUpdate());
      Local.each(other, "alter table t alter column d type decimal(10, 4)");
      assertEquals(1, upsert.executeUpdate());
      gives("1.2345", "select d from t");
      Local.each(other, "drop table t", "create table t(id int, d int)");
      assertEquals("42P10", assertThrows(SQLException.class, upsert::execute).getSQLState());
    }
  }

  @Test
  void changesWithJoinsReadTheStateBeforeThem() throws SQLException {
    run(
        "create table t(id int primary key, n int)",
        "create table s(id int)",
        "insert into t values (1, 1), (2, 2), (3, 3)",
        "insert into s values (1), (1)");
    gives("2 changed", "update t set n = p.n from t p where p.id = t.id - 1");
    gives("1;1;2", "select n from t order by id");
    gives("2", "update t set n = n + 1 from s where s.id = t.id returning n");
    gives("1", "delete from t x using s where s.id = x.id returning x.id");
    gives("9 9", "with w as (select 9 a) insert into t select a, a from w returning *");
    gives("3 changed", "with w as (select 1) delete from t");
  }

  @Test
  void aCascadeNeverMovesAChildTwice() throws SQLException {
    run(
        "create table p(id int primary key)",
        "create table k(name text, p int references p on update cascade)",
        "insert into p values (1), (2), (3)",
        "insert into k values ('a', 1), ('b', 2), ('c', 3)");
    fails("23505", "p_pkey", "update p set id = id + 1");
    fails("23505", "p_pkey", "update p set id = 4 - id");
    run("update p set id = id - 1", "update p set id = id + 10");
    gives("a 10;b 11;c 12", "select * from k order by name");
  }

  @Test
  void eachStatementOfABatchSeesTheEarlierOnes() throws SQLException {
    run(
        "create table t(id int primary key, n int)",
        "create view size as select count(*) c from t");
    batch("insert into t values (?, (select count(*) from t))", 1, 2);
    batch("insert into t select ?, c from size", 3, 4);
    batch("insert into t select max(id) + 1, ? from t", 7, 7);
    batch("insert into t select ?, 9 where not exists (select 1 from t where n = 9)", 7, 8);
    gives("1 0;2 1;3 2;4 3;5 7;6 7;7 9", "select * from t order by id");
    batch("delete from t where id = (select max(id) from t where id > ?)", 0, 0);
    batch("update t set n = (select max(n) + 1 from t) where id = ?", 1, 2);
    gives("1 8;2 9;3 2;4 3;5 7", "select * from t order by id");

    run("create table copy(id int primary key, n int)"); // the join below caches this table
    batch(
        "insert into copy select t.id + ?, t.n from t left join copy c on c.n = t.n where c.id is null",
        0,
        100);
    gives("5", "select count(*) from copy");
  }

  @Test
  void aWithQueryTakesTheParametersOfEachExecution() throws SQLException {
    run("create table t(id int primary key)", "insert into t values (1), (2), (3), (4)");
    for (int id = 1; id <= 2; id++) {
      gives("" + id, "with p as (select ?::int i) select id from t where id = (table p)", id);
      gives("" + id, "with p as (select ?::int i), q as (select i from p) select * from q", id);
    }
    batch("delete from t where id = (with p as (select ?::int i) select (select i from p))", 1, 2);
    gives("3;4", "select id from t order by id");
  }

  @Test
  void aSeriesFollowsItsBounds() throws SQLException {
    String series = "select count(*) from generate_series(1, (select max(id) from t)) s(n)";
    run("create table t(id int primary key)", "create view v(n) as " + series);
    gives("0", series);
    gives("0;1.5;3.0", "select * from generate_series(0, 3, 1.5) s(n)");
    for (int id = 1; id <= 2; id++) {
      run("insert into t values (" + id + ")");
      gives("" + id, series);
      gives("" + id, "select n from v");
    }
  }

  @Test
  void definitionsWithoutATableFollowOtherConnections() throws SQLException {
    run("create table t(id int primary key)", "insert into t values (1)");
    run(
        "create view rate as select 1 n",
        "create view priced as select id * n n from t, (table rate) r");
    try (var other = local.connect()) {
      Local.each(other, "create or replace view rate as select 2 n");
      gives("2", "select n from rate");
      Local.each(other, "create or replace view rate as select 3 n");
      gives("3", "select n from priced");
      Local.each(other, "create table later(id int)");
      gives("1", "select count(*) from information_schema.tables where table_name = 'later'");
    }
  }

  @Test
  void cascadeDropsViewsThatReadInASubquery() throws SQLException {
    run(
        "create table t(id int primary key)",
        "create view a as with w as (select id from t) select * from w",
        "create view b as select * from (select * from a) s",
        "create view kept as select 1 n");
    fails("2BP01", "t", "drop table t");
    run("drop table t cascade");
    gives("kept", "select table_name from information_schema.views where table_schema = 'public'");
  }

  @Test
  void aViewMayReadAYoungerViewInASubquery() throws SQLException {
    run(
        "create view older as select 1 n",
        "create view younger as select 2 n",
        "create or replace view older as select * from (select n from younger) s");
    c.close();
    c = local.connect();
    gives("2", "select n from older");
  }

  private void batch(String sql, int... values) throws SQLException {
    try (PreparedStatement s = c.prepareStatement(sql)) {
      for (int value : values) {
        s.setInt(1, value);
        s.addBatch();
      }
      s.executeBatch();
    }
  }

  @Test
  void anUpsertWithASubqueryDoesNotUndoItsOwnCascade() throws SQLException {
    run(
        "create table node(id int primary key, parent int references node on update cascade)",
        "insert into node values (1, null), (2, 1)");
    run(
        "insert into node values (1, null), (2, null) on conflict (id) do update set id = node.id + (select 10)");
    gives("11 null;12 11", "select * from node order by id");
    isIntact("node");
  }

  @Test
  void parametersKeepTheMeaningOfLiterals() throws SQLException {
    gives("0.5", "select (extract(month from date '2024-01-01') / ?)::numeric(3, 1)", 2);
    gives("true 5", "select cast(? as text), ?::text", true, 5.0);
  }
}
