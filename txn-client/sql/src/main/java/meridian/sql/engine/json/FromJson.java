package meridian.sql.engine.json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import meridian.sql.engine.json.Json.Kind;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.ArrayValue.Dimension;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Converts JSON to records, as `json_populate_record` and `json_to_record` do. Objects fill
/// records, arrays fill arrays, and everything else goes through the input function of its field.
public final class FromJson {
  private FromJson() {}

  /// @param defaults the values of the fields for which the object has no key
  public static <J extends Json<J>> RecordValue record(
      J object, List<Field> fields, @Nullable RecordValue defaults, Context context) {
    if (object.kind() != Kind.OBJECT) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "cannot fill a record from a JSON %s", object.kind());
    }
    var members = new HashMap<String, J>();
    object.members().forEach(member -> members.put(member.key(), member.value()));
    var values = new ArrayList<@Nullable Object>();
    for (Field field : fields) {
      Object old = defaults == null ? null : defaults.values().get(values.size());
      J value = members.get(field.name());
      values.add(
          value == null && defaults != null
              ? old
              : checked(value, field.type().erased(), field.modifier(), old, context));
    }
    return new RecordValue(fields, values);
  }

  /// Converts a value or a missing key, and enforces the constraints of a domain.
  private static <J extends Json<J>> @Nullable Object checked(
      @Nullable J value, Type<Object> type, int modifier, @Nullable Object old, Context context) {
    int baseModifier = type instanceof DomainType<?> domain ? domain.baseModifier() : modifier;
    Object result = value == null ? null : convert(value, type.base(), baseModifier, old, context);
    type.check(result, context);
    return result;
  }

  private static <J extends Json<J>> @Nullable Object convert(
      J value, Type<?> type, int modifier, @Nullable Object old, Context context) {
    String text = value.asText();
    if (text == null) {
      return null;
    }
    if (type instanceof JsonType || type instanceof JsonbType) {
      return type.parse(
          value.kind() == Kind.STRING ? new Jsonb.Text(text).toString() : text, context);
    }
    if (value.kind() != Kind.STRING && type instanceof ArrayType array) {
      return array(value, array.element(), modifier, context);
    }
    if (value.kind() != Kind.STRING && type instanceof RecordType record) {
      RecordValue defaults = (RecordValue) old;
      return record(value, fields(record, defaults), defaults, context);
    }
    return type.parse(text, modifier, context);
  }

  /// Returns the fields of a record type, which only a value may know.
  public static List<Field> fields(Type<?> type, @Nullable RecordValue value) {
    if (!(type instanceof RecordType record)) {
      if (type.base() instanceof RecordType) {
        throw SqlError.unsupported("populating a value of the domain " + type, "use its base type");
      }
      throw SqlState.DATATYPE_MISMATCH.error("the first argument must be a row type, not %s", type);
    }
    return value != null
        ? value.fields()
        : record
            .fields()
            .orElseThrow(
                () ->
                    SqlError.unsupported(
                        "a record without known fields", "add a column definition list"));
  }

  /// The first elements determine the dimensions, and all others must agree with them.
  private static <J extends Json<J>> ArrayValue array(
      J value, Type<Object> element, int modifier, Context context) {
    var dimensions = new ArrayList<Dimension>();
    List<J> level = List.of(value);
    do {
      int length = level.getFirst().elements().size();
      var next = new ArrayList<J>();
      for (J array : level) {
        if (array.kind() != Kind.ARRAY || array.elements().size() != length) {
          throw SqlState.INVALID_TEXT_REPRESENTATION.error(
              "expected JSON arrays with matching dimensions");
        }
        next.addAll(array.elements());
      }
      dimensions.add(new Dimension(1, length));
      level = next;
    } while (!level.isEmpty() && level.getFirst().kind() == Kind.ARRAY);
    var elements = new ArrayList<@Nullable Object>();
    level.forEach(one -> elements.add(checked(one, element, modifier, null, context)));
    return new ArrayValue(dimensions, elements);
  }
}
