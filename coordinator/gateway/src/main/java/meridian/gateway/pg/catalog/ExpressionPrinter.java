package meridian.gateway.pg.catalog;

import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.bind.Environment;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.TypeName;

/// Prints stored expressions, which are in H2's dialect, in PostgreSQL's. Syntax that PostgreSQL
/// lacks is kept, so that restoring a dump there fails rather than change its meaning.
final class ExpressionPrinter {
  private final VisibleNames names;
  private final QueryPrinter queries = new QueryPrinter(this);
  private final CallPrinter calls = new CallPrinter(this, queries);
  private final NetworkCasts networks = new NetworkCasts();
  private final ComparedConstants constants = new ComparedConstants();

  /// The relations and types that the printed texts name.
  private final Set<Definition> used = new LinkedHashSet<>();

  /// Whether the text is the user's, and so already has PostgreSQL's meaning.
  private final boolean isSource;

  /// Present while a view, a check or a generated column is printed.
  private Optional<KeptResults> kept = Optional.empty();

  ExpressionPrinter(VisibleNames names) {
    this(names, false);
  }

  private ExpressionPrinter(VisibleNames names, boolean isSource) {
    this.names = names;
    this.isSource = isSource;
  }

  String check(String sql, TableDefinition table, Environment environment) {
    return inTable(sql, table, environment).map(this::print).orElse(sql);
  }

  String generated(
      String sql, TableDefinition table, ColumnDefinition column, Environment environment) {
    return inTable(sql, table, environment)
        .map(
            value ->
                kept.orElseThrow().converted(value, column.type()).orElseGet(() -> print(value)))
        .orElse(sql);
  }

  private Optional<Expr> inTable(String sql, TableDefinition table, Environment environment) {
    if (!(query("SELECT " + sql + " FROM " + Token.quoted(table.name()), Profile.JDBC).orElse(null)
        instanceof Query.Select select)) {
      return Optional.empty();
    }
    kept = Optional.of(new KeptResults(this, select, environment, true));
    return Optional.of(select.items().getFirst().value());
  }

  /// Whether the text is a table's, in which some functions have frozen variants.
  boolean isInTable() {
    return !isSource && kept.map(KeptResults::isInTable).orElse(true);
  }

  String view(ViewDefinition view, Environment environment) {
    try {
      return query(view.query(), Profile.JDBC)
          .map(
              query -> {
                kept = Optional.of(new KeptResults(this, query, environment, false));
                networks.addResults(query, view.declared(), kept.orElseThrow());
                return queries.print(query, view.columns());
              })
          .orElse(view.query());
    } catch (SqlError unprintable) {
      return view.query();
    }
  }

  String term(IndexExpressions.Term term) {
    return expression(term.source(), Profile.GATEWAY)
        .map(new ExpressionPrinter(names, true)::print)
        .or(() -> expression(term.sql(), Profile.JDBC).map(this::print))
        .orElse(term.sql());
  }

  /// Only a call needs no parentheses as the key of an index.
  String indexKey(IndexExpressions.Term term) {
    String text = term(term);
    return text.matches("(?s)\\w+\\(.*\\)")
            && expression(text, Profile.GATEWAY).orElse(null) instanceof Expr.Call
        ? text
        : "(" + text + ")";
  }

  /// Prints a constant as a literal of its column's type, which is the form that tools parse.
  String asDefault(String sql, ColumnDefinition column) {
    String type =
        column
            .declared()
            .userType()
            .filter(name -> catalog().enumType(name).isPresent())
            .map(this::userType)
            .orElseGet(() -> Types.literalName(column.type(), column.declared().type()));
    return expression(sql, Profile.JDBC)
        .map(
            value ->
                switch (withoutCasts(value, type)) {
                  case Expr.Literal(_, Token token)
                      when token.category() == Token.Category.STRING ->
                      token.sql() + "::" + type + (column.isArray() ? "[]" : "");
                  case Expr.Literal literal -> print(literal);
                  case Expr.Array array when column.isArray() ->
                      arrayText(array, type)
                          .map(text -> Token.literal(text) + "::" + type + "[]")
                          .orElseGet(() -> print(value));
                  default -> print(value);
                })
        .orElse(sql);
  }

  /// Removes the casts that an assignment to a type would make anyway.
  private Expr withoutCasts(Expr value, String type) {
    return switch (value) {
      case Expr.Cast cast
          when Set.of("text", "jsonb").contains(elementType(cast.type()))
              || elementType(cast.type()).equals(type) ->
          withoutCasts(cast.operand(), type);
      case Expr.Call call when call.name().equals("meridian_enum") ->
          withoutCasts(call.arguments().getLast(), type);
      default -> value;
    };
  }

  private Optional<String> arrayText(Expr.Array array, String type) {
    var text = new StringJoiner(",", "{", "}");
    for (Expr element : array.elements()) {
      if (!(withoutCasts(element, type) instanceof Expr.Literal(_, Token token))
          || token.category() == Token.Category.BYTES) {
        return Optional.empty();
      }
      boolean isPlain =
          token.category() != Token.Category.STRING
              || token.value().matches("(?i)(?!null$)[\\w.:-]+");
      text.add(
          isPlain ? token.value() : '"' + token.value().replaceAll("[\"\\\\]", "\\\\$0") + '"');
    }
    return Optional.of(text.toString());
  }

  /// Removes the parentheses around a whole expression.
  static String bare(String text) {
    try {
      var nodes = SqlTree.join(WrittenStatement.parse(text));
      return nodes.size() == 1
              && text.startsWith("(")
              && text.endsWith(")")
              && !text.startsWith("(SELECT")
          ? text.substring(1, text.length() - 1)
          : text;
    } catch (SQLException tooDeep) {
      return text;
    }
  }

  void addDependencies(RowCollector rows, Row object) {
    used.forEach(
        one ->
            rows.dependency(
                object,
                'n',
                one instanceof Definition.UserType
                    ? "pg_type"
                    : one instanceof Definition.Routine ? "pg_proc" : "pg_class",
                CatalogRows.oid(one)));
  }

  private static Optional<Expr> expression(String sql, Profile profile) {
    return query("SELECT " + sql, profile).orElse(null) instanceof Query.Select select
        ? Optional.of(select.items().getFirst().value())
        : Optional.empty();
  }

  /// Returns empty for a text that the parser refuses, since one such definition must not hide the
  /// whole catalog.
  private static Optional<Query> query(String sql, Profile profile) {
    try {
      return StatementParser.parse(sql, profile).statement() instanceof Statement.Read(Query query)
          ? Optional.of(query)
          : Optional.empty();
    } catch (SqlError refused) {
      return Optional.empty();
    }
  }

  /// Returns an operand that needs no further parentheses.
  String print(Expr expression) {
    constants.addOperands(expression);
    Optional<String> constant = constants.text(expression);
    if (kept.isEmpty() || constant.isPresent()) {
      return constant.orElseGet(() -> text(expression));
    }
    Optional<Expr> guarded = new RepeatedGuards(this).guarded(expression);
    if (guarded.isPresent()) {
      return networks.applied(expression, print(guarded.get()));
    }
    networks.addOperands(expression, kept.get());
    Expr rewritten = kept.get().rewritten(expression);
    var dump = new DumpedConventions(this, kept.get());
    return networks.applied(
        expression,
        names.areForDump()
            ? dump.marked(expression, text(dump.rewritten(rewritten)))
            : text(rewritten));
  }

  private String text(Expr expression) {
    return switch (expression) {
      case Expr.Literal literal -> literal(literal.token());
      case Expr.Parameter parameter -> "$" + parameter.number();
      case Expr.Name name ->
          qualifier(name.parts().subList(0, name.parts().size() - 1))
              + Identifiers.quotedIfNeeded(name.parts().getLast());
      case Expr.Star star -> qualifier(star.table()) + "*";
      case Expr.Default _ -> "DEFAULT";
      case Expr.Prefix(_, String sign, Expr.Literal(_, Token number))
          when sign.equals("-") && number.category() == Token.Category.NUMBER ->
          "'-"
              + number.value()
              + "'::"
              + (!number.value().matches("\\d{1,18}")
                  ? "numeric"
                  : Long.parseLong(number.value()) > Integer.MAX_VALUE ? "bigint" : "integer");
      case Expr.Prefix prefix -> "(" + prefix.operator() + " " + print(prefix.operand()) + ")";
      case Expr.Ambiguous both -> print(both.ofH2());
      case Expr.Infix(_, String sign, Expr.Cast(_, Expr.Call call, _, _), _)
          when CallPrinter.isLibraryCall(call, "(array|inet)_compare")
              && call.arguments().size() == 3 ->
          fill("(# " + sign + " #)", call.arguments().subList(1, 3));
      case Expr.Infix infix ->
          "(" + print(infix.left()) + " " + infix.operator() + " " + print(infix.right()) + ")";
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
          "("
              + print(some.operand())
              + " "
              + some.operator()
              + (some.isAll() ? " ALL " : " ANY ")
              + fill(
                  some.set() instanceof Expr.Subquery query && query.keyword().isEmpty()
                      ? "#)"
                      : "(#))",
                  List.of(some.set()));
      case Expr.Case choice -> choice(choice);
      case Expr.Cast cast -> cast(cast);
      case Expr.Row row -> "ROW(" + list(row.fields()) + ")";
      case Expr.Array array ->
          array.elements().isEmpty() ? "'{}'" : "ARRAY[" + list(array.elements()) + "]";
      case Expr.Subscript subscript -> subscript(subscript);
      case Expr.Member member -> "(" + print(member.operand()) + ")." + Token.quoted(member.name());
      case Expr.Subquery query ->
          query.keyword() + "(" + queries.print(query.query(), List.of()) + ")";
      case Expr.Call call -> calls.print(call);
      case Expr.Keyword keyword ->
          keyword(keyword.name().toUpperCase(Locale.ROOT) + keyword.precision().replace(" ", ""));
      case Expr.Extension extension -> extension(extension);
      case Expr.Verbatim verbatim -> verbatim.text();
      case Expr.Exact exact -> throw new IllegalArgumentException("another profile's " + exact);
    };
  }

  String list(List<Expr> values) {
    return values.stream().map(this::print).collect(Collectors.joining(", "));
  }

  /// Replaces each `#` of a layout by the next operand.
  String fill(String layout, List<Expr> operands) {
    String[] parts = layout.split("#", -1);
    return parts[0]
        + IntStream.range(1, parts.length)
            .mapToObj(i -> print(operands.get(i - 1)) + parts[i])
            .collect(Collectors.joining());
  }

  boolean isSource() {
    return isSource;
  }

  Catalog catalog() {
    return names.catalog();
  }

  String relation(String stored) {
    names.catalog().named(stored).ifPresent(used::add);
    return names.relation(stored);
  }

  String function(String signature) {
    Optional<Definition.Routine> found =
        new RoutineCatalog(names.catalog()).withSignature(signature);
    found.ifPresent(used::add);
    return found
        .map(one -> RoutineRows.shown(one, names))
        .orElse(signature.replaceFirst("\\(.*", ""));
  }

  String userType(String stored) {
    names.catalog().userType(stored).ifPresent(used::add);
    return names.userType(stored);
  }

  /// @param call one whose arguments are the name of an enum and a value
  String userCast(Expr.Call call, boolean isArray) {
    return call.arguments().getFirst() instanceof Expr.Literal type
        ? "("
            + print(call.arguments().getLast())
            + ")::"
            + userType(type.token().value())
            + (isArray ? "[]" : "")
        : call.name() + "(" + list(call.arguments()) + ")";
  }

  String sequenceCall(String function, String stored) {
    return function + "(" + Token.literal(relation(stored)) + "::regclass)";
  }

  private String qualifier(List<String> table) {
    return table.isEmpty()
        ? ""
        : (table.size() > 1
                ? names.unqualified(table.getLast())
                : Identifiers.quotedIfNeeded(table.getLast()))
            + ".";
  }

  private static String literal(Token token) {
    return switch (token.key()) {
      case "TRUE", "FALSE" -> token.key().toLowerCase(Locale.ROOT);
      case "UNKNOWN" -> "NULL::boolean";
      case "NULL" -> "NULL";
      default ->
          token.category() == Token.Category.BYTES
              ? "'\\x" + token.value() + "'::bytea"
              : token.sql();
    };
  }

  /// A gateway stores `now()` with a precision, so that the catalog can show what was written.
  private static String keyword(String text) {
    return text.equals("CURRENT_TIMESTAMP(6)") ? "now()" : text;
  }

  /// H2 counts the elements of JSON from 1, and PostgreSQL from 0. So the plain form is printed
  /// only for what is certainly an array.
  private String subscript(Expr.Subscript subscript) {
    boolean mayBeJson =
        switch (subscript.operand()) {
          case Expr.Name name ->
              names.catalog().all(TableDefinition.class).stream()
                  .flatMap(table -> table.columnNamed(name.parts().getLast()).stream())
                  .map(column -> !column.isArray())
                  .reduce(Boolean::logicalOr)
                  .orElse(true);
          case Expr.Cast cast -> cast.type().dimensions() == 0;
          case Expr.Call call -> !call.name().startsWith("array_");
          default -> !(subscript.operand() instanceof Expr.Array);
        };
    return fill(
        mayBeJson
                && !isSource
                && kept.filter(results -> results.isArray(subscript.operand())).isEmpty()
            ? "(#)[ordinal(#)]"
            : "(#)[#]",
        List.of(subscript.operand(), subscript.index()));
  }

  private String choice(Expr.Case choice) {
    return "CASE"
        + choice.operand().map(value -> " " + print(value)).orElse("")
        + IntStream.range(0, choice.tests().size())
            .mapToObj(
                i ->
                    fill(
                        " WHEN # THEN #",
                        List.of(choice.tests().get(i), result(choice.results().get(i)))))
            .collect(Collectors.joining())
        + choice.otherwise().map(value -> " ELSE " + print(result(value))).orElse("")
        + " END";
  }

  /// H2 holds the NULL of an enum or an address as a text, which PostgreSQL would not combine with
  /// them.
  private Expr result(Expr value) {
    return !isSource
            && value instanceof Expr.Cast(_, Expr.Literal literal, TypeName type, _)
            && literal.token().is("NULL")
            && type.dimensions() == 0
            && elementType(type).equals("text")
        ? literal
        : value;
  }

  private String cast(Expr.Cast cast) {
    String type = elementType(cast.type()) + "[]".repeat(cast.type().dimensions());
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
    if (!isSource
        && type.startsWith("numeric(")
        && cast.operand() instanceof Expr.Literal(_, Token number)
        && number.category() == Token.Category.NUMBER) {
      return "(" + number.value() + ")::numeric"; // H2 has already rounded a constant
    }
    if (type.startsWith("text")
        && cast.operand() instanceof Expr.Call call
        && call.name().matches("meridian_enum(_range)?")) {
      // The cast only gives H2 the representation.
      return call.arguments().size() == 1
          ? print(call)
          : userCast(call, cast.type().dimensions() > 0);
    }
    if (cast.operand() instanceof Expr.Call call
        && (call.name().matches("meridian_(domain|routine)")
            || CallPrinter.isLibraryCall(
                call, "inet(_order|_at)?|cidr|network|interval_(plus|times|divided|length)"))) {
      return print(call);
    }
    // H2 parses JSON only from bytes.
    Expr value =
        type.equals("jsonb")
                && cast.operand() instanceof Expr.Cast inner
                && elementType(inner.type()).equals("bytea")
            ? inner.operand()
            : cast.operand();
    String operand = print(value);
    return operand.endsWith("::" + type)
        ? operand
        : (value instanceof Expr.Literal ? operand : "(" + operand + ")") + "::" + type;
  }

  private String elementType(TypeName type) {
    String h2Type = type.element().replaceAll(" (?=[,()])|(?<=\\() ", "");
    if (!isSource) {
      return Types.format(PgType.of(Types.oid(h2Type)).orElseThrow(), Types.modifier(h2Type));
    }
    List<Definition.UserType> types =
        names.catalog().all(Definition.UserType.class).stream()
            .filter(
                one -> names.catalog().qualified(one.name()).name().equalsIgnoreCase(type.name()))
            .toList();
    return types.size() == 1 ? userType(types.getFirst().name()) : h2Type.toLowerCase(Locale.ROOT);
  }

  private String extension(Expr.Extension extension) {
    if (extension.layout().contains("VALUE FOR")) {
      String name = ((Expr.Name) extension.operands().getFirst()).parts().getLast();
      return sequenceCall(extension.layout().contains("NEXT") ? "nextval" : "currval", name);
    }
    return fill(
        switch (extension.layout()) {
          case "(# AT LOCAL)" -> "#";
          case "(# FORMAT JSON)" -> "(#)::jsonb";
          default -> extension.layout();
        },
        extension.operands());
  }
}
