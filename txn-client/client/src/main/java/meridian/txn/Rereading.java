package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Timestamp;

/// Reads ranges again at the leaders, and stops after the first round trip that shows a difference.
final class Rereading {
  /// How many ranges the concurrent requests of one round trip read.
  static final int RANGES_PER_ROUND = 8 * Limits.PAGE_ROWS_MAX;

  private final Attempt attempt;
  private final Timestamp asOf;
  private final Predicate<Reading.Page> differs;
  private final TxnReadSet pages = new TxnReadSet();
  private boolean isSame = true;
  private final List<Attempt.Fetch> fetches = new ArrayList<>();
  private int unanswered;
  private boolean hasFailed;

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
    Runnable whenAnswered =
        () -> {
          if (--unanswered == 0) {
            read(left, Optional.empty(), whenDone, whenFailed);
          }
        };
    Consumer<RuntimeException> whenRefused =
        why -> {
          if (!hasFailed) {
            hasFailed = true;
            whenFailed.accept(why);
          }
        };
    // Further requests must follow the grant of a claim.
    int count = Math.min(left.size(), claim.isPresent() ? Limits.PAGE_ROWS_MAX : RANGES_PER_ROUND);
    unanswered = Math.ceilDiv(count, Limits.PAGE_ROWS_MAX);
    for (int first = 0; first < count; first += Limits.PAGE_ROWS_MAX) {
      List<Reading.Range> request =
          Loops.map(
              left.subList(first, Math.min(count, first + Limits.PAGE_ROWS_MAX)),
              range -> new Reading.Range(range, 0, false));
      fetches.add(attempt.fetchAside(request, asOf, this::take, whenAnswered, whenRefused));
      fetches.getLast().start(claim, Long.MAX_VALUE);
    }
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
