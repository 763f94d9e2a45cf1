package meridian.sql.syntax;

import java.lang.ref.WeakReference;
import java.sql.SQLException;
import java.util.List;

/// One statement of a [Script]. Every layer passes it on, so the statement is parsed once.
///
/// Its tokens and its tree take twenty times the memory of its text, and connection pools keep
/// thousands of statements. So they are held weakly: only planning needs them. Not thread-safe.
public final class StatementText {
  private final String sql;
  private final Profile profile;
  private final int offset;
  private final String verb;
  private final int parameters;
  private WeakReference<List<Token>> tokens;
  private WeakReference<StatementParser.Parsed> tree = new WeakReference<>(null);

  StatementText(String sql, Profile profile, int offset, List<Token> tokens) {
    this.sql = sql;
    this.profile = profile;
    this.offset = offset;
    this.verb = tokens.getFirst().key();
    this.tokens = new WeakReference<>(tokens);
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
  public List<Token> tokens() {
    List<Token> known = tokens.get();
    if (known == null) {
      known = Script.split(Lexer.tokens(sql, profile)).getFirst();
      tokens = new WeakReference<>(known);
    }
    return known;
  }

  /// @throws SQLException if the statement is not valid
  public StatementParser.Parsed parsed() throws SQLException {
    StatementParser.Parsed known = tree.get();
    if (known == null) {
      known = SqlError.checked(sql, () -> StatementParser.parse(tokens(), profile));
      tree = new WeakReference<>(known);
    }
    return known;
  }
}
