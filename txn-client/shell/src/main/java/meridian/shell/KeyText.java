package meridian.shell;

import meridian.model.Key;

/// Reads a key that is one argument of a command, as the shell would.
public final class KeyText {
  private KeyText() {}

  /// A tuple, `0x` and hexadecimal digits, or else the text itself.
  ///
  /// @throws IllegalArgumentException if it only begins like one of the first two
  public static Key parse(String text) {
    try {
      return TupleWord.in(text, 0)
          .filter(word -> word.text().equals(text))
          .orElseGet(() -> Word.bare(text))
          .key();
    } catch (ShellError wrong) {
      throw new IllegalArgumentException(wrong.getMessage(), wrong);
    }
  }
}
