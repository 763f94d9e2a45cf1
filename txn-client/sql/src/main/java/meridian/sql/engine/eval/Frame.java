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
}
