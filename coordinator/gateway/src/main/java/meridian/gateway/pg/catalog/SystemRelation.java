package meridian.gateway.pg.catalog;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueToObjectConverter;
import org.h2.value.ValueVarchar;

/// A table or view of `relations.txt`.
///
/// @param name qualified, unless the relation is in `pg_catalog`
/// @param columns the declared columns, and then `tableoid`
record SystemRelation(
    String name, long oid, List<Attribute> columns, Map<String, Integer> positions) {
  /// PostgreSQL's system tables have fixed OIDs below this one.
  private static final int FIRST_VIEW_OID = 10_000;

  private static final Map<String, SystemRelation> ALL = new LinkedHashMap<>();

  static {
    Resources.entries("relations.txt").stream()
        .map(SystemRelation::parse)
        .forEach(one -> ALL.put(one.name, one));
  }

  /// A column.
  ///
  /// @param typeName the name of its type in `pg_type`
  record Attribute(
      String name, String typeName, Type type, TypeInfo stored, Value initial, boolean isKey) {
    static Attribute parse(String text) {
      String[] parts = text.replaceFirst("^\\*", "").split("[:=]", 3);
      Type type = typeNamed(parts[1]);
      TypeInfo stored = representation(type);
      Value initial =
          parts.length > 2 ? ValueVarchar.get(parts[2]).convertTo(stored) : ValueNull.INSTANCE;
      return new Attribute(parts[0], parts[1], type, stored, initial, text.startsWith("*"));
    }

    Value convert(Object value) {
      return (value instanceof Value given
              ? given
              : ValueToObjectConverter.objectToValue(null, value, Value.UNKNOWN))
          .convertTo(stored);
    }
  }

  static Collection<SystemRelation> all() {
    return ALL.values();
  }

  static Optional<SystemRelation> named(String name) {
    return Optional.ofNullable(ALL.get(name));
  }

  static SystemRelation parse(String entry) {
    String[] words = entry.split("\\s+", -1);
    List<Attribute> columns =
        Stream.concat(Stream.of(words).skip(2), Stream.of("tableoid:oid=" + words[1]))
            .map(Attribute::parse)
            .toList();
    var positions = new HashMap<String, Integer>();
    columns.forEach(column -> positions.put(column.name, positions.size()));
    return new SystemRelation(words[0], Long.parseLong(words[1]), columns, positions);
  }

  boolean isView() {
    return oid >= FIRST_VIEW_OID;
  }

  List<Attribute> declaredColumns() {
    return columns.subList(0, columns.size() - 1);
  }

  int position(String column) {
    return Objects.requireNonNull(positions.get(column), column);
  }

  private static Type typeNamed(String name) {
    return switch (name) {
      case "int2vector", "oidvector" ->
          typeNamed(name.replace("vector", "")).array().as(Kind.VECTOR);
      case "xid" -> Type.of(Kind.OID);
      case "varchar", "aclitem", "anyarray", "inet", "pg_lsn", "pg_node_tree" -> Type.TEXT;
      default ->
          name.startsWith("_")
              ? typeNamed(name.substring(1)).array()
              : Type.of(Kind.valueOf(name.toUpperCase(Locale.ROOT)));
    };
  }

  private static TypeInfo representation(Type type) {
    return switch (type.stored()) {
      case ARRAY -> TypeInfo.getTypeInfo(Value.ARRAY, -1, 0, representation(type.element()));
      case BOOL -> TypeInfo.TYPE_BOOLEAN;
      case INT2 -> TypeInfo.TYPE_SMALLINT;
      case INT4 -> TypeInfo.TYPE_INTEGER;
      case INT8 -> TypeInfo.TYPE_BIGINT;
      case FLOAT4 -> TypeInfo.TYPE_REAL;
      case FLOAT8 -> TypeInfo.TYPE_DOUBLE;
      case BYTEA -> TypeInfo.TYPE_VARBINARY;
      case TIMESTAMPTZ -> TypeInfo.TYPE_TIMESTAMP_TZ;
      default -> TypeInfo.TYPE_VARCHAR;
    };
  }
}
