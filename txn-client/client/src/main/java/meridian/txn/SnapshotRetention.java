package meridian.txn;

import java.util.NavigableMap;
import java.util.TreeMap;
import meridian.model.Limits;
import meridian.model.Timestamp;

/// Tracks the snapshots that a session is reading, and periodically asks servers to retain the
/// oldest. Short reads normally finish before any message is sent. A lost message is covered by the
/// next one.
final class SnapshotRetention {
  /// The delay before the first retention request. Servers retain much more history than this
  /// anyway.
  private static final long INITIAL_DELAY_MICROS = 5_000_000;

  /// The interval between retention requests. Servers keep the snapshot even if two in a row are
  /// lost.
  private static final long RENEWAL_MICROS = 10_000_000;

  /// How long a paged scan keeps its snapshot without asking for a page. Nothing tells when the
  /// application has abandoned a scan.
  private static final long SCAN_IDLE_MICROS = 60_000_000;

  private final RequestRegistry requests;

  /// The timers that release the snapshots of paged scans.
  private final NavigableMap<Timestamp, Timers.Timer> scans = new TreeMap<>();

  /// The number of readers of one snapshot, and when the first began.
  private record Hold(int readers, long sinceMicros) {}

  private final NavigableMap<Timestamp, Hold> snapshots = new TreeMap<>();

  private boolean isWaiting;

  /// Whether the session is closed. Later readers are ignored, because they would never be
  /// released.
  private boolean isOver;

  SnapshotRetention(RequestRegistry requests) {
    this.requests = requests;
  }

  /// Registers a reader of a snapshot.
  void begin(Timestamp at) {
    if (isOver) {
      return;
    }
    snapshots.merge(
        at,
        new Hold(1, requests.timers().nowMicros()),
        (held, one) -> new Hold(held.readers() + 1, held.sinceMicros()));
    if (!isWaiting) {
      isWaiting = true;
      requests.timers().after(INITIAL_DELAY_MICROS, this::renewRetention);
    }
  }

  /// Retains a snapshot until no scan has continued at it for a while.
  void continueScan(Timestamp at) {
    Runnable release =
        () -> {
          scans.remove(at);
          end(at);
        };
    Timers.Timer earlier = scans.put(at, requests.timers().after(SCAN_IDLE_MICROS, release));
    if (earlier == null) {
      begin(at);
    } else {
      requests.timers().cancel(earlier);
    }
  }

  /// Releases one reader of a snapshot.
  void end(Timestamp at) {
    snapshots.computeIfPresent(
        at,
        (moment, held) ->
            held.readers() == 1 ? null : new Hold(held.readers() - 1, held.sinceMicros()));
  }

  /// Releases all snapshots permanently.
  void endAll() {
    isOver = true;
    snapshots.clear();
  }

  /// Sends the oldest snapshot timestamp to the first coordinator that responds.
  void requestRetention() {
    if (!snapshots.isEmpty()) {
      long untilMicros = requests.timers().nowMicros() + RENEWAL_MICROS;
      requests.ask(new RetentionRequest(), untilMicros, untilMicros);
    }
  }

  private void renewRetention() {
    // Forget snapshots that have been held for longer than servers will retain one (about a day).
    // Asking for such a snapshot would not preserve it, but would make servers keep a whole day of
    // history.
    long expiredMicros = requests.timers().nowMicros() - 1_000 * Limits.SNAPSHOT_KEPT_MILLIS_MAX;
    snapshots.values().removeIf(held -> held.sinceMicros() < expiredMicros);
    isWaiting = !snapshots.isEmpty();
    if (isWaiting) {
      requestRetention();
      requests.timers().after(RENEWAL_MICROS, this::renewRetention);
    }
  }

  /// Finds a responsive coordinator with a Hello, and then sends it a KeepSnapshot. The Hello is
  /// needed because KeepSnapshot has no reply: the client would not notice if every renewal were
  /// lost on a dead or missing stream.
  private final class RetentionRequest implements RetryingRequest.RequestCallbacks {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return new ClientMessage.Hello(number);
    }

    @Override
    public void onReply(int endpoint, ClientMessage.Reply reply) {
      if (!snapshots.isEmpty()) {
        requests.send(
            endpoint, new ClientMessage.KeepSnapshot(requests.nextNumber(), snapshots.firstKey()));
      }
    }

    @Override
    public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {}

    @Override
    public void onExpired(boolean inDoubt) {}
  }
}
