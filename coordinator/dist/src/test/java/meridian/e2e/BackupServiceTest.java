package meridian.e2e;

import static meridian.e2e.InProcessCommand.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.backup.BatchWriter;
import meridian.backup.Stores;
import meridian.backup.TimestampText;
import meridian.backup.cli.BackupCommand;
import meridian.backup.cli.RestoreCommand;
import meridian.backup.job.TableFinder;
import meridian.backup.store.BackupLocation;
import meridian.backup.store.SeaweedFs;
import meridian.cli.admin.AdminCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.harness.cluster.LocalCluster;
import meridian.jdbc.MeridianDriver;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The backup service and selective restores, by the commands.
@Tag("slow")
class BackupServiceTest {
  private static final Key COUNTER = Key.utf8("count/n");

  @TempDir private Path folder;
  private LocalCluster cluster;
  private Database db;
  private String location;
  private final List<Object> options = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    cluster = LocalCluster.start(folder.resolve("cluster"), 1);
    db = Meridian.connect(cluster.endpoints());
    location = folder.resolve("backups").toString();
  }

  @AfterEach
  void stop() {
    db.close();
    cluster.close();
  }

  private InProcessCommand start(Object command, List<Object> first, Object... more) {
    return new InProcessCommand(
        command,
        Stream.of(List.of("-c", cluster.endpoints()), options, first, List.of(more))
            .flatMap(List::stream)
            .toArray());
  }

  private InProcessCommand service(String every, String retain) {
    return start(
        new BackupCommand(),
        List.of("--to", location, "--every", every, "--retain", retain, "--interval=200ms"));
  }

  private String restore(int exitCode, Object... arguments) {
    return start(new RestoreCommand(), List.of("--from", location), arguments).awaitExit(exitCode);
  }

  /// Returns the cells of the last statement's result.
  private String sql(String... statements) throws SQLException {
    try (var connection = MeridianDriver.connect(db);
        var statement = connection.createStatement()) {
      var cells = new StringJoiner("|");
      for (String text : statements) {
        if (statement.execute(text)) {
          for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
              cells.add(rows.getString(i));
            }
          }
        }
      }
      return cells.toString();
    }
  }

  private static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  /// Writes the next number, and records a time at which it was current.
  private void count(List<String> times) throws InterruptedException {
    times.add(TimestampText.text(db.put(COUNTER, Value.number(times.size()))));
    Thread.sleep(200);
  }

  private void assertRestorable(List<String> times, int number) {
    restore(0, "--prefix=count/", "--as=" + number + "/", "--at", times.get(number));
    assertEquals(Optional.of(Value.number(number)), db.get(Key.utf8(number + "/n")));
    assertEquals(1, db.scan(KeyRange.prefix(Key.utf8(number + "/"))).list().size());
  }

  private void awaitStored(String time) throws Exception {
    var shown = Pattern.compile("newest restorable time: (\\S+)");
    Look.await(
        "the status shows " + time,
        () -> {
          Thread.sleep(300);
          return shown
              .matcher(run(0, new AdminCommand(), "status", "--at", cluster.endpoints()))
              .results()
              .anyMatch(found -> Instant.parse(found.group(1)).isAfter(Instant.parse(time)));
        });
  }

  @Test
  void aMissingParentIsNamedBeforeAnythingChanges() throws Exception {
    sql(
        "create table city(name text primary key)",
        "create table orders(id int primary key, city text references city)",
        "insert into city values ('Oslo')",
        "insert into orders values (1, 'Oslo')");
    backUp();
    sql("drop table orders", "drop table city");
    Catalog before = db.read(ReadOptions.STRICT, Catalog::read);
    assertHas("city (name)", restore(ExitCode.CANNOT_CREATE, "--table=orders"));
    assertEquals(before.numberLast(), db.read(ReadOptions.STRICT, Catalog::read).numberLast());
    assertHas("FOREIGN KEY", restore(0, "--table=orders", "--without=foreign-keys"));
    sql("drop table orders");

    restore(0, "--table=city");
    sql("delete from city");
    assertHas("FOREIGN KEY", restore(ExitCode.FAILED, "--table=orders"));
    restore(ExitCode.FAILED, "--table=orders");
    sql("insert into city values ('Oslo')");
    assertHas("is complete", restore(0, "--table=ORDERS"));

    assertThrows(
        SQLIntegrityConstraintViolationException.class,
        () -> sql("insert into orders values (2, 'Bergen')"));
    assertHas("--as", restore(ExitCode.CANNOT_CREATE, "--table=orders"));
  }

  @Test
  void aTableBringsTheFunctionsAndSequencesThatItUses() throws Exception {
    sql(
        "create sequence codes",
        "create function letter() returns text language sql as $$ select 'c' $$",
        "create function new_code() returns text language sql as $$ select letter() || nextval('codes') $$",
        "create function unused() returns int language sql as $$ select 1 $$",
        "create table coupon(id int primary key, code text default new_code())",
        "insert into coupon(id) values (1)",
        "create table audit(id int)",
        "create function keep() returns trigger language plpgsql as $$ begin insert into audit values (new.id); return new; end $$",
        "create sequence ticket_ids",
        "create table ticket(id int primary key default nextval('ticket_ids'))",
        "alter sequence ticket_ids owned by ticket.id",
        "create trigger keep before insert on ticket for each row execute function keep()");
    backUp();
    sql("drop table coupon", "drop table ticket", "drop table audit", "drop sequence codes");
    for (String function : List.of("new_code", "letter", "keep", "unused")) {
      sql("drop function " + function);
    }

    restore(0, "--table=coupon");
    assertEquals("c1", sql("select code from coupon"));
    assertNotEquals("c1", sql("insert into coupon(id) values (2) returning code"));
    assertThrows(SQLException.class, () -> sql("select unused()"));

    assertHas("use audit", restore(ExitCode.CANNOT_CREATE, "--table=ticket"));
    assertThrows(SQLException.class, () -> sql("drop function keep"));
    restore(0, "--table=audit");
    restore(0, "--table=ticket");
    assertEquals("1", sql("insert into ticket default values", "select count(*) from audit"));
    sql("drop table ticket");
    assertEquals(Optional.empty(), db.read(ReadOptions.STRICT, Catalog::read).named("ticket_ids"));
  }

  @Test
  void aTableDroppedAMomentAgoComesBackWhole() throws Exception {
    sql(
        "create table city(name text primary key)",
        "insert into city values ('Oslo')",
        "create sequence ticket",
        "create table orders(id serial primary key, code text unique, city text references city, parent int references orders, total int check (total > 0), n bigint default nextval('ticket'))",
        "insert into orders(code, city, total) values ('a', 'Oslo', 1)",
        "create type state as enum ('new')",
        "alter table orders add states state[] default '{new}'",
        "create unique index by_code on orders(upper(code)) where total > 0",
        "create table heap(n int)",
        "insert into heap values (1)",
        "create function twice() returns trigger language plpgsql as 'begin new.total := 2 * new.total; return new; end'",
        "create trigger doubling before update on orders for each row execute function twice()",
        "create trigger idle before update on orders for each row execute function twice()",
        "alter table orders disable trigger idle");
    try (var service = service("1d", "7d")) {
      service.awaitMatch("(following)");
      sql("alter table orders add note text default 'old'");
      String early = TimestampText.text(db.put(COUNTER, Value.EMPTY));
      String rows =
          sql(
              "insert into orders(code, parent, total) values ('b', 1, 2)",
              "select * from orders",
              "drop table orders",
              "drop sequence ticket");
      String late = TimestampText.text(db.put(COUNTER, Value.EMPTY));
      assertHas("2 rows", restore(0, "--table=orders"));
      assertEquals(rows, sql("select * from orders"));
      assertEquals("6", sql("update orders set total = 3 where id = 1 returning total"));
      assertHas("omit --at", restore(ExitCode.USAGE, "--table=orders", "--at", late));
      assertHas("--as", restore(ExitCode.CANNOT_CREATE, "--table=orders", "--at", early));
      assertHas("--table", restore(ExitCode.CANNOT_CREATE, "--at", early));
      assertHas("no key", restore(ExitCode.USAGE, "--prefix=orders"));
      assertHas("FOREIGN KEY", restore(0, "--table=ORDERS", "--as=earlier", "--at", early));
      restore(0, "--table=heap", "--as=pile", "--at", early);

      sql("drop table heap", "create table heap(n int)", "drop table heap");
      assertHas("created again", restore(ExitCode.USAGE, "--table=heap"));
      db.put(COUNTER, Value.number(7));
      assertHas("0 keys written", restore(0, "--prefix=count/", "--at", early));
      assertEquals(Optional.of(Value.number(7)), db.get(COUNTER));
      db.delete(COUNTER);
      assertHas("1 keys written", restore(0, "--prefix=count/", "--at", early));
      run(0, new AdminCommand(), "recover", "--backup", location, "--at", cluster.endpoints());
      assertHas(
          "SQL key",
          run(
              ExitCode.USAGE,
              new AdminCommand(),
              "split",
              "s1",
              "orders(id=1)",
              "--at",
              cluster.endpoints()));
      assertHas(
          "will prune",
          start(
                  new BackupCommand(),
                  List.of("--to", folder.resolve("more"), "--since", location + "/full-000001"))
              .awaitExit(ExitCode.USAGE));
    }
    assertEquals("2", sql("insert into pile values (1)", "select count(*) from pile"));
    assertThrows(SQLIntegrityConstraintViolationException.class, () -> sql("delete from city"));
    for (String table : List.of("orders", "earlier")) {
      for (String bad :
          List.of("(code) values ('a')", "(parent) values (-1)", "(total) values (0)")) {
        assertThrows(
            SQLIntegrityConstraintViolationException.class,
            () -> sql("insert into " + table + bad));
      }
      sql("insert into " + table + "(code) values ('c')");
    }
    assertEquals("3", sql("select count(distinct n) from orders"));
    assertEquals(
        "a|old|c|old",
        sql("drop table orders", "select code, note from earlier where code >= 'a' order by code"));
    assertEquals(sql("check table pile").replace("pile", "earlier"), sql("check table earlier"));
  }

  @Test
  @Tag("extended")
  void aStandbyTakesOverAndPruningLeavesNoGap() throws Exception {
    var times = new ArrayList<String>();
    try (var first = service("2s", "5s")) {
      first.awaitMatch("(following)");
      try (var second = service("2s", "5s")) {
        second.awaitMatch("(standing by)");
        first.awaitMatch("(full-000002 has)");
        assertFalse(second.hasSaid("following"));
        stop(first);
        Look.await(
            "pruning",
            () -> {
              count(times);
              return second.hasSaid("pruned " + location + "/full-000002");
            });
      }
    }
    assertFalse(Files.exists(Path.of(location, "full-000001")));
    try (var _ = service("1d", "7d")) {
      awaitStored(times.getLast());
      Look.await(
          "one feed is left",
          () ->
              run(0, new AdminCommand(), "feed", "list", "--at", cluster.endpoints())
                      .lines()
                      .count()
                  == 2);
    }
    Instant horizon = Instant.parse(times.getLast()).minusMillis(4_500);
    for (int i = times.size() - 1; i >= 0 && Instant.parse(times.get(i)).isAfter(horizon); i--) {
      assertRestorable(times, i);
    }
    restore(0, "--check");
  }

  private void backUp(Object... arguments) {
    start(new BackupCommand(), List.of("--to", location), arguments).awaitExit(0);
  }

  @Test
  void aRestoreFromAChainRespectsWhatWasWrittenSince() throws Exception {
    sql(
        "create sequence ticket",
        "create table orders(n bigint primary key default nextval('ticket'))",
        "insert into orders default values",
        "create table heap(n int)");
    Key deleted = Key.utf8("count/deleted");
    db.put(deleted, Value.EMPTY);
    db.put(COUNTER, Value.number(1));
    backUp();
    sql(
        "drop table orders",
        "drop sequence ticket",
        "create sequence ticket",
        "drop table heap",
        "create table heap(m int)");
    String base = location;
    location += "-next";
    backUp("--since", base);
    assertHas("advanced past", restore(0, "--table=orders"));
    assertEquals("2", sql("insert into orders default values", "select count(*) from orders"));
    assertHas("an earlier table heap", restore(0, "--table=heap", "--as=pile"));

    db.delete(deleted);
    db.put(COUNTER, Value.number(2));
    assertHas("1 keys were written since", restore(0, "--prefix=count/"));
    assertEquals(Optional.of(Value.EMPTY), db.get(deleted));
    assertHas("overlaps the keys of SQL", restore(ExitCode.CANNOT_CREATE, "--prefix=s"));
    var kept = new LongAdder();
    var writer = BatchWriter.ofAbsentKeys(db, kept);
    Stores.put(writer, COUNTER, Value.number(1));
    writer.finish();
    assertEquals(1, kept.sum());
    assertEquals(Optional.of(Value.number(2)), db.get(COUNTER));
  }

  @Test
  @Tag("extended")
  void aRestoreNeitherMissesTheDropNorHidesAnEarlierTable() throws Exception {
    sql("create table orders(id int)");
    try (var service = service("1d", "7d")) {
      service.awaitMatch("(following)");
    }
    sql(
        "insert into orders values (7)",
        "drop table orders",
        "create table orders(id int)",
        "drop table orders");
    var finder =
        new TableFinder(
            BackupLocation.of(Path.of(location)), "orders", new PrintWriter(Writer.nullWriter()));
    Stores.assertExit(
        ExitCode.GONE, () -> finder.newest(db.now().plusMillis(3_600_000), Catalog.EMPTY));
    try (var _ = service("1d", "7d")) {
      String said = restore(ExitCode.USAGE, "--table=orders");
      restore(0, "--table=orders", "--at", said.replaceFirst("(?s).*first: --at (\\S+).*", "$1"));
    }
    assertEquals("7", sql("select * from orders"));
  }

  @Test
  @Tag("extended")
  void refusedAppendsAndFailedPruningDoNotStopTheService() throws Exception {
    try (var service = service("1d", "7d")) {
      service.awaitMatch("(following)");
    }
    Path partial = Files.createDirectory(Path.of(location, "full-000002"));
    Files.createFile(partial.resolve("000001.gz"));
    try (var lock =
        FileChannel.open(Path.of(location, "full-000001/log/lock"), StandardOpenOption.WRITE)) {
      var held = lock.lock();
      try (var service = service("1d", "7d")) {
        service.awaitMatch("(will resume)");
        Look.await("space is freed without an append", () -> !Files.exists(partial));
        held.release();
        service.awaitMatch("(following)");
        assertFalse(service.hasSaid("has a backup"));
      }
    }
    Files.createDirectories(Path.of(location, "full-000001/999999.gz/undeletable"));
    try (var service = service("1s", "1s")) {
      service.awaitMatch("(?s)(cannot prune.*has a backup.*pruned)");
    }
  }

  @Test
  @Tag("extended")
  void aClusterWithoutRoomForAFeedIsNotScanned() {
    for (int i = 0; i < ChangeFeed.COUNT_MAX; i++) {
      var _ = db.feeds().create("f" + i, KeyRange.ALL, Duration.ofHours(1));
    }
    assertHas("drop one", service("1d", "7d").awaitExit(ExitCode.UNAVAILABLE));
    assertFalse(Files.exists(Path.of(location, "full-000001")));
  }

  private static void stop(InProcessCommand command) {
    command.close();
  }

  @Test
  @Tag("extended")
  void damageCausesANewBackupAndANewClusterIsRefused() throws Exception {
    db.put(COUNTER, Value.EMPTY);
    try (var service = service("1d", "7d")) {
      service.awaitMatch("(verified)");
    }
    Files.writeString(Path.of(location, "full-000001", "000001.zst"), "damaged");
    try (var service = service("1d", "7d")) {
      service.awaitMatch("(verified \\S+full-000002)");
      Look.await(
          "the status reports the damage",
          () ->
              run(0, new AdminCommand(), "status", "--at", cluster.endpoints())
                  .contains("last verification has failed"));
    }
    restore(ExitCode.DATA, "--check");
    String periods = restore(0, "--list");
    stop();
    cluster = LocalCluster.start(folder.resolve("replacement"), 1);
    db = Meridian.connect(cluster.endpoints());
    assertHas("another cluster", service("1s", "1s").awaitExit(ExitCode.CANNOT_CREATE));
    assertEquals(periods, restore(0, "--list"));
    assertHas("1 keys written", restore(0));
  }

  @Test
  @Tag("extended")
  void anOutageOfS3ForAMinuteLosesNothing(@TempDir Path data) throws Exception {
    var times = new ArrayList<String>();
    try (var s3 = new SeaweedFs(data)) {
      location = "s3://backups/shop";
      options.addAll(
          List.of(
              "--s3-endpoint=" + s3.endpoint(),
              "--s3-region=us-east-1",
              "--key-file=" + Files.writeString(folder.resolve("key"), "ab".repeat(32))));
      sql("create table orders(id int primary key)");
      try (var first = service("30s", "1h")) {
        first.awaitMatch("(verified)");
        try (var second = service("30s", "1h")) {
          second.awaitMatch("(standing by)");
          s3.kill();
          sql("insert into orders values (7)", "drop table orders");
          for (long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
              System.nanoTime() < end; ) {
            count(times);
          }
          assertTrue(
              cluster.control().nodes().getFirst().backups().orElseThrow().getFirst().ageMillis()
                  >= 60_000);
          s3.start();
          awaitStored(times.getLast());
          Look.await(
              "the overdue backup",
              () ->
                  Stream.of(first, second)
                      .anyMatch(one -> one.hasSaid("verified " + location + "/full-000002")));
          restore(0, "--table=orders");
        }
      }
      assertEquals("7", sql("select * from orders"));
      for (int number : List.of(0, times.size() / 2, times.size() - 1)) {
        assertRestorable(times, number);
      }
      try (var next = service("1s", "1s")) {
        next.awaitMatch("(pruned \\S+full-000001)");
      }
      assertFalse(restore(0, "--list").contains("full-000001"));
      options.removeLast();
      assertHas("--key-file", service("1s", "1s").awaitExit(ExitCode.USAGE));
    }
  }
}
