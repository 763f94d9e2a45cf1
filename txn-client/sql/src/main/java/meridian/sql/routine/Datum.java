package meridian.sql.routine;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;
import org.h2.value.Value;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueInteger;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;

/// The value of a variable or an expression, with its type.
sealed interface Datum {
  /// The values of a NULL record.
  List<Value> NO_ROW = List.of();

  boolean isNull();

  default List<Scalar> fields() {
    return List.of();
  }

  /// Returns a field of a record; NULL beyond the last.
  default Scalar field(int index) {
    return index < fields().size() ? fields().get(index) : Scalar.NULL;
  }

  /// One value.
  ///
  /// @param type as a cast names it; empty if the value must not be cast
  record Scalar(String type, Value value) implements Datum {
    static final Scalar NULL = new Scalar("", ValueNull.INSTANCE);

    /// The type of TG_ARGV, whose subscripts start at 0.
    static final String ARGUMENTS = "text[0]";

    static Scalar of(String text) {
      return new Scalar("text", ValueVarchar.get(text));
    }

    static Scalar of(boolean value) {
      return new Scalar("boolean", ValueBoolean.get(value));
    }

    static Scalar of(int value) {
      return new Scalar("integer", ValueInteger.get(value));
    }

    @Override
    public boolean isNull() {
      return value.getValueType() == Value.NULL;
    }
  }

  /// A record. If it is NULL, so are its fields.
  record Composite(List<String> names, List<Scalar> fields, boolean isNull) implements Datum {
    static final Composite UNASSIGNED = new Composite(List.of(), List.of(), true);

    static Composite of(List<Type.Member> columns, List<Value> row, Host host) {
      var fields = new ArrayList<Scalar>(columns.size());
      for (Type.Member column : columns) {
        Value value = row.isEmpty() ? ValueNull.INSTANCE : row.get(fields.size());
        fields.add(new Scalar(typeName(column.type(), host), value));
      }
      return new Composite(columns.stream().map(Type.Member::name).toList(), fields, row.isEmpty());
    }

    /// Returns the position of a field, or -1. As among columns, letter case only breaks ties.
    int indexOf(String name) {
      return names.contains(name)
          ? names.indexOf(name)
          : IntStream.range(0, names.size())
              .filter(i -> names.get(i).equalsIgnoreCase(name))
              .findFirst()
              .orElse(-1);
    }

    Composite with(int index, Scalar field) {
      var changed = new ArrayList<>(fields);
      changed.set(index, field);
      return new Composite(names, changed, false);
    }
  }

  private static String typeName(Type type, Host host) {
    return switch (type.kind()) {
      case ROW, OTHER, UNKNOWN -> "";
      case TEXT, NAME, CHAR -> "text";
      case BPCHAR -> type.precision() > 0 ? "character(" + type.precision() + ")" : "text";
      case NUMERIC ->
          type.stored() == Kind.NUMERIC
              ? "numeric(" + type.precision() + ", " + type.scale() + ")"
              : "numeric";
      case OID -> "bigint";
      case ENUM -> host.searchPath().catalog().qualified(type.enumName().orElseThrow()).sql();
      case ARRAY, VECTOR -> {
        String element = typeName(type.element(), host);
        yield element.isEmpty() ? "" : element + "[]";
      }
      default -> type.postgresName();
    };
  }
}
