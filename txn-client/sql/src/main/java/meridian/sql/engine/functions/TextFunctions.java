package meridian.sql.engine.functions;

import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.TextType.TEXT;

/// The functions of strings.
final class TextFunctions {
  private TextFunctions() {}

  static void declare(Rows rows) {
    rows.comparisons(TEXT);
    rows.minAndMax(TEXT);
    rows.function("length char_length character_length", TEXT)
        .returns(INT4, text -> text.codePointCount(0, text.length()));
  }
}
