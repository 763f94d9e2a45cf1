package meridian.sql.define;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.SearchPath;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;

/// Keeps the names in the texts of an index valid.
public final class IndexTexts {
  private IndexTexts() {}

  /// Makes the user's text independent of the search path and of the table's name.
  public static String standalone(String source, SearchPath path) {
    return mapNames(
        source,
        column ->
            column.size() > 1
                ? Optional.of(Identifiers.quotedIfNeeded(column.getLast()))
                : Optional.empty(),
        type -> path.userType(type).map(found -> path.catalog().qualified(found.name()).sql()));
  }

  static IndexExpressions.Term withColumnRenamed(
      IndexExpressions.Term term, String from, String to) {
    // H2 quotes every column, and nothing else.
    var sql = new StringBuilder(term.sql());
    Lexer.tokens(term.sql(), Profile.JDBC).reversed().stream()
        .filter(
            token ->
                token.category() == Token.Category.QUOTED && token.value().equalsIgnoreCase(from))
        .forEach(token -> sql.replace(token.start(), token.end(), Token.quoted(to)));
    return new IndexExpressions.Term(
        sql.toString(),
        mapNames(
            term.source(),
            column ->
                column.getLast().equalsIgnoreCase(from)
                    ? Optional.of(Identifiers.quotedIfNeeded(to))
                    : Optional.empty(),
            type -> Optional.empty()));
  }

  static IndexExpressions.Term withTypeRenamed(
      IndexExpressions.Term term, QualifiedName from, QualifiedName to) {
    return new IndexExpressions.Term(
        term.sql(),
        mapNames(
            term.source(),
            column -> Optional.empty(),
            type ->
                type.equals(List.of(from.schema(), from.name()))
                    ? Optional.of(to.sql())
                    : Optional.empty()));
  }

  private static String mapNames(
      String text,
      Function<List<String>, Optional<String>> columns,
      Function<List<String>, Optional<String>> types) {
    Set<Integer> columnOffsets = StatementParser.columnOffsets(text);
    List<Token> tokens = Lexer.tokens(text, Profile.GATEWAY);
    var out = new StringBuilder(text);
    for (int i = tokens.size() - 2; i >= 0; i--) {
      int start = tokens.get(i).start();
      boolean isType = i > 0 && (tokens.get(i - 1).is("::") || tokens.get(i - 1).is("AS"));
      if (isType || columnOffsets.contains(start)) {
        var parts = new ArrayList<>(List.of(tokens.get(i).value()));
        int last = i;
        for (; tokens.get(last + 1).is("."); last += 2) {
          parts.add(tokens.get(last + 2).value());
        }
        int end = tokens.get(last).end();
        (isType ? types : columns).apply(parts).ifPresent(name -> out.replace(start, end, name));
      }
    }
    return out.toString();
  }
}
