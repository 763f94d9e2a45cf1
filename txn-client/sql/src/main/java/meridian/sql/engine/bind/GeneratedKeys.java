package meridian.sql.engine.bind;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;

/// Lets the JDBC driver ask for the generated keys of a change without knowing its table. They are
/// the columns of the primary key, and those whose default is not a constant.
public final class GeneratedKeys {
  /// The only name in a RETURNING clause that stands for them.
  public static final String NAME = "meridian:generated keys";

  private GeneratedKeys() {}

  /// Replaces that name. A table without such columns returns all, because a row cannot be empty.
  static List<Query.Item> expand(List<Query.Item> returning, ChangeableTable table) {
    if (returning.size() != 1
        || !(returning.getFirst().value() instanceof Expr.Name(int at, List<String> parts))
        || !parts.equals(List.of(NAME))) {
      return returning;
    }
    Map<Integer, Scalar> defaults = table.description().rules().get().defaults();
    List<Integer> all = IntStream.range(0, table.columns().size()).boxed().toList();
    List<Integer> keys =
        all.stream()
            .filter(
                i ->
                    table.primaryKey().contains(i)
                        || (defaults.containsKey(i) && varies(defaults.get(i))))
            .toList();
    return (keys.isEmpty() ? all : keys)
        .stream()
            .map(i -> new Expr.Name(at, List.of(table.columns().get(i).name())))
            .map(name -> new Query.Item(name, Optional.empty()))
            .toList();
  }

  private static boolean varies(Scalar value) {
    return value.contains(
        part ->
            part instanceof Scalar.Call call
                && call.function().volatility() != Overload.Volatility.IMMUTABLE);
  }
}
