package meridian.participant.maintenance;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.state.ShardState;
import meridian.storage.CorruptRecord;
import meridian.storage.TxnRecord;

/// Finds the shards that a `Collect` has to name: the other participants of the outcomes that are
/// old enough to be forgotten (rule G6). It samples the stored outcomes, so it needs nothing from
/// earlier leaders. An outcome that it misses stays until a later sample finds one of the same
/// participants.
final class AwaitedParticipants {
  /// Naming this many shards is cheaper than a sample.
  private static final int ALWAYS_NAMED_MAX = 5;

  private static final int SAMPLE_OUTCOMES = 1_000;

  private final ShardState state;
  private final long retentionMillis;

  /// The participants found, each with the watermark up to which it is named. They remain for a
  /// retention period, since later outcomes probably have them too.
  private final SortedMap<ShardId, Timestamp> namedUntil = new TreeMap<>();

  /// The position and the end of the current pass over the outcomes.
  private Optional<TxnId> after = Optional.empty();

  private Timestamp passEnd = Timestamp.ZERO;

  AwaitedParticipants(ShardState state, long retentionMillis) {
    this.state = state;
    this.retentionMillis = retentionMillis;
  }

  /// Returns the entries of `resolved` to log with a watermark.
  SortedMap<ShardId, Timestamp> select(
      SortedMap<ShardId, Timestamp> resolved, Timestamp watermark) {
    SortedMap<ShardId, Timestamp> named = new TreeMap<>();
    if (resolved.size() > ALWAYS_NAMED_MAX && sample(watermark)) {
      namedUntil.keySet().stream()
          .filter(resolved::containsKey)
          .forEach(id -> named.put(id, resolved.get(id)));
    } else {
      named.putAll(resolved);
    }
    named.remove(state.shard());
    return named;
  }

  /// @return false if an outcome is damaged. The scrubber has it repaired
  private boolean sample(Timestamp watermark) {
    namedUntil.values().removeIf(watermark::isAfter);
    try {
      if (after.isEmpty() || !continuePass(watermark)) {
        after = Optional.empty();
        passEnd = watermark;
        continuePass(watermark);
      }
      return true;
    } catch (CorruptRecord damaged) {
      return false;
    }
  }

  /// @return whether the pass had outcomes left
  private boolean continuePass(Timestamp watermark) {
    List<TxnRecord> outcomes = state.versions().outcomes(after, passEnd, SAMPLE_OUTCOMES);
    Timestamp until = watermark.plusMillis(retentionMillis);
    for (TxnRecord outcome : outcomes) {
      outcome.participants().forEach(id -> namedUntil.put(id, until));
      after = Optional.of(outcome.txn());
    }
    return !outcomes.isEmpty();
  }
}
