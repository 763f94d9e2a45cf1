package meridian.participant.migration;

import meridian.model.Timestamp;

/// Decides whether a [MigrationCopier] makes progress (rule H10). Copying the versions that existed
/// at its start earns credit, and all work spends it. Those versions are finite, so no load can
/// keep a copy going for ever.
final class CopyProgressBudget {
  /// The credit earned per copied byte of the original data. Concurrent client writes may thus
  /// cause up to four fifths of the copy's work.
  private static final int EARNED_PER_BYTE = 5;

  /// The cost of one lookup, expressed in bytes of a chunk.
  private static final int LOOKUP_BYTES = 128;

  private final Timestamp begun;
  private long bytes;

  /// Creates a budget with no credit.
  ///
  /// @param begun an upper bound for the timestamps of the versions that exist when the copy starts
  CopyProgressBudget(Timestamp begun) {
    this.begun = begun;
  }

  /// Credits original data that an earlier leader has copied, and this one has read once more.
  void passed(int keys, long sizeBytes) {
    bytes += EARNED_PER_BYTE * ((long) LOOKUP_BYTES * keys + sizeBytes);
  }

  void read(Timestamp version, long sizeBytes) {
    if (!version.isAfter(begun)) {
      bytes += EARNED_PER_BYTE * (LOOKUP_BYTES + sizeBytes);
    }
  }

  /// Charges the cost of a chunk. Debt is not carried over, so that a copy can recover from a
  /// burst.
  ///
  /// @return whether credit is left
  boolean spend(int lookups, long readBytes) {
    bytes = Math.max(0, bytes - (long) LOOKUP_BYTES * lookups - readBytes);
    return bytes > 0;
  }
}
