package meridian.model;

import java.util.List;
import java.util.Optional;

/// Internal: a request's rejection, with a machine-readable reason and a human-readable message.
public record Complaint(ErrorReason reason, String message, RefusalDetail detail) {
  public Complaint(ErrorReason reason, String message) {
    this(reason, message, RefusalDetail.Plain.NONE);
  }

  public static Complaint invalid(String message) {
    return new Complaint(ErrorReason.INVALID_ARGUMENT, message);
  }

  public static Complaint futureTimestamp(String message) {
    return new Complaint(
        ErrorReason.INVALID_ARGUMENT, message, RefusalDetail.Plain.FUTURE_TIMESTAMP);
  }

  public static Complaint overLimit(String message) {
    return new Complaint(ErrorReason.LIMIT_EXCEEDED, message);
  }

  /// Validates a write, and returns the error if it is invalid.
  public static Optional<Complaint> about(Write write) {
    return Limits.complaintAbout(write)
        .map(write.key().isEmpty() ? Complaint::invalid : Complaint::overLimit);
  }

  /// Returns an error if `count` exceeds the limit on range deletions per transaction.
  public static Optional<Complaint> aboutDeletedRanges(int count) {
    return count <= Limits.TXN_DELETED_RANGES_MAX
        ? Optional.empty()
        : Optional.of(
            overLimit(
                "the transaction deletes %d ranges, the limit is %d: split it"
                    .formatted(count, Limits.TXN_DELETED_RANGES_MAX)));
  }

  /// Validates a range, and returns the error if it is invalid.
  public static Optional<Complaint> about(KeyRange range) {
    Optional<String> complaint = Limits.complaintAbout(range);
    if (complaint.isEmpty()) {
      return Optional.empty();
    }
    return Limits.complaintAboutBound(range.start())
        .or(() -> range.end().flatMap(Limits::complaintAboutBound))
        .map(Complaint::overLimit)
        .or(() -> complaint.map(Complaint::invalid));
  }

  /// Checks for a value that release 0.5.0 could not read.
  public static Optional<Complaint> aboutUnportableValue(List<Write> writes, boolean isFederated) {
    for (Write write : Write.unlessBlock(writes)) {
      if (write instanceof Write.Put put && put.value().size() > Limits.PORTABLE_VALUE_BYTES_MAX) {
        return Optional.of(
            overLimit(
                "the value has %d bytes, the limit is %d %s: cut it into several keys"
                    .formatted(
                        put.value().size(),
                        Limits.PORTABLE_VALUE_BYTES_MAX,
                        isFederated ? "in a federation" : "until `admin upgrade finish`")));
      }
    }
    return Optional.empty();
  }
}
