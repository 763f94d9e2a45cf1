package meridian.sql.engine.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.time.IntervalType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.upgrade.former.Expr;
import meridian.sql.engine.upgrade.former.FormerParser;
import meridian.sql.engine.upgrade.former.Query;
import meridian.sql.engine.upgrade.former.TypeName;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Prints an expression of H2's dialect as the closest one in PostgreSQL's.
class FormerText {
  private final Names names;
  private final IdentityHashMap<Expr, String> printed = new IdentityHashMap<>();

  FormerText(Names names) {
    this.names = names;
  }

  static Query query(String sql) {
    return FormerParser.query(sql);
  }

  static Expr expression(String sql) {
    if (query("SELECT " + sql) instanceof Query.Select select) {
      return select.items().getFirst().value();
    }
    throw untranslatable(sql);
  }

  static SqlError untranslatable(Object part) {
    return SqlError.unsupported("translating " + part, "define it again");
  }

  Names names() {
    return names;
  }

  /// Returns an operand that needs no further parentheses.
  final String print(Expr expression) {
    String text = printed.get(expression);
    if (text == null) {
      text = translate(expression);
      printed.put(expression, text);
    }
    return text;
  }

  String translate(Expr expression) {
    return switch (expression) {
      case Expr.Literal(_, Token token) ->
          token.is("UNKNOWN")
              ? "NULL::boolean"
              : token.category() == Token.Category.BYTES
                  ? "'\\x" + token.value() + "'::bytea"
                  : token.sql();
      // The only stored parameter is the value of a domain.
      case Expr.Parameter _ -> "value";
      case Expr.Name name ->
          qualifier(name.parts().subList(0, name.parts().size() - 1))
              + Token.quoted(name.parts().getLast());
      case Expr.Star star when star.except().isEmpty() -> qualifier(star.table()) + "*";
      case Expr.Prefix(_, String operator, Expr operand) ->
          "(" + operator + " " + print(operand) + ")";
      case Expr.Ambiguous both -> print(both.ofH2());
      case Expr.Infix(_, String sign, Expr.Cast(_, Expr.Call call, _, _), _)
          when FormerCalls.isLibraryCall(call, "(array|inet)_compare")
              && call.arguments().size() == 3 ->
          infix(print(call.arguments().get(1)), sign, print(call.arguments().getLast()));
      case Expr.Infix infix when comparesJsonKeys(infix) ->
          infix(ofJsonKey(infix.left()), infix.operator(), ofJsonKey(infix.right()));
      case Expr.Infix(_, String operator, Expr left, Expr right) ->
          infix(print(left), operator, print(right));
      case Expr.Logical logical ->
          logical.operands().stream()
              .map(this::print)
              .collect(Collectors.joining(" " + logical.operator() + " ", "(", ")"));
      case Expr.Test test -> "(" + print(test.operand()) + " " + test.predicate() + ")";
      case Expr.Between range ->
          fill(
              range.isSymmetric() ? "(# BETWEEN SYMMETRIC # AND #)" : "(# BETWEEN # AND #)",
              List.of(range.operand(), range.low(), range.high()));
      case Expr.In in -> "(" + print(in.operand()) + " IN (" + list(in.values()) + "))";
      case Expr.Quantified some ->
          infix(
              print(some.operand()),
              some.operator() + (some.isAll() ? " ALL" : " ANY"),
              some.set() instanceof Expr.Subquery query && query.keyword().isEmpty()
                  ? print(query)
                  : "(" + print(some.set()) + ")");
      case Expr.Case choice -> choice(choice);
      case Expr.Cast cast -> cast(cast);
      case Expr.Row row -> "ROW(" + list(row.fields()) + ")";
      case Expr.Array array ->
          array.elements().isEmpty() ? "'{}'" : "ARRAY[" + list(array.elements()) + "]";
      case Expr.Subscript subscript -> element(subscript);
      case Expr.Subquery query ->
          query.keyword() + "(" + new FormerQueries(this).print(query.query()) + ")";
      case Expr.Call call -> new FormerCalls(this).print(call);
      case Expr.Keyword keyword -> keyword.name() + keyword.precision();
      case Expr.Extension extension -> extension(extension);
      case Expr.Verbatim verbatim -> verbatim.text();
      case Expr.Star _, Expr.Member _, Expr.Default _ -> throw untranslatable(expression);
    };
  }

  /// Whether an operator tests two JSON values for equality by their canonical texts.
  static boolean comparesJsonKeys(Expr.Infix infix) {
    return infix.operator().matches("=|<>|IS.*")
        && Stream.of(infix.left(), infix.right())
            .anyMatch(
                one -> one instanceof Expr.Call call && call.name().equals("meridian_json_key"));
  }

  /// H2 has replaced the key of a constant by its bytes.
  private String ofJsonKey(Expr key) {
    String value =
        switch (key) {
          case Expr.Literal(_, Token token) when token.category() == Token.Category.BYTES ->
              Token.literal(new String(HexFormat.of().parseHex(token.value()), UTF_8));
          case Expr.Call call when call.name().equals("meridian_json_key") ->
              print(call.arguments().getFirst());
          default -> print(key);
        };
    return "(" + value + ")::jsonb";
  }

  static String infix(String left, String operator, String right) {
    return "(" + left + " " + operator + " " + right + ")";
  }

  final String list(List<Expr> values) {
    return values.stream().map(this::print).collect(Collectors.joining(", "));
  }

  /// Replaces each `#` of a layout by the next operand.
  final String fill(String layout, List<Expr> operands) {
    String[] parts = layout.split("#", -1);
    return parts[0]
        + IntStream.range(1, parts.length)
            .mapToObj(i -> print(operands.get(i - 1)) + parts[i])
            .collect(Collectors.joining());
  }

  /// H2 qualifies a table's stored name with its own schema, and an alias with nothing.
  private String qualifier(List<String> table) {
    return table.isEmpty()
        ? ""
        : Token.quoted(table.size() > 1 ? names.split(table.getLast()).name() : table.getLast())
            + ".";
  }

  /// H2 counts the elements of JSON from 1, and PostgreSQL from 0. The call accepts only an array.
  private String element(Expr.Subscript subscript) {
    return fill("(array_cat(#, NULL))[#]", List.of(subscript.operand(), subscript.index()));
  }

  private String choice(Expr.Case choice) {
    return "CASE"
        + choice.operand().map(value -> " " + print(value)).orElse("")
        + IntStream.range(0, choice.tests().size())
            .mapToObj(
                i ->
                    fill(" WHEN # THEN #", List.of(choice.tests().get(i), choice.results().get(i))))
            .collect(Collectors.joining())
        + choice.otherwise().map(value -> " ELSE " + print(value)).orElse("")
        + " END";
  }

  /// Returns the type of a cast.
  static Field target(TypeName type) {
    return ColumnTypes.of(type.sql().replaceAll(" (?=[,()])|(?<=\\() ", ""), "");
  }

  /// Whether a cast only tells H2 how a value of another type is represented.
  static boolean isRepresentation(Expr.Cast cast) {
    return switch (cast.operand()) {
      case Expr.Call call ->
          call.name().matches("meridian_(domain|routine|enum|enum_range|enum_rank|enum_at)")
              || FormerCalls.isLibraryCall(
                  call,
                  "inet(_order|_at|\\[])?|cidr(\\[])?|network|interval_(plus|times|divided|length)");
      // Enums and addresses were texts, which PostgreSQL would not combine with them.
      case Expr.Literal(_, Token token) ->
          cast.type().sql().equals("CHARACTER VARYING")
              && (token.is("NULL") || token.category() == Token.Category.STRING);
      default -> false;
    };
  }

  private String cast(Expr.Cast cast) {
    if (isRepresentation(cast)) {
      return print(cast.operand());
    }
    if (cast.type().element().startsWith("INTERVAL ")
        && cast.operand() instanceof Expr.Literal(_, Token text)
        && !text.is("NULL")) {
      // In PostgreSQL, a sign applies only to the first field.
      String positive =
          "INTERVAL "
              + Token.literal(text.value().replaceFirst("^-", ""))
              + cast.type().element().replaceAll("INTERVAL| ?\\([^)]*\\)", "");
      return (text.value().startsWith("-") ? "(- " : "(") + positive + ")";
    }
    Field type =
        cast.type().element().startsWith("INTERVAL")
            ? new Field("", IntervalType.INTERVAL)
            : target(cast.type());
    // H2 parses JSON only from bytes.
    Expr value =
        type.type().name().equals("jsonb")
                && cast.operand() instanceof Expr.Cast inner
                && inner.type().element().startsWith("BINARY")
            ? inner.operand()
            : cast.operand();
    return "("
        + print(value)
        + ")::"
        + ColumnTypes.declared(type.type(), cast.isLiteral() ? NO_MODIFIER : type.modifier());
  }

  private String extension(Expr.Extension extension) {
    String layout = extension.layout();
    if (layout.contains("VALUE FOR")
        && extension.operands().getFirst() instanceof Expr.Name sequence) {
      return (layout.contains("NEXT") ? "nextval(" : "currval(")
          + Token.literal(names.split(sequence.parts().getLast()).sql())
          + ")";
    }
    return fill(
        switch (layout) {
          case "(# AT LOCAL)" -> "#";
          case "(# FORMAT JSON)" -> "(#)::jsonb";
          default -> layout;
        },
        extension.operands());
  }
}
