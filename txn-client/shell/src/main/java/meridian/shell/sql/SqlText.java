package meridian.shell.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Cuts text into statements as it comes, a line at a time: at each semicolon that is not within
/// quotes, a comment, or the body of a trigger or function.
final class SqlText {
  private static final Pattern DOLLAR_TAG = Pattern.compile("\\$(?:[\\p{L}_][\\p{L}\\d_]*)?\\$");

  /// These are refused, but the statements of their bodies must not run by themselves.
  private static final Pattern HAS_BODY =
      Masked.pattern(
          "CREATE (?:OR REPLACE |TEMP |TEMPORARY )?"
              + "(?:TRIGGER .*\\bBEGIN\\b|(?:FUNCTION|PROCEDURE) .*\\bBEGIN ATOMIC\\b).*");

  private static final Pattern ENDS_BODY = Masked.pattern(".*(?:;|BEGIN ATOMIC) ?END");
  private static final Pattern ROUTINE = Masked.pattern("\\b(?:TRIGGER|ATOMIC)\\b");

  /// Where the text is at.
  private enum State {
    SQL,
    QUOTED,
    /// Within `E'...'`, where a backslash hides the next character.
    ESCAPED,
    LINE_COMMENT,
    BLOCK_COMMENT
  }

  private final StringBuilder open = new StringBuilder();
  private State state = State.SQL;

  /// What ends the quotes that the text is in.
  private String closing = "";

  private int blocks;

  /// Whether there is anything but blanks and comments in what is open.
  private boolean hasWords;

  /// Takes in a line that ended with a line feed.
  List<String> add(String line) {
    return add(line, "\n");
  }

  /// Takes in a line. Its end is kept as it is, since it may be part of a literal.
  ///
  /// @return the statements that it completes, without their semicolons
  List<String> add(String line, String end) {
    var complete = new ArrayList<String>();
    for (int at = 0; at < line.length(); ) {
      if (state == State.SQL && line.charAt(at) == ';' && !isInBody()) {
        take().ifPresent(complete::add);
        at++;
      } else {
        int next = Math.min(line.length(), at + step(line, at));
        open.append(line, at, next);
        at = next;
      }
    }
    state = state == State.LINE_COMMENT ? State.SQL : state;
    if (!open.isEmpty()) {
      open.append(end);
    }
    return complete;
  }

  /// @return how many characters it has passed
  private int step(String line, int at) {
    return switch (state) {
      case SQL -> stepInSql(line, at);
      case QUOTED -> line.startsWith(closing, at) ? enter(State.SQL, closing.length()) : 1;
      case ESCAPED -> {
        boolean isPair = line.charAt(at) == '\\' || line.startsWith("''", at);
        yield isPair ? 2 : line.charAt(at) == '\'' ? enter(State.SQL, 1) : 1;
      }
      case BLOCK_COMMENT -> {
        int change = line.startsWith("/*", at) ? 1 : line.startsWith("*/", at) ? -1 : 0;
        blocks += change;
        yield enter(blocks == 0 ? State.SQL : state, change == 0 ? 1 : 2);
      }
      case LINE_COMMENT -> line.length() - at;
    };
  }

  private int stepInSql(String line, int at) {
    char c = line.charAt(at);
    if (line.startsWith("--", at) || line.startsWith("/*", at)) {
      blocks = 1;
      return enter(c == '-' ? State.LINE_COMMENT : State.BLOCK_COMMENT, 2);
    }
    hasWords |= !Character.isWhitespace(c);
    if (opensEscapes(line, at)) {
      return enter(State.ESCAPED, 1);
    }
    // A doubled quote closes the literal and opens it again.
    Optional<String> quote =
        c == '\'' || c == '"' || c == '`' ? Optional.of(String.valueOf(c)) : dollarTag(line, at);
    if (quote.isEmpty()) {
      return 1;
    }
    closing = quote.get();
    return enter(State.QUOTED, closing.length());
  }

  private int enter(State next, int length) {
    state = next;
    return length;
  }

  /// Whether the quote of an `E'...'` is at a position.
  static boolean opensEscapes(String sql, int at) {
    return sql.charAt(at) == '\''
        && sql.regionMatches(true, at - 1, "E", 0, 1)
        && !followsWord(sql, at - 1);
  }

  /// The `$$` or `$tag$` at a position.
  static Optional<String> dollarTag(String sql, int at) {
    if (sql.charAt(at) != '$' || followsWord(sql, at)) {
      return Optional.empty();
    }
    Matcher tag = DOLLAR_TAG.matcher(sql).region(at, sql.length());
    return tag.lookingAt() ? Optional.of(tag.group()) : Optional.empty();
  }

  private static boolean followsWord(String sql, int at) {
    return at > 0 && Character.isJavaIdentifierPart(sql.charAt(at - 1));
  }

  private boolean isInBody() {
    if (!ROUTINE.matcher(open).find()) {
      return false;
    }
    String text = new Masked(open.toString(), false).text();
    return HAS_BODY.matcher(text).matches() && !ENDS_BODY.matcher(text).matches();
  }

  /// Whether the next line begins a statement, or a command of the shell.
  boolean isAtStart() {
    return state == State.SQL && !hasWords;
  }

  /// Whether it ends in quotes or in a comment.
  boolean isWithin() {
    return state != State.SQL;
  }

  /// What is open still, as a statement, if it is one.
  Optional<String> take() {
    String statement = open.toString().strip();
    boolean isStatement = hasWords;
    open.setLength(0);
    state = State.SQL;
    hasWords = false;
    return isStatement ? Optional.of(statement) : Optional.empty();
  }
}
