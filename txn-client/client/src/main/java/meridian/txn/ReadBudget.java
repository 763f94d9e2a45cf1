package meridian.txn;

/// Limits the memory for the rows of a session that runs one transaction or watch at a time.
@FunctionalInterface
public interface ReadBudget {
  ReadBudget UNLIMITED = bytes -> {};

  /// Called before rows are kept, with the total that the session will then hold. Must not block.
  ///
  /// @throws InvalidRequest to drop the rows, and fail the read or watch
  void hold(long bytes);
}
