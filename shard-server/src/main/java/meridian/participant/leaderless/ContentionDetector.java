package meridian.participant.leaderless;

import java.util.ArrayDeque;
import java.util.Deque;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;

/// Detects contention that is spread over a shard, as opposed to a few busy keys or one client that
/// needs the leader (rule O15). It samples the first written key of each transaction.
final class ContentionDetector {
  private static final int SAMPLES = 64;

  private record Sample(Key key, TxnId txn, Timestamp ts, boolean isContended) {}

  private final int contendedKeysMax;
  private final Deque<Sample> recent = new ArrayDeque<>();

  ContentionDetector(int contendedKeysMax) {
    this.contendedKeysMax = contendedKeysMax;
  }

  void add(TxnPart part, boolean needsLeader) {
    if (part.writes().isEmpty()) {
      return;
    }
    Key key = part.writes().getFirst().key();
    boolean isContended = needsLeader && hasConcurrentWriter(key, part.txn());
    recent.add(new Sample(key, part.txn(), part.ts(), isContended));
    if (recent.size() > SAMPLES) {
      recent.remove();
    }
  }

  private boolean hasConcurrentWriter(Key key, TxnId txn) {
    return recent.stream()
        .filter(other -> other.key().equals(key) && !other.txn().isSameTransaction(txn))
        .anyMatch(other -> txn.begin().isBefore(other.ts()));
  }

  /// Returns whether too many keys are contended, and if so, starts a new measurement.
  boolean takeAlarm() {
    if (recent.size() <= contendedKeysMax) {
      return false;
    }
    long keys = recent.stream().filter(Sample::isContended).map(Sample::key).distinct().count();
    boolean isWidespread = keys > contendedKeysMax;
    if (isWidespread) {
      recent.clear();
    }
    return isWidespread;
  }
}
