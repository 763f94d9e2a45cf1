package meridian.sql.engine.functions;

/// Searches for one text in others, in linear time. `String.indexOf` can take the product of the
/// two lengths, and cannot be canceled.
final class Substring {
  /// Up to this length, the JDK's vectorized search is faster even at its worst.
  private static final int SHORT_LENGTH_MAX = 64;

  private final String part;

  /// Knuth, Morris and Pratt's table: for each prefix, the length of its longest proper suffix that
  /// is a prefix too.
  private final int[] borders;

  Substring(String part) {
    this.part = part;
    this.borders = new int[part.length() > SHORT_LENGTH_MAX ? part.length() : 0];
    for (int i = 1; i < borders.length; i++) {
      borders[i] = extend(borders[i - 1], part.charAt(i));
    }
  }

  /// Returns the first index from `start` on at which it occurs, or -1.
  int indexIn(String text, int start) {
    if (borders.length == 0) {
      return text.indexOf(part, start);
    }
    int matched = 0;
    for (int i = start; i < text.length(); i++) {
      matched = extend(matched, text.charAt(i));
      if (matched == part.length()) {
        return i + 1 - matched;
      }
    }
    return -1;
  }

  private int extend(int matched, char next) {
    int length = matched;
    while (length > 0 && part.charAt(length) != next) {
      length = borders[length - 1];
    }
    return part.charAt(length) == next ? length + 1 : 0;
  }
}
