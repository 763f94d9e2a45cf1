package meridian.e2e;

import static meridian.e2e.EtcdProcess.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.backup.cli.BackupCommand;
import meridian.backup.cli.ImportCommand;
import meridian.backup.cli.RestoreCommand;
import meridian.exit.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Imports and restores of the keys of the etcd API, while its gateways run.
@Tag("slow")
@Timeout(600)
class EtcdCopiesIT {
  private static final Map<String, ?> ALL = Map.of("key", bytes("\0"), "range_end", bytes("\0"));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private EtcdProcess etcd;
  private EtcdApiCluster cluster;
  private String url;

  @Test
  void keysKeepTheirRevisionsAndLeasesThroughAnImportAndARestore() throws Exception {
    Path backup = folder.resolve("backup");
    JsonNode saved;
    long lease;
    long lost;
    try (var source = new EtcdProcess(folder.resolve("etcd"))) {
      etcd = source;
      lease = etcd.grant(600);
      try (var first = start("first")) {
        refusesToShareTheKeysAndForgetsARehearsal();
        imports(lease);
        put("z/new");
        put("z/new");
        saved = call("kv/range", ALL);
        InProcessCommand.run(0, new BackupCommand(), connect(), "--to=" + backup);
        lost = put("lost");
      }
      try (var second = start("second")) {
        String refusal = restore(ExitCode.CANNOT_CREATE, backup, "--prefix=0xff");
        assertTrue(refusal.contains("only all together"), refusal);
        restore(0, backup);
        restore(0, backup); // as after an interruption
        awaitServing();
        assertEquals(saved.get("kvs"), call("kv/range", ALL).get("kvs"));
        assertCompacted(lost);
        assertTrue(put("later") > lost);
        call("lease/revoke", Map.of("ID", lease));
        assertFalse(has("leased"));
      }
    }
  }

  private void refusesToShareTheKeysAndForgetsARehearsal() throws Exception {
    etcd.put("a", "1");
    put("other");
    assertTrue(importing("--prefix=a").awaitExit(ExitCode.CANNOT_CREATE).contains("only content"));
    assertTrue(importing().awaitExit(ExitCode.CANNOT_CREATE).contains("already has the key"));
    assertTrue(has("other"));
    try (var follower = importing("--follow", "--replace")) {
      follower.awaitMatch("(following etcd)");
    }
    importing("--forget").awaitExit(0);
    awaitServing();
    assertFalse(call("kv/range", ALL).has("kvs"));
  }

  private void imports(long lease) throws Exception {
    etcd.put("a", "2");
    etcd.put(List.of("gone", "z"), "3", 0);
    var follower = importing("--follow");
    follower.awaitMatch("(following etcd)");
    assertEquals(503, etcd.send(url, "kv/range", ALL).statusCode());

    long keyless = etcd.grant(600);
    etcd.put(List.of("leased", "z"), "4", lease);
    etcd.put("z", "no longer leased");
    etcd.call("kv/deleterange", Map.of("key", bytes("gone")));
    JsonNode expected = etcd.call("kv/range", ALL).get("kvs");
    long last = etcd.put(List.of("~brief"), "5", etcd.grant(10));
    importing("--cutover").awaitExit(0);
    follower.awaitExit(0);

    awaitServing();
    Look.await("an imported lease expires", () -> !has("~brief"));
    assertEquals(expected, call("kv/range", ALL).get("kvs"));
    assertCompacted(last);
    assertTrue(put("a") > last);
    JsonNode held = call("lease/timetolive", Map.of("ID", lease, "keys", true));
    assertEquals(
        etcd.call("lease/timetolive", Map.of("ID", lease, "keys", true)).get("keys"),
        held.get("keys"));
    assertEquals(600, held.get("grantedTTL").asLong());
    assertTrue(call("lease/timetolive", Map.of("ID", keyless)).get("TTL").asLong() > 300);
  }

  private EtcdApiCluster start(String name) throws Exception {
    cluster = new EtcdApiCluster(folder.resolve(name), 1);
    url = cluster.serve().getFirst();
    return cluster;
  }

  private String connect() {
    return "--connect=" + cluster.servers.addresses(1);
  }

  private InProcessCommand importing(String... options) {
    return new InProcessCommand(
        new ImportCommand(),
        Stream.concat(
                Stream.of(connect(), "--from-etcd=" + etcd.url(), "--into=etcd"),
                Stream.of(options))
            .toArray());
  }

  private String restore(int exitCode, Path backup, String... options) {
    return InProcessCommand.run(
        exitCode,
        new RestoreCommand(),
        Stream.concat(Stream.of(connect(), "--from=" + backup), Stream.of(options)).toArray());
  }

  private void awaitServing() throws Exception {
    Look.await("the gateway serves", () -> etcd.send(url, "kv/range", ALL).statusCode() == 200);
  }

  private JsonNode call(String path, Map<String, ?> body) throws Exception {
    return etcd.call(url, path, body);
  }

  private long put(String key) throws Exception {
    return call("kv/put", Map.of("key", bytes(key))).at("/header/revision").asLong();
  }

  private boolean has(String key) throws Exception {
    return call("kv/range", Map.of("key", bytes(key))).has("kvs");
  }

  private void assertCompacted(long revision) throws Exception {
    String answer =
        etcd.send(url, "kv/range", Map.of("key", bytes("a"), "revision", revision)).body();
    assertTrue(answer.contains("required revision has been compacted"), answer);
  }
}
