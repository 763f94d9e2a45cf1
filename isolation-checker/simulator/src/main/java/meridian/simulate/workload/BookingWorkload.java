package meridian.simulate.workload;

import java.util.List;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.simulate.kernel.SeededRandom;

/// A workload of bookings and a queue, over ranges that span shards. All operations are recorded,
/// and checked only by the isolation checker. Keys are few, so each is deleted and reinserted many
/// times.
public final class BookingWorkload implements Workload {
  public static final String NAME = "bookings";

  private static final char FIRST_SLOT = 'h';
  private static final char FIRST_JOB = 'r';
  private static final int JOB_LETTERS = 8;
  private static final int SPAN_MAX = 6;
  private static final KeyRange QUEUE = letters(FIRST_JOB, FIRST_JOB + JOB_LETTERS);

  private long written;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Script next(SeededRandom chance) {
    long from = chance.between(FIRST_SLOT, FIRST_JOB - SPAN_MAX);
    long to = from + chance.between(2, SPAN_MAX);
    KeyRange period = letters(from, to);
    boolean reverse = chance.flip();
    return switch ((int) chance.between(0, 11)) {
      case 0, 1, 2, 3 -> book(period, key(chance.between(from, to - 1), chance), reverse);
      case 4 -> take(period, 0, reverse);
      case 5 -> clear(chance.percent(25) ? QUEUE : period);
      case 6, 7 -> enqueue(key(FIRST_JOB + written % JOB_LETTERS, chance));
      case 8 -> take(QUEUE, (int) chance.between(1, 2), reverse);
      default -> audit(letters(from, 'z'), (int) chance.between(0, 4), reverse);
    };
  }

  private static KeyRange letters(long from, long to) {
    return KeyRange.of(
        Key.utf8(Character.toString((char) from)), Key.utf8(Character.toString((char) to)));
  }

  /// Returns a one-letter key or its immediate successor. Both test boundaries: a shard can start
  /// at a one-letter key, and a scan that has returned that key starts its next page at the
  /// successor.
  private static Key key(long letter, SeededRandom chance) {
    Key key = Key.utf8(Character.toString((char) letter));
    return chance.flip() ? key : key.next();
  }

  private Script book(KeyRange period, Key slot, boolean reverse) {
    return tx ->
        tx.scan(
            period,
            0,
            reverse,
            bookings -> {
              if (bookings.isEmpty()) {
                tx.write(slot, "booking " + ++written);
              }
              tx.commit();
            });
  }

  private Script enqueue(Key job) {
    return tx -> {
      tx.write(job, "job " + ++written);
      tx.commit();
    };
  }

  /// Deletes the rows that a scan finds, and scans again to test that a transaction sees its own
  /// deletions.
  private static Script take(KeyRange range, int limit, boolean reverse) {
    return tx ->
        tx.scan(
            range,
            limit,
            reverse,
            rows -> {
              rows.forEach(row -> tx.delete(row.key()));
              tx.scan(range, 1, reverse, _ -> tx.commit());
            });
  }

  private static Script clear(KeyRange range) {
    return tx -> {
      tx.deleteRange(range);
      tx.commit();
    };
  }

  private static Script audit(KeyRange range, int limit, boolean reverse) {
    return new Script() {
      @Override
      public void run(RecordingTransaction tx) {
        tx.scan(range, limit, reverse, _ -> tx.commit());
      }

      @Override
      public boolean isSingleRead() {
        return true;
      }
    };
  }

  @Override
  public List<Script> finish() {
    return List.of(audit(letters(FIRST_SLOT, 'z'), 0, false));
  }
}
