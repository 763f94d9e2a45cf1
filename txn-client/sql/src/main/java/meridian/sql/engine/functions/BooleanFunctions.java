package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.EXPLICIT_CAST;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.TextType.VARCHAR;

import java.util.List;

/// The comparisons, casts and aggregates of booleans. AND, OR and NOT are syntax.
final class BooleanFunctions {
  private BooleanFunctions() {}

  static void declare(Rows rows) {
    rows.comparisons(BOOL);
    rows.cast(EXPLICIT_CAST, BOOL).returns(INT4, b -> b ? 1 : 0);
    rows.cast(EXPLICIT_CAST, INT4).returns(BOOL, n -> n != 0);
    for (var text : List.of(TEXT, VARCHAR, BPCHAR)) {
      rows.cast(ASSIGNMENT_CAST, BOOL).returns(text, b -> b ? "true" : "false");
    }
    rows.function("bool_and every", BOOL).reduces(Boolean::logicalAnd);
    rows.function("bool_or", BOOL).reduces(Boolean::logicalOr);
  }
}
