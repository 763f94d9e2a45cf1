package meridian.gateway.pg.command;

import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.wire.CopyFormat;
import meridian.gateway.pg.wire.PgType;
import meridian.gateway.pg.wire.TextInput;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;
import org.h2.value.Value;

/// The options of COPY.
public record CopyOptions(CopyFormat format, boolean hasHeader) {
  private static final Set<String> KNOWN =
      Token.words("format header freeze encoding delimiter null quote escape");
  private static final Set<String> FLAGS = Token.words("header freeze");

  /// Parses what follows FROM or TO, in the current syntax or the one without parentheses.
  static CopyOptions parse(Tokens in) throws SQLException {
    if (in.takeAny("STDIN", "STDOUT").isEmpty()) {
      throw SqlStates.unsupported(
          "COPY with a file or a program", "use STDIN, STDOUT or psql's \\copy");
    }
    in.take("WITH");
    var values = new SettingParser(in);
    var given = new HashMap<String, String>();
    if (in.take("(") && !in.take(")")) {
      do {
        put(given, name(in), in.is(",") || in.is(")") ? "true" : values.constant());
      } while (in.take(","));
      in.expect(")");
    }
    while (!in.isAtEnd()) {
      String name = in.is("CSV") || in.is("BINARY") ? "format" : name(in);
      in.take("AS");
      put(given, name, FLAGS.contains(name) ? "true" : values.constant());
    }
    if (!given.getOrDefault("encoding", "utf8").matches("(?i)utf-?8")) {
      throw SqlStates.unsupported("an encoding other than UTF8", "convert the data");
    }
    Value header =
        TextInput.parse(given.getOrDefault("header", "off"), PgType.BOOL.oid(), ZoneOffset.UTC);
    return new CopyOptions(checked(format(given)), header.getBoolean());
  }

  private static String name(Tokens in) throws SQLException {
    String name = in.label();
    if (!KNOWN.contains(name)) {
      throw SqlStates.unsupported(
          "the COPY option " + name, "use FORMAT, HEADER, DELIMITER, NULL, QUOTE or ESCAPE");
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
        throw SqlStates.unsupported("the COPY option " + option + " in this format", "use CSV");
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

  private static SQLException invalid(String why) {
    return new SQLException("the COPY " + why, "22023");
  }
}
