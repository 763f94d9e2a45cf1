package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.problems;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import meridian.client.Database;
import meridian.model.ClusterEpoch;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.session.Session;
import meridian.txn.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests tables in one tablespace, replicated tables, and moves between these placements.
@Tag("slow")
class TablespaceTest {
  private static final String COLUMNS = "(id int primary key, email text unique, n int)";
  private static final String ROWS =
      "insert into t select x, 'secret' || x, x from generate_series(1, 12) x";
  private static final Set<String> EVERYWHERE = Set.of("eu", "us", "pg_default");

  private final PlacedStore store = new PlacedStore();
  private final Database kv = store.local.database();
  private final Connection c = store.connect();
  private final Connection other = store.connect();

  TablespaceTest() throws SQLException {}

  @AfterEach
  void close() throws SQLException {
    store.close();
  }

  private TableDefinition table(String name) {
    return store.catalog().table(name).orElseThrow();
  }

  private long number(String tablespace) {
    return new Tablespaces(store.catalog()).number(tablespace);
  }

  private String placement() {
    return new Tablespaces(store.catalog()).describe(table("t"));
  }

  @Test
  void noSchemaChangeTakesValuesOutOfATablespace() throws SQLException {
    each(
        c,
        "create table t(id text primary key, email text unique, n int) tablespace eu",
        "insert into t select 'secret' || x, 'secret' || x, x from generate_series(1, 1100) x");
    c.unwrap(Session.class).steps().setRows(40);
    for (String change :
        List.of(
            "analyze t",
            "create index by_n on t(n, email)",
            "alter table t alter column n type numeric(12, 2)",
            "alter table t alter column n type text using 'secret' || n",
            "alter table t rename to u; alter table u rename to t",
            "alter table t drop constraint t_pkey",
            "truncate t",
            "insert into t values ('secret', 'secret', 'secret')",
            "truncate t; alter table t add primary key(id); insert into t(id) values ('secret')")) {
      each(c, change);
      assertEquals(
          change.equals("truncate t") ? Set.of() : Set.of("eu"), store.holdersOf("secret"), change);
      assertEquals("eu", placement(), change);
    }
    each(c, "insert into t select 'secret' || x, null, null from generate_series(1, 20) x");
    assertTrue(store.during("create index by_id on t(n, id)", 1, PlacedStore.DIE));
    assertEquals(Set.of("eu"), store.holdersOf("secret"));
    each(c, "create table copy tablespace eu as select * from t", "drop table t");
    assertEquals(Set.of("eu"), store.holdersOf("secret"));
    each(c, "drop table copy");
    assertEquals(List.of(), kv.scan(KeyRange.prefix(SqlKeyLayout.tablespace(number("eu")))).list());
  }

  @Test
  void aMoveKeepsTheWritesOfEveryStep() throws SQLException {
    each(c, "create table t" + COLUMNS, ROWS, "create table model" + COLUMNS);
    each(c, "insert into model select * from t");
    Map<String, Set<String>> moves =
        Map.of(
            "set tablespace eu", Set.of("eu"),
            "set (replicated = true)", EVERYWHERE,
            "set tablespace us", Set.of("us"),
            "set tablespace pg_default", Set.of("pg_default"));
    int[] round = {100};
    for (int step = 1; step <= 8; step++) {
      for (String move : new TreeSet<>(moves.keySet())) {
        store.during(
            "alter table t " + move,
            step,
            () -> {
              int fresh = round[0]++;
              for (String name : List.of("t", "model")) {
                each(
                    other,
                    "update %s set id = -id, email = email || 'x' where mod(n, 3) = 0"
                        .formatted(name),
                    "delete from %1$s where n = (select min(n) from %1$s)".formatted(name),
                    "insert into %s values (%2$d, 'secret%2$d', %2$d)".formatted(name, fresh));
              }
            });
        assertEquals(rows(c, "select * from model"), rows(other, "select * from t"), move);
        assertEquals("", problems(c, "t"));
        each(c, "update t set email = email || 'marker' where id = (select max(id) from t)");
        assertEquals(moves.get(move), store.holdersOf("marker"));
        each(c, "update t set email = replace(email, 'marker', '')");
      }
    }
    assertTrue(round[0] > 115, "few moves took several steps: " + round[0]);
    assertEquals(List.of(), store.catalog().all(Definition.Dropped.class));
  }

  @Test
  void anInterruptedMoveIsResumedOrTakenBack() throws SQLException {
    each(c, "create table t" + COLUMNS + " tablespace us", ROWS);
    assertTrue(store.during("alter table t set tablespace eu", 4, PlacedStore.DIE));
    assertEquals("us; copying to eu", placement());
    assertTrue(problems(c, "t").startsWith("copy in eu is not filled"));
    each(c, "alter table t set tablespace us");
    assertEquals(Set.of("us"), store.holdersOf("secret"));
    assertTrue(store.during("alter table t set tablespace eu", 4, PlacedStore.DIE));
    // Of the six steps, two are left. The next report is about the old keys.
    assertTrue(
        store.during("alter table t set tablespace eu", 3, () -> assertEquals("eu", placement())));
    assertEquals(Set.of("eu"), store.holdersOf("secret"));
    assertEquals("12", rows(other, "select count(*) from t where email like 'secret%'"));
    assertEquals("", problems(c, "t"));
  }

  @Test
  void aCopyThatIsAbandonedAndBegunAgainStartsFromTheFirstKey() throws SQLException {
    each(c, "create table t" + COLUMNS, ROWS);
    store.during(
        "alter table t set tablespace eu",
        3,
        () -> {
          each(other, "alter table t set tablespace pg_default");
          store.during("alter table t set tablespace eu", 1, PlacedStore.DIE);
        });
    assertEquals("eu", placement());
    assertEquals("12", rows(c, "select count(*) from t"));
    assertEquals("", problems(c, "t"));
    assertTrue(store.during("alter table t set tablespace us", 3, PlacedStore.DIE));
    assertTrue(store.during("alter table t set tablespace pg_default", 1, PlacedStore.DIE));
    each(c, "alter table t set tablespace us");
    assertEquals("12", rows(c, "select count(*) from t"));
    each(c, "alter table t set tablespace eu");
    PlacedStore.Action overtake = () -> each(other, "alter table t set tablespace pg_default");
    var lost =
        assertThrows(
            SQLException.class, () -> store.during("alter table t set tablespace us", 1, overtake));
    assertEquals("55006", lost.getSQLState());
  }

  @Test
  void backfillsAndMovesInterleave() throws SQLException {
    each(c, "create table t" + COLUMNS, ROWS);
    store.during(
        "create index by_n on t(n)", 2, () -> each(other, "alter table t set tablespace eu"));
    assertEquals("", problems(c, "t"));
    store.during(
        "alter table t set (replicated)",
        8,
        () ->
            each(
                other,
                "create unique index by_both on t(n, email)",
                "drop index by_n",
                "alter table t alter column n type numeric(9, 2)"));
    assertEquals("", problems(c, "t"));
    assertEquals("78.00", rows(c, "select sum(n) from t"));
  }

  @Test
  void aTransactionThatWroteBeforeAMoveCannotCommit() throws SQLException {
    each(c, "create table t" + COLUMNS + " with (replicated = true)", ROWS);
    each(other, "set meridian.replay = off", "begin", "insert into t values (20, 'late', 0)");
    each(c, "create tablespace asia with (regions = 'taiwan')");
    assertEquals("40001", state(other, "commit"));
    each(other, "insert into t values (20, 'late', 0)");
    assertEquals(Set.of("asia", "eu", "us", "pg_default"), store.holdersOf("late"));
    assertEquals("", problems(c, "t"));
    each(c, "drop tablespace eu", "drop tablespace us");
    assertEquals("13", rows(other, "select count(*) from t"));
    assertEquals(Set.of("asia", "pg_default"), store.holdersOf("late"));
  }

  @Test
  void aReplicatedTableIsReadAtHomeAndLockedInItsPrimaryCopy() throws SQLException {
    each(
        c,
        "create table t" + COLUMNS + " with (replicated = true)",
        ROWS,
        "create table child(id int primary key, t int references t on delete cascade) tablespace us",
        "insert into child values (1, 1)",
        "select * from t where email = 'secret3'");
    assertEquals(Set.of("us"), store.read(c, "select * from t where email = 'secret2'"));
    assertEquals(Set.of("us"), store.read(c, "insert into child values (2, 2)"));
    assertEquals("23503", state(c, "insert into child values (3, 99)"));
    each(c, "set meridian.home = eu");
    assertEquals(Set.of("eu"), store.read(c, "select * from t where email = 'secret2'"));
    each(c, "begin", "delete from t where id = 1", "update t set n = 0 where id = 2");
    assertEquals("2 0;3 3", rows(c, "select id, n from t where id < 4"));
    each(c, "commit");
    assertEquals("2", rows(other, "select id from child"));
    assertEquals("", problems(c, "t, child"));
  }

  @Test
  void holdersOfOneRowLockInDifferentHomesCannotBothCommit() throws SQLException {
    each(c, "create table t" + COLUMNS + " with (replicated = true)", ROWS);
    each(c, "create table log(n int) tablespace eu", "set meridian.home = eu");
    // The fake coordinator has no turns, so only the commit can exclude one of them.
    for (String lock :
        List.of(
            "select * from t where id = 1 for update",
            "with seen as (select n from t where id = 1) update t set n = n + 1 where id = 1 and exists (select from seen)")) {
      for (Connection one : List.of(c, other)) {
        each(
            one,
            "set meridian.read_committed = on",
            "set meridian.replay = off",
            "begin",
            lock,
            "insert into log select count(*) from log");
      }
      assertEquals("ok", state(c, "commit"));
      assertEquals("40001", state(other, "commit"), lock);
    }
    // A serializable writer leaves no mark, so only the validation of the row can notice it.
    String increment = "update t set n = n + 1 where id = 2";
    List<Key> stamps = table("t").keys().stamps();
    each(c, "begin");
    assertEquals(Set.of("pg_default"), store.read(c, increment, key -> !stamps.contains(key)));
    each(other, "set meridian.read_committed = off", increment);
    assertEquals("40001", state(c, "commit"));
  }

  @Test
  void checkTableComparesTheCopies() throws SQLException {
    each(c, "create table t" + COLUMNS + " with (replicated)", ROWS);
    Entry row = kv.scan(table("t").keys().rows().getFirst()).list().getFirst();
    kv.withReservedKeys().delete(SqlKeyLayout.in(number("eu"), row.key()));
    kv.withReservedKeys().put(SqlKeyLayout.in(number("us"), row.key().next()), row.value());
    assertTrue(
        problems(c, "t")
            .matches(
                "copy in eu .* is missing or differs;copy in us .* is not in the primary copy"),
        problems(c, "t"));
  }

  @Test
  void triggersAndUpsertsWriteEveryCopy() throws SQLException {
    each(
        c,
        "create table t(id int primary key, email text unique, n int) with (replicated)",
        ROWS,
        "create table source(id int primary key) tablespace eu",
        "create function f() returns trigger language plpgsql as $$ begin update t set n = n + (select count(*) from t) where id = new.id; return new; end $$",
        "create trigger g after insert on source for each row execute function f()",
        "insert into source values (1), (2)",
        "begin",
        "update t set email = 'spare' where id = 1",
        "update t set email = 'secret1' where id = 2",
        "update t set email = 'secret2' where id = 1",
        "commit",
        "insert into t values (3, 'new', 0) on conflict (id) do update set email = excluded.email");
    assertEquals("secret2 13;secret1 14;new 3", rows(other, "select email, n from t where id < 4"));
    assertEquals("", problems(c, "t, source"));
  }

  @Test
  void aDumpRecreatesThePlacement() throws SQLException {
    each(
        c,
        "create table t" + COLUMNS + " tablespace eu",
        ROWS,
        "create table r(a int) with (replicated)");
    String dump = PlacedStore.dump(c);
    try (var empty = new Local(3);
        Connection copy = empty.connect()) {
      each(copy, dump.split(";\n"));
      assertEquals(dump, PlacedStore.dump(copy));
    }
    assertTrue(
        dump.substring(0, dump.indexOf("CREATE TABLE "))
            .contains(
                "CREATE TABLESPACE IF NOT EXISTS eu WITH (regions = 'belgium', survive = 'node');"),
        dump);
    assertTrue(
        dump.contains(") TABLESPACE eu;") && dump.contains(") WITH (replicated = true);"), dump);
  }

  @Test
  void aRecoveryEndsTheUseOfALostPlacement() throws SQLException {
    each(c, "create table t" + COLUMNS, ROWS);
    List<Entry> catalog = kv.scan(SqlKeyLayout.definitions()).list();
    each(other, "alter table t set tablespace eu", "create table lost(a int) tablespace us");
    long lost = table("lost").number();
    kv.withReservedKeys()
        .transact(
            tx -> {
              tx.scan(SqlKeyLayout.definitions()).list().forEach(entry -> tx.delete(entry.key()));
              catalog.forEach(entry -> tx.put(entry.key(), entry.value()));
            });
    assertEquals(
        Set.of("t", "table number " + lost),
        CatalogFence.raise(kv, new ClusterEpoch(1, 1, 1), List.of()).keySet());
    each(other, "insert into t values (50, 'after', 0)");
    assertEquals(Set.of("pg_default"), store.holdersOf("after"));
    assertEquals("42P01", state(other, "insert into lost values (1)"));
    assertEquals("55000", state(c, "alter table t set tablespace eu"));
  }

  @Test
  void aRecoveryRestampsTheCopiesThatAreLeft() throws SQLException {
    each(c, "create table t" + COLUMNS + " with (replicated)");
    Key inEu = table("t").keys().stamp(number("eu"));
    Value before = kv.get(inEu).orElseThrow();
    List<KeyRange> lost = List.of(KeyRange.prefix(SqlKeyLayout.tablespace(number("eu"))));
    assertEquals(Map.of(), CatalogFence.raise(kv, new ClusterEpoch(1, 1, 1), lost));
    assertEquals(before, kv.get(inEu).orElseThrow());
    assertEquals(
        Value.number(table("t").stamp()),
        kv.get(table("t").keys().stamp(number("us"))).orElseThrow());
  }

  @Test
  void whatCannotBePlacedIsRefused() throws SQLException {
    each(
        c,
        "create table t" + COLUMNS + " tablespace eu",
        "create materialized view m as select 1 a");
    String[][] cases = {
      {"42710", "create tablespace eu with (regions = 'belgium')"},
      {"ok", "create tablespace if not exists eu with (regions = 'taiwan')"},
      {"42939", "create tablespace pg_x with (regions = 'a')"},
      {"0A000", "create tablespace x location '/data'"},
      {"22023", "create tablespace x with (regions = 'a, a')"},
      {"22023", "create tablespace x with (survive = 'node')"},
      {"22023", "create tablespace x with (regions = 'a, b', survive = 'region')"},
      {"22023", "create tablespace x with (regions = 'a', survive = 'zone')"},
      {"0A000", "alter tablespace eu rename to europe"},
      {"2BP01", "drop tablespace eu"},
      {"42704", "drop tablespace x"},
      {"ok", "drop tablespace if exists x"},
      {"42704", "create table u(a int) tablespace x"},
      {"42P16", "create table u(a int) with (replicated) tablespace eu"},
      {"22023", "create table u(a int) with (replicated = 2)"},
      {"42704", "alter table t set tablespace x"},
      {"42P01", "alter table u set tablespace eu"},
      {"0A000", "alter table if exists t set tablespace us"},
      {"0A000", "alter table t set tablespace us, add column b int"},
      {"0A000", "alter table t add column b int, set tablespace us"},
      {"0A000", "alter table t set (fillfactor = 50, replicated = true)"},
      {"0A000", "alter table m set tablespace eu"},
      {"0A000", "create materialized view n tablespace eu as select 1 a"},
      {"0A000", "create index on t(n) tablespace pg_default"},
      {"ok", "create index on t(n) tablespace eu"},
      {"42704", "set meridian.home = x"},
      {"42704", "set default_tablespace = x"},
    };
    for (String[] one : cases) {
      assertEquals(one[0], state(c, one[1]), one[1]);
    }
    assertEquals("eu", placement());
    each(
        c,
        "set default_tablespace = us",
        "create table u(a text)",
        "insert into u values ('secret')");
    assertEquals(Set.of("us"), store.holdersOf("secret"));
    each(c, "begin");
    assertEquals("25001", state(c, "alter table t set tablespace us"));
  }
}
