package meridian.harness.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import meridian.client.Checked;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.files.FileTrees;
import meridian.harness.cluster.LocalCluster;
import meridian.history.Op;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Runs the JUnit extension on tests whose histories are valid, invalid or undecidable. The store
/// is correct; the invalid tests record false reads.
class MeridianExtensionIT {
  private static final Key KEY = Key.utf8("key");

  /// Sample tests that the enclosing class runs. Test discovery does not find them.
  @MeridianTest(nodes = 1)
  static class Honesty {
    @Test
    void honest(Database db) {
      assertEquals(0, db.scan(KeyRange.ALL).list().size(), "left by an earlier test");
      db.put(KEY, Value.utf8("1"));
      db.put(KEY, Value.utf8("2"));
      db.put(KEY, Value.utf8("1"));
      assertEquals("1", db.get(KEY).orElseThrow().toUtf8());
    }

    @Test
    void lying(Database db) {
      db.put(KEY, Value.utf8("1"));
      db.transact(
          tx -> {
            Checked.record(tx, new Op.Read("key", Optional.of("never written")));
            return true;
          });
    }
  }

  /// A sample test whose search budget is zero, so that the checker gives up at the first conflict.
  @MeridianTest(nodes = 1, budget = 0)
  static class Haste {
    /// Records twelve stale reads, each of a value with two possible writers.
    @Test
    void undecidable(Database db) {
      for (int i = 0; i < 12; i++) {
        Key key = Key.utf8("key" + i);
        db.put(key, Value.utf8("1"));
        db.put(key, Value.utf8("1"));
        db.put(key, Value.utf8("2"));
      }
      db.transact(
          tx -> {
            for (int i = 0; i < 12; i++) {
              Checked.record(tx, new Op.Read("key" + i, Optional.of("1")));
            }
            return true;
          });
    }
  }

  /// A repeated test, whose second run must not see the data of the first.
  @MeridianTest(nodes = 1)
  static class Succession {
    @RepeatedTest(2)
    void findsNothingAndLeavesSomething(Database db) {
      assertEquals(0, db.scan(KeyRange.ALL, ReadOptions.SESSION).list().size());
      Timestamp written = db.put(KEY, Value.utf8("1"));
      // Waits until the write is a second old, since a new session reads a snapshot of that age.
      db.get(KEY, ReadOptions.at(written.plusMillis(1_000)));
    }
  }

  /// Reads a stale value on purpose, like an application that serves a page from a nearby replica.
  private static void readThePast(Database db) {
    Timestamp first = db.put(KEY, Value.utf8("1"));
    db.put(KEY, Value.utf8("2"));
    assertEquals("1", db.get(KEY, ReadOptions.at(first)).orElseThrow().toUtf8());
  }

  @MeridianTest(nodes = 1)
  static class Strictness {
    @Test
    void strict(Database db) {
      readThePast(db);
    }
  }

  @MeridianTest(nodes = 1, expectAsked = true)
  static class Modesty {
    @Test
    void modest(Database db) {
      readThePast(db);
    }

    @Test
    void wronged(Database db) {
      db.put(KEY, Value.utf8("1"));
      db.transact(
          tx -> {
            Checked.record(tx, new Op.Read("key", Optional.of("never written")));
            return true;
          });
    }
  }

  @MeridianTest(nodes = 1)
  static class Breakdown {
    /// Crashes the node by setting its clock beyond the largest timestamp.
    @Test
    @Timeout(30)
    void unnoticed(LocalCluster cluster) throws InterruptedException {
      cluster.control().setClockOffset(cluster.nodes().getFirst(), Timestamp.MAX.millis() + 1);
      while (cluster.failures().isEmpty()) {
        TimeUnit.MILLISECONDS.sleep(20);
      }
    }
  }

  /// Sample tests whose histories lack a write.
  @MeridianTest(nodes = 1, expectAsked = true)
  @TestMethodOrder(MethodOrderer.MethodName.class)
  static class Gaps {
    private static Timestamp left = Timestamp.ZERO;

    @Test
    void deletion(Database db) {
      deleteUnrecorded(db);
    }

    private static void deleteUnrecorded(Database db) {
      db.put(KEY, Value.utf8("1"));
      db.transact(
          tx -> {
            Checked.unrecorded(tx).delete(KEY);
          });
      assertEquals(Optional.empty(), db.get(KEY));
    }

    @Test
    void deletionAndLie(Database db) {
      deleteUnrecorded(db);
      Key key = Key.utf8("culprit");
      db.put(key, Value.utf8("1"));
      db.transact(
          tx -> {
            Checked.record(tx, new Op.Read("culprit", Optional.empty()));
          });
    }

    @Test
    void inputOfAProgram(Database db) {
      db.transact(
          tx -> {
            Checked.unrecorded(tx).put(KEY, Value.number(1));
          });
      db.add(KEY, 1);
    }

    @Test
    void past1(Database db) {
      left = db.put(KEY, Value.utf8("left"));
    }

    @Test
    void past2(Database db) {
      assertTrue(db.get(KEY, ReadOptions.at(left)).isPresent());
    }

    @Test
    void writeOfAnAbortedAttempt(Database db) {
      try (var tx = db.begin()) {
        tx.put(KEY, Value.utf8("aborted"));
      }
      db.transact(
          tx -> {
            Checked.unrecorded(tx).put(KEY, Value.utf8("aborted"));
          });
      db.get(KEY);
    }
  }

  private static Map<String, TestExecutionResult> run(Class<?> tests) {
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests));
    Map<String, TestExecutionResult> results = new TreeMap<>();
    LauncherFactory.create()
        .execute(
            request.build(),
            new TestExecutionListener() {
              @Override
              public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                results.put(test.getDisplayName().replaceAll("\\(.*", ""), result);
              }
            });
    return results;
  }

  /// The file that a failure names.
  static Path history(String why) {
    return Path.of(why.replaceAll("(?s).* (/\\S+\\.jsonl).*", "$1"));
  }

  @Test
  void aTestEndsAsItsHistoryDoes() throws IOException {
    var results = run(Honesty.class);
    results.putAll(run(Haste.class));
    assertEquals(Status.SUCCESSFUL, results.get("honest").getStatus(), results::toString);
    assertEquals(Status.FAILED, results.get("lying").getStatus(), results::toString);
    assertEquals(Status.ABORTED, results.get("undecidable").getStatus(), results::toString);

    String why = results.get("lying").getThrowable().orElseThrow().getMessage();
    assertTrue(why.contains("never written") && why.contains("strict-serializable"), why);
    Path kept = history(why);
    assertTrue(Files.readString(kept).contains("never written"), why);
    FileTrees.delete(kept.getParent());
  }

  @Test
  void anApplicationThatReadsThePastSaysSo() throws IOException {
    var results = run(Modesty.class);
    results.putAll(run(Strictness.class));
    assertEquals(Status.SUCCESSFUL, results.get("modest").getStatus(), results::toString);
    String wronged = results.get("wronged").getThrowable().orElseThrow().getMessage();
    assertTrue(wronged.contains("is not what each transaction asked for"), wronged);
    String why = results.get("strict").getThrowable().orElseThrow().getMessage();
    assertTrue(why.contains("@MeridianTest(expectAsked = true)"), why);
    FileTrees.delete(history(wronged).getParent());
    FileTrees.delete(history(why).getParent());
  }

  @Test
  void aMissingWriteLeavesOnlyItsOwnKeyUndecided() throws IOException {
    var results = run(Gaps.class);
    Map<String, Status> expected =
        Map.of(
            "deletion", Status.ABORTED,
            "deletionAndLie", Status.FAILED,
            "inputOfAProgram", Status.ABORTED,
            "past2", Status.ABORTED,
            "writeOfAnAbortedAttempt", Status.FAILED);
    for (var test : expected.entrySet()) {
      TestExecutionResult result = results.get(test.getKey());
      assertEquals(test.getValue(), result.getStatus(), test.getKey() + " in " + results);
      FileTrees.delete(history(result.getThrowable().orElseThrow().getMessage()).getParent());
    }
    String why = results.get("deletionAndLie").getThrowable().orElseThrow().getMessage();
    assertTrue(why.contains("culprit"), why);
  }

  @Test
  void aTestFailsIfANodeStopsByItself() throws IOException {
    var result = run(Breakdown.class).get("unnoticed");
    assertEquals(Status.FAILED, result.getStatus(), result::toString);
    String why = result.getThrowable().orElseThrow().getMessage();
    assertTrue(why.contains("a node stopped unexpectedly"), why);
    FileTrees.delete(history(why).getParent());
  }

  @Test
  void aSnapshotDoesNotShowWhatAnEarlierTestHasLeft() {
    var second = run(Succession.class).get("repetition 2 of 2");
    assertEquals(Status.SUCCESSFUL, second.getStatus(), second::toString);
  }
}
