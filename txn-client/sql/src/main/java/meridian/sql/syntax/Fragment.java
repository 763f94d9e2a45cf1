package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An SQL statement within a function or DO. An expression is held as the query that selects it.
public final class Fragment {
  private static final String SELECT = "SELECT ";
  private static final Set<String> DATA =
      Token.words("SELECT WITH VALUES TABLE ( INSERT UPDATE DELETE MERGE EXPLAIN");

  private final String sql;
  private @Nullable List<Reference> references;

  /// A name or a numbered parameter that may stand for a variable.
  ///
  /// @param isStar whether `.*` follows the name
  public record Reference(int start, int end, List<String> parts, boolean isStar) {}

  public Fragment(String sql) {
    this.sql = sql;
  }

  /// Splits an SQL text at its semicolons.
  public static List<Fragment> split(String sql) {
    return Script.split(Lexer.tokens(sql, Profile.GATEWAY)).stream()
        .filter(all -> all.size() > 1)
        .map(
            all ->
                new Fragment(sql.substring(all.getFirst().start(), all.get(all.size() - 2).end())))
        .toList();
  }

  public String sql() {
    return sql;
  }

  /// The [key][Token#key] of the first token.
  public String verb() {
    return Lexer.of(sql, Profile.GATEWAY).next().key();
  }

  /// Whether it only reads or changes rows.
  public boolean isData() {
    return DATA.contains(verb());
  }

  /// Returns the name that it selects, if it has nothing else.
  public Optional<List<String>> soleName() {
    return references().stream()
        .findFirst()
        .filter(one -> one.start == SELECT.length() && one.end == sql.length() && !one.isStar)
        .filter(any -> sql.startsWith(SELECT))
        .map(Reference::parts);
  }

  /// Returns the references in order. As in PostgreSQL, the only schema change that has any is
  /// CREATE TABLE AS.
  ///
  /// @throws SqlError if the statement is not valid
  public List<Reference> references() {
    if (references == null) {
      List<Token> tokens = Lexer.tokens(sql, Profile.GATEWAY);
      boolean createsFromQuery = sql.matches("(?is)CREATE\\s+(\\w+\\s+)?TABLE\\s[^(]*\\sAS\\b.*");
      references = isData() || createsFromQuery ? find(tokens) : List.of();
    }
    return references;
  }

  private static List<Reference> find(List<Token> tokens) {
    Set<Integer> names = StatementParser.columnOffsets(tokens);
    var found = new ArrayList<Reference>();
    for (int i = 0; i < tokens.size(); i++) {
      Token first = tokens.get(i);
      if (first.category() == Token.Category.PARAMETER) {
        found.add(new Reference(first.start(), first.end(), List.of(first.sql()), false));
      } else if (names.contains(first.start()) && first.isName()) {
        var parts = new ArrayList<>(List.of(first.value()));
        int last = i;
        for (; tokens.get(last + 1).is(".") && tokens.get(last + 2).isName(); last += 2) {
          parts.add(tokens.get(last + 2).value());
        }
        boolean isStar = tokens.get(last + 1).is(".");
        found.add(
            new Reference(first.start(), tokens.get(last + (isStar ? 2 : 0)).end(), parts, isStar));
      }
    }
    return found;
  }
}
