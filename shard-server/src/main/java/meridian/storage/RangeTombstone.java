package meridian.storage;

import java.util.List;
import java.util.Optional;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// A committed range deletion. It hides the older values in its range (rule X12), until a
/// background sweep replaces it with per-key deletions.
///
/// @param ts the commit timestamp
/// @param slot the slot of the entry that made it visible
/// @param unswept the keys that the sweep has not reached yet
/// @param sweptSlot the slot of its latest incomplete sweep, which may have skipped keys, or zero
///   (rule X13)
/// @param ordinal its position among the tombstones of a parcel, from one, since those share a
///   slot; zero for the shard's own
public record RangeTombstone(
    KeyRange range, Timestamp ts, long slot, KeyRange unswept, long sweptSlot, int ordinal) {
  /// The fixed size charged per tombstone. It exceeds the encoded overhead, so that a limit on
  /// bytes also bounds the time to search all tombstones.
  private static final int OVERHEAD_BYTES = 256;

  /// Identifies a tombstone within its shard.
  public record Id(long slot, KeyRange range, int ordinal) {
    public static Id of(Command.Sweep sweep) {
      return new Id(sweep.slot(), sweep.range(), sweep.ordinal());
    }
  }

  public RangeTombstone(KeyRange range, Timestamp ts, long slot) {
    this(range, ts, slot, range, 0, 0);
  }

  public Id id() {
    return new Id(slot, range, ordinal);
  }

  /// Returns the entry that deletes some of the hidden keys.
  public Command.Sweep sweep(List<Key> keys, KeyRange rest, boolean isComplete) {
    return new Command.Sweep(slot, range, keys, rest, isComplete, ordinal, false);
  }

  /// Returns the entry that makes replicas drop all hidden versions without reading them.
  public Command.Sweep purge() {
    return new Command.Sweep(slot, range, List.of(), KeyRange.NONE, true, ordinal, true);
  }

  /// Returns the deletion that readers see in place of a hidden value.
  public Version deletion() {
    return new Version(ts, slot, Optional.empty());
  }

  /// Returns the approximate size of a range's tombstone in the shard metadata.
  public static long sizeBytes(KeyRange range) {
    return OVERHEAD_BYTES + 2L * (range.start().size() + range.end().map(Key::size).orElse(0));
  }
}
