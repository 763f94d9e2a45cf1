package meridian.storage.upgrade;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.Version;
import meridian.storage.cells.CellChecksums;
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

  /// Decodes a version from its cell name and content; empty if it is damaged.
  static Optional<Version> decode(byte[] name, byte[] content) {
    byte[] start = Arrays.copyOf(content, bodyAt(content));
    byte[] body = Arrays.copyOfRange(content, start.length, content.length);
    if (!isIntact(name, start, body)) {
      return Optional.empty();
    }
    ByteBuffer head = CellChecksums.headOfVerified(start);
    long slot = head.getLong();
    int kind = head.get() & VersionPointer.KIND_MASK;
    Timestamp ts = KeyTrieLayer.timestampOf(name);
    if (kind != EXPIRING_VALUE) {
      return Optional.of(
          new Version(
              ts, slot, kind == DELETION ? Optional.empty() : Optional.of(Value.wrap(body))));
    }
    try {
      return Optional.of(
          WireReader.readAll(
              body,
              LifetimeCodec.expiring(
                  (value, lifetime) -> new Version(ts, slot, Optional.of(value), lifetime))));
    } catch (BadMessage unreadable) {
      return Optional.empty();
    }
  }
}
