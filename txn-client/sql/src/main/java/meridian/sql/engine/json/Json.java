package meridian.sql.engine.json;

import java.util.List;
import java.util.OptionalInt;
import meridian.sql.engine.types.Ascii;
import org.jspecify.annotations.Nullable;

/// A value of `json` or `jsonb`. Its `toString` is its JSON text.
///
/// @param <J> the class of the value and of its parts
public interface Json<J extends Json<J>> {
  /// The kinds of values.
  enum Kind {
    NULL,
    STRING,
    NUMBER,
    BOOLEAN,
    ARRAY,
    OBJECT;

    public boolean isScalar() {
      return this != ARRAY && this != OBJECT;
    }

    @Override
    public String toString() {
      return Ascii.toLowerCase(name());
    }
  }

  /// A key of an object, with its value.
  record Member<J>(String key, J value) {}

  Kind kind();

  /// Returns the elements of an array, and nothing for another kind.
  List<J> elements();

  /// Returns the members of an object, and nothing for another kind.
  List<Member<J>> members();

  /// Returns the value of a key, which is the last one if the key is repeated.
  @Nullable J get(String key);

  /// Returns the result of `->>`: NULL for `null`, a string's content, or else the JSON text.
  @Nullable String asText();

  /// Returns this value, or refuses it if one of its strings cannot be a `text`.
  J decodable();

  /// Returns an element of an array. A negative index counts from the end.
  default @Nullable J get(int index) {
    List<J> elements = elements();
    int position = index < 0 ? elements.size() + index : index;
    return position >= 0 && position < elements.size() ? elements.get(position) : null;
  }

  /// Follows a path of keys and indexes.
  @Nullable J find(List<String> path);

  /// Reads a step of a path as the index of an array.
  static OptionalInt index(String step) {
    int start = 0;
    while (start < step.length() && Ascii.isSpace(step.charAt(start))) {
      start++;
    }
    try {
      return step.chars().allMatch(c -> c < 0x80)
          ? OptionalInt.of(Integer.parseInt(step, start, step.length(), 10))
          : OptionalInt.empty();
    } catch (NumberFormatException _) {
      return OptionalInt.empty();
    }
  }
}
