package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.backup.cli.ImportCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.harness.cluster.LocalCluster;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.net.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/// `import` against a real etcd.
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EtcdImportTest {
  private static final String OVERSIZED = "x".repeat(Limits.VALUE_BYTES_MAX + 1);
  private static final Key STATE = Key.wrap(EtcdProcess.bytes("\377import/etcd/"));
  private static LocalCluster cluster;
  private static Database db;

  @TempDir private Path folder;
  private EtcdProcess etcd;
  private String urls;

  @BeforeAll
  static void startCluster(@TempDir Path data) throws Exception {
    cluster = LocalCluster.start(data, 1, Optional.of(List.of(Key.utf8("m"))));
    db = Meridian.connect(cluster.endpoints());
  }

  @AfterAll
  static void stopCluster() {
    db.close();
    cluster.close();
  }

  @BeforeEach
  void startEtcd() throws Exception {
    etcd = new EtcdProcess(folder);
    urls = etcd.url();
    db.withReservedKeys()
        .transact(
            tx -> {
              tx.deleteRange(KeyRange.ALL);
            });
  }

  @AfterEach
  void stopEtcd() {
    if (etcd != null) {
      etcd.close();
    }
  }

  private InProcessCommand start(String... options) {
    return new InProcessCommand(
        new ImportCommand(),
        Stream.concat(Stream.of("-c", cluster.endpoints(), "--from-etcd", urls), Stream.of(options))
            .toArray());
  }

  private InProcessCommand follow(String... options) throws Exception {
    var follower =
        start(Stream.concat(Stream.of("--follow"), Stream.of(options)).toArray(String[]::new));
    follower.awaitMatch("(following etcd)");
    return follower;
  }

  private static void assertExit(int code, InProcessCommand command, String... texts) {
    String said = command.awaitExit(code);
    assertTrue(Stream.of(texts).allMatch(said::contains), said);
  }

  private static String value(String key) {
    return db.get(Key.utf8(key)).map(Value::toUtf8).orElse("absent");
  }

  private static Timestamp version(String key) {
    return db.scan(KeyRange.point(Key.utf8(key))).list().getFirst().version().orElseThrow();
  }

  private void awaitApplied(InProcessCommand follower, String key) throws Exception {
    etcd.put(key, "arrived");
    Look.await(
        key + " arrives", () -> follower.hasSaid("following") && value(key).equals("arrived"));
  }

  private void fill(String prefix, int hundreds, int padding, long lease) throws Exception {
    for (int i = 0; i < hundreds; i++) {
      etcd.put(
          IntStream.range(100 * i, 100 * i + 100)
              .mapToObj(n -> prefix + n + "-".repeat(padding))
              .toList(),
          "v",
          lease);
    }
  }

  /// Rewrites the stored progress to what a crash in an earlier phase leaves.
  private static void rewindTo(String phase) {
    db.put(STATE, Value.utf8(db.get(STATE).orElseThrow().toUtf8().replace("FINISHED", phase)));
  }

  @Test
  void followsResumesAndCutsOver() throws Exception {
    fill("k", 2, 0, 0);
    etcd.put("\0\377", "");
    etcd.put(List.of("leased"), "up", etcd.grant(600));
    urls = "127.0.0.1:" + FreePorts.takeOne() + "," + urls;
    try (var follower = follow()) {
      awaitApplied(follower, "first");
    }
    etcd.put(List.of("a", "z"), "together", 0);
    etcd.put("b", "later");
    etcd.call("kv/deleterange", EtcdProcess.prefix("k"));
    try (var superseded = follow();
        var follower = follow()) {
      assertExit(73, superseded, "taken over");
      awaitApplied(follower, "second");
      assertEquals(version("a"), version("z"));
      assertTrue(version("b").isAfter(version("a")));
      assertEquals("absent", value("k7"));
      assertEquals(Optional.of(Lifetime.none()), db.lifetime(Key.utf8("leased")));
      assertExit(0, start("--cutover", "--format=json"), "\"keys\":7,\"leased\":1");
      assertExit(0, follower, "finished");
    }
    long left =
        db.lifetime(Key.utf8("leased")).orElseThrow().deadline().orElseThrow().millis()
            - db.now().millis();
    assertTrue(left > 400_000 && left < 602_000, left + " ms");
    assertEquals(Optional.of(Value.EMPTY), db.get(Key.of(new byte[] {0, -1})));
    assertExit(73, start("--follow", "--replace"), "already finished");
  }

  @Test
  void refusesBadKeysAndOtherDataBeforeWriting() throws Exception {
    etcd.put("a", "1");
    etcd.put("big", OVERSIZED);
    etcd.put(List.of("k".repeat(4097), "\377lease/x", "sql\25x", "sqlite"), "1", 0);
    assertExit(
        65, start(), "big: the value has 2097153", "4097 bytes", "reserves", "4 of etcd's keys");
    assertEquals(List.of(), db.scan(KeyRange.ALL).list());
    db.put(Key.utf8("ours"), Value.EMPTY);
    db.withReservedKeys().put(Key.utf8("sql\25table"), Value.utf8("kept"));
    assertExit(73, start("--bad=skip"), "already has the key ours");
    assertExit(0, start("--bad=skip", "--replace", "--format=csv"), "\"4\",\"2\",\"0\",\"4\"");
    assertEquals("absent", value("ours"));
    assertEquals("kept", value("sql\25table"));
  }

  @Test
  void recognizesAResponseInAFile() throws Exception {
    etcd.put("a", "1");
    Path file =
        Files.writeString(
            folder.resolve("dump.json"),
            etcd.call("kv/range", EtcdProcess.prefix("a")).toPrettyString());
    InProcessCommand.run(
        64, new ImportCommand(), "-c", cluster.endpoints(), "--from", file, "--prefix=b");
    InProcessCommand.run(0, new ImportCommand(), "-c", cluster.endpoints(), "--from", file);
    assertEquals("1", value("a"));
  }

  @Test
  void resumesACopyAtItsRevisionAndDropsKeysOfEndedLeases() throws Exception {
    long lease = etcd.grant(600);
    etcd.put(List.of("leased"), "up", lease);
    etcd.put(List.of("a", "b"), "1", 0);
    assertExit(0, start());
    Timestamp first = version("a");
    rewindTo("COPYING");
    db.delete(Key.utf8("b"));
    db.delete(Key.utf8("leased"));
    etcd.put("b", "2");
    assertExit(0, start(), "a write of b after revision 3");
    assertEquals("1", value("b"));
    assertEquals(first, version("a"));
    rewindTo("CONVERTING_LEASES");
    etcd.call("lease/revoke", Map.of("ID", lease));
    assertExit(2, start("--cutover"), "stop its writers");
    assertExit(0, start());
    assertEquals("absent", value("leased"));
  }

  @Test
  @Tag("extended")
  void anIdleApiServerPreventsACutover() throws Exception {
    String lease = "/registry/leases/kube-system/apiserver-1";
    etcd.put(lease, "1");
    var cutover = start("--cutover");
    cutover.awaitMatch("(no kube-apiserver writes)");
    etcd.put(lease, "2");
    assertExit(2, cutover, "a write of " + lease);
  }

  @Test
  void aLateDeletionPreventsACutoverUnlessItsLeaseHasEnded() throws Exception {
    long lease = etcd.grant(600);
    etcd.put(List.of("b", "c"), "up", lease);
    etcd.put(List.of("a", "d"), "1", 0);
    assertExit(0, start());

    rewindTo("CONVERTING_LEASES");
    etcd.call("kv/deleterange", EtcdProcess.prefix("b"));
    assertExit(2, start("--cutover"), "a deletion of b");
    etcd.call("lease/revoke", Map.of("ID", lease));
    assertExit(0, start("--cutover"));
    assertEquals("absent", value("b"));

    rewindTo("CONVERTING_LEASES");
    etcd.call("kv/deleterange", EtcdProcess.prefix("d"));
    assertExit(2, start("--cutover"), "a deletion of d");
  }

  @Test
  void aCompactionMattersOnlyIfThePrefixHasChanged() throws Exception {
    etcd.put("p/a", "1");
    follow("--prefix=p/").close();
    etcd.compact(etcd.put("other", "1"));
    follow("--prefix=p/").close();
    etcd.compact(
        etcd.call("kv/deleterange", EtcdProcess.prefix("p/")).at("/header/revision").asLong());
    assertExit(75, start("--prefix=p/", "--follow"), "compacted revision 3");
    follow("--prefix=p/", "--replace").close();
    etcd.put("p/b", "2");
    etcd.put("other", "2");
    assertExit(0, start("--prefix=p/", "--cutover"));
    assertEquals(
        List.of("absent", "2", "absent"), List.of(value("p/a"), value("p/b"), value("other")));
  }

  @Test
  @Tag("extended")
  void refusesAnotherEtcdEvenWithTheSameId() throws Exception {
    etcd.put("a", "1");
    follow().close();
    etcd.restart("empty", urls);
    assertExit(73, start("--follow"), "restored or replaced");
    etcd.put("b", "1");
    etcd.put("a", "2");
    assertExit(1, start("--follow"), "a is only in Meridian", "b is only in etcd");
    try (var other = new EtcdProcess(folder.resolve("other"))) {
      urls = other.url();
      assertExit(73, start("--follow", "--replace"), "began with etcd cluster");
      assertExit(0, start("--forget"), "removed");
    }
    assertEquals("1", value("a"));
    assertEquals(Optional.empty(), db.get(STATE));
  }

  @Test
  @Tag("extended")
  void aFollowerSurvivesARestartAndARefusedCutover() throws Exception {
    fill("k", 50, 0, 0);
    try (var follower = follow();
        var threads = Executors.newSingleThreadExecutor()) {
      etcd.restart("data", urls);
      awaitApplied(follower, "restarted");
      var stops = new AtomicBoolean();
      var writer =
          threads.submit(
              () -> {
                while (!stops.get()) {
                  etcd.put("busy", "1");
                }
                return true;
              });
      try {
        assertExit(2, start("--cutover"), "a write of busy");
      } finally {
        stops.set(true);
      }
      assertTrue(writer.get());
      awaitApplied(follower, "grows");
      etcd.put(List.of("grows"), OVERSIZED, 0);
      assertExit(65, follower, "grows: the value has");
    }
    for (int i = 0; i < 1_100; i++) {
      etcd.put("backlog" + i, "1");
    }
    assertExit(0, start("--cutover", "--bad=skip"), "cannot import grows");
    assertEquals("absent", value("grows"));
    assertEquals(version("backlog0"), version("backlog1"));
  }

  @Test
  @Tag("extended")
  @Order(Integer.MAX_VALUE) // the old versions of its long keys would slow the other tests
  void appliesFragmentedRevisionsThatExceedATransaction() throws Exception {
    long lease = etcd.grant(600);
    fill("range", 28, 4_000, 0);
    fill("scattered", 28, 4_000, lease);
    etcd.put("scattered2x", "kept");
    try (var follower = follow()) {
      long commits = commits();
      etcd.call("kv/deleterange", EtcdProcess.prefix("range"));
      awaitApplied(follower, "first");
      assertEquals(commits + 2, commits());
      etcd.call("lease/revoke", Map.of("ID", lease));
      awaitApplied(follower, "second");
      assertTrue(follower.hasSaid("applied in parts"));
      assertExit(0, start("--cutover"), "compared 3 keys");
    }
  }

  private static long commits() throws IOException {
    return new ObjectMapper()
        .readTree(db.get(STATE).orElseThrow().toUtf8())
        .path("commits")
        .asLong();
  }

  @Test
  @Tag("extended")
  void shrinksAPageThatExceedsAMessage() throws Exception {
    fill("a", 1, 0, 0);
    for (int i = 0; i < 33; i++) {
      etcd.put("b" + i, OVERSIZED);
    }
    assertExit(65, start(), "33 of etcd's keys");
  }

  @Test
  @Tag("extended")
  void usesCertificatesAndRenewsExpiredTokens() throws Exception {
    etcd.put("a", "1");
    etcd.call("auth/user/add", Map.of("name", "root", "password", "secret"));
    etcd.call("auth/role/add", Map.of("name", "root"));
    etcd.call("auth/user/grant", Map.of("user", "root", "role", "root"));
    etcd.call("auth/enable", Map.of());
    assertExit(77, start(), "--etcd-user");
    assertExit(77, start("--etcd-user=root:wrong"), "authentication failed");
    String openssl =
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=nobody -addext subjectAltName=IP:127.0.0.1";
    assertEquals(
        0, new ProcessBuilder(openssl.split(" ")).directory(folder.toFile()).start().waitFor());
    Path cert = folder.resolve("cert");
    Path key = folder.resolve("key");
    urls = urls.replace("http:", "https:");
    etcd.restart(
        "data",
        urls,
        "--cert-file=" + cert,
        "--key-file=" + key,
        "--trusted-ca-file=" + cert,
        "--client-cert-auth",
        "--auth-token=jwt,sign-method=RS256,ttl=2s,priv-key=" + key);
    assertExit(69, start("--etcd-cert=" + cert, "--etcd-key=" + key), "certification path");
    assertExit(69, start("--etcd-cacert=" + cert), "with TLS");
    String[] options = {
      "--etcd-cacert=" + cert,
      "--etcd-cert=" + cert,
      "--etcd-key=" + key,
      "--etcd-user=root",
      "--etcd-password-file=" + Files.writeString(folder.resolve("password"), "secret\n")
    };
    try (var follower = follow(options)) {
      Look.await(
          "a token expires", () -> Files.readString(folder.resolve("log")).contains("expired"));
      assertExit(
          0,
          start(Stream.concat(Stream.of("--cutover"), Stream.of(options)).toArray(String[]::new)));
      assertExit(0, follower);
    }
    assertEquals("1", value("a"));
    urls = urls.replace("127.0.0.1", "localhost");
    assertExit(69, start(options), "matching localhost");
  }
}
