package meridian.validation;

import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.storage.Version;

/// Encodes a version's timestamp as the slot number of a point read, for a leaderless commit that
/// has no slot yet (rule O20). Clients return the number unchanged, so they need not know of this.
///
/// The number keeps the timestamp modulo 12 days, which is far longer than a transaction lives. Its
/// tag distinguishes it from real slots and from [Observed#AT_VOTE], and lies below the rebuild
/// count.
public final class UnloggedReadCodec {
  private static final int TIMESTAMP_BITS = 46;
  private static final long TAG = 0b10;

  private UnloggedReadCodec() {}

  public static long slotFor(Timestamp version) {
    return (TAG << TIMESTAMP_BITS) | (version.packed() & ((1L << TIMESTAMP_BITS) - 1));
  }

  public static boolean isUnlogged(Observed read) {
    return (RebuildCountCodec.inLog(read.slot()) >>> TIMESTAMP_BITS) == TAG;
  }

  /// Returns whether a read of an unlogged commit has seen this version. A deletion never counts:
  /// it could be collected between a replica's vote and the leader's validation, which must agree.
  static boolean hasSeen(Observed read, Version version) {
    return version.value().isPresent()
        && RebuildCountCodec.inLog(read.slot()) == slotFor(version.ts());
  }
}
