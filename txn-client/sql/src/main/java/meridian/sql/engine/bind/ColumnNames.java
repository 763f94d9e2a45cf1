package meridian.sql.engine.bind;

import java.util.Map;
import java.util.Optional;
import meridian.sql.engine.types.Ascii;
import meridian.sql.syntax.Expr;

/// Names a result column that has no alias, as PostgreSQL does.
///
/// @param subqueries the name of the first column of each bound subquery, by its text
record ColumnNames(Map<String, String> subqueries) {
  String of(Expr expression) {
    return strong(expression).or(() -> weak(expression)).orElse("?column?");
  }

  /// A name that survives casts.
  private Optional<String> strong(Expr expression) {
    return switch (expression) {
      case Expr.Name name -> Optional.of(name.parts().getLast());
      case Expr.Star star -> star.table().stream().reduce((_, last) -> last);
      case Expr.Member member ->
          member.name().equals("*") ? strong(member.operand()) : Optional.of(member.name());
      case Expr.Subscripts subscripts -> strong(subscripts.operand());
      case Expr.Collate collate -> strong(collate.operand());
      case Expr.Cast cast -> strong(cast.operand());
      case Expr.Case choice -> choice.otherwise().flatMap(this::strong);
      case Expr.Call call -> Optional.of(call.name());
      case Expr.Special special -> Optional.of(special.keyword());
      case Expr.Array _ -> Optional.of("array");
      case Expr.Row _ -> Optional.of("row");
      case Expr.Subquery subquery ->
          subquery.keyword().isEmpty()
              ? Optional.ofNullable(subqueries.get(subquery.text()))
              : Optional.of(Ascii.toLowerCase(subquery.keyword()));
      default -> Optional.empty();
    };
  }

  private static Optional<String> weak(Expr expression) {
    return switch (expression) {
      case Expr.Cast cast -> Optional.of(cast.type().name());
      case Expr.Case _ -> Optional.of("case");
      case Expr.Subscripts subscripts -> weak(subscripts.operand());
      case Expr.Collate collate -> weak(collate.operand());
      default -> Optional.empty();
    };
  }
}
