package meridian.watch.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.ChangesRequest;
import meridian.model.Change;
import meridian.model.ChangeCursor;
import meridian.model.ChangePage;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Changes;
import meridian.txn.ClientMessage.Poll;
import meridian.txn.ClientMessage.Refused;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A coordinator's watches, with the test as their host, their clients and two shards.
class PollsTest implements WatchHost {
  private static final NodeId CLIENT = new NodeId(80_000);
  private static final NodeId REPLICA = new NodeId(1);
  private static final KeyRange LOW = KeyRange.of(Key.EMPTY, Key.utf8("m"));
  private static final Now NOW = new Now(0, 0);

  private final Watches watches = new Watches(this);
  private final Effects out = new Effects();
  private final List<Timestamp> retained = new ArrayList<>();
  private Timestamp clock = ts(100);
  private long ids;
  private long identity = 7;
  private Optional<Complaint> denial = Optional.empty();
  private Timestamp waitedFor = Timestamp.ZERO;

  @Test
  void aRevisionWaitsForTheSlowestShard() {
    poll(KeyRange.ALL, Poll.Stage.CONTINUE, 1);
    reply(take(ChangesRequest.class).getFirst(), 9, change("a", 5));
    assertEquals(List.of(), take(Changes.class));
    ChangesRequest other = take(ChangesRequest.class).getFirst();
    assertEquals(ts(5), other.until());
    reply(other, 6, change("z", 4), change("z", 5));
    assertEquals(
        new ChangePage(at(1), List.of(change("z", 4), change("a", 5), change("z", 5)), at(6)),
        take(Changes.class).getFirst().page());
    assertEquals(ts(5), waitedFor);
  }

  @Test
  void aRequestForProgressIsAnsweredOnceEveryShardHasReachedIt() {
    watches.on(pollOfAll(Optional.of(ts(8))), CLIENT, NOW, out);
    List<ChangesRequest> requests = take(ChangesRequest.class);
    assertEquals(List.of(ts(8), ts(8)), requests.stream().map(ChangesRequest::until).toList());
    reply(requests.getFirst(), 9);
    reply(requests.getLast(), 7);
    assertEquals(List.of(), take(Changes.class));
    reply(take(ChangesRequest.class).getLast(), 8);
    assertEquals(new ChangePage(at(1), List.of(), at(8)), take(Changes.class).getFirst().page());
  }

  @Test
  void aRequestForProgressReplacesTheIdlePoll() {
    watches.on(pollOfAll(Optional.empty()), CLIENT, NOW, out);
    assertEquals(Timestamp.MAX, take(ChangesRequest.class).getFirst().until());
    watches.on(pollOfAll(Optional.of(ts(8))), CLIENT, NOW, out);
    assertEquals(ts(8), take(ChangesRequest.class).getFirst().until());
    assertEquals(1, watches.waitingCount());
  }

  @Test
  void aRequestForProgressInTheFarFutureIsRefused() {
    watches.on(pollOfAll(Optional.of(Timestamp.MAX)), CLIENT, NOW, out);
    assertEquals(List.of(ErrorReason.UNAVAILABLE), refusals());
    assertEquals(0, watches.waitingCount());
  }

  private static Poll pollOfAll(Optional<Timestamp> until) {
    var spec = new WatchSpec(KeyRange.ALL, false, true);
    return new Poll(1, spec, Poll.Stage.CONTINUE, at(1), 7, 1_000_000, until);
  }

  @Test
  void aLongScanRetainsTheHistoryForALimitedTime() {
    poll(LOW, Poll.Stage.CONTINUE, 50);
    for (long millis : List.of(1_000L, 1_000_000L, 80_000L)) {
      clock = ts(millis);
      reply(take(ChangesRequest.class).getFirst(), 50);
      watches.tick(NOW, out);
      assertEquals(millis == 80_000 ? List.of(ts(49)) : List.of(), retained);
      retained.clear();
    }
  }

  @Test
  void theHistoryIsRetainedUntilTheBacklogOfAScanIsDelivered() {
    poll(LOW, Poll.Stage.CONTINUE, 50);
    clock = ts(200_000);
    int second = 0;
    for (long through : List.of(50L, 60_000L, 199_000L, 200_000L)) {
      reply(take(ChangesRequest.class).getLast(), through);
      tick(second++);
      poll(LOW, Poll.Stage.CONTINUE, through);
    }
    assertEquals(List.of(ts(49), ts(49), ts(59_999)), retained);
  }

  @Test
  void aShardThatWaitsForAnotherKeepsItsIndexUntilTheWatchEnds() {
    poll(KeyRange.ALL, Poll.Stage.CONTINUE, 1);
    ChangesRequest first = take(ChangesRequest.class).getFirst();
    reply(first, 9, change("a", 5));
    IntStream.range(0, 60).forEach(this::tick);
    assertEquals(
        Collections.nCopies(3, first.id()),
        take(ChangesRequest.class).stream()
            .filter(ChangesRequest::isKeepAlive)
            .map(ChangesRequest::id)
            .toList());
  }

  @Test
  void aRepeatedReplyIsIgnored() {
    poll(LOW, Poll.Stage.CONTINUE, 1);
    ChangesRequest request = take(ChangesRequest.class).getFirst();
    reply(request, 5, change("a", 5));
    reply(request, 5, change("a", 5));
    poll(LOW, Poll.Stage.CONTINUE, 1);
    assertEquals(List.of(change("a", 5)), take(Changes.class).getLast().page().changes());
  }

  @Test
  void aWatchStartsOnceThePresentIsResolved() {
    poll(LOW, Poll.Stage.START, 1);
    assertEquals(List.of(), take(Changes.class));
    reply(take(ChangesRequest.class).getFirst(), 101);
    assertEquals(at(100), take(Changes.class).getFirst().page().after());
  }

  @Test
  void watchersShareOneRequestAndNothingIsReadWithoutAPoll() {
    IntStream.range(0, 1_000).forEach(i -> poll(LOW, Poll.Stage.CONTINUE, 1 + i % 3));
    List<ChangesRequest> requests = take(ChangesRequest.class);
    assertEquals(1, requests.size());
    reply(requests.getFirst(), 5, change("a", 5));
    assertEquals(1_000, take(Changes.class).size());
    assertEquals(List.of(), take(ChangesRequest.class));
  }

  @Test
  void changesThatWaitForAShardTakeBoundedMemory() {
    var large =
        new Change(
            Key.utf8("b"),
            ts(5),
            Optional.of(Value.wrap(new byte[1 << 20])),
            Optional.empty(),
            Lifetime.none());
    for (int i = 0; i < 70; i++) {
      poll(KeyRange.from(Key.utf8("a" + i)), Poll.Stage.CONTINUE, 1);
      reply(take(ChangesRequest.class).reversed().get(1), 5, large);
    }
    assertEquals(Collections.nCopies(6, ErrorReason.RESOURCE_EXHAUSTED), refusals());
  }

  @Test
  void onlyWatchersBehindTheHorizonAreTooOld() {
    poll(LOW, Poll.Stage.CONTINUE, 1);
    poll(LOW, Poll.Stage.CONTINUE, 5);
    ChangesRequest request = take(ChangesRequest.class).getFirst();
    watches.on(
        new CoordinatorMessage.ChangesRefused(request.shard(), request.id(), ts(5)),
        REPLICA,
        NOW,
        out);
    assertEquals(List.of(ErrorReason.SNAPSHOT_TOO_OLD), refusals());
    assertEquals(at(5), take(ChangesRequest.class).getFirst().after());
  }

  @Test
  void aRevokedRightEndsAWaitingPoll() {
    poll(LOW, Poll.Stage.CONTINUE, 1);
    denial = Optional.of(new Complaint(ErrorReason.PERMISSION_DENIED, "revoked"));
    reply(take(ChangesRequest.class).getFirst(), 5, change("a", 5));
    assertEquals(List.of(), take(Changes.class));
    assertEquals(List.of(ErrorReason.PERMISSION_DENIED), refusals());
  }

  @Test
  void aRestoredClusterEndsARunningWatch() {
    identity++;
    poll(LOW, Poll.Stage.CONTINUE, 1);
    assertEquals(List.of(ErrorReason.INVALID_ARGUMENT), refusals());
  }

  @Test
  void theLimitRefusesNewWatchesAndOnlyDelaysRunningOnes() {
    IntStream.rangeClosed(0, Watches.WAITING_MAX).forEach(i -> poll(LOW, Poll.Stage.CONTINUE, 1));
    poll(LOW, Poll.Stage.START, 1);
    assertEquals(List.of(ErrorReason.UNAVAILABLE, ErrorReason.LIMIT_EXCEEDED), refusals());
  }

  /// The link carries 100 kB per second, so a page takes longer than a request's first timeout.
  @ParameterizedTest
  @ValueSource(ints = {1, 500_000})
  void aSlowLinkIsNotFilledWithRepeatedPages(int changeBytes) {
    var link = new TreeMap<Long, CoordinatorMessage.ChangesReply>();
    long freeMicros = 0;
    long usefulBytes = 0;
    var requested = new TreeSet<ChangeCursor>();
    ChangeCursor cursor = at(1);
    for (long micros = 0; micros < 300_000_000; micros += 100_000) {
      var now = new Now(micros, micros);
      while (link.floorKey(micros) != null) {
        watches.on(link.pollFirstEntry().getValue(), REPLICA, now, out);
      }
      watches.tick(now, out);
      for (Changes answer : take(Changes.class)) {
        cursor = answer.page().through();
      }
      var spec = new WatchSpec(LOW, false, true);
      watches.on(new Poll(1, spec, Poll.Stage.CONTINUE, cursor, 7, 1_000_000), CLIENT, now, out);
      for (ChangesRequest request : take(ChangesRequest.class)) {
        long bytes = Math.max(changeBytes, request.bytesMax());
        usefulBytes += requested.add(request.after()) ? bytes : 0;
        freeMicros = Math.max(freeMicros, micros) + 10 * bytes;
        long next = request.after().timestamp().millis() + 1;
        var page = new ChangePage(request.after(), List.of(change("a", next)), at(next));
        link.put(
            freeMicros, new CoordinatorMessage.ChangesReply(request.shard(), request.id(), page));
      }
    }
    assertTrue(usefulBytes > 18_000_000, usefulBytes + " of 30 MB");
  }

  private void tick(int second) {
    watches.tick(new Now(second * 1_000_000L, second * 1_000_000L), out);
  }

  private void poll(KeyRange range, Poll.Stage stage, long after) {
    watches.on(
        new Poll(++ids, new WatchSpec(range, false, true), stage, at(after), 7, 1_000_000),
        CLIENT,
        NOW,
        out);
  }

  private void reply(ChangesRequest request, long through, Change... changes) {
    var page = new ChangePage(request.after(), List.of(changes), at(through));
    watches.on(
        new CoordinatorMessage.ChangesReply(request.shard(), request.id(), page),
        REPLICA,
        NOW,
        out);
  }

  private <M> List<M> take(Class<M> kind) {
    List<M> found =
        out.sendsAhead().stream()
            .map(Effects.Send::message)
            .filter(kind::isInstance)
            .map(kind::cast)
            .toList();
    out.sendsAhead().removeIf(send -> kind.isInstance(send.message()));
    return found;
  }

  private List<ErrorReason> refusals() {
    return take(Refused.class).stream().map(Refused::reason).toList();
  }

  private static Change change(String key, long millis) {
    return new Change(
        Key.utf8(key), ts(millis), Optional.empty(), Optional.empty(), Lifetime.none());
  }

  private static ChangeCursor at(long millis) {
    return ChangeCursor.after(ts(millis));
  }

  private static Timestamp ts(long millis) {
    return Timestamp.ofMillis(millis);
  }

  @Override
  public ShardMap map() {
    return new ShardMap(
        1,
        List.of(
            new ShardMap.Shard(new ShardId(1), LOW, 1, List.of(REPLICA)),
            new ShardMap.Shard(new ShardId(2), KeyRange.from(Key.utf8("m")), 1, List.of(REPLICA))));
  }

  @Override
  public List<NodeId> nearest(ShardId shard, Now now) {
    return List.of(REPLICA);
  }

  @Override
  public Timestamp clock(Now now) {
    return clock;
  }

  @Override
  public void retain(Timestamp from, Effects effects) {
    retained.add(from);
  }

  @Override
  public Optional<Complaint> unreachable(KeyRange keys) {
    return Optional.empty();
  }

  @Override
  public boolean isUnreachable(NodeId server) {
    return false;
  }

  @Override
  public long cluster() {
    return identity;
  }

  @Override
  public Optional<Complaint> refusal(NodeId client, ClientMessage.Request request) {
    return denial;
  }

  @Override
  public void answer(
      NodeId client, ClientMessage.Reply reply, Timestamp revealed, Now now, Effects effects) {
    waitedFor = revealed;
    effects.send(client, reply);
  }
}
