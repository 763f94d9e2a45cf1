package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.participant.group.Settings;
import meridian.shard.Tuning;
import meridian.txn.CallbackResult;
import meridian.txn.Moment;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that an open snapshot retains old versions, in a cluster that otherwise collects them
/// after a second.
class KeptSnapshotTest {
  private final ThreeRegions cluster =
      new ThreeRegions(
          1,
          Tuning.DEFAULT.with(Settings.DEFAULT.withClosedTimestamps(300, 300_000, 1_000)),
          ClockBound.NONE);

  private void write(String value) {
    cluster.transact(
        0,
        TxnOptions.within(5 * SECONDS),
        attempt -> {
          attempt.put(A, Value.utf8(value));
          attempt.commit();
        },
        written -> assertInstanceOf(TxnEnd.Committed.class, written.end()));
    cluster.run(10 * SECONDS);
  }

  /// Returns the value at a timestamp, or the error message.
  private String read(Timestamp at) {
    List<String> found = new ArrayList<>();
    cluster.transact(
        0,
        TxnOptions.within(5 * SECONDS).readingAsOf(new Moment.Exactly(at)),
        attempt ->
            attempt.get(
                A,
                answer -> {
                  found.add(
                      switch (answer) {
                        case CallbackResult.Ok<Optional<meridian.txn.Entry>>(var entry) ->
                            entry.orElseThrow().value().toUtf8();
                        case CallbackResult.Failed<Optional<meridian.txn.Entry>>(var why) ->
                            String.valueOf(why.getMessage());
                      });
                  attempt.rollback();
                }),
        ended -> {});
    cluster.run(5 * SECONDS);
    return found.getFirst();
  }

  @Test
  @Tag("slow")
  void whatSomebodyReadsIsThereUntilHeLetsGoOfItHoweverOftenItIsOverwritten() {
    write("first");
    Timestamp then = cluster.session(0).seen();
    cluster.session(0).keep(then);
    for (int i = 0; i < 20; i++) {
      write("later " + i);
    }
    assertEquals("first", read(then));
    cluster.session(0).letGo(then);
    for (int i = 0; i < 12; i++) {
      write("last " + i);
    }
    String told = read(then);
    assertTrue(told.contains("is gone"), told);
  }
}
