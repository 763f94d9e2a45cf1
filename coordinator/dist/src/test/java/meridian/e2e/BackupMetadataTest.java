package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.admin.Routes;
import meridian.admin.UserRequest;
import meridian.admin.client.AdminClient;
import meridian.backup.cli.BackupCommand;
import meridian.backup.cli.ChangesCommand;
import meridian.backup.cli.ExportCommand;
import meridian.backup.cli.RestoreCommand;
import meridian.cli.admin.AdminCommand;
import meridian.client.Database;
import meridian.client.Login;
import meridian.client.Meridian;
import meridian.client.PermanentException;
import meridian.directory.Automation;
import meridian.directory.MapRows;
import meridian.harness.cluster.LocalCluster;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.program.Procedure;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.server.host.HostedNode;
import meridian.shell.ShellCommand;
import meridian.txn.MetadataRow;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Copies users, settings and procedures between clusters with the backup and restore commands.
@Tag("slow")
class BackupMetadataTest {
  private static final String ROOT = "root:first-secret@";
  private static final String ADA = "ada:second-secret@";
  private static final String READER = "reader:third-secret@";
  private static final Key CART = Key.utf8("cart/1");
  private static final MetadataRow AUTOMATION =
      new MetadataRow(
          "settings",
          "automation",
          Key.tuple("automation"),
          Value.utf8(MapRows.encode(new Automation(Duration.ofMinutes(10), true)).encode()));

  private static final MetadataRow ROLE =
      new MetadataRow(
          "users",
          "role clerk",
          Key.tuple("role", "clerk"),
          Value.utf8("{\"name\":\"clerk\",\"read\":[\"61\"]}"));

  /// Enough large procedures to need several pages and several requests.
  private static final int LARGE_PROCEDURES = 20;

  @TempDir private static Path folder;

  private static LocalCluster source;
  private static String backup;
  private static List<MetadataRow> rows;

  @BeforeAll
  static void backUp() throws Exception {
    source = LocalCluster.start(folder.resolve("source"), 1);
    HostedNode node = source.control().nodes().getFirst();
    node.addUser("root", "first-secret", true, List.of());
    node.addUser("ada", "second-secret", false, List.of(new Grant(Right.READ, Key.utf8("cart/"))));
    node.addUser("reader", "third-secret", false, List.of(new Grant(Right.READ, Key.EMPTY)));
    try (Database db = Meridian.connect(ROOT + source.endpoints())) {
      db.put(CART, Value.utf8("tea"));
      for (int version = 1; version <= 3; version++) {
        db.procedures().create(visit(version));
      }
      db.procedures().remove("visit", 3);
      for (int i = 0; i < LARGE_PROCEDURES; i++) {
        db.procedures()
            .create(Procedure.parse("p%d() { put \"a\" \"%s\" }".formatted(i, "x".repeat(30_000))));
      }
      db.metadata().restore(List.of(AUTOMATION, ROLE));
      rows = db.metadata().read();
    }
    backup = folder.resolve("backup").toString();
    run(0, new BackupCommand(), "-c", ROOT + source.endpoints(), "--to", backup);
  }

  @AfterAll
  static void stop() {
    source.close();
  }

  @Test
  void aPlainRestoreBringsTheUsers() throws Exception {
    try (LocalCluster target = LocalCluster.start(folder.resolve("plain"), 1)) {
      String at = target.endpoints();
      String said = restore(0, at);
      assertTrue(said.indexOf("restored users") < said.indexOf("keys written"), said);
      assertThrows(PermanentException.class, () -> Meridian.connect(at).close());
      try (Database root = Meridian.connect(ROOT + at)) {
        assertEquals(Optional.of(Value.utf8("tea")), root.get(CART));
        assertEquals(rows, withoutRemovals(root.metadata().read()));
      }
      assertSays("0 keys written", restore(0, ROOT + at));
    }
  }

  @Test
  void aResumedRestoreRemovesTheTemporaryUserOfAKilledOne() throws Exception {
    String temporary;
    try (LocalCluster target = LocalCluster.start(folder.resolve("complete"), 1)) {
      Matcher named =
          Pattern.compile("user (restore-\\w+)").matcher(restore(0, target.endpoints()));
      assertTrue(named.find());
      temporary = named.group(1);
    }
    try (LocalCluster target = LocalCluster.start(folder.resolve("killed"), 1)) {
      String at = target.endpoints();
      restore(0, at, "--no-keys", "--with", "users");
      target.control().nodes().getFirst().addUser(temporary, "unknown-secret", true, List.of());
      restore(0, ROOT + at);
      try (Database root = Meridian.connect(ROOT + at)) {
        assertEquals(rows, withoutRemovals(root.metadata().read()));
      }
    }
  }

  @Test
  void anOperatorWhoIsStillLoggedInRestoresIntoANewCluster() throws Exception {
    try (LocalCluster target = LocalCluster.start(folder.resolve("new"), 1)) {
      String at = target.endpoints();
      assertSays("restored users", restore(0, ROOT + at));
      assertSays("password is wrong", restore(77, "root:another-secret@" + at));
    }
  }

  @Test
  void aRefusedRestoreChangesNothing() throws Exception {
    try (LocalCluster target = LocalCluster.start(folder.resolve("used"), 1);
        Database db = Meridian.connect(target.endpoints())) {
      String at = target.endpoints();
      db.put(Key.utf8("other"), Value.EMPTY);
      assertSays("other data", restore(73, at));
      assertSays("--without users", restore(73, at, "--prefix", "cart/"));
      assertSays("--without users", restore(73, at, "--under", "old/"));
      assertSays("expects some of", restore(64, at, "--without", "user"));
      assertEquals(List.of(), db.metadata().read());
      assertEquals(1, db.scan(KeyRange.ALL).list().size());
      restore(0, at, "--prefix", "cart/", "--without", "users");
    }
  }

  @Test
  void aPolicyThatCannotBeMetStopsTheRestoreOfItsKeys() throws Exception {
    String files = folder.resolve("confined").toString();
    try (LocalCluster old = LocalCluster.start(folder.resolve("wide"), 3);
        Database db = Meridian.connect(old.endpoints())) {
      String region = "taiwan";
      String at = old.endpoints();
      run(
          0,
          new AdminCommand(),
          "policy",
          "cart/",
          "--replicas=1",
          "--regions",
          region,
          "--at",
          at);
      db.put(CART, Value.EMPTY);
      run(0, new BackupCommand(), "-c", at, "--to", files);
      assertSays(
          "would take keys out",
          run(73, new RestoreCommand(), "-c", at, "--from", files, "--prefix=cart/", "--as=b/"));
    }
    try (LocalCluster target = LocalCluster.start(folder.resolve("narrow"), 1);
        Database db = Meridian.connect(target.endpoints())) {
      String at = target.endpoints();
      assertSays("--without policies", run(73, new RestoreCommand(), "-c", at, "--from", files));
      run(73, new RestoreCommand(), "-c", at, "--from", files, "--prefix=cart/");
      assertEquals(Optional.empty(), db.get(CART));
      assertEquals(List.of(), db.metadata().read());
      run(0, new RestoreCommand(), "-c", at, "--from", files, "--without=policies");
      assertEquals(Optional.of(Value.EMPTY), db.get(CART));
    }
  }

  /// Leaves out the record that the restore's temporary user was removed.
  private static List<MetadataRow> withoutRemovals(List<MetadataRow> all) {
    return all.stream().filter(row -> !row.name().startsWith("removed-user restore-")).toList();
  }

  @Test
  void eachKindCanBeLeftOut() throws Exception {
    try (LocalCluster target = LocalCluster.start(folder.resolve("open"), 1);
        Database db = Meridian.connect(target.endpoints())) {
      String at = target.endpoints();
      restore(0, at, "--without", "all");
      assertEquals(List.of(), db.metadata().read());
      restore(0, at, "--with", "settings", "--no-keys");
      assertEquals(List.of(AUTOMATION), db.metadata().read());

      restore(0, at, "--with", "all");
      assertThrows(PermanentException.class, () -> db.get(CART));
      try (Database root = Meridian.connect(ROOT + at);
          Database ada = Meridian.connect(ADA + at)) {
        assertEquals(rows, withoutRemovals(root.metadata().read()));
        assertEquals(Optional.of(Value.utf8("tea")), ada.get(CART));
        assertThrows(PermanentException.class, () -> ada.get(Key.utf8("price")));
        root.call("visit", Map.of());
        assertEquals(Optional.of(Value.number(2)), root.get(Key.utf8("visits")));
        assertEquals(
            4, root.procedures().create(visit(4)).signature().version(), "3 was used once");
      }
    }
  }

  @Test
  void whatAnOperatorHasSetCountsInTheRestoredCluster() throws Exception {
    String files = folder.resolve("settings").toString();
    try (LocalCluster old = LocalCluster.start(folder.resolve("old"), 1)) {
      run(
          0,
          new AdminCommand(),
          "policy",
          "eu/",
          "--replicas",
          "1",
          "--no-wait",
          "--at",
          old.endpoints());
      run(0, new AdminCommand(), "settings", "leaders.follow-load=true", "--at", old.endpoints());
      run(0, new BackupCommand(), "-c", old.endpoints(), "--to", files);
    }
    try (LocalCluster target = LocalCluster.start(folder.resolve("new"), 1)) {
      String at = target.endpoints();
      run(0, new RestoreCommand(), "-c", at, "--from", files);
      Look.await(
          "the policy has a shard",
          () -> run(0, new AdminCommand(), "shards", "--at", at).contains("eu/"));
      assertSays("true", run(0, new AdminCommand(), "settings", "--at", at));
    }
  }

  @Test
  void whatTheClusterHasUnderTheSameNameStays() throws Exception {
    try (LocalCluster target = LocalCluster.start(folder.resolve("secured"), 1)) {
      target.control().nodes().getFirst().addUser("root", "new-secret", true, List.of());
      String root = "root:new-secret@" + target.endpoints();
      try (Database db = Meridian.connect(root)) {
        db.procedures().create(visit(7));
        String said = restore(0, root, "--with", "users,procedures", "--no-keys");
        assertSays("restored procedures: 20, users: 3", said);
        assertSays("not restored: user root", said);
        assertSays("not restored: procedure visit", said);
        assertEquals(1, db.procedures().find("visit").signature().version());
        assertEquals(Optional.empty(), db.get(CART));
        assertThrows(PermanentException.class, () -> db.metadata().restore(rows));
      }
    }
  }

  @Test
  void aGrantOnATupleCoversItsKeys() throws Exception {
    try (LocalCluster other = LocalCluster.start(folder.resolve("tuples"), 1)) {
      HostedNode node = other.control().nodes().getFirst();
      node.addUser("root", "first-secret", true, List.of());
      node.addUser("ada", "second-secret", false, List.of());
      var root = Optional.of(new Login("root", "first-secret"));
      try (var admin =
          new AdminClient(
              HostPort.parse(other.endpoints()), Optional.empty(), root, Duration.ofSeconds(30))) {
        admin.send(
            Routes.ALLOW_USER,
            new UserRequest.Allow("ada", List.of(), List.of("(\"job\")"), List.of(), List.of()));
      }
      Path file = folder.resolve("jobs.jsonl");
      try (Database ada = Meridian.connect(ADA + other.endpoints())) {
        ada.put(Key.tuple("job", 7), Value.utf8("seventh"));
      }
      String at = ADA + other.endpoints();
      run(0, new ExportCommand(), "-c", at, "--prefix", "(\"job\")", "--to", file.toString());
      assertSays("seventh", Files.readString(file));
    }
  }

  @Test
  void onlyAnAdministratorGetsMoreThanKeys() {
    String reader = READER + source.endpoints();
    Path keys = folder.resolve("keys");
    assertSays("has only keys", run(0, new BackupCommand(), "-c", reader, "--to", keys.toString()));
    assertTrue(Files.notExists(keys.resolve("metadata.jsonl")));
    run(64, new RestoreCommand(), "--from", keys.toString(), "--with", "users", "--check");
    assertSays("ask an administrator", restore(77, reader, "--with", "settings"));
    assertSays(
        "error: user ada may not read",
        run(77, new BackupCommand(), "-c", ADA + source.endpoints(), "--to", keys + "2"));
  }

  @Test
  void aBackupThatLacksItsClustersUsersIsNotRestoredIntoAnOpenCluster() throws Exception {
    String from = source.endpoints();
    String unprivileged = folder.resolve("unprivileged").toString();
    String part = folder.resolve("cart").toString();
    run(0, new BackupCommand(), "-c", READER + from, "--to", unprivileged);
    run(0, new BackupCommand(), "-c", ROOT + from, "--to", part, "--prefix=cart/");
    try (LocalCluster target = LocalCluster.start(folder.resolve("unprotected"), 1);
        Database db = Meridian.connect(target.endpoints())) {
      String at = target.endpoints();
      for (String files : List.of(unprivileged, part)) {
        assertSays("--without users", run(73, new RestoreCommand(), "-c", at, "--from", files));
      }
      assertEquals(Optional.empty(), db.get(CART));
      run(0, new RestoreCommand(), "-c", at, "--from", part, "--without=users");
      assertEquals(Optional.of(Value.utf8("tea")), db.get(CART));
    }
  }

  @Test
  void nodesShardsAndUnreadableRowsAreRefused() {
    try (Database db = Meridian.connect(ROOT + source.endpoints())) {
      for (MetadataRow row :
          List.of(
              new MetadataRow("settings", "node 9", Key.tuple("node", 9), AUTOMATION.value()),
              new MetadataRow("settings", "shard 1", Key.tuple("shard", 1), AUTOMATION.value()),
              new MetadataRow(
                  "settings",
                  "setting leaders.pin.s1",
                  Key.tuple("setting", "leaders.pin.s1"),
                  Value.utf8("n1")),
              new MetadataRow("users", "users", Key.tuple("users"), Value.number(0)),
              new MetadataRow("users", "user bob", Key.tuple("user", "bob"), Value.utf8("{")))) {
        var refused =
            assertThrows(PermanentException.class, () -> db.metadata().restore(List.of(row)));
        assertSays("cannot restore '" + row.name(), refused.getMessage());
      }
      assertEquals(rows, db.metadata().read());
    }
  }

  @Test
  void metadataIsReadAsOfTheMomentAndRestoredUsersNeedAnAdministrator() throws Exception {
    try (LocalCluster other = LocalCluster.start(folder.resolve("other"), 1);
        Database db = Meridian.connect(other.endpoints())) {
      Timestamp before = db.put(CART, Value.EMPTY);
      List<MetadataRow> ada = rows.stream().filter(row -> row.name().equals("user ada")).toList();
      assertThrows(PermanentException.class, () -> db.metadata().restore(ada));
      assertEquals(ada, db.metadata().read(), "the cluster is still open");
      assertEquals(List.of(), db.metadata().read(before));
    }
  }

  @Test
  void noCopyIsReadableByOtherAccounts() throws IOException {
    Path copies = Files.createDirectory(folder.resolve("copies"));
    String at = ROOT + source.endpoints();
    run(0, new BackupCommand(), "-c", at, "--to", copies + "/new/backup");
    run(0, new ExportCommand(), "-c", at, "--to", copies + "/export.jsonl");
    run(0, new ChangesCommand(), "-c", at, "--snapshot", "--to", copies + "/changes.jsonl");
    run(0, new ShellCommand(), "-c", at, "--record", copies + "/history.jsonl", "-e", "get cart/1");
    try (Stream<Path> files = Files.walk(copies).skip(1)) {
      for (Path file : files.toList()) {
        assertEquals(
            Files.isDirectory(file) ? "rwx------" : "rw-------",
            PosixFilePermissions.toString(Files.getPosixFilePermissions(file)),
            file.toString());
      }
    }
  }

  @Test
  void theFileIsVerified() throws IOException {
    Path file = Path.of(backup, "metadata.jsonl");
    String text = Files.readString(file);
    try {
      Files.writeString(file, text.replace("user ada", "user adc"));
      assertSays("metadata.jsonl was changed", restore(65, source.endpoints()));
    } finally {
      Files.writeString(file, text);
    }
  }

  private static Procedure visit(int step) {
    return Procedure.parse("visit() { add \"visits\" " + step + " }");
  }

  private static String restore(int exitCode, String at, String... more) {
    return run(
        exitCode,
        new RestoreCommand(),
        Stream.concat(Stream.of("-c", at, "--from", backup), Stream.of(more))
            .toArray(String[]::new));
  }

  private static String run(int exitCode, Object command, String... arguments) {
    var said = new StringWriter();
    var to = new PrintWriter(said);
    assertEquals(
        exitCode,
        new CommandLine(command).setOut(to).setErr(to).execute(arguments),
        said::toString);
    return said.toString();
  }

  private static void assertSays(String expected, String said) {
    assertTrue(said.contains(expected), said);
  }
}
