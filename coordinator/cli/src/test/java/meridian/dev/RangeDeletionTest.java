package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Lease;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.config.ClusterFile;
import meridian.history.Event;
import meridian.history.Op;
import meridian.history.Recorder;
import meridian.jdbc.MeridianDriver;
import meridian.model.Change;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.SqlSpace;
import meridian.model.Timestamp;
import meridian.model.UserSpace;
import meridian.model.Value;
import meridian.paxos.FastPathSettings;
import meridian.program.Program;
import meridian.runtime.Cluster;
import meridian.shell.ShellCommand;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.engine.session.Session;
import meridian.txn.Entry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Range deletion as users see it, on a server with two shards.
@Timeout(120)
class RangeDeletionTest {
  private static final Value ONE = Value.number(1);

  private static DevCluster cluster;
  private static Database db;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    var member = new Cluster.Member(new NodeId(1), new RegionId("oregon"), "127.0.0.1", 0);
    var plan =
        new DevPlan(
            ClusterFile.create("ranges", List.of(member), 2, 1),
            folder,
            Optional.empty(),
            FastPathSettings.OFF);
    cluster = DevCluster.start(plan, Throwable::printStackTrace);
    assertEquals(List.of(), cluster.awaitLeaders(30_000));
    db = Meridian.connect(address());
  }

  @AfterAll
  static void stop() {
    db.close();
    cluster.close();
  }

  @BeforeEach
  void empty() {
    db.withReservedKeys().deleteRange(KeyRange.ALL);
  }

  @Test
  void readersAndWatchersSeePlainDeletions() {
    List<Key> keys = List.of(Key.utf8("a"), Key.utf8("z"));
    Timestamp first = db.put(keys.getFirst(), ONE, Duration.ofHours(1));
    Timestamp before = db.put(keys.getLast(), ONE);
    try (Watch live = db.watch(KeyRange.ALL, From.after(before).withOldValues())) {
      Timestamp deleted = db.deleteRange(KeyRange.ALL);
      for (ReadOptions how : List.of(ReadOptions.STRICT, ReadOptions.SESSION)) {
        assertEquals(List.of(), db.scan(KeyRange.of(Key.EMPTY, Key.utf8("zz")), how).list());
      }
      assertEquals(2, db.getAll(keys, ReadOptions.at(before)).size());
      assertEquals(5, db.add(keys.getFirst(), 5));
      assertTrue(db.lifetime(keys.getFirst()).orElseThrow().isNone());
      List<Change> expected =
          keys.stream()
              .map(
                  key ->
                      new Change(
                          key,
                          deleted,
                          Optional.empty(),
                          Optional.of(ONE),
                          Lifetime.none(),
                          Optional.of(key.equals(keys.getFirst()) ? first : before)))
              .toList();
      assertEquals(expected, nextChanges(live));
      try (Watch late =
          db.watch(KeyRange.from(keys.getFirst()), From.after(before).withOldValues())) {
        assertEquals(expected, nextChanges(late));
      }
    }
  }

  @Test
  void reservedKeysStay() {
    Key receipt = UserSpace.RECEIPTS.key("ada", 1);
    db.withReservedKeys().put(receipt, ONE);
    db.withReservedKeys().deleteRange(KeyRange.ALL);
    assertThrows(PermanentException.class, () -> db.deleteRange(KeyRange.point(receipt)));
    assertEquals(Optional.of(ONE), db.get(receipt));
  }

  @Test
  void aRangeDeletionSparesSqlTables() throws SQLException {
    try (var connection = MeridianDriver.connect(db);
        var sql = connection.createStatement()) {
      sql.execute("create table spared(id int primary key)");
      sql.execute("insert into spared values (1)");
      List<Entry> tables = db.scan(SqlSpace.KEYS).list();
      List<Key> neighbors = Stream.of("session/1", "sql", "sqlite").map(Key::utf8).toList();
      neighbors.forEach(key -> db.put(key, ONE));

      assertEquals(0, shell("delete prefix s"));

      assertEquals(Map.of(), db.getAll(neighbors));
      assertTrue(db.scan(SqlSpace.KEYS).list().containsAll(tables));
      assertEquals(1, sql.executeUpdate("delete from spared"));
    }
  }

  @Test
  void noWriteOfAnApplicationReachesAReservedKey() {
    Key pointer = Key.utf8("pointer");
    List<Key> reserved =
        List.of(
            SqlKeyLayout.stamp(1_000),
            UserSpace.LEASES.key("ada", 2),
            UserSpace.RECEIPTS.key("ada", 2));
    try (Lease lease = db.leases().grant(Duration.ofMinutes(1))) {
      for (Key key : reserved) {
        String hex = "0x" + HexFormat.of().formatHex(key.toByteArray());
        db.put(pointer, Value.of(key.toByteArray()));
        List<Executable> writes =
            List.of(
                () -> db.put(key, ONE),
                () -> db.newSession().put(key, ONE, Duration.ofHours(1)),
                () -> db.put(key, ONE, lease),
                () -> db.delete(key),
                () -> db.deleteRange(KeyRange.point(key)),
                () -> db.add(key, 1),
                () -> db.compareAndSet(key, Optional.empty(), ONE),
                () -> db.batch(new Batch().add(key, 1)),
                () -> db.transaction(tx -> tx.add(key, 1)),
                () -> db.transaction(tx -> tx.getForUpdate(key)),
                () -> db.tryLock(key, lease),
                () -> db.execute(Program.parse("put (get \"pointer\") 1")));
        for (Executable write : writes) {
          String message = assertThrows(PermanentException.class, write).getMessage();
          assertTrue(String.valueOf(message).contains("is reserved for"), message);
        }
        assertNotEquals(0, shell("put " + hex + " 1"));
        assertEquals(Optional.empty(), db.get(key));
      }
    }
  }

  @Test
  void aHistoryHasTheDeletedRange() {
    db.put(Key.utf8("h/1"), ONE);
    List<Event> events = new ArrayList<>();
    Options options =
        Options.defaults().withRecorder(Recorder.forwardingRanges(() -> 1, events::add));
    try (Database recorded = Meridian.connect(address(), options)) {
      recorded.deleteRange(KeyRange.prefix(Key.utf8("h/")));
    }
    assertEquals(
        List.of(new Op.DeleteRange(KeyRange.prefix(Key.utf8("h/")))), events.getLast().ops());
  }

  @Test
  void theShellDeletesAPrefix() {
    String script = "put p/1 1; put p/2 1; put q 1; put prefix 1; delete prefix; delete prefix p/";
    assertEquals(0, shell(script));
    assertEquals(
        List.of(Key.utf8("q")),
        db.scan(KeyRange.of(Key.utf8("p"), Key.utf8("r"))).list().stream()
            .map(Entry::key)
            .toList());
  }

  @Test
  void aLargeTableIsDeletedInOneRevision() throws SQLException {
    try (var connection = MeridianDriver.connect(db);
        var sql = connection.createStatement()) {
      Session session = connection.unwrap(Session.class);
      session.steps().setRows(5);
      sql.execute("create table t(id int primary key)");
      for (String statement : List.of("truncate table t", "drop table t")) {
        sql.execute("insert into t select * from generate_series(1, 200)");
        long table = session.knownCatalog().named("t").orElseThrow().number();
        KeyRange rows =
            new KeyRange(
                SqlKeyLayout.stamp(table).next(),
                SqlKeyLayout.under(SqlKeyLayout.table(table)).end());
        try (Watch watch = db.watch(rows, From.now())) {
          sql.execute(statement);
          assertEquals(200, nextChanges(watch).size());
        }
      }
    }
  }

  @Test
  void aWriterWithASavepointLeavesNothingInADeletedTable() throws SQLException {
    for (String statement : List.of("truncate table w", "drop table w")) {
      try (var owner = MeridianDriver.connect(db);
          var writer = MeridianDriver.connect(db);
          var ddl = owner.createStatement();
          var dml = writer.createStatement()) {
        Session session = owner.unwrap(Session.class);
        session.steps().setRows(5);
        ddl.execute("create table if not exists w(id int primary key, u int unique)");
        ddl.execute("insert into w select x, x from generate_series(1, 200) x");
        long table = session.knownCatalog().named("w").orElseThrow().number();
        dml.execute("set meridian.replay = off"); // A replay would commit after the TRUNCATE.
        writer.setAutoCommit(false);
        var savepoint = writer.setSavepoint();
        dml.execute("insert into w values (500, 500)");
        writer.rollback(savepoint);
        dml.execute("insert into w values (501, 501)");
        ddl.execute(statement);
        assertEquals("40001", assertThrows(SQLException.class, writer::commit).getSQLState());
        assertEquals(List.of(), db.scan(SqlKeyLayout.under(SqlKeyLayout.table(table))).list());
      }
    }
  }

  private static List<Change> nextChanges(Watch watch) {
    return Stream.generate(watch::next)
        .map(Revision::changes)
        .filter(changes -> !changes.isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private static int shell(String script) {
    return new CommandLine(new ShellCommand())
        .setOut(new PrintWriter(new StringWriter()))
        .setErr(new PrintWriter(new StringWriter()))
        .execute("--connect", address(), "-e", script);
  }

  private static String address() {
    return cluster.members().getFirst().address().toString();
  }
}
