package meridian.sql.engine.upgrade.kept;

import java.math.BigDecimal;
import java.util.stream.Collectors;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.json.JsonText;
import meridian.sql.engine.json.Jsonb;
import meridian.sql.syntax.Token;

/// The texts of JSON values. They kept the order of an object's members, also in `jsonb`, and had
/// Java's notation for numbers.
public final class FormerJson {
  private FormerJson() {}

  /// Whether an expression of a table depends on the text in which its `jsonb` values are stored.
  public static boolean isUsedBy(TableDefinition table) {
    return table.expressions().anyMatch(sql -> sql.contains("former_json("));
  }

  /// Returns a call whose result is a `jsonb` value, or an array of them, with given stored texts.
  public static String call(String text, boolean isArray) {
    return "former_jsonb(%s%s)"
        .formatted(
            FormerStrings.needsCall(text) ? FormerStrings.call(text) : Token.literal(text),
            isArray ? "::text[]" : "");
  }

  /// @param isSpaced whether a space follows each comma and colon, as it did through a gateway
  public static String text(JsonText value, boolean isSpaced) {
    String space = isSpaced ? " " : "";
    return switch (value.kind()) {
      case NULL, BOOLEAN -> value.text().strip();
      case NUMBER -> text(new BigDecimal(value.text().strip()));
      case STRING -> Jsonb.parse(value.text()).toString();
      case ARRAY ->
          value.elements().stream()
              .map(element -> text(element, isSpaced))
              .collect(Collectors.joining("," + space, "[", "]"));
      case OBJECT ->
          value.members().stream()
              .map(one -> new Jsonb.Text(one.key()) + ":" + space + text(one.value(), isSpaced))
              .collect(Collectors.joining("," + space, "{", "}"));
    };
  }

  static String text(BigDecimal number) {
    return number.toString().replace("E+", "E");
  }
}
