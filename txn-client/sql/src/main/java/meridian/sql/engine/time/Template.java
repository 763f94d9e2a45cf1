package meridian.sql.engine.time;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.types.Ascii;
import org.jspecify.annotations.Nullable;

/// A compiled pattern of `to_char`, `to_date` or `to_timestamp`, such as `YYYY-MM-DD`.
public final class Template {
  /// The fields of a pattern. One that is a prefix of another comes after it.
  enum Keyword {
    ERA_DOTTED(0, "A.D.", "B.C."),
    ERA(0, "AD", "BC"),
    MERIDIEM_DOTTED(0, "A.M.", "P.M."),
    MERIDIEM(0, "AM", "PM"),
    CC(2),
    DAY(0, "DAY", "Day"),
    DY(0, "DY", "Dy"),
    DDD(3),
    DD(2),
    D(1),
    FF1(1),
    FF2(2),
    FF3(3),
    FF4(4),
    FF5(5),
    FF6(6),
    FX(0),
    HH24(2),
    HH12(2, "HH12", "HH"),
    IDDD(3),
    ID(1),
    IW(2),
    IYYY(4),
    IYY(3),
    IY(2),
    I(1),
    J(1),
    MI(2),
    MM(2),
    MONTH(0, "MONTH", "Month"),
    MON(0, "MON", "Mon"),
    MS(3),
    OF(0),
    Q(1),
    RM(0),
    SSSS(4, "SSSSS", "SSSS"),
    SS(2),
    TZH(0),
    TZM(2),
    TZ(0),
    US(6),
    WW(2),
    W(1),
    Y_YYY(5, "Y,YYY"),
    YYYY(4),
    YYY(3),
    YY(2),
    Y(1);

    /// The usual number of digits, or 0 if the field does not begin with one.
    final int digits;

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> spellings;

    Keyword(int digits, String... names) {
      this.digits = digits;
      this.spellings =
          (names.length == 0 ? Stream.of(name()) : Stream.of(names))
              .flatMap(name -> Stream.of(name, Ascii.toLowerCase(name)))
              .toList();
    }
  }

  /// An element of a pattern.
  sealed interface Part {}

  /// One character that stands for itself.
  record Literal(int character, boolean isQuoted) implements Part {}

  /// A field with its modifiers.
  ///
  /// @param spelling the field as it was written, whose letter case a name imitates
  /// @param prefix `FM`, `TM` or nothing
  /// @param suffix `TH`, `th`, `SP` or nothing
  record Slot(Keyword key, String spelling, String prefix, String suffix) implements Part {
    boolean isPadded() {
      return !prefix.equals("FM");
    }

    boolean isOrdinal() {
      return suffix.equalsIgnoreCase("th");
    }
  }

  static final List<String> ROMAN_MONTHS =
      List.of("I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X", "XI", "XII");

  private static final List<String> PREFIXES = List.of("FM", "fm", "TM", "tm");
  private static final List<String> SUFFIXES = List.of("TH", "th", "SP");

  private final List<Part> parts = new ArrayList<>();
  private final String pattern;

  public Template(String pattern) {
    this.pattern = pattern;
    for (int at = 0; at < pattern.length(); ) {
      String prefix = find(PREFIXES, at);
      at = part(at + prefix.length(), prefix.toUpperCase(Locale.ROOT));
    }
  }

  private int part(int at, String prefix) {
    for (Keyword key : Keyword.values()) {
      String spelling = find(key.spellings, at);
      if (!spelling.isEmpty()) {
        String suffix = find(SUFFIXES, at + spelling.length());
        parts.add(new Slot(key, spelling, prefix, suffix));
        return at + spelling.length() + suffix.length();
      }
    }
    if (!pattern.startsWith("\"", at)) {
      return at == pattern.length()
          ? at
          : literal(pattern.startsWith("\\\"", at) ? at + 1 : at, false);
    }
    int next = at + 1;
    while (next < pattern.length() && pattern.charAt(next) != '"') {
      boolean isEscape = pattern.charAt(next) == '\\' && next + 1 < pattern.length();
      next = literal(isEscape ? next + 1 : next, true);
    }
    return next + 1;
  }

  private int literal(int at, boolean isQuoted) {
    int character = pattern.codePointAt(at);
    parts.add(new Literal(character, isQuoted));
    return at + Character.charCount(character);
  }

  private String find(List<String> words, int at) {
    for (String word : words) {
      if (pattern.startsWith(word, at)) {
        return word;
      }
    }
    return "";
  }

  /// Writes a local time, or an instant as `zone` shows it. An infinity or an empty pattern gives
  /// NULL.
  public @Nullable String format(Timestamp value, Optional<ZoneId> zone) {
    return pattern.isEmpty() || !value.isFinite()
        ? null
        : new TemplateWriter(value, zone).write(parts);
  }

  public @Nullable String format(Interval value) {
    return pattern.isEmpty() ? null : new TemplateWriter(value).write(parts);
  }

  public Date parseDate(String text) {
    return Date.ofDays(new TemplateReader(parts, text).read().days());
  }

  public Timestamp parseTimestamp(String text, ZoneId zone) {
    return new TemplateReader(parts, text).read().toInstant(zone);
  }
}
