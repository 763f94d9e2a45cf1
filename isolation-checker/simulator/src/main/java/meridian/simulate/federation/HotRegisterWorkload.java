package meridian.simulate.federation;

import meridian.model.Key;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.workload.RecordingTransaction;
import meridian.simulate.workload.Workload;

/// A workload on one key, in which each transaction is a blind write or a single read. A single
/// read is not validated at commit, so a stale result reaches the history instead of causing an
/// abort.
final class HotRegisterWorkload implements Workload {
  private static final Key KEY = Key.utf8("e/hot");

  private long written;

  @Override
  public String name() {
    return "hot-register";
  }

  @Override
  public Script next(SeededRandom chance) {
    if (chance.percent(40)) {
      return tx -> {
        tx.write(KEY, "v" + ++written);
        tx.commit();
      };
    }
    return new Script() {
      @Override
      public void run(RecordingTransaction tx) {
        tx.read(KEY, _ -> tx.commit());
      }

      @Override
      public boolean isSingleRead() {
        return true;
      }
    };
  }
}
