package meridian.federation.validate;

/// Whether the next block may take an admitted submission.
public enum Eligibility {
  READY,
  /// A later block may.
  NOT_YET,
  /// The chain has it already, or has no use for it.
  OBSOLETE
}
