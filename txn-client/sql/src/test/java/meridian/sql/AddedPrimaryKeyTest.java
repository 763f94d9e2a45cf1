package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.problems;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A primary key that is added to a table with rows becomes the key by which they are stored.
class AddedPrimaryKeyTest {
  private static final String ADD = "alter table t add primary key (id)";

  private final PlacedStore store = new PlacedStore();
  private final Connection c = store.local.connect();
  private final Connection other = store.connect();

  AddedPrimaryKeyTest() throws SQLException {}

  @BeforeEach
  void create() throws SQLException {
    each(
        c,
        "create table t(id int, name text unique, up text references t(name))",
        "insert into t select 10 - x, 'row ' || x, 'row 1' from generate_series(1, 9) x");
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    store.close();
  }

  private boolean isStoredByKey(String table) {
    return store.catalog().table(table).orElseThrow().index(IndexDefinition.ROWS).isPresent();
  }

  @Test
  void aLookupTakesOneRequest() throws SQLException {
    each(c, ADD);
    String plan = rows(c, "explain analyze select * from t where id = 7");
    assertTrue(plan.contains("1 request(s) for 1 keys"), plan);
  }

  @Test
  void indexesViewsAndForeignKeysFollowTheRows() throws SQLException {
    each(
        c,
        "create index on t(upper(name)) where id > 2",
        "create view v as select name from t where id = 7",
        "create table child(name text references t(name) on delete cascade)",
        "insert into child values ('row 2'), ('row 3')",
        ADD);
    assertTrue(isStoredByKey("t"));
    assertEquals("row 3", rows(other, "table v"));
    assertEquals("23505", state(other, "insert into t values (10, 'row 2')"));
    assertEquals("23503", state(other, "delete from t where id = 9"));
    each(other, "delete from t where id = 8");
    assertEquals("row 3", rows(c, "table child"));
    assertEquals("", problems(c, "t, child"));
  }

  @Test
  void aFailureOrARollbackLeavesTheTableAsItWas() throws SQLException {
    each(c, "begin", ADD, "insert into t values (10)", "rollback");
    each(c, "insert into t values (null), (1)");
    assertEquals("23505", state(c, ADD), "as in PostgreSQL, duplicates are found before NULLs");
    each(c, "update t set id = null where name is null");
    assertEquals("23502", state(c, ADD));
    assertEquals("11", rows(other, "select count(*) from t"));
    assertEquals("", problems(c, "t"));
  }

  @Test
  void noConcurrentWriteIsLost() throws SQLException {
    each(c, "set meridian.replay = off", "begin", ADD);
    each(other, "insert into t values (10)");
    assertEquals("40001", state(c, "commit"));

    each(other, "set meridian.replay = off", "begin", "insert into t values (11)");
    each(c, ADD);
    assertEquals("40001", state(other, "commit"));
    assertEquals("10 10", rows(other, "select count(*), max(id) from t"));
  }

  @Test
  void everyPartitionIsStoredByTheKey() throws SQLException {
    each(
        c,
        "create table whole(id int, n int) partition by range (id)",
        "create table low partition of whole for values from (0) to (5)",
        "insert into whole values (2, 2), (1, 1)",
        "alter table whole add primary key (id)",
        "create table high as select 7 as id, 7 as n",
        "alter table high alter id set not null",
        "alter table whole attach partition high default");
    assertTrue(isStoredByKey("low") && isStoredByKey("high"));
    assertEquals("1;2;7", rows(other, "select n from whole order by id"));
  }

  @Test
  void theRowsStayInTheirTablespaces() throws SQLException {
    each(
        c,
        "create table near tablespace eu as select 1 as id, 'in Ghent' as note",
        "create table copied with (replicated) as select 1 as id");
    assertEquals(
        Set.of("eu"),
        store.logged("in Ghent", () -> each(c, "alter table near add primary key (note)")));
    each(c, "alter table copied add primary key (id)");
    assertTrue(isStoredByKey("near") && isStoredByKey("copied"));
    assertEquals(Set.of("eu"), store.holdersOf("in Ghent"));
    assertEquals("", problems(c, "near, copied"));
  }

  /// This store has no large transactions, like a federation.
  @Test
  void aTableThatNoTransactionCanCopyGetsAnIndexInSteps() throws SQLException {
    c.unwrap(Session.class).steps().setRows(4);
    each(c, ADD);
    assertEquals("23505", state(other, "insert into t values (1)"));
    assertFalse(isStoredByKey("t"));

    c.unwrap(Session.class).steps().setRows(100);
    each(c, "alter table t drop constraint t_pkey, add primary key (id)");
    assertTrue(isStoredByKey("t"));
  }
}
