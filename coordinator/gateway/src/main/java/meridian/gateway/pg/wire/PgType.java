package meridian.gateway.pg.wire;

import java.sql.SQLException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The supported scalar types. Each also has a one-dimensional array type.
public enum PgType {
  BOOL(16, 1000, "boolean", 1),
  BYTEA(17, 1001, "bytea", -1),
  CHAR(18, 1002, "\"char\"", 1),
  NAME(19, 1003, "name", 64),
  INT8(20, 1016, "bigint", 8),
  INT2(21, 1005, "smallint", 2),
  INT2VECTOR(22, 1006, "int2vector", -1),
  INT4(23, 1007, "integer", 4),
  TEXT(25, 1009, "text", -1),
  OID(26, 1028, "oid", 4),
  OIDVECTOR(30, 1013, "oidvector", -1),
  JSON(114, 199, "json", -1),
  CIDR(650, 651, "cidr", -1),
  INET(869, 1041, "inet", -1),
  FLOAT4(700, 1021, "real", 4),
  FLOAT8(701, 1022, "double precision", 8),
  BPCHAR(1042, 1014, "character", -1),
  VARCHAR(1043, 1015, "character varying", -1),
  DATE(1082, 1182, "date", 4),
  TIME(1083, 1183, "time without time zone", 8),
  TIMESTAMP(1114, 1115, "timestamp without time zone", 8),
  TIMESTAMPTZ(1184, 1185, "timestamp with time zone", 8),
  INTERVAL(1186, 1187, "interval", 16),
  TIMETZ(1266, 1270, "time with time zone", 12),
  NUMERIC(1700, 1231, "numeric", -1),
  UUID(2950, 2951, "uuid", 16),
  JSONB(3802, 3807, "jsonb", -1);

  /// The OID that stands for a type that is not specified.
  public static final int UNSPECIFIED = 0;

  private static final Map<Integer, PgType> BY_OID =
      Stream.of(values()).collect(Collectors.toMap(PgType::oid, type -> type));
  private static final Map<Integer, PgType> BY_ARRAY_OID =
      Stream.of(values()).collect(Collectors.toMap(PgType::arrayOid, type -> type));
  private static final Pattern MODIFIERS = Pattern.compile("\\([^()]*\\)|\\[\\d*]");

  private final int oid;
  private final int arrayOid;
  private final String sqlName;
  private final int size;

  PgType(int oid, int arrayOid, String sqlName, int size) {
    this.oid = oid;
    this.arrayOid = arrayOid;
    this.sqlName = sqlName;
    this.size = size;
  }

  public int oid() {
    return oid;
  }

  public int arrayOid() {
    return arrayOid;
  }

  /// The name in `pg_type`, such as `int4`.
  public String typeName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The name in SQL, such as `integer`.
  public String sqlName() {
    return sqlName;
  }

  /// The size in bytes, or -1 if it varies.
  public int size() {
    return size;
  }

  public static Optional<PgType> of(int oid) {
    return Optional.ofNullable(BY_OID.get(oid));
  }

  public static Optional<PgType> elementOf(int arrayOid) {
    return Optional.ofNullable(BY_ARRAY_OID.get(arrayOid));
  }

  /// The OID for H2's name of a type, such as `INTEGER ARRAY`; [#UNSPECIFIED] if H2 has no type.
  public static int oidOf(String h2Type) {
    String name =
        (h2Type.indexOf('(') < 0 ? h2Type : MODIFIERS.matcher(h2Type).replaceAll(""))
            .toUpperCase(Locale.ROOT);
    if (name.endsWith(" ARRAY")) {
      return scalar(name.replace(" ARRAY", "")).arrayOid;
    }
    if (name.equals("UNKNOWN") || name.equals("NULL")) {
      return UNSPECIFIED;
    }
    return h2Type.startsWith("CHARACTER VARYING(") ? VARCHAR.oid : scalar(name).oid;
  }

  private static PgType scalar(String h2Name) {
    return switch (h2Name) {
      case "BOOLEAN" -> BOOL;
      case "TINYINT", "SMALLINT" -> INT2;
      case "INTEGER" -> INT4;
      case "BIGINT" -> INT8;
      case "REAL" -> FLOAT4;
      case "DOUBLE PRECISION", "FLOAT" -> FLOAT8;
      case "NUMERIC", "DECIMAL", "DECFLOAT" -> NUMERIC;
      case "CHARACTER" -> BPCHAR;
      case "BINARY", "BINARY VARYING", "BINARY LARGE OBJECT" -> BYTEA;
      case "DATE" -> DATE;
      case "TIME" -> TIME;
      case "TIME WITH TIME ZONE" -> TIMETZ;
      case "TIMESTAMP" -> TIMESTAMP;
      case "TIMESTAMP WITH TIME ZONE" -> TIMESTAMPTZ;
      case "UUID" -> UUID;
      case "JSON" -> JSONB;
      default -> h2Name.startsWith("INTERVAL") ? INTERVAL : TEXT;
    };
  }

  static SQLException unsupported(int oid) {
    return new SQLException(
        "the type with OID " + oid + " is not supported: send the value as text", "0A000");
  }
}
