package meridian.backup.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.store.LocalStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Reopening the output of an interrupted `meridian changes`.
class EventFileTest {
  private static final String KEY =
      "{\"op\":\"put\",\"key\":\"ü\",\"timestamp\":\"1\",\"token\":\"wA\"}\n";
  private static final String ROW =
      "{\"op\":\"c\",\"source\":{\"timestamp\":\"2\",\"token\":\"wB\"},\"ts_ms\":3}\n";

  /// An event of an incomplete revision. It has no resume token, only columns that resemble one.
  private static final String PART =
      "{\"op\":\"r\",\"after\":{\"timestamp\":\"2\",\"token\":\"wC\"},\"source\":{\"timestamp\":\"2\"},\"ts_ms\":3}\n";

  @TempDir private Path directory;

  @Test
  void anIncompleteRevisionIsRemoved() throws IOException {
    assertReopened("", PART, Optional.empty());
    assertReopened(KEY, ROW.strip(), Optional.of("wA"));
    assertReopened(KEY + PART + ROW, PART.repeat(2_000) + "{\"o", Optional.of("wB"));
  }

  @Test
  void theEventsOfAnotherProgramAreLeftAlone() throws IOException {
    String foreign = "{\"op\":\"c\"}\n";
    Path path = Files.writeString(directory.resolve("out"), foreign);
    assertThrows(BackupException.class, () -> EventFile.open(path));
    assertEquals(foreign, Files.readString(path));
  }

  @Test
  void aDisplacedFileIsNeitherWrittenNorConfirmed() throws Throwable {
    Path path = directory.resolve("out");
    for (Executable displace :
        List.<Executable>of(
            () -> Files.delete(path),
            () -> Files.writeString(path, ""),
            () -> Files.copy(Files.move(path, directory.resolve("out.1")), path))) {
      EventFile file = EventFile.open(Files.writeString(path, KEY));
      try (var _ = file.channel()) {
        file.sync();
        displace.execute();
        assertThrows(EventFile.Displaced.class, file::sync);
        assertThrows(EventFile.Displaced.class, () -> file.append(new byte[1]));
      }
    }
  }

  @Test
  void aFileThatWasTruncatedDuringAWriteCanBeReopened() throws IOException {
    Path path = Files.writeString(directory.resolve("out"), KEY + KEY);
    EventFile file = EventFile.open(path);
    try (var _ = file.channel()) {
      Files.writeString(path, "\0".repeat((int) Files.size(path) / 2) + KEY);
      assertTrue(assertThrows(EventFile.Displaced.class, file::sync).isTruncated);
    }
    try (var reopened = EventFile.open(path).channel()) {
      assertEquals(0, reopened.size());
    }
  }

  @Test
  void aTruncationRepeatsWhatTheCopyLacks() throws IOException {
    Path path = directory.resolve("out");
    var synced = new SyncPoints();
    try (var out = new EventOutput(Optional.of(path), Long.MAX_VALUE)) {
      for (int i = 0; i < 50; i++) {
        synced.add(out.contents(), "at " + i);
        synced.add(out.contents(), "idle after " + i);
        if (i == 3) {
          Files.copy(path, directory.resolve("out.1"));
        }
        out.add("put").put("key", i);
        out.endRevision(() -> "w");
        out.flush();
      }
    }
    Files.writeString(directory.resolve("out.2"), KEY.repeat(100));
    synced.rewind(Files.writeString(path, ""));
    assertEquals(Optional.of("idle after 3"), synced.last());

    Files.delete(directory.resolve("out.1"));
    synced.rewind(path);
    assertEquals(Optional.of("idle after 0"), synced.last());
  }

  @Test
  void aFileIsRotatedOnlyBetweenRevisions() throws IOException {
    try (var out = new EventOutput(Optional.of(directory.resolve("out")), 30)) {
      for (int lines : List.of(5, 1, 2, 1)) {
        for (int i = 0; i < lines; i++) {
          out.add("put");
        }
        out.endRevision(() -> "w");
      }
      out.sync();
    }
    var lengths = new ArrayList<Integer>();
    for (String name : new LocalStorage(directory).list()) {
      lengths.add(Files.readAllLines(directory.resolve(name)).size());
    }
    assertEquals(List.of(1, 5, 3), lengths);
  }

  private void assertReopened(String kept, String removed, Optional<String> token)
      throws IOException {
    Path path = Files.writeString(directory.resolve("out"), kept + removed);
    EventFile file = EventFile.open(path);
    file.channel().close();
    assertEquals(token, file.lastToken());
    assertEquals(kept, Files.readString(path));
  }
}
