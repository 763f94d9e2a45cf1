package meridian.gateway.kv;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import meridian.client.ReadTransaction;
import meridian.client.Wanted;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.txn.Entry;

/// The token of a read of whole rows.
record ReadToken(KeyRange range, int rows, ByteString hash) implements SeenToken {
  private static final char KIND = 's';
  private static final int PAYLOAD_BYTES = Short.BYTES + SequenceHasher.BYTES;

  /// @param entries all rows of the range, in key order
  static ReadToken of(KeyRange range, List<Entry> entries) {
    var hash = new SequenceHasher();
    for (Entry entry : entries) {
      hash.add(entry.key().unsafeBytes())
          .add(entry.value().unsafeBytes())
          .add(entry.version().orElseThrow().packed());
    }
    return new ReadToken(range, entries.size(), hash.finish());
  }

  static ReadToken parse(String text) {
    return RangeToken.parse(text, KIND, PAYLOAD_BYTES)
        .map(
            token ->
                new ReadToken(
                    token.range(),
                    ByteBuffer.wrap(token.payload()).getShort(),
                    ByteString.copyFrom(token.payload()).substring(Short.BYTES)))
        .filter(seen -> seen.rows >= 0 && seen.rows <= Limits.STREAMED_PAGE_ROWS_MAX)
        .orElseThrow(
            () ->
                CallFailure.invalid(
                    "unchanged: expected a token from the seen field of a read, not '"
                        + text
                        + "'"));
  }

  @Override
  public String format() {
    return new RangeToken(
            range,
            ByteBuffer.allocate(PAYLOAD_BYTES)
                .putShort((short) rows)
                .put(hash.toByteArray())
                .array())
        .format(KIND);
  }

  /// Asks for just one row more than before, which suffices to detect growth.
  @Override
  public Optional<Wanted> prefetch() {
    return Optional.of(new Wanted(range, rows + 1, false));
  }

  @Override
  public boolean holds(ReadTransaction tx) {
    return equals(of(range, tx.scan(range).limit(rows + 1).list()));
  }
}
