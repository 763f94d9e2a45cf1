package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Prefetches the ranges that the previous attempt read. They are added to a retry's first request,
/// so that its reads take one round trip in total. Only the ranges that the retry actually reads
/// enter its read set and are validated.
final class RetryPrefetch {
  private List<Reading.Range> ranges;
  private final boolean isKept;
  private final TxnReadSet answers = new TxnReadSet();

  /// When the prefetched pages expire.
  private long untilMicros;

  /// @param isKept whether the pages stay valid for the whole attempt, so that they need not expire
  RetryPrefetch(List<Reading.Range> ranges, boolean isKept) {
    this.ranges = ranges;
    this.isKept = isKept;
  }

  /// Returns the ranges to prefetch along with `missing`. Later calls return an empty list.
  List<Reading.Range> takeRangesBeside(List<Reading.Range> missing) {
    List<Reading.Range> beside = new ArrayList<>();
    for (Reading.Range range : ranges) {
      if (missing.stream().allMatch(m -> m.keys().intersect(range.keys()).isEmpty())) {
        beside.add(range);
      }
    }
    ranges = List.of();
    return beside;
  }

  /// Stores a prefetched page. Unless `isKept` is set, the page is usable only for as long as it
  /// took to fetch. If the transaction body asks for it later than that, reading it again is
  /// cheaper than risking an abort because the page has become stale.
  void add(Reading.Page page, long askedMicros, long nowMicros) {
    answers.add(page);
    untilMicros = isKept ? Long.MAX_VALUE : nowMicros + (nowMicros - askedMicros);
  }

  /// Returns the unexpired prefetched page at which a read of `missing` starts, if any.
  Optional<Reading.Page> at(Reading.Range missing, long nowMicros) {
    if (nowMicros > untilMicros) {
      return Optional.empty();
    }
    Optional<TxnReadSet.ReadInterval> known =
        missing.reverse()
            ? answers.below(missing.keys().end())
            : answers.at(missing.keys().start());
    return known.map(found -> found.page(missing.keys()));
  }

  /// Discards the prefetched pages, and the ranges that are not requested yet.
  void discard() {
    ranges = List.of();
    untilMicros = Long.MIN_VALUE;
  }
}
