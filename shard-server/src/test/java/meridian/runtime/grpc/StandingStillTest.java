package meridian.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import meridian.commit.ParticipantMessage.MapRequest;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.runtime.Cluster;
import meridian.runtime.Meter;
import meridian.state.StateMessage;
import meridian.storage.SnapshotRow;
import meridian.storage.Version;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Code;
import meridian.txn.ClientMessage.Hello;
import meridian.txn.ClientMessage.RangeResult;
import meridian.txn.ClientMessage.Read;
import meridian.txn.ClientMessage.ReadDone;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.Reading.Mode;
import meridian.txn.Reading.Page;
import meridian.txn.Reading.Row;
import meridian.wire.ClientFrame;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Tests clients and nodes that stop reading while messages for them accumulate.
@Isolated("counts objects on the heap")
class StandingStillTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId GOOD = new NodeId(1L << 40);
  private static final NodeId GREEDY = new NodeId(1L << 41);
  private static final int MEBIBYTE = 1024 * 1024;
  private static final Row ROW =
      new Row(Key.utf8("k"), Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]), Probe.CLOCK);

  /// Enough large replies to overflow the socket buffers of a client that does not read.
  private static final int ANSWERS = 24;

  private final Nodes nodes = new Nodes();
  private final Probe probeA = new Probe();
  private final Probe probeB = new Probe();

  @AfterEach
  void close() throws Exception {
    nodes.close();
  }

  @Test
  void aClientThatTakesNothingLosesItsStreamAndWhatWaitedForIt() throws Exception {
    var server =
        nodes.start(A, probeA, new ClientSessions.SlowClientLimits(1L << 40, 50, 1_000, 4));
    try (var relay = new Relay(server.port())) {
      var still = session(relay.port(), new NodeId(1L << 33));
      relay.freeze();
      for (int i = 0; i < ANSWERS; i++) {
        probeA.say(new NodeId(1L << 33), answer(i));
      }
      Nodes.await(() -> server.counters().get(Meter.CLIENTS_GIVEN_UP) == 1);
      Nodes.await(() -> queuedFrames() == 0);
      relay.goOn();
      still.reasonOfEnd();
    }
  }

  /// One reply takes longer than the limit for a stalled client.
  @Test
  @Tag("slow")
  void aClientOnASlowLinkKeepsItsStream() throws Exception {
    var server =
        nodes.start(A, probeA, new ClientSessions.SlowClientLimits(1L << 40, 100, 1_000, 15));
    try (var relay = new Relay(server.port())) {
      var slow = session(relay.port(), GOOD);
      relay.throttle(400);
      for (int i = 0; i < 8; i++) {
        probeA.say(GOOD, answer(i));
      }
      slow.nextFrame();
      slow.nextFrame();
      assertEquals(0, server.counters().get(Meter.CLIENTS_GIVEN_UP));
    }
  }

  @Test
  void whoeverStandsStillGivesWayToWhoeverDoesNot() throws Exception {
    long bytesMax = 8L * MEBIBYTE;
    var server =
        nodes.start(A, probeA, new ClientSessions.SlowClientLimits(bytesMax, 50, 2, 100_000));
    try (var relay = new Relay(server.port())) {
      List<NodeId> still = new ArrayList<>();
      for (int i = 1; i <= 5; i++) {
        still.add(new NodeId(((long) i) << 33));
        session(relay.port(), still.getLast());
      }
      var good = session(server.port(), GOOD);
      relay.freeze();
      sayUntil(still, () -> server.counters().get(Meter.DROPPED_QUEUE_FULL) > 4L * still.size());
      // The kernel may accept a little more data, so keep sending until a client is dropped.
      List<NodeId> all = new ArrayList<>(still);
      all.add(GOOD);
      sayUntil(all, () -> good.hasFrames() && server.counters().get(Meter.CLIENTS_GIVEN_UP) > 0);
      relay.goOn();
    }
  }

  @Test
  void whoeverSendsAndTakesNothingLeavesRoomToOthers() throws Exception {
    var server =
        nodes.start(
            A, probeA, new ClientSessions.SlowClientLimits(8L * MEBIBYTE, 50, 1_000, 1_000));
    var greedy = RawStream.session(nodes.vertx, server.port(), GREEDY);
    greedy.stopReading();
    greedy.send(new Hello(1));
    probeA.hears(GREEDY, new Hello(1));
    for (int i = 1; i <= ANSWERS; i++) {
      probeA.say(GREEDY, answer(i));
    }
    Nodes.await(probeA::hasSaidAll);

    var good = session(server.port(), GOOD);
    probeA.say(GOOD, answer(1));
    assertEquals(List.of(answer(1)), ClientFrame.decode(good.nextFrame()).messages());

    // The server refused the excess reads immediately, so that the client can retry them.
    greedy.goOnReading();
    List<ClientMessage> answers = new ArrayList<>();
    while (answers.size() < ANSWERS) {
      answers.addAll(ClientFrame.decode(greedy.nextFrame()).messages());
    }
    assertEquals(answer(1), answers.getFirst());
    assertTrue(
        answers.getLast() instanceof Refused refused
            && refused.id() == ANSWERS
            && refused.code() == Code.RESOURCE_EXHAUSTED,
        () -> "was answered " + answers.getLast());
  }

  /// On a slow link, each duplicate reply would take as long as the first, and delay later
  /// messages.
  @Test
  void whatIsAskedForAgainWhileItsLongAnswerIsOnItsWayIsAnsweredOnce() throws Exception {
    var server = nodes.start(A, probeA);
    var slow = RawStream.session(nodes.vertx, server.port(), GREEDY);
    slow.stopReading();
    var read = new Read(ANSWERS, List.of(), Mode.NEAREST, 1_000_000);
    slow.send(read);
    probeA.hears(GREEDY, read);
    for (int i = 1; i <= ANSWERS; i++) {
      probeA.say(GREEDY, answer(i));
    }
    Nodes.await(probeA::hasSaidAll);
    slow.send(read, new Hello(2));
    probeA.hears(GREEDY, new Hello(2));

    slow.goOnReading();
    for (int i = 1; i <= ANSWERS; i++) {
      slow.nextFrame();
    }
    slow.send(read);
    probeA.hears(GREEDY, read);
  }

  /// Sends large replies to the clients until a condition holds, each round after the previous one
  /// has left the node.
  private void sayUntil(List<NodeId> clients, BooleanSupplier happened) {
    Nodes.await(
        () -> {
          if (probeA.hasSaidAll()) {
            clients.forEach(client -> probeA.say(client, answer(1)));
          }
          return happened.getAsBoolean();
        });
  }

  @Test
  void aNodeSeesTheProgressOfALargeMessageOnASlowLink() throws Exception {
    var a = nodes.start(A, probeA);
    var b = nodes.start(B, probeB);
    try (var relay = new Relay(b.port())) {
      var there = new Cluster.Member(B, new RegionId("x"), Nodes.HOST, relay.port());
      a.join(new Cluster(List.of(there))).await(10, TimeUnit.SECONDS);
      Nodes.await(() -> a.peers().get(B).connected());
      probeA.say(B, new MapRequest(new ShardId(3), 7));
      probeB.hear();
      assertTrue(probeB.progress.isEmpty());

      relay.throttle(500);
      Message large = row(8);
      probeA.say(B, large);
      Nodes.await(() -> probeB.progress.size() > 1);
      assertEquals(A, probeB.progress.element());
      assertTrue(probeB.heardNothing());
      relay.throttle(Integer.MAX_VALUE);
      probeB.hears(A, large);
    }
  }

  @Test
  void aFrozenNodeCostsABoundedAmountAndIsHeardAgainWhenItGoesOn() throws Exception {
    var a = nodes.start(A, probeA);
    var b = nodes.start(B, probeB);
    try (var relay = new Relay(b.port())) {
      var there = new Cluster.Member(B, new RegionId("x"), Nodes.HOST, relay.port());
      a.join(new Cluster(List.of(there))).await(10, TimeUnit.SECONDS);
      Nodes.await(() -> a.peers().get(B).connected());
      relay.freeze();
      int said = 8;
      for (int i = 0; i < said; i++) {
        probeA.say(B, row(30));
      }
      Nodes.await(() -> a.counters().get(Meter.DROPPED_QUEUE_FULL) >= said - 2);
      relay.goOn();
      assertFalse(probeB.hear().message() instanceof MapRequest);
      Nodes.await(
          () -> {
            probeA.say(B, new MapRequest(new ShardId(3), 7));
            return !probeB.heardNothing();
          });
      assertTrue(a.peers().get(B).connected());
    }
  }

  private RawStream session(int port, NodeId client) throws Exception {
    var stream = RawStream.session(nodes.vertx, port, client);
    stream.send(new Hello(1));
    probeA.hears(client, new Hello(1));
    return stream;
  }

  private static ClientMessage answer(long id) {
    var page = new Page(new ShardId(1), 1, 1, KeyRange.ALL, List.of(ROW), Optional.empty());
    var result = new RangeResult(List.of(page), Optional.empty());
    return new ReadDone(id, List.of(result), true, Probe.CLOCK, Probe.CLOCK, Probe.CLOCK);
  }

  private static Message row(int mebibytes) {
    var value = Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]);
    var version = new Version(Probe.CLOCK, 1, Optional.of(value));
    var versions = Collections.nCopies(mebibytes, version);
    return new StateMessage.SnapshotChunk(
        new ShardId(1),
        Ballot.ZERO,
        1,
        new StateMessage.Cursor.Keys(Key.EMPTY),
        1,
        List.of(new SnapshotRow(Key.utf8("k"), versions)),
        List.of(),
        Optional.empty(),
        Probe.CLOCK);
  }

  /// Returns the number of HTTP/2 frames queued for receivers that do not read.
  private static long queuedFrames() {
    return Nodes.liveObjects(
        "io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder$FlowControlledData");
  }
}
