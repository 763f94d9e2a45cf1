package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import meridian.backup.cli.ImportCommand;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// kube-apiserver with the etcd API as its store.
@Tag("extended")
@Timeout(900)
class EtcdKubernetesIT {
  private static final int OBJECTS = 48;
  private static final int PAGE = 10;
  private static final String EVENT =
      """
      {"metadata": {"name": "moved"}, "involvedObject": {"namespace": "default"}}""";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @BeforeAll
  static void requireProgram() {
    Programs.find(KubeApiServer.PROGRAM);
  }

  @Test
  void keepsObjectsThroughARestartAndACompaction() throws Exception {
    try (var cluster = new EtcdApiCluster(folder, 1)) {
      List<String> urls = cluster.serve();
      JsonNode secrets;
      JsonNode large;
      try (var api = new KubeApiServer(folder.resolve("kube"), urls)) {
        for (String resource : List.of("configmaps", "secrets")) {
          List<JsonNode> created = createConcurrently(api, resource);
          listsInPages(api, resource, created);
          refusesConflictsAndDeletes(api, resource, created.getFirst());
        }
        large = create(api, "configmaps", "large", "x".repeat(1024 * 1024));
        secrets = api.get("secrets");
      }
      try (var api =
          new KubeApiServer(folder.resolve("kube"), urls, "--etcd-compaction-interval=2s")) {
        assertEquals(large, api.get("configmaps/large"));
        assertEquals(secrets.get("items"), api.get("secrets").get("items"));
        String old = "secrets?resourceVersionMatch=Exact&resourceVersion=" + version(secrets);
        Look.await("the old list is compacted", () -> api.send("GET", old, "").statusCode() == 410);
        JsonNode expired = api.watch("secrets", version(secrets.at("/items/0")), 1).getFirst();
        assertEquals(410, expired.at("/object/code").asInt(), expired::toString);
      }
    }
  }

  @Test
  void movesFromEtcdWithOneRestart() throws Exception {
    try (var etcd = new EtcdProcess(folder.resolve("etcd"));
        var cluster = new EtcdApiCluster(folder, 1)) {
      JsonNode before;
      InProcessCommand follower;
      try (var api = new KubeApiServer(folder.resolve("kube"), List.of(etcd.url()))) {
        create(api, "configmaps", "copied", "1");
        follower = importing(cluster, etcd, "--follow");
        follower.awaitMatch("(following etcd)");
        create(api, "configmaps", "followed", "2");
        api.call(201, "POST", "events", EVENT); // an event has a lease
        before = api.get("configmaps");
      }
      importing(cluster, etcd, "--cutover").awaitExit(0);
      follower.awaitExit(0);

      try (var api = new KubeApiServer(folder.resolve("kube"), cluster.serve())) {
        assertEquals(before.get("items"), api.get("configmaps").get("items"));
        api.get("events/moved");
        // A controller's next update carries the resource version that etcd has given.
        JsonNode updated =
            api.call(
                200,
                "PUT",
                "configmaps/copied",
                object("copied", version(before.at("/items/0")), "3"));
        assertTrue(version(updated) > version(before));
        // A client that resumes from etcd's history is told to list again, and misses nothing.
        JsonNode resumed = api.watch("secrets", version(before.at("/items/0")), 1).getFirst();
        assertEquals(410, resumed.at("/object/code").asInt(), resumed::toString);
      }
    }
  }

  private static InProcessCommand importing(EtcdApiCluster cluster, EtcdProcess etcd, String mode) {
    return new InProcessCommand(
        new ImportCommand(),
        "--connect=" + cluster.servers.addresses(1),
        "--from-etcd=" + etcd.url(),
        "--into=etcd",
        mode);
  }

  /// Creates objects, checks their events, and returns them in the order of their versions.
  private static List<JsonNode> createConcurrently(KubeApiServer api, String resource)
      throws Exception {
    long start = version(api.get(resource));
    List<JsonNode> created =
        IntStream.range(0, OBJECTS)
            .boxed()
            .gather(Gatherers.mapConcurrent(12, n -> create(api, resource, "object" + n, "AAAA")))
            .sorted(Comparator.comparingLong(EtcdKubernetesIT::version))
            .toList();
    assertEquals(OBJECTS, created.stream().map(EtcdKubernetesIT::version).distinct().count());
    assertEquals(created, objects(api.watch(resource, start, OBJECTS)));
    int half = OBJECTS / 2;
    assertEquals(
        created.subList(half, OBJECTS),
        objects(api.watch(resource, version(created.get(half - 1)), half)));
    return created;
  }

  private static void listsInPages(KubeApiServer api, String resource, List<JsonNode> created)
      throws Exception {
    JsonNode page = api.get(resource + "?limit=" + PAGE);
    assertEquals(OBJECTS - PAGE, page.at("/metadata/remainingItemCount").asInt());
    create(api, resource, "too-late", "AAAA");
    List<Long> listed = new ArrayList<>();
    while (true) {
      page.get("items").forEach(item -> listed.add(version(item)));
      String next = page.at("/metadata/continue").asString("");
      if (next.isEmpty()) {
        break;
      }
      page =
          api.get(
              resource
                  + "?limit="
                  + PAGE
                  + "&continue="
                  + URLEncoder.encode(next, StandardCharsets.UTF_8));
    }
    assertEquals(
        created.stream().map(EtcdKubernetesIT::version).toList(),
        listed.stream().sorted().toList());
    assertEquals(OBJECTS + 1, api.get(resource).get("items").size());
  }

  private static void refusesConflictsAndDeletes(KubeApiServer api, String resource, JsonNode first)
      throws Exception {
    String name = first.at("/metadata/name").asString();
    String path = resource + "/" + name;
    api.call(409, "POST", resource, object(name, 0, "BBBB"));
    JsonNode updated = api.call(200, "PUT", path, object(name, version(first), "BBBB"));
    api.call(409, "PUT", path, object(name, version(first), "CCCC"));
    api.call(200, "DELETE", path, "");
    api.call(404, "GET", path, "");
    JsonNode deletion = api.watch(resource, version(updated), 1).getFirst();
    assertEquals("DELETED", deletion.get("type").asString());
    assertEquals(updated.get("data"), deletion.at("/object/data"));
  }

  private static JsonNode create(KubeApiServer api, String resource, String name, String data) {
    return assertDoesNotThrow(() -> api.call(201, "POST", resource, object(name, 0, data)));
  }

  private static String object(String name, long version, String data) {
    return """
        {"metadata": {"name": "%s", "resourceVersion": "%s"}, "data": {"k": "%s"}}"""
        .formatted(name, version == 0 ? "" : version, data);
  }

  private static List<JsonNode> objects(List<JsonNode> events) {
    return events.stream().map(event -> event.get("object")).toList();
  }

  private static long version(JsonNode object) {
    return Long.parseLong(object.at("/metadata/resourceVersion").asString());
  }
}
