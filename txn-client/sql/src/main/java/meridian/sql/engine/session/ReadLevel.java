package meridian.sql.engine.session;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Durations;
import meridian.client.ReadOptions;
import meridian.model.Timestamp;
import meridian.sql.engine.time.TimestampType;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// How current the queries outside a transaction must be, as in `SET READS STALE 5s`.
record ReadLevel(String text, ReadOptions how) {
  private static final ReadLevel STRICT = new ReadLevel("strict", ReadOptions.STRICT);
  private static final Pattern FORM = Pattern.compile("([a-z]+(?:-staleness)?)(?: (\\w+))?");

  static ReadLevel parse(String written) {
    if (written.equals(STRICT.text)) {
      return STRICT;
    }
    String text = Ascii.toLowerCase(written.strip()).replace('_', '-');
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw unknown();
    }
    Optional<Duration> age =
        Optional.ofNullable(parts.group(2))
            .map(one -> Durations.parse(one).orElseThrow(ReadLevel::unknown));
    return new ReadLevel(
        text,
        switch (parts.group(1) + (age.isPresent() ? " AGE" : "")) {
          case "strict" -> ReadOptions.STRICT;
          case "now" -> ReadOptions.NOW;
          case "session" -> ReadOptions.SESSION;
          case "nearest" -> ReadOptions.NEAREST;
          case "stale AGE" -> ReadOptions.stale(age.orElseThrow());
          case "max-staleness AGE" -> ReadOptions.maxStaleness(age.orElseThrow());
          default -> throw unknown();
        });
  }

  /// Reads the argument of AS OF SYSTEM TIME: an offset such as `-5s`, or a time. The store itself
  /// refuses times that are too old or in the future.
  static Timestamp asOf(String text, Timestamp now, Context context) {
    Optional<Duration> ago =
        Optional.of(text.replace(" ", ""))
            .filter(one -> one.startsWith("-"))
            .flatMap(one -> Durations.parse(one.substring(1)));
    if (ago.isPresent()) {
      return ago.get().toMillis() < now.millis()
          ? now.minusMillis(ago.get().toMillis())
          : Timestamp.ofMillis(1);
    }
    BigInteger millis =
        TimestampType.TIMESTAMPTZ
            .parse(text, context)
            .toUnixNanos()
            .divide(BigInteger.valueOf(1_000_000));
    return Timestamp.ofMillis(
        millis.max(BigInteger.ONE).min(BigInteger.valueOf(Timestamp.MAX.millis())).longValue());
  }

  private static SqlError unknown() {
    return SqlState.SYNTAX_ERROR.error(
        "SET READS must be followed by STRICT, NOW, SESSION, STALE 5s, MAX-STALENESS 5s or NEAREST");
  }
}
