package meridian.sql.engine.eval;

import java.util.List;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// The state of one run of a statement.
///
/// @param slots the values of outer columns and locals, and results that are kept for reuse
public record Frame(
    Context context, List<@Nullable Object> parameters, @Nullable Object[] slots, Memory memory) {
  public static final @Nullable Object[] NO_ROW = {};

  /// Returns the empty account of the operator that owns a slot. What the operator held in an
  /// earlier run, as part of a correlated subquery, is released.
  public Memory.Account account(int slot) {
    Memory.Account account = slots[slot] instanceof Memory.Account used ? used : memory.open();
    slots[slot] = account;
    account.release();
    return account;
  }
}
