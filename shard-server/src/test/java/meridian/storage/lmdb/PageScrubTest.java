package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.Cells;
import meridian.storage.lmdb.PageScrub.Progress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The check of an open store's pages (rule M27). See [PageCheck] for the layout of a page.
class PageScrubTest {
  private static final MapLimits SMALL = new MapLimits(64 * 1024, 1L << 30);
  private static final int NAMES = 1_000;

  @TempDir Path folder;
  private LmdbCells cells;

  @BeforeEach
  void fill() throws IOException {
    LmdbCells.create(folder, SMALL.bytesFirst());
    cells = LmdbCells.open(folder, SMALL, false);
    assertEquals(Optional.of(Progress.COMPLETE), cells.scrub(1));
    put(0, NAMES);
  }

  @AfterEach
  void close() {
    cells.close();
  }

  @Test
  @Tag("slow")
  void theCountStaysExactUnderWrites() {
    var random = new SplittableRandom(1);
    for (int passes = 0; passes < 30; ) {
      cells.update(writer -> change(writer, random));
      assertThrows(
          IllegalStateException.class,
          () ->
              cells.update(
                  writer -> {
                    change(writer, random);
                    throw new IllegalStateException("aborted");
                  }));
      Progress progress = cells.scrub(random.nextInt(1, 100)).orElseThrow();
      assertNotEquals(Progress.MISCOUNTED, progress);
      passes += progress == Progress.COMPLETE ? 1 : 0;
    }
  }

  @Test
  void aPassNoticesThatWritesOutpaceIt() {
    assertEquals(Optional.of(Progress.ADVANCING), cells.scrub(3));
    put(NAMES, 2 * NAMES);
    assertEquals(Optional.of(Progress.OUTPACED), cells.scrub(3));
    assertEquals(Optional.of(Progress.COMPLETE), finishPass());
  }

  @Test
  void aVanishedRecordIsFoundEvenAfterItsPageWasRewritten() throws IOException {
    int endOfOffsets = leaf(0) + 12;
    write(endOfOffsets, read(endOfOffsets) - 2);
    put(0, 1);
    assertEquals(Optional.empty(), finishPass());
    assertStopped("999 records of 1000");
  }

  @Test
  void anOldCopyOfAPageIsFound() throws IOException {
    int old = read(child(0));
    put(0, 1);
    write(child(0), old);
    assertEquals(Optional.empty(), finishPass());
    assertStopped("listed twice");
  }

  @Test
  void theThreadFindsADamagedOffset() throws Exception {
    write(leaf(3) + 16, read(leaf(3) + 18));
    assertTrue(ScrubThread.start(cells, Duration.ZERO).join(Duration.ofMinutes(1)));
    assertStopped("is damaged");
  }

  @Test
  void aFlippedBitInANameDoesNotStopTheStore() throws IOException {
    int name = leaf(1) + read(leaf(1) + 16) + 8;
    write(name, read(name) ^ 1);
    assertEquals(Optional.of(Progress.MISCOUNTED), finishPass());
    put(0, 1);
  }

  @Test
  void aFileThatCannotBeOpenedIsNotDamaged() throws IOException {
    Path away = Files.move(folder.resolve("data.mdb"), folder.resolve("away"));
    assertThrows(StoreUnusable.class, this::finishPass);
    Files.move(away, folder.resolve("data.mdb"));
    assertEquals(Optional.of(Progress.COMPLETE), finishPass());
  }

  @Test
  void anInterruptedSliceIsNoDamage() {
    assertEquals(Optional.of(Progress.ADVANCING), cells.scrub(3));
    Thread.currentThread().interrupt();
    try {
      assertFalse(assertThrows(StoreUnusable.class, () -> cells.scrub(3)).isDamage());
    } finally {
      assertTrue(Thread.interrupted());
    }
    put(0, 1);
    assertEquals(Optional.of(Progress.COMPLETE), finishPass());
  }

  @Test
  void closingEndsTheThreadAndIsACleanExit() throws InterruptedException {
    for (int round = 0; round < 20; round++) {
      var group = new ThreadGroup("store");
      Thread.ofPlatform().group(group).start(() -> cells.startScrub(Duration.ZERO)).join();
      Thread[] scrub = new Thread[1];
      assertEquals(1, group.enumerate(scrub));
      cells.close();
      assertTrue(scrub[0].join(Duration.ofMinutes(1)));
      assertFalse(Files.exists(folder.resolve(UncleanExitCounter.FILE)));
      cells = LmdbCells.open(folder, SMALL, false);
    }
  }

  private static void change(Cells.Writer writer, SplittableRandom random) {
    for (int i = random.nextInt(100); i > 0; i--) {
      byte[] name = name(random.nextInt(NAMES), 4 + 200 * random.nextInt(3));
      byte[] content = new byte[random.nextInt(random.nextInt(8) == 0 ? 20_000 : 500)];
      switch (random.nextInt(5)) {
        case 0, 1 -> writer.put(name, content);
        case 2 -> {
          var _ = writer.putIfAbsent(name, content);
        }
        case 3 -> writer.delete(name);
        default -> {
          for (boolean at = writer.seek(name); at && random.nextBoolean(); at = writer.next()) {
            writer.deleteHere();
          }
        }
      }
    }
  }

  private Optional<Progress> finishPass() {
    Optional<Progress> progress;
    do {
      progress = cells.scrub(3);
    } while (progress
        .filter(is -> is == Progress.ADVANCING || is == Progress.OUTPACED)
        .isPresent());
    return progress;
  }

  private void assertStopped(String fault) {
    var refusal = assertThrows(UncheckedIOException.class, () -> cells.read(Cells.Reader::first));
    assertTrue(refusal.toString().contains(fault), refusal::toString);
    assertThrows(UncheckedIOException.class, () -> put(0, 1));
    cells.close();
    assertTrue(new UncleanExitCounter(folder).suggestsDamage(), "a large file is checked too");
    assertTrue(assertThrows(StoreUnusable.class, () -> LmdbCells.open(folder, SMALL)).isDamage());
  }

  private void put(int from, int to) {
    cells.update(
        writer -> {
          for (int i = from; i < to; i++) {
            writer.put(name(i, 4), new byte[100]);
          }
        });
  }

  private static byte[] name(int number, int bytes) {
    return ByteBuffer.allocate(bytes).putInt(number).array();
  }

  /// The position of a child's page number in the root.
  private int child(int index) throws IOException {
    LmdbFile.Meta meta = new LmdbFile(folder).check();
    int root = (int) meta.mainRoot() * meta.pageBytes();
    return root + read(root + 16 + 2 * index);
  }

  private int leaf(int index) throws IOException {
    return read(child(index)) * new LmdbFile(folder).check().pageBytes();
  }

  private int read(int at) throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(folder.resolve("data.mdb")))
        .order(ByteOrder.nativeOrder())
        .getChar(at);
  }

  private void write(int at, int value) throws IOException {
    try (var file = new RandomAccessFile(folder.resolve("data.mdb").toFile(), "rw")) {
      file.seek(at);
      file.write(
          ByteBuffer.allocate(2).order(ByteOrder.nativeOrder()).putChar((char) value).array());
    }
  }
}
