package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests common table operations from two connections.
class SqlTest {
  private final Local local = new Local(3);
  private Connection a;
  private Connection b;

  @BeforeEach
  void connect() throws SQLException {
    a = local.connect();
    b = local.connect();
  }

  @AfterEach
  void close() throws SQLException {
    a.close();
    b.close();
    local.close();
  }

  private void makeOrders() throws SQLException {
    each(
        a,
        "create table ordr(id int primary key, who varchar(20) not null, at timestamp)",
        "create table item(sku varchar(10) primary key, price decimal(8,2) check (price >= 0))",
        "create table line(ordr int references ordr, sku varchar(10) references item,"
            + " n int default 1, primary key(ordr, sku))",
        "insert into ordr values (1,'ann','2024-01-01 10:00:00'),(2,'bob',null),"
            + "(3,'ann','1969-12-31 23:59:59.123456')",
        "insert into item values ('a',1.5),('b',2),('c',30)",
        "insert into line values (1,'a',2),(1,'b',default),(2,'c',3)");
  }

  @Test
  void joinsSortsAndGroups() throws SQLException {
    makeOrders();
    assertEquals(
        "ann 5.00;bob 90.00",
        rows(
            b,
            "select who, sum(n*price) from ordr o join line l on l.ordr=o.id"
                + " join item i on i.sku=l.sku group by who order by who"));
    assertEquals(
        "1 2;2 1;3 0",
        rows(
            b,
            "select o.id, count(l.sku) from ordr o left join line l on l.ordr=o.id"
                + " group by o.id order by o.id"));
    assertEquals("3;1;2", rows(a, "select id from ordr order by at nulls last"));
    assertEquals(
        "3",
        rows(a, "select id from ordr o where not exists (select * from line where ordr=o.id)"));
  }

  /// The second table is read once, into memory.
  @Test
  void joinsRowsWithoutAValueWhereThatIsAsked() throws SQLException {
    each(
        a,
        "create table a(id int primary key, x int)",
        "create table b(id int primary key, x int)",
        "insert into a values (1,1),(2,null),(3,3),(4,null)",
        "insert into b values (1,1),(2,null),(3,null),(4,4)");
    assertEquals(
        "1 1;2 2;2 3;4 2;4 3",
        rows(
            b,
            "select a.id, b.id from a join b on a.x is not distinct from b.x order by a.id, b.id"));
    assertEquals("8", rows(b, "select count(*) from a join b on b.x is null"));
    assertEquals("1", rows(b, "select count(*) from a join b on a.x = b.x"));
  }

  @Test
  void refusesWhatConstraintsForbidAndKeepsNothingOfIt() throws SQLException {
    makeOrders();
    assertEquals("23503", state(a, "insert into line values (1,'zz',1)"));
    assertEquals("23503", state(a, "delete from ordr where id=1"));
    assertEquals("23514", state(a, "insert into item values('d',-1)"));
    assertEquals("23502", state(a, "insert into ordr values(9,null,null)"));
    assertEquals("23505", state(a, "insert into ordr values(10,'x',null),(1,'y',null)"));
    assertEquals(
        "3 3 3",
        rows(
            b,
            "select (select count(*) from ordr),"
                + " (select count(*) from item), (select count(*) from line)"));
  }

  @Test
  void connectionsLearnWhatOthersHaveDefined() throws SQLException {
    each(a, "create table acc(id int primary key, n int)", "insert into acc values(1,5)");
    assertEquals("1", rows(b, "select count(*) from acc"));
    each(b, "create index by_n on acc(n)");
    each(a, "insert into acc values(5,5)");
    assertEquals("1;5", rows(b, "select id from acc where n=5 order by id"));
    each(b, "alter table acc add column note varchar(10) default 'none'");
    assertEquals("1 none;5 none", rows(a, "select id, note from acc order by id"));
    each(a, "alter table acc drop column note", "alter table acc add column note varchar(10)");
    assertEquals("null;null", rows(b, "select note from acc"));

    each(a, "begin", "create table t9(x int primary key)", "insert into t9 values(1)");
    assertEquals("1", rows(a, "select x from t9"));
    assertEquals("42P01", state(b, "select x from t9"));
    each(a, "rollback");
    assertEquals("42P01", state(a, "select x from t9"));
    each(a, "create table t9(x int primary key)", "insert into t9 values(1)");
    assertEquals("1", rows(b, "select x from t9"));
    each(a, "drop table t9");
    assertEquals("42P01", state(b, "select x from t9"));
    each(a, "create table t9(x int primary key)");
    assertEquals("", rows(b, "select x from t9"));
  }

  /// The child table is created after another connection has cached the parent's definition.
  @Test
  void aForeignKeyHoldsForWhoKnewTheParentBeforeIt() throws SQLException {
    each(a, "create table p(id int primary key)", "insert into p values(1)");
    assertEquals("1", rows(b, "select id from p"));
    each(a, "create table c(p int references p)", "insert into c values(1)");
    assertEquals("23503", state(b, "delete from p"));
  }

  @Test
  void numbersRowsFromTwoConnectionsWithoutDoubles() throws SQLException {
    each(
        a,
        "create table boss(id int generated by default as identity primary key,"
            + " boss int references boss(id), name varchar(10))",
        "insert into boss(name) values('a')");
    each(b, "insert into boss(name) values('b')");
    var many = new StringBuilder("insert into boss(name) values('c')");
    many.repeat(",('d')", 200);
    each(a, many.toString());
    assertEquals("203 203", rows(b, "select count(*), count(distinct id) from boss"));
    each(a, "insert into boss values(-1,null,'x'),(-2,-1,'y'),(-3,-3,'z')");
    assertEquals("2", rows(a, "select count(*) from boss where boss is not null"));
  }

  @Test
  void tablesWithoutAPrimaryKeyHoldDoubles() throws SQLException {
    each(
        a,
        "create table t9(x int, y varchar(5))",
        "insert into t9 values(1,'a'),(1,'a'),(2,null)",
        "update t9 set x=x+1 where y='a'");
    assertEquals("2 a;2 a;2 null", rows(b, "select * from t9 order by y nulls last"));
    each(b, "delete from t9 where y='a'");
    assertEquals("2 null", rows(a, "select * from t9"));
  }

  @Test
  void viewsAndSequencesAreSeenByAll() throws SQLException {
    makeOrders();
    each(a, "create view dear as select * from item where price > 1.6", "create sequence s");
    assertEquals("b;c", rows(b, "select sku from dear order by sku"));
    each(a, "create or replace view dear as select * from item where price > 10");
    assertEquals("c", rows(b, "select sku from dear order by sku"));
    assertEquals("1", rows(b, "select nextval('s')"));
    assertTrue(Integer.parseInt(rows(a, "select nextval('s')")) > 1);
  }

  @Test
  void insertsOrUpdatesAndReturnsWhatBecameOfRows() throws SQLException {
    each(a, "create table hits(page varchar(20) primary key, n int default 1, last date)");
    String hit =
        "insert into hits(page, n) values ('a', 1), ('b', 5) on conflict (page)"
            + " do update set n = hits.n + excluded.n";
    each(
        a,
        hit,
        hit + " where excluded.n < 5",
        "insert into hits values ('a', 9, null)" + " on conflict do nothing");
    assertEquals("a 2;b 5", rows(b, "select page, n from hits order by page"));
    each(a, "insert into hits values ('a', 7, '2024-01-01') on conflict (page) do nothing");
    assertEquals("a 3", rows(a, hit.replace(", ('b', 5)", "") + " returning page, n"));
    assertEquals("c 1", rows(a, "insert into hits(page) values ('c') returning page, n"));
    assertEquals("c 2", rows(a, "update hits h set n = 2 where page = 'c' returning h.page, n"));
    assertEquals(
        "b;c", rows(a, "with x as (select 1) select page from hits where n in (2, 5) order by 1"));
    assertEquals("b", rows(a, "delete from hits where page = 'b' returning page"));
    assertEquals("a;c", rows(b, "select page from hits order by page"));
    assertEquals(
        "42601", state(a, "insert into hits values ('a', 1, null) on conflict do update set n=1"));
    assertEquals(
        "a 3",
        rows(
                a,
                "insert into hits(page, -- where\n n) values ('a', -- one\n 1) on conflict (page) -- if any\n"
                    + " do nothing returning page, n -- all of it")
            + rows(a, "select page, n from hits where page = 'a' /* it; stays */ -- as it was"));
    try (var insert =
        a.prepareStatement(
            "insert into hits(page, last) values (?, ?) on conflict (page) do update set last = excluded.last, n = ?")) {
      insert.setString(1, "a");
      insert.setString(2, "2024-02-29");
      insert.setInt(3, 100);
      assertEquals(1, insert.executeUpdate());
    }
    assertEquals("100 2024-02-29", rows(b, "select n, last from hits where page = 'a'"));
  }

  @Test
  void knowsWhatPeopleCallThings() throws SQLException {
    each(
        a,
        "create table t(id serial primary key, data jsonb, at timestamptz default now(), b bytea)",
        "insert into t(data) values ('{\"timestamptz\":1}')");
    assertEquals("{\"timestamptz\": 1} t", rows(b, "select data, at <= now() from t"));
  }

  @Test
  void readsThePastOnlyWhereThatIsAsked() throws SQLException {
    makeOrders();
    local.awaitAge(local, 1);
    assertEquals("3", rows(a, "select count(*) from item as of system time '-1ms'"));
    assertEquals("1", rows(a, "select count(*) from item as of system time '-1ms' where sku='a'"));
    assertEquals("22007", state(a, "select 1 from item as of system time 'soon'"));
    assertEquals("22008", state(a, "select 1 from item as of system time '999999999-01-01'"));
    each(a, "begin");
    assertEquals("25001", state(a, "select 1 from item as of system time '-1s'"));
  }

  @Test
  void checksThatIndexesAndChildrenFitTheirTables() throws SQLException {
    makeOrders();
    each(a, "create index by_price on item(price)");
    assertEquals("item 3 rows, all well", rows(a, "check table item"));
    assertEquals("line 3 rows, all well", rows(b, "check table line"));
    assertEquals("42P01", state(a, "check table nothing"));

    // Corrupt the table: delete a row directly, leaving its index entry and its child rows.
    long table =
        local
            .database()
            .<Catalog>reading(ReadOptions.STRICT, Catalog::read)
            .named("item")
            .orElseThrow()
            .number();
    byte[] row = new TupleWriter().raw(SqlKeyLayout.table(table)).integer(1).text("c").toBytes();
    local.database().withReservedKeys().delete(Key.wrap(row));

    String found = rows(a, "check table item");
    assertTrue(found.startsWith("by_price entry ") && found.endsWith(" leads to no row"), found);
    assertTrue(rows(a, "check table line").contains("has no parent"));

    local.database().withReservedKeys().put(Key.wrap(row), Value.utf8("no row"));
    found = rows(a, "check table item");
    assertTrue(found.startsWith("item 0x") && found.contains(" holds no row: "), found);

    byte[] cheap = new TupleWriter().text("c").integer(-1).toBytes();
    local.database().withReservedKeys().put(Key.wrap(row), Value.wrap(cheap));
    found = rows(a, "check table item");
    assertTrue(found.contains(" row 'c' does not fit CHECK"), found);
  }

  /// The table exceeds a transaction's read limit.
  @Test
  @Tag("slow")
  void indexesATableThatDoesNotFitATransaction() throws SQLException {
    each(a, "create table big(id int primary key, n int, fill text)");
    for (int i = 0; i < 72; i += 8) {
      each(
          a,
          "insert into big select x, mod(x, 70), repeat('x', 1000000) from generate_series("
              + i
              + ", "
              + (i + 7)
              + ") x");
    }
    assertEquals("72", rows(a, "select count(*) from big where fill <> ''"));
    each(a, "begin");
    assertEquals("54000", state(a, "select count(*) from big where fill <> ''"));
    each(a, "rollback");
    try (Statement select = a.createStatement()) {
      select.setFetchSize(10);
      ResultSet all = select.executeQuery("select id, fill from big");
      for (int i = 0; i < 72; i++) {
        assertTrue(all.next());
        assertEquals(i, all.getInt(1));
      }
      assertFalse(all.next());
      ResultSet some = select.executeQuery("select a.id from big a join big b on a.n = b.id");
      assertTrue(some.next());
      assertEquals("1", rows(a, "select 1"));
      assertEquals(71, Local.rows(some).size(), "another statement has not ended it");
    }
    assertEquals("23505", state(a, "create unique index one on big(n)"), "0 and 70, 1 and 71");
    each(a, "create index by_n on big(n)");
    assertEquals("1;71", rows(b, "select id from big where n = 1 order by id"));
    assertEquals("big 72 rows, all well", rows(b, "check table big"));
    each(a, "drop index by_n");
    assertEquals("2", rows(a, "select count(*) from big where n = 1"));
  }

  @Test
  @Tag("slow")
  void aStreamThatReadsAheadReturnsEachRowOnce() throws SQLException {
    each(a, "create table t(id int primary key)");
    each(a, "insert into t select x from generate_series(1, 2500) x");
    try (Statement select = a.createStatement()) {
      select.setFetchSize(10);
      for (String query :
          List.of(
              "select id from t order by id",
              "select id from t where id < 2200 order by id desc",
              "select id, (select count(*) from t u where u.id > t.id) from t where mod(id, 900) = 0")) {
        assertEquals(rows(b, query), String.join(";", Local.rows(select.executeQuery(query))));
      }
    }
  }

  @Test
  void aSystemTimeWithoutAZoneIsInTheZoneOfTheSession() throws SQLException {
    makeOrders();
    local.awaitAge(local, 1);
    each(a, "set time zone 'Pacific/Marquesas'");
    var then =
        Instant.ofEpochMilli(local.database().now().millis())
            .atZone(ZoneId.of("Pacific/Marquesas"))
            .toLocalDateTime();
    assertEquals("3", rows(a, "select count(*) from item as of system time '" + then + "'"));
  }
}
