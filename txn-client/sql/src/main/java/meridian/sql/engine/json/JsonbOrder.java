package meridian.sql.engine.json;

import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.json.Json.Kind;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.NumericType;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;

/// The order, equality and containment of `jsonb` values. Values sort by their [Kind], containers
/// then by their size, and then by their parts. As in PostgreSQL, a whole value that is an empty
/// array precedes everything.
public final class JsonbOrder {
  private JsonbOrder() {}

  static int compare(Jsonb left, Jsonb right) {
    int order = Boolean.compare(isEmptyArray(right), isEmptyArray(left));
    return order != 0 ? order : compareParts(left, right);
  }

  private static boolean isEmptyArray(Jsonb value) {
    return value.kind() == Kind.ARRAY && value.values().isEmpty();
  }

  private static int compareParts(Jsonb left, Jsonb right) {
    if (left instanceof Jsonb.Text a && right instanceof Jsonb.Text b) {
      return TextType.TEXT.compare(a.content, b.content);
    }
    if (left instanceof Jsonb.Decimal a && right instanceof Jsonb.Decimal b) {
      return a.number.compareTo(b.number);
    }
    int order = Integer.compare(rank(left), rank(right));
    order = order != 0 ? order : Integer.compare(size(left), size(right));
    for (int i = 0; order == 0 && i < left.values().size(); i++) {
      order =
          left.kind() == Kind.OBJECT
              ? TextType.TEXT.compare(left.keys().get(i), right.keys().get(i))
              : 0;
      order = order != 0 ? order : compareParts(left.values().get(i), right.values().get(i));
    }
    return order;
  }

  /// The number of parts, which also puts `true` after `false`.
  private static int size(Jsonb value) {
    return value.equals(Jsonb.TRUE) ? 1 : value.values().size();
  }

  /// The place of the value's kind in the order. Keys store it.
  private static int rank(Jsonb value) {
    return switch (value.kind()) {
      case NULL -> 0;
      case STRING -> 1;
      case NUMBER -> 2;
      case BOOLEAN -> 3;
      case ARRAY -> 4;
      case OBJECT -> 5;
    };
  }

  static int hash(Jsonb value) {
    int hash =
        switch (value) {
          case Jsonb.Text text -> text.content.hashCode();
          case Jsonb.Decimal decimal -> NumericType.NUMERIC.hash(decimal.number);
          default -> 31 * value.keys().hashCode() + 8 * size(value) + rank(value);
        };
    for (Jsonb part : value.values()) {
      hash = 31 * hash + hash(part);
    }
    return hash;
  }

  /// Returns bytes that sort like the value, and are the same for equal values.
  static byte[] key(Jsonb value) {
    return isEmptyArray(value) ? new byte[0] : key(new TupleWriter(), value).toBytes();
  }

  private static TupleWriter key(TupleWriter out, Jsonb value) {
    out.integer(rank(value));
    switch (value) {
      case Jsonb.Text text -> out.text(text.content);
      case Jsonb.Decimal decimal ->
          NumericType.NUMERIC.storeKey(out, decimal.number, Type.NO_MODIFIER);
      default -> out.integer(size(value));
    }
    for (int i = 0; i < value.values().size(); i++) {
      key(value.kind() == Kind.OBJECT ? out.text(value.keys().get(i)) : out, value.values().get(i));
    }
    return out;
  }

  /// Implements `@>`. Only a whole array can contain a scalar that is not in an array itself.
  public static boolean contains(Jsonb outer, Jsonb inner, Context context) {
    return (inner.kind().isScalar() && outer.kind() == Kind.ARRAY)
        ? hasElement(outer, inner, context)
        : covers(outer, inner, context);
  }

  private static boolean covers(Jsonb outer, Jsonb inner, Context context) {
    if (inner.kind().isScalar() || outer.kind() != inner.kind()) {
      return compareParts(outer, inner) == 0;
    }
    for (int i = 0; i < inner.values().size(); i++) {
      Jsonb part = inner.values().get(i);
      Jsonb value = inner.kind() == Kind.OBJECT ? outer.get(inner.keys().get(i)) : null;
      if (value != null ? !covers(value, part, context) : !hasElement(outer, part, context)) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasElement(Jsonb array, Jsonb part, Context context) {
    context.checkCanceled();
    for (Jsonb element : array.elements()) {
      if (covers(element, part, context)) {
        return true;
      }
    }
    return false;
  }
}
