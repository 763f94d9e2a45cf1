package meridian.gateway.pg;

import static meridian.sql.Local.each;
import static meridian.sql.Local.rows;
import static meridian.sql.Local.state;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.client.Database;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.TestServer;
import meridian.jdbc.MeridianDriver;
import meridian.sql.Local;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the statements of a transaction return, however it ends. Pages hold only ten rows, so a
/// scan takes many requests.
class SnapshotsTest {
  private static final String SUM = "select sum(balance) from account";
  private static final String TRANSFER =
      "update account set balance = balance + case id when 1 then -1 else 1 end where id in (1, 300)";

  private final Local store = new Local(10);
  private final TestGateway gateway =
      new TestGateway(new CallerConnectionPool((_, _) -> store.database()));
  private final Connection reader = gateway.connect();
  private final Connection writer = MeridianDriver.connect(store.database().newSession());

  SnapshotsTest() throws Exception {
    createAccounts(reader);
    each(writer, SUM);
  }

  @AfterEach
  void close() throws SQLException {
    reader.close();
    writer.close();
    gateway.close();
    store.close();
  }

  @Test
  void aSumBesideTransfersIsRightInATransactionThatIsRolledBack() throws Exception {
    var isOver = new AtomicBoolean();
    try (var threads = Executors.newSingleThreadExecutor()) {
      Future<Boolean> transfers =
          threads.submit(
              () -> {
                while (!isOver.get()) {
                  each(writer, TRANSFER);
                }
                return true;
              });
      try {
        for (int i = 0; i < 60; i++) {
          each(reader, "begin");
          assertEquals("30000", rows(reader, SUM));
          each(reader, "rollback");
        }
      } finally {
        isOver.set(true);
      }
      transfers.get();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "read only",
        "isolation level repeatable read",
        "isolation level serializable"
      })
  void queriesShareOneSnapshotWithACommitThatIsAheadOfTheReadersClock(String mode)
      throws SQLException {
    transferAhead();
    each(reader, "begin " + mode);
    assertEquals("99", rows(reader, "select balance from account where id = 1"));
    each(writer, TRANSFER);
    assertEquals("101", rows(reader, "select balance from account where id = 300"));
    each(reader, "rollback");
  }

  @Test
  void aStreamedQueryIncludesACommitThatIsAheadOfTheReadersClock() throws SQLException {
    try (Connection jdbc = store.connect();
        Statement statement = jdbc.createStatement()) {
      each(jdbc, SUM);
      transferAhead();
      statement.setFetchSize(10);
      assertEquals(
          List.of("99"), rows(statement.executeQuery("select balance from account where id = 1")));
    }
  }

  @Test
  void aDumpIncludesACommitThatIsAheadOfTheReadersClock() throws SQLException {
    transferAhead();
    each(
        reader,
        "begin isolation level repeatable read, read only",
        "lock table account in access share mode");
    each(writer, TRANSFER);
    assertEquals("99", rows(reader, "select balance from account where id = 1"));
  }

  /// Needs a real server, since the store in memory has no locks.
  @Test
  @Tag("slow")
  void aLockedRowIsCurrentOrTheStatementFails(@TempDir Path folder) throws Exception {
    String lock = "select balance from account where id = 300 for update";
    try (var server = new TestServer(folder);
        var real = new TestGateway(server.callers());
        Connection locker = real.connect();
        Connection payer = real.connect()) {
      createAccounts(payer);
      each(locker, "begin", "select balance from account where id = 2");
      each(payer, TRANSFER);
      assertEquals("101", rows(locker, lock));
      each(locker, "rollback", "begin", "select balance from account where id = 1");
      each(payer, TRANSFER);
      assertEquals("40001", state(locker, lock));
    }
  }

  private static void createAccounts(Connection session) throws SQLException {
    each(
        session,
        "create table account(id int primary key, balance int)",
        "insert into account select g, 100 from generate_series(1, 300) g");
  }

  private void transferAhead() throws SQLException {
    Database kv = writer.unwrap(Database.class);
    kv.saw(kv.now().plusMillis(1_500));
    each(writer, TRANSFER);
  }
}
