package meridian.sql.engine.upgrade;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.upgrade.former.FormerLexer;
import meridian.sql.engine.upgrade.former.FormerTokens;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Reads one statement in the dump of an earlier release. Those releases ignored the letter case of
/// names, so names are folded as [FormerNames] does.
record DumpedText(String sql, Tokens in) {
  static DumpedText of(String sql) {
    return new DumpedText(sql, new FormerTokens(sql));
  }

  /// Reads the name of a column or a constraint.
  String name() {
    return FormerNames.folded(in.label());
  }

  List<String> names() {
    return in.enclosedList(this::name);
  }

  static String list(List<String> names) {
    return names.stream().map(name -> quoteIdent(name)).collect(Collectors.joining(", ", "(", ")"));
  }

  /// Reads the name of a relation or a type, which has its schema within the same quotes.
  QualifiedName qualifiedName(Names names) {
    return qualified(in.label(), names);
  }

  static QualifiedName qualified(String stored, Names names) {
    String[] parts = stored.split("\\.", 2);
    String schema = FormerNames.folded(parts[0]);
    return parts.length == 2 && !QualifiedName.isDefault(schema) && names.hasSchema(schema)
        ? new QualifiedName(schema, FormerNames.folded(parts[1]))
        : new QualifiedName(QualifiedName.DEFAULT_SCHEMA, FormerNames.folded(stored));
  }

  /// Reads the text within the parentheses that come next.
  String group() {
    in.expect("(");
    String content = until(() -> in.is(")"));
    in.expect(")");
    return content;
  }

  /// Reads the text up to the end, or to a place outside parentheses and brackets.
  String until(BooleanSupplier isAtEnd) {
    int start = in.offset();
    int end = start;
    for (int brackets = 0; !in.isAtEnd() && (brackets > 0 || !isAtEnd.getAsBoolean()); ) {
      brackets += in.is("[") ? 1 : in.is("]") ? -1 : 0;
      in.skip();
      end = in.peek(-1).end();
    }
    return sql.substring(start, end);
  }

  /// Reads the rest, which is in PostgreSQL's dialect, and folds its quoted names.
  String rest() {
    return folded(until(() -> false));
  }

  static String folded(String sql) {
    return rewritten(
        sql,
        token ->
            token.category() == Token.Category.QUOTED
                ? Token.quoted(FormerNames.folded(unquoted(token)))
                : token.value());
  }

  /// Quotes some names wherever they are an item of a list, since they may be keywords now.
  static String withQuotes(String sql, Set<String> names) {
    List<Token> tokens = Lexer.verbatim(sql).remaining();
    var items = new ArrayList<Token>();
    for (int i = 1; i < tokens.size() - 1; i++) {
      if (tokens.get(i).category() == Token.Category.WORD
          && (tokens.get(i - 1).is("(") || tokens.get(i - 1).is(","))
          && (tokens.get(i + 1).is(")") || tokens.get(i + 1).is(","))
          && names.contains(FormerNames.folded(tokens.get(i).value()))) {
        items.add(tokens.get(i));
      }
    }
    return rewritten(
        sql,
        token ->
            items.contains(token) ? quoteIdent(FormerNames.folded(token.value())) : token.value());
  }

  /// Replaces each token of a text, and keeps what is between them.
  ///
  /// @param replacement receives a token whose value is its text as written
  static String rewritten(String sql, Function<Token, String> replacement) {
    var text = new StringBuilder();
    int copied = 0;
    for (Token token : Lexer.verbatim(sql).remaining()) {
      text.append(sql, copied, token.start()).append(replacement.apply(token));
      copied = token.end();
    }
    return text.toString();
  }

  /// Returns the value of a quoted token that is kept as written.
  static String unquoted(Token written) {
    return FormerLexer.tokens(written.value()).getFirst().value();
  }
}
