package meridian.sql.syntax;

import java.util.Set;

/// Follows the tokens of a statement that contains other statements: an SQLite trigger, a routine
/// with BEGIN ATOMIC, or a rule. These are unsupported, but their inner statements must not run
/// separately.
public final class StatementBody {
  private static final Set<String> PREFIXES = Token.words("CREATE OR REPLACE TEMP TEMPORARY");

  /// The word for the kind of object that the statement creates, or else its first word.
  private String kind = "CREATE";

  private String previous = "";
  private boolean isInBlock;
  private int parentheses;

  public void add(Token token) {
    if (PREFIXES.contains(kind)) {
      kind = token.key();
    }
    if (token.is("END") && (previous.equals(";") || previous.equals("ATOMIC"))) {
      isInBlock = false;
    } else if (kind.equals("TRIGGER")) {
      // In PostgreSQL's triggers, BEGIN can only be a name.
      isInBlock = token.is("BEGIN") || (isInBlock && !token.is("EXECUTE"));
    } else if (kind.equals("FUNCTION") || kind.equals("PROCEDURE")) {
      isInBlock |= token.is("ATOMIC") && previous.equals("BEGIN");
    } else if (kind.equals("RULE")) {
      parentheses += token.is("(") ? 1 : token.is(")") ? -1 : 0;
    }
    previous = token.key();
  }

  /// Whether a semicolon would end an inner statement.
  public boolean isOpen() {
    return isInBlock || parentheses > 0;
  }
}
