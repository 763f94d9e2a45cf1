package meridian.federation.transfer;

import meridian.federation.validate.Settlement;

/// Limits local garbage collection to what the chain allowed at a checkpoint (rule D8).
public record CollectionLimit(long height, long horizonSlot, Settlement settlement) {}
