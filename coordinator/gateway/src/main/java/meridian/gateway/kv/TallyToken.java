package meridian.gateway.kv;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.client.ReadTransaction;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.txn.Projection;
import meridian.txn.Tally;

/// The token of a read without values. The replicas can compute it again without sending rows.
/// Gateways of release 0.5.0 refuse it, so it is issued only once an upgrade is finished.
///
/// @param listing present if the tally is one of prefixes, without versions
record TallyToken(KeyRange range, Optional<Projection.Prefixes> listing, Tally tally)
    implements SeenToken {
  static final int DELIMITER_BYTES_MAX = 16;

  private static final char KIND = 'c';
  private static final int PAYLOAD_BYTES = 2 * Long.BYTES + Short.BYTES + 1 + DELIMITER_BYTES_MAX;

  static TallyToken ofPrefixes(KeyRange range, Projection.Prefixes listing, List<Key> found) {
    long fingerprint = Loops.sum(found, prefix -> Tally.hash(prefix, Timestamp.ZERO));
    return new TallyToken(range, Optional.of(listing), new Tally(found.size(), fingerprint));
  }

  static Optional<TallyToken> parse(String text) {
    return RangeToken.parse(text, KIND, PAYLOAD_BYTES).flatMap(TallyToken::of);
  }

  private static Optional<TallyToken> of(RangeToken token) {
    ByteBuffer in = ByteBuffer.wrap(token.payload());
    var tally = new Tally(in.getLong(), in.getLong());
    int offset = in.getShort();
    int delimiterBytes = in.get();
    if (delimiterBytes == 0) {
      return Optional.of(new TallyToken(token.range(), Optional.empty(), tally));
    }
    if (delimiterBytes < 0
        || delimiterBytes > DELIMITER_BYTES_MAX
        || offset < 0
        || tally.rows() < 0
        || tally.rows() > Limits.STREAMED_PAGE_ROWS_MAX) {
      return Optional.empty();
    }
    var listing = new Projection.Prefixes(offset, Key.wrap(RangeToken.take(in, delimiterBytes)));
    return Optional.of(new TallyToken(token.range(), Optional.of(listing), tally));
  }

  @Override
  public String format() {
    ByteBuffer out = ByteBuffer.allocate(PAYLOAD_BYTES);
    out.putLong(tally.rows()).putLong(tally.fingerprint());
    listing.ifPresent(
        prefixes ->
            out.putShort((short) prefixes.offset())
                .put((byte) prefixes.delimiter().size())
                .put(prefixes.delimiter().unsafeBytes()));
    return new RangeToken(range, out.array()).format(KIND);
  }

  @Override
  public Optional<Wanted> prefetch() {
    return Optional.empty();
  }

  @Override
  public boolean holds(ReadTransaction tx) {
    if (listing.isEmpty()) {
      return tally.equals(tx.scan(range).tally());
    }
    // The range of a listing lies within its parent.
    Key parent = Key.wrap(Arrays.copyOf(range.start().unsafeBytes(), listing.get().offset()));
    List<Key> found =
        tx.scan(range)
            .limit((int) tally.rows() + 1)
            .prefixes(parent, listing.get().delimiter())
            .toList();
    return equals(ofPrefixes(range, listing.get(), found));
  }
}
