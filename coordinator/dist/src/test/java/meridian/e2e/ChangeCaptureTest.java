package meridian.e2e;

import static meridian.e2e.InProcessCommand.run;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import meridian.backup.TimestampText;
import meridian.backup.cli.BackupCommand;
import meridian.backup.cli.ChangesCommand;
import meridian.backup.cli.ExportCommand;
import meridian.backup.cli.ImportCommand;
import meridian.backup.cli.RestoreCommand;
import meridian.backup.feed.TruncationMarker;
import meridian.cli.admin.AdminCommand;
import meridian.client.Batch;
import meridian.client.ChangeFeeds;
import meridian.client.Database;
import meridian.client.Lease;
import meridian.client.Meridian;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.harness.cluster.LocalCluster;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Procedure;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/// Feeds, `changes`, continuous backup and point-in-time restore, by the commands.
@Tag("slow")
class ChangeCaptureTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Key EARLY = Key.utf8("ttl/early");
  private static final Key LATE = Key.utf8("ttl/late");
  private static final Key LEASED = Key.utf8("ttl/leased");
  private static final Value ONE = Value.number(1);

  @TempDir private static Path folder;
  private static LocalCluster source;
  private static String at;
  private static Database db;

  @BeforeAll
  static void start() throws Exception {
    source = LocalCluster.start(folder.resolve("source"), 1, Optional.of(List.of(Key.utf8("m"))));
    at = source.endpoints();
    db = Meridian.connect(at);
  }

  @AfterAll
  static void stop() {
    db.close();
    source.close();
  }

  private static void sql(String... statements) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:meridian://" + at);
        Statement statement = connection.createStatement()) {
      for (String one : statements) {
        statement.execute(one);
      }
    }
  }

  private static InProcessCommand follow(Path backup, Path key) throws Exception {
    var command =
        new InProcessCommand(
            new BackupCommand(),
            "-c",
            at,
            "--to",
            backup,
            "--key-file",
            key,
            "--follow",
            "--interval=100ms");
    Look.await("the backup follows", () -> command.hasSaid("following changes"));
    return command;
  }

  private static String backupFeed() {
    return Pattern.compile("backup-\\w+")
        .matcher(run(0, new AdminCommand(), "feed", "list", "--at", at))
        .results()
        .findFirst()
        .orElseThrow()
        .group();
  }

  private static Timestamp position(String feed) {
    return db.feeds().find(feed).orElseThrow().position();
  }

  private static void transfer(AtomicBoolean isOver) {
    for (int i = 0; !isOver.get(); i++) {
      int account = i % 20;
      db.transact(
          tx -> {
            tx.add(Key.utf8("a/" + account), 1);
            tx.add(Key.utf8("z/" + account), -1);
          });
    }
  }

  private static Map<Key, Value> contents(Database of, ReadOptions how) {
    var all = new TreeMap<Key, Value>();
    of.scan(KeyRange.ALL, how).stream().forEach(row -> all.put(row.key(), row.value()));
    return all;
  }

  @Test
  void aMistakeUnderLoadIsUndoneByRestoringTheSecondBefore() throws Exception {
    Path backup = folder.resolve("backup");
    Path key = Files.writeString(folder.resolve("key"), "ab".repeat(32));
    db.put(EARLY, ONE, Duration.ofHours(1));
    db.put(LEASED, ONE);
    var isOver = new AtomicBoolean();
    Timestamp before;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        Lease lease = db.leases().grant(Duration.ofMinutes(1));
        AutoCloseable _ = () -> isOver.set(true)) {
      var load = threads.submit(() -> transfer(isOver));
      follow(backup, key).close();
      db.put(LATE, ONE, Duration.ofHours(1));
      db.put(LEASED, ONE, lease);
      db.procedures().create(Procedure.parse("visit() { add \"visits\" 1 }"));
      sql(
          "CREATE TABLE kept (id INT PRIMARY KEY, name VARCHAR UNIQUE)",
          "INSERT INTO kept VALUES (1, 'tea')");

      try (InProcessCommand resumed = follow(backup, key)) {
        String feed = backupFeed();
        before = Timestamp.ofMillis(db.now().millis() + 2);
        Look.await("a second of load", () -> db.now().isAfter(before.plusMillis(1_000)));
        db.scan(KeyRange.prefix(Key.utf8("a/"))).list().forEach(row -> db.delete(row.key()));
        db.procedures().remove("visit", 1);
        sql("DROP TABLE kept");
        Timestamp mistake = db.now();
        Look.await("the mistake is backed up", () -> position(feed).isAfter(mistake));

        // The next segment cannot be stored, so the feed must not advance beyond the log.
        Look.await(
            "the storage fails", () -> backup.resolve("log/incomplete/blocked").toFile().mkdirs());
        resumed.awaitExit(ExitCode.IO);
        run(
            0,
            new RestoreCommand(),
            "--from",
            backup,
            "--key-file",
            key,
            "--check",
            "--at",
            millisecondBefore(position(feed)));
      }
      isOver.set(true);
      load.get();
    }

    try (LocalCluster target = LocalCluster.start(folder.resolve("target"), 1);
        Database restored = Meridian.connect(target.endpoints())) {
      String there = target.endpoints();
      run(
          ExitCode.USAGE,
          new RestoreCommand(),
          "-c",
          there,
          "--from",
          backup,
          "--key-file",
          key,
          "--at",
          Instant.now());
      run(
          0,
          new RestoreCommand(),
          "-c",
          there,
          "--from",
          backup,
          "--key-file",
          key,
          "--with=all",
          "--at",
          millisecondBefore(before));
      assertRestored(restored, there, new Timestamp(before.packed() - 1));
      String refusal =
          run(
              ExitCode.UNAVAILABLE,
              new BackupCommand(),
              "-c",
              there,
              "--to",
              backup,
              "--key-file",
              key,
              "--follow");
      assertTrue(refusal.contains("another cluster"), refusal);
    }
  }

  @Test
  void unconfirmedChangesAreRepeatedAfterTheFileIsDeleted() throws Exception {
    Path file = folder.resolve("rotated.jsonl");
    try (var command =
        new InProcessCommand(
            new ChangesCommand(), "-c", at, "--prefix=rotated/", "--follow", "--to", file)) {
      Look.await("the first line", () -> file.toFile().length() > 0);
      Files.delete(file);
      db.put(Key.utf8("rotated/1"), ONE);
      Look.await("a new file", () -> command.hasSaid("reopening") && Files.exists(file));
      Look.await(
          "the change",
          () -> assertDoesNotThrow(() -> Files.readString(file)).contains("rotated/1"));
    }
  }

  @Test
  void confirmedChangesAreRepeatedAfterTheFileIsTruncated() throws Exception {
    Path file = folder.resolve("truncated.jsonl");
    Files.createFile(file); // as if truncated while the command was stopped
    try (var command =
        new InProcessCommand(
            new ChangesCommand(),
            "-c",
            at,
            "--prefix=cut/",
            "--follow",
            "--resolved",
            "--to",
            file)) {
      Look.await("the first line", () -> file.toFile().length() > 0);
      db.put(Key.utf8("cut/1"), ONE);
      awaitText(file, "cut/1.*resolved");
      db.put(Key.utf8("cut/2"), ONE);
      awaitText(file, "cut/2"); // the first change is now synced
      Files.writeString(file, "");
      awaitText(file, "cut/1.*cut/2");
      assertTrue(command.hasSaid("is empty, and changes up to"));
      assertTrue(command.hasSaid("was truncated by another program"));
    }
  }

  @Test
  void aTruncationIsRepairedEvenIfItCannotBeMarked() throws Exception {
    Path file = folder.resolve("unmarked.jsonl");
    Files.createSymbolicLink(folder.resolve(".unmarked.jsonl.truncated"), Path.of("missing/file"));
    try (var command =
        new InProcessCommand(
            new ChangesCommand(), "-c", at, "--prefix=unmarked/", "--follow", "--to", file)) {
      Look.await("the first line", () -> file.toFile().length() > 0);
      db.put(Key.utf8("unmarked/1"), ONE);
      awaitText(file, "unmarked/1");
      Files.writeString(file, "");
      awaitText(file, "unmarked/1");
      assertTrue(command.hasSaid("cannot create"));
    }
  }

  @Test
  void aStopJustAfterARepairDoesNotPreventARestart() throws Exception {
    Path file = folder.resolve("stopped.jsonl");
    Object[] follow = {"-c", at, "--prefix=stopped/", "--follow", "--to", file};
    try (var _ = new InProcessCommand(new ChangesCommand(), follow)) {
      Look.await("the first line", () -> file.toFile().length() > 0);
      db.put(Key.utf8("stopped/1"), ONE);
      awaitText(file, "stopped/1");
      Files.writeString(file, "");
      awaitText(file, "stopped/1");
    }
    db.put(Key.utf8("stopped/2"), ONE);
    try (var _ = new InProcessCommand(new ChangesCommand(), follow)) {
      awaitText(file, "stopped/1.*stopped/2");
    }
  }

  @Test
  void aRestartContinuesARepairBehindTheFeed() throws Exception {
    Path file = folder.resolve("repair.jsonl");
    var feed =
        db.feeds().create("repair", KeyRange.prefix(Key.utf8("repair/")), Duration.ofHours(1));
    Object[] read = {"-c", at, "--feed=repair", "--to", file};
    db.put(Key.utf8("repair/1"), ONE);
    db.put(Key.utf8("repair/2"), ONE);
    run(0, new ChangesCommand(), read);
    String token = JSON.readTree(Files.readAllLines(file).getFirst()).get("token").asString();
    var marker = new TruncationMarker(Files.writeString(file, ""));
    marker.write(Optional.of(token));

    run(0, new ChangesCommand(), read);
    db.feeds().drop(feed);
    assertEquals(1, Files.readAllLines(file).size());
    assertTrue(Files.readString(file).contains("repair/2"));
    assertFalse(marker.exists());
  }

  @Test
  void aTruncationThatCannotBeRepairedAlsoStopsARestart() throws Exception {
    Path file = folder.resolve("gap.jsonl");
    db.put(Key.utf8("gap/1"), ONE);
    Object[] snapshot = {"-c", at, "--prefix=gap/", "--snapshot", "--to", file};
    Object[] follow = {"-c", at, "--prefix=gap/", "--follow", "--to", file};
    run(0, new ChangesCommand(), snapshot);
    try (var command = new InProcessCommand(new ChangesCommand(), follow)) {
      db.put(Key.utf8("gap/2"), ONE);
      awaitText(file, "gap/2");
      Files.writeString(file, "");
      command.awaitExit(ExitCode.IO);
    }
    assertTrue(run(ExitCode.IO, new ChangesCommand(), follow).contains("may lack lines"));
    run(0, new ChangesCommand(), snapshot);
    assertFalse(Files.exists(folder.resolve(".gap.jsonl.truncated")));
  }

  @Test
  void anExportHasACommitThatIsAheadOfTheClock() throws Exception {
    Path file = folder.resolve("ahead.jsonl");
    try (Database other = Meridian.connect(at)) {
      other.saw(other.now().plusMillis(1_950));
      other.put(Key.utf8("ahead/1"), ONE);
    }
    run(0, new ExportCommand(), "-c", at, "--prefix=ahead/", "--to", file);
    assertTrue(Files.readString(file).contains("ahead/1"));
  }

  private static void awaitText(Path file, String pattern) throws Exception {
    Look.await(
        pattern,
        () -> assertDoesNotThrow(() -> Files.readString(file)).matches("(?s).*" + pattern + ".*"));
  }

  @Test
  void aTruncationCanBeWrittenAsDeletions() throws Exception {
    Path file = folder.resolve("deletions.jsonl");
    sql("CREATE TABLE gone (id INT PRIMARY KEY)", "INSERT INTO gone VALUES (1), (2)");
    String said =
        run(0, new ChangesCommand(), "-c", at, "--table=gone", "--snapshot", "--to", file).strip();
    sql("DROP TABLE gone");
    run(
        0,
        new ChangesCommand(),
        "-c",
        at,
        "--table=gone",
        "--no-truncate",
        "--to",
        file,
        "--after",
        said.substring(said.lastIndexOf(' ') + 1));
    var events = new ArrayList<String>();
    for (String line : Files.readAllLines(file)) {
      var event = JSON.readTree(line);
      events.add(event.get("op").asString() + event.at("/before/id").asString());
    }
    assertEquals(List.of("r", "r", "d1", "d2"), events);
  }

  @Test
  void theFirstConnectionIsRetried() throws Exception {
    try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        var command =
            new InProcessCommand(
                new BackupCommand(),
                "-c",
                "127.0.0.1:" + silent.getLocalPort(),
                "--to",
                folder.resolve("waiting"))) {
      assertEquals("two minutes", command.awaitMatch("retrying for (two minutes)"));
      assertFalse(command.hasSaid("error:"));
    }
  }

  private static Instant millisecondBefore(Timestamp time) {
    return Instant.ofEpochMilli(time.millis() - 1);
  }

  private static void assertRestored(Database restored, String endpoints, Timestamp time)
      throws SQLException {
    Map<Key, Value> expected = contents(db, ReadOptions.at(time));
    assertTrue(
        expected.keySet().removeIf(key -> key.equals(LEASED) || key.startsWith(LeaseSpace.ROOT)));
    assertEquals(expected, contents(restored, ReadOptions.STRICT));
    assertEquals(db.lifetime(EARLY), restored.lifetime(EARLY));
    assertEquals(db.lifetime(LATE), restored.lifetime(LATE));
    assertEquals(1, restored.procedures().find("visit").signature().version());
    try (Connection connection = DriverManager.getConnection("jdbc:meridian://" + endpoints);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT id FROM kept WHERE name = 'tea'")) {
      assertTrue(rows.next());
    }
  }

  @Test
  void anExportKeepsDeadlinesAndOmitsLeasedKeys() throws Exception {
    Key expiring = Key.utf8("export/expiring");
    Timestamp deadline = Timestamp.ofMillis(db.now().millis() + 3_600_000);
    db.batch(new Batch().putUntil(expiring, ONE, deadline));
    List<Path> files = List.of(folder.resolve("export.jsonl"), folder.resolve("export.csv"));
    try (Lease lease = db.leases().grant(Duration.ofMinutes(1))) {
      db.put(Key.utf8("export/leased"), ONE, lease);
      var lossy =
          new InProcessCommand(
              new ExportCommand(),
              "-c",
              at,
              "--prefix=export/",
              "--to",
              folder.resolve("lossy.csv"));
      files.stream()
          .map(
              file ->
                  new InProcessCommand(
                      new ExportCommand(),
                      "-c",
                      at,
                      "--prefix=export/",
                      "--deadlines",
                      "--to",
                      file))
          .toList()
          .forEach(export -> export.awaitExit(0));
      lossy.awaitExit(ExitCode.USAGE);
    }
    for (Path file : files) {
      assertFalse(Files.readString(file).contains("leased"));
      db.delete(expiring);
      run(0, new ImportCommand(), "-c", at, "--from", file);
      assertEquals(Optional.of(new Lifetime.Deadline(deadline)), db.lifetime(expiring));
    }
  }

  /// The given fields of each line, without quotes.
  private static String lines(Path file, String... fields) throws IOException {
    var text = new StringBuilder();
    for (String line : Files.readAllLines(file)) {
      text.append(((ObjectNode) JSON.readTree(line)).retain(fields)).append('\n');
    }
    return text.toString().replace("\"", "");
  }

  @Test
  void eachRunOfAFeedContinuesAfterTheLast() throws Exception {
    Path file = folder.resolve("keys.jsonl");
    run(0, new AdminCommand(), "feed", "create", "keys", "--prefix=k/", "--at", at);
    db.put(Key.utf8("k/1"), Value.utf8("ü"));
    db.put(Key.utf8("other"), ONE);
    db.put(Key.utf8("k/1"), Value.of(new byte[] {-1}));
    run(0, new ChangesCommand(), "-c", at, "--feed=keys", "--to", file);
    Files.writeString(file, "{\"op\":\"torn", StandardOpenOption.APPEND);
    db.delete(Key.utf8("k/1"));
    run(0, new ChangesCommand(), "-c", at, "--feed=keys", "--to", file);
    assertEquals(
        """
        {op:put,key:k/1,value:ü}
        {op:put,key:k/1,value_hex:ff,old:ü}
        {op:delete,key:k/1,old_hex:ff}
        """,
        lines(file, "op", "key", "value", "value_hex", "old", "old_hex"));

    run(0, new AdminCommand(), "feed", "drop", "keys", "--at", at);
    db.put(Key.utf8("k/meanwhile"), ONE);
    long length = Files.size(file);
    try (var _ =
        new InProcessCommand(
            new ChangesCommand(), "-c", at, "--prefix=k/", "--follow", "--to", file)) {
      Look.await("the change after the file's last token", () -> file.toFile().length() > length);
    }
    run(ExitCode.USAGE, new ChangesCommand(), "-c", at, "--feed=keys");
    run(ExitCode.USAGE, new ChangesCommand(), "-c", at, "--after=wrong");
    run(
        ExitCode.CANNOT_CREATE,
        new ChangesCommand(),
        "-c",
        at,
        "--follow",
        "--to",
        Files.writeString(file, "a letter"));
  }

  @Test
  void standardOutputIsConfirmedOnlyByItsConsumer() {
    ChangeFeed feed =
        db.feeds().create("piped", KeyRange.prefix(Key.utf8("piped/")), Duration.ofDays(1));
    Supplier<Timestamp> position = () -> db.feeds().find("piped").orElseThrow().position();
    Timestamp first = db.put(Key.utf8("piped/1"), ONE);
    String token = lastWord(run(0, new ChangesCommand(), "-c", at, "--feed=piped"));
    run(0, new ChangesCommand(), "-c", at, "--feed=piped", "--after", TimestampText.text(first));
    assertEquals(feed.position(), position.get());

    Timestamp second = db.put(Key.utf8("piped/2"), ONE);
    token = lastWord(run(0, new ChangesCommand(), "-c", at, "--feed=piped", "--after", token));
    assertTrue(!position.get().isBefore(first) && position.get().isBefore(second));

    run(0, new ChangesCommand(), "-c", at, "--feed=piped", "--confirm", token);
    assertFalse(position.get().isBefore(second));
    run(ExitCode.USAGE, new ChangesCommand(), "-c", at, "--feed=piped", "--to", folder);
    db.feeds().drop(feed);
  }

  private static String lastWord(String text) {
    return text.strip().replaceFirst("(?s).* ", "");
  }

  @Test
  void readersTakeTurnsAndARestartRepeatsWhatARotationHasTaken() throws Exception {
    Path file = folder.resolve("shared.jsonl");
    var _ = db.feeds().create("shared", KeyRange.prefix(Key.utf8("s/")), Duration.ofDays(1));
    Object[] own = {"-c", at, "--feed=shared", "--to", file};
    db.put(Key.utf8("s/1"), ONE);
    run(0, new ChangesCommand(), own);
    Files.copy(file, folder.resolve("shared.jsonl.1"));
    db.put(Key.utf8("s/2"), ONE);
    run(0, new ChangesCommand(), "-c", at, "--feed=shared", "--to", folder.resolve("other.jsonl"));
    String warning =
        run(0, new ChangesCommand(), own)
            .lines()
            .filter(line -> line.contains("another reader"))
            .findFirst()
            .orElseThrow();
    assertEquals("{key:s/1}\n", lines(file, "key"));
    String token = warning.substring(warning.lastIndexOf(' ') + 1);
    run(0, new ChangesCommand(), "-c", at, "--feed=shared", "--to", file, "--after", token);
    assertEquals("{key:s/1}\n{key:s/2}\n", lines(file, "key"));

    Files.writeString(file, "");
    assertTrue(run(0, new ChangesCommand(), own).contains("lacks lines"));
    assertEquals("{key:s/2}\n", lines(file, "key"));

    Files.writeString(file, ""); // by a consumer, since there is no new copy
    run(0, new ChangesCommand(), own);
    assertEquals("", lines(file, "key"));
  }

  @Test
  void aRestartBeforeTheFirstChangeSkipsNothing() throws Exception {
    for (boolean hasSnapshot : List.of(false, true)) {
      Path file = folder.resolve("snapshot-" + hasSnapshot + ".jsonl");
      String prefix = "--prefix=quiet/" + hasSnapshot;
      try (var _ =
          new InProcessCommand(
              new ChangesCommand(),
              "-c",
              at,
              prefix,
              "--snapshot=" + hasSnapshot,
              "--follow",
              "--to",
              file)) {
        Look.await("the first token", () -> file.toFile().length() > 0);
      }
      long length = Files.size(file);
      db.put(Key.utf8("quiet/" + hasSnapshot), ONE);
      try (var _ =
          new InProcessCommand(new ChangesCommand(), "-c", at, prefix, "--follow", "--to", file)) {
        Look.await("the change between the runs", () -> file.toFile().length() > length);
      }
      assertEquals("{op:resolved}\n{op:put}\n", lines(file, "op"));
    }
  }

  @Test
  void feedsRefuseBadRequestsAndNeverMoveBack() {
    ChangeFeeds feeds = db.feeds();
    Duration day = Duration.ofDays(1);
    ChangeFeed feed = feeds.create("strict", KeyRange.ALL, day);
    feeds.confirm(feed, feed.position().minusMillis(1));
    for (Executable bad :
        List.<Executable>of(
            () -> feeds.create("a b", KeyRange.ALL, day),
            () -> feeds.create("long", KeyRange.ALL, Duration.ofDays(8)),
            () -> feeds.create("empty", KeyRange.NONE, day),
            () -> feeds.create("strict", KeyRange.point(EARLY), day),
            () -> feeds.confirm(feed, feed.position().plusMillis(day.toMillis())),
            () -> feeds.drop(new ChangeFeed("strict", KeyRange.point(EARLY), Timestamp.ZERO, 0)))) {
      assertThrows(PermanentException.class, bad);
    }
    assertEquals(feed, feeds.create("strict", KeyRange.ALL, day));
  }

  @Test
  void anOnlineConversionDeliversTheNewValues() throws Exception {
    Path file = folder.resolve("converted.jsonl");
    sql(
        "CREATE TABLE wide (id INT PRIMARY KEY, v NUMERIC(5, 2), n NUMERIC, padding VARCHAR)",
        "INSERT INTO wide SELECT x, 1.55, 1000, REPEAT('x', 600000) FROM generate_series(1, 5) x");
    run(0, new AdminCommand(), "feed", "create", "wide", "--prefix=sql", "--at", at);
    sql("ALTER TABLE wide ALTER COLUMN v TYPE INT", "DROP TABLE wide");
    run(0, new ChangesCommand(), "-c", at, "--table=wide", "--feed=wide", "--to", file);
    String truncation = "{op:t,after:null}\n";
    assertEquals(
        truncation + "{op:c,after:{v:2,n:1000}}\n".repeat(5) + truncation,
        lines(file, "op", "after").replaceAll("id:\\d,|,padding:x+", ""));
  }

  @Test
  void aTableIsFollowedThroughSchemaChanges() throws Exception {
    Path file = folder.resolve("rows.jsonl");
    sql("CREATE TABLE t (id INT PRIMARY KEY, n INT)", "INSERT INTO t VALUES (1, 10)");
    try (var live =
        new InProcessCommand(
            new ChangesCommand(), "-c", at, "--table=T", "--snapshot", "--follow", "--to", file)) {
      Look.await("the snapshot", () -> !live.hasSaid("error") && file.toFile().length() > 0);
    }
    sql(
        "CREATE INDEX by_n ON t (n)",
        "UPDATE t SET n = 11",
        "ALTER TABLE t ADD price NUMERIC(5, 2) DEFAULT 1.5",
        "ALTER TABLE t ALTER COLUMN n TYPE NUMERIC(9, 1)",
        "UPDATE t SET id = 2",
        "DROP INDEX by_n",
        "ALTER TABLE t DROP COLUMN n",
        "UPDATE t SET price = NULL",
        "TRUNCATE TABLE t",
        "INSERT INTO t VALUES (3, 2)",
        "CREATE TABLE u (d DATE, z TIMESTAMP WITH TIME ZONE, b BYTEA, a INT[])",
        "INSERT INTO u VALUES ('2026-01-02', '2026-01-02 03:00:00+01', '\\xff', '{1,NULL}')",
        "DROP TABLE t",
        "ALTER TABLE u RENAME TO t");
    String token = JSON.readTree(Files.readString(file)).at("/source/token").asString();
    run(0, new ChangesCommand(), "-c", at, "--table=t", "--after", token, "--to", file);
    assertEquals(
        """
        {op:r,before:null,after:{id:1,n:10}}
        {op:u,before:{id:1,n:10},after:{id:1,n:11}}
        {op:t,before:null,after:null}
        {op:c,before:null,after:{id:1,n:11.0,price:1.50}}
        {op:d,before:{id:1,n:11.0,price:1.50},after:null}
        {op:c,before:null,after:{id:2,n:11.0,price:1.50}}
        {op:u,before:{id:2,price:1.50},after:{id:2,price:null}}
        {op:d,before:{id:2,price:null},after:null}
        {op:c,before:null,after:{id:3,price:2.00}}
        {op:t,before:null,after:null}
        {op:c,before:null,after:{d:2026-01-02,z:2026-01-02T02:00:00Z,b:/w==,a:[1,null]}}
        """,
        lines(file, "op", "before", "after"));
  }
}
