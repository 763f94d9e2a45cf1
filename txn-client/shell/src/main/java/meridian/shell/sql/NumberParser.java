package meridian.shell.sql;

import java.math.BigDecimal;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.text.Normalizer;
import java.text.ParsePosition;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.shell.sql.NumberNotation.Mark;

/// Parses a formatted number under each decimal mark. Not thread-safe.
final class NumberParser {
  /// A longer text is not converted, because parsing takes quadratic time.
  private static final int CHARS_MAX = 1_000;

  private static final Pattern CURRENCY =
      Pattern.compile("(?<=^[-+(]?)[\\p{Sc}&&[^¢￠]] ?| ?[\\p{Sc}&&[^¢￠]](?=[-)]?$)");

  /// Matches the spaces and full-width forms that stand for ASCII characters. Normalizing other
  /// characters too would turn `2²` into 22.
  private static final Pattern VARIANT = Pattern.compile("[\\p{Zs}！-～]");

  /// Separates the sign and the exponent, which are copied, from the digits and their marks.
  private static final Pattern PARTS = Pattern.compile("(?:\\+|(-))?([^-+]+?)([eE][+-]?\\d+)?");

  private final List<Formats> formats = Stream.of(Mark.values()).map(Formats::new).toList();

  /// The formats that have one decimal mark: without a thousands separator, and with each.
  private record Formats(Mark mark, DecimalFormat ungrouped, List<DecimalFormat> grouped) {
    Formats(Mark mark) {
      this(
          mark,
          format("0.#", mark, mark.thousands()),
          Stream.of(mark.thousands(), ' ', '\'', '’')
              .map(separator -> format("#,##0.#", mark, separator))
              .toList());
    }

    /// A number with an exponent, or with a leading zero as in `0,123`, has no thousands separator.
    Optional<BigDecimal> read(String digits, boolean hasExponent) {
      boolean mayGroup = !hasExponent && Character.digit(digits.charAt(0), 10) > 0;
      return Stream.concat(Stream.of(ungrouped), mayGroup ? grouped.stream() : Stream.empty())
          .flatMap(format -> parse(digits, format).stream())
          .findFirst();
    }
  }

  private static DecimalFormat format(String pattern, Mark mark, char thousands) {
    var symbols = new DecimalFormatSymbols(Locale.ROOT);
    symbols.setDecimalSeparator(mark.decimal());
    symbols.setGroupingSeparator(thousands);
    var format = new DecimalFormat(pattern, symbols);
    format.setParseBigDecimal(true);
    format.setStrict(true);
    return format;
  }

  /// Returns the standard form of a number under each decimal mark with which it is valid.
  Map<Mark, String> readings(String text) {
    var readings = new EnumMap<Mark, String>(Mark.class);
    Matcher parts = PARTS.matcher(text.length() <= CHARS_MAX ? withSignFirst(text) : "");
    if (parts.matches()) {
      String sign = Objects.requireNonNullElse(parts.group(1), "");
      String exponent = Objects.requireNonNullElse(parts.group(3), "");
      for (Formats each : formats) {
        each.read(parts.group(2), !exponent.isEmpty())
            .ifPresent(
                number -> readings.put(each.mark(), sign + number.toPlainString() + exponent));
      }
    }
    return readings;
  }

  private static Optional<BigDecimal> parse(String digits, DecimalFormat format) {
    var position = new ParsePosition(0);
    // The format would accept a further exponent, and expand it into as many digits.
    return digits.indexOf('E') < 0
            && format.parse(digits, position) instanceof BigDecimal number
            && position.getIndex() == digits.length()
        ? Optional.of(number)
        : Optional.empty();
  }

  /// Removes a leading or trailing currency symbol, and rewrites `(12)`, `12-` and `−12` as `-12`.
  /// A cent sign stays, because 50¢ may mean 0.50.
  private static String withSignFirst(String text) {
    String ascii =
        VARIANT
            .matcher(text.replace('−', '-'))
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        Normalizer.normalize(found.group(), Normalizer.Form.NFKC)));
    String number = CURRENCY.matcher(ascii.strip()).replaceFirst("").strip();
    if (number.startsWith("(") && number.endsWith(")")) {
      return "-" + number.substring(1, number.length() - 1).strip();
    }
    // In a price such as 12,- or 12.- the dash stands for zero cents.
    boolean endsWithSign = number.endsWith("-") && !number.endsWith(",-") && !number.endsWith(".-");
    return endsWithSign ? "-" + number.substring(0, number.length() - 1) : number;
  }
}
