package meridian.sql.bind;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.lower.Field;
import meridian.sql.lower.Sql;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.TypeName;

/// The names that PostgreSQL gives to result columns without an alias.
final class ColumnNames {
  private static final Pattern FUNCTION = Pattern.compile("\\w+(?=\\()");

  private ColumnNames() {}

  static String of(Expr value) {
    return inherited(value)
        .orElseGet(
            () ->
                switch (value) {
                  case Expr.Cast cast -> ofType(cast.type());
                  case Expr.Case any -> "case";
                  default -> Field.UNNAMED;
                });
  }

  /// The label of a computed column through JDBC. H2 takes it from the outermost function, and
  /// programs may rely on that. Returns an empty string if H2 sees the user's own function.
  static String label(Expr written, Sql lowered) {
    boolean isLibrary =
        lowered.startsWith("CAST(")
            && lowered.parts().size() > 1
            && lowered.parts().get(1).startsWith("MERIDIAN_CALL(");
    Matcher function = FUNCTION.matcher(lowered.head());
    String outermost =
        !isLibrary && function.lookingAt() && lowered.trait() != Sql.Trait.AGGREGATE
            ? function.group().toLowerCase(Locale.ROOT)
            : Field.UNNAMED;
    return switch (written) {
      case Expr.Keyword any -> "";
      case Expr.Call call when lowered.startsWith(call.name()) -> "";
      case Expr.Call call
          when call.name().matches(isLibrary ? "\\w+" : "substring|left|right|.?trim") ->
          call.name();
      case Expr.Call call when outermost.equals(Calls.canonical(call.name())) -> call.name();
      case Expr.Cast cast -> cast.isLiteral() ? Field.UNNAMED : "cast";
      default ->
          written instanceof Expr.Call
                  || written instanceof Expr.Infix
                  || written instanceof Expr.Extension
              ? outermost
              : Field.UNNAMED;
    };
  }

  /// The name of a column, a function or a subquery's column, which a cast or a CASE passes on.
  private static Optional<String> inherited(Expr value) {
    return switch (value) {
      case Expr.Name name -> Optional.of(name.parts().getLast());
      case Expr.Member member -> Optional.of(member.name());
      case Expr.Keyword keyword -> Optional.of(keyword.name());
      case Expr.Call call when call.name().equals("[:]") ->
          call.arguments().stream().findFirst().flatMap(ColumnNames::inherited);
      case Expr.Call call when !call.name().startsWith("~") ->
          Optional.of(call.name().equals("trim") ? "btrim" : call.name());
      case Expr.Cast cast -> inherited(cast.operand());
      case Expr.Subscript subscript -> inherited(subscript.operand());
      case Expr.Case choice -> choice.otherwise().flatMap(ColumnNames::inherited);
      case Expr.Infix infix when infix.operator().equals("OVERLAPS") -> Optional.of("overlaps");
      case Expr.Array any -> Optional.of("array");
      case Expr.Row any -> Optional.of("row");
      case Expr.Subquery query ->
          Optional.of(
              query.keyword().isEmpty()
                  ? first(query.query())
                  : query.keyword().toLowerCase(Locale.ROOT));
      default -> Optional.empty();
    };
  }

  private static String first(Query query) {
    return switch (query) {
      case Query.Select select ->
          select.items().stream()
              .findFirst()
              .map(item -> item.alias().orElseGet(() -> of(item.value())))
              .orElse(Field.UNNAMED);
      case Query.Values any -> "column1";
      case Query.SetOperation operation -> first(operation.left());
      case Query.Ordered ordered -> first(ordered.body());
      case Query.With with -> first(with.body());
    };
  }

  private static String ofType(TypeName type) {
    String words = type.element().toUpperCase(Locale.ROOT);
    return switch (type.name()) {
      case "int", "integer" -> "int4";
      case "smallint" -> "int2";
      case "bigint" -> "int8";
      case "real" -> "float4";
      case "double", "float" -> "float8";
      case "decimal", "dec" -> "numeric";
      case "boolean" -> "bool";
      case "char", "character" -> words.contains("VARYING") ? "varchar" : "bpchar";
      case "time", "timestamp" -> type.name() + (words.contains("WITH TIME") ? "tz" : "");
      default -> type.name().replace("\"", "");
    };
  }
}
