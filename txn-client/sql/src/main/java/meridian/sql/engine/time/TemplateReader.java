package meridian.sql.engine.time;

import java.util.List;
import meridian.sql.engine.time.Template.Keyword;
import meridian.sql.engine.time.Template.Literal;
import meridian.sql.engine.time.Template.Part;
import meridian.sql.engine.time.Template.Slot;
import meridian.sql.engine.time.TemplateFields.Item;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Reads the text of `to_date` or `to_timestamp`. Unless the pattern has `FX`, this is as lenient
/// as PostgreSQL: blanks around fields are skipped, a separator matches any other or none, and
/// either the text or the pattern may end early.
final class TemplateReader {
  private static final List<String> SHORT_MONTHS = abbreviated(Words.MONTHS);
  private static final List<String> SHORT_WEEKDAYS = abbreviated(Words.WEEKDAYS);

  private final List<Part> parts;
  private final String text;
  private final TemplateFields fields = new TemplateFields();
  private int at;
  private boolean isExact;

  /// How many more characters than the pattern has were skipped since the last field.
  private int surplus;

  TemplateReader(List<Part> parts, String text) {
    this.parts = parts;
    this.text = text;
  }

  TemplateFields read() {
    for (int i = 0; i < parts.size() && at < text.length(); i++) {
      switch (parts.get(i)) {
        case Literal literal -> {
          surplus += i == 0 ? skipBlanks() : 0;
          skip(literal);
        }
        case Slot slot -> {
          surplus += (isExact || slot.key() == Keyword.FX) ? 0 : skipBlanks();
          read(slot, !slot.isPadded() || slot.isOrdinal() || !startsWithDigit(i + 1));
          surplus = isExact ? surplus : skipBlanks();
        }
      }
    }
    try {
      fields.resolve();
      return fields;
    } catch (BadInput bad) {
      throw bad.in("timestamp", text);
    }
  }

  private void skip(Literal literal) {
    if (isExact) {
      advance();
    } else if (!literal.isQuoted() && isSeparator(literal.character())) {
      if (isSeparator(peek())) {
        at++;
      } else {
        surplus--;
      }
    } else if (surplus > 0) {
      surplus--;
    } else {
      advance();
    }
  }

  private static boolean isSeparator(int c) {
    return Ascii.isSpace(c) || (c > ' ' && c < 0x7f && !Ascii.isDigit(c) && !Ascii.isLetter(c));
  }

  private boolean startsWithDigit(int index) {
    return index < parts.size()
        && switch (parts.get(index)) {
          case Literal literal -> Ascii.isDigit(literal.character());
          case Slot slot -> slot.key().digits > 0;
        };
  }

  /// @param isOpen whether a number takes all digits, instead of the usual number for its field
  private void read(Slot slot, boolean isOpen) {
    Keyword key = slot.key();
    fields.chooseCalendar(key);
    switch (key) {
      case FX -> isExact = true;
      case MERIDIEM -> fields.set(Item.PM, word(slot, List.of("am", "pm")));
      case MERIDIEM_DOTTED -> fields.set(Item.PM, word(slot, List.of("a.m.", "p.m.")));
      case ERA -> fields.set(Item.BC, word(slot, List.of("ad", "bc")));
      case ERA_DOTTED -> fields.set(Item.BC, word(slot, List.of("a.d.", "b.c.")));
      case MONTH -> fields.set(Item.MONTH, word(slot, Words.MONTHS) + 1);
      case MON -> fields.set(Item.MONTH, word(slot, SHORT_MONTHS) + 1);
      case RM -> fields.set(Item.MONTH, word(slot, Template.ROMAN_MONTHS) + 1);
      case DAY -> fields.weekday(word(slot, Words.WEEKDAYS), 1);
      case DY -> fields.weekday(word(slot, SHORT_WEEKDAYS), 1);
      case TZ, OF ->
          throw SqlState.FEATURE_NOT_SUPPORTED.error(
              "formatting field \"%s\" is only supported in to_char", slot.spelling());
      case TZH -> {
        boolean isSigned = peek() == '+' || peek() == '-' || peek() == ' ';
        // A separator of the pattern may have taken the minus sign.
        fields.offsetSign(
            isSigned ? text.charAt(at++) == '-' : surplus > 0 && text.charAt(at - 1) == '-');
        fields.set(Item.OFFSET_HOUR, number(slot, 2, isOpen));
      }
      case TZM -> fields.offsetMinute(number(slot, 2, isOpen));
      case Y_YYY -> {
        if (!text.substring(at).matches("(?s)\\s*+[-+]?\\d++,.*")) {
          throw invalid(slot);
        }
        long thousands = number(slot, 0, true);
        at++;
        skipBlanks();
        long year = thousands * 1000 + integer(slot, Math.min(text.length(), at + 3));
        fields.number(Keyword.YYYY, Math.clamp(year, Integer.MIN_VALUE, Integer.MAX_VALUE), 4);
        skipOrdinal(slot);
      }
      default -> {
        int start = at;
        int value =
            number(slot, key == Keyword.SSSS ? slot.spelling().length() : key.digits, isOpen);
        fields.number(key, value, at - start);
        skipOrdinal(slot);
      }
    }
  }

  private int number(Slot slot, int digits, boolean isOpen) {
    int start = at;
    skipBlanks();
    if (isOpen) {
      return integer(slot, text.length());
    }
    int end = at + digits;
    if (end > text.length()) {
      throw SqlState.INVALID_DATETIME_FORMAT.error(
          "source string too short for \"%s\" formatting field", slot.spelling());
    }
    if (at > start && !Ascii.isDigit(peek())) {
      // PostgreSQL takes the blanks for a zero.
      if (digits == 1 || (peek() != '+' && peek() != '-') || !Ascii.isDigit(text.charAt(at + 1))) {
        return 0;
      }
    }
    int value = integer(slot, end);
    if (at < end) {
      throw invalid(slot);
    }
    return value;
  }

  private int integer(Slot slot, int limit) {
    var digits = new Digits(text.substring(at, limit));
    try {
      int value = digits.intValue();
      if (digits.position() == 0) {
        throw invalid(slot);
      }
      at += digits.position();
      return value;
    } catch (BadInput _) {
      throw outOfRange(slot);
    }
  }

  /// Reads the longest of the words in any letter case, and returns its index.
  private int word(Slot slot, List<String> words) {
    int found = -1;
    int length = 0;
    String ahead = Ascii.toLowerCase(text.substring(at, Math.min(text.length(), at + 9)));
    for (int i = 0; i < words.size(); i++) {
      if (words.get(i).length() > length && ahead.startsWith(Ascii.toLowerCase(words.get(i)))) {
        found = i;
        length = words.get(i).length();
      }
    }
    if (found < 0) {
      throw invalid(slot);
    }
    at += length;
    return found;
  }

  private void skipOrdinal(Slot slot) {
    if (slot.isOrdinal()) {
      advance();
      advance();
    }
  }

  private int skipBlanks() {
    int start = at;
    while (Ascii.isSpace(peek())) {
      at++;
    }
    return at - start;
  }

  private void advance() {
    at += at < text.length() ? Character.charCount(peek()) : 0;
  }

  private int peek() {
    return at < text.length() ? text.codePointAt(at) : -1;
  }

  private SqlError invalid(Slot slot) {
    return SqlState.INVALID_DATETIME_FORMAT.error(
        "invalid value \"%.9s\" for \"%s\"", text.substring(at), slot.spelling());
  }

  private static SqlError outOfRange(Slot slot) {
    return SqlState.DATETIME_FIELD_OVERFLOW.error(
        "value for \"%s\" in source string is out of range", slot.spelling());
  }

  private static List<String> abbreviated(List<String> names) {
    return names.stream().map(name -> name.substring(0, 3)).toList();
  }
}
