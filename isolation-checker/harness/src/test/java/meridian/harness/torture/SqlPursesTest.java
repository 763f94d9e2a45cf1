package meridian.harness.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.InMemoryTransport;
import meridian.harness.workload.Findings;
import meridian.history.Recorder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The audits accept current snapshots, and detect reads that are stale or torn. Weaker settings of
/// the auditor's session stand in for those faults.
class SqlPursesTest {
  private static final int AUDITS_MAX = 20_000;

  private final Database db =
      Meridian.connect(InMemoryTransport.ofTwoRegions(), Options.defaults());
  private final SqlStore payer = connect();
  private final SqlStore auditor = connect();
  private final SqlPurses purses = new SqlPurses();

  private SqlStore connect() {
    return new SqlStore(db.newSession(), new SqlTables("t"), Recorder.forwarding(() -> 0, _ -> {}));
  }

  @AfterEach
  void close() {
    payer.close();
    auditor.close();
    db.close();
  }

  private List<String> findings() {
    var findings = new Findings();
    purses.report(findings);
    return findings.list().stream().map(Object::toString).toList();
  }

  /// Audits beside transfers, until a finding has some words.
  private boolean finds(String words, String setting, int auditsMax) throws Exception {
    for (String sql : List.of(SqlPurses.TABLE, SqlPurses.ROWS)) {
      assertTrue(payer.unrecorded(() -> payer.execute(sql)).isCommitted());
    }
    Thread.sleep(setting.endsWith("session") ? 1_500 : 0); // until a stale snapshot has the rows
    assertTrue(auditor.unrecorded(() -> auditor.execute(setting)).isCommitted());
    var isOver = new AtomicBoolean();
    try (var threads = Executors.newSingleThreadExecutor()) {
      Future<Boolean> transfers = threads.submit(() -> transferUntil(isOver));
      try {
        for (int i = 0; i < auditsMax && !findings().toString().contains(words); i++) {
          purses.audit(auditor, "begin", SqlPurses.AUDITS.getLast());
        }
      } finally {
        isOver.set(true);
      }
      transfers.get();
    }
    return findings().toString().contains(words);
  }

  private boolean transferUntil(AtomicBoolean isOver) throws SQLException {
    while (!isOver.get()) {
      purses.transfer(payer, 0, SqlPurses.COUNT - 1);
    }
    return true;
  }

  @Test
  void acceptsTheDefaultLevel() throws Exception {
    finds("after", "set reads strict", 100);
    assertEquals(List.of(), findings());
  }

  @Test
  void findsQueriesThatShareNoSnapshot() throws Exception {
    assertTrue(finds("never existed", "set meridian.read_committed = on", AUDITS_MAX));
  }

  @Test
  void findsASnapshotThatMissesACommit() throws Exception {
    assertTrue(finds("missed the acknowledged move", "set reads session", AUDITS_MAX));
  }
}
