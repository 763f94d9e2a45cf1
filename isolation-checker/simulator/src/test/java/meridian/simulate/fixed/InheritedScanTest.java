package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.SERVERS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.paxos.FastPathSettings;
import meridian.paxos.PaxosMessage;
import meridian.shard.Tuning;
import meridian.txn.Attempt;
import meridian.txn.Moment;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Test;

/// A transaction scans an outdated snapshot at a target, whose leader then dies (rules B2, H2, S1).
class InheritedScanTest {
  private static final TxnOptions ONCE = TxnOptions.within(20 * SECONDS).atMost(1);
  private static final KeyRange KEYS = KeyRange.of(A, Key.utf8("m"));
  private static final ShardId TARGET = new ShardId(3);
  private static final NodeId ELECTOR = SERVERS.get(0);
  private static final NodeId LEADER = SERVERS.get(1);

  private final ThreeRegions cluster =
      new ThreeRegions(
          1,
          Tuning.builder().fastPath(FastPathSettings.NEAREST).flushMicros(86_400 * SECONDS).build(),
          ClockBound.NONE);
  private final FourServers servers = new FourServers(cluster);

  private void write(Key key, long value) {
    cluster.transact(
        0,
        ONCE,
        attempt -> {
          attempt.put(key, Value.number(value));
          attempt.commit();
        },
        written -> assertInstanceOf(TxnEnd.Committed.class, written.end()));
    cluster.run(SECONDS);
  }

  private void drop(BiPredicate<NodeId, Message> isLost) {
    cluster
        .world
        .network()
        .tamper((from, _, message) -> isLost.test(from, message) ? List.of() : List.of(0L));
  }

  /// The restarted elector holds a tentative vote, and has not applied the copies again.
  @Test
  void aCandidateFindsTheConflictAmongUnappliedCopies() {
    write(A, 1);
    var before = new Moment.Exactly(cluster.session(0).seen());
    write(A, 2);
    // The source copies the keys once its offers of a parcel have failed.
    drop((_, message) -> message instanceof ParticipantMessage.ParcelStored);
    servers.cede(1, 3, KEYS, List.of(LEADER, SERVERS.getLast(), ELECTOR), () -> {});
    servers.tellCoordinator();
    // The coordinator learns the target's electorate.
    write(Key.utf8("c"), 1);

    List<Attempt> scanned = new ArrayList<>();
    List<TxnEnd> ends = new ArrayList<>();
    cluster.transact(
        0,
        ONCE.readingAsOf(before),
        attempt ->
            attempt.rows(
                attempt.scan(KeyRange.of(A, Key.utf8("b")), 0, false),
                rows -> scanned.add(attempt)),
        result -> ends.add(result.end()));
    servers.await("the scan", () -> !scanned.isEmpty());
    Attempt attempt = scanned.getFirst();
    assertEquals(Value.number(1), attempt.buffer().get(A).orElseThrow().value());
    attempt.put(A, Value.number(11));
    attempt.put(Z, Value.number(1));
    // Only the elector can become a candidate.
    drop((from, message) -> message instanceof PaxosMessage.PreVote && !from.equals(ELECTOR));
    cluster.world.machine(LEADER).crash();
    attempt.commit();
    cluster.run(SECONDS / 10);
    servers.restart(ELECTOR);
    servers.await("the commit", () -> !ends.isEmpty());
    assertEquals(ELECTOR, servers.ballot(TARGET).leader());
    assertInstanceOf(TxnEnd.Aborted.class, ends.getFirst());
  }
}
