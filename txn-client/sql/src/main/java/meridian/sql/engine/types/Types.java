package meridian.sql.engine.types;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
          TextType.NAME);

  private static final List<Type<?>> PSEUDO =
      List.of(
          RecordType.RECORD,
          PseudoType.UNKNOWN,
          PseudoType.VOID,
          PseudoType.ANY,
          PseudoType.ANYELEMENT,
          PseudoType.ANYNONARRAY,
          PseudoType.ANYENUM,
          PseudoType.ANYARRAY,
          PseudoType.ANYCOMPATIBLE,
          PseudoType.ANYCOMPATIBLEARRAY);

  private static final Map<String, Type<?>> BY_NAME =
      Stream.concat(SCALARS.stream(), PSEUDO.stream())
          .<Type<?>>flatMap(
              type -> type.hasArray() ? Stream.of(type, type.array()) : Stream.of(type))
          .collect(Collectors.toUnmodifiableMap(Type::name, type -> type));

  private Types() {}

  /// Finds a type by its name in `pg_type`, such as `int4` or `_text`.
  public static Optional<Type<?>> named(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }
}
