package meridian.sql.h2.function;

import java.util.regex.Pattern;
import meridian.sql.syntax.SqlError;

/// Adapts the formats of `to_char` for a gateway, and refuses the parts to which H2 would apply
/// Oracle's rules.
final class FormatChecks {

  /// Matches the fields that only Oracle has, those of the offset, or text that must be skipped.
  private static final Pattern DATE_FIELD =
      Pattern.compile("(?i)\"[^\"]*\"|FX|DDD?|ID|(DL|[DT]S(?!S)|RR|X|(?-i:[AP]m|[ap]M))|(TZ[HM])");

  private FormatChecks() {}

  static void register() {
    Library.strict("number_format", in -> ofNumber(in.text(0)));
    Library.strict("zoned_format", in -> ofDate(in.text(0), true));
    Library.strict("local_format", in -> ofDate(in.text(0), false));
  }

  private static String ofNumber(String format) {
    // FM may stand anywhere.
    String plain = format.replaceFirst("(?i)^([^\"]+)FM", "FM$1").replaceFirst("(?<=[09])\\.$", "");
    if (!ToCharNumberFormat.PICTURE.matcher(plain).matches()) {
      throw SqlError.unsupported(
          "the number format '" + format + "'",
          "use digits on both sides of any point, separators before it, one sign, and text in double quotes around them");
    }
    return plain;
  }

  private static String ofDate(String format, boolean isZoned) {
    return DATE_FIELD
        .matcher(format)
        .replaceAll(
            field -> {
              if (field.group(1) != null) {
                throw SqlError.unsupported(
                    field.group() + " in a date's format", "put text in double quotes");
              }
              return isZoned || field.group(2) == null
                  ? "$0"
                  : field.group().equalsIgnoreCase("TZH") ? "\"+00\"" : "\"00\"";
            });
  }
}
