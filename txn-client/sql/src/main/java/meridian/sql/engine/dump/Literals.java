package meridian.sql.engine.dump;

import static meridian.sql.engine.json.JsonbType.JSONB;
import static meridian.sql.engine.types.TextType.TEXT;

import java.math.BigDecimal;
import meridian.sql.engine.json.Jsonb;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.upgrade.kept.FormerJson;
import meridian.sql.engine.upgrade.kept.FormerStrings;
import meridian.sql.engine.upgrade.kept.FormerTimes;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// Writes values as constants whose meaning depends on no setting.
final class Literals {
  private Literals() {}

  /// Returns a constant to be assigned to a column of its type.
  static String of(@Nullable Object value, Type<?> type) {
    if (value == null) {
      return "NULL";
    }
    if (value instanceof Boolean truth) {
      return truth.toString();
    }
    String text = type.erased().format(value, NeutralContext.INSTANCE);
    if (value instanceof BigDecimal || type.base() instanceof IntegerType) {
      return text;
    }
    if (FormerStrings.needsCall(text)) {
      return FormerStrings.call(text) + (type.base() instanceof ArrayType ? "::text[]" : "");
    }
    return FormerTimes.call(text, type.base()).orElseGet(() -> string(text));
  }

  /// Like [#of], but a `jsonb` value keeps the text in which it is stored.
  static String keepingJson(@Nullable Object value, Type<?> type) {
    if (value instanceof Jsonb json) {
      return FormerJson.call(JSONB.storedText(json), false);
    }
    if (value instanceof ArrayValue array && type.base().equals(JSONB.array())) {
      ArrayValue texts =
          array.map(one -> one instanceof Jsonb json ? JSONB.storedText(json) : null);
      return FormerJson.call(TEXT.array().format(texts, NeutralContext.INSTANCE), true);
    }
    return of(value, type);
  }

  /// Returns a string on one line, because editors and version control change line breaks.
  static String string(String text) {
    if (text.chars().noneMatch(Character::isISOControl)) {
      return Token.literal(text);
    }
    var escaped = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '\n' -> escaped.append("\\n");
        case '\r' -> escaped.append("\\r");
        case '\t' -> escaped.append("\\t");
        case '\\' -> escaped.append("\\\\");
        default -> escaped.append(Character.isISOControl(c) ? "\\u%04x".formatted((int) c) : c);
      }
    }
    return "E" + Token.literal(escaped.toString());
  }
}
