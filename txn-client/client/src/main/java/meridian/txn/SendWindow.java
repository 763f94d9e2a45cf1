package meridian.txn;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Write;
import meridian.txn.ClientMessage.Request;

/// Limits the bytes of large requests in flight, and queues further ones in arrival order. In this
/// queue they need no extra memory and can still be cancelled, unlike on a stream or at a
/// coordinator. Small requests do not wait.
final class SendWindow {
  /// The size from which a request counts as large, and is subject to the window.
  private static final long LARGE_BYTES = 64 * 1024;

  /// The maximum bytes of unanswered large requests. It lets the next request be in transit while
  /// one executes.
  private static final long BYTES_MAX = 2L * Limits.TXN_BYTES_MAX;

  private final SequencedMap<RetryingRequest, Long> sent = new LinkedHashMap<>();
  private final SequencedMap<RetryingRequest, Long> waiting = new LinkedHashMap<>();
  private long sentBytes;

  /// Returns the approximate size of a commit or a block, or 0 for any other request.
  static long bytes(Request request) {
    if (request instanceof ClientMessage.ToStage toStage) {
      return toStage.asCommit().map(SendWindow::bytes).orElse(0L);
    }
    return request instanceof ClientMessage.Commit commit
        ? Loops.sum(commit.writes(), Write::sizeBytes)
            + Loops.sum(commit.reads(), SendWindow::bytes)
        : 0;
  }

  private static long bytes(ClientMessage.ShardRead read) {
    return 2L * read.observed().range().start().size();
  }

  static boolean isLarge(long bytes) {
    return bytes >= LARGE_BYTES;
  }

  /// Whether a request may be sent now. If not, it is queued, and [RetryingRequest#send] is called
  /// when it fits in the window.
  boolean enter(RetryingRequest exchange, long bytes) {
    if (!isLarge(bytes) || sent.containsKey(exchange)) {
      return true;
    }
    boolean isNext = waiting.isEmpty() || waiting.firstEntry().getKey() == exchange;
    if (isNext && fits(bytes)) {
      waiting.remove(exchange);
      sent.put(exchange, bytes);
      sentBytes += bytes;
      return true;
    }
    waiting.putIfAbsent(exchange, bytes);
    return false;
  }

  /// Removes a finished or refused request, and sends waiting ones.
  void leave(RetryingRequest exchange) {
    boolean waited = waiting.remove(exchange) != null;
    Long bytes = sent.remove(exchange);
    if (bytes != null) {
      sentBytes -= bytes;
    }
    if (waited || bytes != null) {
      sendNext();
    }
  }

  private void sendNext() {
    while (!waiting.isEmpty() && fits(waiting.firstEntry().getValue())) {
      RetryingRequest next = waiting.firstEntry().getKey();
      next.send();
      if (waiting.containsKey(next)) {
        return; // no endpoint is usable; the request polls for one itself
      }
    }
  }

  private boolean fits(long bytes) {
    return sent.isEmpty() || sentBytes + bytes <= BYTES_MAX;
  }
}
