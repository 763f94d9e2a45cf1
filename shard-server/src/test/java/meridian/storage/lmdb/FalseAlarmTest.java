package meridian.storage.lmdb;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import meridian.storage.LogStore;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.Cells;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Every file that LMDB can leave passes the checks of rules M9 and M27. A false alarm would set
/// aside healthy stores, perhaps on all servers at once.
@EnabledOnOs(OS.LINUX)
class FalseAlarmTest {
  private static final int SEEDS = Integer.getInteger("meridian.seeds", 12);
  private static final int STEPS = 40;
  private static final int FIRST_MAP_BYTES = 64 * 1024;
  private static final int LAST_PAGE_AT = 136;
  private static final int[] SIZES = {0, 100, 1_900, 2_100, 4_081, 9_000, 100_000};

  /// The events that the seeds together must cover.
  private enum Event {
    EMPTY_COMMIT,
    EMPTY_TREE,
    DEEP_TREE,
    DEEP_FREE_TREE,
    MAP_GROWTH,
    MAP_FULL,

    FAILED_HEADER
  }

  private final Map<Event, Integer> reached = new EnumMap<>(Event.class);
  private @TempDir Path folder;

  @Test
  void aFailedHeaderOfTheFirstCommitIsNoDamage() throws IOException {
    try (Store store = new Store(0)) {
      store.failHeader();
      assertEquals(0, store.durable.txn());
    }
  }

  /// The first commit into an empty tree frees no page, so no list has its number.
  @Test
  void aFailedHeaderAfterACommitThatFreedNothingIsNoDamage() throws IOException {
    try (Store store = new Store(0)) {
      store.commit(FalseAlarmTest::putOne);
      store.commit(FalseAlarmTest::deleteAll);
      store.commit(FalseAlarmTest::putOne);
      store.failHeader();
      assertEquals(3, store.durable.txn());
    }
  }

  @Test
  void noHistoryOfCommitsAndFailuresLooksLikeDamage() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      try (Store store = new Store(seed)) {
        for (int step = 0; step < STEPS; step++) {
          store.step();
        }
      } catch (StoreUnusable | AssertionError alarm) {
        throw new AssertionError("seed " + seed + ": " + alarm.getMessage(), alarm);
      }
    }
    assertEquals(EnumSet.allOf(Event.class), reached.keySet());
  }

  private static void putOne(Cells.Writer writer) {
    writer.put(new byte[1], new byte[1]);
  }

  private static void deleteAll(Cells.Writer writer) {
    while (writer.first()) {
      writer.delete(writer.name());
    }
  }

  /// A real store, whose file is checked after each transaction.
  private final class Store implements AutoCloseable {
    private final Path live = folder.resolve("live");
    private final Path data = live.resolve("data.mdb");
    private final Path crashed = Files.createDirectories(folder.resolve("crashed"));
    private final SplittableRandom random;
    private final MapLimits limits;
    private final int writesMax;
    private LmdbCells cells;
    private LmdbFile.Meta durable;

    Store(int seed) throws IOException {
      random = new SplittableRandom(seed);
      limits = new MapLimits(FIRST_MAP_BYTES, FIRST_MAP_BYTES << (2 + 2 * (seed % 3)));
      writesMax = 2 << (2 * (seed % 4));
      LmdbCells.create(live, FIRST_MAP_BYTES);
      cells = LmdbCells.open(live, limits);
      durable = new LmdbFile(live).check();
    }

    void step() throws IOException {
      switch (random.nextInt(13)) {
        case 0 -> commit(_ -> {});
        case 1, 2 -> commit(FalseAlarmTest::deleteAll);
        case 3 -> commit(changes().andThen(FalseAlarmTest::deleteAll));
        case 4 -> abort();
        case 5 -> failPages();
        case 6 -> failHeader();
        case 7 -> commitBesideAReader();
        case 8 -> reopen();
        case 9 -> commit(this::append);
        default -> commitWithPowerLoss();
      }
    }

    /// Returns random changes that are the same at each attempt, since a transaction is repeated
    /// after the map has grown.
    private Consumer<Cells.Writer> changes() {
      long seed = random.nextLong();
      return writer -> {
        SplittableRandom draw = new SplittableRandom(seed);
        for (int i = draw.nextInt(writesMax); i >= 0; i--) {
          byte[] name = new byte[draw.nextInt(4) == 0 ? 4 : 400];
          ByteBuffer.wrap(name).putInt(draw.nextInt(2 * writesMax));
          if (draw.nextInt(3) == 0) {
            writer.delete(name);
          } else {
            writer.put(name, new byte[SIZES[draw.nextInt(draw.nextInt(SIZES.length) + 1)]]);
          }
        }
      };
    }

    /// Appends records as a log does, which makes LMDB split pages at their end.
    private void append(Cells.Writer writer) {
      for (int i = 0; i < writesMax; i++) {
        ByteBuffer name = ByteBuffer.allocate(400).put((byte) 1).putLong(durable.txn()).putInt(i);
        writer.put(name.array(), new byte[SIZES[i % 4]]);
      }
    }

    void commit(Consumer<Cells.Writer> step) {
      try {
        cells.update(step);
      } catch (LogStore.NoSpace full) {
        note(Event.MAP_FULL, true);
        assertUnchanged();
        return;
      }
      new LmdbFile(live).checkPages();
      LmdbFile.Meta now = new LmdbFile(live).check();
      note(Event.EMPTY_COMMIT, now.txn() == durable.txn());
      note(Event.EMPTY_TREE, now.txn() > 0 && now.records() == 0);
      note(Event.DEEP_TREE, now.mainDepth() > 2);
      note(Event.DEEP_FREE_TREE, now.freeDepth() > 1);
      note(Event.MAP_GROWTH, now.mapBytes() > durable.mapBytes());
      durable = now;
    }

    private void abort() {
      Consumer<Cells.Writer> cancelled =
          _ -> {
            throw new CancellationException();
          };
      assertThrows(RuntimeException.class, () -> cells.update(changes().andThen(cancelled)));
      assertUnchanged();
    }

    private void failPages() throws IOException {
      if (durable.mapBytes() / durable.pageBytes() - durable.lastPage() < 32) {
        return; // The map might grow, and LMDB cannot map the device.
      }
      FileDescriptors.leadingTo(
          "/dev/full",
          FileDescriptors.ofPages(data),
          () -> assertThrows(LogStore.NoSpace.class, () -> cells.update(FalseAlarmTest::putOne)));
      assertUnchanged();
    }

    /// What `mdb_env_write_meta` leaves when its write fails: the new header, with the last page
    /// and transaction number of the header that it overwrote.
    void failHeader() throws IOException {
      LmdbFile.Meta before = durable;
      long at = (before.txn() + 1) % 2 * before.pageBytes() + LAST_PAGE_AT;
      try (FileChannel file = FileChannel.open(data, READ, WRITE)) {
        ByteBuffer overwritten = ByteBuffer.allocate(2 * Long.BYTES);
        file.read(overwritten, at);
        commit(FalseAlarmTest::putOne);
        cells.close();
        file.write(overwritten.flip(), at);
      }
      note(Event.FAILED_HEADER, durable.txn() > before.txn());
      durable = before;
      reopen();
    }

    /// A reader keeps LMDB from reusing pages, so the lists of free pages accumulate.
    private void commitBesideAReader() {
      // Enlarging the map would wait for the reader, which is this thread.
      cells.close();
      cells = LmdbCells.open(live, new MapLimits(limits.bytesMax(), limits.bytesMax()));
      int commits = random.nextInt(5) == 0 ? 100 : 3;
      var _ =
          cells.read(
              _ -> {
                for (int i = 0; i < commits; i++) {
                  commit(
                      switch (random.nextInt(commits)) {
                        case 0 -> FalseAlarmTest::deleteAll;
                        case 1 -> changes();
                        default -> FalseAlarmTest::putOne;
                      });
                }
                return commits;
              });
    }

    /// Any subset of a commit's pages may be on the disk before its header is.
    private void commitWithPowerLoss() throws IOException {
      int pageBytes = durable.pageBytes();
      LmdbFile.Meta before = durable;
      byte[] old = Files.readAllBytes(data);
      commit(changes());
      byte[] written = Files.readAllBytes(data);
      byte[] left = Arrays.copyOf(old, random.nextBoolean() ? old.length : written.length);
      int percent = random.nextInt(150);
      for (int at = 2 * pageBytes; at < left.length; at += pageBytes) {
        if (random.nextInt(100) < percent) {
          System.arraycopy(written, at, left, at, pageBytes);
        }
      }
      Files.write(crashed.resolve("data.mdb"), left);
      new LmdbFile(crashed).checkPages();
      assertEquals(before, new LmdbFile(crashed).check());
    }

    private void reopen() {
      cells.close();
      cells = LmdbCells.open(live, limits);
      assertUnchanged();
    }

    private void assertUnchanged() {
      new LmdbFile(live).checkPages();
      assertEquals(durable, new LmdbFile(live).check());
    }

    private void note(Event event, boolean hasHappened) {
      if (hasHappened) {
        reached.merge(event, 1, Integer::sum);
      }
    }

    @Override
    public void close() {
      cells.close();
    }
  }
}
