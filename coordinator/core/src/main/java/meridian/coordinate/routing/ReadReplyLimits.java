package meridian.coordinate.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Keeps the reply to a read within the message size limit, which it would otherwise exceed at
/// every retry (rule S14). All sizes are upper bounds of the encoded bytes.
public final class ReadReplyLimits {
  private static final long MIB = 1024 * 1024;

  /// A reply is full once its pages reach this size, and the client then requests the rest.
  public static final long PAGES_BYTES_MAX = Limits.MESSAGE_BYTES_MAX / 2;

  /// The limit on the combined size of the pages and the request's range bounds. The bounds count
  /// because a reply repeats them for each range that it leaves unread. The last page may overshoot
  /// this limit, so the rest of the message is reserved for it. That page has up to 4 MiB if a
  /// shard returned it with its vote on a multi-shard strict read.
  private static final long TOTAL_BYTES_MAX = 11 * MIB;

  private static final long BOUNDS_BYTES_MAX = 10 * MIB;

  /// The encoding overhead of a range, a row and a page.
  private static final int RANGE_BYTES = 16;

  private static final int ROW_BYTES = 20;
  private static final int PAGE_BYTES = 32;

  private ReadReplyLimits() {}

  /// Returns an error message if the request's range bounds leave no space for rows.
  public static Optional<String> complaint(List<Reading.Range> asked) {
    long bytes = bytesOf(asked);
    return bytes > BOUNDS_BYTES_MAX
        ? Optional.of(
            "the bounds of the ranges have %d bytes, the limit is %d: ask for fewer ranges at a time"
                .formatted(bytes, BOUNDS_BYTES_MAX))
        : Optional.empty();
  }

  /// Returns a page's size. Its bounds count twice, since one of them also bounds the unread
  /// remainder.
  public static long bytesOf(Reading.Page page) {
    long bytes = PAGE_BYTES + 2 * bytesOf(page.covered());
    bytes += page.rest().map(ReadReplyLimits::bytesOf).orElse(0L);
    for (Reading.Row row : page.rows()) {
      bytes += ROW_BYTES + row.key().size() + row.value().size() + row.lifetime().sizeBytes();
    }
    bytes += page.summary().isPresent() ? PAGE_BYTES : 0;
    return bytes + Loops.sum(page.pieces(), piece -> ROW_BYTES + piece.from().size());
  }

  private static long bytesOf(List<Reading.Range> asked) {
    return Loops.sum(asked, range -> bytesOf(range.keys()));
  }

  public static long bytesOf(KeyRange keys) {
    long endBytes = keys.isPoint() ? 0 : keys.end().map(Key::size).orElse(0);
    return RANGE_BYTES + keys.start().size() + endBytes;
  }

  /// Leaves out the last pages if the answer would be too large. The first page always stays.
  public static List<ClientMessage.RangeResult> truncate(
      List<Reading.Range> asked, List<ClientMessage.RangeResult> all) {
    List<ClientMessage.RangeResult> results = new ArrayList<>();
    long room = Math.min(PAGES_BYTES_MAX, TOTAL_BYTES_MAX - bytesOf(asked));
    for (ClientMessage.RangeResult result : all) {
      List<Reading.Page> pages = result.pages();
      int kept = 0;
      for (; kept < pages.size() && room > 0; kept++) {
        room -= bytesOf(pages.get(kept));
      }
      results.add(
          kept == pages.size()
              ? result
              : new ClientMessage.RangeResult(
                  pages.subList(0, kept),
                  Optional.of(restFrom(pages.get(kept), asked.get(results.size())))));
    }
    return results;
  }

  private static KeyRange restFrom(Reading.Page omitted, Reading.Range asked) {
    return asked.reverse()
        ? new KeyRange(asked.keys().start(), omitted.covered().end())
        : new KeyRange(omitted.covered().start(), asked.keys().end());
  }
}
