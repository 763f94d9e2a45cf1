package meridian.sql.syntax;

import java.sql.SQLException;
import java.util.List;

/// One statement of a [Script]. Every layer passes it on, so the statement is parsed once. Only
/// planning needs its tokens and its tree, so they are held weakly.
public final class StatementText {

  /// Ends a statement of the shell's dump whose expressions are in their stored form.
  public static final String STORED_MARK = " /* as stored */";

  private final String sql;
  private final Profile profile;
  private final int offset;
  private final String verb;
  private final int parameters;
  private final WeakCache<List<Token>> tokens;
  private final WeakCache<StatementParser.Parsed> tree = new WeakCache<>(null);

  StatementText(String sql, Profile profile, int offset, List<Token> tokens) {
    this.sql = sql;
    this.profile = profile;
    this.offset = offset;
    this.verb = tokens.getFirst().key();
    this.tokens = new WeakCache<>(tokens);
    int highest = 0;
    for (Token token : tokens) {
      if (token.category() == Token.Category.PARAMETER) {
        highest = Math.max(highest, Integer.parseInt(token.value()));
      }
    }
    this.parameters = highest;
  }

  /// @throws SQLException if the text has a malformed token, or several statements
  public static StatementText of(String sql, Profile profile) throws SQLException {
    List<StatementText> all = Script.of(sql, profile).statements();
    if (all.size() > 1) {
      throw new SqlError(
              "42601", "the SQL text contains several statements: run them one at a time")
          .in(sql);
    }
    return all.getFirst();
  }

  public String sql() {
    return sql;
  }

  /// Where the statement starts in its script.
  public int offset() {
    return offset;
  }

  /// The [key][Token#key] of the first token.
  public String verb() {
    return verb;
  }

  /// The highest number of a parameter; zero if there is none.
  public int parameters() {
    return parameters;
  }

  /// Returns the tokens, without semicolons. The last one marks the end.
  public List<Token> tokens() throws SQLException {
    return tokens.get(() -> Script.split(Lexer.tokens(sql, profile)).getFirst());
  }

  /// @throws SQLException if the statement is not valid
  public StatementParser.Parsed parsed() throws SQLException {
    return tree.get(
        () -> {
          List<Token> all = tokens();
          return SqlError.checked(sql, () -> StatementParser.parse(all, profile));
        });
  }

  public boolean hasStoredMark() {
    return sql().endsWith(STORED_MARK) || sql().stripTrailing().endsWith(STORED_MARK + ";");
  }
}
