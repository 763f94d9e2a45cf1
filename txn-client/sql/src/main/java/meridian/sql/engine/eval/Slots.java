package meridian.sql.engine.eval;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// Assigns the slots of a statement's [Frame] while the statement is compiled.
public final class Slots {
  private final Map<Integer, Integer> ofColumns = new HashMap<>();
  private int count;

  /// Returns the first of `size` new adjacent slots.
  public int reserve(int size) {
    count += size;
    return count - size;
  }

  /// Returns the slot in which a subquery finds a column of an enclosing query.
  public int ofColumn(int id) {
    return ofColumns.computeIfAbsent(id, _ -> reserve(1));
  }

  public Frame newFrame(Context context, List<@Nullable Object> parameters, Memory memory) {
    return new Frame(context, parameters, new Object[count], memory);
  }
}
