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

  private static final Pattern VARYING = Pattern.compile("varchar|varying");
  private static final Set<String> SIZED =
      Set.of("CHARACTER", "CHARACTER VARYING", "NUMERIC", "DECIMAL");

  /// PostgreSQL adds the size of a value's header to the modifiers of variable-length types.
  static final int HEADER_BYTES = 4;

  static final int DEFAULT_FRACTION_DIGITS = 6;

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

  /// The type of a column. Its declaration distinguishes the types that are stored alike.
  static int oid(String h2Type, String declared) {
    PgType element = element(h2Type, declared);
    return h2Type.contains(" ARRAY") ? element.arrayOid() : element.oid();
  }

  private static PgType element(String h2Type, String declared) {
    PgType stored = PgType.of(oid(h2Type.replace(" ARRAY", ""))).orElseThrow();
    if (declared.startsWith("inet") || declared.startsWith("cidr")) {
      return declared.startsWith("inet") ? PgType.INET : PgType.CIDR;
    }
    if (stored == PgType.TEXT && VARYING.matcher(declared).find()) {
      return PgType.VARCHAR;
    }
    return stored == PgType.JSONB && declared.contains("json") && !declared.contains("jsonb")
        ? PgType.JSON
        : stored;
  }

  /// The name of a column's type, or of its elements, in a cast that sets no limit.
  static String literalName(String h2Type, String declared) {
    PgType type = element(h2Type, declared);
    return type == PgType.BPCHAR ? type.typeName() : type.sqlName();
  }

  static int modifier(String h2Type, String declared) {
    return h2Type.startsWith("TIME") && declared.contains("(6)")
        ? DEFAULT_FRACTION_DIGITS
        : modifier(h2Type);
  }

  public static int oid(Type type) {
    if (type.kind() == Kind.VECTOR) {
      return (type.element().kind() == Kind.INT2 ? PgType.INT2VECTOR : PgType.OIDVECTOR).oid();
    }
    if (type.isArray()) {
      int element = oid(type.element());
      return PgType.of(element).map(PgType::arrayOid).orElse(element);
    }
    return switch (type.kind()) {
      case INET, CIDR, OID, NAME, CHAR, INTERVAL, BPCHAR ->
          PgType.valueOf(type.kind().name()).oid();
      case TEXT -> (type.precision() > 0 ? PgType.VARCHAR : PgType.TEXT).oid();
      case REGCLASS, REGTYPE, REGPROC, REGROLE, REGNAMESPACE -> PgType.TEXT.oid();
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
              || kind.isNetwork()
              || kind == Kind.NAME
              || kind == Kind.CHAR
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
  static String format(PgType type, int modifier) {
    if (modifier < 0) {
      return type.sqlName();
    }
    int size = modifier - HEADER_BYTES;
    if (type == PgType.NUMERIC) {
      return "numeric(" + (size >> 16) + "," + (size & 0xffff) + ")";
    }
    return type.sqlName().startsWith("time")
        ? type.sqlName().replaceFirst(" ", "(" + modifier + ") ")
        : type.sqlName() + "(" + size + ")";
  }
}
