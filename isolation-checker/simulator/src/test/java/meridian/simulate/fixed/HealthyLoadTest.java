package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.CLIENTS;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.commit.LoadShedder;
import meridian.model.Key;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.ClockBound;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.shard.Tuning;
import meridian.txn.ClientMessage;
import meridian.txn.TxnBody;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Overload control does not refuse load that the cluster can serve (rules C20, C21).
@Tag("slow")
class HealthyLoadTest {
  private static final long MILLIS = 1_000;
  private static final Timestamp CLOCK = Timestamp.ofMillis(1_000_000);

  private record Reply(long dueMicros, ClientMessage.Ended ended) {}

  @Test
  void commitsToAnUnreachableShardLeaveRoomForOthers() {
    var cluster = new ThreeRegions(1, Tuning.DEFAULT, ClockBound.NONE);
    assertTrue(new SteppedTxn(cluster, 0).commits(A));
    cluster
        .world
        .network()
        .tamper(
            (_, _, message) ->
                message instanceof ParticipantMessage.PrepareTxn prepare
                        && prepare.part().shard().equals(new ShardId(2))
                    ? List.of()
                    : List.of(0L));
    for (int i = 0; i < 600; i++) {
      cluster.transact(0, TxnOptions.within(20 * SECONDS), put(Key.utf8("z" + i)), _ -> {});
    }
    List<TxnResult> results = new ArrayList<>();
    cluster.transact(0, TxnOptions.within(5 * SECONDS), put(A), results::add);
    cluster.run(6 * SECONDS);
    assertInstanceOf(TxnEnd.Committed.class, results.getFirst().end());
  }

  private static TxnBody put(Key key) {
    return tx -> {
      tx.put(key, Value.EMPTY);
      tx.commit();
    };
  }

  /// Three commits arrive per millisecond, and none ever queues.
  @Test
  void aCoordinatorAdaptsToALeaderThatHasMovedAway() {
    var shedder = new LoadShedder();
    Deque<Reply> replies = new ArrayDeque<>();
    long refusedLate = 0;
    for (long micros = 0; micros < 30 * SECONDS; micros += MILLIS) {
      var now = new Now(micros, micros);
      shedder.tick(now);
      while (!replies.isEmpty() && replies.getFirst().dueMicros() <= micros) {
        shedder.sent(new Effects.Send(CLIENTS.getFirst(), replies.removeFirst().ended()), now);
      }
      long latencyMicros = micros < SECONDS ? 2 * MILLIS : 200 * MILLIS;
      for (int i = 0; i < 3; i++) {
        ClientMessage.Commit commit = commit(micros + i);
        if (shedder.admit(commit, commit.timeoutMicros(), CLIENTS.getFirst(), now).isEmpty()) {
          var ended =
              new ClientMessage.Ended(
                  commit.id(), commit.txn(), new Outcome.Committed(CLOCK), List.of(), CLOCK);
          replies.add(new Reply(micros + latencyMicros, ended));
        } else if (micros >= 20 * SECONDS) {
          refusedLate++;
        }
      }
    }
    assertEquals(0, refusedLate);
  }

  private static ClientMessage.Commit commit(long id) {
    return new ClientMessage.Commit(
        id,
        new TxnId(CLOCK, 1, id, 0),
        List.of(),
        List.of(new Write.Put(A, Value.EMPTY)),
        Timestamp.ZERO,
        10 * SECONDS);
  }
}
