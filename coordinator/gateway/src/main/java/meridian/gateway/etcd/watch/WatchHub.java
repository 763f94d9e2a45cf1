package meridian.gateway.etcd.watch;

import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Responses;

/// Connects the subscribers of a gateway to shared feeds. A subscriber's whole state is its cursor,
/// so it can leave a feed at any revision and continue on another (rule W35). Thread-safe; no
/// method blocks.
final class WatchHub {
  @FunctionalInterface
  interface Sources {
    /// @param isResumed whether the feed starts at a cursor that may have been compacted since the
    ///   watch was created
    Feed.Source open(Feed feed, Call call, boolean isResumed);
  }

  /// How long commits, and feeds without members, are kept for subscribers that join later.
  static final long RETAINED_MICROS = 10_000_000;

  static final long NOTIFICATION_MICROS = 5_000_000;

  /// Exceeds the interval at which a native watch reports progress.
  static final long SILENCE_MICROS_MAX = 30_000_000;

  private static final long SUBSCRIBER_BYTES = 1_024;

  /// One commit that a feed retains.
  private record Retained(Feed feed, long sinceMicros) {}

  private final Sources sources;
  private final Executor threads;
  private final long retainedBytesMax;

  private final Set<WatchStream> streams = new LinkedHashSet<>();
  private final Map<Feed.Scope, List<Feed>> feeds = new LinkedHashMap<>();
  private final Deque<Retained> retained = new ArrayDeque<>();
  private long retainedBytes;

  /// The highest revision that is known to be published.
  private long mark;

  /// The sum of all ticks.
  private long nowMicros;

  private long notifiedMicros;

  /// @param threads must not run a task on the calling thread
  WatchHub(Sources sources, Executor threads, long retainedBytesMax) {
    this.sources = sources;
    this.threads = threads;
    this.retainedBytesMax = retainedBytesMax;
  }

  // --- requests ---

  synchronized WatchStream open(Call call, Responses<WatchResponse> out) {
    var stream = new WatchStream(call, out, woken -> threads.execute(() -> wake(woken)));
    streams.add(stream);
    call.whenEnded(() -> threads.execute(() -> close(stream)));
    return stream;
  }

  synchronized void refuse(WatchStream stream, String reason, long current) {
    stream.refuse(reason, current);
  }

  /// Creates a watch.
  ///
  /// @param current a revision that was current after the request arrived
  /// @param after the revision before the first that the watch may receive
  /// @param compaction the oldest revision at which a watch may start
  synchronized void create(
      WatchStream stream,
      WatchCreateRequest request,
      Feed.Scope scope,
      long current,
      long after,
      long compaction) {
    mark = Math.max(mark, current);
    if (!streams.contains(stream)) {
      return;
    }
    if (request.getWatchId() != 0 && stream.subscribers.containsKey(request.getWatchId())) {
      stream.refuse("mvcc: duplicate watch ID provided on the WatchStream", current);
      return;
    }
    long id = request.getWatchId() != 0 ? request.getWatchId() : stream.unusedId();
    var subscriber = new Subscriber(stream, id, scope, request, after);
    stream.call.charge(bytes(subscriber));
    stream.add(subscriber, current);
    if (after + 1 < compaction) {
      cancel(subscriber, lastResponse(subscriber).setCompactRevision(compaction));
    } else {
      attach(subscriber, false);
    }
  }

  synchronized void cancel(WatchStream stream, long id) {
    Optional.ofNullable(stream.subscribers.get(id))
        .ifPresent(subscriber -> cancel(subscriber, lastResponse(subscriber)));
  }

  /// @param current a revision that was current after the request arrived
  synchronized void requestProgress(WatchStream stream, long current) {
    mark = Math.max(mark, current);
    stream.requestProgress(current);
  }

  // --- reports of sources ---

  /// Whether a source should read on. If not, the hub starts it again when necessary.
  synchronized boolean continues(Feed feed) {
    feed.isReading = !feed.members.isEmpty();
    return feed.isReading;
  }

  /// The source has stopped after a temporary failure. The next tick starts it again.
  synchronized void onInterrupted(Feed feed) {
    feed.isReading = false;
  }

  /// Sends a feed's next commits to its members.
  ///
  /// @param through the revision up to which they are complete
  /// @param published a published revision, which covers the commits (rule W32)
  synchronized void onCommits(Feed feed, List<Commit> commits, long through, long published) {
    if (feed.isClosed) {
      return;
    }
    mark = Math.max(mark, published);
    feed.append(commits, through);
    feed.hasReported = true;
    feed.activeMicros = nowMicros;
    for (Commit commit : commits) {
      retained.add(new Retained(feed, nowMicros));
      retainedBytes += commit.bytes();
    }
    List.copyOf(feed.members).forEach(subscriber -> deliver(subscriber, feed, commits));
    evict();
    merge(feed);
  }

  /// Cancels the members that still need a revision that the feed cannot supply (rule W34). The
  /// others continue on a new feed.
  ///
  /// @param compaction the revision at which their clients can start again
  /// @param current a current revision. A new feed that started at an old one would be lost again
  synchronized void onLost(Feed feed, long revision, long compaction, long current) {
    mark = Math.max(mark, current);
    for (Subscriber subscriber : remove(feed)) {
      if (subscriber.cursor < revision) {
        cancel(subscriber, lastResponse(subscriber).setCompactRevision(compaction));
      } else {
        attach(subscriber, true);
      }
    }
  }

  /// Cancels all members.
  synchronized void onRefused(Feed feed, String reason) {
    remove(feed).forEach(one -> cancel(one, lastResponse(one).setCancelReason(reason)));
  }

  /// Ends the streams of all members.
  synchronized void onFailed(Feed feed, RuntimeException why) {
    remove(feed).forEach(subscriber -> fail(subscriber.stream, why));
  }

  // --- time ---

  synchronized void tick(long elapsedMicros) {
    nowMicros += elapsedMicros;
    boolean notifies = nowMicros - notifiedMicros >= NOTIFICATION_MICROS;
    notifiedMicros = notifies ? nowMicros : notifiedMicros;
    for (WatchStream stream : List.copyOf(streams)) {
      try {
        stream.tick(elapsedMicros);
        if (!stream.parked.isEmpty() && !stream.isCongested()) {
          wake(stream); // The events of other subscribers may keep the queue from becoming empty.
        }
        if (notifies) {
          stream.notifyOfProgress(mark);
        }
      } catch (EtcdException stalled) {
        fail(stream, stalled);
      }
    }
    allFeeds().forEach(this::tick);
    evict();
  }

  private void tick(Feed feed) {
    long idleMicros = nowMicros - feed.activeMicros;
    if (feed.members.isEmpty()) {
      if (idleMicros >= RETAINED_MICROS) {
        var _ = remove(feed);
      }
    } else if (feed.hasReported && idleMicros >= SILENCE_MICROS_MAX) {
      // Another gateway may be able to reach the shards.
      onFailed(feed, WatchStream.resumable("a shard of the watched keys is unavailable"));
    } else {
      read(feed);
    }
  }

  synchronized void close(RuntimeException why) {
    List.copyOf(streams).forEach(stream -> fail(stream, why));
    allFeeds().forEach(this::remove);
  }

  // --- subscribers and feeds ---

  private synchronized void wake(WatchStream stream) {
    stream.onWake();
    for (int left = stream.parked.size(); left > 0 && !stream.isCongested(); left--) {
      attach(stream.parked.removeFirst(), true);
    }
  }

  private synchronized void close(WatchStream stream) {
    streams.remove(stream);
    stream.subscribers.values().forEach(this::detach);
    stream.subscribers.clear();
    stream.parked.clear();
  }

  private void fail(WatchStream stream, RuntimeException why) {
    stream.fail(why);
    close(stream);
  }

  private WatchResponse.Builder lastResponse(Subscriber subscriber) {
    return WatchStream.response(subscriber.id, mark);
  }

  private void cancel(Subscriber subscriber, WatchResponse.Builder last) {
    detach(subscriber);
    subscriber.stream.cancel(subscriber, last);
    subscriber.stream.call.charge(-bytes(subscriber));
  }

  private static long bytes(Subscriber subscriber) {
    return SUBSCRIBER_BYTES + 2L * subscriber.scope.range().start().size();
  }

  private void attach(Subscriber subscriber, boolean isResumed) {
    // A native watch cannot start in the future.
    long after = Math.min(subscriber.cursor, mark);
    List<Feed> candidates = feeds.computeIfAbsent(subscriber.scope, _ -> new ArrayList<>(1));
    Optional<Feed> shared =
        candidates.stream()
            .filter(candidate -> candidate.canServe(after))
            .max(Comparator.comparingLong(candidate -> candidate.position));
    Call call = subscriber.stream.call;
    Feed feed =
        shared.orElseGet(
            () -> new Feed(subscriber.scope, after, it -> sources.open(it, call, isResumed)));
    if (shared.isEmpty()) {
      candidates.add(feed);
    }
    join(subscriber, feed);
  }

  private void join(Subscriber subscriber, Feed feed) {
    if (feed.members.isEmpty()) {
      feed.activeMicros = nowMicros;
    }
    feed.members.add(subscriber);
    subscriber.feed = Optional.of(feed);
    deliver(subscriber, feed, feed.commitsAfter(subscriber.cursor));
    subscriber.stream.hurry(subscriber);
    read(feed);
  }

  private void deliver(Subscriber subscriber, Feed feed, List<Commit> commits) {
    if (!subscriber.stream.deliver(subscriber, commits, feed.position)) {
      detach(subscriber);
      subscriber.stream.parked.add(subscriber);
    }
  }

  private void detach(Subscriber subscriber) {
    subscriber.feed.ifPresent(
        feed -> {
          feed.members.remove(subscriber);
          feed.activeMicros = feed.members.isEmpty() ? nowMicros : feed.activeMicros;
        });
    subscriber.feed = Optional.empty();
  }

  private void read(Feed feed) {
    if (!feed.isReading && !feed.members.isEmpty()) {
      feed.isReading = true;
      feed.source.start();
    }
  }

  /// Moves the members of a feed that has caught up with another.
  private void merge(Feed feed) {
    feeds.getOrDefault(feed.scope, List.of()).stream()
        .filter(other -> !other.equals(feed) && !other.members.isEmpty())
        .filter(other -> other.position >= feed.position && other.canServe(feed.position))
        .findFirst()
        .ifPresent(other -> remove(feed).forEach(subscriber -> join(subscriber, other)));
  }

  /// Closes a feed, and returns its former members.
  private List<Subscriber> remove(Feed feed) {
    List<Subscriber> members = List.copyOf(feed.members);
    members.forEach(this::detach);
    feed.isClosed = true;
    feeds.computeIfPresent(feed.scope, (_, all) -> all.remove(feed) && all.isEmpty() ? null : all);
    feed.source.close();
    return members;
  }

  private List<Feed> allFeeds() {
    return feeds.values().stream().flatMap(List::stream).toList();
  }

  private void evict() {
    while (!retained.isEmpty()
        && (retainedBytes > retainedBytesMax
            || nowMicros - retained.getFirst().sinceMicros() >= RETAINED_MICROS)) {
      retainedBytes -= retained.removeFirst().feed().evict();
    }
  }
}
