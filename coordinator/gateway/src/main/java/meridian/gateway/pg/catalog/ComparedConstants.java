package meridian.gateway.pg.catalog;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.sql.h2.function.JsonOrder;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.NetworkAddress;

/// Restores the JSON and network constants that H2 has replaced by their keys for comparisons. Such
/// a key is recognized by the other operands, which still have the call that computes theirs.
final class ComparedConstants {
  private final IdentityHashMap<Expr, String> texts = new IdentityHashMap<>();

  void addOperands(Expr operation) {
    addCompared(operands(operation).flatMap(ComparedConstants::alternatives).toList());
  }

  private void addCompared(List<Expr> compared) {
    List<List<Expr>> rows =
        compared.stream()
            .flatMap(one -> one instanceof Expr.Row row ? Stream.of(row.fields()) : Stream.empty())
            .toList();
    for (int i = 0; i < rows.stream().mapToInt(List::size).min().orElse(0); i++) {
      int field = i;
      addCompared(rows.stream().map(row -> row.get(field)).toList());
    }
    for (Expr one : compared) {
      if ((one instanceof Expr.Cast cast ? cast.operand() : one) instanceof Expr.Call call) {
        if (call.name().equals("meridian_json_key")) {
          add(compared, key -> new String(key, StandardCharsets.UTF_8), "jsonb");
        } else if (call.name().equals("meridian_json_order")) {
          add(compared, JsonOrder::textOf, "jsonb");
        } else if (CallPrinter.isLibraryCall(call, "inet_order")) {
          add(compared, key -> NetworkAddress.ofSortKey(key).text(Kind.INET), "inet");
        }
      }
    }
  }

  private void add(List<Expr> keys, Function<byte[], String> decode, String type) {
    for (Expr key : keys) {
      if ((key instanceof Expr.Cast cast ? cast.operand() : key)
          instanceof Expr.Literal(_, Token token)) {
        if (token.category() == Token.Category.BYTES) {
          texts.put(
              key,
              Token.literal(decode.apply(HexFormat.of().parseHex(token.value()))) + "::" + type);
        } else if (token.is("NULL")) {
          texts.put(key, "NULL::" + type);
        }
      }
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
