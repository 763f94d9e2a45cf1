package meridian.sql.types;

import java.util.Locale;

/// A type without its modifiers. Numbers and dates are listed in the order of their implicit casts.
public enum Kind {
  /// A string literal, NULL or a parameter, until its context gives it a type.
  UNKNOWN("VARCHAR"),
  BOOL("BOOLEAN"),
  INT2("SMALLINT"),
  INT4("INTEGER"),
  INT8("BIGINT"),
  NUMERIC("DECFLOAT"),
  FLOAT4("REAL"),
  FLOAT8("DOUBLE PRECISION"),
  /// Only a representation: a decimal number without a fixed scale.
  DECFLOAT("DECFLOAT"),
  BPCHAR("VARCHAR"),
  /// The one-byte type `"char"` of the system catalogs.
  CHAR("VARCHAR"),
  NAME("VARCHAR"),
  TEXT("VARCHAR"),
  BYTEA("BINARY VARYING"),
  DATE("DATE"),
  TIMESTAMP("TIMESTAMP(9)"),
  TIMESTAMPTZ("TIMESTAMP(9) WITH TIME ZONE"),
  TIME("TIME(9)"),
  TIMETZ("TIME(9) WITH TIME ZONE"),
  /// H2 has no interval of both months and days. An interval is represented as one of the next
  /// three kinds where its fields are known, and otherwise as PostgreSQL's text for it.
  INTERVAL("VARCHAR"),
  MONTHS("INTERVAL YEAR(18) TO MONTH"),
  DAYS("INTERVAL DAY(18) TO SECOND(9)"),
  HOURS("INTERVAL HOUR(18) TO SECOND(9)"),
  UUID("UUID"),
  JSON("JSON"),
  /// A user-defined enum, held as its label.
  ENUM("VARCHAR"),
  /// This and the next kind are held as the text of a [NetworkAddress].
  INET("VARCHAR"),
  CIDR("VARCHAR"),
  OID("BIGINT"),
  REGCLASS("BIGINT"),
  REGTYPE("BIGINT"),
  REGPROC("BIGINT"),
  REGROLE("BIGINT"),
  REGNAMESPACE("BIGINT"),
  ARRAY(""),
  /// An array of the system catalogs whose subscripts start at 0.
  VECTOR(""),
  ROW(""),
  /// A type that only H2 has.
  OTHER("");

  /// The widest H2 type of this kind.
  final String sql;

  Kind(String sql) {
    this.sql = sql;
  }

  public boolean isInteger() {
    return isBetween(INT2, INT8);
  }

  public boolean isExact() {
    return isBetween(INT2, NUMERIC);
  }

  public boolean isFloat() {
    return isBetween(FLOAT4, FLOAT8);
  }

  public boolean isNumber() {
    return isBetween(INT2, DECFLOAT);
  }

  public boolean isText() {
    return isBetween(BPCHAR, TEXT);
  }

  /// Whether this is a date or a timestamp.
  public boolean hasDate() {
    return isBetween(DATE, TIMESTAMPTZ);
  }

  public boolean isTime() {
    return isBetween(TIME, TIMETZ);
  }

  public boolean isNetwork() {
    return isBetween(INET, CIDR);
  }

  public boolean isOid() {
    return isBetween(OID, REGNAMESPACE);
  }

  /// Whether this is an OID that is read and shown as a name.
  public boolean isNamedOid() {
    return isOid() && this != OID;
  }

  public Kind max(Kind other) {
    return compareTo(other) >= 0 ? this : other;
  }

  public String lowerName() {
    return name().toLowerCase(Locale.ROOT);
  }

  private boolean isBetween(Kind first, Kind last) {
    return compareTo(first) >= 0 && compareTo(last) <= 0;
  }
}
