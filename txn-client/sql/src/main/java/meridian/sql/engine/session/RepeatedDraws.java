package meridian.sql.engine.session;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.LongSupplier;
import meridian.model.Limits;

/// Lets a statement that starts again for its size draw the same values from its sequences. A large
/// load would otherwise begin with a gap as long as the transaction's buffer.
final class RepeatedDraws {
  private static final int RECORDED_MAX = 4 * Limits.TXN_KEYS_MAX;

  private Map<Long, Queue<Long>> recorded = Map.of();
  private Map<Long, Queue<Long>> spare = Map.of();
  private int count;

  long draw(long sequence, LongSupplier fresh) {
    Queue<Long> earlier = spare.get(sequence);
    long taken = earlier == null || earlier.isEmpty() ? fresh.getAsLong() : earlier.remove();
    if (count < RECORDED_MAX) {
      count++;
      if (recorded.isEmpty()) {
        recorded = new HashMap<>(); // Most transactions draw nothing.
      }
      recorded.computeIfAbsent(sequence, _ -> new ArrayDeque<>()).add(taken);
    }
    return taken;
  }

  boolean isRepeating(long sequence) {
    Queue<Long> earlier = spare.get(sequence);
    return earlier != null && !earlier.isEmpty();
  }

  /// Makes the next draws repeat those of the run that has just been undone.
  void repeat() {
    Map<Long, Queue<Long>> undone = recorded;
    spare.forEach(
        (sequence, left) -> undone.computeIfAbsent(sequence, _ -> new ArrayDeque<>()).addAll(left));
    clear();
    spare = undone;
  }

  void clear() {
    if (count > 0 || !spare.isEmpty()) {
      recorded = new HashMap<>();
      spare = Map.of();
      count = 0;
    }
  }
}
