package meridian.backup.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import meridian.backup.BackupException;
import meridian.model.Timestamp;
import meridian.txn.WatchToken;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Where a restarted `meridian changes` continues (rule W13).
class OutputProgressTest {
  @TempDir private Path directory;
  private final StringWriter err = new StringWriter();

  private Path file() {
    return directory.resolve("out");
  }

  @BeforeEach
  void firstRun() throws IOException {
    Files.setLastModifiedTime(Files.createFile(file()), FileTime.fromMillis(1_000));
    run(10, Long.MAX_VALUE);
  }

  /// Writes one change at `start + 5`, and confirms `start + 10`.
  private void run(long start, long rotateBytes) throws IOException {
    run(new OutputProgress(file(), "feed", new PrintWriter(err)), start, rotateBytes);
  }

  private void run(OutputProgress progress, long start, long rotateBytes) throws IOException {
    try (var out = new EventOutput(Optional.of(file()), rotateBytes)) {
      progress.opened(out, new Timestamp(start));
      KeyEventWriter.stamp(out.add("put"), new Timestamp(start + 5));
      out.endRevision(WatchToken.after(new Timestamp(start + 5))::format);
      out.sync();
      progress.save(out, new Timestamp(start + 10));
    }
  }

  private String gap(long feedPosition) throws IOException {
    var progress = new OutputProgress(file(), "feed", new PrintWriter(err));
    try (var out = new EventOutput(Optional.of(file()), Long.MAX_VALUE)) {
      return progress
          .gap(out.lastToken(), Optional.of(new Timestamp(feedPosition)))
          .map(gap -> "after " + gap.after().packed())
          .orElse("none");
    }
  }

  private String gapAfterTruncation(long feedPosition) throws IOException {
    Files.writeString(file(), "");
    return gap(feedPosition);
  }

  @Test
  void anotherReadersConfirmationAppliesWithAWarning() throws IOException {
    assertEquals("none", gap(20));
    assertEquals("", err.toString());
    assertEquals("none", gap(21));
    assertTrue(err.toString().contains("--after " + WatchToken.after(new Timestamp(20)).format()));
    assertEquals("none", gapAfterTruncation(21));
    err.getBuffer().setLength(0);
    Files.delete(file());
    assertEquals("none", gap(21));
    assertTrue(err.toString().contains("the feed has advanced"));
  }

  @Test
  void aReaderThatCannotRecordItsProgressFails() throws IOException {
    Files.delete(Checkpoint.path(file()));
    Files.createDirectories(Checkpoint.path(file()).resolve("occupied"));
    var failure = assertThrows(BackupException.class, () -> run(20, Long.MAX_VALUE));
    assertTrue(failure.toString().contains("let this command create files"), failure::toString);
  }

  @Test
  void linesAfterTheCopyAreRepeated() throws IOException {
    Path copy = Files.copy(file(), directory.resolve("out.1"));
    run(20, Long.MAX_VALUE);
    assertEquals("after 15", gapAfterTruncation(30));
    try (var compressed =
        new GZIPOutputStream(Files.newOutputStream(directory.resolve("out.1.gz")))) {
      Files.copy(copy, compressed);
    }
    Files.delete(copy);
    assertEquals("after 15", gap(30));
  }

  @Test
  void anInterruptedRepairContinues() throws IOException {
    Files.copy(file(), directory.resolve("out.1"));
    run(40, Long.MAX_VALUE);
    Files.writeString(file(), "");
    var repair = new OutputProgress(file(), "feed", new PrintWriter(err));
    assertTrue(repair.gap(Optional.empty(), Optional.of(new Timestamp(50))).isPresent());
    run(repair, 15, Long.MAX_VALUE);
    assertEquals("after 20", gap(50));
  }

  @Test
  void anInterruptedRepairWithoutACheckpointContinues() throws IOException {
    run(repairWithoutACheckpoint(), 15, Long.MAX_VALUE);
    assertEquals("after 20", gap(50));
  }

  @Test
  void aRepairThatIsInterruptedBeforeItsFirstLineRestarts() throws IOException {
    OutputProgress repair = repairWithoutACheckpoint();
    try (var out = new EventOutput(Optional.of(file()), Long.MAX_VALUE)) {
      repair.opened(out, new Timestamp(15));
    }
    assertEquals("after 15", gap(50));
    Files.writeString(directory.resolve("out.1"), "");
    assertEquals("after 15", gap(50));
  }

  @Test
  void aRepairThatIsInterruptedDuringARotationContinues() throws IOException {
    run(repairWithoutACheckpoint(), 15, Long.MAX_VALUE);
    Files.move(file(), directory.resolve("out.2"));
    assertEquals("after 20", gap(50));
  }

  @Test
  void deletingTheFileAbandonsARepair() throws IOException {
    run(repairWithoutACheckpoint(), 15, Long.MAX_VALUE);
    Files.delete(file());
    assertEquals("none", gap(50));
  }

  @Test
  void aCompletedRepairLeavesNoGap() throws IOException {
    OutputProgress repair = repairWithoutACheckpoint();
    run(repair, 15, Long.MAX_VALUE);
    run(repair, 40, Long.MAX_VALUE);
    assertEquals("none", gap(50));
    assertEquals("none", gapAfterTruncation(50));
  }

  /// The file is empty, its copy ends at 15, and the feed is at 50.
  private OutputProgress repairWithoutACheckpoint() throws IOException {
    Path copy = Files.copy(file(), directory.resolve("out.1"));
    Files.setLastModifiedTime(copy, FileTime.fromMillis(2_000));
    Files.writeString(file(), "");
    Files.delete(Checkpoint.path(file()));
    var repair = new OutputProgress(file(), "feed", new PrintWriter(err));
    assertTrue(repair.gap(Optional.empty(), Optional.of(new Timestamp(50))).isPresent());
    return repair;
  }

  @Test
  void aCopyWithoutATokenIsJudgedByItsTime() throws IOException {
    Path copy = Files.writeString(directory.resolve("out.1.xz"), "?");
    assertEquals("none", gapAfterTruncation(20));
    Files.setLastModifiedTime(copy, FileTime.fromMillis(2_000));
    assertEquals("after 10", gap(20));
  }

  @Test
  void aConsumerMayEmptyTheFileBesideCompleteOrEarlierCopies() throws IOException {
    Files.copy(file(), directory.resolve("out.1"));
    assertEquals("none", gapAfterTruncation(20));
    run(20, Long.MAX_VALUE);
    assertEquals("none", gapAfterTruncation(30));
    run(20, Long.MAX_VALUE);
    Files.delete(Checkpoint.path(file())); // as if release 0.3.0 had begun the file
    run(20, Long.MAX_VALUE);
    assertEquals("none", gapAfterTruncation(30));
    run(30, 1);
    assertEquals("none", gap(40));
    run(40, Long.MAX_VALUE);
    assertEquals("none", gapAfterTruncation(50));
  }

  @Test
  void withoutACheckpointOnlyTheTokenOfACopyIsTried() throws IOException {
    Files.writeString(Checkpoint.path(file()), "damaged");
    assertThrows(IOException.class, () -> gap(20));
    Files.delete(Checkpoint.path(file()));
    assertEquals("none", gap(20));
    Files.copy(file(), directory.resolve("out.1"));
    assertEquals("after 15", gapAfterTruncation(20));
  }
}
