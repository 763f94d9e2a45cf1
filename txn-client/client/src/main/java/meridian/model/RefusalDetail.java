package meridian.model;

/// Internal: what Meridian's own components need to know about a refusal beyond its [ErrorReason],
/// so that none of them depends on the wording of a message.
public sealed interface RefusalDetail {
  /// The cases that need no further data. The order defines the wire format.
  enum Plain implements RefusalDetail {
    /// The reason says all that a program needs.
    NONE,

    /// The request concerns rights, but the cluster has no users.
    NO_USERS,

    /// The request has an id whose earlier result a rebuild may have lost (rule N35).
    LOST_RECEIPTS,

    /// A member of a federation has used its quota for the day (rule J10).
    QUOTA_SPENT,

    /// The timestamp of a read or a watch is too far ahead of the coordinator's clock (rule K6).
    FUTURE_TIMESTAMP
  }

  /// A user may not read or write a range.
  ///
  /// @param key the start of the range
  record MissingRight(String user, boolean isWrite, Key key) implements RefusalDetail {}

  /// A member of a federation may not write a key.
  record MissingMemberRight(String member, Key key) implements RefusalDetail {}
}
