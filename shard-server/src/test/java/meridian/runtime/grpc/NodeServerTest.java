package meridian.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import meridian.commit.ParticipantMessage.MapRequest;
import meridian.entry.Ballot;
import meridian.identity.Gatekeeper;
import meridian.identity.GatekeeperState;
import meridian.identity.Greeting;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.runtime.Cluster;
import meridian.runtime.Meter;
import meridian.runtime.NodeCertificateBinding;
import meridian.runtime.NodeDriver;
import meridian.state.StateMessage;
import meridian.storage.Feature;
import meridian.storage.SnapshotRow;
import meridian.storage.StoreUnusable;
import meridian.storage.Version;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests connections and messages between nodes on loopback.
class NodeServerTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId COORDINATOR = new NodeId(0xabcdef0123456789L);

  private final Nodes nodes = new Nodes();
  private final Probe probeA = new Probe();
  private final Probe probeB = new Probe();

  @AfterEach
  void close() throws Exception {
    nodes.close();
  }

  @Test
  void messagesArriveInOrderWithTheSendersClocks() throws Exception {
    long beganMillis = System.currentTimeMillis();
    nodes.connect(nodes.start(A, probeA), nodes.start(B, probeB));
    for (int i = 0; i < 1_000; i++) {
      probeA.say(B, message(i));
      probeB.say(A, message(-i));
    }
    for (int i = 0; i < 1_000; i++) {
      probeB.hears(A, message(i));
      var heard = probeA.hear();
      assertEquals(message(-i), heard.message());
      assertEquals(Probe.CLOCK, heard.sent().clock());
      long wallMillis = heard.sent().time().millis();
      assertTrue(wallMillis >= beganMillis && wallMillis <= System.currentTimeMillis());
    }
  }

  @Test
  void aMessageBringsItsSendersRuleForClocks() throws Exception {
    nodes.connect(nodes.start(A, probeA), nodes.start(B, probeB));
    probeA.rule = new ClockRule(3, new ClockBound(10, 40), true);
    probeA.say(B, message(1));
    assertEquals(probeA.rule, probeB.hear().sent().rule());
  }

  /// If it stayed connected, the old coordinator would keep serving clients without commit wait or
  /// without authentication.
  @Test
  void aCoordinatorOfAnEarlierReleaseLosesItsStreamWhenTheClusterBeginsWhatItLacks()
      throws Exception {
    NodeServer server = nodes.start(A, Nodes.CLUSTER, false);
    RawStream old = RawStream.open(nodes.vertx, server.port(), RawStream.PEER);
    var lacksClockRules =
        new Greeting(
            new TreeSet<>(server.features().greeting().inUse()),
            new TreeSet<>(),
            false,
            server.features().greeting().identity());
    old.send(
        PeerFrame.ofHello(
            new PeerFrame.Hello(
                PeerFrame.PROTOCOL,
                COORDINATOR,
                Nodes.CLUSTER,
                Nodes.region(A),
                lacksClockRules,
                "",
                0,
                NodeId.NONE,
                NodeId.NONE)));
    Nodes.await(() -> server.peers().containsKey(COORDINATOR));
    server.forceEnable(Feature.CLOCK_RULES).await(10, TimeUnit.SECONDS);
    assertFalse(server.peers().containsKey(COORDINATOR));
  }

  @Test
  void aReleaseProbeHearsOnlyServersOfItsCluster() throws Exception {
    NodeServer server = nodes.start(A, probeA);
    for (long cluster : List.of(Nodes.CLUSTER, Nodes.CLUSTER + 1)) {
      var probe =
          new ReleaseProbe(
              nodes.vertx,
              B,
              Nodes.region(B),
              cluster,
              Optional.empty(),
              NodeCertificateBinding.UNCHECKED);
      assertEquals(
          Optional.of(server.features().greeting()).filter(_ -> cluster == Nodes.CLUSTER),
          probe.ask(new HostPort("127.0.0.1", server.port())).await(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void aFeatureThatIsAskedForRightAfterAJoinWaitsForTheNewServer() throws Exception {
    NodeServer a = nodes.start(A, probeA);
    NodeServer b = nodes.start(B, probeB);
    NodeServer late = nodes.start(new NodeId(3), new Probe());
    nodes.connect(a, b);
    var begun = a.begin(Feature.MIGRATIONS);
    // The event loop has refused the first attempt when it answers a later call.
    assertEquals(List.of(late.self()), a.ask(Gatekeeper::absent).await(10, TimeUnit.SECONDS));
    late.join(new Cluster(List.of(Nodes.member(a), Nodes.member(late))))
        .await(10, TimeUnit.SECONDS);
    assertEquals(Optional.empty(), begun.await(10, TimeUnit.SECONDS));
    assertTrue(a.features().isInUse(Feature.MIGRATIONS));
  }

  @Test
  void whatIsSaidInOneTurnLeavesAsOneFrame() throws Exception {
    var a = nodes.start(A, probeA);
    nodes.connect(a, nodes.start(B, probeB));
    for (int i = 0; i < 1_000; i++) {
      probeA.say(B, message(i));
    }
    for (int i = 0; i < 1_000; i++) {
      probeB.hears(A, message(i));
    }
    long frames = a.counters().get(Meter.FRAMES_SENT);
    assertTrue(frames < 500, "took " + frames + " frames");
  }

  @Test
  void aCoordinatorThatDialsInIsAnsweredOnItsStream() throws Exception {
    var server = nodes.start(A, probeA);
    var coordinator = nodes.start(COORDINATOR, probeB);
    coordinator.join(new Cluster(List.of(Nodes.member(server)))).await(10, TimeUnit.SECONDS);
    Nodes.await(() -> coordinator.counters().get(Meter.STREAMS_OPENED) == 1);

    probeB.say(A, message(1));
    probeA.hears(COORDINATOR, message(1));
    probeA.say(COORDINATOR, message(2));
    probeB.hears(A, message(2));
  }

  /// A coordinator gets a new id at each start, so the entries of departed ones would accumulate.
  @Test
  void aCoordinatorThatHasLeftIsForgotten() throws Exception {
    var server = nodes.start(A, probeA);
    var coordinator = nodes.start(COORDINATOR, probeB);
    coordinator.join(new Cluster(List.of(Nodes.member(server)))).await(10, TimeUnit.SECONDS);
    Nodes.await(() -> server.peers().containsKey(COORDINATOR));

    coordinator.close().await(10, TimeUnit.SECONDS);
    Nodes.await(() -> server.peers().isEmpty());
  }

  @Test
  void theLargestMessagesPassAndLargerOnesAreDroppedAlone() throws Exception {
    var a = nodes.start(A, probeA);
    nodes.connect(a, nodes.start(B, probeB));
    Message large = row(31);
    probeA.say(B, large);
    probeA.say(B, row(33));
    probeA.say(B, message(1));
    probeB.hears(A, large);
    probeB.hears(A, message(1));
    assertEquals(1, a.counters().get(Meter.DROPPED_TOO_LARGE));
  }

  @Test
  void aMessageForNobodyIsDroppedAndCounted() throws Exception {
    var a = nodes.start(A, probeA);
    probeA.say(B, message(1));
    Nodes.await(() -> a.counters().get(Meter.DROPPED_NO_ROUTE) == 1);
  }

  @Test
  void aNodeThatReturnsIsFoundAgain() throws Exception {
    var a = nodes.start(A, probeA);
    var b = nodes.start(B, probeB);
    nodes.connect(a, b);
    int port = b.port();
    b.close().await(10, TimeUnit.SECONDS);
    Nodes.await(() -> !a.peers().get(B).connected());

    var probeAgain = new Probe();
    var again = nodes.start(B, probeAgain, Nodes.CLUSTER, port, NodeDriver.Settings.DEFAULT);
    again.join(new Cluster(List.of(Nodes.member(a)))).await(10, TimeUnit.SECONDS);
    Nodes.await(() -> a.peers().get(B).connected());
    Nodes.await(() -> again.peers().get(A).connected());
    probeA.say(B, message(1));
    probeAgain.hears(A, message(1));
    probeAgain.say(A, message(2));
    probeA.hears(B, message(2));
  }

  @Test
  void aPeerThatCannotBeResolvedIsNoReasonNotToTalkToOthers() throws Exception {
    var a = nodes.start(A, probeA);
    var b = nodes.start(B, probeB);
    var nowhere = new NodeId(3);
    var gone = new NodeId(4);
    a.join(
            new Cluster(
                List.of(
                    new Cluster.Member(nowhere, new RegionId("x"), "no-such-host.invalid", 1),
                    new Cluster.Member(gone, new RegionId("x"), Nodes.HOST, 1),
                    Nodes.member(b))))
        .await(10, TimeUnit.SECONDS);
    Nodes.await(() -> a.peers().get(B).connected());
    probeA.say(B, message(1));
    probeB.hears(A, message(1));
    Nodes.await(() -> a.peers().get(nowhere).trouble().contains("no-such-host.invalid"));
    Nodes.await(() -> a.peers().get(gone).trouble().contains("refused"));
  }

  /// Simulates a host that fails just after accepting a connection.
  @Test
  void whoAcceptsAndSaysNothingIsDialledAgain() throws Exception {
    var a = nodes.start(A, probeA);
    try (var silent = new ServerSocket(0, 9, InetAddress.getByName(Nodes.HOST))) {
      silent.setSoTimeout(20_000);
      var member = new Cluster.Member(B, new RegionId("x"), Nodes.HOST, silent.getLocalPort());
      a.join(new Cluster(List.of(member))).await(10, TimeUnit.SECONDS);
      try (var first = silent.accept();
          var second = silent.accept()) {
        assertNotEquals(first.getPort(), second.getPort());
        assertEquals("it does not answer", a.peers().get(B).trouble());
      }
    }
  }

  /// A cluster may live with a dead node for months, and dials it every second.
  @Test
  @Tag("slow")
  void nothingIsLeftOfTheManyDialsOfDeadPeers() throws Exception {
    var a = nodes.start(A, probeA);
    try (var dead = new ServerSocket(0, 500, InetAddress.getByName(Nodes.HOST))) {
      dead.setSoTimeout(20_000);
      List<Cluster.Member> members = new ArrayList<>();
      for (int i = 2; i < 52; i++) {
        members.add(
            new Cluster.Member(new NodeId(i), new RegionId("x"), Nodes.HOST, dead.getLocalPort()));
      }
      a.join(new Cluster(members)).await(10, TimeUnit.SECONDS);
      for (int dials = 0; dials < 300; dials++) {
        dead.accept().close();
      }
      long left = Nodes.liveObjects("io.vertx.core.http.impl.HttpClientImpl");
      assertTrue(left < 150, () -> left + " HTTP clients are left");
    }
  }

  @Test
  void whoHasAnotherClusterFileIsRefusedAndToldSo() throws Exception {
    var a = nodes.start(A, probeA);
    var b = nodes.start(B, probeB, 0xbadL, 0, NodeDriver.Settings.DEFAULT);
    b.join(new Cluster(List.of(Nodes.member(a)))).await(10, TimeUnit.SECONDS);
    Nodes.await(
        () ->
            b.peers()
                .get(A)
                .trouble()
                .contains("n1 and n2 were started with different cluster files"));
    assertTrue(a.counters().get(Meter.STREAMS_REFUSED) >= 1);
    assertEquals(0, a.counters().get(Meter.STREAMS_OPENED));
  }

  @Test
  void aNewServerEndsOnceMostOthersHaveAnotherClusterFileAndOneWithDataStays() throws Exception {
    var others =
        new Cluster(
            List.of(Nodes.member(nodes.start(A, probeA)), Nodes.member(nodes.start(B, probeB))));
    var old = nodes.start(new NodeId(3), 0xbadL, false);
    old.join(others).await(10, TimeUnit.SECONDS);
    Nodes.await(
        () -> old.peers().values().stream().allMatch(peer -> peer.trouble().contains("files")));
    nodes.start(new NodeId(4), 0xbadL, true).join(others).await(10, TimeUnit.SECONDS);
    String why = nodes.fatal.poll(10, TimeUnit.SECONDS).getMessage();
    assertTrue(why.startsWith("n4 and [n1, n2] were started with different cluster files"), why);
  }

  @Test
  void aSecondNodeOfTheSameNumberIsRefusedAndToldSo() throws Exception {
    var a = nodes.start(A, probeA);
    var b = nodes.start(B, probeB);
    var impostor = nodes.start(A, new Probe());
    impostor
        .join(
            new Cluster(
                List.of(
                    Nodes.member(b),
                    new Cluster.Member(B, new RegionId("x"), Nodes.HOST, a.port()))))
        .await(10, TimeUnit.SECONDS);
    Nodes.await(() -> impostor.peers().get(B).trouble().contains("n1 is already in use"));
  }

  @Test
  void whoAnswersForAnotherIsHungUpOn() throws Exception {
    var a = nodes.start(A, probeA);
    var b = nodes.start(B, probeB);
    var wrong = new Cluster.Member(new NodeId(3), new RegionId("x"), Nodes.HOST, b.port());
    a.join(new Cluster(List.of(wrong))).await(10, TimeUnit.SECONDS);
    Nodes.await(() -> a.peers().get(wrong.id()).trouble().contains("n3 should be at"));
    assertTrue(a.peers().get(wrong.id()).trouble().contains("but n2 is"));
  }

  @Test
  void theStatusOmitsNoPeerWhileOthersAreAdded() throws Exception {
    var a = nodes.start(A, probeA);
    try (var silent = new ServerSocket(0)) {
      IntFunction<Cluster.Member> member =
          number ->
              new Cluster.Member(
                  new NodeId(number), new RegionId("x"), Nodes.HOST, silent.getLocalPort());
      Cluster.Member last = member.apply(100);
      a.join(new Cluster(List.of(last))).await(10, TimeUnit.SECONDS);
      for (int number = 2; number < 50; number++) {
        var joined = a.join(new Cluster(List.of(member.apply(number), last)));
        do {
          assertTrue(a.peers().containsKey(last.id()));
        } while (!joined.isComplete());
      }
    }
  }

  @Test
  void aGreetingThatCannotBeRecordedIsRefusedUntilTheDiskWorks() throws Exception {
    var isFull = new AtomicBoolean(true);
    var a =
        nodes.start(
            A,
            new Gatekeeper.Store() {
              @Override
              public void keep(GatekeeperState memory) {
                if (isFull.get()) {
                  throw new StoreUnusable("the disk is full");
                }
              }

              @Override
              public void use(Feature feature) {}
            });
    var b = nodes.start(B, probeB);
    b.join(new Cluster(List.of(Nodes.member(a)))).await(10, TimeUnit.SECONDS);
    Nodes.await(() -> b.peers().get(A).trouble().contains("the disk is full"));
    assertFalse(a.peers().containsKey(B));
    isFull.set(false);
    Nodes.await(() -> a.peers().containsKey(B) && a.peers().get(B).connected());
  }

  @Test
  void aPortInUseIsNamed() throws Exception {
    var a = nodes.start(A, probeA);
    var refusal =
        assertThrows(
            BindException.class,
            () -> nodes.start(B, probeB, Nodes.CLUSTER, a.port(), NodeDriver.Settings.DEFAULT));
    assertTrue(
        String.valueOf(refusal.getMessage()).startsWith("cannot listen on 127.0.0.1:" + a.port()),
        refusal::getMessage);
  }

  @Test
  void aNodeThatIsWrongAboutItselfFallsSilent() throws Exception {
    var a = nodes.start(A, probeA);
    var b = nodes.start(B, probeB);
    nodes.connect(a, b);
    var why = new IllegalStateException("broken");
    probeA.broken = Optional.of(why);
    assertSame(why, nodes.fatal.poll(10, TimeUnit.SECONDS));
    Nodes.await(() -> !b.peers().get(A).connected());
  }

  private static Message message(int number) {
    return new MapRequest(new ShardId(3), number);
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

  /// C25: a link that drops large packets must not pass a greeting, or pings beside a stalled
  /// stream.
  @Test
  @Tag("slow")
  void greetingsAndLatePingsFollowALargePacket() throws Exception {
    NodeServer a = nodes.start(A, probeA);
    NodeServer b = nodes.start(B, probeB);
    try (Relay relay = new Relay(b.port())) {
      var relayed = new Cluster.Member(B, Nodes.region(B), Nodes.HOST, relay.port());
      a.join(new Cluster(List.of(relayed))).await(10, TimeUnit.SECONDS);
      Nodes.await(() -> probeA.lastMeasured.isPresent());
      assertEquals(2, relay.largeSenders().size());

      relay.largeSenders().clear();
      relay.forget();
      Nodes.await(() -> relay.largeSenders().stream().anyMatch(relay::isForgotten));
    }
  }

  @Test
  @Tag("slow")
  void aForgottenConnectionIsReplacedButASlowOneIsKept() throws Exception {
    NodeServer a = nodes.start(A, probeA);
    NodeServer b = nodes.start(B, probeB);
    try (Relay relay = new Relay(b.port())) {
      var relayed = new Cluster.Member(B, Nodes.region(B), Nodes.HOST, relay.port());
      a.join(new Cluster(List.of(relayed))).await(10, TimeUnit.SECONDS);
      Nodes.await(() -> probeA.lastMeasured.isPresent());

      relay.freeze();
      probeA.say(B, message(1));
      Nodes.await(() -> relay.connectionsAccepted() > 1);
      relay.goOn();
      probeB.hears(A, message(1));
      Nodes.await(() -> relay.connectionsOpen() == 1);
      assertEquals(1, a.counters().get(Meter.STREAMS_OPENED));

      long began = System.nanoTime();
      relay.forget();
      Nodes.await(() -> a.counters().get(Meter.STREAMS_OPENED) == 2);
      assertTrue(System.nanoTime() - began < 8_000_000_000L, "before the limit of any stream");
      probeA.say(B, message(2));
      probeB.hears(A, message(2));
    }
  }

  /// B11: with less evidence, a broken stream or a one-way partition would depose a healthy leader.
  @Test
  void aServerIsDownOnlyIfItRefusesConnectionsAndHasNoStream() throws Exception {
    NodeServer a = nodes.start(A, probeA);
    NodeServer b = nodes.start(B, probeB);
    Relay relay = new Relay(b.port());
    try (relay) {
      var relayed = new Cluster.Member(B, Nodes.region(B), Nodes.HOST, relay.port());
      a.join(new Cluster(List.of(relayed))).await(10, TimeUnit.SECONDS);
      Nodes.await(() -> a.counters().get(Meter.STREAMS_OPENED) >= 1);
      relay.reset(); // The only stream breaks.
      Nodes.await(() -> a.counters().get(Meter.STREAMS_OPENED) >= 2);
      b.join(new Cluster(List.of(Nodes.member(a)))).await(10, TimeUnit.SECONDS);
      Nodes.await(() -> a.counters().get(Meter.STREAMS_OPENED) >= 3);
    }
    relay.reset(); // Only one direction is cut.
    Nodes.await(
        () ->
            a.peers().values().stream()
                .anyMatch(peer -> peer.trouble().contains("Connection refused")));
    probeB.say(A, message(1));
    probeA.hears(B, message(1));
    assertEquals(List.of(), List.copyOf(probeA.down));

    b.close().await(10, TimeUnit.SECONDS);
    Nodes.await(() -> probeA.down.contains(B));
  }
}
