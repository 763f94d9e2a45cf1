package meridian.sql;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
        "insert into a select x, x, 'name ' || x from system_range(1, 200)",
        "insert into b select x, x from system_range(1, 200)",
        "insert into c select x, x, x from system_range(1, 100)");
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
        "insert into c select 1000 + x, 1 + x / 3, 1 from system_range(1, 300)");
  }

  @Test
  void keysThatFollowEachOtherAreReadAsOneRange() throws SQLException {
    costs("1 read, 1 commit", "insert into b select x, 0 from system_range(1001, 3500)");
    each(c, "insert into b values (4020, 0), (4030, 0)");
    String over = "insert into b select x, 1 from system_range(4001, 4050)";
    assertEquals("23505", Local.state(c, over));
    each(c, over + " on conflict do nothing");
    assertEquals("50 48", rows(c, "select count(*), sum(n) from b where id > 4000"));
  }

  @Test
  void aBulkLoadReadsOneRangeOfAnyKeysAndEachKeyIfOthersLieThere() throws SQLException {
    c.unwrap(SqlSession.class).engine().setBulkLoad(true);
    costs("1 read, 1 commit", "insert into b select 1000 + 3 * x, 0 from system_range(1, 1500)");
    costs("2 read, 1 commit", "insert into b select 1001 + 3 * x, 0 from system_range(1, 50)");
    assertEquals(
        "23505",
        Local.state(c, "insert into b select 1002 + 3 * x + x / 50, 0 from system_range(1, 50)"));
  }

  @Test
  void insertsOfKeysBetweenEachOtherAreNoConflict() throws SQLException {
    try (Connection other = local.connect()) {
      each(c, "begin", "insert into b select 1000 + 2 * x, 0 from system_range(1, 50)");
      each(other, "insert into b select 1001 + 2 * x, 0 from system_range(1, 50)");
      each(c, "commit");
    }
  }

  @Test
  void aJoinReadsEachPageOnceAndLittleOfATableThatIsLargerThanExpected() throws SQLException {
    each(
        c,
        "create table big(id int primary key)",
        "create table few(big int)",
        "insert into few select 1000 * x from system_range(1, 40)",
        "analyze",
        "insert into big select x from system_range(1, 30000)");
    assertEquals("30", rows(c, "select count(big.id) from few left join big on big.id = few.big"));
    long scanned = c.unwrap(SqlSession.class).cost().rowsScanned();
    assertTrue(scanned < 8_000, scanned + " rows");
  }
}
