package meridian.coordinate.routing;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.C;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.LAYOUT;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.CoordinatorFixture;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.simulate.kernel.ExhaustiveChoices;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Tests how a coordinator routes reads to shards and combines their replies (rules S5 and S1).
class ReadTest {
  private final CoordinatorFixture fixture = new CoordinatorFixture();
  private final NavigableSet<Key> keys = new TreeSet<>();

  ReadTest() {
    List.of("b", "d", "g", "h", "k", "o", "p", "x").forEach(text -> keys.add(key(text)));
  }

  private void read(Reading.Mode mode, Reading.Range... ranges) {
    fixture.from(CLIENT, new ClientMessage.Read(1, List.of(ranges), mode, 3_000_000));
  }

  private static Reading.Range range(String first, String end, int limit, boolean reverse) {
    return new Reading.Range(KeyRange.of(key(first), key(end)), limit, reverse);
  }

  /// Replies on behalf of the shards until the client has its result.
  private ClientMessage.ReadDone answer(boolean strong) {
    for (int i = 0; i < 20; i++) {
      List<Effects.Send> asked = requests();
      if (asked.isEmpty()) {
        fixture.pass(100_000); // Lets the initial single-round read time out.
      }
      for (Effects.Send send : asked) {
        reply(send, strong);
      }
      List<ClientMessage.ReadDone> done = fixture.take(ClientMessage.ReadDone.class);
      if (!done.isEmpty()) {
        return done.getFirst();
      }
    }
    throw new AssertionError("no answer: " + fixture.sent);
  }

  private List<Effects.Send> requests() {
    List<Effects.Send> found =
        fixture.sent.stream()
            .filter(s -> s.message() instanceof ParticipantMessage.ReadRequest)
            .toList();
    fixture.sent.removeAll(found);
    return found;
  }

  private void reply(Effects.Send send, boolean strong) {
    var request = (ParticipantMessage.ReadRequest) send.message();
    ShardMap.Shard shard = LAYOUT.map().find(request.shard()).orElseThrow();
    assertEquals(shard.generation(), request.generation());
    List<Reading.Page> pages = new ArrayList<>();
    for (Reading.Range range : request.ranges()) {
      assertEquals(
          range.keys(), range.keys().intersect(shard.range()), "asked for another shard's keys");
      pages.add(page(shard, range));
    }
    fixture.from(
        send.to(), new CoordinatorMessage.ReadReply(request.shard(), request.id(), pages, strong));
  }

  /// Returns a shard's page: the rows up to the limit, and the key range that they cover.
  private Reading.Page page(ShardMap.Shard shard, Reading.Range range) {
    List<Reading.Row> rows = new ArrayList<>();
    for (Key key : range.reverse() ? keys.descendingSet() : keys) {
      if (range.keys().contains(key) && (range.limit() == 0 || rows.size() < range.limit())) {
        rows.add(new Reading.Row(key, Value.EMPTY, new Timestamp(1)));
      }
    }
    boolean full = range.limit() > 0 && rows.size() == range.limit() && !range.keys().isPoint();
    KeyRange all = range.keys();
    KeyRange covered = all;
    Optional<KeyRange> rest = Optional.empty();
    if (full) {
      Key last = rows.getLast().key();
      covered =
          range.reverse() ? new KeyRange(last, all.end()) : KeyRange.of(all.start(), last.next());
      KeyRange left =
          range.reverse() ? KeyRange.of(all.start(), last) : new KeyRange(last.next(), all.end());
      rest = Optional.of(left).filter(r -> !r.isEmpty());
    }
    return new Reading.Page(shard.id(), shard.generation(), 7, covered, rows, rest);
  }

  private static List<Key> keysOf(ClientMessage.RangeResult result) {
    return result.pages().stream()
        .flatMap(page -> page.rows().stream())
        .map(Reading.Row::key)
        .toList();
  }

  /// Every range between a few bounds, in both directions, with every limit that matters.
  @Test
  void aScanOverShardsReturnsTheFirstKeysInItsOrderAndSaysWhichIntervalTheySpeakFor() {
    List<String> bounds = List.of("a", "d", "h", "m", "p", "z");
    ExhaustiveChoices.forEveryChoice(
        given -> {
          ReadTest test = new ReadTest();
          String first = given.pick(bounds);
          String end = given.pick(bounds);
          if (first.compareTo(end) > 0) {
            return;
          }
          int limit = given.index(6);
          boolean reverse = given.flip();
          Reading.Range range = range(first, end, limit, reverse);
          test.read(Reading.Mode.NEAREST, range);
          ClientMessage.RangeResult result = test.answer(false).results().getFirst();

          List<Key> inRange =
              new ArrayList<>(
                  (reverse ? test.keys.descendingSet() : test.keys)
                      .stream().filter(range.keys()::contains).toList());
          List<Key> expected =
              limit == 0 ? inRange : inRange.subList(0, Math.min(limit, inRange.size()));
          assertEquals(expected, keysOf(result));
          coversWithoutAGap(range, result, expected);
        });
  }

  /// Asserts that the pages are contiguous from the start of the scan, and omit no existing key
  /// that they cover.
  private void coversWithoutAGap(
      Reading.Range range, ClientMessage.RangeResult result, List<Key> shown) {
    Key reached = range.reverse() ? range.keys().end().orElseThrow() : range.keys().start();
    for (Reading.Page page : result.pages()) {
      KeyRange covered = page.covered();
      assertEquals(reached, range.reverse() ? covered.end().orElseThrow() : covered.start());
      reached = range.reverse() ? covered.start() : covered.end().orElseThrow();
      for (Key key : keys) {
        assertTrue(!covered.contains(key) || shown.contains(key), key + " was passed over");
      }
    }
    KeyRange rest =
        range.reverse()
            ? KeyRange.of(range.keys().start(), reached)
            : new KeyRange(reached, range.keys().end());
    assertEquals(Optional.of(rest).filter(r -> !r.isEmpty()), result.rest());
  }

  @Test
  void severalRangesAreAnsweredInTheOrderAskedForWithOneQuestionPerShardAtATime() {
    read(
        Reading.Mode.NEAREST,
        Reading.Range.point(key("x")),
        range("a", "z", 0, false),
        Reading.Range.point(key("b")),
        Reading.Range.point(key("c")));
    List<Effects.Send> first = requests();
    assertEquals(2, first.size(), "the first shard and the last");
    first.forEach(send -> reply(send, false));
    List<ClientMessage.RangeResult> results = answer(false).results();
    assertEquals(List.of(key("x")), keysOf(results.get(0)));
    assertEquals(List.copyOf(keys), keysOf(results.get(1)));
    assertEquals(List.of(key("b")), keysOf(results.get(2)));
    assertEquals(List.of(), keysOf(results.get(3)));
  }

  /// S5: replies from two shards, or two replies from one, may show different points in time.
  @Test
  void anAnswerIsStrongOnlyIfOneShardThatWasAskedOnceSaysSo() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          ReadTest test = new ReadTest();
          boolean shardSaysSo = given.flip();
          int shards = 1 + given.index(2);
          test.read(
              Reading.Mode.STRICT,
              shards == 1 ? range("a", "g", 0, false) : range("a", "z", 0, false));
          assertEquals(shardSaysSo && shards == 1, test.answer(shardSaysSo).strong());
        });
  }

  @Test
  void aStrictReadIsAskedOfTheLeaderAndFollowsIt() {
    read(Reading.Mode.STRICT, Reading.Range.point(key("b")));
    Effects.Send first = requests().getFirst();
    assertEquals(A, first.to());
    long id = ((ParticipantMessage.ReadRequest) first.message()).id();
    fixture.from(A, new CoordinatorMessage.NotLeader(LOW, new Ballot(2, C), Optional.empty(), id));
    Effects.Send second = requests().getFirst();
    assertEquals(C, second.to());
    assertEquals(first.message(), second.message());
    reply(second, true);
    assertTrue(fixture.takeOne(ClientMessage.ReadDone.class).strong());
  }

  @Test
  void aReplicaThatIsLateIsNotWaitedForAndItsLateAnswerIsNotCountedTwice() {
    read(Reading.Mode.NEAREST, range("a", "g", 0, false));
    Effects.Send first = requests().getFirst();
    fixture.pass(700_000);
    Effects.Send second = requests().getFirst();
    assertFalse(second.to().equals(first.to()));
    reply(second, false);
    reply(first, false);
    var done = fixture.takeOne(ClientMessage.ReadDone.class);
    assertEquals(List.of(key("b"), key("d")), keysOf(done.results().getFirst()));
  }

  @Test
  void aReadThatNobodyAnswersInTimeIsRefusedOnceAndNobodyIsAskedAfterThat() {
    for (Reading.Mode mode : EnumSet.complementOf(EnumSet.of(Reading.Mode.NOW))) {
      ReadTest test = new ReadTest();
      test.read(mode, range("a", "g", 0, false));
      test.fixture.pass(3_100_000);
      var asked = new TreeSet<NodeId>();
      test.requests().forEach(send -> asked.add(send.to()));
      assertEquals(3, asked.size(), mode + " asked " + asked);
      assertEquals(
          ClientMessage.Code.UNAVAILABLE, test.fixture.takeOne(ClientMessage.Refused.class).code());
      test.fixture.pass(5_000_000);
      assertEquals(List.of(), test.requests());
      assertEquals(List.of(), test.fixture.take(ClientMessage.Refused.class));
    }
  }

  @Test
  void aRangeUpsideDownOrANegativeLimitIsRefused() {
    read(Reading.Mode.NEAREST, range("b", "a", 0, false));
    read(Reading.Mode.NEAREST, range("a", "b", -1, false));
    List<ClientMessage.Refused> refused = fixture.take(ClientMessage.Refused.class);
    assertEquals(2, refused.size());
    refused.forEach(r -> assertEquals(ClientMessage.Code.INVALID_ARGUMENT, r.code()));
    assertEquals(List.of(), requests());
  }

  /// K6: a timestamp far in the future is refused, so that one client cannot delay the others.
  @Test
  void whatIsAskedForAsOfTheFutureIsRefusedForGood() {
    Timestamp far = fixture.clock().plusMillis(60_000);
    List<Reading.Range> ranges = List.of(Reading.Range.point(key("b")));
    fixture.from(CLIENT, new ClientMessage.Read(1, ranges, Reading.Mode.LEADER, 3_000_000, far));
    assertEquals(
        ClientMessage.Code.INVALID_ARGUMENT, fixture.takeOne(ClientMessage.Refused.class).code());
  }

  /// K3: a coordinator serves no client before it knows the cluster time. The client would keep
  /// using a wrong time long after the coordinator has corrected it.
  @Test
  void whoeverDoesNotKnowTheTimeAsksAllServersAndHearsNoClient() {
    fixture.knowsTime(false);
    fixture.from(CLIENT, new ClientMessage.Hello(1));
    assertEquals(List.of(), fixture.take(ClientMessage.Reply.class));
    fixture.pass(50_000);
    assertEquals(List.of(A, B, C), fixture.receivers(ParticipantMessage.WhoLeads.class));
    fixture.knowsTime(true);
    fixture.from(CLIENT, new ClientMessage.Hello(2));
    assertEquals(2, fixture.takeOne(ClientMessage.Welcome.class).id());
  }

  @Test
  void aCoordinatorWithTooManyReadsUnderWaySaysWhenToComeBackAndAsksNobody() {
    CoordinatorFixture full =
        new CoordinatorFixture(
            new CoordinatorLimits(600_000, 600_000, 10_000_000, 1, 1, 1, 1_000, 120_000));
    List<Reading.Range> ranges = List.of(Reading.Range.point(key("b")));
    full.from(CLIENT, new ClientMessage.Read(1, ranges, Reading.Mode.NEAREST, 3_000_000));
    full.sent.clear();
    full.from(CLIENT, new ClientMessage.Read(2, ranges, Reading.Mode.NEAREST, 3_000_000));
    var refused = full.takeOne(ClientMessage.Refused.class);
    assertEquals(ClientMessage.Code.RESOURCE_EXHAUSTED, refused.code());
    assertTrue(refused.retryAfterMicros() > 0);
    assertEquals(List.of(), full.sent);
  }

  @Test
  void anEmptyRangeNeedsNobody() {
    read(Reading.Mode.NEAREST, range("b", "b", 0, false));
    assertEquals(List.of(), requests());
    assertTrue(
        fixture.takeOne(ClientMessage.ReadDone.class).results().getFirst().pages().isEmpty());
  }

  @Test
  void whoWasSlowIsAskedLastForAWhile() {
    Router router = new Router(LAYOUT, new java.util.TreeMap<>());
    List<NodeId> before = router.nearest(LOW, 0);
    router.slow(before.getFirst(), 100);
    assertEquals(before.getFirst(), router.nearest(LOW, 50).getLast());
    assertEquals(before, router.nearest(LOW, 100));
    router.slow(before.getFirst(), 100);
    router.answered(before.getFirst());
    assertEquals(before, router.nearest(LOW, 50));
  }

  /// S17: all replicas refuse keys that are migrating, which must not send other reads far away.
  @Test
  void aReplicaThatRefusesIsAskedLastOnlyForItsShardAndOnceAnotherHasAnswered() {
    NodeId nearest = firstAskedFor("b");
    NodeId nearestOfOtherShard = firstAskedFor("k");
    read(Reading.Mode.NEAREST, range("b", "c", 0, false));
    var request = (ParticipantMessage.ReadRequest) requests().getFirst().message();
    fixture.from(nearest, new CoordinatorMessage.ReadRefused(LOW, request.id(), "not yet"));
    fixture.pass(40_000);
    Effects.Send retry = requests().getFirst();
    assertEquals(nearest, firstAskedFor("d"));

    reply(retry, false);

    assertNotEquals(nearest, firstAskedFor("d"));
    assertEquals(nearestOfOtherShard, firstAskedFor("k"));
    fixture.pass(ReplicaProber.AVOID_MICROS);
    assertEquals(nearest, firstAskedFor("d"));
  }

  /// S17: otherwise every read whose timeout allows only one round trip would fail.
  @Test
  void aRefusalAlsoCountsIfTheReadExpires() {
    NodeId nearest = firstAskedFor("b");
    List<Reading.Range> ranges = List.of(range("b", "c", 0, false));
    fixture.from(CLIENT, new ClientMessage.Read(1, ranges, Reading.Mode.NEAREST, 100_000));
    var request = (ParticipantMessage.ReadRequest) requests().getFirst().message();
    fixture.from(nearest, new CoordinatorMessage.ReadRefused(LOW, request.id(), "not yet"));
    fixture.pass(40_000);
    Effects.Send retry = requests().getFirst();
    fixture.pass(80_000);
    assertEquals(1, fixture.takeOne(ClientMessage.Refused.class).id());
    reply(retry, false);

    assertEquals(retry.to(), firstAskedFor("b"));
  }

  /// S17: a follower that has refused one damaged key can still confirm a leader's ballot.
  @Test
  void aSilentReplicaRanksBehindOneThatHasRefused() {
    Router router = new Router(LAYOUT, new java.util.TreeMap<>());
    router.silent(A, 100);
    router.refused(LOW, B, 0);
    assertEquals(List.of(C, B, A), router.nearest(LOW, 50));
  }

  /// M33: a federated coordinator cannot know that no other member has an intact copy.
  @Test
  void damageOnAllKnownReplicasIsPermanentExceptInAFederation() {
    assertEquals(ClientMessage.Code.INVALID_ARGUMENT, afterLastingDamage(fixture));
    assertEquals(
        ClientMessage.Code.UNAVAILABLE, afterLastingDamage(CoordinatorFixture.federated()));
  }

  private static ClientMessage.Code afterLastingDamage(CoordinatorFixture coordinator) {
    List<Reading.Range> ranges = List.of(range("b", "c", 0, false));
    coordinator.from(CLIENT, new ClientMessage.Read(1, ranges, Reading.Mode.NEAREST, 10_000_000));
    for (int step = 0; step < 100; step++) {
      List<Effects.Send> sent = List.copyOf(coordinator.sent);
      coordinator.sent.clear();
      for (Effects.Send send : sent) {
        if (send.message() instanceof ClientMessage.Refused refusal) {
          return refusal.code();
        } else if (send.message() instanceof ParticipantMessage.ReadRequest request) {
          coordinator.from(
              send.to(), CoordinatorMessage.ReadRefused.damaged(LOW, request.id(), false));
        }
      }
      coordinator.pass(100_000);
    }
    throw new AssertionError("the read is not refused");
  }

  private NodeId firstAskedFor(String key) {
    List<Reading.Range> ranges = List.of(range(key, key + "~", 0, false));
    fixture.from(CLIENT, new ClientMessage.Read(2, ranges, Reading.Mode.NEAREST, 3_000_000));
    Effects.Send first = requests().getFirst();
    reply(first, false);
    return first.to();
  }

  /// A hundred values of 1 MiB exceed the message limit. However much the shards return, the client
  /// gets only the first values and requests the rest.
  @Test
  void anAnswerHoldsNoMoreThanAMessageAndLeavesTheRestToBeAskedFor() {
    Value large = Value.wrap(new byte[1 << 20]);
    List<Reading.Range> points = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      points.add(Reading.Range.point(key("cjw".charAt(i % 3) + "%02d".formatted(i))));
    }
    read(Reading.Mode.NEAREST, points.toArray(Reading.Range[]::new));
    List<ClientMessage.ReadDone> done = List.of();
    while (done.isEmpty()) {
      for (Effects.Send send : requests()) {
        var request = (ParticipantMessage.ReadRequest) send.message();
        Reading.Range first = request.ranges().getFirst();
        var row = new Reading.Row(first.keys().start(), large, new Timestamp(1));
        var page =
            new Reading.Page(request.shard(), 4, 7, first.keys(), List.of(row), Optional.empty());
        fixture.from(
            send.to(),
            new CoordinatorMessage.ReadReply(request.shard(), request.id(), List.of(page), false));
      }
      done = fixture.take(ClientMessage.ReadDone.class);
    }
    List<ClientMessage.RangeResult> results = done.getFirst().results();
    assertEquals(100, results.size());
    long rows = results.stream().filter(result -> !result.pages().isEmpty()).count();
    assertTrue(rows >= 8 && rows < 15, () -> rows + " of a megabyte each");
    for (int i = 0; i < 100; i++) {
      boolean answered = !results.get(i).pages().isEmpty();
      assertEquals(
          answered ? Optional.empty() : Optional.of(points.get(i).keys()), results.get(i).rest());
    }
  }

  /// A reply may be in transit across a coordinator's restart, so request ids must not repeat.
  @Test
  void anAnswerToAFormerLifeIsNoneToThis() {
    CoordinatorFixture next = new CoordinatorFixture();
    next.pass(1_000_000);
    assertNotEquals(idOfFirstRead(fixture), idOfFirstRead(next));
  }

  private static long idOfFirstRead(CoordinatorFixture life) {
    life.from(
        CLIENT,
        new ClientMessage.Read(
            1, List.of(Reading.Range.point(key("b"))), Reading.Mode.NEAREST, 3_000_000));
    return life.takeOne(ParticipantMessage.ReadRequest.class).id();
  }

  @Test
  void aServerThatIsDownComesLastUntilItIsHeard() {
    Router router = fixture.coordinator.router();
    List<NodeId> before = router.nearest(LOW, 0);
    read(Reading.Mode.NEAREST, Reading.Range.point(key("b")));
    Effects.Send first = requests().getFirst();
    fixture.down(first.to());
    assertEquals(first.to(), router.nearest(LOW, 0).getLast());
    fixture.pass(20_000);
    assertEquals(before.get(1), requests().getFirst().to());
    reply(first, false);
    assertEquals(before, router.nearest(LOW, 0));
  }

  @Test
  void aStrictReadGoesToTheSuccessorUntilItLeads() {
    read(Reading.Mode.STRICT, Reading.Range.point(key("b")));
    long id = ((ParticipantMessage.ReadRequest) requests().getFirst().message()).id();
    fixture.down(A);
    fixture.pass(20_000);
    Ballot next = new Ballot(2, C);
    fixture.from(C, new CoordinatorMessage.PromisedTo(LOW, ReplicaProber.PROBE_ID, next, 0));
    for (int i = 0; i < 3; i++) {
      fixture.pass(20_000);
      assertEquals(List.of(C), requests().stream().map(Effects.Send::to).toList());
      fixture.from(C, new CoordinatorMessage.NotLeader(LOW, next, Optional.empty(), id));
    }
  }
}
