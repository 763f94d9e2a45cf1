package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A query reads no rows if the entries of its index have all the columns that it needs.
class IndexOnlyScanTest {
  private final PlacedStore store = new PlacedStore();
  private final Connection c = store.connect();
  private final Connection other = store.connect();

  IndexOnlyScanTest() throws SQLException {}

  @BeforeEach
  void create() throws SQLException {
    each(
        c,
        "create table t(id int primary key, n int, note text)",
        "create index on t(n)",
        "insert into t values (1, 10, 'a'), (2, 20, 'b'), (3, null, 'c')",
        "set meridian.replay = off");
  }

  @AfterEach
  void close() throws SQLException {
    store.close();
  }

  private boolean isIndexOnly(String query) throws SQLException {
    return rows(c, "explain " + query).contains("Index Only Scan");
  }

  @Test
  void aLookupTakesOneRequest() throws SQLException {
    String plan = rows(c, "explain analyze select id, n from t where n = 20");
    assertTrue(plan.contains("1 request(s) for 1 keys"), plan);
    assertEquals("3 null", rows(c, "select id, n from t where n is null"));
    assertFalse(isIndexOnly("select note from t where n = 20"));
    assertFalse(isIndexOnly("select id from t where n = 20 for update"));
  }

  @Test
  void theIndexThatHasAllColumnsIsPreferred() throws SQLException {
    each(c, "create index on t(n, note)");
    assertTrue(isIndexOnly("select note from t where n = 20"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          smallint      | -2                          | true
          boolean       | true                        | true
          text          | é😀                         | true
          char(4)       | a                           | true
          bytea         | \\x00ff                     | true
          numeric(6, 2) | 1.5                         | true
          date          | 1969-07-20                  | true
          time          | 10:00:00.25                 | true
          timetz        | 10:00+02                    | true
          timestamp     | infinity                    | true
          timestamptz   | 2020-02-02 10:00:00.25+02   | true
          inet          | 10.0.0.1/8                  | true
          mood          | ok                          | true
          instant       | 2020-02-02 10:00+02         | true
          price         | 1.5                         | true
          uuid          | a0eebc999c0b4ef8bb6d6bb9bd380a11 | true
          numeric       | 1.50                        | false
          float8        | -0                          | false
          citext        | Abc                         | false
          bpchar        | 'a  '                       | false
          interval      | 24 hours                    | false
          jsonb         | [1.50]                      | false
          numeric(6, 2)[] | {1.5}                     | false
          """)
  void aValueIsTakenFromAKeyOnlyIfThatKeepsAllOfIt(String type, String value, boolean isExact)
      throws SQLException {
    each(
        c,
        "create extension citext",
        "create type mood as enum ('ok')",
        "create domain instant as timestamptz",
        "create domain price as numeric(6, 2)",
        "create table u(k %1$s, id int, n int, v %1$s, w %1$s, primary key (k, id))"
            .formatted(type),
        "create index on u(n, v, id)",
        "create index on u(id, w) where id > 0",
        "insert into u values ('%1$s', 7, 1, '%1$s', '%1$s')".formatted(value));
    String stored = rows(c, "select v::text from u");
    for (String column : List.of("k", "v")) {
      String query = "select %s::text from u where n = 1".formatted(column);
      assertEquals(isExact, isIndexOnly(query), query);
      assertEquals(stored, rows(c, query), query);
    }
    assertEquals(stored, rows(c, "select w::text from u where id = 7"), "in a partial index");
    assertTrue(isIndexOnly("select id from u where n = 1"));
    assertEquals("7", rows(c, "select id from u where n = 1"));
  }

  @Test
  void everyKindOfTableAndIndexGivesItsColumns() throws SQLException {
    String columns = "(home text, id int, n int, note text";
    for (String table :
        List.of(
            ")",
            ", primary key (id)) tablespace eu",
            ", primary key (id)) with (replicated)",
            ", primary key (home, id)) with (tablespace_column = 'home')")) {
      for (String index :
          List.of("index on u(n, id)", "index on u(n, upper(note), id) where n > 0")) {
        each(
            c,
            "create table u" + columns + table,
            "create " + index,
            "insert into u values ('eu', 1, 5, 'a'), ('us', 2, 5, null), ('us', 3, 6, 'c')");
        String query = "select id, n from u where n = 5 and n > 0 order by id";
        assertTrue(isIndexOnly(query), table + index);
        assertEquals("1 5;2 5", rows(c, query), table + index);
        each(c, "drop table u");
      }
    }
  }

  @Test
  void aStatementSeesEarlierWritesButNotItsOwn() throws SQLException {
    each(c, "begin", "update t set id = 5 where id = 1");
    assertEquals("5", rows(c, "select id from t where n = 10"));
    assertEquals(
        "10;20",
        rows(
            c,
            "with changed as (update t set n = n + 1) select n from t where n between 1 and 99 order by n"));
  }

  @Test
  void aTransactionConflictsOnlyWithChangesOfWhatItHasRead() throws SQLException {
    String[][] cases = {
      {"update t set note = 'other' where id = 1", "ok"},
      {"update t set id = 4 where id = 1", "40001"},
      {"insert into t values (5, 10)", "40001"},
      {"update t set n = 11 where id = 5", "40001"},
      {"delete from t where id = 4", "40001"}
    };
    for (String[] one : cases) {
      each(c, "begin", "select id from t where n = 10");
      each(other, one[0]);
      each(c, "update t set note = 'own' where id = 3");
      assertEquals(one[1], state(c, "commit"), one[0]);
    }
  }
}
