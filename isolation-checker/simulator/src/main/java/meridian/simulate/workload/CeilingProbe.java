package meridian.simulate.workload;

import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.simulate.kernel.EventCounters;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.IsolationOracle;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Session;

/// Occasionally demands a proven ceiling, as a paged scan or a backup does, and checks that it
/// covers every commit of its range that was acknowledged before the request (rule S24).
public final class CeilingProbe implements ClientTask {
  /// The counter of the answers that had an earlier commit to cover.
  public static final String CHECKED = "demanded ceilings checked";

  private static final long PAUSE_MICROS_MAX = 4_000_000;
  private static final long TIMEOUT_MICROS = 6_000_000;

  private final Session session;
  private final IsolationOracle commits;
  private final EventCounters tally;
  private final SeededRandom chance;
  private boolean isPending;
  private long nextMicros;

  CeilingProbe(Session session, IsolationOracle commits, EventCounters tally, SeededRandom chance) {
    this.session = session;
    this.commits = commits;
    this.tally = tally;
    this.chance = chance;
  }

  @Override
  public void step(boolean isWorking, long nowMicros) {
    if (isWorking && !isPending && nowMicros >= nextMicros) {
      nextMicros = nowMicros + chance.between(0, PAUSE_MICROS_MAX);
      demand(chance.flip() ? KeyRange.ALL : drawRange());
    }
  }

  private KeyRange drawRange() {
    long first = chance.between('a', 'z');
    long end = chance.between(first + 1, 'z' + 1);
    return KeyRange.of(
        Key.utf8(Character.toString((int) first)), Key.utf8(Character.toString((int) end)));
  }

  private void demand(KeyRange keys) {
    Timestamp acknowledged = commits.newestCommit(keys);
    isPending = true;
    // The client's own context would supply the timestamps of its commits.
    session.afterAllCommits(
        new CausalContext(),
        keys,
        TIMEOUT_MICROS,
        answer -> {
          isPending = false;
          switch (answer) {
            case CallbackResult.Ok<Timestamp>(var ceiling) -> check(keys, ceiling, acknowledged);
            case CallbackResult.Failed<Timestamp> _ -> tally.count("demanded ceilings failed");
          }
        });
  }

  private void check(KeyRange keys, Timestamp ceiling, Timestamp acknowledged) {
    Invariant.check(
        !ceiling.isBefore(acknowledged),
        "the ceiling of %s is %s, but a commit at %s was acknowledged before the request",
        keys,
        ceiling,
        acknowledged);
    if (acknowledged.isAfter(Timestamp.ZERO)) {
      tally.count(CHECKED);
    }
  }

  @Override
  public boolean isIdle() {
    return !isPending;
  }
}
