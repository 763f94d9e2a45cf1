package meridian.sql.engine.session;

import meridian.sql.engine.types.SqlState;

/// Limits the prepared statements and the cursors that a session keeps between its statements.
///
/// @param countMax for each of the two kinds
public record Quota(int countMax, Budget memory) {
  public static final Quota UNLIMITED = new Quota(Integer.MAX_VALUE, _ -> () -> {});

  /// Memory that several sessions may share.
  public interface Budget {
    /// Reserves memory or throws, and returns the action that gives it back.
    Runnable reserve(long bytes);
  }

  void checkCount(int present, String kind) {
    if (present >= countMax) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "a connection may have %d %s: close some", countMax, kind);
    }
  }
}
