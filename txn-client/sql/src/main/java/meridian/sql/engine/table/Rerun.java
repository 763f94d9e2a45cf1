package meridian.sql.engine.table;

/// Ends a run of a statement whose result must not be used. It is not an SQL error, so that no
/// routine can handle it.
public final class Rerun extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// Why the statement has to start again.
  public enum Cause {
    /// A table's stamp is not that of the definition for which the statement was planned.
    DEFINITION_CHANGED,
    /// A row that it has locked, or its snapshot, is newer than what it has read.
    ROW_CHANGED,
    /// It has exceeded the budget of its [Cost].
    TOO_LARGE,
    /// It needs a row's lock, in an attempt that takes none.
    LOCKS_NEEDED
  }

  private final Cause reason;

  public Rerun(Cause reason) {
    super(reason.name(), null, false, false);
    this.reason = reason;
  }

  public Cause reason() {
    return reason;
  }
}
