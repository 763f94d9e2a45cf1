package meridian.revision;

/// Reports that a requested revision cannot be read.
public final class RevisionUnavailable extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isCompacted;

  RevisionUnavailable(long revision, boolean isCompacted) {
    super("revision " + revision + (isCompacted ? " is compacted" : " is in the future"));
    this.isCompacted = isCompacted;
  }

  /// Whether the revision is too old. Otherwise it has not been reached yet.
  public boolean isCompacted() {
    return isCompacted;
  }
}
