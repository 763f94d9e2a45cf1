package meridian.txn;

import java.util.NavigableMap;
import java.util.TreeMap;
import meridian.model.Limits;
import meridian.model.Timestamp;

/// The moments of the past that a session is reading, so that servers keep what there was then. The
/// oldest is named again and again; whoever reads for a short while never gets to that. If it is
/// lost on the way, the next one makes up for it.
final class Keeping {
  /// So long one may read before anybody is told; servers keep much more than that anyway.
  private static final long FIRST_MICROS = 5_000_000;

  /// Two of these in a row may be lost without servers forgetting the moment.
  private static final long AGAIN_MICROS = 10_000_000;

  private final Requests requests;

  /// How many read as of one timestamp, and since when.
  private record Hold(int readers, long sinceMicros) {}

  private final NavigableMap<Timestamp, Hold> moments = new TreeMap<>();

  private boolean isWaiting;

  /// Whether nobody will read any more. An attempt that begins nevertheless is never ended.
  private boolean isOver;

  Keeping(Requests requests) {
    this.requests = requests;
  }

  /// Somebody begins to read as of a moment.
  void begin(Timestamp at) {
    if (isOver) {
      return;
    }
    moments.merge(
        at,
        new Hold(1, requests.timers().nowMicros()),
        (held, one) -> new Hold(held.readers() + 1, held.sinceMicros()));
    if (!isWaiting) {
      isWaiting = true;
      requests.timers().after(FIRST_MICROS, this::tellAgain);
    }
  }

  /// One of those who read as of a moment has ended.
  void end(Timestamp at) {
    moments.computeIfPresent(
        at,
        (moment, held) ->
            held.readers() == 1 ? null : new Hold(held.readers() - 1, held.sinceMicros()));
  }

  /// Nobody reads any more.
  void endAll() {
    isOver = true;
    moments.clear();
  }

  /// Names the oldest moment, to the first coordinator that answers.
  void tell() {
    if (!moments.isEmpty()) {
      long untilMicros = requests.timers().nowMicros() + AGAIN_MICROS;
      requests.ask(new Naming(), untilMicros, untilMicros);
    }
  }

  private void tellAgain() {
    // Servers no longer keep such a snapshot. Asked for it, they would keep a whole day instead.
    long expiredMicros = requests.timers().nowMicros() - 1_000 * Limits.SNAPSHOT_KEPT_MILLIS_MAX;
    moments.values().removeIf(held -> held.sinceMicros() < expiredMicros);
    isWaiting = !moments.isEmpty();
    if (isWaiting) {
      tell();
      requests.timers().after(AGAIN_MICROS, this::tellAgain);
    }
  }

  /// Finds a coordinator that answers, then names the moment to it. That itself is not answered: on
  /// a stream that is dead, or while there is none, it would be lost time and again.
  private final class Naming implements Exchange.Asker {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return new ClientMessage.Hello(number);
    }

    @Override
    public void onReply(int endpoint, ClientMessage.Reply reply) {
      if (!moments.isEmpty()) {
        requests.send(
            endpoint, new ClientMessage.KeepSnapshot(requests.nextNumber(), moments.firstKey()));
      }
    }

    @Override
    public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {}

    @Override
    public void onExpired(boolean inDoubt) {}
  }
}
