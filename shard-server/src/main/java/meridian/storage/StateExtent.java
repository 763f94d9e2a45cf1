package meridian.storage;

import java.util.Optional;
import meridian.model.KeyRange;
import meridian.model.TxnId;

/// A contiguous part of a shard's stored state: the unit of damage, of repair and of transfer.
public sealed interface StateExtent {
  /// Returns the keys that can have a version in this extent.
  default KeyRange keys() {
    return this instanceof Versions(RowSpan span) ? span.keys() : KeyRange.NONE;
  }

  record Versions(RowSpan span) implements StateExtent {
    @Override
    public String toString() {
      return "the keys " + span.keys();
    }
  }

  /// The outcomes of the transactions whose ids are in `(after, through]`. An empty bound is open.
  record Outcomes(Optional<TxnId> after, Optional<TxnId> through) implements StateExtent {

    @Override
    public String toString() {
      return "the outcomes of transactions"
          + after.map(txn -> " after " + txn).orElse("")
          + through.map(txn -> " through " + txn).orElse("");
    }
  }
}
