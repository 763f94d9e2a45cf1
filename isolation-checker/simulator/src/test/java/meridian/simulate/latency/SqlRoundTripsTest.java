package meridian.simulate.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import meridian.sql.syntax.SqlError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Measures the wide-area round trips of SQL in virtual time, and compares them with the manual's.
@Tag("slow")
class SqlRoundTripsTest {
  private static final Path MANUAL = Path.of("../../docs/sql/regions.md");

  /// After this time, a gateway checks a sequence's block before it uses it.
  private static final long IDLE_MICROS = 1_100_000;

  /// @param statements each `#` stands for a number that no earlier run has used
  private record Operation(String name, String... statements) {}

  private static final String BY_KEY = "select name from users where id = #";
  private static final String UPDATE = "update users set spent = spent + 1 where id = #";
  private static final String INSERT = "insert into orders values (1000 + #, #, #)";

  private static final List<Operation> OPERATIONS =
      List.of(
          new Operation("select by key", BY_KEY),
          new Operation("select by index", "select name from users where email = 'user#'"),
          new Operation(
              "join",
              "select p.name from orders o join products p on p.id = o.product where o.buyer = #"),
          new Operation("update by key", UPDATE),
          new Operation("insert", "insert into events(note) values ('#')"),
          new Operation("insert with foreign keys", INSERT),
          new Operation("select, insert, update", "begin", BY_KEY, INSERT, UPDATE, "commit"),
          new Operation(
              "the same, `SERIALIZABLE`",
              "begin isolation level serializable",
              BY_KEY,
              INSERT,
              UPDATE,
              "commit"));

  private final SqlRegions regions = new SqlRegions();
  private int used;

  @BeforeEach
  void createShop() {
    regions.run("oregon", SqlRegions.TABLESPACES.toArray(String[]::new));
    regions.run(
        "oregon",
        "create table products(id int primary key, name text)",
        "create table users(id int primary key, email text unique, name text, spent int)",
        "create table orders(id int primary key, buyer int references users, product int references products)",
        "create table events(id uuid primary key default gen_random_uuid(), note text)",
        "insert into products select x, 'product' from generate_series(1, 400) x",
        "insert into users select x, 'user' || x, 'name', 0 from generate_series(1, 400) x",
        "insert into orders select x, x, x from generate_series(1, 400) x");
  }

  /// Runs an operation until the session has its definitions, and returns the last cost.
  private long trips(String region, boolean isReadCommitted, Operation operation) {
    regions.run(region, "set meridian.read_committed = " + (isReadCommitted ? "on" : "off"));
    var costs = new ArrayList<SqlRegions.Cost>();
    while (costs.size() < 3) {
      String number = String.valueOf(++used);
      regions.pause(3 * SqlRegions.ROUND_TRIP_MICROS);
      costs.add(
          regions.run(
              region,
              Stream.of(operation.statements())
                  .map(text -> text.replace("#", number))
                  .toArray(String[]::new)));
    }
    SqlRegions.Cost cost = costs.getLast();
    assertEquals(cost.elapsed(), cost.reported(), "the count of " + operation.name());
    return cost.elapsed();
  }

  private void place(String tablespace) {
    regions.run("oregon", "alter table products set (replicated = true)");
    for (String table : List.of("users", "orders", "events")) {
      regions.run("oregon", "alter table %s set tablespace %s".formatted(table, tablespace));
    }
  }

  /// Returns the counts of each operation, at the default level and at READ COMMITTED.
  private List<String> column(String region) {
    var counts = new ArrayList<String>();
    for (Operation operation : OPERATIONS) {
      counts.add(trips(region, false, operation) + "/" + trips(region, true, operation));
    }
    return counts;
  }

  @Test
  void theManualHasTheMeasuredCounts() throws IOException {
    var columns = new ArrayList<>(List.of(column("oregon"), column("belgium")));
    place("eu");
    columns.add(column("belgium"));
    place("wide");
    regions.run("belgium", "set meridian.home = wide");
    columns.add(column("belgium"));
    var table = new StringBuilder();
    for (int row = 0; row < OPERATIONS.size(); row++) {
      table.append('|').append(OPERATIONS.get(row).name()).append('|');
      for (List<String> column : columns) {
        table.append(column.get(row)).append('|');
      }
      table.append('\n');
    }
    assertTrue(Files.readString(MANUAL).contains(table), "measured:\n" + table);
  }

  @Test
  void aRegionThatIsCutOffKeepsItsTablesAndTheReplicatedOnes() {
    place("eu");
    List<String> none = Collections.nCopies(OPERATIONS.size(), "0/0");
    assertEquals(none, column("belgium"));
    regions.cutOff("belgium");
    regions.pause(100 * SqlRegions.ROUND_TRIP_MICROS);
    assertEquals(none, column("belgium"));
    for (String level : List.of("off", "on")) {
      regions.run("belgium", "set meridian.read_committed = " + level);
      var orphan =
          assertThrows(
              SqlError.class, () -> regions.run("belgium", "insert into orders values (0, 1, 0)"));
      assertEquals("23503", orphan.state());
    }
  }

  @Test
  void aDistantWriterWaitsForTheHolderOfItsRow() {
    String increment = UPDATE.replace("#", "1");
    regions.run("belgium", "set meridian.read_committed = on", increment);
    regions.run(
        "taiwan",
        "set meridian.read_committed = on",
        "begin",
        "select * from users where id = 1 for update");
    regions.start("belgium", increment);
    regions.pause(15 * SqlRegions.ROUND_TRIP_MICROS);
    assertTrue(regions.isRunning("belgium"));
    regions.run("taiwan", "update users set spent = 10 * spent where id = 1", "commit");
    regions.await("belgium");
    // The replica in Taiwan has not heard of that commit yet.
    assertEquals(
        List.of("11"),
        regions.run("taiwan", "select spent from users where email = 'user1'").rows());
  }

  @ParameterizedTest
  @ValueSource(strings = {"oregon", "taiwan"}) // a deposed leader, and a follower
  void aQueryMissesNoCommit(String isolated) {
    String query = "select sum(spent) from users where email in ('user1', 'user2')";
    regions.run(isolated, "set meridian.read_committed = on", UPDATE.replace("#", "1"), query);
    regions.cutOff(isolated);
    regions.pause(25 * SqlRegions.ROUND_TRIP_MICROS);
    regions.run("belgium", UPDATE.replace("#", "2"));
    regions.start(isolated, query);
    regions.pause(5 * SqlRegions.ROUND_TRIP_MICROS);
    regions.reconnect();
    assertEquals(List.of("2"), regions.await(isolated).rows());
  }

  @Test
  void aTransactionThatIsRolledBackHasReadOneSnapshot() {
    String both = "update users set spent = spent + 1 where id in (1, 2)";
    String spent = "select spent from users where id = ";
    regions.run("oregon", both);
    assertEquals(List.of("1"), regions.run("taiwan", "begin", spent + 1).rows());
    regions.run("oregon", both);
    regions.pause(3 * SqlRegions.ROUND_TRIP_MICROS);
    assertEquals(List.of("1"), regions.run("taiwan", spent + 2, "rollback").rows());
  }

  @Test
  void aSnapshotMissesNoCommitAfterTheClocksHaveJumped() {
    String query = "select spent from users where id = 1";
    regions.pause(10 * SqlRegions.ROUND_TRIP_MICROS);
    regions.run("taiwan", query);
    for (String begin : List.of("begin", "begin read only", "begin isolation level serializable")) {
      regions.stepClocks(1_000_000);
      regions.pause(2_000_000);
      List<String> written =
          regions.run("oregon", UPDATE.replace("#", "1") + " returning spent").rows();
      assertEquals(written, regions.run("taiwan", begin, query, "commit").rows(), begin);
    }
  }

  @Test
  void aLockWithinAFunctionWaitsAsLongAsItIsHeld() {
    regions.run(
        "belgium",
        """
        create function locked(wanted int) returns int language plpgsql as $$
        declare result int;
        begin
          select spent into result from users where id = wanted for update;
          return result;
        end $$""",
        "set meridian.read_committed = on");
    regions.run(
        "taiwan",
        "set meridian.read_committed = on",
        "begin",
        "update users set spent = 7 where id = 1");
    regions.start(
        "belgium", "insert into events(note) values (locked(1))", "select note from events");
    regions.pause(40 * SqlRegions.ROUND_TRIP_MICROS); // the default level waits for 5 seconds
    regions.run("taiwan", "commit");
    assertEquals(List.of("7"), regions.await("belgium").rows());
  }

  @Test
  void anIdleSequenceNoticesARestartThatItsNearestReplicaLacks() {
    String next = "select nextval('invoices')";
    regions.run("taiwan", "create sequence invoices", next);
    regions.pause(3 * SqlRegions.ROUND_TRIP_MICROS);
    regions.cutOff("taiwan");
    regions.run("oregon", "alter sequence invoices restart with 2");
    assertEquals(List.of("2"), regions.run("oregon", next).rows());
    regions.pause(IDLE_MICROS);
    regions.start("taiwan", next);
    regions.pause(5 * SqlRegions.ROUND_TRIP_MICROS);
    regions.reconnect();
    assertNotEquals(List.of("2"), regions.await("taiwan").rows());
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  void anInsertWithAnIdleSequenceTakesOneRoundTrip(String isReadCommitted) {
    String insert = "insert into invoices default values returning id";
    regions.run("oregon", "create table invoices(id serial primary key, n int)");
    var ids = new ArrayList<Integer>();
    for (String region : List.of("taiwan", "belgium")) {
      regions.run(region, "set meridian.read_committed = " + isReadCommitted, insert);
    }
    // Belgium first uses its block. Then each region finds that the other has moved the counter.
    for (String region : List.of("belgium", "belgium", "taiwan", "belgium", "taiwan", "taiwan")) {
      regions.pause(IDLE_MICROS);
      SqlRegions.Cost cost = regions.run(region, insert);
      assertEquals(1, cost.elapsed(), region + " after " + ids);
      ids.add(Integer.valueOf(cost.rows().getFirst()));
    }
    assertEquals(List.of(18, 19, 33, 34, 35, 36), ids);
    assertEquals(List.of("37"), regions.run("oregon", insert).rows());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIdleInsertNoticesWhatItsNearestReplicaLacks(boolean isRestart) {
    String insert = "insert into invoices values (nextval('numbers')) returning id";
    regions.run("taiwan", "create sequence numbers", "create table invoices(id int)", insert);
    regions.run("oregon", isRestart ? "select 1" : insert);
    regions.pause(IDLE_MICROS);
    regions.cutOff("taiwan");
    regions.run("oregon", isRestart ? "alter sequence numbers restart with 2" : "select 1");
    regions.run("belgium", insert, insert);
    regions.start("taiwan", insert);
    regions.pause(5 * SqlRegions.ROUND_TRIP_MICROS);
    regions.reconnect();
    regions.await("taiwan");
    assertEquals(
        List.of(),
        regions.run("oregon", "select id from invoices group by id having count(*) > 1").rows());
  }

  @Test
  void anIdleInsertThatFailsUsesUpItsValue() {
    String insert = "insert into invoices default values returning id";
    regions.run("oregon", "create table invoices(id serial primary key)");
    regions.run("taiwan", insert);
    regions.run("oregon", insert, "insert into invoices values (33)");
    regions.pause(IDLE_MICROS);
    assertEquals(
        "23505", assertThrows(SqlError.class, () -> regions.run("taiwan", insert)).state());
    regions.pause(IDLE_MICROS);
    assertEquals(List.of("34"), regions.run("taiwan", insert).rows());
  }

  @Test
  void currvalShowsNoValueThatAnIdleInsertHasFailedToReserve() {
    String insert = "insert into invoices default values returning id";
    regions.run(
        "oregon",
        "create sequence numbers",
        "create table invoices(id int default nextval('numbers'))");
    regions.run("taiwan", insert);
    regions.run("oregon", insert);
    regions.pause(IDLE_MICROS);
    regions.cutOff("taiwan");
    assertThrows(SqlError.class, () -> regions.run("taiwan", insert));
    regions.reconnect();
    regions.pause(25 * SqlRegions.ROUND_TRIP_MICROS);
    for (String call : List.of("currval('numbers')", "lastval()")) {
      assertThrows(SqlError.class, () -> regions.run("taiwan", "select " + call), call);
    }
  }

  @Test
  void explainAnalyzeNamesTheCauses() {
    regions.run(
        "taiwan", "select * from users where id = 400", "select * from orders where id = 1");
    assertEquals(
        "-- wide-area round trips: 1 (read of users)",
        explained("select * from users where id = 400"));
    assertEquals(
        "-- wide-area round trips: 1 (commit of orders)",
        explained("delete from orders where id = 400"));
    regions.run("taiwan", "begin");
    assertEquals(
        "-- wide-area round trips: 1 (read of users)",
        explained("select * from users where id = 400"));
    assertEquals("-- wide-area round trips: 0", explained("select * from users where id = 398"));
    regions.run("taiwan", "commit", "set meridian.read_committed = on", "begin");
    assertEquals(
        "-- wide-area round trips: 1 (read of users)",
        explained("select * from users where id = 399"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  void explainAnalyzeCountsWhatTheStatementTakesAlone(String level) {
    for (Operation operation : OPERATIONS) {
      if (operation.statements().length == 1) {
        long alone = trips("taiwan", level.equals("on"), operation);
        regions.pause(3 * SqlRegions.ROUND_TRIP_MICROS);
        String count = explained(operation.statements()[0].replace("#", "" + ++used));
        assertTrue(count.contains("trips: " + alone + " "), operation.name() + count);
      }
    }
  }

  private String explained(String statement) {
    return regions.run("taiwan", "explain analyze " + statement).rows().getLast();
  }
}
