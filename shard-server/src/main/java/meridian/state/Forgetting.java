package meridian.state;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.node.Now;
import meridian.storage.CorruptRecord;
import meridian.storage.TxnRecord;

/// Drops outcomes that nobody will ask about any more (rule G3). Each replica does so by itself and
/// a little at a time: what is remembered below the watermark makes no difference to anyone.
///
/// Once [meridian.storage.Feature#STATE_BLOCKS] is in use, the state store does this instead.
public final class Forgetting {
  private static final long STEP_MICROS = 100_000;

  /// Outcomes looked at in a step.
  private static final int OUTCOMES_PER_STEP = 2_000;

  private final ShardState shardState;
  private final Predicate<ShardId> isDissolved;
  private long stepMicros;

  /// The last outcome looked at in this pass; those that had to stay lie behind.
  private Optional<TxnId> after = Optional.empty();

  /// Whether more may be forgotten than when this pass began, and whether one is under way.
  private boolean risen;

  private boolean passing;

  /// @param isDissolved whether a shard has gone, and asks nothing any more
  public Forgetting(ShardState shardState, Predicate<ShardId> isDissolved) {
    this.shardState = shardState;
    this.isDissolved = isDissolved;
  }

  /// The watermark has risen, or what is settled elsewhere.
  public void risen() {
    risen = true;
  }

  /// Looks at the next outcomes.
  ///
  /// @throws meridian.storage.CorruptRecord if one among them is stored damaged; nothing has
  ///   changed then
  public void tick(Now now) {
    if (now.monotonicMicros() - stepMicros < STEP_MICROS || !(passing || risen)) {
      return;
    }
    stepMicros = now.monotonicMicros();
    List<TxnRecord> records =
        shardState.versions().outcomes(after, shardState.watermark(), OUTCOMES_PER_STEP);
    if (!passing) {
      passing = true;
      risen = false;
    }
    List<TxnRecord> settled =
        records.stream()
            .filter(record -> shardState.isSettledElsewhere(record, isDissolved))
            .toList();
    settled.forEach(record -> shardState.versions().forget(record.txn()));
    if (settled.size() > OUTCOMES_PER_STEP / 2) {
      stepMicros -= STEP_MICROS; // There is a backlog, so the next tick continues.
    }
    passing = !records.isEmpty();
    after = passing ? Optional.of(records.getLast().txn()) : Optional.empty();
  }

  /// Whether the shard has ceded all its keys, and has forgotten all that it voted on (rule H9).
  public boolean isSpent() {
    Ownership ownership = shardState.ownership();
    try {
      return ownership.ceded().equals(Optional.of(KeyRange.ALL))
          && shardState.isWhole()
          && ownership.migrations().areBefore(shardState.watermark())
          && shardState.versions().outcomes(Optional.empty(), shardState.watermark(), 1).isEmpty();
    } catch (CorruptRecord damaged) {
      return false;
    }
  }
}
