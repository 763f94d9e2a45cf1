package meridian.simulate.workload;

import java.util.List;
import meridian.model.Key;
import meridian.simulate.kernel.SeededRandom;

/// Blind writes and strict reads of one key, one per transaction. In a leaderless shard neither
/// needs the leader, so replicas often know several commits of the key that their logs lack (rule
/// O20).
public final class SingleKeyWorkload implements Workload {
  public static final String NAME = "single-key";

  /// Concurrent writes need the leader, so writes are rare.
  private static final int WRITE_PERCENT = 20;

  private static final Key KEY = Key.utf8("k/register");

  private static final Script READ =
      new Script() {
        @Override
        public void run(RecordingTransaction tx) {
          tx.read(KEY, _ -> tx.commit());
        }

        @Override
        public boolean isSingleRead() {
          return true;
        }
      };

  private long written;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Script next(SeededRandom chance) {
    return chance.percent(WRITE_PERCENT) ? this::write : READ;
  }

  private void write(RecordingTransaction tx) {
    tx.write(KEY, "v" + ++written);
    tx.commit();
  }

  @Override
  public List<Script> finish() {
    return List.of(READ);
  }
}
