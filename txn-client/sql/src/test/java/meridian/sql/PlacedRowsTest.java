package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.problems;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.Random;
import java.util.Set;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.jdbc.MeridianDriver;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests tables whose rows are placed by a column.
@Tag("slow")
class PlacedRowsTest {
  private static final String COLUMNS =
      "(home text default meridian_home(), id int, email text, n int, primary key(home, id))";
  private static final String BY_HOME = " with (tablespace_column = 'home')";

  private final PlacedStore store = new PlacedStore();
  private final Connection c = store.connect();
  private final Connection other = store.connect();

  PlacedRowsTest() throws SQLException {}

  @BeforeEach
  void create() throws SQLException {
    each(c, "create table t" + COLUMNS + BY_HOME, "create index by_n on t(n)");
    fill("t");
  }

  private void fill(String table) throws SQLException {
    for (String home : List.of("eu", "us", "pg_default")) {
      each(
          c,
          "insert into %s select '%2$s', x, 'of %2$s ' || x, nullif(mod(x, 4), 0) from generate_series(1, 9) x"
              .formatted(table, home));
    }
  }

  @AfterEach
  void close() throws SQLException {
    store.close();
  }

  @Test
  void anExistingTableIsPlacedByAColumn() throws SQLException {
    String place = "alter table u set (tablespace_column = 'home')";
    each(
        c,
        "create table u(id int primary key, email text unique, home text not null, n int)",
        "create index on u(n, email)",
        "insert into u values (1, 'in Ghent', 'eu', 1), (2, 'in Ohio', 'us', 2), (3, '', 'moon', 3)");
    assertEquals("42P16", state(c, place), "the primary key does not begin with the column");
    each(c, "alter table u drop constraint u_pkey", "alter table u add primary key (home, id)");
    assertEquals("42P16", state(c, place), "the addresses would stay in pg_default");
    each(c, "alter table u drop constraint u_email_key");
    assertEquals("23514", state(c, place));
    each(
        c,
        "delete from u where id = 3",
        "create table v(home text, id int, foreign key (home, id) references u)");
    each(c, "insert into v values ('eu', 1)", place);

    assertEquals("", problems(c, "u"));
    assertEquals(Set.of("eu"), store.holdersOf("in Ghent"));
    assertEquals(Set.of("us"), store.holdersOf("in Ohio"));
    assertEquals("23503", state(other, "delete from u where n = 1"));
    assertEquals("23505", state(other, "insert into u values (2, '', 'us', 0)"));
  }

  @Test
  void aPartitionedTableCannotBePlacedByAColumn() throws SQLException {
    each(c, "create table u" + COLUMNS + " partition by hash (id)");
    assertEquals("0A000", state(c, "alter table u set (tablespace_column = 'home')"));
  }

  @Test
  void statementsGiveTheResultsOfAnUnplacedTable() throws SQLException {
    each(c, "create table model" + COLUMNS, "create index on model(n)");
    fill("model");
    for (String table : List.of("t", "model")) {
      each(
          c,
          "create unique index on %s(email) tablespace pg_default".formatted(table),
          "create index on %s(upper(email)) where id > 2".formatted(table),
          "create index on %s(home, n)".formatted(table),
          "alter table %s add column m int default 0".formatted(table),
          "update %s set m = id".formatted(table),
          "create index on %s(id, home)".formatted(table),
          "create index on %s(m, id)".formatted(table));
    }
    List<String> statements =
        List.of(
            "update $ set home = '@', id = id + 20 where n = # and id < 10",
            "update $ set n = # where home = '@' and id > #",
            "delete from $ where id = # and home > '@'",
            "insert into $ values ('@', #, 'new @#', #, #) on conflict (home, id) do update set n = $.n + 1",
            "insert into $ values ('@', # + 40, 'of eu #', #, #) on conflict (email) do update set n = null",
            "insert into $ values ('@', #, 'of us #', #, #)",
            "select * from $ order by home, id",
            "select * from $ where home >= '@' order by home desc, id desc limit #",
            "select * from $ where home in ('@', 'nowhere', 'e') and id <= # order by home, id",
            "select n from $ order by n limit # + 10",
            "select n from $ where n < # order by n desc",
            "select n from $ where home = '@' order by n nulls last",
            "select min(n), max(n), min(home), max(home), count(*) from $",
            "select upper(email) from $ where id > 2 and upper(email) > 'OF' order by upper(email)",
            "select id from $ where email = 'of @ #'",
            "select id from $ where home = '@' and m = # order by id",
            "select m from $ where home = '@' and m < # order by m desc limit 2",
            "select id from $ where home = '@' and id = # and n is not null",
            "select count(*), sum(b.id) from generate_series(1, 20) x, $ a left join $ b on b.home = a.home and b.m > # and b.id + 0 = a.n + 1",
            "select (select sum(id) from $ b where b.home = a.home and b.m in (#, 2)) from $ a order by home, id",
            "select a.id from $ a where exists (select from $ b where b.home = a.home and b.n = #) order by 1",
            "select sum(b.id) from $ a join (select * from $ where m > #) b on b.home = a.home",
            "select m, count(*) from $ where home = '@' and m > # group by m order by m",
            "select id from $ where home = '@' and n = # and m > 1 order by id",
            "select id from $ where home in ('@', 'eu') and id in (#, 2) order by home, id",
            "select id from $ where home = '@' and m in (#, 2) order by id",
            "select id from $ where m in (select 1 union select #) and home = '@' order by id",
            "select id from $ where home = '@' and (m, id) in ((1, 1), (#, #)) order by id",
            "select id from $ where home = '@'::char(12) and m > # order by m desc, id",
            "select id from $ where home between 'eu' and '@' and m = # order by id",
            "select id from $ where home in ('@', 'us') and m = # order by id",
            "select id from $ where home = '@' and home = 'us' and m = # order by id",
            "select count(*), count(b.id) from $ a left join $ b on b.m = a.n and b.home = a.home",
            "update $ set n = # where home = '@' and m = #",
            "select count(*) from $ a join $ b on b.n = a.id and b.home = a.home");
    var chance = new Random(1);
    for (int i = 0; i < 400; i++) {
      String statement =
          statements
              .get(chance.nextInt(statements.size()))
              .replace("@", List.of("eu", "us", "pg_default").get(chance.nextInt(3)))
              .replace("#", String.valueOf(1 + chance.nextInt(6)));
      assertEquals(
          outcome(statement.replace("$", "model")),
          outcome(statement.replace("$", "t")),
          statement);
    }
    assertEquals("", problems(c, "t"));
  }

  private String outcome(String statement) throws SQLException {
    return statement.startsWith("select") ? rows(c, statement) : state(c, statement);
  }

  @Test
  void aStatementThatNamesTheHomeStaysThere() throws SQLException {
    each(
        c,
        "create table products(id int primary key) with (replicated)",
        "insert into products values (1)",
        "create table orders(home text default meridian_home(), id int, buyer int, product int references products, primary key(home, id), foreign key(home, buyer) references t on delete cascade)"
            + BY_HOME);
    for (String statement :
        List.of(
            "insert into orders(id, buyer, product) values (1, 1, 1)",
            "select * from t where home = 'us' and id = 1",
            "select * from t where home = meridian_home() and id = 1",
            "select * from orders o join t on t.home = o.home and t.id = buyer join products p on p.id = product where o.home = 'us'",
            "select * from t where home = 'us' and n = 1",
            "select * from t where home = 'us' and n in (1, 2)",
            "select * from t where home = 'us' and n < 3 order by n desc limit 1",
            "select * from orders o join t on t.home = o.home and t.n = buyer where o.home = 'us'",
            "update t set email = null where home = 'us' and n = 3",
            "select * from t where n > 2 and home = meridian_home() order by n limit 1",
            "update t set n = 7 where home = 'us' and id < 3",
            "delete from t where home = 'us' and id = 1")) {
      each(c, "begin", statement, "rollback"); // the planner reads statistics once
      assertEquals(Set.of("us"), store.read(c, statement), statement);
    }
    String plan = rows(c, "explain select * from t where home = 'us' and n = 1");
    assertTrue(plan.contains("by_n"), plan);
    assertEquals(Set.of("eu", "us", "pg_default"), store.read(c, "select * from t where n = 1"));
    each(c, "set meridian.home = eu", "insert into orders(id, buyer, product) values (2, 2, 1)");
    assertEquals("eu 2", rows(c, "select home, id from orders"));
    assertEquals("23503", state(c, "insert into orders values ('us', 3, 1, 1)"));
    assertEquals("0A000", state(c, "truncate t"));
    assertEquals("", problems(c, "t, orders"));
  }

  @Test
  void aLimitWithoutAnOrderAsksOtherRegionsOnlyIfTheHomeHasTooFewRows() throws SQLException {
    each(c, "insert into t values ('eu', 20, 'only in eu', 20)");
    for (String query :
        List.of(
            "select email from t where n = 1 limit 1",
            "select id from t where n = 1 limit 2 offset 1",
            "select email from t where id = 9 limit 1",
            "select email from t where home in ('eu', 'us') and n = 2 limit 1",
            "select email from t where n = 1 limit 1 for update")) {
      assertEquals(Set.of("us"), store.read(c, query), query);
    }
    assertEquals("only in eu", rows(c, "select email from t where n = 20 limit 1"));
    assertEquals(
        rows(c, "select home, id from t where n = 1 order by home, id"),
        rows(c, "select * from (select home, id from t where n = 1 limit 99) s order by home, id"));
    for (String sorted :
        List.of(
            "select home from t where n = 1 order by home, id limit 1",
            "select * from (select home from t order by home, id) s limit 1",
            "select min(home) from t limit 1")) {
      assertEquals("eu", rows(c, sorted), sorted);
    }
  }

  @Test
  void valuesLeaveTheirTablespaceOnlyInAGlobalIndex() throws SQLException {
    for (String change :
        List.of(
            "analyze t",
            "create index by_email on t(email)",
            "create unique index local on t(home, email)",
            "alter table t add column extra int default 1",
            "alter table t alter column n type numeric(9, 2)",
            "update t set extra = n",
            "alter table t rename column home to region",
            "reindex table t",
            "update t set n = id")) {
      each(c, change);
      assertEquals(Set.of("eu"), store.holdersOf("of eu"), change);
      assertEquals("", problems(c, "t"), change);
    }
    assertEquals("135.00", rows(other, "select sum(n) from t"));
    for (int step = 2;
        store.during("create index if not exists late on t(email, n)", step, PlacedStore.DIE);
        step += 2) {
      assertEquals(Set.of("eu"), store.holdersOf("of eu"));
    }
    assertEquals("", problems(c, "t"));
    each(c, "alter table t add unique(email) using index tablespace pg_default");
    assertEquals(Set.of("eu", "pg_default"), store.holdersOf("of eu"));
    assertEquals(
        "23505", state(other, "insert into t(region, id, email) values ('us', 50, 'of eu 1')"));
    // A small table is changed in steps too.
    each(store.local.connect(), "alter table t alter column extra type numeric(9, 2)");
    assertEquals("", problems(c, "t"));
    each(c, "truncate t");
    assertEquals(Set.of(), store.holdersOf("of eu"));
  }

  @Test
  void aCommitCarriesNoSearchedValueToAnotherTablespace() throws SQLException {
    each(
        c,
        "create index on t(email)",
        "create table whole(email text primary key) tablespace eu",
        "create table child(email text references whole) tablespace us",
        "create table shared(email text primary key) with (replicated)",
        "insert into whole select email from t where home = 'eu'");
    for (String level : List.of("off", "on")) {
      for (String statement :
          List.of(
              "select id from t where email = 'of eu 1'",
              "select id from t where email <= 'of eu 5' order by email desc limit 2",
              "select id from t where email = 'of eu 1' limit 1",
              "select * from whole join t using (email)",
              "select * from whole left join shared using (email)",
              "select * from t left join shared using (email) where home = 'eu'",
              "update t set n = n + 1 where email = 'of eu 2'",
              "insert into whole values ('of eu'); delete from whole where email = 'of eu'")) {
        each(c, "set meridian.read_committed = " + level);
        Set<String> logs =
            store.validated(
                c,
                "begin; %s; update t set n = 1 where id = 1; commit".formatted(statement),
                "of eu");
        logs.remove("eu");
        assertEquals(Set.of(), logs, statement);
      }
    }
  }

  @Test
  void aRefusedStatementCarriesNoValueToAnotherTablespace() throws SQLException {
    each(c, "create unique index local on t(home, email)");
    // A small table is indexed in one transaction.
    c.unwrap(Session.class).steps().setRows(1_000);
    for (String statement :
        List.of(
            "create unique index on t(email)",
            "create unique index on t(email, home)",
            "create unique index on t(lower(email))",
            "create unique index on t(home, email) where id > 0",
            "create unique index on t(email) tablespace us",
            "alter table t add unique (email)",
            "alter table t add unique (email) using index tablespace us",
            "alter table t add column m int, add unique (email)",
            "alter table t add column twin text generated always as (email) stored unique",
            "alter table t drop column home",
            "create table mail(email text references t(email))")) {
      for (boolean isAlone : List.of(true, false)) {
        Set<String> logs =
            store.logged(
                "of eu",
                () -> {
                  c.setAutoCommit(isAlone);
                  each(c, "update t set n = 1 where home = 'us' and id = 1");
                  Savepoint before = isAlone ? null : c.setSavepoint();
                  assertNotEquals("ok", state(c, statement), statement);
                  if (before != null) {
                    c.rollback(before);
                  }
                  c.setAutoCommit(true);
                });
        logs.remove("eu");
        assertEquals(Set.of(), logs, statement);
      }
    }
  }

  @Test
  void aConcealedSearchConflictsOnlyWithinItsGap() throws SQLException {
    each(c, "create index on t(email)");
    String[][] cases = {{"of us 55", "40001"}, {"of us 75", "ok"}};
    for (String[] one : cases) {
      each(c, "set meridian.replay = off", "begin", "select id from t where email = 'of us 55'");
      each(other, "insert into t values ('us', 50, '%s', 0)".formatted(one[0]));
      each(c, "update t set n = 0 where home = 'eu' and id = 1");
      assertEquals(one[1], state(c, "commit"), one[0]);
      each(other, "delete from t where id = 50");
    }
  }

  @Test
  void ownRowsInAGapDoNotHideTheSearchedOnes() throws SQLException {
    each(
        c,
        "create index on t(email)",
        "begin",
        "insert into t select 'us', 50 + x, 'of us 50' || x, 0 from generate_series(1, 9) x");
    assertEquals(
        "of us 6", rows(c, "select email from t where email > 'of us 55' order by email limit 1"));
  }

  @Test
  void tablespacesComeAndGo() throws SQLException {
    assertEquals("23514", state(other, "insert into t(home, id) values ('asia', 1)"));
    each(c, "create tablespace asia with (regions = 'taiwan')");
    each(other, "update t set home = 'asia' where home = 'eu' and id > 1");
    assertEquals("2BP01", state(c, "drop tablespace eu"));
    each(other, "update t set home = 'asia' where home = 'eu'");
    each(c, "drop tablespace eu");
    assertEquals("23514", state(other, "insert into t(home, id) values ('eu', 1)"));
    assertEquals(Set.of("asia"), store.holdersOf("of eu"));
    assertEquals("27", rows(c, "select count(*) from t"));
  }

  @Test
  void aFailoverKeepsTheHomeOfNewRows() throws SQLException {
    var transport =
        new InMemoryTransport(new FakeStore(3), "belgium", "oregon").acceptingTablespaces();
    try (Database database = Meridian.connect(transport, Options.defaults());
        Connection roaming = MeridianDriver.connect(database)) {
      createInBothRegions(roaming);
      transport.kill(0);
      each(roaming, "insert into t(id) values (1)");
      assertEquals("eu", rows(roaming, "select home from t"));
    }
  }

  @Test
  void anUnknownHomeIsNotGuessed() throws SQLException {
    var transport =
        new InMemoryTransport(new FakeStore(3), "belgium", "oregon").acceptingTablespaces();
    transport.kill(0);
    try (Database database = Meridian.connect(transport, Options.defaults());
        Connection roaming = MeridianDriver.connect(database)) {
      createInBothRegions(roaming);
      assertEquals("55000", state(roaming, "insert into t(id) values (1)"));
      each(roaming, "set meridian.home = eu", "insert into t(id) values (1)");
      assertEquals("eu", rows(roaming, "select home from t"));
    }
  }

  private static void createInBothRegions(Connection connection) throws SQLException {
    each(
        connection,
        "create tablespace eu with (regions = 'belgium')",
        "create tablespace us with (regions = 'oregon')",
        "create table t" + COLUMNS + BY_HOME);
  }

  @Test
  void anOpenSessionFindsItsNewHome() throws SQLException {
    each(c, "delete from t", "drop tablespace us");
    assertEquals("pg_default", rows(c, "select meridian_home()"));
    each(other, "create tablespace west with (regions = 'oregon')");
    assertEquals("west", rows(c, "select meridian_home()"));
  }

  @Test
  void aDumpRecreatesThePlacement() throws SQLException {
    each(
        c,
        "alter table t add unique(email) using index tablespace pg_default",
        "create unique index on t(lower(email)) tablespace pg_default where id > 1",
        "create table mail(email text references t(email))");
    String dump = PlacedStore.dump(c);
    assertTrue(
        dump.contains("WITH (tablespace_column = 'home')") && dump.contains("of us 9"), dump);
    try (var empty = new Local(3);
        Connection copy = empty.connect()) {
      each(copy, dump.split(";\n"));
      assertEquals(dump, PlacedStore.dump(copy));
    }
  }

  @Test
  void whatWouldMisplaceRowsIsRefused() throws SQLException {
    String[][] cases = {
      {"42P16", "create table u(home text, id int)" + BY_HOME},
      {"42P16", "create table u(home text, id text, primary key(id, home))" + BY_HOME},
      {"42P16", "create table u(home int primary key)" + BY_HOME},
      {"42P16", "create table u(home text primary key, e text unique)" + BY_HOME},
      {"42P16", "create table u" + BY_HOME + " as select * from t"},
      {"42P16", "create table u(home text primary key)" + BY_HOME + " tablespace eu"},
      {"42P16", "create unique index on t(email)"},
      {"42P16", "alter table t add unique(email)"},
      {"42P16", "alter table t drop constraint t_pkey"},
      {"0A000", "create index on t(email) tablespace pg_default"},
      {"0A000", "create unique index on t(email) tablespace eu"},
      {"0A000", "alter table t add unique(home, email) using index tablespace pg_default"},
      {"0A000", "alter table t set tablespace eu"},
      {"0A000", "alter table t set (tablespace_column = 'email')"},
      {"23514", "update t set home = 'EU' where home = 'eu'"},
    };
    for (String[] one : cases) {
      assertEquals(one[0], state(c, one[1]), one[1]);
    }
    assertEquals("", problems(c, "t"));
    assertEquals(Set.of("eu"), store.holdersOf("of eu"));
    for (String change :
        List.of("alter table t drop column home", "alter table t drop column id")) {
      assertNotEquals("ok", state(c, change), change);
    }
  }
}
