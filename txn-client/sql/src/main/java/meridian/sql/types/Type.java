package meridian.sql.types;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.syntax.SqlError;

/// The type of an expression.
///
/// @param kind its type in PostgreSQL, which determines the meaning of operations
/// @param stored how H2 represents its values; for example, `extract` is a NUMERIC held in an
///   INTEGER
/// @param precision the digits of a NUMERIC, or the length of a CHAR
/// @param scale the decimal places of a NUMERIC, a time or a timestamp
/// @param sql an H2 type that holds every value unchanged
/// @param members the element of an array, or the fields of a row
public record Type(
    Kind kind, Kind stored, int precision, int scale, String sql, List<Member> members) {
  private static final int DIGITS_MAX = 100_000;

  public static final Type UNKNOWN = of(Kind.UNKNOWN);
  public static final Type BOOL = of(Kind.BOOL);
  public static final Type INT4 = of(Kind.INT4);
  public static final Type INT8 = of(Kind.INT8);
  public static final Type NUMERIC = of(Kind.NUMERIC);
  public static final Type FLOAT8 = of(Kind.FLOAT8);
  public static final Type TEXT = of(Kind.TEXT);
  public static final Type BYTEA = of(Kind.BYTEA);
  public static final Type DATE = of(Kind.DATE);
  public static final Type TIMESTAMP = of(Kind.TIMESTAMP);
  public static final Type TIMESTAMPTZ = of(Kind.TIMESTAMPTZ);
  public static final Type INTERVAL = of(Kind.INTERVAL);
  public static final Type JSON = of(Kind.JSON);
  public static final Type OTHER = of(Kind.OTHER);
  public static final Type INET = of(Kind.INET);

  /// A VARCHAR without a length. It differs from TEXT only in a comparison with a CHAR.
  public static final Type VARCHAR = scalar(Kind.TEXT, Kind.TEXT, -1);

  /// A CHAR of no fixed length that has lost its blanks, so that it can be compared but not shown.
  public static final Type UNPADDED = scalar(Kind.BPCHAR, Kind.TEXT, -1);

  /// A parameter that has neither a value nor a declared type, and so gets the type of its first
  /// use.
  public static final Type UNDECLARED = scalar(Kind.UNKNOWN, Kind.UNKNOWN, -1);

  /// A named type: a field of a row, or a column of a result.
  public record Member(String name, Type type) {}

  /// Returns the widest scalar type of a kind or a representation.
  public static Type of(Kind kind) {
    return switch (kind) {
      case INT2 -> scalar(kind, kind, 5);
      case INT4 -> scalar(kind, kind, 10);
      case INT8, OID, REGCLASS, REGTYPE, REGPROC, REGROLE, REGNAMESPACE ->
          scalar(kind, Kind.INT8, 19);
      case NUMERIC, DECFLOAT -> scalar(Kind.NUMERIC, Kind.DECFLOAT, DIGITS_MAX);
      case MONTHS, DAYS, HOURS -> scalar(Kind.INTERVAL, kind, 0);
      case CHAR, NAME, BPCHAR, INTERVAL, INET, CIDR -> scalar(kind, Kind.TEXT, 0);
      default -> scalar(kind, kind, 0);
    };
  }

  private static Type scalar(Kind kind, Kind stored, int precision) {
    return new Type(kind, stored, precision, 0, stored.sql, List.of());
  }

  public static Type numeric(int precision, int scale) {
    int places = Math.clamp(scale, 0, DIGITS_MAX);
    int digits = Math.clamp(precision, Math.max(places, 1), DIGITS_MAX);
    return new Type(
        Kind.NUMERIC,
        Kind.NUMERIC,
        digits,
        places,
        "NUMERIC(" + digits + ", " + places + ")",
        List.of());
  }

  public static Type row(List<Member> fields) {
    String sql =
        IntStream.range(0, fields.size())
            .mapToObj(i -> "C" + (i + 1) + " " + fields.get(i).type.sql)
            .collect(Collectors.joining(", ", "ROW(", ")"));
    if (sql.length() > 1_000_000) {
      throw SqlError.tooComplex("nested too deeply, with rows within rows");
    }
    return new Type(Kind.ROW, Kind.ROW, 0, 0, sql, fields);
  }

  /// @param name the enum's stored name
  public static Type ofEnum(String name) {
    return new Type(Kind.ENUM, Kind.TEXT, 0, 0, TEXT.sql, List.of(new Member(name, TEXT)));
  }

  /// The enum of this type or of its elements.
  public Optional<String> enumName() {
    return isArray()
        ? element().enumName()
        : kind == Kind.ENUM ? Optional.of(members.getFirst().name) : Optional.empty();
  }

  /// Whether this is `inet` or `cidr`, or an array of one.
  public boolean hasAddresses() {
    return isArray() ? element().hasAddresses() : kind.isNetwork();
  }

  /// Whether H2 holds its values, or their elements, as texts that only Meridian can validate.
  public boolean isCheckedText() {
    return hasAddresses() || enumName().isPresent();
  }

  public Type array() {
    return new Type(Kind.ARRAY, Kind.ARRAY, 0, 0, sql + " ARRAY", List.of(new Member("", this)));
  }

  public boolean isArray() {
    return stored == Kind.ARRAY;
  }

  public Type element() {
    return members.getFirst().type;
  }

  /// Whether this is an interval that may have both months and days, and so is held as a text.
  public boolean isMixedInterval() {
    return kind == Kind.INTERVAL && stored == Kind.TEXT;
  }

  /// Returns the same representation with another meaning.
  public Type as(Kind meaning) {
    return new Type(meaning, stored, precision, scale, sql, members);
  }

  /// Returns the type without a limit on its length or digits.
  public Type unlimited() {
    if (isArray()) {
      return element().unlimited().array().as(kind);
    }
    return kind == Kind.ROW || kind == Kind.ENUM || kind == Kind.OTHER ? this : of(stored).as(kind);
  }

  @Override
  public String toString() {
    return isArray()
        ? element() + "[]"
        : kind == Kind.OTHER ? sql : enumName().orElse(kind.lowerName());
  }

  /// The name that `pg_typeof` gives.
  public String postgresName() {
    return switch (kind) {
      case BOOL, INT2, INT4, INT8, FLOAT4, FLOAT8 -> kind.sql.toLowerCase(Locale.ROOT);
      case TEXT -> precision != 0 ? "character varying" : "text";
      case BPCHAR -> "character";
      case CHAR -> "\"char\"";
      case TIME, TIMESTAMP -> this + " without time zone";
      case TIMETZ, TIMESTAMPTZ -> toString().replace("tz", " with time zone");
      case JSON -> "jsonb";
      case ROW -> "record";
      case ARRAY -> element().postgresName() + (element().isArray() ? "" : "[]");
      default -> toString();
    };
  }
}
