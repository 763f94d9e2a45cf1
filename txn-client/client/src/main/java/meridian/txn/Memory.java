package meridian.txn;

import meridian.model.Timestamp;

/// What somebody has seen of the store. Whatever is done with a memory comes after all that is in
/// it; what others do over the same connection, with memories of their own, is no matter to it.
/// Only to be used by whoever has the session.
public final class Memory {
  /// The largest timestamp of anything read or committed. What commits later gets a larger one.
  private Timestamp seen = Timestamp.ZERO;

  private final ReadBudget budget;

  public Memory() {
    this(ReadBudget.UNLIMITED);
  }

  public Memory(ReadBudget budget) {
    this.budget = budget;
  }

  ReadBudget budget() {
    return budget;
  }

  public Timestamp seen() {
    return seen;
  }

  /// Makes everything that commits from now on come after a timestamp.
  public void saw(Timestamp ts) {
    seen = Timestamp.max(seen, ts);
  }
}
