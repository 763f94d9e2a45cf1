package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.config.ClusterFile;
import meridian.dev.DevFederation;
import meridian.dev.FederationPlan;
import meridian.exit.ExitCode;
import meridian.federation.config.FederationKeys;
import meridian.federation.server.FederatedDataDirectory;
import meridian.federation.server.FederatedServer;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A federation with the released rules approves the later ones, rights per table and a size limit.
@Tag("extended")
class FederationRulesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(50);
  private static final NodeId FIRST = new NodeId(1);

  @TempDir private Path folder;
  private final List<Throwable> crashes = new CopyOnWriteArrayList<>();
  private DevFederation federation;

  @Test
  void membersAgreeOnRulesTableRightsAndASizeLimit() throws Exception {
    new FederationPlan(4, 1, List.of("local"), Optional.empty(), false, List.of()).create(folder);
    Path cluster = folder.resolve("cluster.yaml");
    String upgraded = Files.readString(cluster);
    Files.writeString(cluster, upgraded.replace("rules: 3", "rules: 1"));
    var newFederation =
        assertThrows(StoreUnusable.class, () -> new DevFederation(folder, crashes::add));
    contains("A new federation requires `rules: 3`", newFederation.toString());
    createStores(cluster);
    try (var started = new DevFederation(folder, crashes::add)) {
      federation = started;
      assertEquals(Optional.empty(), federation.awaitReady());
      upgradeRules(upgraded);
      refuseUnsupportedCommands();
      try (Connection first = connect(1);
          Connection second = connect(2)) {
        execute(
            first,
            "create table account (name text primary key, balance int check (balance >= 0))");
        execute(
            first,
            "create table item (id serial primary key, owner text references account, tag text unique)");
        String tables =
            run(0, "federation tables --format csv --at " + address(1)).replace("\"", "");
        String everything = "write: \\[[^]]*]";
        enact(
            upgraded
                .replace("rules: 3", "rules: 3\n  max-transaction-size: 1MiB")
                .replaceFirst(everything, "tables: [%s]".formatted(number(tables, "table,account")))
                .replaceFirst(
                    everything,
                    "tables: [%s], sequences: [%s]"
                        .formatted(number(tables, "table,item"), number(tables, "sequence"))),
            2);
        useTables(first, second);
      }
      exceedSizeLimit();
    }
    assertEquals(List.of(), crashes);
  }

  /// Leaves the data directories as if their servers had already run with a cluster file.
  private void createStores(Path cluster) throws Exception {
    var hash = FederationKeys.of(ClusterFile.read(cluster)).orElseThrow().hash();
    for (int node = 1; node <= 4; node++) {
      FederatedDataDirectory.open(
              folder.resolve("n" + node), hash, new NodeId(node), Optional.empty())
          .close();
    }
  }

  @Test
  void membersLimitAndPruneTheChain() throws Exception {
    new FederationPlan(4, 1, List.of("local"), Optional.empty(), false, List.of()).create(folder);
    Path cluster = folder.resolve("cluster.yaml");
    String file = Files.readString(cluster);
    try (var started = new DevFederation(folder, crashes::add)) {
      federation = started;
      assertEquals(Optional.empty(), federation.awaitReady());
      enact(file.replace("rules: 3", "rules: 3\n  quota: 4KiB"), 1);
      try (Database first = federation.connect(FIRST, Options.defaults().withTimeout(PATIENCE))) {
        first.put(Key.utf8("a"), Value.wrap(new byte[5_000]));
        var refusal =
            assertThrows(MeridianException.class, () -> first.put(Key.utf8("a"), Value.EMPTY));
        assertEquals(ErrorReason.RESOURCE_EXHAUSTED, refusal.errorReason());
        contains("org1 has used its quota of 4096 bytes", refusal.toString());
        // A server reports the usage once it has applied the block.
        String spent = "meridian_federation_quota_used_ratio{member=\"org1\"} 1.";
        await(_ -> federation.api(new NodeId(2)).metrics().contains(spent));
        contains("of today's quota in s1", run(0, "federation status --at " + address(2)));
        run(0, "ledger note %s --at %s".formatted(cluster, address(2)));
        Instant before = Instant.now();
        enact(file, 2);
        await(_ -> hasQuota(first));
        prune(cluster, before);
      }
    }
    assertEquals(List.of(), crashes);
  }

  /// A coordinator repeats a shard's refusal for up to one second.
  private static boolean hasQuota(Database db) {
    try {
      db.put(Key.utf8("a"), Value.EMPTY);
      return true;
    } catch (MeridianException refusal) {
      contains("has used its quota", refusal.toString());
      return false;
    }
  }

  private void prune(Path cluster, Instant before) {
    Path audit = folder.resolve("audit");
    String at = " --cluster %s --at ".formatted(cluster);
    String prune = "ledger prune --archive %s --before %s".formatted(audit, before) + at;
    run(0, "ledger export --out " + audit + at + address(1));
    contains("still needs its blocks", run(ExitCode.USAGE, prune + address(1)));
    federation
        .running()
        .forEach(id -> federation.server(id).server().clock().setWallOffsetMicros(1_000_000_000));
    await(
        server ->
            server.access().view().shards().stream()
                .allMatch(shard -> shard.prunableBelow().orElseThrow() > 1));
    contains("planned", run(0, prune + address(4) + " --dry-run"));
    contains("pending: 1 of 3", run(0, prune + address(1)));
    contains("pending: 2 of 3", run(0, prune + address(2)));
    contains("agreed", run(0, prune + address(3)));
    await(
        server ->
            server.access().view().shards().stream()
                .allMatch(shard -> shard.firstHeight().orElseThrow() > 1));
    contains(
        "is pruned",
        run(ExitCode.GONE, "ledger export --out " + folder.resolve("late") + at + address(4)));
    run(0, "ledger export --out " + audit + at + address(4));
    run(0, "ledger verify %s --cluster %s".formatted(audit, cluster));
    run(
        0,
        "ledger prove --note %s --out %s".formatted(cluster, folder.resolve("proof"))
            + at
            + address(4));
  }

  private void upgradeRules(String upgraded) throws Exception {
    contains("warning: one member's locks", run(0, "federation status --at " + address(1)));
    contains(
        "moves the servers of",
        approve(ExitCode.USAGE, 1, upgraded.replace("127.0.0.1", "localhost")));
    List<NodeId> absent = List.of(new NodeId(3), new NodeId(4));
    absent.forEach(federation::kill);
    await(server -> server.rules().size() == 2);
    contains("[org3, org4] are unreachable", approve(ExitCode.USAGE, 1, upgraded));
    for (NodeId server : absent) {
      federation.start(server);
    }
    await(server -> server.rules().size() == 4 && server.access().view().trouble().isEmpty());
    enact(upgraded, 1);
    assertEquals(List.of(), federation.api(FIRST).status().warnings());
    contains("member=\"org4\"", federation.api(FIRST).metrics());
  }

  private void refuseUnsupportedCommands() throws IOException {
    String at = " --connect " + address(1);
    contains("continue with --after", run(0, "changes --snapshot" + at));
    contains("--feed is not supported", run(ExitCode.USAGE, "changes --feed search" + at));
    Path rows =
        Files.writeString(
            folder.resolve("rows.csv"),
            "key,value,meridian_deadline\na,1,\nb,2,2035-01-01T00:00:00Z\n");
    contains("remove the deadlines", run(ExitCode.USAGE, "import --from " + rows + at));
    run(0, "backup --to " + folder.resolve("backup") + at);
    contains(
        "--shards is not supported",
        run(ExitCode.USAGE, "restore --shards 2 --from " + folder.resolve("backup") + at));
  }

  /// A federation has no turns, so it refuses a lock instead of pretending to hold it.
  private void lockRows(Connection second) {
    for (String clause : List.of("for update", "for share", "for update skip locked")) {
      var refused =
          assertThrows(SQLException.class, () -> execute(second, "select * from item " + clause));
      contains("cannot lock what it reads", refused.getMessage());
    }
  }

  private void useTables(Connection first, Connection second) throws SQLException {
    execute(first, "insert into account values ('alice', 5)");
    execute(second, "insert into item (owner, tag) values ('alice', 'x'), ('alice', 'y')");
    execute(second, "update item set tag = 'z' where tag = 'x'");
    execute(second, "delete from item where tag = 'y'");
    execute(second, "analyze item");
    lockRows(second);
    denied(
        second,
        "update account set balance = 9",
        "org2 may not write account: a quorum can add 1 to its `tables`");
    denied(first, "insert into item (owner) values ('alice')", "`sequences`");
    for (String change :
        List.of(
            "drop table item",
            "alter table item add note text",
            "create index on item (owner)",
            "create table other (id int primary key)")) {
      denied(second, change, "`write: [sql]`");
    }
    try (Database raw = federation.connect(new NodeId(2), Options.defaults())) {
      Key row = raw.scan(KeyRange.prefix(SqlKeyLayout.index(1, 1))).list().getFirst().key();
      assertThrows(PermanentException.class, () -> raw.withReservedKeys().put(row, Value.EMPTY));
    }
    try (Statement statement = second.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "select tag || balance from item join account on name = owner")) {
      assertTrue(rows.next());
      assertEquals("z5", rows.getString(1));
      assertFalse(rows.next());
    }
  }

  private void exceedSizeLimit() {
    Value large = Value.wrap(new byte[600_000]);
    var batch = new Batch();
    batch.put(Key.utf8("a"), large);
    batch.put(Key.utf8("b"), large);
    try (Database third =
        federation.connect(new NodeId(3), Options.defaults().withTimeout(PATIENCE))) {
      contains(
          "1048576 bytes",
          assertThrows(PermanentException.class, () -> third.batch(batch)).toString());
      Value ofClusters = Value.wrap(new byte[1_500_000]);
      contains(
          "in a federation",
          assertThrows(PermanentException.class, () -> third.put(Key.utf8("a"), ofClusters))
              .toString());
      assertEquals(Optional.empty(), third.get(Key.utf8("a")));
    }
  }

  private void enact(String file, int number) throws IOException {
    for (int member = 1; member <= 3; member++) {
      approve(0, member, file);
    }
    await(
        server ->
            server.access().view().configuration().number() == number
                && server.access().view().trouble().isEmpty());
  }

  private String approve(int exitCode, int member, String file) throws IOException {
    return run(
        exitCode,
        "federation approve %s --key %s --at %s"
            .formatted(
                Files.writeString(folder.resolve("next.yaml"), file),
                folder.resolve("org" + member + "/member.key"),
                address(member)));
  }

  private void await(Predicate<FederatedServer> condition) {
    assertTimeoutPreemptively(
        PATIENCE,
        () -> {
          while (!federation.running().stream().map(federation::server).allMatch(condition)) {
            Thread.sleep(20);
          }
        });
  }

  private String address(int member) {
    return federation.cluster().node(new NodeId(member)).orElseThrow().address().toString();
  }

  private Connection connect(int member) throws SQLException {
    return DriverManager.getConnection("jdbc:meridian://" + address(member));
  }

  private static String number(String tables, String kindAndName) {
    Matcher row = Pattern.compile("(\\d+)," + kindAndName).matcher(tables);
    assertTrue(row.find(), tables);
    return row.group(1);
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void denied(Connection connection, String sql, String expected) {
    SQLException denial = assertThrows(SQLException.class, () -> execute(connection, sql), sql);
    contains(expected, sql + ": " + denial);
    assertEquals("42501", denial.getSQLState());
  }

  private static String run(int exitCode, String line) {
    String[] args = line.split(" ", -1);
    var text = new StringWriter();
    var out = new PrintWriter(text);
    assertEquals(
        exitCode, Main.commandLine(args).setOut(out).setErr(out).execute(args), text::toString);
    return text.toString();
  }

  private static void contains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }
}
