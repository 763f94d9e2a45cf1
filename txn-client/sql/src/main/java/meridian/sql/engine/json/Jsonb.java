package meridian.sql.engine.json;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import meridian.sql.engine.types.NumericType;
import meridian.sql.engine.types.TextType;
import org.jspecify.annotations.Nullable;

/// A value of `jsonb`: a tree whose objects have unique keys in PostgreSQL's order, and whose
/// numbers are `numeric`s. [JsonbOrder] says which values are equal.
public abstract sealed class Jsonb implements Json<Jsonb> {
  public static final Jsonb NULL = new Constant(Kind.NULL, "null");
  public static final Jsonb FALSE = new Constant(Kind.BOOLEAN, "false");
  public static final Jsonb TRUE = new Constant(Kind.BOOLEAN, "true");

  /// Shorter keys come first, counted in bytes of UTF-8.
  private static final Comparator<String> KEY_ORDER =
      Comparator.comparingInt(Jsonb::utf8Length).thenComparing(TextType.TEXT);

  /// The text from which a whole value was loaded, or null. See [JsonbType#storedText].
  @Nullable String stored;

  public static Jsonb parse(String text) {
    return JsonReader.parse(text);
  }

  /// Takes over the list, which the caller must not change afterwards.
  public static Jsonb array(List<Jsonb> elements) {
    return new Container(Kind.ARRAY, List.of(), elements);
  }

  /// Of repeated keys, the last one is kept.
  public static Jsonb object(List<Member<Jsonb>> members) {
    var sorted = new ArrayList<>(members);
    sorted.sort(Comparator.comparing(Member::key, KEY_ORDER));
    var keys = new ArrayList<String>(sorted.size());
    var values = new ArrayList<Jsonb>(sorted.size());
    for (int i = 0; i < sorted.size(); i++) {
      if (i + 1 == sorted.size() || !sorted.get(i).key().equals(sorted.get(i + 1).key())) {
        keys.add(sorted.get(i).key());
        values.add(sorted.get(i).value());
      }
    }
    return new Container(Kind.OBJECT, keys, values);
  }

  /// Takes a number in the syntax of JSON.
  static Jsonb number(String text) {
    return new Decimal(NumericType.finite(text));
  }

  private static int utf8Length(String text) {
    int length = text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      length += c < 0x80 ? 0 : c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
    }
    return length;
  }

  /// The keys of an object, in the order of its [#values].
  List<String> keys() {
    return List.of();
  }

  /// The elements of an array, or the values of an object.
  List<Jsonb> values() {
    return List.of();
  }

  /// About as many characters as the text has. Parts can be shared, so this may exceed the memory.
  abstract int weight();

  /// Estimates the length of the text without building it.
  public final int approximateLength() {
    return weight();
  }

  @Override
  public final List<Jsonb> elements() {
    return kind() == Kind.ARRAY ? values() : List.of();
  }

  @Override
  public final List<Member<Jsonb>> members() {
    var members = new ArrayList<Member<Jsonb>>(keys().size());
    for (int i = 0; i < keys().size(); i++) {
      members.add(new Member<>(keys().get(i), values().get(i)));
    }
    return members;
  }

  @Override
  public final @Nullable Jsonb get(String key) {
    int position = Collections.binarySearch(keys(), key, KEY_ORDER);
    return position < 0 ? null : values().get(position);
  }

  /// A scalar counts as an array of itself.
  @Override
  public final @Nullable Jsonb get(int index) {
    return kind().isScalar() && (index == 0 || index == -1) ? this : Json.super.get(index);
  }

  @Override
  public final @Nullable Jsonb find(List<String> path) {
    Jsonb found = this;
    for (int i = 0; i < path.size() && found != null; i++) {
      OptionalInt index =
          found.kind() == Kind.ARRAY ? Json.index(path.get(i)) : OptionalInt.empty();
      found = index.isPresent() ? found.get(index.getAsInt()) : found.get(path.get(i));
    }
    return found;
  }

  @Override
  public final @Nullable String asText() {
    return this instanceof Text text ? text.content : kind() == Kind.NULL ? null : toString();
  }

  @Override
  public final Jsonb decodable() {
    return this;
  }

  /// Implements `?`: whether `key` is a key of this object, an element of this array, or this.
  public final boolean has(String key) {
    return switch (kind()) {
      case OBJECT -> get(key) != null;
      case ARRAY -> values().stream().anyMatch(element -> element.isString(key));
      default -> isString(key);
    };
  }

  final boolean isString(String content) {
    return this instanceof Text text && text.content.equals(content);
  }

  /// Returns the text with one element or member on each line.
  public final String pretty() {
    return write(new StringBuilder(), 0).toString();
  }

  @Override
  public final String toString() {
    return write(new StringBuilder(), -1).toString();
  }

  /// @param level how far the lines are indented, or -1 for a single line
  abstract StringBuilder write(StringBuilder out, int level);

  /// `null`, `true` or `false`.
  private static final class Constant extends Jsonb {
    private final Kind kind;
    private final String word;

    Constant(Kind kind, String word) {
      this.kind = kind;
      this.word = word;
    }

    @Override
    public Kind kind() {
      return kind;
    }

    @Override
    int weight() {
      return word.length();
    }

    @Override
    StringBuilder write(StringBuilder out, int level) {
      return out.append(word);
    }
  }

  /// A string.
  public static final class Text extends Jsonb {
    final String content;

    public Text(String content) {
      this.content = content;
    }

    @Override
    public Kind kind() {
      return Kind.STRING;
    }

    @Override
    int weight() {
      return content.length() + 2;
    }

    @Override
    StringBuilder write(StringBuilder out, int level) {
      return ToJson.quote(out, content);
    }
  }

  /// A number, which keeps its decimal places.
  public static final class Decimal extends Jsonb {
    public final BigDecimal number;

    Decimal(BigDecimal number) {
      this.number = number;
    }

    @Override
    public Kind kind() {
      return Kind.NUMBER;
    }

    @Override
    int weight() {
      return Math.max(number.precision(), number.scale());
    }

    @Override
    StringBuilder write(StringBuilder out, int level) {
      return out.append(number.toPlainString());
    }
  }

  /// An array or an object. It cannot be built deeper or longer than a text that could be read.
  private static final class Container extends Jsonb {
    private final Kind kind;
    private final List<String> keys;
    private final List<Jsonb> values;
    private final int depth;
    private final int weight;

    Container(Kind kind, List<String> keys, List<Jsonb> values) {
      this.kind = kind;
      this.keys = keys;
      this.values = values;
      int deepest = 0;
      long length = 2;
      for (Jsonb value : values) {
        deepest = Math.max(deepest, value instanceof Container inner ? inner.depth : 0);
        length += value.weight() + 1;
      }
      for (String key : keys) {
        length += key.length() + 3;
      }
      if (deepest >= JsonReader.DEPTH_MAX) {
        throw JsonReader.tooDeep();
      }
      depth = deepest + 1;
      weight = TextType.checkLength(length);
    }

    @Override
    public Kind kind() {
      return kind;
    }

    @Override
    List<String> keys() {
      return keys;
    }

    @Override
    List<Jsonb> values() {
      return values;
    }

    @Override
    int weight() {
      return weight;
    }

    @Override
    StringBuilder write(StringBuilder out, int level) {
      int inner = level < 0 ? level : level + 1;
      out.append(kind == Kind.ARRAY ? '[' : '{');
      for (int i = 0; i < values.size(); i++) {
        newLine(out.append(i == 0 ? "" : level < 0 ? ", " : ","), inner);
        values
            .get(i)
            .write(kind == Kind.ARRAY ? out : ToJson.quote(out, keys.get(i)).append(": "), inner);
      }
      return newLine(out, level).append(kind == Kind.ARRAY ? ']' : '}');
    }

    private static StringBuilder newLine(StringBuilder out, int level) {
      TextType.checkLength(out.length());
      return level < 0 ? out : out.append('\n').repeat(' ', 4 * level);
    }
  }
}
