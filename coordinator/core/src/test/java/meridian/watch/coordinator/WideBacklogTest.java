package meridian.watch.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.commit.CoordinatorMessage.ChangesRefused;
import meridian.commit.CoordinatorMessage.ChangesReply;
import meridian.commit.ParticipantMessage.ChangesRequest;
import meridian.model.Change;
import meridian.model.ChangeCursor;
import meridian.model.ChangePage;
import meridian.model.Complaint;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.WatchSpec;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Poll;
import meridian.watch.replica.DeadlineQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Faults during the backlog of a wide watch, whose shards are asked one at a time. The test plays
/// the client and the replicas. A page has one change, and a scan takes less than a second.
class WideBacklogTest implements WatchHost {
  private static final int KEYS = 80;
  private static final long SECOND = 1_000_000;
  private static final NodeId NEAR = new NodeId(1);
  private static final NodeId FAR = new NodeId(2);
  private static final List<Change> HISTORY =
      IntStream.range(0, 3 * KEYS).mapToObj(WideBacklogTest::change).toList();

  private record Index(NodeId node, long id) {}

  private final Watches watches = new Watches(this);
  private final Effects out = new Effects();
  private final DeadlineQueue<Runnable> replies = new DeadlineQueue<>();
  private final Set<Index> indexes = new LinkedHashSet<>();
  private final Set<NodeId> down = new LinkedHashSet<>();
  private final Map<Timestamp, Long> claimedMicros = new LinkedHashMap<>();
  private final List<Change> received = new ArrayList<>();
  private ShardMap map = shards(KEYS / 2, NEAR, FAR);
  private ChangeCursor cursor = ChangeCursor.after(Timestamp.ofMillis(50));
  private Timestamp horizon = Timestamp.ZERO;
  private long micros = 65 * SECOND;
  private boolean isReading = true;
  private int timeouts;
  private long lastSentMicros;

  @BeforeEach
  void start() {
    poll();
    run(1);
  }

  @Test
  void theShardsOfADeadNodeDoNotEachWaitForATimeout() {
    down.add(NEAR);
    catchUp();
    assertTrue(timeouts <= 4, timeouts + " timeouts");
  }

  @Test
  void oneLostRequestMovesOnlyItsShard() {
    down.add(NEAR);
    run(1);
    down.clear();
    catchUp();
    assertEquals(1, indexes.stream().filter(index -> index.node().equals(FAR)).count());
  }

  @Test
  void theWatchReturnsToANodeThatHasRecovered() {
    down.add(NEAR);
    run(10);
    down.clear();
    run(100);
    down.add(FAR);
    timeouts = 0;
    run(3);
    assertEquals(0, timeouts);
  }

  @Test
  void historyIsRetainedDuringTheShortScansAfterARestart() {
    indexes.clear();
    catchUp();
  }

  @Test
  void historyIsRetainedWhileNoReplicaAnswers() {
    down.addAll(List.of(NEAR, FAR));
    run(60);
    down.remove(FAR);
    catchUp();
  }

  @Test
  void theBacklogSurvivesSplitsMergesAndNewMembers() {
    map = shards(KEYS, NEAR, FAR);
    run(10);
    down.add(NEAR);
    map = shards(KEYS / 4, NEAR, FAR);
    run(10);
    map = shards(KEYS / 4, NEAR, new NodeId(3));
    catchUp();
  }

  @Test
  void requestsAndClaimsEndAfterTheClientLeaves() {
    down.add(NEAR);
    run(5);
    isReading = false;
    run(60);
    assertTrue(micros - lastSentMicros > 35 * SECOND);
    assertEquals(Map.of(), claimedMicros);
  }

  private void catchUp() {
    while (received.size() < HISTORY.size() && micros < 800 * SECOND) {
      run(1);
    }
    assertEquals(HISTORY, received);
  }

  private void run(int seconds) {
    for (long end = micros + seconds * SECOND; micros < end; micros += SECOND / 10) {
      claimedMicros.values().removeIf(at -> micros - at > 35 * SECOND);
      Timestamp usual = Timestamp.ofMicros(Math.max(0, micros - 90 * SECOND));
      horizon =
          Timestamp.max(horizon, claimedMicros.keySet().stream().reduce(usual, Timestamp::min));
      replies.expire(now(), Runnable::run);
      watches.tick(now(), out);
      while (!out.sendsAhead().isEmpty()) {
        deliver(out.sendsAhead().removeFirst());
      }
    }
  }

  private void deliver(Effects.Send send) {
    lastSentMicros = micros;
    if (send.message() instanceof ClientMessage.Changes changes) {
      received.addAll(changes.page().changes());
      cursor = changes.page().through();
      poll();
    } else if (!(send.message() instanceof ChangesRequest request)) {
      throw new AssertionError(send.message());
    } else if (down.contains(send.to())) {
      timeouts += request.isKeepAlive() ? 0 : 1;
    } else if (!request.isKeepAlive()) {
      serve(request, send.to());
    }
  }

  private void serve(ChangesRequest request, NodeId node) {
    KeyRange range = request.spec().range();
    boolean isHeld =
        map.find(request.shard())
            .filter(shard -> shard.owns(range) && shard.replicas().contains(node))
            .isPresent();
    if (!isHeld || !request.after().covers(horizon)) {
      watches.on(new ChangesRefused(request.shard(), request.id(), horizon), node, now(), out);
      return;
    }
    List<Change> next =
        HISTORY.stream()
            .filter(one -> range.contains(one.key()) && request.after().isBefore(one.cursor()))
            .limit(1)
            .toList();
    var through = next.isEmpty() ? ChangeCursor.after(clock(now())) : next.getFirst().cursor();
    var reply =
        new ChangesReply(
            request.shard(), request.id(), new ChangePage(request.after(), next, through));
    boolean isSlow =
        indexes.add(new Index(node, request.id()))
            || (next.isEmpty() && !through.covers(request.until()));
    replies.set(() -> watches.on(reply, node, now(), out), micros + (isSlow ? 9 * SECOND / 10 : 0));
  }

  private void poll() {
    if (isReading) {
      var spec = new WatchSpec(KeyRange.ALL, false, false);
      var poll = new Poll(micros, spec, Poll.Stage.CONTINUE, cursor, cluster(), SECOND);
      watches.on(poll, new NodeId(80_000), now(), out);
    }
  }

  private Now now() {
    return new Now(micros, micros);
  }

  /// Returns the change with this number. Consecutive changes lie in different shards.
  private static Change change(int number) {
    Timestamp ts = Timestamp.ofMillis(100 + number);
    return new Change(
        key(number * 7 % KEYS), ts, Optional.empty(), Optional.empty(), Lifetime.none());
  }

  private static Key key(int number) {
    return Key.utf8("k" + (100 + number));
  }

  private static ShardMap shards(int count, NodeId... replicas) {
    List<ShardMap.Shard> shards = new ArrayList<>();
    for (int first = 0; first < KEYS; first += KEYS / count) {
      int next = first + KEYS / count;
      Key start = first == 0 ? Key.EMPTY : key(first);
      KeyRange range = next == KEYS ? KeyRange.from(start) : KeyRange.of(start, key(next));
      shards.add(new ShardMap.Shard(new ShardId(first + 1), range, 1, List.of(replicas)));
    }
    return new ShardMap(1, shards);
  }

  @Override
  public ShardMap map() {
    return map;
  }

  @Override
  public List<NodeId> nearest(ShardId shard, Now now) {
    return map.find(shard).map(ShardMap.Shard::replicas).orElse(List.of());
  }

  @Override
  public Timestamp clock(Now now) {
    return Timestamp.ofMicros(micros);
  }

  @Override
  public void retain(Timestamp from, Effects effects) {
    claimedMicros.put(from, micros);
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
    return 7;
  }

  @Override
  public Optional<Complaint> refusal(NodeId client, ClientMessage.Request request) {
    return Optional.empty();
  }

  @Override
  public void answer(
      NodeId client, ClientMessage.Reply reply, Timestamp revealed, Now now, Effects effects) {
    effects.send(client, reply);
  }
}
