package meridian.sql.engine.bind;

import java.util.List;
import java.util.function.Supplier;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;

/// Learns what the parts of a text mean while it is bound, so that the text can be stored in a form
/// that keeps this meaning. A part can be reported more than once.
public interface Observer {
  Observer NONE = new Observer() {};

  default void expression(Expr written, Scalar value) {}

  /// Returns the object that stands for one occurrence of a value. It must equal that value.
  default Scalar occurrence(Scalar value) {
    return value;
  }

  /// Reports a conversion that the text does not ask for.
  default void conversion(Scalar value, Scalar converted) {}

  /// Reports the columns of an item of FROM that has a name.
  default void item(From written, List<Output> columns, Scalar wholeRow) {}

  /// Reports the columns that USING or NATURAL has merged.
  default void merged(From.Join written, List<Output> columns) {}

  /// Reports the values that `*`, `t.*` or `(value).*` stands for.
  default void expansion(Expr star, List<Output> values) {}

  /// Reports a name in FROM that is not that of a WITH query.
  default void relation(From.Table written) {}

  /// Reports the value that a literal of type `unknown` is read as.
  default void literal(Scalar.Constant unknown, Scalar.Constant value) {}

  /// Binds the expression that a function stands for, whose offsets are not those of the text.
  default Scalar inlined(Supplier<Scalar> binding) {
    return binding.get();
  }

  /// Reports the projection that offers the columns and the whole row of a join under its alias.
  default void aliasedJoin(Relation rows) {}
}
