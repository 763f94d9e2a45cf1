package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Reads [LockMarks] in two ways. The latest versions give the log position that the commit
/// validates. A snapshot gives a timestamp that every later deletion exceeds, which still holds
/// after the marks have moved to another shard (rule L17).
///
/// Both requests go out at once. Only a deletion that is newer than the snapshot costs a further
/// round trip, for a snapshot that includes it.
final class MarkReading {
  private final Attempt attempt;
  private final List<KeyRange> keys;
  private final BiConsumer<TxnReadSet, Timestamp> whenDone;
  private final Consumer<RuntimeException> whenFailed;
  private final Rereading latest;
  private Optional<TxnReadSet> found = Optional.empty();
  private Optional<Timestamp> settled = Optional.empty();
  private boolean hasFailed;

  private MarkReading(
      Attempt attempt,
      List<KeyRange> keys,
      BiConsumer<TxnReadSet, Timestamp> whenDone,
      Consumer<RuntimeException> whenFailed) {
    this.attempt = attempt;
    this.keys = keys;
    this.whenDone = whenDone;
    this.whenFailed = whenFailed;
    this.latest = new Rereading(attempt, Timestamp.ZERO, page -> false);
  }

  /// @param whenDone receives the reads of the latest versions, and the snapshot's timestamp
  static void start(
      Attempt attempt,
      List<KeyRange> keys,
      BiConsumer<TxnReadSet, Timestamp> whenDone,
      Consumer<RuntimeException> whenFailed) {
    var reading = new MarkReading(attempt, keys, whenDone, whenFailed);
    reading.readLatest();
    reading.readSnapshot(attempt.run().settled());
  }

  private void readLatest() {
    latest.read(
        keys,
        Optional.empty(),
        pages -> {
          found = pages;
          proceed();
        },
        this::fail);
  }

  private void readSnapshot(Timestamp asOf) {
    new Rereading(attempt, asOf, page -> false)
        .read(
            keys,
            Optional.empty(),
            pages -> {
              settled = Optional.of(asOf);
              proceed();
            },
            this::fail);
  }

  private void proceed() {
    if (found.isEmpty() || settled.isEmpty()) {
      return;
    }
    if (latest.revealed().isAfter(settled.get())) {
      readSnapshot(latest.revealed());
    } else {
      whenDone.accept(found.get(), settled.get());
    }
  }

  private void fail(RuntimeException why) {
    if (!hasFailed) {
      hasFailed = true;
      whenFailed.accept(why);
    }
  }
}
