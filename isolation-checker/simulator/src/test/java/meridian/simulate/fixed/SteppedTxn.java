package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.util.List;
import meridian.model.Key;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.StatementReads;
import meridian.txn.Turns;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;

/// A transaction of one attempt, which a test drives step by step.
final class SteppedTxn {
  private final ThreeRegions cluster;
  Attempt attempt;
  String state = "begun";
  TxnEnd end;

  SteppedTxn(ThreeRegions cluster, int place) {
    this.cluster = cluster;
    cluster.transact(
        place,
        TxnOptions.within(60 * SECONDS).atMost(1),
        begun -> attempt = begun,
        result -> end = result.end());
    cluster.run(20_000);
  }

  SteppedTxn read(Key key) {
    attempt.get(key, _ -> {});
    cluster.run(SECONDS);
    return this;
  }

  SteppedTxn lock(Key... keys) {
    state = "waiting";
    attempt.getAllForUpdate(
        List.of(keys),
        answer ->
            state =
                answer instanceof CallbackResult.Failed<?>(var why) ? why.getMessage() : "locked");
    cluster.run(SECONDS);
    return this;
  }

  SteppedTxn lockImplicitly(Key key) {
    state = "waiting";
    StatementReads statement = attempt.beginStatement();
    statement.lock(
        List.of(key),
        Turns.Terms.IMPLICIT,
        0,
        _ -> state = statement.holds(key) ? "locked" : "unlocked");
    cluster.run(SECONDS);
    return this;
  }

  /// Increments a key, and returns whether the transaction has committed.
  boolean commits(Key key) {
    attempt.add(key, 1, _ -> attempt.commit());
    for (int step = 0; end == null && step < 20; step++) {
      cluster.run(SECONDS);
    }
    assertNotNull(end);
    cluster.run(SECONDS);
    return end instanceof TxnEnd.Committed;
  }
}
