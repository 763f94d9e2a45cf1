package meridian.sql.engine.upgrade.former;

import java.util.List;
import java.util.Optional;
import meridian.sql.syntax.Token;

/// An expression as written.
public sealed interface Expr {
  /// The offset in the statement at which an error in this expression is reported.
  int at();

  /// A string, a number, bytes, TRUE, FALSE, UNKNOWN or NULL.
  record Literal(int at, Token token) implements Expr {}

  /// A parameter, numbered from 1.
  record Parameter(int at, int number) implements Expr {}

  /// A column or a whole row, with its qualifiers.
  record Name(int at, List<String> parts) implements Expr {}

  /// `*` or `t.*`, without the columns of H2's EXCEPT.
  record Star(int at, List<String> table, List<Name> except) implements Expr {}

  /// DEFAULT in place of an assigned value.
  record Default(int at) implements Expr {}

  /// A prefix operator, including NOT.
  record Prefix(int at, String operator, Expr operand) implements Expr {}

  /// `a = b IN (c)` or a similar text. It has PostgreSQL's meaning, `a = (b IN (c))`, if `a` can be
  /// a boolean, and otherwise H2's, `(a = b) IN (c)`.
  record Ambiguous(int at, Infix ofPostgres, Expr ofH2) implements Expr {}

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

  /// An element of an array or of JSON.
  record Subscript(int at, Expr operand, Expr index) implements Expr {}

  /// A field of a row or of JSON; `*` for all fields.
  record Member(int at, Expr operand, String name) implements Expr {}

  /// A query within an expression.
  ///
  /// @param keyword EXISTS, UNIQUE or ARRAY; empty for a scalar subquery
  /// @param text its tokens, by which a repeated subquery is recognized
  record Subquery(int at, String keyword, Query query, String text) implements Expr {}

  /// A function call. Special syntax, such as `position(a IN b)`, becomes a list of arguments.
  ///
  /// @param name in lower case
  /// @param layout for H2's calls with keywords among the arguments, these with `#` for each
  ///   argument
  /// @param qualifier the dotted parts before the name
  record Call(
      int at,
      String name,
      List<Expr> arguments,
      Optional<String> layout,
      Clauses clauses,
      List<String> qualifier)
      implements Expr {
    public Call(
        int at, String name, List<Expr> arguments, Optional<String> layout, Clauses clauses) {
      this(at, name, arguments, layout, clauses, List.of());
    }

    public Call(int at, String name, List<Expr> arguments) {
      this(at, name, arguments, Optional.empty(), Clauses.NONE);
    }
  }

  /// A value that is written as a keyword, such as CURRENT_DATE.
  record Keyword(int at, String name, String precision) implements Expr {}

  /// Syntax that only H2 has, with `#` in place of each operand.
  record Extension(int at, String layout, List<Expr> operands) implements Expr {}

  /// An operand that is no value, such as the unit of DATEADD or the name of a sequence.
  record Verbatim(int at, String text) implements Expr {}

  /// The clauses of an aggregate or window function.
  ///
  /// @param options H2's FROM LAST and IGNORE NULLS
  record Clauses(
      boolean isDistinct,
      List<Query.Order> order,
      List<Query.Order> withinGroup,
      Optional<Expr> filter,
      String options,
      Optional<Window> over) {
    public static final Clauses NONE =
        new Clauses(false, List.of(), List.of(), Optional.empty(), "", Optional.empty());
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
