package meridian.sql.engine.schema;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;

/// A text whose tokens can be replaced, while the rest stays as it is.
public final class TokenText {
  private record Replacement(int last, String text) {}

  private final String text;
  private final List<Token> tokens;
  private final Map<Integer, Integer> byOffset = new HashMap<>();
  private final Map<Integer, Replacement> replacements = new HashMap<>();

  public TokenText(String text) {
    this.text = text;
    this.tokens = Lexer.tokens(text);
    tokens.forEach(token -> byOffset.put(token.start(), byOffset.size()));
  }

  /// The number of tokens, without the one that ends every text.
  int size() {
    return tokens.size() - 1;
  }

  /// Returns a token, or the last one for any index outside the text.
  Token get(int index) {
    return index < 0 || index > size() ? tokens.getLast() : tokens.get(index);
  }

  /// Returns the index of the token that starts at an offset.
  int at(int offset) {
    return requireNonNull(byOffset.get(offset));
  }

  /// Returns the index of the last part of a dotted name.
  int endOfName(int first) {
    int last = first;
    while (get(last + 1).is(".") && get(last + 2).isName()) {
      last += 2;
    }
    return last;
  }

  List<String> name(int first) {
    return IntStream.iterate(first, i -> i <= endOfName(first), i -> i + 2)
        .mapToObj(i -> get(i).value())
        .toList();
  }

  /// Whether a token is the literal that names the sequence in a call such as `nextval('s')`.
  boolean isSequenceName(int index) {
    return get(index).category() == Token.Category.STRING
        && get(index - 1).is("(")
        && get(index - 2).isName()
        && SequenceFunctions.takesName(get(index - 2).value());
  }

  void replace(int first, int last, String other) {
    replacements.put(first, new Replacement(last, other));
  }

  void replaceName(int first, String other) {
    replace(first, endOfName(first), other);
  }

  @Override
  public String toString() {
    var result = new StringBuilder();
    int copied = 0;
    for (int i = 0; i < size(); i++) {
      Replacement replacement = replacements.get(i);
      if (replacement != null) {
        result.append(text, copied, get(i).start()).append(replacement.text);
        i = replacement.last;
        copied = get(i).end();
      }
    }
    return result.append(text, copied, text.length()).toString();
  }
}
