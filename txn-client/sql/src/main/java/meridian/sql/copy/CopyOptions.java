package meridian.sql.copy;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// The options of COPY.
///
/// @param encoding that of the data, if it is not the client's
public record CopyOptions(
    CopyFormat format, boolean hasHeader, boolean freezes, Optional<ClientEncoding> encoding) {
  private static final Set<String> KNOWN =
      Token.words("format header freeze encoding delimiter null quote escape");
  private static final Set<String> FLAGS = Token.words("header freeze");

  /// Parses what follows FROM or TO, in the current syntax or the one without parentheses.
  public static CopyOptions parse(Tokens in) throws SQLException {
    if (in.takeAny("STDIN", "STDOUT").isEmpty()) {
      throw unsupported("COPY with a file or a program", "use STDIN, STDOUT or psql's \\copy");
    }
    in.take("WITH");
    var given = new HashMap<String, String>();
    if (in.take("(") && !in.take(")")) {
      do {
        put(given, name(in), in.is(",") || in.is(")") ? "true" : constant(in));
      } while (in.take(","));
      in.expect(")");
    }
    while (!in.isAtEnd()) {
      String name = in.is("CSV") || in.is("BINARY") ? "format" : name(in);
      in.take("AS");
      put(given, name, FLAGS.contains(name) ? "true" : constant(in));
    }
    return new CopyOptions(
        checked(format(given)), hasHeader(given), isOn(given, "freeze"), encoding(given));
  }

  private static String constant(Tokens in) {
    return switch (in.peek().category()) {
      case WORD, QUOTED, STRING, NUMBER -> in.next().value();
      case BYTES, PARAMETER, SIGN, END -> throw in.expected("a value");
    };
  }

  private static boolean hasHeader(Map<String, String> given) throws SQLException {
    if ("match".equalsIgnoreCase(given.get("header"))) {
      throw unsupported("HEADER MATCH", "use HEADER");
    }
    return isOn(given, "header");
  }

  private static boolean isOn(Map<String, String> given, String flag) throws SQLException {
    return switch (given.getOrDefault(flag, "off").toLowerCase(Locale.ROOT)) {
      case "true", "on", "1" -> true;
      case "false", "off", "0" -> false;
      default ->
          throw new SQLException("the COPY option " + flag + " must be true or false", "42601");
    };
  }

  private static Optional<ClientEncoding> encoding(Map<String, String> given) throws SQLException {
    String name = given.get("encoding");
    return name == null
        ? Optional.empty()
        : Optional.of(
            ClientEncoding.named(name)
                .orElseThrow(() -> unsupported("the encoding " + name, ClientEncoding.CHOICES)));
  }

  private static String name(Tokens in) throws SQLException {
    String name = in.label();
    if (!KNOWN.contains(name)) {
      throw unsupported(
          "the COPY option " + name,
          "use FORMAT, HEADER, DELIMITER, NULL, QUOTE, ESCAPE or ENCODING");
    }
    return name;
  }

  private static void put(Map<String, String> given, String name, String value)
      throws SQLException {
    if (given.put(name, value) != null) {
      throw new SQLException("the COPY option " + name + " is given twice", "42601");
    }
  }

  private static CopyFormat format(Map<String, String> given) throws SQLException {
    CopyFormat base =
        switch (given.getOrDefault("format", "text")) {
          case "text" -> without(CopyFormat.TEXT, given, "quote", "escape");
          case "csv" -> CopyFormat.CSV;
          case "binary" ->
              without(CopyFormat.BINARY, given, "quote", "escape", "delimiter", "null", "header");
          default -> throw invalid("format must be text, csv or binary");
        };
    char quote = character(given, "quote", base.quote());
    return new CopyFormat(
        base.kind(),
        character(given, "delimiter", base.delimiter()),
        given.getOrDefault("null", base.nullText()),
        quote,
        character(given, "escape", quote));
  }

  private static CopyFormat without(CopyFormat format, Map<String, String> given, String... options)
      throws SQLException {
    for (String option : options) {
      if (given.containsKey(option)) {
        throw unsupported("the COPY option " + option + " in this format", "use CSV");
      }
    }
    return format;
  }

  private static char character(Map<String, String> given, String name, char otherwise)
      throws SQLException {
    String value = given.getOrDefault(name, String.valueOf(otherwise));
    if (!value.matches("[\\p{ASCII}&&[^\\r\\n]]")) {
      throw invalid(name + " must be one ASCII character, and not a line end");
    }
    return value.charAt(0);
  }

  private static CopyFormat checked(CopyFormat format) throws SQLException {
    boolean isCsv = format.kind() == CopyFormat.Kind.CSV;
    if (isCsv
        ? format.delimiter() == format.quote()
        : String.valueOf(format.delimiter()).matches("[a-z0-9.\\\\]")) {
      throw invalid("delimiter cannot be \"" + format.delimiter() + '"');
    }
    String special = "\r\n" + format.delimiter() + (isCsv ? format.quote() : "");
    if (format.nullText().chars().anyMatch(c -> special.indexOf(c) >= 0)) {
      throw invalid("null text cannot contain the delimiter, the quote or a line end");
    }
    return format;
  }

  private static SQLException unsupported(String feature, String remedy) {
    return new SQLException(feature + " is not supported: " + remedy, "0A000");
  }

  private static SQLException invalid(String why) {
    return new SQLException("the COPY " + why, "22023");
  }
}
