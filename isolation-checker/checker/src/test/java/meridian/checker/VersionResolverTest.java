package meridian.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how versions identify the writer that a read saw when the same value is written
/// repeatedly.
class VersionResolverTest {
  private final HistoryBuilder builder = new HistoryBuilder();

  private void write(int at, long value) {
    builder.begin("w" + at, 1, 10L * at).timestamp(at).write("x", value).commit(10L * at + 5);
  }

  @Test
  void anOldVersionOfTheSameValueIsStale() {
    write(1, 7);
    write(2, 8);
    write(3, 7);
    builder.begin("fresh", 2, 40).read("x", 7, 3).commit(45);
    assertEquals(List.of(Level.STRICT_SERIALIZABLE), Proofs.check(builder).strongest());
    builder.begin("stale", 3, 50).read("x", 7, 1).commit(55);
    assertEquals(List.of(Level.SESSION_SERIALIZABLE), Proofs.check(builder).strongest());
  }

  @Test
  @Tag("slow")
  void aThousandReadsOfTheSameValueAreDecided() {
    for (int at = 1; at <= 1_000; at++) {
      builder.begin("t" + at, at % 7, 10L * at).timestamp(at);
      if (at > 1) {
        builder.read("x", at % 2, at - 1);
      }
      builder.write("x", 1 - at % 2).commit(10L * at + 5);
    }
    assertEquals(List.of(Level.STRICT_SERIALIZABLE), Proofs.check(builder).strongest());
    builder.begin("lost", 8, 5_000).timestamp(1_001).read("x", 1, 2).write("x", 5).commit(20_000);
    assertTrue(Proofs.check(builder).violates(Level.SNAPSHOT));
  }

  /// A timestamp names a version only together with its key.
  @Test
  void transactionsOnOtherKeysMayHaveTheSameTimestamp() {
    builder.begin("a", 1, 0).timestamp(1).write("x", 7).commit(1);
    builder.begin("b", 2, 0).timestamp(1).write("y", 7).commit(1);
    builder.begin("c", 3, 2).read("x", 7, 1).read("y", 7, 1).commit(3);
    assertEquals(List.of(Level.STRICT_SERIALIZABLE), Proofs.check(builder).strongest());
  }

  @Test
  void aVersionThatNobodyIsKnownToHaveWrittenIsOfAnUnknownOutcome() {
    write(1, 7);
    builder.begin("lost contact", 2, 0).write("x", 7).unknown();
    builder.begin("c", 3, 20).read("x", 7, 2).commit(21);
    builder.begin("d", 3, 30).read("x", 7, 1).commit(31);
    assertEquals(List.of(Level.SESSION_SERIALIZABLE), Proofs.check(builder).strongest());
  }

  @Test
  void aValueThatWasNotThatVersionIsNoExplanation() {
    write(1, 7);
    write(2, 8);
    builder.begin("c", 3, 30).read("x", 7, 2).commit(31);
    var report = Proofs.check(builder);
    assertEquals(List.of(Level.READ_UNCOMMITTED), report.strongest());
    assertTrue(report.explain(Level.READ_COMMITTED).contains("not as the version"));
  }

  /// Reading one's own write does not prove that another writer of that value, of unknown outcome,
  /// committed.
  @Test
  void anOwnValueShowsNothingOfOthers() {
    builder.begin("a", 1, 0).readAbsent("x").write("x", 2).read("x", 2).commit(5);
    builder.begin("b", 1, 6).readAbsent("x").write("x", 2).unknown();
    assertEquals(List.of(Level.STRICT_SERIALIZABLE), Proofs.check(builder).strongest());
  }

  /// If reads name no version, the checker guesses their writers from commit timestamps. That
  /// suffices to prove that a level holds.
  @Test
  void timestampsGuessWhoseValueWasRead() {
    for (int at = 1; at <= 50; at++) {
      write(2 * at, at % 2);
      builder.begin("r" + at, 2, 20L * at + 10).timestamp(2L * at + 1);
      builder.read("x", at % 2).commit(20L * at + 15);
    }
    assertEquals(List.of(Level.STRICT_SERIALIZABLE), Proofs.check(builder).strongest());
  }
}
