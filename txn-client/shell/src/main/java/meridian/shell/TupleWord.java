package meridian.shell;

import java.util.Optional;
import meridian.model.TupleParser;

/// Reads the key of a tuple, such as `("order", 42)`. What only begins like one is a word like any
/// other.
final class TupleWord {
  private TupleWord() {}

  /// The one that begins at a place of a text, if one does.
  static Optional<Word> in(String text, int at) {
    return TupleParser.find(text, at)
        .filter(found -> !TupleParser.wasPlainWord(found))
        .map(TupleWord::read);
  }

  /// A warning if a word looks like a tuple, but keeps its released meaning as a text.
  static Optional<String> warning(Word word) {
    return word.isQuoted() || word.tuple().isPresent()
        ? Optional.empty()
        : TupleParser.find(word.text(), 0)
            .map(
                text ->
                    text
                        + " is read as text: quote it, or add a space inside the brackets for a tuple");
  }

  private static Word read(String written) {
    try {
      return Word.tuple(written, TupleParser.parse(Lexer.readable(written)).orElseThrow());
    } catch (IllegalArgumentException wrong) {
      throw ShellError.usage(String.valueOf(wrong.getMessage()));
    }
  }
}
