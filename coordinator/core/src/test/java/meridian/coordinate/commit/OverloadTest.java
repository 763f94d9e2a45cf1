package meridian.coordinate.commit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.CoordinatorFixture;
import meridian.model.Key;
import meridian.model.LeaseId;
import meridian.model.LeaseSpace;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.QueueingDelay;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.txn.SessionOutput;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Test;

/// Runs production sessions and the [LoadShedder] in virtual time, against a model of a cluster
/// that serves two commits per millisecond in arrival order (rules C20, C21).
class OverloadTest {
  private static final long MILLIS = 1_000;
  private static final Timestamp CLOCK = Timestamp.ofMillis(1_000_000);

  private record Queued(Client client, ClientMessage.Commit commit, long arrivedMicros) {}

  private final LoadShedder shedder = new LoadShedder();
  private final Deque<Queued> queue = new ArrayDeque<>();
  private final List<Client> clients = new ArrayList<>();
  private long nowMicros;
  private long latencyMicros = MILLIS;
  private boolean sheds = true;
  private long committed;
  private long unknown;

  private final class Client {
    final NodeId id = new NodeId(100_000 + clients.size());
    final Session session =
        new Session(SessionConfig.of(1), id.number(), new Random(clients.size()));

    Client(int threads, long timeoutMillis) {
      clients.add(this);
      session.tick(nowMicros);
      IntStream.range(0, threads).forEach(_ -> put(timeoutMillis));
    }

    void put(long timeoutMillis) {
      session.transact(
          TxnOptions.within(timeoutMillis * MILLIS),
          tx -> {
            tx.put(Key.utf8("k"), Value.EMPTY);
            tx.commit();
          },
          result -> {
            committed += result.end() instanceof TxnEnd.Committed ? 1 : 0;
            put(timeoutMillis);
          });
    }

    void step() {
      session.tick(nowMicros);
      for (SessionOutput output : session.takeOutputs()) {
        switch (output) {
          case SessionOutput.Open _ -> session.onUp(0);
          case SessionOutput.Send(_, ClientMessage.Commit commit) ->
              shedder
                  .admit(commit, commit.timeoutMicros(), id, now())
                  .filter(_ -> sheds)
                  .ifPresentOrElse(
                      refusal -> session.onReply(0, refusal),
                      () -> queue.add(new Queued(this, commit, nowMicros)));
          case SessionOutput.Send send ->
              session.onReply(
                  0,
                  new ClientMessage.Welcome(
                      send.request().id(), CLOCK, new RegionId("r"), 1, true));
        }
      }
    }
  }

  private Now now() {
    return new Now(nowMicros, nowMicros);
  }

  /// Runs for a time, and counts its results. A commit that outlasts its timeout counts as unknown.
  private void run(long millis) {
    committed = 0;
    unknown = 0;
    for (long end = nowMicros + millis * MILLIS; nowMicros < end; nowMicros += MILLIS) {
      clients.forEach(Client::step);
      for (int i = 0;
          i < 2 && !queue.isEmpty() && nowMicros - queue.peek().arrivedMicros() >= latencyMicros;
          i++) {
        Queued next = queue.remove();
        unknown += nowMicros - next.arrivedMicros() > next.commit().timeoutMicros() ? 1 : 0;
        var ended =
            new ClientMessage.Ended(
                next.commit().id(),
                next.commit().txn(),
                new Outcome.Committed(CLOCK),
                List.of(),
                CLOCK);
        shedder.sent(new Effects.Send(next.client().id, ended), now());
        next.client().session.onReply(0, ended);
      }
    }
  }

  private void assertFullGoodputWithoutUnknownOutcomes() {
    run(2_000);
    run(2_000);
    assertTrue(
        committed >= 0.9 * 4_000 && unknown <= 4,
        committed + " committed, " + unknown + " unknown");
  }

  @Test
  void oneClientHoldsItsExcessBack() {
    sheds = false;
    new Client(2_000, 250);
    assertFullGoodputWithoutUnknownOutcomes();
  }

  @Test
  void theWindowGrowsWithTheRoundTripTime() {
    latencyMicros = 400 * MILLIS;
    new Client(1_000, 10_000);
    assertFullGoodputWithoutUnknownOutcomes();
  }

  @Test
  void aCoordinatorRefusesTheExcessOfManyClients() {
    IntStream.range(0, 1_000).forEach(_ -> new Client(1, 250));
    assertFullGoodputWithoutUnknownOutcomes();
  }

  @Test
  void floodingClientsLeaveRoomForOthersAndForLeaseRenewals() {
    IntStream.range(0, 10).forEach(_ -> new Client(200, 10_000));
    run(3_000);
    assertTrue(queue.size() < 2 * LoadShedder.SHARED_MIN, "queued: " + queue.size());
    NodeId flooder = clients.getFirst().id;
    assertTrue(IntStream.range(1, 300).anyMatch(id -> !admits(-id, flooder, Key.utf8("k"))));
    assertTrue(admits(0, flooder, LeaseSpace.keepAlive(new LeaseId("", 1))));
    assertTrue(admits(0, NodeId.DIRECTORY_CLIENT, Key.utf8("k")));
    assertTrue(admits(0, new NodeId(999_999), Key.utf8("k")));
  }

  @Test
  void aCoordinatorMeasuresItsQueueByItsReplies() {
    var fixture = new CoordinatorFixture();
    Deque<TxnPart> undecided = new ArrayDeque<>();
    for (int round = 0; round < 40; round++) {
      // Commits arrive three times as fast as the shard votes.
      for (int i = 0; i < 15; i++) {
        fixture.sent.clear();
        fixture.commit(CoordinatorFixture.put("a"));
        fixture.take(ParticipantMessage.PrepareTxn.class).stream()
            .limit(1)
            .forEach(sent -> undecided.add(sent.part()));
      }
      fixture.pass(60 * MILLIS);
      for (int i = 0; i < 5; i++) {
        fixture.chosen(
            CoordinatorFixture.LOW,
            CoordinatorFixture.yes(
                undecided.remove(), 1 + 5L * round + i, fixture.clock().packed()));
      }
    }
    assertTrue(fixture.coordinator.shed() > 0);
  }

  @Test
  void rareNearbyCommitsDoNotMakeDistantOnesLookQueued() {
    var delay = new QueueingDelay();
    var random = new Random(1);
    for (long now = 0; now < 60_000 * MILLIS; now += MILLIS) {
      delay.add((random.nextInt(200) == 0 ? 2 : 200) * MILLIS, false, now);
      assertTrue(delay.micros() < 20 * MILLIS);
    }
  }

  private boolean admits(long id, NodeId client, Key key) {
    var commit =
        new ClientMessage.Commit(
            id,
            new TxnId(CLOCK, 1, 1, 0),
            List.of(),
            List.of(new Write.Put(key, Value.EMPTY)),
            Timestamp.ZERO,
            1_000 * MILLIS);
    return shedder.admit(commit, commit.timeoutMicros(), client, now()).isEmpty();
  }
}
