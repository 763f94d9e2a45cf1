package meridian.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import meridian.cli.admin.AdminCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.OpenTransaction;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.model.Key;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.runtime.NodeDriver;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import meridian.server.http.HttpApi;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Tests `storage-key-file` on a running server.
@Tag("slow")
class EncryptedServerTest {
  private static final String MARKER = "marker-of-the-user";

  private final Vertx vertx = NodeServer.vertx(1);

  @TempDir private Path folder;

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private NodeConfig config(String keys) throws Exception {
    Files.writeString(folder.resolve("keys"), keys);
    Path file =
        Files.writeString(
            folder.resolve("node.yaml"),
            """
        cluster: {cluster: shop, nodes: [{id: 1, region: oregon, host: 127.0.0.1, port: 1}]}
        node: 1
        data: data
        listen: 127.0.0.1:0
        storage-key-file: keys
        tuning: {flush-entries: 5}
        """);
    return NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
  }

  private interface Session {
    void run(HostedNode node, Database database) throws Exception;
  }

  private HostedNode start(String keys) throws Exception {
    HostedNode node = NodeStarter.start(vertx, config(keys), new Wan(), List.of(), NodeDriver.HALT);
    node.createCluster().await();
    return node;
  }

  private void withServer(String keys, Session session) throws Exception {
    HostedNode node = start(keys);
    try (Database database = Meridian.connect("127.0.0.1:" + node.server().port())) {
      session.run(node, database);
    } finally {
      node.crash();
    }
  }

  /// Rule L49. Nothing commits, so all that the tables hold of the rows belongs to the stage.
  @Test
  @Timeout(120)
  void noFileShowsTheRowsOfAStage() throws Exception {
    var random = new Random(1);
    HostedNode node = start("a".repeat(64));
    try (Database database = Meridian.connect("127.0.0.1:" + node.server().port());
        OpenTransaction tx = database.begin(Duration.ofMinutes(2))) {
      try {
        for (int row = 0; row < 3_000; row++) {
          // Random bytes keep compression from hiding the marker.
          var value = new byte[4_000];
          random.nextBytes(value);
          System.arraycopy(Key.utf8(MARKER).unsafeBytes(), 0, value, 0, MARKER.length());
          tx.put(Key.utf8(MARKER + row), Value.wrap(value));
        }
        while (tableBytes() < 2_000_000) {
          Thread.sleep(10);
        }
      } finally {
        node.crash(); // Before the rollback, which would delete the rows.
      }
    }

    assertNoFileShowsUserData();
  }

  private long tableBytes() {
    File[] tables = requireNonNull(folder.resolve("data/state/tables").toFile().listFiles());
    return Stream.of(tables).mapToLong(File::length).sum();
  }

  private void assertNoFileShowsUserData() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertFalse(content.contains(MARKER) || content.contains("\"shards\""), file.toString());
      }
    }
  }

  @Test
  @Timeout(120)
  void noFileShowsAKeyAValueOrASplitKeyAndTheKeyCanBeRotated() throws Exception {
    String first = "a".repeat(64);
    String second = "b".repeat(64);
    withServer(
        first,
        (node, database) -> {
          for (int i = 0; i < 20; i++) {
            database.put(Key.utf8(MARKER + i), Value.utf8(MARKER));
          }
          int port = HttpApi.start(vertx, new HostPort("127.0.0.1", 0), node).port();
          assertEquals(
              0,
              new CommandLine(new AdminCommand())
                  .execute("split", "s4", MARKER + 1, "--at", "127.0.0.1:" + port));
        });

    assertTrue(Files.exists(folder.resolve("data/MAP")));
    assertNoFileShowsUserData();
    assertThrows(StoreUnusable.class, () -> withServer(second, (_, _) -> {}));
    withServer(
        second + "\n" + first,
        (_, database) ->
            assertEquals(Optional.of(Value.utf8(MARKER)), database.get(Key.utf8(MARKER + 19))));
  }
}
