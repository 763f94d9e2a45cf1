package meridian.gateway.pg.generated;

import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;

/// A generated expression or statement.
sealed interface Term {
  /// @param constants gives the text for a literal, which may be a parameter instead
  String sql(UnaryOperator<String> constants);

  /// A quoted string or NULL, without a type.
  record Literal(String text) implements Term {
    @Override
    public String sql(UnaryOperator<String> constants) {
      return constants.apply(text);
    }
  }

  /// A form of the [Grammar], with an operand for each of its places.
  record Form(String template, List<Term> operands) implements Term {
    @Override
    public String sql(UnaryOperator<String> constants) {
      Iterator<Term> next = operands.iterator();
      return Grammar.PLACE
          .matcher(template)
          .replaceAll(_ -> Matcher.quoteReplacement(next.next().sql(constants)));
    }
  }
}
