package meridian.sql.h2.function;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.value.DataType;
import org.h2.value.Value;

/// TO_CHAR of a number by PostgreSQL's rules, for digits, separators, one sign, and text around
/// them.
final class ToCharNumberFormat {
  private static final String TEXT = "(?:[ $%L]|\"[^\"\\\\]*\")*+";

  static final Pattern PICTURE =
      Pattern.compile(
          "(?i)(?<compact>FM)?(?<before>%s)(?<lead>SG|S|MI)?(?<whole>[09][09,G]*+)".formatted(TEXT)
              + "(?:[.D](?<fraction>[09]++))?(?<trail>SG|S|MI|PR)?(?<after>%s)".formatted(TEXT));

  private static final Pattern QUOTED_OR_CURRENCY = Pattern.compile("\"([^\"]*)\"|[Ll]");

  private final Matcher picture;
  private final boolean isCompact;

  private ToCharNumberFormat(Matcher picture) {
    this.picture = picture;
    this.isCompact = picture.group("compact") != null;
  }

  /// Formats a number, or returns empty if the value or the format is not supported.
  static Optional<String> printed(Value value, String format) {
    Matcher picture = PICTURE.matcher(format);
    if (!DataType.isNumericType(value.getValueType())
        || value.getString().matches("NaN|-?Infinity")
        || !picture.matches()
        || (picture.group("lead") != null && picture.group("trail") != null)) {
      return Optional.empty();
    }
    return Optional.of(new ToCharNumberFormat(picture).printed(value));
  }

  private String part(String name) {
    return picture.group(name) == null ? "" : picture.group(name).toUpperCase(Locale.ROOT);
  }

  private String printed(Value value) {
    int scale = part("fraction").length();
    // Round floats half up too, like a NUMERIC. The value may be an average of integers, which is a
    // float in H2 but a NUMERIC in PostgreSQL.
    BigDecimal number = value.getBigDecimal().setScale(scale, RoundingMode.HALF_UP);
    String digits = digits(number.abs());
    String shown = digits.stripLeading();
    String blanks = isCompact ? "" : " ".repeat(digits.length() - shown.length());
    boolean isNegative = number.signum() < 0;
    String sign = isNegative ? "-" : "+";
    String blank = isCompact ? "" : " ";
    String minus = isNegative ? "-" : blank;
    String signed =
        switch (part("lead") + "9" + part("trail")) {
          case "S9" -> blanks + sign + shown;
          case "SG9" -> sign + blanks + shown;
          case "MI9" -> minus + blanks + shown;
          case "9S", "9SG" -> blanks + shown + sign;
          case "9MI" -> blanks + shown + minus;
          case "9PR" -> blanks + (isNegative ? "<" + shown + ">" : blank + shown + blank);
          default -> blanks + minus + shown;
        };
    return text(picture.group("before")) + signed + text(picture.group("after"));
  }

  /// Expands the literal text of a format. `L` becomes `$`, since US English is the only locale in
  /// which it is accepted.
  private static String text(String written) {
    return QUOTED_OR_CURRENCY
        .matcher(written)
        .replaceAll(one -> one.group(1) == null ? "\\$" : "$1");
  }

  /// Formats a number's digits, with one character for each digit position and separator in the
  /// format.
  private String digits(BigDecimal number) {
    String slots = part("whole").replace('G', ',');
    String[] parts = (number.toPlainString() + ".").split("\\.", -1);
    String whole = parts[0];
    String fraction = parts[1];
    int width = slots.replace(",", "").length();
    if (whole.length() > width) {
      return (slots + (fraction.isEmpty() ? "" : "." + fraction)).replaceAll("\\d", "#");
    }
    String point = fraction.isEmpty() ? "" : ".";
    int kept = isCompact ? part("fraction").lastIndexOf('0') + 1 : fraction.length();
    while (fraction.length() > kept && fraction.endsWith("0")) {
      fraction = fraction.substring(0, fraction.length() - 1);
    }
    if (whole.equals("0") && !fraction.isEmpty()) {
      whole = "";
    }
    var text = new StringBuilder();
    int next = whole.length() - width;
    boolean hasStarted = false;
    for (int i = 0; i < slots.length(); i++) {
      char slot = slots.charAt(i);
      hasStarted |= slot == '0' || (slot == '9' && next >= 0);
      char digit = next >= 0 && next < whole.length() ? whole.charAt(next) : '0';
      text.append(hasStarted ? (slot == ',' ? ',' : digit) : ' ');
      next += slot == ',' ? 0 : 1;
    }
    return text + point + fraction;
  }
}
