package meridian.gateway.kv;

import com.google.protobuf.Message;
import java.nio.ByteBuffer;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Where a scan continues.
///
/// @param rest the keys that remain
/// @param snapshot the timestamp of all pages; only reads of the nearest replicas have none
record PageToken(KeyRange rest, Optional<Timestamp> snapshot) {
  /// Returns where a call begins: at its token, or else at the start of its range.
  static PageToken of(Message request, boolean isReverse) {
    KeyRange range = MessageFields.range(request);
    return MessageFields.text(request, "after")
        .map(after -> parse(after, range, isReverse))
        .orElse(new PageToken(range, Optional.empty()));
  }

  static PageToken parse(String text, KeyRange scanned, boolean isReverse) {
    RangeToken token =
        RangeToken.parse(text, kind(isReverse), Long.BYTES)
            .filter(parsed -> scanned.covers(parsed.range()))
            .orElseThrow(
                () ->
                    CallFailure.invalid(
                        "after: expected the next token of a scan with the same range and direction"));
    long packed = ByteBuffer.wrap(token.payload()).getLong();
    return new PageToken(
        token.range(),
        packed == 0 ? Optional.empty() : Optional.of(Version.parse("after", packed).timestamp()));
  }

  ReadOptions reads(ReadOptions requested) {
    return snapshot.map(ReadOptions::at).orElse(requested);
  }

  /// Returns the options of a call that begins here.
  ReadOptions options(Database db, String reads) {
    return snapshot.map(ReadOptions::at).orElseGet(() -> ReadCallHandler.options(db, reads, rest));
  }

  /// Returns the text of the token, and retains its snapshot until the caller comes back.
  String issue(Database db, boolean isReverse) {
    snapshot.ifPresent(db::continueScan);
    return format(isReverse);
  }

  String format(boolean isReverse) {
    return new RangeToken(
            rest,
            ByteBuffer.allocate(Long.BYTES)
                .putLong(snapshot.orElse(Timestamp.ZERO).packed())
                .array())
        .format(kind(isReverse));
  }

  private static char kind(boolean isReverse) {
    return isReverse ? 'r' : 'f';
  }
}
