package meridian.validation;

import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.storage.Version;

/// Encodes a version's timestamp as the slot number of a point read, for a leaderless commit that
/// has no slot yet (rule O20). Clients return the number unchanged.
public final class UnloggedReadCodec {
  private UnloggedReadCodec() {}

  public static long slotFor(Timestamp version) {
    return Observed.unloggedSlot(version);
  }

  public static boolean isUnlogged(Observed read) {
    return read.isUnlogged();
  }

  /// Returns whether a read of an unlogged commit has seen this version. A deletion never counts:
  /// it could be collected between a replica's vote and the leader's validation, which must agree.
  static boolean hasSeen(Observed read, Version version) {
    return version.value().isPresent()
        && RebuildCountCodec.inLog(read.slot()) == slotFor(version.ts());
  }
}
