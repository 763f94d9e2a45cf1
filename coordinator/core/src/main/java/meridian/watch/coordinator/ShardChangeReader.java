package meridian.watch.coordinator;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.model.ChangeCursor;
import meridian.model.Digest;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.WatchSpec;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.watch.replica.ChangeRequestHandler;
import meridian.watch.replica.DeadlineQueue;

/// Requests the changes of each [ShardSpan] from the nearest replica that answers, and follows
/// migrations.
final class ShardChangeReader {
  /// An idle [ShardSpan] repeats its request after a timeout, in order to detect a dead replica.
  /// The timeout is this value times the number of open spans, within the limits below, so that all
  /// idle spans together send about 1,000 requests per second.
  private static final long WAIT_MICROS_PER_SPAN = 1_000;

  private static final long WAIT_MICROS_MIN = 1_000_000;
  private static final long WAIT_MICROS_MAX = 8_000_000;
  private static final long BACKOFF_MICROS = 10_000;
  private static final int DOUBLINGS_MAX = 5;
  private static final long RESELECT_MICROS = 60_000_000;

  private static final long KEEP_ALIVE_MICROS = ChangeRequestHandler.LINGER_MICROS / 3;

  /// The most shards for which a stream requests prompt closing of timestamps, which costs a log
  /// entry in every shard per commit. Streams over more shards also get smaller pages.
  private static final int PROMPT_SPANS_MAX = 16;

  /// The value of `ShardSpan.requested` during the backoff after a refusal. A pending request is
  /// replaced only by one for an earlier timestamp, so zero suppresses all requests.
  private static final Optional<Timestamp> REFUSED = Optional.of(Timestamp.ZERO);

  private final WatchHost host;
  private final Map<Long, ShardSpan> spans = new LinkedHashMap<>();
  private final DeadlineQueue<ShardSpan> retries = new DeadlineQueue<>();

  /// The spans that have no request under way, and may have to wait for other spans.
  private final DeadlineQueue<ShardSpan> paused = new DeadlineQueue<>();

  private final UnresponsiveNodes silent = new UnresponsiveNodes();
  private long lastId;

  ShardChangeReader(WatchHost host) {
    this.host = host;
  }

  void open(ChangeStream stream, Now now) {
    divide(stream, stream.spec.range(), stream.buffer.end(), now);
  }

  void close(ChangeStream stream) {
    stream.spans.forEach(this::forget);
  }

  Optional<ShardSpan> find(long id) {
    return Optional.ofNullable(spans.get(id));
  }

  /// Sends the requests that the stream's polls need. Without polls it reads nothing, so a slow
  /// reader cannot fill the heap (rule W10).
  void request(ChangeStream stream, Now now, Effects out) {
    if (stream.polls.isEmpty()) {
      return;
    }
    for (ShardSpan span : stream.spans) {
      if (!stream.buffer.end().isBefore(span.lastChange)) {
        Timestamp until = stream.awaited(span);
        if (span.requested.map(until::isBefore).orElse(true)) {
          send(span, until, now, out);
        }
      }
    }
  }

  void answered(ShardSpan span, NodeId replica, Now now) {
    span.congestion.answered(now);
    silent.answered(replica);
    span.replica = replica;
    span.requested = Optional.empty();
    span.horizons.clear();
    span.failures = 0;
    retries.remove(span);
    if (span.stream.spans.size() > 1) {
      paused.set(span, now.monotonicMicros() + KEEP_ALIVE_MICROS);
    }
  }

  void refused(ShardSpan span, NodeId replica, Now now) {
    if (span.requested.isPresent() && span.replica.equals(replica)) {
      span.requested = REFUSED;
      retries.set(span, now.monotonicMicros() + backoffMicros(span));
    }
  }

  /// Records that a replica has refused a span's cursor as older than its garbage-collection
  /// horizon. One refusal must not end the watch, since a repair may have discarded history on that
  /// replica alone. The refusal is final once all replicas were tried and a majority lacks the
  /// history (rule W7).
  ///
  /// @return the earliest horizon, if the refusal is final
  Optional<Timestamp> tooOld(ShardSpan span, NodeId replica, Timestamp horizon, Now now) {
    span.horizons.put(replica, horizon);
    List<NodeId> replicas = host.nearest(span.shard, now);
    long lacking = replicas.stream().filter(span.horizons::containsKey).count();
    boolean isFinal =
        2 * lacking > replicas.size()
            && (lacking == replicas.size() || span.failures >= replicas.size());
    return isFinal ? Optional.of(Collections.min(span.horizons.values())) : Optional.empty();
  }

  /// Makes the requests to unreachable replicas time out now.
  void leaveUnreachable(Now now) {
    spans.values().stream()
        .filter(span -> span.requested.isPresent() && host.isUnreachable(span.replica))
        .forEach(span -> retries.set(span, now.monotonicMicros()));
  }

  void tick(Now now, Effects out) {
    retries.expire(
        now,
        span -> {
          if (!span.requested.equals(REFUSED)) {
            span.congestion.timedOut(now);
            silent.timedOut(span.replica, now);
          }
          reroute(span, now);
          request(span.stream, now, out);
        });
    paused.expire(now, span -> keepAlive(span, now, out));
  }

  /// Keeps the replica's change index alive while its span waits for others. Otherwise each page
  /// would cost a full scan, and those scans would prolong the other spans' waits (rule W18).
  private void keepAlive(ShardSpan span, Now now, Effects out) {
    paused.set(span, now.monotonicMicros() + KEEP_ALIVE_MICROS);
    var spec = new WatchSpec(span.range, span.stream.spec.hasOldValues(), false);
    out.send(
        span.replica,
        ParticipantMessage.ChangesRequest.keepAlive(span.shard, span.id, spec, span.cursor));
  }

  private void reroute(ShardSpan span, Now now) {
    if (host.map().find(span.shard).filter(shard -> shard.owns(span.range)).isPresent()) {
      List<NodeId> replicas = host.nearest(span.shard, now);
      NodeId next = replicas.get((replicas.indexOf(span.replica) + 1) % replicas.size());
      span.replica = host.isUnreachable(next) ? replicas.getFirst() : next;
      span.reselectMicros = now.monotonicMicros() + RESELECT_MICROS;
      span.requested = Optional.empty();
      span.failures++;
    } else {
      forget(span);
      span.stream.spans.remove(span);
      divide(span.stream, span.range, span.cursor, now);
    }
  }

  private void divide(ChangeStream stream, KeyRange range, ChangeCursor cursor, Now now) {
    for (ShardMap.Shard shard : host.map().overlapping(range)) {
      var span =
          new ShardSpan(nextId(now), stream, shard.id(), range.intersect(shard.range()), cursor);
      stream.spans.add(span);
      spans.put(span.id, span);
    }
  }

  private void selectReplica(ShardSpan span, Now now) {
    if (span.replica.equals(NodeId.NONE) || now.monotonicMicros() >= span.reselectMicros) {
      // A dissolved shard has no replicas, so fall back to the keys' new owner. The request's
      // timeout then reroutes the span.
      span.replica =
          host.nearest(span.shard, now).stream()
              .findFirst()
              .orElseGet(() -> host.map().owner(span.range.start()).replicas().getFirst());
      span.reselectMicros = now.monotonicMicros() + RESELECT_MICROS;
    }
    // Skip unresponsive nodes only before the first failure. Afterwards try every replica in turn,
    // since one may have recovered.
    if (span.failures == 0 && silent.contains(span.replica, now)) {
      span.replica =
          host.nearest(span.shard, now).stream()
              .filter(node -> !silent.contains(node, now))
              .findFirst()
              .orElse(span.replica);
      span.reselectMicros = now.monotonicMicros() + RESELECT_MICROS;
    }
  }

  private void send(ShardSpan span, Timestamp until, Now now, Effects out) {
    selectReplica(span, now);
    long waitMicros =
        until.equals(Timestamp.MAX)
            ? Math.clamp(WAIT_MICROS_PER_SPAN * spans.size(), WAIT_MICROS_MIN, WAIT_MICROS_MAX)
            : WAIT_MICROS_MIN;
    int width = Math.max(PROMPT_SPANS_MAX, span.stream.spans.size());
    WatchSpec whole = span.stream.spec;
    var spec =
        new WatchSpec(
            span.range, whole.hasOldValues(), whole.isPrompt() && width == PROMPT_SPANS_MAX);
    span.requested = Optional.of(until);
    paused.remove(span);
    retries.set(span, now.monotonicMicros() + waitMicros + span.congestion.replyMicros());
    out.send(
        span.replica,
        new ParticipantMessage.ChangesRequest(
            span.shard,
            span.id,
            spec,
            span.cursor,
            until,
            waitMicros,
            span.congestion.pageBytes(PROMPT_SPANS_MAX * Limits.PAGE_BYTES_MAX / width)));
  }

  private static long backoffMicros(ShardSpan span) {
    return BACKOFF_MICROS << Math.min(span.failures, DOUBLINGS_MAX);
  }

  private void forget(ShardSpan span) {
    spans.remove(span.id);
    paused.remove(span);
    retries.remove(span);
  }

  /// Ids start at a pseudorandom value, so that replies to subscriptions from before a restart
  /// match no new span (rule C9).
  private long nextId(Now now) {
    if (lastId == 0) {
      lastId = new Digest().add(host.clock(now).packed()).add(now.machineMicros()).value() >>> 2;
    }
    return ++lastId;
  }
}
