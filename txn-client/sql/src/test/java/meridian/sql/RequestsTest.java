package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.engine.Client;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// Tests how many requests each kind of statement sends. Each can cost a cross-region round trip,
/// so an extra request is a regression.
class RequestsTest {
  private final Local local = new Local(1_000);
  private Connection c;

  @BeforeEach
  void fill() throws SQLException {
    c = local.connect();
    each(
        c,
        "create table a(id int primary key, n int, name varchar(20) unique)",
        "create table b(id int primary key, n int)",
        "create table c(id int primary key, a int references a, b int references b)",
        "create index by_n on b(n)",
        "insert into a select x, x, 'name ' || x from generate_series(1, 200) x",
        "insert into b select x, x from generate_series(1, 200) x",
        "insert into c select x, x, x from generate_series(1, 100) x",
        "explain select * from a, b, c"); // The planner reads the statistics of each table once.
  }

  @AfterEach
  void close() throws SQLException {
    c.close();
    local.close();
  }

  private void costs(String requests, String... statements) throws SQLException {
    local.resetRequests();
    each(c, statements);
    assertEquals(requests, local.requests(), String.join("; ", statements));
  }

  /// Creates a table that no other refers to.
  private void createD() throws SQLException {
    each(
        c,
        "create table d(id int primary key, n int)",
        "insert into d select x, x from generate_series(1, 100) x",
        "explain select * from d");
  }

  @Test
  void aStatementAsksOnceWhateverItsRows() throws SQLException {
    costs("1 read, 0 commit", "select * from a where id = 7");
    costs("1 read, 0 commit", "select * from a where id between 7 and 9 and n > 1");
    costs("2 read, 1 commit", "select * from a where name = 'name 7'");
    costs("1 read, 1 commit", "update a set n = n + 1 where id = 7");
    costs("2 read, 1 commit", "delete from a where id = 150"); // also looks for child rows
    costs("1 read, 1 commit", "insert into c values (101, 101, 101)");
    String fifty =
        IntStream.range(102, 150)
            .mapToObj("(%1$d, %1$d, %1$d)"::formatted)
            .collect(Collectors.joining(", "));
    costs("1 read, 1 commit", "insert into c values " + fifty);
  }

  @Test
  void aQueryThatAnIndexCoversNeedsNoCommit() throws SQLException {
    costs("1 read, 0 commit", "select id from a where name = 'name 7'");
    costs("1 read, 0 commit", "select id, n from b where n between 7 and 9");
    costs("1 read, 0 commit", "select max(n) from b where n < 50");
    assertTrue(rows(c, "explain select id from b where n = 7").endsWith("without a commit"));
  }

  @Test
  void aPreparedChangeByKeyReadsOnceAndCommitsOnce() throws SQLException {
    createD();
    for (String change :
        List.of(
            "insert into a(n, id) values (?, ? + 1000)",
            "update a set n = ? where id = ?",
            "update b set n = n + ? where id = ?",
            "delete from d where id = ? + ?")) {
      try (PreparedStatement statement = c.prepareStatement(change)) {
        // The driver prepares a statement at the server on its fifth run.
        for (int id = 1; id <= 7; id++) {
          statement.setInt(1, 50);
          statement.setInt(2, id);
          local.resetRequests();
          assertEquals(1, statement.executeUpdate(), change);
        }
        assertEquals("1 read, 1 commit", local.requests(), change);
      }
    }
  }

  @Test
  void pgbenchsBlockReadsOnceForEachStatement() throws SQLException {
    createD();
    each(c, "create table history(account int, delta int)");
    String[] block = {
      "begin",
      "update a set n = n + 5 where id = 1",
      "select n from a where id = 1",
      "update b set n = n + 5 where id = 1",
      "update d set n = n + 5 where id = 1",
      "insert into history values (1, 5)",
      "commit"
    };
    each(c, block); // The session learns that its blocks do better without a snapshot.
    costs("5 read, 1 commit", block);
  }

  @Test
  void aTransactionAsksForEachReadAndCommitsOnce() throws SQLException {
    costs(
        "4 read, 1 commit", // Each table is in a shard of its own, and needs that shard's ceiling.
        "begin",
        "select n from a where id = 1",
        "select n from b where id = 1",
        "update a set n = n - 1 where id = 1",
        "update b set n = n + 1 where id = 1",
        "commit");
  }

  @Test
  void aJoinAsksAsOftenAsItIsDeep() throws SQLException {
    each(c, "analyze");
    costs(
        "3 read, 1 commit",
        "select * from c join a on c.a = a.id join b on c.b = b.id where a.n > 0");
    String plan = rows(c, "explain analyze select * from c join a on c.a = a.id");
    assertTrue(plan.contains("request(s) for"), plan);
    assertTrue(rows(c, "explain select * from a where id = 1").endsWith("without a commit"));
    assertTrue(rows(c, "explain select * from a, b").endsWith("a commit validates"));
  }

  @Test
  void aDroppedTableLeavesNothing() throws SQLException {
    each(c, "drop table c");
    each(c, "drop table a", "drop table b");
    assertEquals(1, local.database().scan(meridian.model.KeyRange.ALL).list().size());
  }

  @Test
  void childrenThatShareTheirParentsAskOnce() throws SQLException {
    costs(
        "1 read, 1 commit",
        "insert into c select 1000 + x, 1 + x / 3, 1 from generate_series(1, 300) x");
  }

  @Test
  void keysThatFollowEachOtherAreReadAsOneRange() throws SQLException {
    costs("1 read, 1 commit", "insert into b select x, 0 from generate_series(1001, 3500) x");
    each(c, "insert into b values (4020, 0), (4030, 0)");
    String over = "insert into b select x, 1 from generate_series(4001, 4050) x";
    assertEquals("23505", Local.state(c, over));
    each(c, over + " on conflict do nothing");
    assertEquals("50 48", rows(c, "select count(*), sum(n) from b where id > 4000"));
  }

  @Test
  void aLoadReadsOneRangeOfAnyKeysAndEachKeyIfOthersLieThere() throws Exception {
    // The first read of each checks the table's columns before the data arrive.
    assertEquals("2 read, 1 commit", load(1500, x -> 1000 + 3 * x));
    assertEquals("3 read, 1 commit", load(50, x -> 1001 + 3 * x));
    assertEquals(
        "23505",
        assertThrows(SQLException.class, () -> load(50, x -> 1002 + 3 * x + x / 50)).getSQLState());
  }

  private String load(int rows, IntUnaryOperator key) throws SQLException, IOException {
    String data =
        IntStream.rangeClosed(1, rows)
            .map(key)
            .mapToObj("%d\t0\n"::formatted)
            .collect(Collectors.joining());
    local.resetRequests();
    c.unwrap(PGConnection.class).getCopyAPI().copyIn("copy b from stdin", new StringReader(data));
    return local.requests();
  }

  @Test
  void insertsOfKeysBetweenEachOtherAreNoConflict() throws SQLException {
    try (Connection other = local.connect()) {
      each(c, "begin", "insert into b select 1000 + 2 * x, 0 from generate_series(1, 50) x");
      each(other, "insert into b select 1001 + 2 * x, 0 from generate_series(1, 50) x");
      each(c, "commit");
    }
  }

  @Test
  void aJoinReadsEachPageOnceAndLittleOfATableThatIsLargerThanExpected() throws SQLException {
    each(
        c,
        "create table big(id int primary key)",
        "create table few(big int)",
        "insert into few select 1000 * x from generate_series(1, 40) x",
        "analyze",
        "insert into big select x from generate_series(1, 30000) x");
    try (var client = new Client(local.database())) {
      assertEquals(
          "30", client.rows("select count(big.id) from few left join big on big.id = few.big"));
      long scanned = client.cost().keys();

      assertTrue(scanned < 8_000, scanned + " rows");
    }
  }
}
