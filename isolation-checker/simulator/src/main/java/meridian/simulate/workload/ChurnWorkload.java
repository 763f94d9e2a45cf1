package meridian.simulate.workload;

import java.util.List;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.simulate.kernel.SeededRandom;

/// A workload that deletes and rewrites keys, so that transfers, repairs and splits encounter
/// collected deletions. A few keys get more versions than a transfer chunk holds; the others stay
/// deleted for seconds. It records nothing in the history:
/// [meridian.simulate.oracle.ReplicaStateOracle] checks every replica against the chosen logs.
public final class ChurnWorkload implements Workload {
  public static final String NAME = "churn";

  private static final int KEYS = 96;
  private static final int HOT_KEYS = 3;
  private static final int WRITES_MAX = 3;
  private static final int VALUE_BYTES = 400;

  /// The value size of hot keys, chosen so that a few versions exceed one repair message or
  /// transfer chunk.
  private static final int HOT_VALUE_BYTES = 1_500;

  private long written;

  @Override
  public String name() {
    return NAME;
  }

  /// Spreads the keys over all shards.
  private static Key key(long number) {
    return Key.utf8((char) ('a' + number * 7 % 26) + "~churn/" + number);
  }

  /// Every other key is a counter, whose versions each depend on the one before.
  private static boolean isCounter(long number) {
    return number % 2 == 1;
  }

  @Override
  public List<Script> setup() {
    return List.of(
        tx -> {
          IntStream.range(0, KEYS)
              .forEach(number -> tx.putUnrecorded(key(number), Value.number(0)));
          tx.commit();
        });
  }

  @Override
  public Script next(SeededRandom chance) {
    if (chance.percent(10)) {
      return scan(KeyRange.prefix(Key.utf8((char) ('a' + chance.between(0, 25)) + "~churn/")));
    }
    long seed = chance.nextLong();
    return tx -> {
      SeededRandom same = new SeededRandom(seed);
      for (long left = same.between(1, WRITES_MAX); left > 0; left--) {
        write(tx, same.between(0, (same.percent(30) ? HOT_KEYS : KEYS) - 1), same);
      }
      tx.commit();
    };
  }

  private void write(RecordingTransaction tx, long number, SeededRandom chance) {
    if (chance.percent(number < HOT_KEYS ? 10 : 45)) {
      tx.deleteUnrecorded(key(number));
    } else if (isCounter(number)) {
      tx.addUnrecorded(key(number), chance.between(1, 99));
    } else {
      String text = ++written + " ";
      int bytes = number < HOT_KEYS ? HOT_VALUE_BYTES : VALUE_BYTES;
      tx.putUnrecorded(key(number), Value.utf8(text.repeat(bytes / text.length())));
    }
  }

  private static Script scan(KeyRange range) {
    return new Script() {
      @Override
      public void run(RecordingTransaction tx) {
        tx.readUnrecorded(range, rows -> tx.commit());
      }

      @Override
      public boolean isReadOnly() {
        return true;
      }
    };
  }
}
