package meridian.sql.engine.deparse;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.tree.Scalar;

/// A printed expression, with what decides whether it needs parentheses as an operand.
///
/// @param operator that of a binary operation; otherwise empty
record Term(Form form, String operator, Optional<Scalar.Constant> constant, Piece text)
    implements Piece {
  /// The kinds of expressions. Those up to [#ENCLOSED] never need parentheses.
  enum Form {
    COLUMN,
    FIELD,
    SUBSCRIPT,
    /// A call, or a cast that calls a function.
    CALL,
    ENCLOSED,
    OPERATOR,
    /// A subquery, or a predicate with IS.
    TEST,
    NOT,
    AND,
    OR,
    OTHER
  }

  Term(Form form, Piece text) {
    this(form, "", Optional.empty(), text);
  }

  static Term enclosed(Object... parts) {
    return new Term(Form.ENCLOSED, Piece.of(parts));
  }

  static Term infix(Term left, String operator, Term right) {
    Piece text =
        Piece.of(
            left.besides(operator, true), " " + operator + " ", right.besides(operator, false));
    return new Term(Form.OPERATOR, operator, Optional.empty(), text.explicit());
  }

  static Term test(Term operand, Object... predicate) {
    return new Term(Form.TEST, Piece.of(operand.operand(), " ", Piece.of(predicate)).explicit());
  }

  static Term not(Term operand) {
    return new Term(Form.NOT, Piece.of("NOT ", operand.within(Form.NOT)).explicit());
  }

  /// @param form AND or OR
  static Term logical(Form form, List<Term> operands) {
    if (operands.size() == 1) {
      return operands.getFirst();
    }
    var pieces = new ArrayList<Piece>();
    operands.forEach(one -> pieces.add(one.within(form)));
    return new Term(form, Piece.joined(" " + form + " ", pieces).explicit());
  }

  @Override
  public void write(Layout out) {
    text.write(out);
  }

  boolean isAtom() {
    return form.compareTo(Form.ENCLOSED) <= 0;
  }

  /// Returns it as the operand of anything but a logical or a binary operator.
  Piece operand() {
    return isAtom() ? this : enclosedIfPretty();
  }

  private Piece within(Form logical) {
    boolean bindsTighter =
        switch (form) {
          case NOT, AND -> logical != Form.NOT;
          case OR -> logical == Form.OR;
          default -> form != Form.OTHER;
        };
    return bindsTighter ? this : enclosedIfPretty();
  }

  /// PostgreSQL relies on the precedence of arithmetic, and on no other.
  private Piece besides(String outer, boolean isLeft) {
    int own = precedence(operator);
    int other = precedence(outer);
    return own > 0 && other > 0 && (own > other || (own == other && isLeft)) ? this : operand();
  }

  private static int precedence(String operator) {
    return switch (operator) {
      case "+", "-" -> 1;
      case "*", "/", "%" -> 2;
      default -> 0;
    };
  }
}
