package meridian.sql.engine.upgrade.former;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import meridian.sql.syntax.Token;

/// A type as written.
///
/// @param name its first word, in lower case
/// @param element the type in H2's syntax, without array dimensions
/// @param parts its qualified name, by which an enum is found
public record TypeName(String name, String element, int dimensions, List<String> parts) {
  private static final String[] FIELDS = {"YEAR", "MONTH", "DAY", "HOUR", "MINUTE", "SECOND"};

  public TypeName(String name, String element, int dimensions) {
    this(name, element, dimensions, List.of("pg_catalog", name));
  }

  public String sql() {
    return element + " ARRAY".repeat(dimensions);
  }

  public static TypeName parse(FormerTokens in) {
    var parts = new ArrayList<String>();
    while (parts.size() < 2 && in.peek(1).is(".")) {
      parts.add(in.name());
      in.next();
    }
    parts.add(in.peek().value());
    boolean isQuoted = in.is(Token.Category.QUOTED);

    String name = in.name().toLowerCase(Locale.ROOT);

    if (isQuoted && (name.equals("char") || !name.matches("\\w+"))) {
      name = Token.quoted(name);
    }
    String element = name.equals("interval") ? "INTERVAL" + fields(in) : withModifiers(name, in);
    int dimensions = 0;
    for (; in.is("[") || in.is("ARRAY"); dimensions++) {
      in.take("ARRAY");
      if (in.take("[") && !in.take("]")) {
        in.next(); // PostgreSQL ignores the size too
        in.expect("]");
      }
    }
    return new TypeName(name, element, dimensions, parts);
  }

  private static String withModifiers(String name, FormerTokens in) {
    int start = in.index();
    if (name.equals("national")) {
      in.expectAny("CHARACTER", "CHAR");
    }
    in.takeAny("VARYING", "PRECISION", "LARGE OBJECT", "RAW");
    boolean hasSize = in.skipGroup();
    in.takeAny("WITH TIME ZONE", "WITHOUT TIME ZONE", "FOR BIT DATA");
    String rest = (in.index() == start ? "" : " " + in.textSince(start)).replaceFirst("^ \\(", "(");
    return switch (name) {
      // H2 would round a time to whole seconds.
      case "time" -> (hasSize ? "TIME" : "TIME(6)") + rest;
      case "timetz" -> "TIME" + (hasSize ? rest : "(6)") + " WITH TIME ZONE";
      case "bpchar" -> hasSize ? "CHAR" + rest : "VARCHAR";
      default -> name.toUpperCase(Locale.ROOT) + rest;
    };
  }

  /// Reads the fields of an interval, such as `DAY TO SECOND(3)`, and returns them after a blank.
  static String fields(FormerTokens in) {
    int start = in.index();
    if (in.takeAny(FIELDS).isEmpty()) {
      return "";
    }
    in.skipGroup();
    if (in.take("TO")) {
      in.expectAny(FIELDS);
      in.skipGroup();
    }
    return " " + in.textSince(start).toUpperCase(Locale.ROOT);
  }
}
