package meridian.validation;

import java.util.List;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.state.ReadTimestampFloors;
import meridian.storage.Version;

/// Chooses the timestamp of a YES, so that timestamp order matches conflict order and closed
/// snapshots do not change (rules K1, K2).
public final class VoteTimestamps {
  private VoteTimestamps() {}

  /// Returns the smallest timestamp, no less than the proposed one, that exceeds `above`, the
  /// closed timestamp, and every committed read and write of the keys that the part writes. If the
  /// part has a lane, the result is in step with it, but may lie beyond its end (rule K20).
  public static Timestamp of(
      TxnPart part, Timestamp above, ReadTimestampFloors floors, LogTail tail) {
    Timestamp floor = Timestamp.max(above, tail.closedTimestamp());
    floor = Timestamp.max(floor, part.snapshot());
    if (!part.deletedRanges().isEmpty() || part.staged().isPresent()) {
      // The log's largest timestamp bounds every version and read in the deleted ranges, so no scan
      // is needed (rules X12, L45).
      floor = Timestamp.max(floor, tail.tsMax());
    }
    boolean isUntouched =
        part.writes() instanceof WriteBlock block
            && floors.isEmpty()
            && !tail.mayHaveSince(block, part.ts());
    for (Write write : isUntouched ? List.<Write>of() : part.writes()) {
      floor = Timestamp.max(floor, floors.at(write.key()));
      // Skip versions older than the proposed timestamp, which cannot affect the result.
      floor =
          Timestamp.max(
              floor,
              tail.latestSince(write.key(), part.ts()).map(Version::ts).orElse(Timestamp.ZERO));
    }
    if (floor.isBefore(part.ts())) {
      return part.ts();
    }
    return part.lane().isPresent() ? part.lane().get().roundUp(floor.next()) : floor.next();
  }
}
