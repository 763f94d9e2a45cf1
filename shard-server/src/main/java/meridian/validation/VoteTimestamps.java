package meridian.validation;

import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.state.Floors;
import meridian.storage.Version;

/// The timestamp of a YES (rules K1, K2).
public final class VoteTimestamps {
  private VoteTimestamps() {}

  /// The smallest timestamp that is above every floor of what it touches, and no less than
  /// proposed.
  public static Timestamp of(TxnPart part, Timestamp above, Floors floors, Tail tail) {
    Timestamp floor = Timestamp.max(above, tail.closedTimestamp());
    floor = Timestamp.max(floor, part.snapshot());
    if (!part.deletedRanges().isEmpty()) {
      // Above every version and every read in the ranges, without a scan (rule X12).
      floor = Timestamp.max(floor, tail.tsMax());
    }
    for (Write write : part.writes()) {
      floor = Timestamp.max(floor, floors.at(write.key()));
      // What is older than proposed raises nothing.
      floor =
          Timestamp.max(
              floor,
              tail.latestSince(write.key(), part.ts()).map(Version::ts).orElse(Timestamp.ZERO));
    }
    return floor.isBefore(part.ts()) ? part.ts() : floor.next();
  }
}
