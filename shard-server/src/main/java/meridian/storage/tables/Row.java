package meridian.storage.tables;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.WriteBlock;
import meridian.storage.RowPosition;
import meridian.storage.Version;
import meridian.storage.VersionBlock;
import meridian.wire.BadMessage;
import meridian.wire.LifetimeCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// One version of a key in a table. Its payload is a part of an array, which is never modified.
record Row(Key key, long ts, long slot, byte kind, byte[] bytes, int offset, int length) {
  static final byte DELETION = 0;
  static final byte VALUE = 1;

  /// The payload is an `ExpiringValue` message.
  static final byte EXPIRING_VALUE = 2;

  private static final int OVERHEAD_BYTES = 16;

  static final Comparator<Row> ORDER =
      (a, b) -> {
        int order = a.key.compareTo(b.key);
        return order != 0 ? order : Long.compare(b.ts, a.ts);
      };

  static Row of(Key key, long ts, long slot, byte kind, byte[] payload) {
    return new Row(key, ts, slot, kind, payload, 0, payload.length);
  }

  static Row of(Key key, Version version) {
    long ts = version.ts().packed();
    Value value = version.value().orElse(Value.EMPTY);
    if (version.lifetime().isNone()) {
      byte kind = version.value().isPresent() ? VALUE : DELETION;
      return of(key, ts, version.slot(), kind, value.unsafeBytes());
    }
    var body = new WireWriter();
    LifetimeCodec.expiring(body, value, version.lifetime());
    return of(key, ts, version.slot(), EXPIRING_VALUE, body.toByteArray());
  }

  static Row of(VersionBlock block, int row) {
    WriteBlock puts = block.puts();
    int start = puts.valueStart(row);
    long ts = block.timed().ts(row).packed();
    return new Row(
        puts.key(row), ts, block.slot(), VALUE, puts.unsafeBytes(), start, puts.end(row) - start);
  }

  RowPosition position() {
    return new RowPosition(key, new Timestamp(ts));
  }

  boolean isDeletion() {
    return kind == DELETION;
  }

  byte[] payload() {
    return Arrays.copyOfRange(bytes, offset, offset + length);
  }

  /// Returns the size that counts towards limits and estimates.
  long sizeBytes() {
    return (long) OVERHEAD_BYTES + key.size() + length;
  }

  Version version() {
    var at = new Timestamp(ts);
    if (kind != EXPIRING_VALUE) {
      return new Version(
          at, slot, isDeletion() ? Optional.empty() : Optional.of(Value.wrap(payload())));
    }
    try {
      return WireReader.readAll(
          payload(),
          LifetimeCodec.expiring(
              (value, lifetime) -> new Version(at, slot, Optional.of(value), lifetime)));
    } catch (BadMessage unreadable) {
      throw new IllegalArgumentException(
          "a row is intact but cannot be decoded: was it written by a newer version?", unreadable);
    }
  }
}
