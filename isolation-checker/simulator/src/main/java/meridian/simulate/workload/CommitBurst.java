package meridian.simulate.workload;

import meridian.model.Key;
import meridian.model.Value;
import meridian.simulate.kernel.SeededRandom;
import meridian.txn.Session;
import meridian.txn.TxnOptions;

/// Occasionally commits several transactions at once, on disjoint keys of two shards, so that their
/// decisions share a log entry (rule G7). The oracles check the outcomes and the versions.
final class CommitBurst implements ClientTask {
  private static final int TRANSACTIONS = 10;
  private static final long PAUSE_MICROS_MAX = 8_000_000;
  private static final long TIMEOUT_MICROS = 4_000_000;

  private final Session session;
  private final SeededRandom chance;
  private int pending;
  private long nextMicros;

  CommitBurst(Session session, SeededRandom chance) {
    this.session = session;
    this.chance = chance;
  }

  @Override
  public void step(boolean isWorking, long nowMicros) {
    if (isWorking && pending == 0 && nowMicros >= nextMicros) {
      nextMicros = nowMicros + chance.between(0, PAUSE_MICROS_MAX);
      pending = TRANSACTIONS;
      for (int i = 0; i < TRANSACTIONS; i++) {
        commit(i, Value.number(nowMicros));
      }
    }
  }

  private void commit(int number, Value value) {
    session.transact(
        TxnOptions.within(TIMEOUT_MICROS),
        attempt -> {
          attempt.put(Key.utf8("b/burst/" + number), value);
          attempt.put(Key.utf8("z/burst/" + number), value);
          attempt.commit();
        },
        _ -> pending--);
  }

  @Override
  public boolean isIdle() {
    return pending == 0;
  }
}
