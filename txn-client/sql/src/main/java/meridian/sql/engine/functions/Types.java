package meridian.sql.engine.functions;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.engine.json.JsonType;
import meridian.sql.engine.json.JsonbType;
import meridian.sql.engine.time.DateType;
import meridian.sql.engine.time.IntervalType;
import meridian.sql.engine.time.TimeType;
import meridian.sql.engine.time.TimeTzType;
import meridian.sql.engine.time.TimestampType;
import meridian.sql.engine.types.BooleanType;
import meridian.sql.engine.types.ByteaType;
import meridian.sql.engine.types.CharType;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.NetworkType;
import meridian.sql.engine.types.NumericType;
import meridian.sql.engine.types.ObjectNameType;
import meridian.sql.engine.types.OidType;
import meridian.sql.engine.types.OpaqueType;
import meridian.sql.engine.types.PseudoType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.types.UuidType;
import meridian.sql.engine.types.VectorType;

/// The built-in types.
public final class Types {
  /// The types that have values of their own, without their array types.
  public static final List<Type<?>> SCALARS =
      List.of(
          BooleanType.BOOL,
          IntegerType.INT2,
          IntegerType.INT4,
          IntegerType.INT8,
          FloatType.FLOAT4,
          FloatType.FLOAT8,
          NumericType.NUMERIC,
          OidType.OID,
          TextType.TEXT,
          TextType.VARCHAR,
          TextType.BPCHAR,
          TextType.NAME,
          ByteaType.BYTEA,
          UuidType.UUID,
          NetworkType.INET,
          NetworkType.CIDR,
          DateType.DATE,
          TimeType.TIME,
          TimeTzType.TIMETZ,
          TimestampType.TIMESTAMP,
          TimestampType.TIMESTAMPTZ,
          IntervalType.INTERVAL,
          JsonType.JSON,
          JsonbType.JSONB);

  /// The types that the system catalogs use besides those. A table cannot store them.
  private static final List<Type<?>> OF_CATALOGS =
      Stream.<Type<?>>concat(
              ObjectNameType.ALL.stream(),
              Stream.of(
                  CharType.CHAR,
                  VectorType.INT2VECTOR,
                  VectorType.OIDVECTOR,
                  OpaqueType.NODE_TREE,
                  OpaqueType.ACL_ITEM,
                  OpaqueType.XID))
          .toList();

  private static final List<Type<?>> PSEUDO =
      List.of(
          RecordType.RECORD,
          PseudoType.UNKNOWN,
          PseudoType.VOID,
          PseudoType.TRIGGER,
          PseudoType.ANY,
          PseudoType.ANYELEMENT,
          PseudoType.ANYNONARRAY,
          PseudoType.ANYENUM,
          PseudoType.ANYARRAY,
          PseudoType.ANYCOMPATIBLE,
          PseudoType.ANYCOMPATIBLEARRAY);

  private static final Map<String, Type<?>> BY_NAME =
      Stream.of(SCALARS, OF_CATALOGS, PSEUDO)
          .flatMap(List::stream)
          .<Type<?>>flatMap(
              type -> type.hasArray() ? Stream.of(type, type.array()) : Stream.of(type))
          .collect(Collectors.toUnmodifiableMap(Type::name, type -> type));

  private static final Map<Integer, Type<?>> BY_OID =
      BY_NAME.values().stream().collect(Collectors.toUnmodifiableMap(Type::oid, type -> type));

  private Types() {}

  public static Optional<Type<?>> withOid(int oid) {
    return Optional.ofNullable(BY_OID.get(oid));
  }

  /// Finds a type by its name in `pg_type`, such as `int4` or `_text`.
  public static Optional<Type<?>> named(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }
}
