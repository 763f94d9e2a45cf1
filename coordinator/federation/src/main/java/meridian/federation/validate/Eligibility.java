package meridian.federation.validate;

/// Whether the next block may include an admitted submission.
public enum Eligibility {
  READY,
  /// Only a later block may include the submission.
  NOT_YET,
  /// The chain already contains the submission, does not need it, or has no quota left for it
  /// today.
  OBSOLETE
}
