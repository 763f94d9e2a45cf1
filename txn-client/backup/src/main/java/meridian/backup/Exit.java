package meridian.backup;

/// What the exit codes of these commands say; those of sysexits.
final class Exit {
  /// Everything worked.
  static final int OK = 0;

  /// It was called wrongly.
  static final int USAGE = 64;

  /// The input is not what it should be: a backup that is damaged or unfinished.
  static final int DATA = 65;

  /// No coordinator answers, or the cluster refuses.
  static final int UNAVAILABLE = 69;

  /// The target holds something that this would mix with or replace.
  static final int OCCUPIED = 73;

  /// A file could not be read or written.
  static final int IO = 74;

  /// The cluster no longer has the moment, or the keys that a restore has written.
  static final int GONE = 75;

  private Exit() {}
}
