package meridian.sql.dialect;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Date and format functions whose result in H2 depends on the client's locale.
final class Calls {
  private static final Set<String> WEEK = Set.of("WEEK", "WK", "WW", "SQL_TSI_WEEK");
  private static final Set<String> DAY_OF_WEEK = Set.of("DAY_OF_WEEK", "DAYOFWEEK");

  /// Formats without names, separators or symbols of a locale.
  private static final Pattern NEUTRAL_FORMAT =
      Pattern.compile("(?i)(?:YYYY|YY|MM|DDD|DD|HH24|HH12|HH|MI|SS|IW|FM|\"[^\"]*\"|[-09 :/.,])*+");

  private Calls() {}

  /// The call in H2's words, if it has to change.
  static Optional<List<Node>> translated(Node name, List<Node> arguments) throws SQLException {
    switch (name.word()) {
      case "EXTRACT", "DATE_PART" -> {
        if (Node.at(arguments, 1).is(name.is("EXTRACT") ? "FROM" : ",")) {
          List<Node> value = Node.from(arguments, 2);
          return Optional.of(
              DAY_OF_WEEK.contains(arguments.getFirst().key())
                  ? Node.sql("(EXTRACT(DOW FROM #) + 1)", value)
                  : Node.sql("EXTRACT(# FROM #)", field(arguments.getFirst()), value));
        }
      }
      case "DATE_TRUNC", "DATEDIFF", "TIMESTAMPDIFF" -> {
        if (!arguments.isEmpty()) {
          return Optional.of(
              Node.sql("#(##)", name, field(arguments.getFirst()), Node.from(arguments, 1)));
        }
      }
      case "FORMATDATETIME", "PARSEDATETIME" -> {
        if (Node.split(arguments, ",").size() == 2) {
          return Optional.of(Node.sql("#(#, 'en')", name, arguments));
        }
      }
      case "TO_CHAR", "TO_DATE", "TO_TIMESTAMP" -> checkFormat(name, Node.split(arguments, ","));
      default -> {}
    }
    return Optional.empty();
  }

  private static List<Node> field(Node field) throws SQLException {
    if (WEEK.contains(field.key())) {
      return Node.sql("ISO_WEEK");
    }
    return field.key().equals("WEEK_YEAR") ? Node.sql("ISO_WEEK_YEAR") : List.of(field);
  }

  /// These functions cannot be given a locale.
  private static void checkFormat(Node name, List<List<Node>> arguments) throws SQLException {
    Locale locale = Locale.getDefault(Locale.Category.FORMAT);
    boolean isEnglish = Set.of(Locale.ROOT, Locale.ENGLISH, Locale.US).contains(locale);
    if (isEnglish || arguments.size() < 2) {
      return;
    }
    List<Node> format = arguments.get(1);
    if (format.size() != 1
        || format.getFirst().kind() != Node.Kind.STRING
        || !NEUTRAL_FORMAT.matcher(format.getFirst().value()).matches()) {
      throw Node.unsupported(
          "%s with this format in the locale %s".formatted(name.word(), locale),
          "use a literal format of numeric fields, or FORMATDATETIME and PARSEDATETIME");
    }
  }
}
