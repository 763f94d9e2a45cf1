package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import meridian.storage.lmdb.RetryingFileReader.Damaged;

/// Validates the used pages of an LMDB file with ordinary reads. LMDB itself uses a memory map,
/// where an unreadable page kills the process with a signal, and a corrupt one causes undefined
/// behaviour.
///
/// Values are not verified here: they have their own checksums, and peers can repair them.
final class PageCheck {
  private static final int HEADER_BYTES = 16;
  private static final int FLAGS_AT = 10;
  private static final int LOWER_AT = 12;
  private static final int OVERFLOW_PAGES_AT = 12;
  private static final short FLAG_BRANCH = 1;
  private static final short FLAG_LEAF = 2;
  private static final short FLAG_OVERFLOW = 4;

  /// The flags of pages with duplicate keys, which have another layout.
  private static final short FLAGS_OF_DUPLICATES = 0x60;

  /// The size of a node's header: two halves of a size or page number, flags or the rest of that
  /// number, and the key size. The key follows, then the data or its overflow page number.
  private static final int NODE_BYTES = 8;

  private static final int NODE_OVERFLOW = 1;

  /// Higher flags mark duplicate keys, for which LMDB uses a cursor that these stores lack.
  private static final int NODE_FLAGS_MAX = 2;

  private static final int DEPTH_MAX = 32;
  private static final int PAGES_PER_READ = 256;
  private static final int NUMBERS_PER_READ = 8_192;
  private static final int PAGES_PER_GROUP = 1 << 20;

  private final RetryingFileReader file;
  private final LmdbFile.Meta meta;

  /// The pages that were found in a tree or a free list. They are grouped, since a page number can
  /// exceed the index of a `BitSet`.
  private final Map<Long, BitSet> claimed = new HashMap<>();

  /// Records in the leaves that were read.
  private long records;

  PageCheck(RetryingFileReader file, LmdbFile.Meta meta) {
    this.file = file;
    this.meta = meta;
  }

  /// Checks one value, given its position in the file and its length.
  private interface ValueCheck {
    void check(long position, long bytes) throws IOException;
  }

  /// Validates the free-page tree, which takes eight bytes per free page.
  ///
  /// @throws Damaged also if it lists the main tree's root, which then belongs to an earlier commit
  void checkFree() throws IOException {
    checkTree(meta.freeRoot(), 0, this::checkFreeList);
  }

  /// Validates the main tree. Counts its records, since no checksum detects one that has vanished.
  ///
  /// @throws Damaged also if the count differs from the header's
  void checkMain() throws IOException {
    records = 0;
    checkTree(meta.mainRoot(), 0, (_, _) -> {});
    if (records != meta.records()) {
      throw new Damaged("it has " + records + " records of " + meta.records());
    }
  }

  /// Reads one root-to-leaf path of the main tree.
  ///
  /// @throws Damaged if its length differs from the header's depth: the root may be a lower-level
  ///   page
  void checkMainDepth() throws IOException {
    var _ = lastLeaf(meta.mainRoot(), meta.mainDepth());
  }

  /// The last key of the tree of free pages, which is the number of a transaction.
  long lastFreeingTxn() throws IOException {
    ByteBuffer leaf = lastLeaf(meta.freeRoot(), meta.freeDepth());
    int key = nodeAt(leaf, nodes(leaf) - 1) + NODE_BYTES;
    if (key + Long.BYTES > meta.pageBytes()) {
      throw damaged(leaf.getLong(0));
    }
    return leaf.getLong(key);
  }

  private ByteBuffer lastLeaf(long number, int depth) throws IOException {
    ByteBuffer page = treePage(number);
    if (depth > DEPTH_MAX || flags(page) != (depth > 1 ? FLAG_BRANCH : FLAG_LEAF)) {
      throw damaged(number);
    }
    return depth > 1 ? lastLeaf(child(page, nodeAt(page, nodes(page) - 1)), depth - 1) : page;
  }

  private ByteBuffer treePage(long number) throws IOException {
    ByteBuffer page = read(number, 1);
    if (page.getLong(0) != number
        || (flags(page) != FLAG_BRANCH && flags(page) != FLAG_LEAF)
        || nodes(page) < 1
        || HEADER_BYTES + nodes(page) * Short.BYTES > meta.pageBytes()) {
      throw damaged(number);
    }
    return page;
  }

  private static int flags(ByteBuffer page) {
    return page.getShort(FLAGS_AT)
        & (FLAG_BRANCH | FLAG_LEAF | FLAG_OVERFLOW | FLAGS_OF_DUPLICATES);
  }

  private static int nodes(ByteBuffer page) {
    return (Short.toUnsignedInt(page.getShort(LOWER_AT)) - HEADER_BYTES) / Short.BYTES;
  }

  private int nodeAt(ByteBuffer page, int index) throws Damaged {
    int at = Short.toUnsignedInt(page.getShort(HEADER_BYTES + index * Short.BYTES));
    if (at < HEADER_BYTES || at + NODE_BYTES > meta.pageBytes()) {
      throw damaged(page.getLong(0));
    }
    return at;
  }

  private static long child(ByteBuffer branch, int at) {
    long high = Short.toUnsignedLong(branch.getShort(at + 4));
    return Integer.toUnsignedLong(branch.getInt(at)) | high << Integer.SIZE;
  }

  private void checkTree(long number, int depth, ValueCheck values) throws IOException {
    ByteBuffer page = treePage(number);
    int flags = flags(page);
    int nodes = nodes(page);
    claim(number);
    if (depth > DEPTH_MAX) {
      throw damaged(number);
    }

    BitSet offsets = new BitSet(meta.pageBytes());
    for (int i = 0; i < nodes; i++) {
      int at = nodeAt(page, i);
      if (offsets.get(at)) {
        throw damaged(number); // A damaged offset shows one node twice, and hides another.
      }
      offsets.set(at);
      long size = Integer.toUnsignedLong(page.getInt(at));
      int nodeFlags = Short.toUnsignedInt(page.getShort(at + 4));
      int data = at + NODE_BYTES + Short.toUnsignedInt(page.getShort(at + 6));
      long dataBytes = flags == FLAG_BRANCH ? 0 : nodeFlags == NODE_OVERFLOW ? Long.BYTES : size;
      if (data + dataBytes > meta.pageBytes()
          || (flags == FLAG_LEAF && nodeFlags > NODE_FLAGS_MAX)) {
        throw damaged(number);
      }
      records += flags == FLAG_LEAF ? 1 : 0;
      if (flags == FLAG_BRANCH) {
        checkTree(child(page, at), depth + 1, values);
      } else if (nodeFlags == NODE_OVERFLOW) {
        checkOverflow(page.getLong(data), size);
        values.check(page.getLong(data) * meta.pageBytes() + HEADER_BYTES, size);
      } else {
        values.check(number * meta.pageBytes() + data, size);
      }
    }
  }

  /// Validates one list of free pages: a count, followed by that many page numbers. LMDB may
  /// reserve more space than the list fills.
  private void checkFreeList(long position, long bytes) throws IOException {
    long count = readAt(position, Long.BYTES).getLong(0);
    if (count < 0 || count >= bytes / Long.BYTES) {
      throw damaged(position / meta.pageBytes());
    }
    for (long done = 0; done < count; done += NUMBERS_PER_READ) {
      int numbers = (int) Math.min(NUMBERS_PER_READ, count - done);
      ByteBuffer list = readAt(position + (1 + done) * Long.BYTES, numbers * Long.BYTES);
      for (int i = 0; i < numbers; i++) {
        if (list.getLong(i * Long.BYTES) == meta.mainRoot()) {
          throw new Damaged("its root is a free page");
        }
        claim(list.getLong(i * Long.BYTES));
      }
    }
  }

  /// Validates the overflow pages of a large value. There may be more than its size needs, because
  /// a value shortened within one transaction keeps its pages.
  private void checkOverflow(long number, long bytes) throws IOException {
    long pages = (HEADER_BYTES + bytes + meta.pageBytes() - 1) / meta.pageBytes();
    ByteBuffer first = read(number, 1);
    boolean isWhole =
        first.getLong(0) == number
            && (first.getShort(FLAGS_AT) & FLAG_OVERFLOW) != 0
            && Integer.toUnsignedLong(first.getInt(OVERFLOW_PAGES_AT)) >= pages;
    if (!isWhole) {
      throw damaged(number);
    }
    for (long page = number; page < number + pages; page++) {
      claim(page);
    }
    for (long done = 1; done < pages; done += PAGES_PER_READ) {
      var _ = read(number + done, (int) Math.min(PAGES_PER_READ, pages - done));
    }
  }

  /// Checks that nothing else refers to a page. A damaged page number can name a valid page, which
  /// hides records, brings back old ones, or makes LMDB overwrite them (rule M9).
  private void claim(long number) throws Damaged {
    checkExists(number, 1);
    BitSet group = claimed.computeIfAbsent(number / PAGES_PER_GROUP, _ -> new BitSet());
    int index = (int) (number % PAGES_PER_GROUP);
    if (group.get(index)) {
      throw new Damaged("page " + number + " is listed twice");
    }
    group.set(index);
  }

  private void checkExists(long number, int pages) throws Damaged {
    if (number < 2 || number + pages - 1 > meta.lastPage()) {
      throw new Damaged("page " + number + " does not exist");
    }
  }

  private ByteBuffer read(long number, int pages) throws IOException {
    checkExists(number, pages);

    return readAt(number * meta.pageBytes(), pages * meta.pageBytes());
  }

  private ByteBuffer readAt(long position, int bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    file.read(buffer, position);
    return buffer;
  }

  private static Damaged damaged(long number) {
    return new Damaged("page " + number + " is damaged");
  }
}
