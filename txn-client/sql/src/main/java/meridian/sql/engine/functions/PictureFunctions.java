package meridian.sql.engine.functions;

import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.List;
import meridian.sql.engine.picture.Picture;
import meridian.sql.engine.types.Type;

/// `to_char` and `to_number` of numbers.
final class PictureFunctions {
  private PictureFunctions() {}

  static void declare(Rows rows) {
    for (Type<? extends Number> type : List.of(INT4, INT8, FLOAT4, FLOAT8, NUMERIC)) {
      rows.function("to_char", type, TEXT)
          .computes(TEXT, call -> picture(call).format(call.get(0, type), type))
          .stable();
    }
    rows.function("to_number", TEXT, TEXT)
        .computes(
            NUMERIC,
            call -> call.get(1, TEXT).isEmpty() ? null : picture(call).parse(call.get(0, TEXT)))
        .stable();
  }

  private static Picture picture(Call call) {
    return call.memoized(call.get(1, TEXT), Picture::new);
  }
}
