package meridian.storage;

import meridian.model.ShardId;

/// Thrown when stored data differs from what was written, or cannot be read. The data is never
/// served, and must be repaired from a peer.
public final class CorruptRecord extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient ShardId shard;
  private final transient StateExtent extent;

  public CorruptRecord(ShardId shard, StateExtent extent, String cause) {
    super(extent + " of " + shard + " are damaged: " + cause);
    this.shard = shard;
    this.extent = extent;
  }

  public ShardId shard() {
    return shard;
  }

  /// Returns the part of the state that cannot be read.
  public StateExtent extent() {
    return extent;
  }
}
