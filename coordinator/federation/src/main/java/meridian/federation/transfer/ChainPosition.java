package meridian.federation.transfer;

import meridian.federation.validate.Validator;
import meridian.model.Timestamp;
import meridian.state.ShardState;

/// What a [CheckpointReader] needs to tell the state after one block from later ones.
record ChainPosition(GarbageCollectionLimit limit, long slot, Timestamp ctsMax) {
  /// Returns the position after the last applied block.
  static ChainPosition of(Validator validator) {
    ShardState state = validator.state();
    return new ChainPosition(
        new GarbageCollectionLimit(
            validator.applied().head().height(), state.horizonSlot(), validator.settlement()),
        state.slot(),
        state.ctsMax());
  }

  long height() {
    return limit.height();
  }
}
