package meridian.dev;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import meridian.config.ConfigSources;
import meridian.config.NodeConfig;
import meridian.net.FreePorts;
import meridian.runtime.Wan;
import meridian.runtime.grpc.NodeServer;
import meridian.server.NodeStarter;
import meridian.server.host.HostedNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Dropping a table or a database clears damage that no replica can repair (rule M39).
@Tag("slow")
class LostTableTest {
  private static final String MARK = "the-row-to-be-damaged";

  @TempDir private Path folder;
  private final Vertx vertx = NodeServer.vertx(2);
  private Optional<HostedNode> node = Optional.empty();

  @AfterEach
  void stop() {
    node.ifPresent(HostedNode::crash);
    vertx.close().await();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(120)
  void aDropClearsTheDamage(boolean dropsDatabase) throws Exception {
    int port = FreePorts.take(1).getFirst();
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        cluster: shop
        nodes: [{id: 1, region: r1, host: 127.0.0.1, port: %d}]
        shards: {count: 1, replicas: 1}
        """
            .formatted(port));
    start().createCluster().await();
    String url = "jdbc:meridian://127.0.0.1:" + port;
    execute(url, "create database shop");
    // Each row fills a block, so that the damage stays within the table.
    execute(
        url + "/shop",
        "create table t(id int primary key, s text)",
        """
        insert into t select x, repeat('a', 5000) || case x when 5 then '%s' else '' end
        from generate_series(1, 9) x"""
            .formatted(MARK));
    await(this::damage);
    await(() -> damagedRanges() > 0);
    var lost = assertThrows(SQLException.class, () -> execute(url + "/shop", "table t"));
    assertEquals("XX001", lost.getSQLState(), lost::toString);

    if (dropsDatabase) {
      execute(url, "drop database shop");
    } else {
      execute(url + "/shop", "drop table t");
    }

    await(() -> damagedRanges() == 0);
    execute(url, "create table t(id int primary key)", "insert into t values (5)");
  }

  private HostedNode start() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("node.yaml"),
            """
            {data: data, cluster: cluster.yaml, node: 1,
             tuning: {flush-after: 200ms, snapshots: 10s, outcomes: 10s}}""");
    NodeConfig config = NodeConfig.server(new ConfigSources(Optional.of(file), Map.of(), Map.of()));
    node = Optional.of(NodeStarter.start(vertx, config, new Wan(), List.of(), _ -> {}));
    node.get().join(config.cluster().cluster());
    return node.get();
  }

  private long damagedRanges() {
    return node.orElseThrow().telemetry().tables().orElseThrow().usage().damagedRanges();
  }

  /// Returns false until a table has the row.
  private boolean damage() throws IOException {
    boolean isDamaged = false;
    try (Stream<Path> tables = Files.list(folder.resolve("data/state/tables"))) {
      for (Path table : tables.toList()) {
        int at = Files.readString(table, ISO_8859_1).indexOf(MARK);
        if (at >= 0) {
          try (FileChannel file = FileChannel.open(table, StandardOpenOption.WRITE)) {
            isDamaged = file.write(ByteBuffer.allocate(1), at) > 0;
          }
        }
      }
    } catch (NoSuchFileException merged) {
      return false;
    }
    return isDamaged;
  }

  private static void execute(String url, String... statements) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(100);
    }
  }
}
