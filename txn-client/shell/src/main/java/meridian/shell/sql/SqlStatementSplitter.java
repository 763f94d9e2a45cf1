package meridian.shell.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.StatementBody;
import meridian.sql.syntax.Token;

/// Splits text into statements incrementally, one line at a time. A statement ends at a semicolon
/// outside quotes, comments, and the body of a trigger or function.
final class SqlStatementSplitter {
  private final StringBuilder open = new StringBuilder();

  /// The quote or comments within which the last line has ended; see [Lexer#unclosed].
  private String unclosed = "";

  /// Whether the unfinished statement has anything but white space and comments.
  private boolean hasWords;

  private StatementBody body = new StatementBody();

  /// Adds a line that ended with a line feed.
  List<String> add(String line) {
    return add(line, "\n");
  }

  /// Adds a line. Its terminator is preserved, since it may be part of a literal.
  ///
  /// @return the statements that it completes, without their semicolons
  List<String> add(String line, String end) {
    var complete = new ArrayList<String>();
    String before = unclosed.isEmpty() ? "" : unclosed + "\n";
    String text = before + line;
    int copied = before.length();
    Lexer lexer = Lexer.verbatim(text);
    for (Token token = lexer.next(); token.category() != Token.Category.END; token = lexer.next()) {
      if (token.is(";")) {
        open.append(text, copied, token.start());
        copied = token.start();
      }
      if (token.is(";") && !body.isOpen()) {
        take().ifPresent(complete::add);
        copied = token.end();
      } else {
        hasWords = true;
        body.add(token);
      }
    }
    unclosed = lexer.unclosed();
    open.append(text, copied, text.length());
    if (!open.isEmpty()) {
      open.append(end);
    }
    return complete;
  }

  /// Whether the next line begins a statement, or a command of the shell.
  boolean isAtStart() {
    return !isInQuoteOrComment() && !hasWords;
  }

  /// Whether the text so far ends inside quotes or a comment.
  boolean isInQuoteOrComment() {
    return !unclosed.isEmpty();
  }

  /// Removes and returns the unfinished statement, unless it has only white space and comments.
  Optional<String> take() {
    String statement = open.toString().strip();
    boolean isStatement = hasWords;
    open.setLength(0);
    unclosed = "";
    hasWords = false;
    body = new StatementBody();
    return isStatement ? Optional.of(statement) : Optional.empty();
  }
}
