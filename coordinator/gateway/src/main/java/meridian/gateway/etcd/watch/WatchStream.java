package meridian.gateway.etcd.watch;

import dev.meridian.etcd.Event;
import dev.meridian.etcd.WatchResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.call.Headers;
import meridian.gateway.etcd.call.Responses;

/// Sends the responses of one call of `Watch`. The hub's lock guards it.
///
/// A client resumes each watch after the revision of a progress response. So that revision must be
/// at most every subscriber's cursor, or events are lost, and at least every event that was sent,
/// or events are repeated (rule W33).
final class WatchStream {
  /// The id in a response that concerns all watches, or none.
  static final long NO_ID = -1;

  /// No events are sent while this much is queued (rule W35).
  static final long CONGESTED_BYTES = 2L * 1024 * 1024;

  static final long STALL_MICROS_MAX = 60_000_000;

  /// How long later events wait for the slowest subscriber, so that progress can be sent.
  static final long HOLD_MICROS_MAX = 1_000_000;

  /// A response grows beyond this only for a single revision, and a fragment for a single event.
  static final long RESPONSE_BYTES = 1024 * 1024;

  /// Only a client that sends requests without reading the answers reaches this.
  private static final long QUEUED_BYTES_MAX = 2 * FeedReader.COMMIT_BYTES_MAX;

  private static final int PROGRESS_REQUESTS_MAX = 1_000;

  final Call call;
  final Map<Long, Subscriber> subscribers = new LinkedHashMap<>();

  /// The subscribers that have left their feeds because [#deliver] has refused their events.
  final SequencedSet<Subscriber> parked = new LinkedHashSet<>();

  private final Responses<WatchResponse> out;
  private final Consumer<WatchStream> wakeLater;
  private long nextId;

  /// The highest revision that a client may have taken as the position of a watch.
  private long shown;

  /// The revisions that the unanswered progress requests must reach.
  private final Deque<Long> progressRequests = new ArrayDeque<>();

  /// The revision for the first of them, and the subscribers that have not reached it.
  private long target;

  private final Set<Subscriber> behind = new LinkedHashSet<>();

  /// Whether events after `target` are held back, and since when.
  private boolean isHolding;

  private long heldMicros;

  private boolean awaitsDrain;
  private long leastQueuedBytes;
  private long stalledMicros;

  /// @param wakeLater makes the hub attach the parked subscribers again, on another thread
  WatchStream(Call call, Responses<WatchResponse> out, Consumer<WatchStream> wakeLater) {
    this.call = call;
    this.out = out;
    this.wakeLater = wakeLater;
  }

  long unusedId() {
    while (subscribers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  void refuse(String reason, long mark) {
    send(response(NO_ID, mark).setCreated(true).setCanceled(true).setCancelReason(reason));
  }

  void add(Subscriber subscriber, long mark) {
    subscribers.put(subscriber.id, subscriber);
    send(response(subscriber.id, mark).setCreated(true));
    if (subscriber.after > mark) {
      // Progress would make its client resume before the start.
      progressRequests.clear();
      behind.clear();
      stopHolding();
    } else {
      shown = Math.max(shown, subscriber.after);
      if (!progressRequests.isEmpty() && subscriber.cursor < target) {
        behind.add(subscriber);
      }
    }
  }

  /// Ends a watch with a response that [#response] has begun.
  void cancel(Subscriber subscriber, WatchResponse.Builder last) {
    subscribers.remove(subscriber.id);
    parked.remove(subscriber);
    send(last.setCanceled(true));
    if (behind.remove(subscriber)) {
      answerProgressRequests();
    }
  }

  void fail(RuntimeException why) {
    out.fail(why);
  }

  // --- events ---

  /// Sends a subscriber its part of a feed's commits, with each revision in one response (rule
  /// W31).
  ///
  /// @param through the revision up to which the commits are complete
  /// @return false if it has stopped early; the stream then wakes its parked subscribers later
  boolean deliver(Subscriber subscriber, List<Commit> commits, long through) {
    List<Event> events = new ArrayList<>();
    long bytes = 0;
    for (Commit commit : commits) {
      List<Event> selected = subscriber.select(commit);
      if (selected.isEmpty()) {
        continue;
      }
      if (bytes + commit.bytes() > RESPONSE_BYTES || isBeyondTarget(commit)) {
        flush(subscriber, events);
        bytes = 0;
      }
      if (events.isEmpty()) {
        advance(subscriber, commit.revision() - 1);
        if ((isHolding && isBeyondTarget(commit)) || isCongested()) {
          return false;
        }
      }
      events.addAll(selected);
      bytes += commit.bytes();
    }
    flush(subscriber, events);
    advance(subscriber, through);
    return true;
  }

  private boolean isBeyondTarget(Commit commit) {
    return !progressRequests.isEmpty() && commit.revision() > target;
  }

  private void flush(Subscriber subscriber, List<Event> events) {
    if (events.isEmpty()) {
      return;
    }
    long revision = events.getLast().getKv().getModRevision();
    WatchResponse.Builder response = response(subscriber.id, revision);
    long bytes = 0;
    for (Event event : events) {
      if (subscriber.acceptsFragments
          && bytes > 0
          && bytes + event.getSerializedSize() > RESPONSE_BYTES) {
        send(response.setFragment(true));
        response = response(subscriber.id, revision);
        bytes = 0;
      }
      response.addEvents(event);
      bytes += event.getSerializedSize();
    }
    send(response);
    events.clear();
    subscriber.hasRecentEvents = true;
    shown = Math.max(shown, revision);
    advance(subscriber, revision);
  }

  private void advance(Subscriber subscriber, long revision) {
    subscriber.cursor = Math.max(subscriber.cursor, revision);
    if (subscriber.cursor >= target && behind.remove(subscriber)) {
      answerProgressRequests();
    }
  }

  // --- progress ---

  /// Like etcd, ignores the request if the stream has no watch, or one that starts in the future.
  ///
  /// @param mark the current revision
  void requestProgress(long mark) {
    if (subscribers.isEmpty() || subscribers.values().stream().anyMatch(one -> one.after > mark)) {
      return;
    }
    if (progressRequests.size() >= PROGRESS_REQUESTS_MAX) {
      progressRequests.removeLast();
    }
    progressRequests.add(mark);
    if (progressRequests.size() == 1) {
      aimAt(Math.max(mark, shown));
      answerProgressRequests();
    }
  }

  /// Passes the pending request for progress on to a subscriber's feed.
  void hurry(Subscriber subscriber) {
    if (behind.contains(subscriber)) {
      subscriber.feed.ifPresent(feed -> feed.source.requestProgress(target));
    }
  }

  private void aimAt(long revision) {
    target = revision;
    subscribers.values().stream().filter(one -> one.cursor < target).forEach(behind::add);
    behind.forEach(this::hurry);
  }

  private void answerProgressRequests() {
    while (!progressRequests.isEmpty() && behind.isEmpty()) {
      stopHolding(); // Those that were held back may be behind the next target.
      if (shown > target) {
        // A faster subscriber has passed the target. It must not pass the next one too.
        isHolding = true;
        heldMicros = 0;
        aimAt(shown);
      } else {
        send(response(NO_ID, target));
        shown = target;
        progressRequests.removeFirst();
        if (!progressRequests.isEmpty()) {
          aimAt(Math.max(progressRequests.getFirst(), shown));
        }
      }
    }
  }

  private void stopHolding() {
    if (isHolding) {
      isHolding = false;
      wakeLater.accept(this);
    }
  }

  /// Tells the idle subscribers that have asked for it how far they are.
  ///
  /// @param mark a published revision
  void notifyOfProgress(long mark) {
    for (Subscriber subscriber : subscribers.values()) {
      long revision = Math.min(subscriber.cursor, mark);
      if (subscriber.wantsNotifications
          && !subscriber.hasRecentEvents
          && revision >= subscriber.after
          && !isCongested()) {
        send(response(subscriber.id, revision));
        shown = Math.max(shown, revision);
      }
      subscriber.hasRecentEvents = false;
    }
  }

  // --- flow control ---

  /// If this returns true, the stream is woken once its queue is empty.
  boolean isCongested() {
    long queued = out.queuedBytes();
    if (queued < CONGESTED_BYTES) {
      return false;
    }
    if (!awaitsDrain) {
      awaitsDrain = true;
      leastQueuedBytes = queued;
      stalledMicros = 0;
      out.whenDrained(() -> wakeLater.accept(this));
    }
    return true;
  }

  void onWake() {
    awaitsDrain = false;
  }

  /// @throws EtcdException if the client has stopped reading
  void tick(long elapsedMicros) {
    heldMicros += elapsedMicros;
    if (heldMicros > HOLD_MICROS_MAX) {
      stopHolding();
    }
    long queued = out.queuedBytes();
    stalledMicros = awaitsDrain && queued >= leastQueuedBytes ? stalledMicros + elapsedMicros : 0;
    leastQueuedBytes = queued;
    if (stalledMicros >= STALL_MICROS_MAX) {
      throw tooSlow();
    }
  }

  private static EtcdException tooSlow() {
    return resumable("the client does not read its responses");
  }

  /// Returns an error after which clients resume their watches. They would give up after a
  /// cancellation, or an error of another class.
  static EtcdException resumable(String why) {
    return new EtcdException(GrpcStatus.UNAVAILABLE, why + ": resume the watches");
  }

  static WatchResponse.Builder response(long id, long revision) {
    return WatchResponse.newBuilder().setHeader(Headers.at(revision)).setWatchId(id);
  }

  private void send(WatchResponse.Builder response) {
    if (out.queuedBytes() > QUEUED_BYTES_MAX) {
      out.fail(tooSlow());
    } else {
      out.send(response.build());
    }
  }
}
