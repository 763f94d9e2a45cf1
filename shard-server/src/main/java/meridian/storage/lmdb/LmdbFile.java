package meridian.storage.lmdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.FailingDisk.Damaged;

/// The file of an LMDB environment, seen from outside. LMDB maps it into memory: a page that its
/// header promises and the file does not have would kill the process with a signal instead of an
/// error. So the header is read and doubted before LMDB sees the file, and the file is kept as long
/// as the map.
final class LmdbFile {
  private static final int MAGIC = 0xbeefc0de;
  private static final int VERSION = 1;
  private static final short FLAG_META = 8;
  private static final long NO_ROOT = -1;

  // Where things stand in a meta page of a 64-bit LMDB 0.9: a page header of 16 bytes, then
  // MDB_meta.
  private static final int FLAGS_AT = 10;
  private static final int MAGIC_AT = 16;
  private static final int VERSION_AT = 20;
  private static final int MAP_BYTES_AT = 32;
  private static final int PAGE_BYTES_AT = 40;
  private static final int FREE_DEPTH_AT = 46;
  private static final int FREE_PAGES_AT = 48;
  private static final int FREE_ROOT_AT = 80;
  private static final int MAIN_DEPTH_AT = 94;
  private static final int MAIN_PAGES_AT = 96;
  private static final int MAIN_RECORDS_AT = 120;
  private static final int MAIN_ROOT_AT = 128;
  private static final int LAST_PAGE_AT = 136;
  private static final int TXN_AT = 144;
  private static final int META_BYTES = 152;
  private static final int PAGE_NUMBER_BITS = 40;
  private static final int META_PAGES = 2;

  private final Path path;
  private final FailingDisk.Pause pause;

  /// @param folder of the environment
  LmdbFile(Path folder) {
    this(folder, FailingDisk.Pause.USUAL);
  }

  LmdbFile(Path folder, FailingDisk.Pause pause) {
    this.path = folder.resolve("data.mdb");
    this.pause = pause;
  }

  /// One of the two meta pages, of which the newer counts.
  ///
  /// @param mapBytes how large the map was at that transaction, at most
  /// @param lastPage the last page in use
  record Meta(
      long txn,
      int pageBytes,
      long mapBytes,
      long lastPage,
      long freeRoot,
      int freeDepth,
      long mainRoot,
      int mainDepth,
      long mainPages,
      long records) {}

  /// Whether it holds anything, as far as it can be read.
  boolean isUsed() {
    return holdsData(/* ifUnreadable= */ false);
  }

  /// Whether it holds anything, is missing, or cannot be read.
  boolean mayBeUsed() {
    return holdsData(/* ifUnreadable= */ true);
  }

  private boolean holdsData(boolean ifUnreadable) {
    try {
      return check().mainRoot() != NO_ROOT;
    } catch (StoreUnusable unreadable) {
      return ifUnreadable;
    }
  }

  /// The size of the pages that hold data, or of the whole file if its header is unreadable.
  long bytesUsed() throws IOException {
    try {
      Meta meta = check();
      return (meta.lastPage() + 1) * meta.pageBytes() - freedBytes();
    } catch (StoreUnusable unreadable) {
      return Files.exists(path) ? Files.size(path) : 0;
    }
  }

  void delete() throws IOException {
    Files.deleteIfExists(path);
  }

  /// Brings to disk what LMDB has written without doing so: the header of a new file.
  void sync() throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
      file.force(true);
    }
  }

  /// Its newer header.
  ///
  /// @throws StoreUnusable if the file is not what LMDB may be let near
  Meta check() {
    return checking(this::check);
  }

  private interface Check {
    Meta of(FailingDisk file) throws IOException;
  }

  private Meta checking(Check check) {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      return check.of(new FailingDisk(file::read, pause));
    } catch (NoSuchFileException missing) {
      throw new StoreUnusable(
          path + " is missing. Put it back, or " + StoreUnusable.START_EMPTY, missing);
    } catch (FileSystemException refused) {
      throw new StoreUnusable(
          "Cannot open " + path + " (" + refused.getReason() + "). Check its owner and the disk.",
          refused);
    } catch (Damaged damaged) {
      throw StoreUnusable.damaged(path + " cannot be used: " + damaged.getMessage());
    } catch (IOException failure) {
      throw new StoreUnusable(
          "Cannot read " + path + " (" + failure.getMessage() + "). Check the disk.", failure);
    }
  }

  /// Reads all that is in use of it. That takes about a second a gigabyte, or as long as the disk
  /// wants.
  ///
  /// @throws StoreUnusable if something cannot be read, or is not what LMDB may be let near
  void checkPages() {
    checking(
        file -> {
          Meta meta = check(file);
          if (meta.mainRoot() != NO_ROOT) {
            new PageCheck(file, meta).checkMain();
          }
          return meta;
        });
  }

  /// How much of it is not used any more, and will be again before the file takes more of the disk.
  /// May be asked while the file is in use.
  ///
  /// @throws IOException if it cannot be read
  long freedBytes() throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      FailingDisk file = new FailingDisk(channel::read, pause);
      Meta first = meta(file, 0);
      Meta second = meta(file, first.pageBytes());
      long at = first.txn() >= second.txn() ? 0 : first.pageBytes();
      ByteBuffer page = read(file, at, META_BYTES);
      long used = META_PAGES + pages(page, FREE_PAGES_AT) + pages(page, MAIN_PAGES_AT);
      return Math.max(0, page.getLong(LAST_PAGE_AT) + 1 - used) * first.pageBytes();
    }
  }

  /// Of one of the two trees: branches, leaves, and what large contents take.
  private static long pages(ByteBuffer meta, int at) {
    return meta.getLong(at) + meta.getLong(at + Long.BYTES) + meta.getLong(at + 2 * Long.BYTES);
  }

  /// The length of the file, which is no less than what it holds.
  long length() throws IOException {
    return Files.size(path);
  }

  /// Makes the file at least so long, without taking room for it.
  void extend(long bytes) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      if (file.length() < bytes) {
        file.setLength(bytes);
      }
    }
  }

  private Meta check(FailingDisk file) throws IOException {
    Meta first = meta(file, 0);
    Meta second = meta(file, first.pageBytes());
    Meta newer = first.txn() >= second.txn() ? first : second;
    long bytesNeeded = (newer.lastPage() + 1) * newer.pageBytes();
    if (Files.size(path) < bytesNeeded) {
      throw new Damaged("it has " + Files.size(path) + " bytes of " + bytesNeeded);
    }
    Meta older = first.txn() >= second.txn() ? second : first;
    boolean isNew = isBeforeFirstCommit(newer) && isBeforeFirstCommit(older);
    if (!isNew && !follows(file, newer, older)) {
      throw new Damaged("its header is damaged");
    }
    if (newer.mainRoot() != NO_ROOT) {
      new PageCheck(file, newer).checkMainDepth();
    }
    if (newer.freeRoot() != NO_ROOT) {
      new PageCheck(file, newer).checkFree();
    }
    return newer;
  }

  private static Meta meta(FailingDisk file, long at) throws IOException {
    ByteBuffer page = read(file, at, META_BYTES);
    int pageBytes = page.getInt(PAGE_BYTES_AT);
    boolean sane =
        (page.getShort(FLAGS_AT) & FLAG_META) != 0
            && page.getInt(MAGIC_AT) == MAGIC
            && page.getInt(VERSION_AT) == VERSION
            && Integer.bitCount(pageBytes) == 1
            && pageBytes > META_BYTES
            && page.getLong(LAST_PAGE_AT) >>> PAGE_NUMBER_BITS == 0;
    if (!sane) {
      throw new Damaged("its header is damaged");
    }
    return new Meta(
        page.getLong(TXN_AT),
        pageBytes,
        page.getLong(MAP_BYTES_AT),
        page.getLong(LAST_PAGE_AT),
        page.getLong(FREE_ROOT_AT),
        page.getShort(FREE_DEPTH_AT),
        page.getLong(MAIN_ROOT_AT),
        page.getShort(MAIN_DEPTH_AT),
        pages(page, MAIN_PAGES_AT),
        page.getLong(MAIN_RECORDS_AT));
  }

  /// Also true of a header whose first write has failed; see [#follows].
  private static boolean isBeforeFirstCommit(Meta meta) {
    return meta.txn() == 0 && meta.lastPage() < META_PAGES;
  }

  /// LMDB starts from the header with the higher transaction number, which has no checksum. It
  /// writes the headers in turn, never lowers the last page, and lists freed pages under the number
  /// of their transaction (rule M9). A commit frees no page only if it builds the whole tree in
  /// pages that it adds to the file, and the commit before it has then freed the root. The trees of
  /// the older header prove nothing: after a failed write of a header, LMDB leaves the new roots
  /// there with the old number.
  private static boolean follows(FailingDisk file, Meta newer, Meta older) throws IOException {
    if (newer.txn() != older.txn() + 1 || newer.lastPage() < older.lastPage()) {
      return false;
    }
    long lastFreeing =
        newer.freeRoot() == NO_ROOT ? 0 : new PageCheck(file, newer).lastFreeingTxn();
    boolean isTreeNew = newer.mainPages() == newer.lastPage() - older.lastPage();
    return lastFreeing == newer.txn() || (isTreeNew && lastFreeing == older.txn());
  }

  private static ByteBuffer read(FailingDisk file, long at, int bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    file.read(buffer, at);
    return buffer.flip();
  }
}
