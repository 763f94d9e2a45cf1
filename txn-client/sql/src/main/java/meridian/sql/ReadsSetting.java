package meridian.sql;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;

/// A connection's read consistency for queries outside a transaction, as in `SET READS STALE 5s`.
///
/// @param text the argument of SET READS
record ReadsSetting(String text, ReadOptions how) {
  static final ReadsSetting STRICT = new ReadsSetting("strict", ReadOptions.STRICT);

  private static final Pattern SET =
      Pattern.compile("(?i)\\s*([a-z]+(?:[-_]staleness)?)(?:\\s+'?(\\w+)'?)?\\s*");

  /// Parses the argument of SET READS.
  static ReadsSetting parse(String level) throws SQLException {
    Matcher set = SET.matcher(level);
    if (!set.matches()) {
      throw unknown();
    }
    String name = set.group(1).toLowerCase(Locale.ROOT).replace('_', '-');
    Optional<String> age = Optional.ofNullable(set.group(2));
    try {
      return new ReadsSetting(
          name + age.map(" "::concat).orElse(""), how(name, age.flatMap(AsOfTimeParser::duration)));
    } catch (MeridianException notAnAge) {
      throw SqlErrorTranslator.translated(notAnAge);
    }
  }

  private static ReadOptions how(String name, Optional<Duration> age) throws SQLException {
    return switch (age.isPresent() ? name + " AGE" : name) {
      case "strict" -> ReadOptions.STRICT;
      case "now" -> ReadOptions.NOW;
      case "session" -> ReadOptions.SESSION;
      case "nearest" -> ReadOptions.NEAREST;
      case "stale AGE" -> ReadOptions.stale(age.orElseThrow());
      case "max-staleness AGE" -> ReadOptions.maxStaleness(age.orElseThrow());
      default -> throw unknown();
    };
  }

  private static SQLException unknown() {
    return new SQLException(
        "SET READS must be followed by STRICT, NOW, SESSION, STALE 5s, MAX-STALENESS 5s or NEAREST",
        "42601");
  }

  boolean isStrict() {
    return how.equals(ReadOptions.STRICT);
  }

  /// Returns whether transactions must also read one consistent snapshot from their start, whatever
  /// the cost.
  boolean requiresSnapshot() {
    return how.equals(ReadOptions.SESSION);
  }
}
