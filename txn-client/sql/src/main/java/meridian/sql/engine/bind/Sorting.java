package meridian.sql.engine.bind;

import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Order;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;

/// Binds the keys of ORDER BY, GROUP BY and DISTINCT ON, which can name an output of the query, and
/// the LIMIT that follows them.
///
/// @param outputs changes when a key refers to an unknown literal, which then becomes a text
record Sorting(Binder binder, Scope scope, List<Output> outputs) {
  static Order order(Scalar key, Query.Order written) {
    return new Order(comparable(key), written.isDescending(), written.hasNullsFirst());
  }

  static Scalar comparable(Scalar key) {
    if (!isComparable(key.type())) {
      throw SqlState.UNDEFINED_FUNCTION.error(
          "could not identify an ordering operator for type %s", key.type());
    }
    return key;
  }

  private static boolean isComparable(Type<?> type) {
    return type.isComparable()
        && (!(type instanceof RecordType row)
            || type.equals(RECORD)
            || row.fields().orElseThrow().stream().allMatch(field -> isComparable(field.type())));
  }

  /// Binds a value that must be the same for all rows of a query.
  static Scalar fixed(Binder binder, Scope scope, Expr written) {
    Scalar value = binder.scalars(scope.in(Clause.LIMIT)).bind(written);
    if (Scalars.columns(value).intersects(scope.level().inputs)) {
      throw SqlState.INVALID_COLUMN_REFERENCE
          .error("the arguments of %s must not contain variables", Clause.LIMIT)
          .at(written.at());
    }
    return value;
  }

  List<Order> orderBy(List<Query.Order> written) {
    return written.stream().map(one -> order(key(one.key(), Clause.OUTPUT), one)).toList();
  }

  /// A name means an output, except that in GROUP BY a column of the input comes first. A number is
  /// the position of an output.
  Scalar key(Expr written, Clause clause) {
    try {
      OptionalInt output = output(written, clause == Clause.GROUP_BY);
      return comparable(
          output.isPresent()
              ? resolve(output.getAsInt())
              : binder.coercions.resolved(binder.scalars(scope.in(clause)).bind(written)));
    } catch (SqlError invalid) {
      throw invalid.at(written.at());
    }
  }

  /// Returns the value of an output, which must have a type from now on.
  Scalar resolve(int index) {
    Output output = outputs.get(index);
    Scalar value = binder.coercions.resolved(output.value());
    outputs.set(index, new Output(output.name(), value));
    return value;
  }

  private OptionalInt output(Expr written, boolean prefersInput) {
    if (written instanceof Expr.Name name && name.parts().size() == 1) {
      String column = name.parts().getFirst();
      int[] matches =
          IntStream.range(0, outputs.size())
              .filter(i -> outputs.get(i).name().equals(column))
              .toArray();
      if (prefersInput && scope.ownColumn(column).isPresent()) {
        return OptionalInt.empty();
      }
      var _ =
          Scope.only(
              IntStream.of(matches).mapToObj(i -> outputs.get(i).value()).distinct(), column);
      return IntStream.of(matches).findFirst();
    }
    if (!(written instanceof Expr.Literal) && ScalarBinder.signedNumber(written).isEmpty()) {
      return OptionalInt.empty();
    }
    if (!(binder.scalars(scope).bind(written) instanceof Constant(_, _, Integer position))) {
      throw SqlState.SYNTAX_ERROR.error(
          "non-integer constant in ORDER BY, GROUP BY or DISTINCT ON");
    }
    if (position < 1 || position > outputs.size()) {
      throw SqlState.INVALID_COLUMN_REFERENCE.error("position %d is not in select list", position);
    }
    return OptionalInt.of(position - 1);
  }

  /// Binds OFFSET and LIMIT, and returns what applies them to sorted rows.
  BiFunction<Relation, List<Order>, Relation> limit(Query.Ordered clauses) {
    if (!clauses.lock().isEmpty() && !(clauses.body() instanceof Query.Select)) {
      throw SqlError.unsupported("FOR UPDATE of a set operation or VALUES", "leave it out");
    }
    if (clauses.offset().isEmpty() && clauses.limit().isEmpty()) {
      return (rows, _) -> rows;
    }
    boolean hasTies = clauses.limit().filter(Query.Limit::hasTies).isPresent();
    if (hasTies && clauses.order().isEmpty()) {
      throw SqlState.SYNTAX_ERROR.error("WITH TIES cannot be specified without ORDER BY clause");
    }
    if (hasTies && clauses.lock().sql().endsWith("SKIP LOCKED")) {
      throw SqlState.SYNTAX_ERROR.error(
          "SKIP LOCKED and WITH TIES options cannot be used together");
    }
    Scalar offset = count(clauses.offset(), "OFFSET");
    Scalar count = count(clauses.limit().map(Query.Limit::count), "LIMIT");
    if (hasTies && count.equals(new Constant(INT8, null))) {
      throw SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE.error(
          "row count cannot be null in FETCH FIRST ... WITH TIES");
    }
    return (rows, order) ->
        new Relation.Limit(
            rows, offset, count, hasTies ? order.stream().map(Order::key).toList() : List.of());
  }

  private Scalar count(Optional<Expr> written, String clause) {
    return written
        .map(
            one ->
                binder.coercions.assign(
                    fixed(binder, scope, one), INT8, NO_MODIFIER, "argument of " + clause))
        .orElse(new Constant(INT8, null));
  }
}
