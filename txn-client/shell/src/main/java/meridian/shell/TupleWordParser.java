package meridian.shell;

import java.util.Optional;
import meridian.model.TupleParser;

/// Recognizes tuple keys, such as `("order", 42)`, in a command. Text that only begins like a tuple
/// is an ordinary word.
final class TupleWordParser {
  private TupleWordParser() {}

  /// Returns the tuple that begins at an index, if there is one.
  static Optional<CommandToken> in(String text, int at) {
    return TupleParser.find(text, at).map(TupleWordParser::read);
  }

  private static CommandToken read(String written) {
    try {
      return CommandToken.tuple(written, TupleParser.parse(Lexer.readable(written)).orElseThrow());
    } catch (IllegalArgumentException wrong) {
      throw ShellError.usage(String.valueOf(wrong.getMessage()));
    }
  }
}
