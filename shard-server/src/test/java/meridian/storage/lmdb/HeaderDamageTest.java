package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.ToLongFunction;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// LMDB's two headers have no checksum, and choose the state that a server starts from (rule M9).
class HeaderDamageTest {
  private static final MapLimits SMALL = new MapLimits(64 * 1024, 1L << 30);
  private static final int FREE_ROOT_AT = 80;
  private static final int MAIN_ROOT_AT = 128;
  private static final int LAST_PAGE_AT = 136;
  private static final int TXN_AT = 144;

  private @TempDir Path folder;

  @Test
  void aFlippedTransactionNumberIsDamage() throws IOException {
    LmdbCells.create(folder, SMALL.bytesFirst());
    LmdbFile file = new LmdbFile(folder);
    for (int commit = 1; commit <= 12; commit++) {
      put(commit, 1);
      LmdbFile.Meta intact = file.check();
      assertEquals(commit, intact.txn());
      for (int header = 0; header < 2; header++) {
        for (int bit = 0; bit < Long.SIZE; bit++) {
          if (header == commit % 2 && (commit ^ (1L << bit)) == commit - 2) {
            continue; // A failed write leaves the same header; see the next test.
          }
          long at = (long) header * intact.pageBytes() + TXN_AT;
          flip(at, 1L << bit);
          assertDamaged("commit " + commit + ", header " + header + ", bit " + bit);
          flip(at, 1L << bit);
        }
      }
    }
  }

  @Test
  void aRecordThatADamagedOffsetHidesIsDamage() throws IOException {
    LmdbCells.create(folder, SMALL.bytesFirst());
    put(1, 1);
    put(2, 1);
    LmdbFile.Meta meta = new LmdbFile(folder).check();
    byte[] bytes = Files.readAllBytes(folder.resolve("data.mdb"));
    int firstOffset = (int) meta.mainRoot() * meta.pageBytes() + 16;
    System.arraycopy(bytes, firstOffset + 2, bytes, firstOffset, 2);
    Files.write(folder.resolve("data.mdb"), bytes);

    assertTrue(assertThrows(StoreUnusable.class, () -> LmdbCells.open(folder, SMALL)).isDamage());
  }

  /// A full copy-on-write file system can refuse a header write on all servers at once. LMDB then
  /// restores only the header's transaction number and last page.
  @Test
  void aFailedWriteOfAHeaderIsNoDamage() throws IOException {
    LmdbCells.create(folder, SMALL.bytesFirst());
    LmdbFile file = new LmdbFile(folder);
    put(0, 1);
    put(1, 1);
    LmdbFile.Meta overwritten = file.check();
    put(2, 1);
    LmdbFile.Meta durable = file.check();
    put(3, 500);
    LmdbFile.Meta failed = file.check();
    flip(TXN_AT, failed.txn() ^ overwritten.txn());
    flip(LAST_PAGE_AT, failed.lastPage() ^ overwritten.lastPage());
    assertEquals(durable, file.check());
    put(3, 1);
    file.checkPages();
  }

  /// A large file is not read through at startup, and most of its pages are valid leaves.
  @Test
  void aLeafIsNotTakenForTheRoot() throws IOException {
    LmdbCells.create(folder, SMALL.bytesFirst());
    put(0, 500);
    LmdbFile.Meta intact = new LmdbFile(folder).check();
    assertTrue(intact.lastPage() > 10);
    for (long page = 2; page <= intact.lastPage(); page++) {
      if (page != intact.mainRoot()) {
        flip(intact.pageBytes() + MAIN_ROOT_AT, page ^ intact.mainRoot());
        assertDamaged("page " + page);
        flip(intact.pageBytes() + MAIN_ROOT_AT, page ^ intact.mainRoot());
      }
    }
  }

  /// LMDB would allocate pages that are in use, and abort the process at every start.
  @Test
  void anEarlierListOfFreePagesIsDamage() throws IOException {
    assertNoOtherPagePasses(FREE_ROOT_AT, LmdbFile.Meta::freeRoot);
  }

  /// The replica would forget durable writes, and LMDB would overwrite pages of its tree.
  @Test
  void anEarlierRootIsDamage() throws IOException {
    assertNoOtherPagePasses(MAIN_ROOT_AT, LmdbFile.Meta::mainRoot);
  }

  /// The commits only overwrite, so all earlier roots have the right number of records. The large
  /// ones free so many pages that their lists need overflow pages.
  private void assertNoOtherPagePasses(int field, ToLongFunction<LmdbFile.Meta> root)
      throws IOException {
    LmdbCells.create(folder, SMALL.bytesFirst());
    put(0, 10_000);
    for (int count : new int[] {1, 1, 1, 100, 10_000, 1, 1, 1}) {
      put(0, count);
      LmdbFile.Meta intact = new LmdbFile(folder).check();
      long at = intact.txn() % 2 * intact.pageBytes() + field;
      for (long page = 2; page <= intact.lastPage(); page++) {
        long bits = page ^ root.applyAsLong(intact);
        if (bits != 0) {
          flip(at, bits);
          assertDamaged("commit " + intact.txn() + ", page " + page);
          flip(at, bits);
        }
      }
    }
  }

  /// Overwrites leave old leaves behind that have as many records as the current ones.
  @Test
  void noOtherPagePassesForAChildOrAFreePage() throws IOException {
    LmdbCells.create(folder, SMALL.bytesFirst());
    put(0, 500);
    put(0, 500);
    LmdbFile file = new LmdbFile(folder);
    LmdbFile.Meta intact = file.check();
    ByteBuffer bytes =
        ByteBuffer.wrap(Files.readAllBytes(folder.resolve("data.mdb")))
            .order(ByteOrder.nativeOrder());
    int root = (int) intact.mainRoot() * intact.pageBytes();
    int free = (int) intact.freeRoot() * intact.pageBytes();
    int firstChild = root + bytes.getChar(root + 16);
    int firstFree = free + bytes.getChar(free + 16) + 3 * Long.BYTES;
    for (int at : new int[] {firstChild, firstFree}) {
      for (long page = 0; page <= intact.lastPage() + 1; page++) {
        long bits = page ^ bytes.getInt(at);
        if (bits != 0) {
          flip(at, bits);
          assertTrue(assertThrows(StoreUnusable.class, file::checkPages).isDamage());
          flip(at, bits);
        }
      }
    }
    file.checkPages();
  }

  private void assertDamaged(String damage) {
    var refusal = assertThrows(StoreUnusable.class, new LmdbFile(folder)::check, damage);
    assertTrue(refusal.isDamage(), damage);
  }

  private void put(int first, int count) {
    try (LmdbCells cells = LmdbCells.open(folder, SMALL)) {
      cells.update(
          writer -> {
            for (int i = first; i < first + count; i++) {
              writer.put(ByteBuffer.allocate(Integer.BYTES).putInt(i).array(), new byte[100]);
            }
          });
    }
  }

  private void flip(long at, long bits) throws IOException {
    try (var file = new RandomAccessFile(folder.resolve("data.mdb").toFile(), "rw")) {
      ByteBuffer field = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
      file.getChannel().read(field, at);
      file.getChannel().write(field.putLong(0, field.getLong(0) ^ bits).clear(), at);
    }
  }
}
