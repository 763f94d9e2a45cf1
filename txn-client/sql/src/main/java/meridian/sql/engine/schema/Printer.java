package meridian.sql.engine.schema;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.types.Ascii;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Prints stored expressions and queries as PostgreSQL text, with the present names of their
/// objects. A name is qualified unless the search path finds it. A text of an earlier format is
/// returned as it is.
public record Printer(BoundCatalog catalog) {
  /// The words that PostgreSQL prints in capitals. Migration tools compare such texts with their
  /// own.
  private static final Set<String> CAPITALIZED =
      Token.words(
          """
          AND OR NOT IS NULL DISTINCT FROM IN BETWEEN LIKE ILIKE ANY ALL ARRAY ROW CASE WHEN THEN ELSE
          END CAST AS COALESCE NULLIF GREATEST LEAST EXTRACT VALUE CURRENT_DATE CURRENT_TIME
          CURRENT_TIMESTAMP LOCALTIME LOCALTIMESTAMP CURRENT_USER SESSION_USER""");

  /// Prints a default, a check, a generated column, an index's term or a trigger's condition.
  public String expression(String stored) {
    if (!StoredSql.isCurrent(stored)) {
      return stored;
    }
    var text = new TokenText(stored);
    for (int i = 0; i < text.size(); i++) {
      Token token = text.get(i);
      if (token.category() == Token.Category.WORD) {
        text.replace(i, i, token.isAny(CAPITALIZED) ? token.key() : Ascii.toLowerCase(token.key()));
      }
    }
    StoredTexts.columns(stored, text)
        .forEach(
            index -> text.replace(index, index, Identifiers.quoteIdent(text.get(index).value())));
    nameObjects(text);
    return withoutParentheses(text.toString().substring(StoredSql.MARK.length()));
  }

  /// Removes the parentheses around a whole expression, unless they belong to a row or a subquery.
  private static String withoutParentheses(String expression) {
    var in = new Tokens(Lexer.tokens(expression));
    return in.skipGroup()
            && in.isAtEnd()
            && switch (StatementParser.expression(expression)) {
              case Expr.Row _, Expr.Subquery _ -> false;
              default -> true;
            }
        ? withoutParentheses(
            expression.substring(expression.indexOf('(') + 1, expression.lastIndexOf(')')).strip())
        : expression;
  }

  /// Prints the query of a view. Its columns may have other names than those of the view.
  public String view(ViewDefinition view) {
    if (!StoredSql.isCurrent(view.query())) {
      return view.query();
    }
    StoredQuery query = StoredQuery.parse(view.query());
    var meanings = new Meanings();
    var _ =
        new Binder(catalog.scope(query.relations()), NeutralContext.INSTANCE, meanings)
            .query(query.tree());
    var text = new TokenText(query.sql());
    nameObjects(text);
    for (From.Table written : meanings.relations.values()) {
      StoredSql.number(written.name().getFirst())
          .ifPresent(
              number ->
                  relation(
                      text,
                      written,
                      catalog.stored().get(number),
                      requireNonNull(query.relations().get(number))));
    }
    return text.toString();
  }

  private void nameObjects(TokenText text) {
    for (int i = 0; i < text.size(); i++) {
      OptionalLong number = StoredTexts.number(text, i);
      if (number.isPresent() && text.isSequenceName(i)) {
        text.replace(
            i, i, Token.literal(name(catalog.stored().get(number.getAsLong()))) + "::regclass");
      } else if (number.isPresent()) {
        text.replaceName(i, name(catalog.stored().get(number.getAsLong())));
      }
    }
  }

  /// Returns the name of a relation, a type or a function.
  public String name(Definition definition) {
    Names names = catalog.names();
    QualifiedName name = names.of(definition);
    List<String> bare = List.of(name.name());
    boolean isVisible =
        switch (definition) {
          case Definition.Routine function -> names.functions(bare).contains(function);
          case Definition.Named _ ->
              names.relation(bare).map(Names.Entry::name).equals(Optional.of(name));
          default ->
              PostgresCatalog.type(name.name()).isEmpty()
                  && names.type(bare).equals(Optional.of(definition));
        };
    return (isVisible ? "" : Identifiers.quoteIdent(name.schema()) + ".")
        + Identifiers.quoteIdent(name.name());
  }

  /// Prints a relation under its former name, and as a subquery if its columns have changed in a
  /// way that the query could notice.
  private void relation(
      TokenText text, From.Table written, Definition relation, List<StoredQuery.Column> former) {
    List<StoredQuery.Column> present = StoredQuery.columns(relation);
    boolean isPlain =
        former.equals(present)
            || (written.alias().columns().isEmpty() && !mayNotice(text, former, present));
    String source =
        isPlain
            ? name(relation)
            : former.stream()
                .map(column -> item(column, present))
                .collect(Collectors.joining(", ", "(SELECT ", " FROM " + name(relation) + ")"));
    String formerName = written.name().getLast();
    boolean needsAlias =
        written.alias().name().isEmpty()
            && !(isPlain && catalog.names().of(relation).name().equals(formerName));
    int first = text.at(written.at());
    text.replace(
        first,
        text.endOfName(Meanings.start(text, written)),
        (text.get(first).is("TABLE") ? "SELECT * FROM " : "")
            + source
            + (needsAlias ? " " + Identifiers.quoteIdent(formerName) : ""));
  }

  private static boolean mayNotice(
      TokenText text, List<StoredQuery.Column> former, List<StoredQuery.Column> present) {
    Set<String> changed =
        Stream.concat(former.stream(), present.stream())
            .filter(column -> !former.contains(column) || !present.contains(column))
            .map(StoredQuery.Column::name)
            .collect(Collectors.toSet());
    return IntStream.range(0, text.size())
        .anyMatch(
            i -> {
              Token token = text.get(i);
              return token.is("NATURAL")
                  || token.is("TABLE")
                  || (token.is("*") && !text.get(i - 1).is("("))
                  || (token.isName() && changed.contains(token.value()));
            });
  }

  private static String item(StoredQuery.Column former, List<StoredQuery.Column> present) {
    String name = Identifiers.quoteIdent(former.name());
    String value =
        present.stream()
            .filter(one -> one.place() == former.place())
            .map(one -> Identifiers.quoteIdent(one.name()))
            .findFirst()
            .orElse("NULL");
    return value.equals(name) ? name : value + " AS " + name;
  }
}
