package meridian.storage.lmdb;

import java.nio.ByteBuffer;
import java.util.Optional;
import meridian.model.Invariant;
import meridian.storage.cells.Cells;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.SeekOp;
import org.lmdbjava.Txn;

/// A cursor over the cells within one LMDB transaction. LMDB's buffers become invalid when the
/// transaction ends, so all results are copied.
final class LmdbCursor implements Cells.Writer, AutoCloseable {
  /// The maximum content size. A greater length comes from a damaged page, and reads as empty, so
  /// that the caller's checksum test detects the damage.
  private static final int CONTENT_BYTES_MAX = 64 * 1024 * 1024;

  private static final byte[] NOTHING = {};

  private final Dbi<ByteBuffer> dbi;
  private final Txn<ByteBuffer> txn;
  private final Cursor<ByteBuffer> cursor;
  private final ByteBuffer nameIn;
  private final ScanReadAhead readAhead = new ScanReadAhead();

  /// Opens a cursor in a transaction.
  ///
  /// @param nameIn a direct buffer for names, for this cursor's exclusive use
  LmdbCursor(Dbi<ByteBuffer> dbi, Txn<ByteBuffer> txn, ByteBuffer nameIn) {

    this.dbi = dbi;
    this.txn = txn;
    this.cursor = dbi.openCursor(txn);
    this.nameIn = nameIn;
  }

  /// Renews the cursor after its transaction was renewed.
  void renew() {
    cursor.renew(txn);
    readAhead.reset();
  }

  @Override
  public boolean seek(byte[] name) {
    readAhead.searching();
    return cursor.get(in(name), GetOp.MDB_SET_RANGE);
  }

  @Override
  public boolean seekBelow(byte[] name) {
    return cursor.seek(seek(name) ? SeekOp.MDB_PREV : SeekOp.MDB_LAST);
  }

  @Override
  public boolean next() {
    readAhead.leaving(cursor.val());
    boolean isFound = cursor.next();
    if (isFound) {
      readAhead.advancedTo(cursor.val());
    }
    return isFound;
  }

  @Override
  public boolean previous() {
    return cursor.prev();
  }

  @Override
  public boolean first() {
    return cursor.first();
  }

  @Override
  public boolean last() {
    return cursor.last();
  }

  @Override
  public byte[] name() {
    return copy(cursor.key(), Cells.NAME_BYTES_MAX, Cells.NAME_BYTES_MAX);
  }

  @Override
  public byte[] content() {
    return copy(cursor.val(), CONTENT_BYTES_MAX, CONTENT_BYTES_MAX);
  }

  @Override
  public int contentBytes() {
    return cursor.val().remaining();
  }

  @Override
  public byte[] contentStart(int bytesMax) {
    return copy(cursor.val(), CONTENT_BYTES_MAX, bytesMax);
  }

  @Override
  public byte[] contentAfter(int bytes) {
    return contentSlice(bytes, CONTENT_BYTES_MAX);
  }

  @Override
  public byte[] contentSlice(int offset, int bytesMax) {
    ByteBuffer content = cursor.val();
    int length = content.remaining();
    if (length <= offset || length > CONTENT_BYTES_MAX) {
      return NOTHING;
    }
    byte[] copy = new byte[Math.min(length - offset, bytesMax)];
    readAhead.beforeCopy(content, offset, copy.length);
    content.get(content.position() + offset, copy);
    return copy;
  }

  @Override
  public Optional<byte[]> get(byte[] name) {
    return Optional.ofNullable(dbi.get(txn, in(name)))
        .map(content -> copy(content, CONTENT_BYTES_MAX, CONTENT_BYTES_MAX));
  }

  @Override
  public long count() {
    return dbi.stat(txn).entries;
  }

  @Override
  public void put(byte[] name, byte[] content) {

    dbi.reserve(txn, in(name), checked(content.length)).put(content);
  }

  @Override
  public void delete(byte[] name) {

    dbi.delete(txn, in(name));
  }

  @Override
  public void close() {
    cursor.close();
  }

  /// Rejects oversized content, which would read back as damage and make the node abandon a healthy
  /// store.
  private static int checked(int length) {
    if (length > CONTENT_BYTES_MAX) {
      Invariant.check(
          false,
          "a record has %s bytes, and the store takes at most %s",
          length,
          CONTENT_BYTES_MAX);
    }
    return length;
  }

  private ByteBuffer in(byte[] name) {
    return nameIn.clear().put(name).flip();
  }

  private byte[] copy(ByteBuffer from, int saneMax, int bytesMax) {
    int length = from.remaining();
    if (length <= 0 || length > saneMax) {
      return NOTHING;
    }
    byte[] copy = new byte[Math.min(length, bytesMax)];
    readAhead.beforeCopy(from, 0, copy.length);
    from.get(from.position(), copy);
    return copy;
  }
}
