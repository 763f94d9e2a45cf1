package meridian.gateway.kv;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.client.Revision;
import meridian.client.Watch;

/// Sends the responses of a call that follows a watch. Its thread wakes only for a revision, a
/// heartbeat or the end of the call.
final class WatchStream {
  private static final long HEARTBEAT_MILLIS_MIN = 100;

  /// Exceeds the interval of a watch's progress reports. Heartbeats must not keep a caller at a
  /// gateway that is cut off.
  private static final Duration STALL_MAX = Duration.ofSeconds(30);

  private final Responder responder;
  private final Optional<Duration> heartbeat;
  private long sentNanos = System.nanoTime();

  /// @param heartbeat the request's field of that name
  WatchStream(Responder responder, Optional<String> heartbeat) {
    this.responder = responder;
    this.heartbeat =
        heartbeat.map(text -> MessageFields.shortDuration("heartbeat", text, HEARTBEAT_MILLIS_MIN));
  }

  void send(Message response) {
    responder.send(response);
    sentNanos = System.nanoTime();
  }

  /// Follows a watch, and returns the failure with which the call ends.
  CallFailure follow(Watch watch, Consumer<Revision> onRevision, Runnable onSilence) {
    responder.whenUnwanted(watch::close);
    long progressNanos = System.nanoTime();
    while (responder.isWanted()) {
      if (deliverNext(watch, onRevision)) {
        progressNanos = System.nanoTime();
      } else if (heartbeat.isPresent()
          && System.nanoTime() - progressNanos >= STALL_MAX.toNanos()) {
        return new CallFailure(
            FailureReason.UNAVAILABLE,
            "the watch has made no progress for "
                + STALL_MAX.toSeconds()
                + " s: resume it at another gateway");
      }
      if (!untilHeartbeat().isPositive()) {
        onSilence.run();
        sentNanos = System.nanoTime();
      }
    }
    return responder.whyUnwanted();
  }

  private boolean deliverNext(Watch watch, Consumer<Revision> onRevision) {
    Optional<Revision> revision = watch.poll(Collections.min(List.of(untilHeartbeat(), STALL_MAX)));
    revision.ifPresent(onRevision);
    return revision.isPresent();
  }

  private Duration untilHeartbeat() {
    return heartbeat
        .map(interval -> interval.minusNanos(System.nanoTime() - sentNanos))
        .orElse(STALL_MAX);
  }
}
