package meridian.txn;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Write;
import meridian.txn.ClientMessage.Request;

/// Has large requests take turns, in the order in which they came. So they wait where that costs no
/// memory and they can still be called off, and not on a stream or at a coordinator. Small requests
/// do not wait.
final class SendWindow {
  /// A request of fewer bytes is small.
  private static final long LARGE_BYTES = 64 * 1024;

  /// Most bytes of large requests that have been sent and not been answered: while one is carried
  /// out, the next is on its way.
  private static final long BYTES_MAX = 2L * Limits.TXN_BYTES_MAX;

  private final SequencedMap<Exchange, Long> sent = new LinkedHashMap<>();
  private final SequencedMap<Exchange, Long> waiting = new LinkedHashMap<>();
  private long sentBytes;

  /// About how many bytes a request takes, where that may be many.
  static long bytes(Request request) {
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

  /// Whether a request may be sent now. If not, `Exchange.send` is called when its turn has come.
  boolean enter(Exchange exchange, long bytes) {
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

  /// A request is over, or was refused: others may be sent.
  void leave(Exchange exchange) {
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
      Exchange next = waiting.firstEntry().getKey();
      next.send();
      if (waiting.containsKey(next)) {
        return; // there is nobody to send it to, and it looks for somebody by itself
      }
    }
  }

  private boolean fits(long bytes) {
    return sent.isEmpty() || sentBytes + bytes <= BYTES_MAX;
  }
}
