package meridian.sql.bind;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Recognizes the operations whose result in H2 differs from PostgreSQL's. A definition has H2's
/// results if it was created through JDBC, or through a gateway before release 0.6.0.
public final class H2Conventions {
  /// The function with which `pg_dump` encloses such an operation if PostgreSQL has no equivalent.
  /// PostgreSQL refuses it, and a restore into Meridian keeps H2's result.
  public static final String MARKER = "meridian_convention";

  /// The syntax that the frozen regular expressions of tables read differently.
  private static final Pattern RARE_REGEX =
      Pattern.compile("\\\\v|\\[([.=]).\\1]|\\[:[<>]|\\(\\?\\w*m");

  private static final Pattern COMMON_FORMAT =
      Pattern.compile(
          "(?i)(FM)?9*+0++(\\.0++)?|(?:YYYY|YY(?!Y)|MON(?:TH)?|MM|DD|DA?Y|HH(?:24|12)?|MI|SS(?!SS)|MS|US|\"[^\"]*+\"|[- :/.,])*+");

  private H2Conventions() {}

  /// Whether a call may depend on Java's rules for regular expressions.
  ///
  /// @param arguments the text of each argument that is a constant
  public static boolean affectsRegex(String function, List<Optional<String>> arguments) {
    String pattern = arguments.stream().skip(1).findFirst().flatMap(text -> text).orElse("(?m)");
    return RARE_REGEX.matcher(pattern).find()
        || (pattern.contains("|") && !function.endsWith("like"))
        || arguments.stream()
            .skip(function.endsWith("replace") ? 3 : 2)
            .anyMatch(option -> !option.orElse("n").matches("[gic]*"));
  }

  /// Whether a format of `to_char` or `to_date` means the same in H2 and in PostgreSQL.
  public static boolean isCommonFormat(String format) {
    return COMMON_FORMAT.matcher(format).matches();
  }
}
