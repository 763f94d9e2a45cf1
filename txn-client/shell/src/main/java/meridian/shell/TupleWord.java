package meridian.shell;

import java.util.Optional;
import meridian.model.TupleParser;

/// Reads the key of a tuple, such as `("order", 42)`. What only begins like one is a word like any
/// other.
final class TupleWord {
  private TupleWord() {}

  /// The one that begins at a place of a text, if one does.
  static Optional<Word> in(String text, int at) {
    return TupleParser.find(text, at).map(TupleWord::read);
  }

  private static Word read(String written) {
    try {
      return Word.tuple(written, TupleParser.parse(Lexer.readable(written)).orElseThrow());
    } catch (IllegalArgumentException wrong) {
      throw ShellError.usage(String.valueOf(wrong.getMessage()));
    }
  }
}
