package meridian.sql.engine.types;

import java.util.ArrayList;
import java.util.List;
import meridian.sql.engine.types.ArrayValue.Dimension;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The text form of arrays, such as `[0:1]={a,"b c"}`. Here the elements are strings.
final class ArrayText {
  private static final char END = 0;

  private final String text;
  private int position;
  private final List<@Nullable Object> elements = new ArrayList<>();

  /// The length of the lists at each depth, or 0 until the first of them ends.
  private final int[] lengths = new int[ArrayValue.DIMENSIONS_MAX];

  /// The number of braces around the elements, or 0 until the first one is read.
  private int depthOfElements;

  private ArrayText(String text) {
    this.text = text;
  }

  static ArrayValue parse(String text) {
    return new ArrayText(text).array();
  }

  private ArrayValue array() {
    List<Dimension> declared = bounds();
    if (!take('{')) {
      throw malformed();
    }
    list(1);
    if (peek() != END) {
      throw malformed();
    }
    var dimensions = new ArrayList<Dimension>();
    for (int i = 0; i < depthOfElements; i++) {
      dimensions.add(new Dimension(i < declared.size() ? declared.get(i).lower() : 1, lengths[i]));
    }
    if (!declared.isEmpty() && !declared.equals(dimensions)) {
      throw malformed();
    }
    return new ArrayValue(dimensions, elements);
  }

  private List<Dimension> bounds() {
    var bounds = new ArrayList<Dimension>();
    while (take('[')) {
      ArrayValue.checkDimensions(bounds.size() + 1);
      int first = bound();
      boolean hasLower = next() == ':' && take(':');
      int lower = hasLower ? first : 1;
      int upper = hasLower ? bound() : first;
      if (next() != ']' || !take(']')) {
        throw malformed();
      }
      if (upper < lower) {
        throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("upper bound cannot be less than lower bound");
      }
      bounds.add(new Dimension(lower, ArrayValue.checkSize(1L + upper - lower)));
    }
    if (!bounds.isEmpty() && !take('=')) {
      throw malformed();
    }
    return bounds;
  }

  private int bound() {
    int start = position;
    while (Ascii.isDigit(next()) || next() == '-' || next() == '+') {
      position++;
    }
    if (position == start) {
      throw malformed();
    }
    try {
      return Integer.parseInt(text, start, position, 10);
    } catch (NumberFormatException irregular) {
      throw irregular("bounds are not integers");
    }
  }

  /// Reads what follows an opening brace.
  private void list(int depth) {
    ArrayValue.checkDimensions(depth);
    int length = 0;
    if (peek() != '}') {
      boolean isNested = peek() == '{';
      do {
        if (take('{') != isNested) {
          throw malformed();
        } else if (isNested) {
          list(depth + 1);
        } else {
          element(depth);
        }
        length++;
      } while (take(','));
    }
    if (!take('}')) {
      throw malformed();
    }
    if (length == 0 && depth > 1) {
      throw irregular("inner lists are empty");
    }
    if (lengths[depth - 1] != 0 && lengths[depth - 1] != length) {
      throw malformed();
    }
    lengths[depth - 1] = length;
  }

  private void element(int depth) {
    if (depthOfElements != 0 && depthOfElements != depth) {
      throw irregular("elements are at different depths");
    }
    depthOfElements = depth;
    var value = new StringBuilder();
    if (take('"')) {
      while (next() != '"') {
        value.append(character());
      }
      position++;
      elements.add(value.toString());
      return;
    }
    boolean hasEscape = false;
    int significant = 0;
    while (next() != ',' && next() != '}') {
      char written = next();
      if (written == '"' || written == '{') {
        throw malformed();
      }
      hasEscape |= written == '\\';
      value.append(character());
      significant = Ascii.isSpace(written) ? significant : value.length();
    }
    if (significant == 0) {
      throw malformed();
    }
    String item = value.substring(0, significant);
    elements.add(!hasEscape && item.equalsIgnoreCase("null") ? null : item);
  }

  /// Reads one character of an element, which a backslash may precede.
  private char character() {
    position += next() == '\\' ? 1 : 0;
    if (next() == END) {
      throw malformed();
    }
    return text.charAt(position++);
  }

  private char next() {
    return position < text.length() ? text.charAt(position) : END;
  }

  /// Skips white space, and returns the character after it.
  private char peek() {
    while (Ascii.isSpace(next())) {
      position++;
    }
    return next();
  }

  private boolean take(char expected) {
    boolean isNext = peek() == expected;
    position += isNext ? 1 : 0;
    return isNext;
  }

  private SqlError malformed() {
    return SqlState.INVALID_TEXT_REPRESENTATION.error("malformed array literal: \"%s\"", text);
  }

  /// PostgreSQL 15 gives some meaning to these forms, which its later releases reject.
  private static SqlError irregular(String flaw) {
    return SqlError.unsupported("an array literal whose " + flaw, "write a rectangular array");
  }

  static String format(ArrayValue array) {
    if (array.isEmpty()) {
      return "{}";
    }
    var out = new StringBuilder();
    if (array.dimensions().stream().anyMatch(dimension -> dimension.lower() != 1)) {
      for (Dimension dimension : array.dimensions()) {
        out.append('[').append(dimension.lower()).append(':').append(dimension.upper()).append(']');
      }
      out.append('=');
    }
    append(out, array.dimensions(), array.elements());
    return out.toString();
  }

  private static void append(
      StringBuilder out, List<Dimension> dimensions, List<@Nullable Object> elements) {
    if (dimensions.isEmpty()) {
      appendElement(out, (String) elements.getFirst());
      return;
    }
    int step = elements.size() / dimensions.getFirst().length();
    List<Dimension> inner = dimensions.subList(1, dimensions.size());
    for (int i = 0; i < elements.size(); i += step) {
      append(out.append(i == 0 ? '{' : ','), inner, elements.subList(i, i + step));
    }
    TextType.checkLength(out.append('}').length());
  }

  private static void appendElement(StringBuilder out, @Nullable String item) {
    if (item == null) {
      out.append("NULL");
    } else if (item.isEmpty()
        || item.equalsIgnoreCase("null")
        || item.chars().anyMatch(c -> Ascii.isSpace(c) || "{},\"\\".indexOf(c) >= 0)) {
      out.append('"').append(item.replace("\\", "\\\\").replace("\"", "\\\"")).append('"');
    } else {
      out.append(item);
    }
    TextType.checkLength(out.length());
  }
}
