package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.cert.Authority;
import meridian.cli.learner.LearnerCommand;
import meridian.cli.ledger.LedgerCommand;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.OpenTransaction;
import meridian.client.Options;
import meridian.client.ReadOptions;
import meridian.dev.DevCommand;
import meridian.history.Recorder;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.shell.ShellCommand;
import meridian.shell.sql.SqlCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Ordinary clients of a learner that listens with TLS.
@Tag("slow")
class LearnerClientsTest {
  private static final Key KEY = Key.utf8("k");

  @TempDir private Path directory;

  @Test
  void aLearnerWithoutAnAllowListDoesNotStart() throws Exception {
    createCertificates();
    String said =
        InProcessCommand.run(
            64,
            new LearnerCommand(),
            "--connect=localhost:0",
            "--data",
            path("copy"),
            "--listen-tls",
            path("certs/learner"));
    assertTrue(said.contains("--allow"), said);
  }

  @Test
  void clientsReadButCannotWriteAndTheCopyOutlivesTheCluster() throws Exception {
    createCertificates();
    String cluster;
    try (var dev =
        new InProcessCommand(
            new DevCommand(),
            "--ledger",
            "--headless",
            "--no-gateways",
            "--no-delay",
            "--regions=oregon",
            "--shards=1",
            "--data",
            path("dev"))) {
      cluster = dev.awaitMatch("--connect (127\\.0\\.0\\.1:\\d+)");
      sql(cluster, "CREATE TABLE t (old INT PRIMARY KEY)");
      sql(cluster, "INSERT INTO t SELECT * FROM generate_series(1, 2500)");
      InProcessCommand.run(
          0, new LedgerCommand(), "export", "--at", cluster, "--out", path("export"));
      InProcessCommand.run(
          0, new LedgerCommand(), "verify", path("export"), "--save-head", path("head"));
      try (InProcessCommand learner = start(cluster);
          Database primary = Meridian.connect(cluster);
          Database copy = Meridian.connect("meridian://" + address(learner, "ana"))) {
        try (Connection connection =
                DriverManager.getConnection("jdbc:meridian://" + address(learner, "ana"));
            Statement statement = connection.createStatement()) {
          sql(cluster, "ALTER TABLE t RENAME COLUMN old TO id");
          checkKeys(primary, copy);
          assertEquals(
              "id", statement.executeQuery("SELECT * FROM t").getMetaData().getColumnName(1));
        }
        String stranger = "meridian://" + address(learner, "bob");
        fails("--allow", () -> Meridian.connect(stranger).close());
      }
    }
    try (InProcessCommand learner = start(cluster)) {
      checkSql(address(learner, "ana"));
      checkGuarantees(cluster, address(learner, "ana"));
      String said =
          InProcessCommand.run(
              0,
              new ShellCommand(),
              "--connect",
              "meridian://" + address(learner, "ana"),
              "-e",
              "get k");
      assertTrue(said.contains("may be stale"), said);
    }
  }

  private static void checkKeys(Database primary, Database copy) {
    Timestamp first = primary.put(KEY, Value.utf8("1"));
    assertEquals(Optional.of(Value.utf8("1")), copy.get(KEY, ReadOptions.at(first)));
    try (OpenTransaction tx = copy.begin()) {
      assertEquals(Optional.empty(), tx.get(KEY.next()));
      Timestamp second = primary.put(KEY, Value.utf8("2"));
      assertEquals(Optional.of(Value.utf8("2")), copy.get(KEY, ReadOptions.at(second)));
      assertEquals(Optional.of(Value.utf8("1")), tx.get(KEY));
      tx.commit();
    }
    fails("read-only", () -> copy.put(KEY, Value.EMPTY));
    fails(
        "lifetimes",
        () -> copy.pagesWithLifetimes(KeyRange.ALL, ReadOptions.STRICT, () -> {}).get());
  }

  private static void checkGuarantees(String stoppedServer, String learner) {
    List<String> levels = new ArrayList<>();
    var recorder = Recorder.forwarding(() -> 0, event -> levels.add(event.level()));
    try (Database copy =
            Meridian.connect("meridian://" + learner, Options.defaults().withRecorder(recorder));
        Database mixed = Meridian.connect("meridian://" + stoppedServer + "," + learner)) {
      assertEquals(Optional.of(Value.utf8("2")), copy.get(KEY));
      assertEquals(List.of("serializable"), levels);
      fails("only address", () -> mixed.get(KEY));
      fails("only address", () -> mixed.get(KEY, ReadOptions.NOW));
      fails("only address", () -> mixed.execute(tx -> tx.get(KEY)));
      assertEquals(Optional.of(Value.utf8("2")), mixed.get(KEY, ReadOptions.at(copy.seen())));
    }
  }

  private static void checkSql(String address) throws SQLException {
    String said =
        InProcessCommand.run(
            0,
            new SqlCommand(),
            "--connect",
            "meridian://" + address,
            "-e",
            "SELECT max(id) + count(*) FROM t");
    assertTrue(said.contains("5000"), said);
    try (Connection connection = DriverManager.getConnection("jdbc:meridian://" + address);
        Statement statement = connection.createStatement()) {
      statement.setFetchSize(10);
      for (boolean autoCommit : List.of(true, false)) {
        connection.setAutoCommit(autoCommit);
        try (ResultSet rows = statement.executeQuery("SELECT id FROM t ORDER BY id DESC")) {
          for (int id = 2500; id > 0; id--) {
            assertTrue(rows.next());
            assertEquals(id, rows.getInt(1));
          }
        }
      }
      connection.commit();
    }
    fails("read-only", () -> sql(address, "DELETE FROM t WHERE id = 1"));
    fails("read-only", () -> sql(address, "DROP TABLE t"));
  }

  private static void sql(String address, String text) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:meridian://" + address);
        Statement statement = connection.createStatement()) {
      statement.execute(text);
    }
  }

  private static void fails(String text, Executable action) {
    String failure = assertThrows(Exception.class, action).toString();
    assertTrue(failure.contains(text), failure);
  }

  private InProcessCommand start(String cluster) {
    return new InProcessCommand(
        new LearnerCommand(),
        "--connect",
        cluster,
        "--head",
        path("head"),
        "--data",
        path("copy"),
        "--listen=127.0.0.1:0",
        "--listen-tls",
        path("certs/learner"),
        "--allow=client/ana");
  }

  private String address(InProcessCommand learner, String client) throws InterruptedException {
    return learner.awaitMatch("listens on (\\S+),")
        + "?ca=%s&cert=%2$s.crt&key=%2$s.key"
            .formatted(path("certs/ca.crt"), path("certs/" + client));
  }

  private void createCertificates() throws IOException {
    var validity = Authority.Validity.ofDays(100);
    Authority authority = Authority.create(path("certs"), "auditors", validity);
    authority.signGateway("learner", List.of(), false, validity);
    authority.signClient("ana", validity);
    authority.signClient("bob", validity);
  }

  private Path path(String name) {
    return directory.resolve(name);
  }
}
