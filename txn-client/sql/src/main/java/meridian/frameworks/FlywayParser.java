package meridian.frameworks;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.flywaydb.core.api.configuration.Configuration;
import org.flywaydb.core.internal.parser.Parser;
import org.flywaydb.core.internal.parser.ParserContext;
import org.flywaydb.core.internal.parser.ParsingContext;
import org.flywaydb.core.internal.parser.PeekingReader;
import org.flywaydb.core.internal.parser.Token;
import org.flywaydb.core.internal.parser.TokenType;
import org.jspecify.annotations.Nullable;

/// Splits a migration into statements. It adds the strings `$tag$...$tag$` and `E'...'` to the
/// standard ones, because they may contain semicolons and quotes.
final class FlywayParser extends Parser {
  private static final int PEEKED_CHARACTERS = 3;
  private static final Pattern STRING_START = Pattern.compile("\\$\\D|[eE]'");
  private static final Pattern OUTSIDE_TRANSACTION =
      Pattern.compile("(CREATE|DROP)( UNIQUE)? INDEX CONCURRENTLY|(CREATE|DROP) DATABASE|REINDEX");

  FlywayParser(Configuration configuration, ParsingContext context) {
    super(configuration, context, PEEKED_CHARACTERS);
  }

  @Override
  protected boolean isAlternativeStringLiteral(String peeked) {
    return STRING_START.matcher(peeked).lookingAt();
  }

  @Override
  protected Token handleAlternativeStringLiteral(
      PeekingReader reader, ParserContext context, int position, int line, int column)
      throws IOException {
    if (reader.read() == '$') {
      String tag = "$" + reader.readUntilIncluding('$');
      reader.swallowUntilExcluding(tag);
      reader.swallow(tag.length());
    } else {
      reader.swallow();
      reader.swallowUntilIncludingWithEscape('\'', true, '\\');
    }
    return new Token(
        TokenType.STRING, position, line, column, null, null, context.getParensDepth());
  }

  /// Returns null, for "not known yet", unless the statement must run outside a transaction.
  @Override
  protected @Nullable Boolean detectCanExecuteInTransaction(String start, List<Token> keywords) {
    return OUTSIDE_TRANSACTION.matcher(start).matches() ? false : null;
  }
}
