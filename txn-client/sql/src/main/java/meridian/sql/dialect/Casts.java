package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import meridian.sql.dialect.Term.SqlType;

/// Conversions that mean something else in H2 than in PostgreSQL.
final class Casts {
  static final String BYTEA = "MERIDIAN_BYTEA";
  static final String IN_ZONE = "MERIDIAN_IN_ZONE";
  static final String LOCAL_TIME = "MERIDIAN_LOCAL_TIME";

  /// Any other text stands for a JSON string, as when it is assigned to a column.
  private static final Pattern JSON_TEXT =
      Pattern.compile(
          "(?s)\\s*([{\\[\"].*|true|false|null|-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?)\\s*");

  private Casts() {}

  /// @param asWritten the cast in H2's syntax, for the types that H2 converts to correctly
  static Term cast(Term value, List<Node> typeName, List<Node> asWritten) throws SQLException {
    SqlType type = SqlType.named(Node.written(typeName).toUpperCase(Locale.ROOT));
    boolean isLiteral = value.is(Node.Kind.STRING);
    if (typeName.size() > 1 || value.is("NULL")) {
      return Term.of(asWritten, type);
    }
    if (typeName.getFirst().is("BYTEA")) {
      return isLiteral ? bytes(value) : Term.of(Node.sql(BYTEA + "(#)", value.nodes()), type);
    }
    if (type == SqlType.JSON && isLiteral) {
      return Term.of(Node.sql("JSON #", value.nodes()), type);
    }
    if (type == SqlType.JSON && value.type() != SqlType.BINARY && value.type() != SqlType.JSON) {
      // H2 parses bytes as JSON, but makes a JSON string of a text.
      return Term.of(
          Node.sql("CAST(CAST(CAST(# AS VARCHAR) AS VARBINARY) AS JSON)", value.nodes()), type);
    }
    return type == SqlType.INTERVAL ? interval(value) : Term.of(asWritten, type);
  }

  /// A string literal as a value of the type beside it; any other term as it is.
  static Term coerced(Term term, SqlType type) throws SQLException {
    if (term.is(Node.Kind.STRING) && type == SqlType.BINARY) {
      return bytes(term);
    }
    boolean isJson =
        term.is(Node.Kind.STRING)
            && type == SqlType.JSON
            && JSON_TEXT.matcher(term.first().value()).matches();
    return isJson ? Term.of(Node.sql("JSON #", term.nodes()), type) : term;
  }

  private static Term bytes(Term literal) throws SQLException {
    String hex = HexFormat.of().formatHex(Literals.bytea(literal.first().value()));
    return Term.of(Node.sql("X'" + hex + "'"), SqlType.BINARY);
  }

  /// An interval of months and days is two literals with a comma between them, which [Operators]
  /// adds one after the other.
  private static Term interval(Term value) throws SQLException {
    if (!value.is(Node.Kind.STRING)) {
      throw Node.unsupported(
          "a cast of an expression to INTERVAL", "multiply a literal, as in n * interval '1 day'");
    }
    List<List<Node>> parts = Intervals.of(value.first().value());
    return Term.of(
        parts.size() == 1 ? parts.getFirst() : Node.sql("#, #", parts.getFirst(), parts.getLast()),
        SqlType.INTERVAL);
  }

  /// In PostgreSQL this turns a timestamp into one with a time zone, and the other way round.
  static Term atTimeZone(Term value, Term zone) throws SQLException {
    return switch (value.type()) {
      case TIMESTAMP ->
          Term.of(Node.sql(IN_ZONE + "(#, #)", value.nodes(), zone.nodes()), SqlType.TIMESTAMPTZ);
      case TIMESTAMPTZ ->
          Term.of(Node.sql(LOCAL_TIME + "(#, #)", value.nodes(), zone.nodes()), SqlType.TIMESTAMP);
      default ->
          throw Node.unsupported(
              "AT TIME ZONE after " + Node.written(value.nodes()),
              "state its type with ::timestamp or ::timestamptz");
    };
  }
}
