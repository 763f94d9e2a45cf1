package meridian.gateway.pg.catalog;

import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.gateway.pg.wire.Column;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;
import org.h2.engine.Constants;

/// The properties of types that the catalog shows.
public final class Types {
  private static final Pattern MODIFIERS =
      Pattern.compile("(CHARACTER|NUMERIC|DECIMAL|TIME)[A-Z ]*\\((\\d+)(?:, ?(\\d+))?\\)");

  private static final Set<String> SIZED =
      Set.of("CHARACTER", "CHARACTER VARYING", "NUMERIC", "DECIMAL");

  /// PostgreSQL adds the size of a value's header to the modifiers of variable-length types.
  private static final int HEADER_BYTES = 4;

  private static final int DEFAULT_FRACTION_DIGITS = 6;
  private static final int DEFAULT_COLLATION = 100;

  private Types() {}

  /// Describes a column of a result. Only a table's column has a length or a precision.
  public static Column column(String name, ResultSetMetaData result, int index)
      throws SQLException {
    String type = result.getColumnTypeName(index);
    if (!SIZED.contains(type)
        || result.getTableName(index).isEmpty()
        || result.getPrecision(index) >= Constants.MAX_STRING_LENGTH) {
      return new Column(name, oid(type));
    }
    String sized = type + "(" + result.getPrecision(index) + ", " + result.getScale(index) + ")";
    return new Column(name, oid(sized), modifier(sized));
  }

  static int oid(String h2Type) {
    int oid = PgType.oidOf(h2Type);
    return oid == PgType.UNSPECIFIED ? PgType.TEXT.oid() : oid;
  }

  public static int oid(Type type) {
    if (type.kind() == Kind.VECTOR && type.element().kind() == Kind.INT2) {
      return PgType.INT2VECTOR.oid();
    }
    if (type.isArray()) {
      int element = oid(type.element());
      return PgType.of(element).map(PgType::arrayOid).orElse(element);
    }
    return switch (type.kind()) {
      case OID -> PgType.OID.oid();
      case NAME -> PgType.NAME.oid();
      case INTERVAL -> PgType.INTERVAL.oid();
      case BPCHAR -> PgType.BPCHAR.oid();
      case TEXT -> (type.precision() > 0 ? PgType.VARCHAR : PgType.TEXT).oid();
      case REGCLASS, REGTYPE, REGNAMESPACE -> PgType.TEXT.oid();
      default -> oid(Type.of(type.kind()).sql());
    };
  }

  /// Describes a result. The binder has its names, and the types that H2 lacks or has lost.
  public static List<Column> columns(Optional<List<Type.Member>> bound, ResultSetMetaData result)
      throws SQLException {
    var columns = new ArrayList<Column>();
    for (int i = 1; i <= result.getColumnCount(); i++) {
      Type.Member member =
          bound.isPresent()
              ? bound.get().get(i - 1)
              : new Type.Member(result.getColumnLabel(i), Type.OTHER);
      Type type = member.type();
      Kind kind = (type.kind() == Kind.ARRAY ? type.element() : type).kind();
      boolean isOwn =
          kind == Kind.OID
              || kind == Kind.NAME
              || kind == Kind.VECTOR
              || kind == Kind.INTERVAL
              || result.getColumnTypeName(i).equals("NULL");
      columns.add(isOwn ? new Column(member.name(), oid(type)) : column(member.name(), result, i));
    }
    return columns;
  }

  static int modifier(String h2Type) {
    Matcher parts = MODIFIERS.matcher(h2Type);
    if (!parts.lookingAt()) {
      return h2Type.equals("CHARACTER") ? 1 + HEADER_BYTES : -1;
    }
    int precision = Integer.parseInt(parts.group(2));
    int scale = parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3));
    return switch (parts.group(1)) {
      case "CHARACTER" -> precision + HEADER_BYTES;
      case "TIME" -> precision >= DEFAULT_FRACTION_DIGITS ? -1 : precision;
      default -> precision > Short.MAX_VALUE ? -1 : (precision << 16 | scale) + HEADER_BYTES;
    };
  }

  /// The name in SQL, as `format_type` gives it.
  static String format(int oid, int modifier) {
    return PgType.of(oid)
        .map(type -> format(type, modifier))
        .or(() -> PgType.elementOf(oid).map(element -> format(element, modifier) + "[]"))
        .orElse(oid == PgType.UNSPECIFIED ? "-" : "???");
  }

  private static String format(PgType type, int modifier) {
    if (modifier < 0) {
      return type.sqlName();
    }
    int size = modifier - HEADER_BYTES;
    if (type == PgType.NUMERIC) {
      return "numeric(" + (size >> 16) + "," + (size & 0xffff) + ")";
    }
    return category(type).equals("D")
        ? type.sqlName().replaceFirst(" ", "(" + modifier + ") ")
        : type.sqlName() + "(" + size + ")";
  }

  static int size(int oid) {
    return PgType.of(oid).map(PgType::size).orElse(-1);
  }

  static String storage(int oid) {
    return oid == PgType.NUMERIC.oid() ? "m" : size(oid) < 0 ? "x" : "p";
  }

  static int collation(int oid) {
    return PgType.of(oid).filter(type -> category(type).equals("S")).isPresent()
        ? DEFAULT_COLLATION
        : 0;
  }

  static String category(PgType type) {
    return switch (type) {
      case BOOL -> "B";
      case INT2, INT4, INT8, OID, FLOAT4, FLOAT8, NUMERIC -> "N";
      case NAME, TEXT, BPCHAR, VARCHAR -> "S";
      case DATE, TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ -> "D";
      case INTERVAL -> "T";
      case INT2VECTOR -> "A";
      case CHAR -> "Z";
      case BYTEA, JSON, JSONB, UUID -> "U";
    };
  }
}
