package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.Timestamp;

/// Reads ranges again at the leaders, and stops at the first page that differs.

final class Rereading {
  private final Attempt attempt;
  private final Timestamp asOf;
  private final Predicate<Reading.Page> differs;
  private final TxnReadSet pages = new TxnReadSet();
  private boolean isSame = true;
  private final List<Attempt.Fetch> fetches = new ArrayList<>();

  /// @param asOf zero for the latest versions
  Rereading(Attempt attempt, Timestamp asOf, Predicate<Reading.Page> differs) {
    this.attempt = attempt;
    this.asOf = asOf;
    this.differs = differs;
  }

  /// Reports the new reads, or empty if any differs.
  ///
  /// @param claim the claim to send with the first request
  void read(
      List<KeyRange> ranges,
      Optional<Turns.Claim> claim,
      Consumer<Optional<TxnReadSet>> whenDone,
      Consumer<RuntimeException> whenFailed) {
    List<KeyRange> left = ranges.stream().flatMap(range -> pages.unread(range).stream()).toList();
    if (left.isEmpty() || !isSame) {
      whenDone.accept(isSame ? Optional.of(pages) : Optional.empty());
      return;
    }
    fetches.add(
        attempt.fetchAside(
            Loops.map(left, range -> new Reading.Range(range, 0, false)),
            asOf,
            this::take,
            () -> read(left, Optional.empty(), whenDone, whenFailed),
            whenFailed));
    fetches.getLast().start(claim, Long.MAX_VALUE);
  }

  /// Returns an upper bound of the timestamps of the versions and deletions that were read.
  Timestamp revealed() {
    return fetches.stream().map(Attempt.Fetch::revealed).reduce(Timestamp.ZERO, Timestamp::max);
  }

  private void take(Reading.Page page) {
    isSame &= !differs.test(page);
    pages.add(page);
  }
}
