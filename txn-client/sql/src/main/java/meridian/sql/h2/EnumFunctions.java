package meridian.sql.h2;

import java.sql.Connection;
import java.util.stream.Stream;
import meridian.sql.catalog.Definition;
import org.h2.message.DbException;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.jspecify.annotations.Nullable;

/// The SQL functions on enums. They look up the labels at each call, so that stored SQL stays valid
/// when a label is added.
public final class EnumFunctions {
  private EnumFunctions() {}

  /// Returns a label or an array of labels unchanged, if the type has them.
  public static Value checked(Connection h2, String type, Value value) {
    check(type(h2, type), value);
    return value;
  }

  public static @Nullable Integer rank(Connection h2, String type, @Nullable String label) {
    return label == null ? null : position(type(h2, type), label);
  }

  public static @Nullable String at(Connection h2, String type, @Nullable Integer rank) {
    return rank == null ? null : type(h2, type).labels().get(rank);
  }

  public static String[] range(Connection h2, String type) {
    return type(h2, type).labels().toArray(String[]::new);
  }

  static void check(Definition.EnumType type, Value value) {
    if (value instanceof ValueArray array) {
      Stream.of(array.getList()).forEach(element -> check(type, element));
    } else if (value.getValueType() != Value.NULL) {
      position(type, value.getString());
    }
  }

  private static int position(Definition.EnumType type, String label) {
    int position = type.labels().indexOf(label);
    if (position < 0) {
      throw DbException.fromUser(
          "22P02", "invalid input value for enum " + type.name() + ": \"" + label + '"');
    }
    return position;
  }

  private static Definition.EnumType type(Connection h2, String name) {
    return DeclaredTypes.engine(h2)
        .catalog()
        .enumType(name)
        .orElseThrow(() -> DbException.fromUser("42704", "type \"" + name + "\" does not exist"));
  }
}
