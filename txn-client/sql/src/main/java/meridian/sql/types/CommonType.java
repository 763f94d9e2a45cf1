package meridian.sql.types;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Resolves the type of values that form one result, as in CASE, UNION or an array.
public final class CommonType {
  private CommonType() {}

  /// Returns PostgreSQL's common type, in the representation that H2 chooses for it. Returns empty
  /// if the types are of different categories.
  public static Optional<Type> of(Type a, Type b) {
    Kind x = a.kind();
    Kind y = b.kind();
    if (a.equals(b) || y == Kind.UNKNOWN || (x.isOid() && y.isOid())) {
      return Optional.of(a);
    }
    if (x == Kind.UNKNOWN) {
      return Optional.of(b);
    }
    if (x.isNumber() && y.isNumber()) {
      return Optional.of(ofNumbers(a, b));
    }
    if ((x.isNetwork() || y.isNetwork()) && a.stored().isText() && b.stored().isText()) {
      return Optional.of(Type.INET);
    }
    if (a.isArray() && b.isArray()) {
      return of(a.element(), b.element()).map(Type::array);
    }
    if (x == Kind.ROW && y == Kind.ROW) {
      return ofRows(a.members(), b.members());
    }
    if (x == Kind.INTERVAL && y == Kind.INTERVAL) {
      boolean isMixed =
          a.isMixedInterval()
              || b.isMixedInterval()
              || (a.stored() == Kind.MONTHS) != (b.stored() == Kind.MONTHS);
      return Optional.of(
          isMixed ? Type.INTERVAL : Type.of(a.stored() == b.stored() ? a.stored() : Kind.DAYS));
    }
    if (x == y && a.stored() == b.stored()) {
      return Optional.of(a.precision() >= b.precision() && a.scale() >= b.scale() ? a : b);
    }
    boolean isRelated =
        (x.isText() && y.isText())
            || (x.hasDate() && y.hasDate())
            || (x.isTime() && y.isTime())
            || (a.stored().isInteger() && b.stored().isInteger());
    return isRelated
        ? Optional.of(Type.of(a.stored().max(b.stored())).as(x.max(y)))
        : Optional.empty();
  }

  public static Type ofNumbers(Type a, Type b) {
    Kind wider = a.stored().max(b.stored());
    Kind other = wider == a.stored() ? b.stored() : a.stored();
    int scale = Math.max(a.scale(), b.scale());
    Type stored;
    if (wider == Kind.NUMERIC) {
      stored =
          Type.numeric(
              Math.max(a.precision() - a.scale(), b.precision() - b.scale()) + scale, scale);
    } else if (wider.isFloat() && (other == Kind.INT8 || other == Kind.NUMERIC)) {
      stored = Type.NUMERIC;
    } else {
      stored = wider == Kind.FLOAT4 && other == Kind.INT4 ? Type.FLOAT8 : Type.of(wider);
    }
    return stored.as(a.kind().max(b.kind()));
  }

  private static Optional<Type> ofRows(List<Type.Member> a, List<Type.Member> b) {
    var fields = new ArrayList<Type.Member>();
    for (int i = 0; i < Math.min(a.size(), b.size()); i++) {
      String name = a.get(i).name();
      of(a.get(i).type(), b.get(i).type()).ifPresent(one -> fields.add(new Type.Member(name, one)));
    }
    return fields.size() == Math.max(a.size(), b.size())
        ? Optional.of(Type.row(List.copyOf(fields)))
        : Optional.empty();
  }
}
