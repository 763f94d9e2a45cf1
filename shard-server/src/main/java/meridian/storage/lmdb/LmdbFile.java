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
import meridian.storage.lmdb.RetryingFileReader.Damaged;

/// Inspects and sizes an LMDB data file with ordinary file I/O. LMDB maps the file into memory, so
/// access to a page beyond its end would kill the process with a signal instead of an error. The
/// header is therefore validated before LMDB opens the file, and the file is extended to the size
/// of the map.
final class LmdbFile {
  static final String NAME = "data.mdb";

  private static final int MAGIC = 0xbeefc0de;
  private static final int VERSION = 1;
  private static final short FLAG_META = 8;
  private static final long NO_ROOT = -1;

  // Field offsets in a meta page of 64-bit LMDB 0.9: a page header of 16 bytes, then `MDB_meta`.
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

  static final int HEADERS_BYTES = META_PAGES * META_BYTES;

  private final Path path;
  private final RetryingFileReader.Pause pause;

  /// Refers to the data file of an LMDB environment, without opening it.
  ///
  /// @param folder the environment's folder
  LmdbFile(Path folder) {
    this(folder, RetryingFileReader.Pause.DEFAULT);
  }

  LmdbFile(Path folder, RetryingFileReader.Pause pause) {
    this.path = folder.resolve(NAME);
    this.pause = pause;
  }

  /// One of the two meta pages. LMDB uses the newer one.
  ///
  /// @param mapBytes an upper bound of the map's size at that transaction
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

  /// Whether the file is readable and holds data.
  boolean isUsed() {
    return holdsData(/* ifUnreadable= */ false);
  }

  /// Whether the file holds data, is missing, or cannot be read.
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

  boolean exists() {
    return Files.exists(path);
  }

  void delete() throws IOException {
    Files.deleteIfExists(path);
  }

  /// Syncs the file and the drive's cache. LMDB does not sync the header of a new file.
  void sync() throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
      file.force(true);
    }
  }

  /// Returns the bytes of both headers.
  byte[] headers() throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      var file = new RetryingFileReader(channel::read, pause);
      return ByteBuffer.allocate(HEADERS_BYTES)
          .put(read(file, 0, META_BYTES))
          .put(read(file, meta(file, 0).pageBytes(), META_BYTES))
          .array();
    }
  }

  /// Writes back what [#headers] has returned, without a sync.
  void restoreHeaders(byte[] headers) throws IOException {
    int pageBytes = ByteBuffer.wrap(headers).order(ByteOrder.nativeOrder()).getInt(PAGE_BYTES_AT);
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
      for (int page = 0; page < META_PAGES; page++) {
        ByteBuffer header = ByteBuffer.wrap(headers).slice(page * META_BYTES, META_BYTES);
        while (header.hasRemaining()) {
          file.write(header, (long) page * pageBytes + header.position());
        }
      }
    }
  }

  /// Validates both headers, and returns the newer.
  ///
  /// @throws StoreUnusable if LMDB cannot safely open the file
  Meta check() {
    return checking(this::check);
  }

  private interface Check<R> {
    R of(RetryingFileReader file) throws IOException;
  }

  private <R> R checking(Check<R> check) {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      return check.of(new RetryingFileReader(file::read, pause));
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

  /// Reads and validates all pages in use. Takes about one second per gigabyte, or longer on a slow
  /// disk.
  ///
  /// @throws StoreUnusable if a page is unreadable, or LMDB cannot safely open the file
  void checkPages() {
    checking(
        file -> {
          Meta meta = check(file);
          var pages = new PageCheck(file, meta);
          if (meta.freeRoot() != NO_ROOT) {
            pages.checkFree();
          }
          if (meta.mainRoot() != NO_ROOT) {
            pages.checkMain();
          }
          return meta;
        });
  }

  /// Returns the size of the free pages, which LMDB reuses before it takes more disk space. May be
  /// called while the file is in use.
  ///
  /// @throws IOException if the file cannot be read
  long freedBytes() throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      RetryingFileReader file = new RetryingFileReader(channel::read, pause);
      Meta first = meta(file, 0);
      Meta second = meta(file, first.pageBytes());
      long at = first.txn() >= second.txn() ? 0 : first.pageBytes();
      ByteBuffer page = read(file, at, META_BYTES);
      long used = META_PAGES + pages(page, FREE_PAGES_AT) + pages(page, MAIN_PAGES_AT);
      return Math.max(0, page.getLong(LAST_PAGE_AT) + 1 - used) * first.pageBytes();
    }
  }

  /// Returns the number of branch, leaf and overflow pages of one of the two trees.
  private static long pages(ByteBuffer meta, int at) {
    return meta.getLong(at) + meta.getLong(at + Long.BYTES) + meta.getLong(at + 2 * Long.BYTES);
  }

  /// Extends the file to at least `bytes`, without allocating disk space.
  void extend(long bytes) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      if (file.length() < bytes) {
        file.setLength(bytes);
      }
    }
  }

  private Meta check(RetryingFileReader file) throws IOException {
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

  private static Meta meta(RetryingFileReader file, long at) throws IOException {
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

  /// Returns whether a header records no commit. That is also true of a header whose first write
  /// has failed; see [#follows].
  private static boolean isBeforeFirstCommit(Meta meta) {
    return meta.txn() == 0 && meta.lastPage() < META_PAGES;
  }

  /// Whether `newer` is a plausible successor of `older`. LMDB starts from the header with the
  /// higher transaction number, which has no checksum, so a flipped bit could undo a commit (rule
  /// M9).
  ///
  /// LMDB writes the two headers alternately and never lowers the last page, so the numbers must be
  /// consecutive and the last page must not decrease. LMDB also lists freed pages under the number
  /// of the transaction that freed them, so the newest list must have `newer`'s number. The
  /// exception is a commit that builds the whole tree in newly added pages, and so frees none. The
  /// newest list then has `older`'s number, since that commit freed the previous root.
  ///
  /// The older header's trees are not checked: after a failed header write, a healthy store can
  /// have the new roots in that header together with the old transaction number.
  private static boolean follows(RetryingFileReader file, Meta newer, Meta older)
      throws IOException {
    if (newer.txn() != older.txn() + 1 || newer.lastPage() < older.lastPage()) {
      return false;
    }
    long lastFreeing =
        newer.freeRoot() == NO_ROOT ? 0 : new PageCheck(file, newer).lastFreeingTxn();
    boolean isTreeNew = newer.mainPages() == newer.lastPage() - older.lastPage();
    return lastFreeing == newer.txn() || (isTreeNew && lastFreeing == older.txn());
  }

  private static ByteBuffer read(RetryingFileReader file, long at, int bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    file.read(buffer, at);
    return buffer.flip();
  }
}
