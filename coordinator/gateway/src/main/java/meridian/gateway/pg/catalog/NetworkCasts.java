package meridian.gateway.pg.catalog;

import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.NetworkAddress;

/// Restores the types of `inet` and `cidr` constants, which H2 stores as texts or as sort keys.
final class NetworkCasts {
  private final IdentityHashMap<Expr, String> casts = new IdentityHashMap<>();

  /// Finds the results of a view that need a cast to the type of their column.
  void addResults(Query query, List<ColumnDeclaration> columns, KeptResults types) {
    results(query)
        .filter(row -> row.size() == columns.size())
        .forEach(
            row -> {
              for (int i = 0; i < row.size(); i++) {
                ColumnDeclaration column = columns.get(i);
                if (column.network().isPresent()
                    && column.userType().isEmpty()
                    && !types.type(row.get(i)).hasAddresses()) {
                  casts.put(row.get(i), column.type());
                }
              }
            });
  }

  /// Finds the operands that an operation takes for addresses, but that PostgreSQL would take for
  /// texts, such as a CASE of constants.
  void addOperands(Expr operation, KeptResults types) {
    switch (operation) {
      case Expr.Infix(_, _, Expr.Cast(_, Expr.Call call, _, _), _) -> addOperands(call, types);

      case Expr.Call call
          when CallPrinter.isLibraryCall(
              call, "inet_(order|compare|text)|network.*|host|masklen|family") ->
          call.arguments().stream()
              .skip(1)
              .filter(one -> !(one instanceof Expr.Literal) && !types.type(one).hasAddresses())
              .forEach(one -> casts.put(one, "inet"));
      default -> {}
    }
  }

  static Stream<List<Expr>> results(Query query) {
    return switch (query) {
      case Query.Select select ->
          Stream.of(select.items().stream().map(Query.Item::value).toList());
      case Query.Values values -> values.rows().stream();
      case Query.SetOperation both -> Stream.concat(results(both.left()), results(both.right()));
      case Query.Ordered ordered -> results(ordered.body());
      case Query.With with -> results(with.body());
    };
  }

  /// Adds its cast, if any, to the text of an expression.
  String applied(Expr expression, String text) {
    String type = casts.get(expression);
    return type == null || text.endsWith("::" + type) ? text : "(" + text + ")::" + type;
  }

  /// Prints the address that a sort key stands for.
  static String ofSortKey(Expr key, ExpressionPrinter expressions) {
    return switch (key) {
      case Expr.Literal(_, Token bytes) when bytes.category() == Token.Category.BYTES ->
          "'"
              + NetworkAddress.ofSortKey(HexFormat.of().parseHex(bytes.value())).text(Kind.INET)
              + "'::inet";
      case Expr.Cast cast when cast.operand() instanceof Expr.Literal ->
          ofSortKey(cast.operand(), expressions);
      case Expr.Call call when call.name().matches("greatest|least") ->
          call.arguments().stream()
              .map(one -> ofSortKey(one, expressions))
              .collect(Collectors.joining(", ", call.name() + "(", ")"));
      default -> expressions.print(key);
    };
  }
}
