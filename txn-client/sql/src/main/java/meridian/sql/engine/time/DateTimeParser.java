package meridian.sql.engine.time;

import static meridian.sql.engine.time.BadInput.require;
import static meridian.sql.engine.time.DateTimeFields.DATE;
import static meridian.sql.engine.time.DateTimeFields.DAY;
import static meridian.sql.engine.time.DateTimeFields.DST;
import static meridian.sql.engine.time.DateTimeFields.MONTH;
import static meridian.sql.engine.time.DateTimeFields.SUMMER;
import static meridian.sql.engine.time.DateTimeFields.TIME;
import static meridian.sql.engine.time.DateTimeFields.WEEKDAY;
import static meridian.sql.engine.time.DateTimeFields.ZONE;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Function;
import meridian.sql.engine.time.Tokenizer.Shape;
import meridian.sql.engine.time.Tokenizer.Token;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Context;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The input parser of `date`, `time`, `timetz`, `timestamp` and `timestamptz`. It follows
/// "Date/Time Input Interpretation" in PostgreSQL's manual. Each type reads all fields and keeps
/// those that it has, so a date may be followed by a time and a zone.
public final class DateTimeParser {
  private static final int SHORT_LENGTH_MAX = 129;

  /// The days of 400 years.
  private static final long DAYS_PER_CYCLE = 146_097;

  private static final int TIMESTAMP_LENGTH_MAX = 153;

  /// What a preceding `T` or `J` says about the next number.
  private enum Label {
    NONE,
    TIME,
    JULIAN
  }

  private final List<Token> tokens;
  private final Context context;
  private final boolean timeOnly;
  private final DateTimeFields fields;

  private Label label = Label.NONE;

  /// The zone that the text names. It is null if the text has an offset, or neither.
  private @Nullable ZoneId zone;

  private int offsetSeconds;

  /// The value of `epoch`, `infinity` or `-infinity`.
  private @Nullable Timestamp special;

  private DateTimeParser(List<Token> tokens, Context context, boolean timeOnly) {
    this.tokens = tokens;
    this.context = context;
    this.timeOnly = timeOnly;
    this.fields = new DateTimeFields(context);
  }

  public static Date date(String text, Context context) {
    return parse("date", text, context, DateTimeParser::toDate);
  }

  public static Time time(String text, Context context) {
    return parse("time", text, context, DateTimeParser::toTime).time();
  }

  public static TimeTz timeTz(String text, Context context) {
    return parse("time with time zone", text, context, DateTimeParser::toTime);
  }

  public static Timestamp timestamp(String text, Context context) {
    return parse("timestamp", text, context, parser -> parser.toTimestamp(false));
  }

  public static Timestamp timestampTz(String text, Context context) {
    return parse("timestamp with time zone", text, context, parser -> parser.toTimestamp(true));
  }

  private static <T> T parse(
      String type, String text, Context context, Function<DateTimeParser, T> result) {
    boolean stamp = type.startsWith("timestamp");
    try {
      List<Token> tokens = Tokenizer.split(text, stamp ? TIMESTAMP_LENGTH_MAX : SHORT_LENGTH_MAX);
      var parser = new DateTimeParser(tokens, context, !stamp && type.startsWith("time"));
      for (int i = 0; i < tokens.size(); i++) {
        parser.read(i);
      }
      parser.fields.finish();
      return result.apply(parser);
    } catch (BadInput bad) {
      throw bad.in(type, text);
    }
  }

  private Date toDate() {
    return special != null ? special.date(ZoneOffset.UTC) : Date.ofDays(days());
  }

  private Timestamp toTimestamp(boolean zoned) {
    if (special != null) {
      return special;
    }
    long local = Timestamp.count(days(), fields.time());
    return Timestamp.ofMicros(zoned ? local - offsetOf(local) * Micros.SECOND : local);
  }

  private TimeTz toTime() {
    fields.checkTime();
    require(fields.has(TIME));
    checkDst();
    var time = new Time(fields.time());
    if (fields.has(ZONE) && (zone == null || zone.getRules().isFixedOffset())) {
      return new TimeTz(time, offsetOf(0));
    }
    if (zone == null && !fields.hasAny(DATE)) {
      return time.today(context);
    }
    // The calendar repeats itself, so a date beyond all timestamps has the offset of an earlier
    // one.
    long days = fields.days();
    long alike = days < 2 * DAYS_PER_CYCLE ? days : DAYS_PER_CYCLE + days % DAYS_PER_CYCLE;
    return new TimeTz(
        time,
        days + Date.JULIAN_DAYS > Integer.MAX_VALUE
            ? 0
            : offsetOf(Timestamp.count(alike, time.micros())));
  }

  private long days() {
    checkDst();
    return fields.days();
  }

  /// `DST` adds an hour to an offset, so the text needs one.
  private void checkDst() {
    require(!fields.has(DST) || (fields.has(ZONE) && zone == null));
  }

  private int offsetOf(long localMicros) {
    if (zone == null && fields.has(ZONE)) {
      return offsetSeconds;
    }
    return Zones.offsetOfLocal(zone != null ? zone : context.zone(), localMicros);
  }

  private Date today() {
    return Timestamp.of(context.transactionTime()).date(context.zone());
  }

  private void read(int index) {
    String text = tokens.get(index).text();
    switch (tokens.get(index).shape()) {
      case CLOCK -> clock(text);
      case SIGNED -> offset(new Digits(text).offsetSeconds());
      case JOINED -> joined(text, index);
      case NUMBER -> number(text, index);
      case WORD -> word(text, index);
    }
  }

  private void clock(String text) {
    require(takeLabel() != Label.JULIAN);
    Digits.Clock clock = new Digits(text).clock(false);
    if (!timeOnly) {
      BadInput.requireInRange(
          clock.hours() <= 24
              && Micros.of(clock.hours(), clock.minutes(), clock.seconds(), clock.micros())
                  <= Micros.DAY);
    }
    fields.clock(clock);
  }

  private void offset(int seconds) {
    fields.give(ZONE);
    offsetSeconds = seconds;
  }

  private void zone(ZoneId named) {
    fields.give(ZONE);
    zone = named;
  }

  private void joined(String text, int index) {
    Label before = takeLabel();
    if (before == Label.JULIAN) {
      var digits = new Digits(text);
      int day = digits.intValue();
      offset(digits.offsetSeconds());
      fields.julian(day);
      fields.time(0);
    } else if (timeOnly
        ? startsWithDate(index)
        : before == Label.NONE && !fields.has(MONTH | DAY)) {
      fields.joinedDate(text);
    } else if (Ascii.isDigit(text.charAt(0)) || (before == Label.TIME && !timeOnly)) {
      int sign = text.indexOf('-');
      require(!fields.has(TIME) && sign >= 0);
      offset(new Digits(text.substring(sign)).offsetSeconds());
      packed(text.substring(0, sign));
    } else {
      zone(Zones.named(text).orElseThrow(() -> TimeErrors.unknownZone(text)));
    }
  }

  /// A time can begin with a date, which determines the offset of its zone.
  private boolean startsWithDate(int index) {
    return index == 0
        && tokens.size() > 1
        && (tokens.getLast().shape() == Shape.JOINED || tokens.get(1).shape() == Shape.CLOCK);
  }

  private void number(String text, int index) {
    Label before = takeLabel();
    int point = text.indexOf('.');
    if (before == Label.JULIAN) {
      var digits = new Digits(text);
      fields.julian(digits.intValue());
      if (point >= 0) {
        fields.time((long) (digits.fraction() * Micros.DAY));
      }
    } else if (before == Label.TIME) {
      int _ = new Digits(text).intValue(); // An overflow is reported before a wrong length.
      fields.packedTime(text);
    } else if (timeOnly) {
      if (point >= 0 && startsWithDate(index) && tokens.getLast().shape() == Shape.JOINED) {
        fields.joinedDate(text);
      } else {
        fields.packedTime(text);
      }
    } else if (point >= 0 && !fields.hasAny(DATE)) {
      fields.joinedDate(text);
    } else if (point > 2 || (text.length() >= 6 && !(fields.hasAny(DATE) && fields.has(TIME)))) {
      fields.packed(text);
    } else {
      fields.number(text);
    }
  }

  private void packed(String text) {
    if (timeOnly) {
      fields.packedTime(text);
    } else {
      fields.packed(text);
    }
  }

  private Label takeLabel() {
    Label taken = label;
    label = Label.NONE;
    return taken;
  }

  private void word(String word, int index) {
    switch (word) {
      case "at", "on" -> {}
      case "am", "pm" -> fields.meridiem(word.equals("pm"));
      case "ad", "bc" -> fields.era(word.equals("bc"));
      case "j", "jd", "julian" -> {
        if (timeOnly) {
          throw SqlError.unsupported("a Julian day in a time", "cast it to a timestamp first");
        }
        label = Label.JULIAN;
      }
      case "t" -> {
        require((timeOnly || fields.has(DATE)) && index + 1 < tokens.size());
        Shape next = tokens.get(index + 1).shape();
        require(next != Shape.WORD && next != Shape.SIGNED);
        label = Label.TIME;
      }
      case "dst" -> {
        fields.give(DST | SUMMER);
        offsetSeconds += 3600;
      }
      case "allballs" -> {
        fields.time(0);
        offset(timeOnly ? offsetSeconds : 0);
      }
      case "now" -> now();
      case "yesterday" -> day(-1);
      case "today" -> day(0);
      case "tomorrow" -> day(1);
      case "epoch" -> special(word, Timestamp.of(-Date.UNIX_DAYS, 0));
      case "infinity" -> special(word, Timestamp.INFINITY);
      case "-infinity" -> special(word, Timestamp.MINUS_INFINITY);
      default -> name(word);
    }
  }

  private void now() {
    TimeTz time = Timestamp.of(context.transactionTime()).time(context.zone());
    fields.time(time.time().micros());
    if (!timeOnly) {
      day(0);
      offset(time.offsetSeconds());
    }
  }

  private void day(int afterToday) {
    require(!timeOnly);
    fields.date(today().plus(afterToday).toLocalDate());
  }

  private void special(String word, Timestamp value) {
    require(!timeOnly);
    if (tokens.size() > 1) {
      throw SqlError.unsupported(word + " beside other fields of a date", "write it alone");
    }
    special = value;
  }

  private void name(String word) {
    int month = Words.month(word);
    if (month > 0) {
      require(!timeOnly);
      fields.monthName(month);
    } else if (Words.isWeekday(word)) {
      require(!timeOnly);
      fields.give(WEEKDAY);
    } else if (Words.LABELS.contains(word)) {
      throw SqlError.unsupported(
          "the label \"" + word + "\" in a date or time", "write it as 2026-01-02 03:04:05");
    } else {
      Zones.abbreviation(word)
          .ifPresentOrElse(
              abbreviation -> {
                fields.give(abbreviation.summer() ? SUMMER : 0);
                offset(abbreviation.offsetSeconds());
              },
              () -> zone(Zones.named(word).orElseThrow(() -> BadInput.SYNTAX)));
    }
  }
}
