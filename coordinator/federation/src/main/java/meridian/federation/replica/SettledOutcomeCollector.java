package meridian.federation.replica;

import java.util.List;
import java.util.Optional;
import meridian.federation.validate.SettlementProgress;
import meridian.model.TxnId;
import meridian.state.VersionStore;
import meridian.storage.CorruptRecord;
import meridian.storage.TxnRecord;

/// Incrementally deletes the outcomes of settled transactions: those that all participants have
/// decided. The caller may pass an older [SettlementProgress] to retain more.
final class SettledOutcomeCollector {
  private static final int ROWS_PER_STEP = 2_000;

  private final VersionStore versions;
  private Optional<SettlementProgress> lastPass = Optional.empty();
  private Optional<TxnId> cursor = Optional.empty();

  SettledOutcomeCollector(VersionStore versions) {
    this.versions = versions;
  }

  /// Deletes one batch of outcomes that no participant needs any more. A new pass over the outcomes
  /// starts only if `settlement` has changed.
  void forget(SettlementProgress settlement) {
    if (cursor.isEmpty()) {
      if (lastPass.equals(Optional.of(settlement))) {
        return;
      }
      lastPass = Optional.of(settlement);
    }
    List<TxnRecord> outcomes;
    try {
      outcomes = versions.outcomes(cursor, settlement.watermark(), ROWS_PER_STEP);
    } catch (CorruptRecord damaged) {
      // End the pass instead of erasing the state. The scrub has the range repaired (rule D15).
      outcomes = List.of();
    }
    outcomes.stream()
        .filter(outcome -> settlement.covers(outcome.txn(), outcome.participants()))
        .forEach(outcome -> versions.forget(outcome.txn()));
    cursor = outcomes.isEmpty() ? Optional.empty() : Optional.of(outcomes.getLast().txn());
  }
}
