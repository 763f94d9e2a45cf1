package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.types.SystemObjects.Kind;

/// The types such as `regclass`. A value is an oid, and its text form is the name of the object.
public final class ObjectNameType extends Type<Integer> {
  public static final ObjectNameType REGCLASS =
      new ObjectNameType(2205, 2210, "regclass", Kind.RELATION);
  public static final ObjectNameType REGTYPE = new ObjectNameType(2206, 2211, "regtype", Kind.TYPE);
  public static final ObjectNameType REGPROC =
      new ObjectNameType(24, 1008, "regproc", Kind.FUNCTION);
  public static final ObjectNameType REGPROCEDURE =
      new ObjectNameType(2202, 2207, "regprocedure", Kind.SIGNATURE);
  public static final ObjectNameType REGNAMESPACE =
      new ObjectNameType(4089, 4090, "regnamespace", Kind.SCHEMA);
  public static final ObjectNameType REGROLE = new ObjectNameType(4096, 4097, "regrole", Kind.ROLE);

  public static final List<ObjectNameType> ALL =
      List.of(REGCLASS, REGTYPE, REGPROC, REGPROCEDURE, REGNAMESPACE, REGROLE);

  private final Kind kind;

  private ObjectNameType(int oid, int arrayOid, String name, Kind kind) {
    super(new Identity(oid, arrayOid, name, name, Category.NUMERIC, false));
    this.kind = kind;
  }

  @Override
  public Integer parse(String text, Context context) {
    if (text.equals("-")) {
      return 0;
    }
    return text.matches("\\d+") ? OidType.OID.parse(text, context) : named(text, context);
  }

  /// Returns the object with a name, which must exist.
  public Integer named(String name, Context context) {
    return find(name, context)
        .orElseThrow(() -> SystemObjects.of(context).undefined(kind, name, context));
  }

  public Optional<Integer> find(String name, Context context) {
    return SystemObjects.of(context).find(kind, name, context);
  }

  @Override
  public String format(Integer value, Context context) {
    return value == 0
        ? "-"
        : SystemObjects.of(context)
            .name(kind, value, context)
            .orElseGet(() -> Integer.toUnsignedString(value));
  }

  @Override
  protected Integer receive(ByteBuffer in, Context context) {
    return in.getInt();
  }

  @Override
  public byte[] toBinary(Integer value, Context context) {
    return OidType.OID.toBinary(value, context);
  }

  @Override
  public int compare(Integer left, Integer right) {
    return Integer.compareUnsigned(left, right);
  }
}
