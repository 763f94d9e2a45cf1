package meridian.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Internal: the prefixes that range deletions never affect (rule X15). They hold the rows of
/// leases, and the stored results of requests with an idempotency key. If a lease's rows were
/// deleted, its keys would never expire. If a stored result were deleted, a retry of its request
/// would run again.
public final class ReservedKeys {
  /// The reserved ranges, in key order.
  private static final List<KeyRange> RANGES =
      List.of(KeyRange.prefix(LeaseSpace.ROOT), KeyRange.prefix(UserSpace.RECEIPTS.root()));

  private ReservedKeys() {}

  /// The parts of a range that are not reserved.
  public static List<KeyRange> outside(KeyRange range) {
    List<KeyRange> parts = new ArrayList<>();
    Key start = Key.EMPTY.next(); // skip the empty key, which is invalid in an outcome token
    for (KeyRange reserved : RANGES) {
      parts.add(KeyRange.of(start, reserved.start()));
      start = reserved.end().orElseThrow();
    }
    parts.add(KeyRange.from(start));
    return parts.stream().map(range::intersect).filter(part -> !part.isEmpty()).toList();
  }

  /// Returns an error if the range overlaps a reserved prefix.
  public static Optional<Complaint> complaintAboutDeleting(KeyRange range) {
    return RANGES.stream()
        .filter(range::overlaps)
        .findFirst()
        .map(
            reserved ->
                Complaint.invalid(
                    "the prefix %s is reserved: delete a range outside it"
                        .formatted(reserved.start())));
  }
}
