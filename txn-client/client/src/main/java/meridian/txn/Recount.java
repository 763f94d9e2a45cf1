package meridian.txn;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Counts an attempt's [TalliedRead]s again at a later timestamp, to find out whether its snapshot
/// may advance (rule S22).
final class Recount {
  /// How many intervals are counted at a time.
  private static final int CONCURRENT_MAX = 16;

  private final Attempt attempt;
  private final Timestamp asOf;
  private final List<TalliedRead> reads;
  private final Consumer<OptionalInt> whenDone;
  private final Consumer<RuntimeException> whenFailed;

  private int started;
  private int running;
  private int firstChanged = Integer.MAX_VALUE;
  private boolean hasFailed;

  /// @param whenDone gets the index of the first read that differs, if one does
  Recount(
      Attempt attempt,
      Timestamp asOf,
      Consumer<OptionalInt> whenDone,
      Consumer<RuntimeException> whenFailed) {
    this.attempt = attempt;
    this.asOf = asOf;
    this.reads = List.copyOf(attempt.buffer().tallied());
    this.whenDone = whenDone;
    this.whenFailed = whenFailed;
  }

  void proceed() {
    while (running < CONCURRENT_MAX && started < Math.min(reads.size(), firstChanged)) {
      running++;
      started++;
      count(started - 1, reads.get(started - 1).range(), Tally.NONE);
    }
    if (running == 0) {
      whenDone.accept(
          firstChanged < reads.size() ? OptionalInt.of(firstChanged) : OptionalInt.empty());
    }
  }

  private void count(int index, KeyRange keys, Tally before) {
    var request = new Reading.Range(keys, 0, false, Projection.Plain.COUNT);
    List<Reading.Page> pages = new ArrayList<>();
    Runnable whenAnswered =
        () -> {
          Tally sum = pages.stream().map(Tally::of).reduce(before, Tally::plus);
          onCounted(index, request.after(pages.getLast().covered()), sum);
        };
    attempt
        .fetchAside(List.of(request), asOf, pages::add, whenAnswered, this::fail)
        .start(Optional.empty(), Long.MAX_VALUE);
  }

  private void onCounted(int index, KeyRange rest, Tally sum) {
    if (hasFailed) {
      return;
    }
    Tally expected = reads.get(index).tally();
    if (!rest.isEmpty() && sum.rows() <= expected.rows()) {
      count(index, rest, sum);
      return;
    }
    if (!sum.equals(expected)) {
      firstChanged = Math.min(firstChanged, index);
    }
    running--;
    proceed();
  }

  private void fail(RuntimeException why) {
    if (!hasFailed) {
      hasFailed = true;
      whenFailed.accept(why);
    }
  }
}
