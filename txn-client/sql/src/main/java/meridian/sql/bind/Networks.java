package meridian.sql.bind;

import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.NetworkAddress;
import meridian.sql.types.Type;

/// Operations on `inet` and `cidr`. H2 holds their canonical texts, so equality within one type
/// needs nothing.
record Networks(Binder binder) {
  /// Converts a value to an address, or to an array of addresses.
  Typed converted(Typed value, Type type) {
    if (value.type().equals(type)) {
      return value;
    }
    if (type.isArray()) {
      return binder.library(type.element().kind().lowerName(), type, value.cast(type));
    }
    if (!value.isUnknown() && !value.stored().isText()) {
      throw new SqlError("42846", "cannot cast type " + value.type() + " to " + type);
    }
    if (value.literal().isPresent()) {
      String text = NetworkAddress.canonical(value.literal().get(), type.kind());
      return Typed.of(type, "#", Token.literal(text));
    }
    String function = value.kind() == Kind.INET ? "network" : type.kind().lowerName();
    return binder.library(function, type, value);
  }

  Typed compare(String operator, Typed left, Typed right) {
    return Typed.of(
        Type.BOOL,
        "(# # 0)",
        binder.library(
            "inet_compare",
            Type.INT4,
            binder.coercion.implicit(left, Type.INET),
            binder.coercion.implicit(right, Type.INET)),
        operator);
  }

  Typed sortKey(Typed value) {
    if (!value.kind().isNetwork()) {
      throw SqlError.unsupported(
          "ordering by an array or a row of network addresses", "order by its elements");
    }
    return binder.library("inet_order", Type.BYTEA, value);
  }

  Typed ofSortKey(Typed key) {
    return binder.library("inet_at", Type.INET, key);
  }

  static boolean occurIn(Type type) {
    return type.kind().isNetwork()
        || type.members().stream().anyMatch(member -> occurIn(member.type()));
  }
}
