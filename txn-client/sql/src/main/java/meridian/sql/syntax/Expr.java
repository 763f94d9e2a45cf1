package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;

/// An expression as written.
public sealed interface Expr {
  /// The offset in the statement at which an error in this expression is reported.
  int at();

  /// A string, a number, TRUE, FALSE or NULL.
  record Literal(int at, Token token) implements Expr {}

  /// A parameter, numbered from 1.
  record Parameter(int at, int number) implements Expr {}

  /// A column or a whole row, with its qualifiers.
  record Name(int at, List<String> parts) implements Expr {}

  /// `*` or `t.*`.
  record Star(int at, List<String> table) implements Expr {}

  /// DEFAULT in place of an assigned value.
  record Default(int at) implements Expr {}

  /// A prefix operator, including NOT.
  record Prefix(int at, String operator, Expr operand) implements Expr {}

  /// A binary operator. LIKE and ILIKE are `~~` and `~~*`.
  record Infix(int at, String operator, Expr left, Expr right) implements Expr {}

  /// A sequence of AND, or one of OR.
  record Logical(int at, String operator, List<Expr> operands) implements Expr {}

  /// A postfix predicate, such as `IS NOT NULL`.
  record Test(int at, Expr operand, String predicate) implements Expr {}

  /// BETWEEN.
  record Between(int at, Expr operand, Expr low, Expr high, boolean isSymmetric) implements Expr {}

  /// IN with a list.
  record In(int at, Expr operand, List<Expr> values) implements Expr {}

  /// A comparison with ANY or ALL of an array or a subquery, which includes IN with a subquery.
  record Quantified(int at, String operator, Expr operand, boolean isAll, Expr set)
      implements Expr {}

  /// A CASE. With an operand, `tests` are the values to compare it with.
  record Case(
      int at,
      Optional<Expr> operand,
      List<Expr> tests,
      List<Expr> results,
      Optional<Expr> otherwise)
      implements Expr {}

  /// A cast, or a literal that follows its type, such as `DATE '2024-01-01'`.
  record Cast(int at, Expr operand, TypeName type, boolean isLiteral) implements Expr {}

  /// A row constructor.
  record Row(int at, List<Expr> fields) implements Expr {}

  /// An array constructor.
  record Array(int at, List<Expr> elements) implements Expr {}

  /// A field of a row or of JSON; `*` for all fields.
  record Member(int at, Expr operand, String name) implements Expr {}

  /// A query within an expression.
  ///
  /// @param keyword EXISTS or ARRAY; empty for a scalar subquery
  /// @param text its tokens, by which a repeated subquery is recognized
  record Subquery(int at, String keyword, Query query, String text) implements Expr {}

  /// A function call. Special syntax, such as `position(a IN b)`, becomes a list of arguments.
  ///
  /// @param qualifier the dotted parts before the name
  record Call(int at, String name, List<Expr> arguments, Clauses clauses, List<String> qualifier)
      implements Expr {
    public Call(int at, String name, List<Expr> arguments) {
      this(at, name, arguments, Clauses.NONE, List.of());
    }
  }

  /// Subscripts in a row, such as `a[1][2:]`. If any is a slice, all are.
  record Subscripts(int at, Expr operand, boolean isSlice, List<Bounds> bounds) implements Expr {}

  /// The bounds of a slice, of which a plain subscript is the upper one.
  record Bounds(Optional<Expr> lower, Optional<Expr> upper) {}

  /// A COLLATE clause.
  record Collate(int at, Expr operand, String collation) implements Expr {}

  /// An argument that has a name, or the keyword VARIADIC.
  record Argument(int at, Optional<String> name, boolean isVariadic, Expr value) implements Expr {}

  /// The clauses of a constructor such as JSON_OBJECT, which come last among its arguments.
  ///
  /// @param skipsNulls true for ABSENT ON NULL, and false for NULL ON NULL
  record JsonClauses(
      int at, Optional<Boolean> skipsNulls, boolean hasUniqueKeys, Optional<TypeName> returning)
      implements Expr {}

  /// COALESCE, NULLIF, GREATEST, LEAST or GROUPING, which look like functions but are syntax; or a
  /// keyword such as CURRENT_DATE, whose one operand is its meaning.
  ///
  /// @param keyword in lower case
  record Special(int at, String keyword, List<Expr> operands) implements Expr {}

  /// The clauses of an aggregate or window function.
  record Clauses(
      boolean isDistinct,
      List<Query.Order> order,
      List<Query.Order> withinGroup,
      Optional<Expr> filter,
      Optional<Window> over) {
    public static final Clauses NONE =
        new Clauses(false, List.of(), List.of(), Optional.empty(), Optional.empty());
  }

  /// A window.
  ///
  /// @param frame the frame clause, with `#` in place of each offset; may be empty
  /// @param isReference whether it is only the name of a window, without parentheses
  record Window(
      Optional<String> base,
      List<Expr> partition,
      List<Query.Order> order,
      String frame,
      List<Expr> offsets,
      boolean isReference) {
    public Window(
        Optional<String> base,
        List<Expr> partition,
        List<Query.Order> order,
        String frame,
        List<Expr> offsets) {
      this(base, partition, order, frame, offsets, false);
    }

    /// Returns the parts of the frame clause.
    public WindowFrame frameParts() {
      return WindowFrame.of(frame);
    }
  }

  /// Returns the operand within any casts.
  default Expr uncast() {
    return this instanceof Cast cast ? cast.operand().uncast() : this;
  }

  /// Whether it is NULL, of any type.
  default boolean isNull() {
    return uncast() instanceof Literal literal && literal.token().is("NULL");
  }
}
