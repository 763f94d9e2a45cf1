package meridian.sql.engine.session;

import java.util.List;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The values of a statement's parameters. A type that the client has neither declared nor been
/// told is inferred from the definitions, so it is final only when the statement runs.
public interface Arguments {
  Arguments NONE = of(List.of());

  List<@Nullable Object> as(List<Type<?>> types, Context context);

  /// Estimates their memory.
  long bytes();

  /// @param values one of each of the statement's [types][Prepared#parameterTypes]
  static Arguments of(List<@Nullable Object> values) {
    return new Arguments() {
      @Override
      public List<@Nullable Object> as(List<Type<?>> types, Context context) {
        return values;
      }

      @Override
      public long bytes() {
        return Memory.sizeOf(values.toArray());
      }
    };
  }
}
