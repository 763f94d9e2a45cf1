package meridian.gateway.etcd.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.Event;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import meridian.client.Database;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Responses;
import meridian.model.Key;
import meridian.model.KeyRange;
import org.junit.jupiter.api.Test;

/// A hub, with the test as its clients, its sources and its threads.
class WatchHubTest {
  private static final long SECOND = 1_000_000;
  private static final ByteString LARGE = ByteString.copyFrom(new byte[600_000]);
  private static final WatchCreateRequest PLAIN = WatchCreateRequest.getDefaultInstance();

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final List<Source> sources = new ArrayList<>();
  private WatchHub hub = new WatchHub(this::open, tasks::add, 8_000_000);

  @Test
  void watchesOfOneRangeAndConnectionShareAFeed() {
    Client client = new Client();
    LongStream.range(0, 5_000).forEach(_ -> client.create("a", 10));
    assertEquals(1, sources.size());
    client.take();
    report(0, 11, commit(11, "a"));
    assertEquals(LongStream.range(0, 5_000).mapToObj(id -> id + ": [11]").toList(), client.take());
    hub.create(client.stream, PLAIN, new Feed.Scope("other user", range("a"), false), 11, 11, 0);
    assertEquals(2, sources.size());
  }

  @Test
  void aLaterWatchGetsRetainedCommitsAndAnOlderOneItsOwnFeed() {
    Client client = new Client();
    client.create("a", 10);
    report(0, 13, commit(11, "a"), commit(12, "a"));
    client.take();
    client.create("a", 11);
    client.create("a", 9);
    assertEquals(List.of("1: created", "1: [12]", "2: created"), client.take());
    report(1, 11, commit(10, "a"), commit(11, "a"));
    assertEquals(List.of("2: [10, 11]", "2: [12]"), client.take());
    assertTrue(sources.get(1).isClosed, "the feed that has caught up is merged");
  }

  @Test
  void aRevisionIsOneResponseUnlessFragmentsAreAccepted() {
    Client client = new Client();
    client.create("a", 10);
    hub.create(client.stream, PLAIN.toBuilder().setFragment(true).build(), scope("a"), 10, 10, 0);
    client.take();
    report(0, 11, large(11, 3));
    assertEquals(
        List.of("0: [11, 11, 11]", "1: [11] more", "1: [11] more", "1: [11]"), client.take());
  }

  @Test
  void progressFollowsTheEventsOfEveryWatch() {
    Client client = new Client();
    client.create("a", 10);
    client.create("b", 10);
    client.take();
    hub.requestProgress(client.stream, 20);
    assertEquals(List.of(20L, 20L), sources.stream().map(source -> source.wanted).toList());
    report(0, 25);
    report(1, 19);
    assertEquals(List.of(), client.take());
    report(1, 22, commit(20, "b"), commit(21, "b"));
    assertEquals(List.of("1: [20]", "-1: progress 20", "1: [21]"), client.take());
  }

  @Test
  void progressIsNeverBeforeAnEventThatWasSent() {
    Client client = new Client();
    client.create("a", 10);
    client.create("b", 10);
    client.take();
    hub.requestProgress(client.stream, 20);
    report(0, 25, commit(25, "a"));
    report(1, 20);
    report(0, 30, commit(30, "a"));
    assertEquals(List.of("0: [25]"), client.take());
    report(1, 25);
    assertEquals(List.of("-1: progress 25", "0: [30]"), client.take());
  }

  @Test
  void aStalledWatchHoldsOthersBackOnlyBriefly() {
    Client client = new Client();
    client.create("a", 10);
    client.create("b", 10);
    hub.requestProgress(client.stream, 20);
    report(0, 25, commit(25, "a"));
    report(1, 20);
    report(0, 30, commit(30, "a"));
    client.take();
    hub.tick(2 * SECOND);
    assertEquals(List.of("0: [30]"), client.take());
  }

  @Test
  void progressIsNotReportedBeforeTheStartOfAWatch() {
    Client client = new Client();
    var notified = PLAIN.toBuilder().setProgressNotify(true).build();
    hub.create(client.stream, notified, scope("a"), 10, 10, 0);
    hub.create(client.stream, notified, scope("a"), 10, 50, 0);
    client.take();
    hub.requestProgress(client.stream, 10);
    hub.onCommits(sources.getFirst().feed, List.of(), 40, 30);
    hub.tick(WatchHub.NOTIFICATION_MICROS);
    assertEquals(List.of("0: progress 30"), client.take());
  }

  @Test
  void aSlowClientQueuesLittleAndDelaysNoOther() {
    Client slow = new Client();
    Client fast = new Client();
    slow.create("a", 10);
    fast.create("a", 10);
    fast.take();
    for (long revision = 11; revision < 60; revision++) {
      report(0, revision, large(revision, 1));
      assertEquals(List.of("0: [" + revision + "]"), fast.take());
    }
    assertTrue(slow.queuedBytes() < 2 * WatchStream.CONGESTED_BYTES);
    assertEquals("0: [14]", slow.take().getLast());
    assertEquals(14, sources.getLast().feed.position);
  }

  @Test
  void aClientThatDoesNotReadIsToldToResume() {
    Client client = new Client();
    client.create("a", 10);
    report(0, 12, large(11, 4), large(12, 1));
    for (long micros = SECOND; micros < WatchStream.STALL_MICROS_MAX; micros += SECOND) {
      hub.tick(SECOND);
    }
    assertEquals(Optional.empty(), client.failure);
    hub.tick(SECOND);
    assertEquals(Optional.of(GrpcStatus.UNAVAILABLE), client.failure);
    assertTrue(sources.getFirst().isClosed);
  }

  @Test
  void aSilentFeedSendsItsClientsElsewhere() {
    Client client = new Client();
    client.create("a", 10);
    report(0, 11);
    hub.tick(WatchHub.SILENCE_MICROS_MAX);
    assertEquals(Optional.of(GrpcStatus.UNAVAILABLE), client.failure);
  }

  @Test
  void onlyWatchesThatNeedCompactedRevisionsAreCancelled() {
    Client client = new Client();
    hub.create(client.stream, PLAIN, scope("a"), 30, 8, 10);
    hub.create(client.stream, PLAIN, scope("a"), 30, 9, 10);
    hub.create(client.stream, PLAIN, scope("a"), 30, 25, 10);
    assertEquals(
        List.of("0: created", "0: canceled 10", "1: created", "2: created"), client.take());
    hub.onLost(sources.getFirst().feed, 10, 20, 30);
    report(1, 26, commit(26, "a"));
    assertEquals(List.of("1: canceled 20", "2: [26]"), client.take());
  }

  @Test
  void aWatchThatStartsInTheFutureDoesNotMeetTheSameLossAgain() {
    Client client = new Client();
    hub.create(client.stream, PLAIN, scope("a"), 10, 99, 0);
    hub.onLost(sources.getFirst().feed, 19, 20, 30);
    assertEquals(30, sources.getLast().feed.position);
  }

  @Test
  void idsAreUniqueAndACancelledWatchIsForgotten() {
    Client client = new Client();
    WatchCreateRequest chosen = PLAIN.toBuilder().setWatchId(1).build();
    hub.create(client.stream, chosen, scope("a"), 10, 10, 0);
    hub.create(client.stream, chosen, scope("a"), 10, 10, 0);
    client.create("a", 10);
    client.create("a", 10);
    LongStream.of(0, 1, 2, 2).forEach(id -> hub.cancel(client.stream, id));
    report(0, 11, commit(11, "a"));
    assertEquals(
        "[1: created, -1: canceled 0, 0: created, 2: created, 0: canceled 0, 1: canceled 0, 2: canceled 0]",
        client.take().toString());
    assertEquals(0, client.charged);
    assertFalse(hub.continues(sources.getFirst().feed));
    hub.tick(WatchHub.RETAINED_MICROS);
    assertTrue(sources.getFirst().isClosed);
  }

  /// Checks each response against the position from which etcd's client library would resume.
  @Test
  void randomSchedulesLoseAndRepeatNothing() {
    int progressResponses = 0;
    for (int seed = 0; seed < 150; seed++) {
      sources.clear();
      tasks.clear();
      hub = new WatchHub(this::open, tasks::add, 3_000_000);
      var run = new RandomRun(seed);
      for (int step = 0; step < 300; step++) {
        run.step();
      }
      run.finish();
      progressResponses += run.progressResponses;
    }
    assertTrue(progressResponses > 1_000, progressResponses + " progress responses");
  }

  private final class RandomRun {
    private record Position(String key, long revision) {}

    private final Random random;
    private final String seed;
    private final Client client = new Client();
    private final NavigableMap<Long, String> history = new TreeMap<>();
    private final Deque<Position> requested = new ArrayDeque<>();
    private final Map<Long, Position> positions = new TreeMap<>();
    private final Deque<Long> progressRequests = new ArrayDeque<>();
    private long mark = 1;
    private int progressResponses;

    RandomRun(int seed) {
      this.random = new Random(seed);
      this.seed = "seed " + seed;
      create();
    }

    void step() {
      switch (random.nextInt(12)) {
        case 0 -> create();
        case 1, 2, 3 -> history.put(mark += 1 + random.nextInt(2), someKey());
        case 4 -> {
          progressRequests.add(mark);
          hub.requestProgress(client.stream, mark);
        }
        case 5, 6 -> read();
        case 7 -> hub.tick(SECOND / 2);
        default -> {
          Source source = sources.get(random.nextInt(sources.size()));
          advance(source, Math.min(mark, source.feed.position + random.nextInt(20)));
        }
      }
    }

    private String someKey() {
      return "abc".substring(random.nextInt(3)).substring(0, 1);
    }

    private void create() {
      var start = new Position(someKey(), random.nextBoolean() ? mark : random.nextLong(mark));
      requested.add(start);
      hub.create(client.stream, PLAIN, scope(start.key()), mark, start.revision(), 0);
    }

    private void advance(Source source, long through) {
      if (!source.isClosed && hub.continues(source.feed)) {
        String key = source.feed.scope.range().start().toUtf8();
        List<Commit> commits =
            revisions(new Position(key, source.feed.position), through).stream()
                .map(revision -> revision % 4 == 0 ? large(revision, 1) : commit(revision, key))
                .toList();
        hub.onCommits(source.feed, commits, through, mark);
      }
    }

    private List<Long> revisions(Position after, long through) {
      return history.subMap(after.revision(), false, through, true).entrySet().stream()
          .filter(commit -> commit.getValue().equals(after.key()))
          .map(Map.Entry::getKey)
          .toList();
    }

    private void read() {
      for (WatchResponse response : client.drain()) {
        long revision = response.getHeader().getRevision();
        if (response.getCreated()) {
          positions.put(response.getWatchId(), requested.remove());
        } else if (response.getEventsCount() > 0) {
          pass(response.getWatchId(), revision, revisionsIn(response));
        } else {
          progressResponses++;
          assertTrue(revision >= progressRequests.remove(), seed);
          List.copyOf(positions.keySet()).forEach(id -> pass(id, revision, List.of()));
        }
      }
    }

    private void pass(long id, long revision, List<Long> received) {
      Position position = positions.get(id);
      assertTrue(revision >= position.revision() && revision <= mark, seed);
      assertEquals(revisions(position, revision), received, seed);
      positions.put(id, new Position(position.key(), revision));
    }

    void finish() {
      for (int round = 0; round < 200; round++) {
        List.copyOf(sources).forEach(source -> advance(source, mark));
        read();
      }
      assertEquals(Optional.empty(), client.failure, seed);
      assertEquals(List.of(), List.copyOf(progressRequests), seed);
      positions.values().forEach(last -> assertEquals(List.of(), revisions(last, mark), seed));
    }
  }

  private void report(int source, long through, Commit... commits) {
    hub.onCommits(sources.get(source).feed, List.of(commits), through, through);
  }

  private static Commit commit(long revision, String value) {
    return new Commit(revision, List.of(event(revision, ByteString.copyFromUtf8(value))), 100);
  }

  private static Commit large(long revision, int events) {
    return new Commit(
        revision,
        Collections.nCopies(events, event(revision, LARGE)),
        (long) events * LARGE.size());
  }

  private static Event event(long revision, ByteString value) {
    return Event.newBuilder()
        .setKv(KeyValue.newBuilder().setModRevision(revision).setValue(value))
        .build();
  }

  private static List<Long> revisionsIn(WatchResponse response) {
    return response.getEventsList().stream().map(event -> event.getKv().getModRevision()).toList();
  }

  private static KeyRange range(String key) {
    return KeyRange.point(Key.utf8(key));
  }

  private static Feed.Scope scope(String key) {
    return new Feed.Scope("user", range(key), false);
  }

  private Feed.Source open(Feed feed, Call call, boolean isResumed) {
    sources.add(new Source(feed));
    return sources.getLast();
  }

  private static final class Source implements Feed.Source {
    final Feed feed;
    long wanted;
    boolean isClosed;

    Source(Feed feed) {
      this.feed = feed;
    }

    @Override
    public void start() {}

    @Override
    public void requestProgress(long revision) {
      wanted = revision;
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  private final class Client implements Call, Responses<WatchResponse> {
    final List<WatchResponse> queue = new ArrayList<>();
    final List<Runnable> whenDrained = new ArrayList<>();
    final WatchStream stream = hub.open(this, this);
    Optional<GrpcStatus> failure = Optional.empty();
    long queuedBytes;
    long charged;

    void create(String key, long after) {
      hub.create(stream, PLAIN, scope(key), after, after, 0);
    }

    /// Reads until the hub has nothing more to send.
    List<WatchResponse> drain() {
      List<WatchResponse> taken = new ArrayList<>();
      while (!queue.isEmpty() || !tasks.isEmpty()) {
        taken.addAll(queue);
        queue.clear();
        queuedBytes = 0;
        whenDrained.forEach(Runnable::run);
        whenDrained.clear();
        Optional.ofNullable(tasks.poll()).ifPresent(Runnable::run);
      }
      return taken;
    }

    List<String> take() {
      return drain().stream().map(one -> one.getWatchId() + ": " + describe(one)).toList();
    }

    private static String describe(WatchResponse response) {
      if (response.getCanceled()) {
        return "canceled " + response.getCompactRevision();
      }
      if (response.getEventsCount() > 0) {
        return revisionsIn(response) + (response.getFragment() ? " more" : "");
      }
      return response.getCreated() ? "created" : "progress " + response.getHeader().getRevision();
    }

    @Override
    public void send(WatchResponse response) {
      queue.add(response);
      queuedBytes += response.getSerializedSize();
    }

    @Override
    public long queuedBytes() {
      return queuedBytes;
    }

    @Override
    public void whenDrained(Runnable action) {
      whenDrained.add(action);
    }

    @Override
    public void complete() {
      throw new AssertionError("a watch stream never completes");
    }

    @Override
    public void fail(Throwable why) {
      failure = Optional.of(EtcdException.of(why).status());
    }

    @Override
    public Database database() {
      throw new AssertionError("the hub must not block");
    }

    @Override
    public Optional<String> user() {
      return Optional.empty();
    }

    @Override
    public void charge(long bytes) {
      charged += bytes;
    }

    @Override
    public boolean hasEnded() {
      return failure.isPresent();
    }

    @Override
    public void whenEnded(Runnable action) {}
  }
}
