package meridian.sql.engine.functions;

import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.ANYELEMENT;
import static meridian.sql.engine.types.TextType.TEXT;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// The functions that write values of any type into a text: `concat`, `format` and the quoting
/// ones.
final class FormatFunctions {
  /// `%[position$][-][width]type`, where the width can be `*` or `*position$`.
  private static final Pattern SPECIFIER =
      Pattern.compile(
          "%(?:%|(?:(?<position>\\d++)\\$)?(?<left>-*+)(?:(?<star>\\*)(?:(?<widthAt>\\d++)\\$)?|(?<width>\\d++))?(?<type>[sIL])?)");

  private FormatFunctions() {}

  static void declare(Rows rows) {
    rows.function("concat", ANY)
        .computes(TEXT, call -> joined(call, 0, ""))
        .variadic()
        .acceptsNulls()
        .stable();
    rows.function("concat_ws", TEXT, ANY)
        .computes(TEXT, call -> call.isNull(0) ? null : joined(call, 1, call.get(0, TEXT)))
        .variadic()
        .acceptsNulls()
        .stable();
    rows.function("format", TEXT).computes(TEXT, FormatFunctions::format).acceptsNulls().stable();
    rows.function("format", TEXT, ANY)
        .computes(TEXT, FormatFunctions::format)
        .variadic()
        .acceptsNulls()
        .stable();
    rows.function("quote_ident", TEXT).returns(TEXT, Identifiers::quoteIdent);
    rows.function("quote_literal", TEXT).returns(TEXT, FormatFunctions::quoted);
    rows.function("quote_literal", ANYELEMENT)
        .means(TEXT, "pg_catalog.quote_literal(a::text)")
        .stable();
    rows.function("quote_nullable", TEXT)
        .computes(TEXT, FormatFunctions::quotedOrNull)
        .acceptsNulls();
    rows.function("quote_nullable", ANYELEMENT)
        .means(TEXT, "pg_catalog.quote_nullable(a::text)")
        .acceptsNulls()
        .stable();
  }

  private static String joined(Call call, int first, String separator) {
    return TextFunctions.join(
        IntStream.range(first, call.count())
            .filter(i -> !call.isNull(i))
            .mapToObj(call::text)
            .toList(),
        separator);
  }

  private static String quotedOrNull(Call call) {
    return call.isNull(0) ? "NULL" : quoted(call.get(0, TEXT));
  }

  private static String quoted(String text) {
    TextType.checkLength(text.length());
    return (text.contains("\\") ? "E" : "") + Token.literal(text.replace("\\", "\\\\"));
  }

  private static @Nullable String format(Call call) {
    if (call.isNull(0)) {
      return null;
    }
    String template = call.get(0, TEXT);
    var out = new StringBuilder();
    int copied = 0;
    int next = 1;
    for (Matcher specifier = SPECIFIER.matcher(template);
        specifier.find();
        copied = specifier.end()) {
      out.append(template, copied, specifier.start());
      if (specifier.group().equals("%%")) {
        out.append('%');
        continue;
      }
      int position = number(specifier.group("position"), -1);
      int widthAt = number(specifier.group("widthAt"), -1);
      int width = number(specifier.group("width"), 0);
      if (specifier.group("type") == null || position == 0 || widthAt == 0) {
        throw SqlState.INVALID_PARAMETER_VALUE.error(
            "invalid format() specifier at \"%s\": use %%s, %%I, %%L or %%%%", specifier.group());
      }
      if (specifier.group("star") != null) {
        next = argument(call, widthAt, next);
        width = call.isNull(next) ? 0 : INT4.parse(call.text(next), call.context());
        next++;
      }
      next = argument(call, position, next);
      String value = convert(specifier.group("type"), call, next++);
      String padding =
          " "
              .repeat(
                  TextType.checkLength(
                      Math.max(0, INT4.of(Math.abs((long) width)) - TextFunctions.length(value))));
      out.append(
          width < 0 || !specifier.group("left").isEmpty() ? value + padding : padding + value);
      TextType.checkLength(out.length());
    }
    return out.append(template, copied, template.length()).toString();
  }

  private static int number(@Nullable String digits, int absent) {
    return digits == null ? absent : IntegerFunctions.narrow(INT4, new BigInteger(digits));
  }

  private static int argument(Call call, int position, int next) {
    int index = position > 0 ? position : next;
    if (index >= call.count()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("too few arguments for format()");
    }
    return index;
  }

  private static String convert(String type, Call call, int index) {
    if (call.isNull(index) && type.equals("I")) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error(
          "null values cannot be formatted as an SQL identifier");
    }
    return switch (type) {
      case "I" -> Identifiers.quoteIdent(call.text(index));
      case "L" -> call.isNull(index) ? "NULL" : quoted(call.text(index));
      default -> call.isNull(index) ? "" : call.text(index);
    };
  }
}
