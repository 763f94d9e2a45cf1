package meridian.sql.h2;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.Type.NO_MODIFIER;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.util.List;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.FixedContext;
import meridian.sql.engine.types.Type;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueBigint;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueChar;
import org.h2.value.ValueDecfloat;
import org.h2.value.ValueDouble;
import org.h2.value.ValueNull;
import org.h2.value.ValueNumeric;
import org.h2.value.ValueReal;
import org.h2.value.ValueSmallint;
import org.h2.value.ValueVarchar;
import org.junit.jupiter.api.Test;

/// Checks that the engine's types read the rows that [RowCodec] has written, and find their keys.
class EngineEncodingsTest {
  private static final int MONEY = NUMERIC.modifier(List.of(10, 2));
  private static final TypeInfo OLD_MONEY = TypeInfo.getTypeInfo(Value.NUMERIC, 10, 2, null);

  @Test
  void booleansIntegersFloatsAndTexts() {
    check(BOOL, "t", ValueBoolean.TRUE);
    check(INT2, "-32768", ValueSmallint.get(Short.MIN_VALUE));
    check(INT8, "5000000000", ValueBigint.get(5_000_000_000L));
    check(FLOAT4, "-0.1", ValueReal.get(-0.1f));
    check(FLOAT8, "-0", ValueDouble.get(-0.0));
    check(FLOAT8, "NaN", ValueDouble.get(Double.NaN));
    check(TEXT, "é😀 ", ValueVarchar.get("é😀 "));
    check(BPCHAR, "a  ", ValueChar.get("a  "));
  }

  @Test
  void numerics() {
    for (String text : List.of("0.00", "12.50", "-1200.00", "-0.05")) {
      check(NUMERIC, MONEY, text, OLD_MONEY, ValueNumeric.get(new BigDecimal(text)));
      check(
          NUMERIC,
          NO_MODIFIER,
          text,
          TypeInfo.TYPE_DECFLOAT,
          ValueDecfloat.get(new BigDecimal(text)));
    }
    check(NUMERIC, "NaN", ValueDecfloat.NAN);
    check(NUMERIC, "Infinity", ValueDecfloat.POSITIVE_INFINITY);
    check(NUMERIC, "-Infinity", ValueDecfloat.NEGATIVE_INFINITY);
  }

  @Test
  void arrays() {
    Value[] elements = {ValueNumeric.get(new BigDecimal("1.50")), ValueNull.INSTANCE};
    TypeInfo old = TypeInfo.getTypeInfo(Value.ARRAY, -1, 0, OLD_MONEY);
    check(NUMERIC.array(), MONEY, "{1.50,NULL}", old, ValueArray.get(OLD_MONEY, elements, null));
  }

  private static <T> void check(Type<T> type, String text, Value old) {
    check(type, NO_MODIFIER, text, old.getType(), old);
  }

  private static <T> void check(
      Type<T> type, int modifier, String text, TypeInfo oldType, Value old) {
    T value = type.parse(text, modifier, new FixedContext());
    var oldKey = new TupleWriter();
    assertTrue(RowCodec.writeKey(oldKey, old, oldType, null));
    var key = new TupleWriter();
    type.storeKey(key, value, modifier);
    assertArrayEquals(oldKey.toBytes(), key.toBytes(), text);

    var oldRow = new TupleWriter();
    RowCodec.writeRow(oldRow, old, oldType);
    assertTrue(type.equal(value, type.load(new TupleReader(oldRow.toBytes()), modifier)), text);
    var row = new TupleWriter();
    type.store(row, value, modifier);
    assertTrue(old.equals(RowCodec.readRow(new TupleReader(row.toBytes()), oldType)), text);
  }
}
