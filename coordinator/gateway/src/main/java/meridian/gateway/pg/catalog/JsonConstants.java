package meridian.gateway.pg.catalog;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.Ddl;
import meridian.sql.h2.function.JsonOrder;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Token;

/// Restores the JSON constants that H2 has replaced by their keys for comparisons. Such a key is
/// recognized by the other operands, which still have the call that computes theirs.
final class JsonConstants {
  private final IdentityHashMap<Expr, String> texts = new IdentityHashMap<>();

  void addOperands(Expr operation) {
    List<Expr> compared = operands(operation).flatMap(JsonConstants::alternatives).toList();
    for (Expr one : compared) {
      if (one instanceof Expr.Call call && call.name().matches("meridian_json_(key|order)")) {
        compared.forEach(other -> add(other, call.name().endsWith("order")));
        return;
      }
    }
  }

  private void add(Expr key, boolean isSortKey) {
    if (key instanceof Expr.Literal(_, Token token) && token.category() == Token.Category.BYTES) {
      byte[] bytes = HexFormat.of().parseHex(token.value());
      String text = isSortKey ? JsonOrder.textOf(bytes) : new String(bytes, StandardCharsets.UTF_8);
      texts.put(key, Ddl.literal(text) + "::jsonb");
    } else if (key instanceof Expr.Cast(_, Expr.Literal(_, Token token), _, _)
        && token.is("NULL")) {
      texts.put(key, "NULL::jsonb");
    }
  }

  private static Stream<Expr> operands(Expr operation) {
    return switch (operation) {
      case Expr.Infix infix -> Stream.of(infix.left(), infix.right());
      case Expr.In in -> Stream.concat(Stream.of(in.operand()), in.values().stream());
      case Expr.Between range -> Stream.of(range.operand(), range.low(), range.high());
      case Expr.Quantified some -> Stream.of(some.operand(), some.set());
      case Expr.Case choice -> Stream.concat(choice.operand().stream(), choice.tests().stream());
      case Expr.Call call when call.name().matches("nullif|greatest|least") ->
          call.arguments().stream();
      default -> Stream.empty();
    };
  }

  /// Looks into an array, and into the result of a subquery.
  private static Stream<Expr> alternatives(Expr operand) {
    return switch (operand) {
      case Expr.Array array -> array.elements().stream();
      case Expr.Subquery query ->
          NetworkCasts.results(query.query()).filter(row -> row.size() == 1).map(List::getFirst);
      default -> Stream.of(operand);
    };
  }

  Optional<String> text(Expr expression) {
    return Optional.ofNullable(texts.get(expression));
  }
}
