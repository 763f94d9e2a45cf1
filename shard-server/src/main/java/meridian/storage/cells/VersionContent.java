package meridian.storage.cells;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.WriteBlock;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;
import meridian.storage.VersionBlock;
import meridian.wire.BadMessage;
import meridian.wire.LifetimeCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Encodes and checks the content of a version, which is the same in a cell and in a block.
final class VersionContent {
  /// The size of the head: the slot, and one byte for the body's kind and the number of
  /// [VersionPointer]s.
  static final int HEAD_BYTES = Long.BYTES + 1;

  /// The offset of the body in a content without pointers.
  static final int START = CellChecksums.bytesBeforeBody(HEAD_BYTES);

  private static final byte DELETION = 0;
  private static final byte VALUE = 1;

  /// The body is an `ExpiringValue` message.
  private static final byte EXPIRING_VALUE = 2;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private VersionContent() {}

  /// The content of a version's cell.
  static byte[] encode(byte[] name, Version version) {
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES).putLong(version.slot());
    Value value = version.value().orElse(Value.EMPTY);
    if (version.lifetime().isNone()) {
      head.put(version.value().isPresent() ? VALUE : DELETION);
      return CellChecksums.seal(name, head.array(), value.unsafeBytes());
    }
    WireWriter body = new WireWriter();
    LifetimeCodec.expiring(body, value, version.lifetime());
    return CellChecksums.seal(name, head.put(EXPIRING_VALUE).array(), body.toByteArray());
  }

  /// Encodes a row of a block at the start of `content`, and returns its length.
  static int encode(byte[] name, VersionBlock block, int row, byte[] content) {
    WriteBlock puts = block.puts();
    int valueBytes = puts.end(row) - puts.valueStart(row);
    LONG.set(content, CellChecksums.CHECKSUM_BYTES, block.slot());
    content[CellChecksums.CHECKSUM_BYTES + Long.BYTES] = VALUE;
    System.arraycopy(puts.unsafeBytes(), puts.valueStart(row), content, START, valueBytes);
    CellChecksums.sealInPlace(name, content, HEAD_BYTES, valueBytes);
    return START + valueBytes;
  }

  /// Returns the content of a cell that links two layers of the key trie. It has only checksums,
  /// which protect the cell's name. Releases without these checksums never read a link's content.
  static byte[] encodeLink(byte[] name) {
    return CellChecksums.seal(name, new byte[HEAD_BYTES], new byte[0]);
  }

  /// Returns the head of the version at the cursor, unless it is damaged.
  static Optional<ByteBuffer> head(Cells.Cursor cells) {
    return CellChecksums.head(
        cells.name(), cells.contentStart(CellChecksums.bytesBeforeBody(HEAD_BYTES)), HEAD_BYTES);
  }

  static boolean isDeletion(ByteBuffer head) {
    return (head.get(Long.BYTES) & VersionPointer.KIND_MASK) == DELETION;
  }

  static boolean isIntact(byte[] name, byte[] content) {
    int bodyAt = bodyAt(content);
    return isIntact(
        name, Arrays.copyOf(content, bodyAt), Arrays.copyOfRange(content, bodyAt, content.length));
  }

  /// Returns whether a version's head, pointers and body match their checksums.
  ///
  /// @param start the bytes before the body
  private static boolean isIntact(byte[] name, byte[] start, byte[] body) {
    return CellChecksums.isIntact(name, start, HEAD_BYTES, body)
        && (VersionPointer.bytesIn(start) == 0
            || IndexChecksums.isIntact(Arrays.copyOfRange(start, START, start.length)));
  }

  private static int bodyAt(byte[] content) {
    return Math.min(content.length, START + VersionPointer.bytesIn(content));
  }

  /// The version at the cursor.
  ///
  /// @throws CorruptRecord if it is damaged
  static Version read(Cells.Cursor cells, ShardId shard, Key key) {
    byte[] start = cells.contentStart(START);
    if (VersionPointer.bytesIn(start) > 0) {
      start = cells.contentStart(START + VersionPointer.bytesIn(start));
    }
    return decode(cells.name(), start, cells.contentAfter(start.length), shard, key);
  }

  /// Decodes a version from its cell name and content.
  ///
  /// @throws CorruptRecord if the version is damaged
  static Version decode(byte[] name, byte[] content, ShardId shard, Key key) {
    int bodyAt = bodyAt(content);
    byte[] body = Arrays.copyOfRange(content, bodyAt, content.length);
    return decode(name, Arrays.copyOf(content, bodyAt), body, shard, key);
  }

  private static Version decode(byte[] name, byte[] start, byte[] body, ShardId shard, Key key) {
    if (!isIntact(name, start, body)) {
      throw new CorruptRecord(shard, key, KeyTrieLayer.timestampOf(name), "a version is damaged");
    }
    ByteBuffer head = CellChecksums.headOfVerified(start);
    long slot = head.getLong();
    int kind = head.get() & VersionPointer.KIND_MASK;
    Timestamp ts = KeyTrieLayer.timestampOf(name);
    if (kind != EXPIRING_VALUE) {
      return new Version(
          ts, slot, kind == DELETION ? Optional.empty() : Optional.of(Value.wrap(body)));
    }
    try {
      return WireReader.readAll(
          body,
          LifetimeCodec.expiring(
              (value, lifetime) -> new Version(ts, slot, Optional.of(value), lifetime)));
    } catch (BadMessage unreadable) {
      throw new CorruptRecord(
          shard, key, ts, "a version is unreadable: " + unreadable.getMessage());
    }
  }
}
