package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import meridian.model.Key;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests altering existing tables and views.
class AlterTest {
  private final Local local = new Local(3);
  private Connection a;
  private Connection b;

  @BeforeEach
  void connect() throws SQLException {
    a = local.connect();
    b = local.connect();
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

  @AfterEach
  void close() throws SQLException {
    a.close();
    b.close();
    local.close();
  }

  @Test
  void aColumnIsAddedOnlyIfTheRowsThatThereAreFitItsConstraints() throws SQLException {
    assertEquals("23514", state(a, "alter table line add column x int default 5 check (x < 3)"));
    assertEquals(
        "23503", state(a, "alter table line add column x varchar(10) default 'd' references item"));
    assertEquals("42703", state(b, "select x from line"));
    each(
        a,
        "alter table line add column x int default 2 check (x < 3)",
        "alter table line add column y varchar(10) default 'a' references item",
        "alter table line add column z int check (z > 0)");
    assertEquals("2 a null", rows(b, "select distinct x, y, z from line"));
  }

  /// The conversion rounds 2.6 to 3, which violates the check.
  @Test
  void aColumnIsConvertedOnlyIfItsRowsStillFitTheirConstraints() throws SQLException {
    each(
        a,
        "create table p(id decimal(4,1) primary key, n decimal(4,1) check (n < 3))",
        "create table c(p decimal(4,1) references p)",
        "insert into p values (1.6, 2.6)",
        "insert into c values (1.6)");
    assertEquals("23514", state(a, "alter table p alter column n set data type int"));
    assertEquals("42804", state(a, "alter table p alter column id set data type int"));
    assertEquals("23503", state(a, "alter table p alter column id set data type numeric(4)"));
    assertEquals("1.6 2.6", rows(b, "select * from p join c on p.id = c.p").replace(" 1.6", ""));
    each(a, "update p set n = 1", "alter table p alter column n set data type int");
    assertEquals("1", rows(b, "select n from p"));
  }

  @Test
  void viewsFollowWhatTheyReadToItsNewName() throws SQLException {
    each(
        a,
        "create view dear as select item.sku, public.item.price as p from item where price > 1.6",
        "create view sold as select n from line l join dear on dear.sku = l.sku"
            + " where l.sku in (select sku from item)",
        "comment on view dear is 'not cheap'");
    each(
        a,
        "alter table item rename column price to cost",
        "alter table item rename to thing",
        "alter view dear rename to luxury");
    assertEquals("b 2.00;c 30.00", rows(a, "select * from luxury order by sku"));
    assertEquals("1;3", rows(b, "select * from sold order by n"));
    try (Connection next = local.connect()) {
      assertEquals("1;3", rows(next, "select * from sold order by n"));
      assertEquals(
          "not cheap",
          ((ViewDefinition) next.unwrap(Session.class).catalog().named("luxury").orElseThrow())
              .comment());
    }
    each(a, "begin", "alter table thing rename to item", "rollback");
    assertEquals("2", rows(a, "select count(*) from luxury"));
  }

  @Test
  void aViewFollowsWhatItReadsInASubquery() throws SQLException {
    each(a, "create view skus as select x.sku from (select sku from item) x");
    assertEquals("a;b;c", rows(b, "select sku from skus order by sku"));
    each(a, "alter table item rename column sku to code", "alter table item rename to thing");
    assertEquals("a;b;c", rows(b, "select sku from skus order by sku"));
  }

  @Test
  void whoKnowsAViewLearnsThatItWasMadeAnewWhereverItNamesItsTables() throws SQLException {
    String inFrom = "view one as select x.sku from (select sku from item where price > %d) x";
    String with = "view two as with x as (select sku from item where price > %d) select * from x";
    for (String view : new String[] {inFrom, with}) {
      String name = view.substring(5, 8);
      each(a, "create " + view.formatted(0));
      assertEquals("3", rows(b, "select count(*) from " + name));
      each(a, "create or replace " + view.formatted(5));
      assertEquals("1", rows(b, "select count(*) from " + name));
    }
  }

  /// After any rename, drop or type change, a new connection must open and load all definitions.
  @Test
  void definitionsThatSpeakOfOthersSurviveTheirChanges() throws SQLException {
    each(
        a,
        "alter table item add column twice decimal(9,2) generated always as (price * 2) stored",
        "create view dear as select sku, price from item where price > 1",
        "create unique index u on item(price, sku)",
        "alter table item rename to thing",
        "alter table thing rename column price to cost",
        "alter table ordr alter column id set data type bigint",
        "alter table ordr alter column who set data type varchar(30)",
        "alter table line add constraint few check (n < 100)",
        "alter table line rename constraint few to not_many",
        "alter table line alter column n set default 7",
        "alter table line alter column n drop default",
        "alter table line add column extra serial",
        "alter table ordr alter column at set data type varchar(40)",
        "alter index u rename to v");
    try (Connection next = local.connect()) {
      assertEquals(
          "a 1.50 3.00;b 2.00 4.00;c 30.00 60.00", rows(next, "select * from thing order by sku"));
      assertEquals("3", rows(next, "select count(distinct extra) from line"));
      assertEquals(
          "3 1969-12-31 23:59:59.123456", rows(next, "select id, at from ordr where id = 3"));
      assertEquals("23514", state(next, "update line set n = 100"));
      assertEquals("23514", state(next, "update thing set cost = -1"));
      assertEquals("23503", state(next, "delete from ordr where id = 1"));
      assertEquals("23503", state(next, "insert into line(ordr, sku) values (9, 'a')"));
      assertEquals("42P01", state(next, "select * from item"));
      each(next, "drop view if exists dear", "insert into ordr values (10000000000, 'x', null)");
      for (String table : new String[] {"thing", "line", "ordr"}) {
        assertTrue(rows(next, "check table " + table).endsWith("all well"), table);
      }
      each(next, "alter table line drop constraint not_many", "update line set n = 100");
    }
    assertEquals("100;100;100", rows(b, "select n from line"));
  }

  @Test
  void aUniqueConstraintMayRepeatThePrimaryKeyAndOutliveIt() throws SQLException {
    String fill = "insert into twice values (1, 1), (2, 2)";
    String[][] cases = {
      {
        "create table twice(id int primary key, n int)",
        "alter table twice add constraint one unique(id)",
        fill
      },
      {
        "create table twice(id int, n int)",
        fill,
        "alter table twice add primary key(id)",
        "alter table twice add constraint one unique(id)"
      }
    };
    for (String[] statements : cases) {
      each(a, statements);
      assertEquals("1 1;2 2", rows(b, "select * from twice order by id"));
      each(b, "alter table twice drop constraint twice_pkey");
      assertEquals("23505", state(a, "insert into twice values (1, 3)"));
      each(a, "alter table twice add primary key(n)", "alter table twice drop constraint one");
      each(b, "insert into twice values (1, 3)");
      assertEquals("1 1;2 2;1 3", rows(a, "select * from twice order by n"));
      assertTrue(rows(a, "check table twice").endsWith("all well"));
      each(a, "drop table twice");
    }
  }

  @Test
  void theDefaultOfASerialIsDroppedOrReplaced() throws SQLException {
    String insert = "insert into tag(n) values (0)";
    each(
        a,
        "create table tag(id serial primary key, n int, m int generated always as (n + 1) stored)",
        "create sequence high start with 1000",
        "begin",
        "alter table tag alter column id drop default",
        "rollback",
        insert,
        "alter table tag alter column id drop default");
    assertEquals("23502", state(a, insert));
    assertEquals("23502", state(b, insert));
    each(a, "alter table tag alter id set default nextval('tag_id_seq')");
    each(b, insert);
    each(a, "alter table tag add column k serial", "alter table tag alter k set default -1");
    each(a, "alter table tag alter id set default nextval('high')", "drop sequence tag_id_seq");
    each(b, insert);
    assertEquals("1000 -1", rows(a, "select id, k from tag where id > 999"));
    assertEquals("3", rows(a, "select count(*) from tag"));
    assertEquals("42601", state(a, "alter table tag alter m set default 1"));
  }

  @Test
  void aReferencedColumnIsDroppedOnlyWithCascade() throws SQLException {
    assertEquals("2BP01", state(a, "alter table item drop column sku"));
    assertEquals("23503", state(a, "insert into line values (1, 'z', 1)"));
    each(a, "alter table item drop column sku cascade");
    each(b, "insert into line values (1, 'z', 1)");
    assertEquals("3", rows(b, "select count(*) from item"));
  }

  @Test
  void aPrimaryKeyIsReplacedInOneTransaction() throws SQLException {
    each(
        a,
        "create table tag(id int generated always as identity primary key, name text unique,"
            + " up text references tag(name), twice int generated always as (id * 2) stored)",
        "create view tags as select id, twice from tag",
        "insert into tag(name, up) values ('x', null), ('y', 'x')",
        "begin",
        "alter table tag drop constraint tag_pkey",
        "alter table line drop constraint line_pkey",
        "alter table line add primary key(ordr, sku, n)",
        "commit");
    each(b, "insert into line values (1, 'a', 5)", "insert into tag(name) values ('z')");
    assertEquals("23505", state(b, "insert into line values (1, 'a', 5)"));
    assertEquals("23503", state(b, "insert into line values (9, 'a', 5)"));
    assertEquals("23502", state(b, "insert into line values (null, 'a', 5)"));
    assertEquals("23505", state(b, "insert into tag(name) values ('z')"));
    assertEquals("23503", state(b, "delete from tag where name = 'x'"));
    assertEquals("1 a 2;1 a 5;1 b 1;2 c 3", rows(a, "select * from line order by 1, 2, 3"));
    assertEquals("1 2;2 4", rows(a, "select * from tags order by id limit 2"));
    assertEquals("3", rows(a, "select count(distinct id) from tag"));
    assertEquals("2BP01", state(a, "alter table ordr drop constraint ordr_pkey"));
    for (String table : List.of("tag", "line")) {
      assertTrue(rows(a, "check table " + table).endsWith("all well"), table);
    }
  }

  /// A commit takes its timestamp from the clock that is furthest ahead, and the client's estimate
  /// of the time comes from the coordinator that answered last.
  @Test
  void snapshotsIncludeCommitsThatAreAheadOfTheClock() throws SQLException {
    try (var store = new Local(50);
        Connection other = store.connect()) {
      Local.each(other, "create table t(id int primary key, n int)", "insert into t values (1, 1)");
      try (var ahead = store.database().snapshotAt(store.database().now().plusMillis(9_000))) {
        assertTrue(ahead.get(Key.utf8("none")).isEmpty());
      }
      Local.each(other, "insert into t values (2, -1)");

      assertEquals("t 2 rows, all well", Local.rows(other, "check table t"));
      try (var s = other.createStatement()) {
        s.setFetchSize(1);
        assertEquals(List.of("1", "2"), Local.rows(s.executeQuery("select id from t")));
      }
    }
  }
}
