package meridian.sql.engine.bind;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.tree.Scalar;

/// The names that a routine supplies to its statements.
public interface Variables {
  Variables NONE = _ -> Optional.empty();

  /// Returns the value of a name such as `x`, `$1`, `label.x` or `new.id`, as an expression over
  /// parameters. If a qualified name has none, its last part may be a field of the rest.
  Optional<Scalar> find(List<String> name);

  /// Whether a column hides a variable of its name, as in a SQL function. Otherwise the name is
  /// ambiguous, as in PL/pgSQL.
  default boolean yieldsToColumns() {
    return false;
  }
}
