package meridian.checker.format;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.checker.BadHistory;

/// A parsing position in a byte array. Reads the tokens common to EDN and JSON (whitespace, commas,
/// numbers, strings, brackets), and reports errors with line and column.
final class TextCursor {
  private static final int CHARACTER_BYTES_MAX = 4;

  final byte[] bytes;
  final int end;
  int at;

  /// Lines of the text that came before these bytes.
  private final int linesBefore;

  TextCursor(byte[] bytes) {
    this(bytes, bytes.length, 0);
  }

  /// @param end the number of valid bytes
  /// @param linesBefore the number of input lines that precede these bytes
  TextCursor(byte[] bytes, int end, int linesBefore) {
    this.bytes = bytes;
    this.end = end;
    this.linesBefore = linesBefore;
  }

  /// Returns an independent cursor at the start of the same text.
  TextCursor newCursor() {
    return new TextCursor(bytes, end, linesBefore);
  }

  boolean atEnd() {
    return at >= end;
  }

  /// The byte here, or 0 at the end.
  byte peek() {
    return at < end ? bytes[at] : 0;
  }

  /// Skips whitespace and, as in EDN, commas, `;` comments and values discarded by `#_`.
  void skipBlanks() {
    while (at < end) {
      byte here = bytes[at];
      if (here == ';') {
        skipLine();
      } else if (here == '#' && startsWith("#_")) {
        at += 2;
        skipValue();
      } else if (here < 0) {
        if (!takeInvisible()) {
          return;
        }
      } else if (here > ' ' && here != ',') {
        return;
      } else {
        at++;
      }
    }
  }

  /// Skips one non-ASCII space, control or format character. The last kind includes the byte order
  /// mark, which concatenated files have at the start of each part.
  private boolean takeInvisible() {
    int length = Math.min(CHARACTER_BYTES_MAX, end - at);
    int character = new String(bytes, at, length, StandardCharsets.UTF_8).codePointAt(0);
    boolean isInvisible =
        Character.isSpaceChar(character)
            || Character.isISOControl(character)
            || Character.getType(character) == Character.FORMAT;
    if (isInvisible) {
      at += Character.toString(character).getBytes(StandardCharsets.UTF_8).length;
    }
    return isInvisible;
  }

  void skipSpaces() {
    while (at < end && (bytes[at] == ' ' || bytes[at] == '\t' || bytes[at] == '\r')) {
      at++;
    }
  }

  /// Skips to the end of the line. Some programs end lines with only a carriage return.
  void skipLine() {
    while (at < end && bytes[at] != '\n' && bytes[at] != '\r') {
      at++;
    }
  }

  /// Skips a run of one character.
  void skipAll(char same) {
    while (at < end && bytes[at] == same) {
      at++;
    }
  }

  boolean take(int expected) {
    if (at < end && bytes[at] == expected) {
      at++;
      return true;
    }
    return false;
  }

  boolean take(String expected) {
    if (!startsWith(expected)) {
      return false;
    }
    at += expected.length();
    return true;
  }

  boolean startsWith(String expected) {
    if (end - at < expected.length()) {
      return false;
    }
    for (int i = 0; i < expected.length(); i++) {
      if (bytes[at + i] != expected.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  void expect(char expected) {
    if (!take(expected)) {
      throw bad("'" + expected + "'");
    }
  }

  boolean atInteger() {
    byte here = peek();
    return isDigit(here) || (here == '-' && at + 1 < end && isDigit(bytes[at + 1]));
  }

  static boolean isDigit(byte here) {
    return here >= '0' && here <= '9';
  }

  /// The largest supported magnitude of an integer. Values nearer to the limits of a long are
  /// reserved. Nanoseconds since 1970 reach it in the year 2262.
  static final long LARGEST = Long.MAX_VALUE - (1L << 32);

  long integer() {
    int start = at;
    long value = beforeFraction();
    skipZeroFraction();
    if (atFraction()) {
      at = start;
      throw bad("an integer");
    }
    return value;
  }

  /// Skips a fraction of nothing but zeros, as some programs write integers with one.
  void skipZeroFraction() {
    int to = at + 1;
    while (to < end && bytes[to] == '0') {
      to++;
    }
    boolean goesOn = to < end && (isDigit(bytes[to]) || bytes[to] == 'e' || bytes[to] == 'E');
    if (peek() == '.' && to > at + 1 && !goesOn) {
      at = to;
    }
  }

  /// Whether a fraction or an exponent follows.
  boolean atFraction() {
    return peek() == '.' || peek() == 'e' || peek() == 'E';
  }

  /// Reads the integer part of a number, and throws if it is too large.
  private long beforeFraction() {
    int start = at;
    long value = smallInteger();
    if (value == TOO_LARGE) {
      at = start;
      throw bad("an integer of at most " + LARGEST);
    }
    return value;
  }

  /// Marks an integer whose magnitude exceeds `LARGEST`.
  static final long TOO_LARGE = Long.MIN_VALUE;

  /// The integer part of a number, or TOO_LARGE.
  long smallInteger() {
    if (!atInteger()) {
      throw bad("an integer");
    }
    boolean negative = take('-');
    long value = 0;
    int start = at;
    while (at < end && isDigit(bytes[at])) {
      value = 10 * value + (bytes[at++] - '0');
    }
    // A 19-digit number that overflows a long becomes negative.
    boolean tooLarge = at - start > 19 || value < 0 || value > LARGEST;
    if (peek() == 'N') {
      at++; // EDN's mark of a big integer
    }
    return tooLarge ? TOO_LARGE : negative ? -value : value;
  }

  /// Reads a string in double quotes.
  String string() {
    expect('"');
    int start = at;
    while (at < end && bytes[at] != '"' && bytes[at] != '\\') {
      at++;
    }
    if (peek() == '"') {
      return new String(bytes, start, at++ - start, StandardCharsets.UTF_8);
    }
    var text = new StringBuilder(new String(bytes, start, at - start, StandardCharsets.UTF_8));
    while (!take('"')) {
      if (atEnd()) {
        throw bad("the end of a string");
      }
      if (take('\\')) {
        text.append(escaped());
      } else {
        int from = at;
        while (at < end && bytes[at] != '"' && bytes[at] != '\\') {
          at++;
        }
        text.append(new String(bytes, from, at - from, StandardCharsets.UTF_8));
      }
    }
    return text.toString();
  }

  private char escaped() {
    byte here = peek();
    at++;
    return switch (here) {
      case 'n' -> '\n';
      case 't' -> '\t';
      case 'r' -> '\r';
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'u' -> {
        if (end - at < 4) {
          throw bad("four hexadecimal digits");
        }
        var digits = new String(bytes, at, 4, StandardCharsets.US_ASCII);
        at += 4;
        try {
          yield (char) Integer.parseInt(digits, 16);
        } catch (NumberFormatException _) {
          throw bad("four hexadecimal digits");
        }
      }
      default -> (char) here;
    };
  }

  /// Reads a token up to whitespace, a comma, a bracket or a quote. As in EDN, a backslash escapes
  /// the next character.
  String word() {
    int start = at;
    while (at < end && !endsWord(bytes[at])) {
      at += bytes[at] == '\\' ? 2 : 1;
    }
    at = Math.min(at, end);
    return new String(bytes, start, at - start, StandardCharsets.UTF_8);
  }

  /// Reads a token, without allocating if it is one of the given strings.
  String word(String... usual) {
    byte first = peek();
    for (var likely : usual) {
      if (likely.charAt(0) == first && startsWith(likely)) {
        int after = at + likely.length();
        if (after == end || endsWord(bytes[after])) {
          at = after;
          return likely;
        }
      }
    }
    return word();
  }

  private static boolean endsWord(byte here) {
    return switch (here) {
      case ',', ';', '"', '(', ')', '[', ']', '{', '}' -> true;
      default -> here >= 0 && here <= ' ';
    };
  }

  /// Skips one value, whatever it is.
  void skipValue() {
    skipBlanks();
    if (atEnd()) {
      throw bad("a value");
    }
    switch (peek()) {
      case '"' -> skipString();
      case '(', '[', '{' -> skipBrackets();
      case '#' -> {
        at++;
        if (take('#')) {
          word(); // An EDN symbolic value, such as ##Inf.
          return;
        }
        if (peek() != '{' && peek() != '(') {
          word();
        }
        skipValue();
      }
      default -> {
        int start = at;
        word();
        if (at == start) {
          throw bad("a value");
        }
      }
    }
  }

  private void skipString() {
    at++;
    while (at < end && bytes[at] != '"') {
      at += bytes[at] == '\\' ? 2 : 1;
    }
    expect('"');
  }

  private void skipBrackets() {
    int depth = 0;
    do {
      if (atEnd()) {
        throw bad("a closing bracket");
      }
      switch (bytes[at]) {
        case '"' -> skipString();
        case ';' -> skipLine();
        case '\\' -> at += 2;
        case '(', '[', '{' -> {
          depth++;
          at++;
        }
        case ')', ']', '}' -> {
          depth--;
          at++;
        }
        default -> skipPlain();
      }
    } while (depth > 0);
  }

  /// Skips to the next bracket, quote, comment or escape. This is a hot path: most of a long
  /// history is skipped here once before it is parsed.
  private void skipPlain() {
    int to = at;
    while (to < end && PLAIN[bytes[to] & 0xff]) {
      to++;
    }
    at = to;
  }

  /// For each byte value, true unless it is a bracket, a quote, a semicolon or a backslash.
  private static final boolean[] PLAIN = new boolean[256];

  static {
    Arrays.fill(PLAIN, true);
    for (int special : new int[] {'"', ';', '\\', '(', '[', '{', ')', ']', '}'}) {
      PLAIN[special] = false;
    }
  }

  /// The offset up to which lines have been counted, and their count.
  private int counted;

  private int lines;

  /// The offsets of all line ends, built when [#lineOf] is first asked for an offset before the
  /// previous one. Such lookups are frequent if the input concatenates the logs of several workers,
  /// and recounting from the start for each would take minutes.
  private Optional<int[]> lineEnds = Optional.empty();

  /// Returns the 1-based line number of an offset.
  int lineOf(int place) {
    if (place < counted && lineEnds.isEmpty()) {
      lineEnds =
          Optional.of(IntStream.range(0, end).filter(i -> endsLine(bytes, i, end)).toArray());
    }
    if (lineEnds.isPresent()) {
      int found = Arrays.binarySearch(lineEnds.get(), place);
      return linesBefore + (found < 0 ? -found - 1 : found) + 1;
    }
    for (; counted < place; counted++) {
      lines += endsLine(bytes, counted, end) ? 1 : 0;
    }
    return linesBefore + lines + 1;
  }

  /// Whether the byte at `at` ends a line: a newline, or a carriage return that no newline follows.
  static boolean endsLine(byte[] bytes, int at, int end) {
    return bytes[at] == '\n' || (bytes[at] == '\r' && (at + 1 >= end || bytes[at + 1] != '\n'));
  }

  BadHistory bad(String expected) {
    var found = atEnd() ? "the end" : "'" + snippet() + "'";
    return error("expected " + expected + ", found " + found);
  }

  /// An error at the current line and column.
  BadHistory error(String message) {
    int line = linesBefore + 1;
    int column = 1;
    for (int i = 0; i < Math.min(at, end); i++) {
      boolean ends = endsLine(bytes, i, end);
      boolean continuesCharacter = (bytes[i] & 0xc0) == 0x80;
      column = ends ? 1 : continuesCharacter ? column : column + 1;
      line += ends ? 1 : 0;
    }
    return new BadHistory("line " + line + ", column " + column + ": " + message);
  }

  private String snippet() {
    int to = at;
    while (to < end && to - at < 20 && bytes[to] != '\n') {
      to++;
    }
    return new String(bytes, at, to - at, StandardCharsets.UTF_8);
  }
}
