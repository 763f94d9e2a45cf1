package meridian.model;

/// The reason that a request failed. Applications should test this instead of the error message.
///
/// Later releases may add reasons, but only at the end: the order defines the wire format.
public enum ErrorReason {
  /// The request is malformed, or cannot be applied to the current state.
  INVALID_ARGUMENT,
  /// The credentials are missing, wrong or no longer valid.
  UNAUTHENTICATED,
  /// The user lacks a required privilege.
  PERMISSION_DENIED,
  /// The named object does not exist.
  NOT_FOUND,
  /// The request exceeds a fixed limit.
  LIMIT_EXCEEDED,
  /// The versions at the read timestamp have been garbage-collected.
  SNAPSHOT_TOO_OLD,
  /// The transaction conflicted with another and was aborted.
  CONFLICT,
  /// The cluster is overloaded or out of space. Nothing has changed.
  RESOURCE_EXHAUSTED,
  /// The cluster did not answer in time, or the caller stopped waiting. Nothing has changed.
  UNAVAILABLE,
  /// The change may or may not have taken effect.
  OUTCOME_UNKNOWN
}
