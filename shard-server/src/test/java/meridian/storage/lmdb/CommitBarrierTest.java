package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Models a drive that stores any subset of a commit's pages before the power fails (rule M25).
@Tag("slow")
class CommitBarrierTest {
  private static final MapLimits LIMITS = new MapLimits(1 << 19, 1 << 19);
  private static final int PAGE_BYTES = 4096;
  private static final int KEYS = 100;

  private @TempDir Path folder;
  private byte[] before = {};
  private byte[] after = {};
  private byte[] savedDuring = {};
  private byte[] savedAfter = {};

  @BeforeEach
  void commitFiveTimes() throws IOException {
    LmdbCells.create(folder, LIMITS.bytesFirst());
    try (LmdbCells cells = LmdbCells.open(folder, LIMITS, true)) {
      for (int commit = 1; commit <= 5; commit++) {
        byte[] value = ByteBuffer.allocate(200).put((byte) commit).array();
        before = read("data.mdb");
        cells.update(
            writer -> {
              savedDuring = read(UncleanExitCounter.FILE);
              for (byte key = 0; key < KEYS; key++) {
                writer.put(new byte[] {key}, value);
              }
            });
      }
      after = read("data.mdb");
      savedAfter = read(UncleanExitCounter.FILE);
    }
  }

  @Test
  void anInterruptedCommitIsUndone() throws IOException {
    var random = new Random(1);
    for (int trial = 0; trial < 10; trial++) {
      byte[] mixed = before.clone();
      for (int at = 0; at < mixed.length; at += PAGE_BYTES) {
        if (random.nextBoolean()) {
          System.arraycopy(after, at, mixed, at, PAGE_BYTES);
        }
      }
      assertRecovers(4, mixed, savedDuring);
    }
  }

  @Test
  void aFinishedCommitIsKept() throws IOException {
    assertRecovers(5, after, savedAfter);
  }

  @Test
  void tornHeadersAreNotRestored() throws IOException {
    Arrays.fill(savedDuring, 100, savedDuring.length, (byte) 0);
    assertRecovers(4, before, savedDuring);
  }

  private void assertRecovers(int commit, byte[] data, byte[] saved) throws IOException {
    Files.write(folder.resolve("data.mdb"), data);
    Files.write(folder.resolve(UncleanExitCounter.FILE), saved);
    try (LmdbCells cells = LmdbCells.open(folder, LIMITS)) {
      for (byte key = 0; key < KEYS; key++) {
        byte[] name = {key};
        assertEquals(commit, cells.read(reader -> reader.get(name)).orElseThrow()[0]);
      }
      cells.update(writer -> writer.delete(new byte[1]));
    }
    new LmdbFile(folder).checkPages();
  }

  private byte[] read(String name) {
    try {
      return Files.readAllBytes(folder.resolve(name));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
