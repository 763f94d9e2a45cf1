package meridian.sql.h2.function;

import org.h2.message.DbException;
import org.h2.value.Value;
import org.h2.value.ValueReal;
import org.h2.value.ValueVarchar;

/// The conversions of floats that PostgreSQL refuses where H2 would give 0 or Infinity.
public final class FloatConversions {
  private FloatConversions() {}

  /// Rounds a float for an integer type, with halves to the even number.
  public static double toWhole(Value number) {
    if (Double.isNaN(number.getDouble())) {
      throw DbException.fromUser("22003", "NaN is out of range for an integer");
    }
    return Math.rint(number.getDouble());
  }

  public static Value toReal(Value number) {
    float real = number.getFloat();
    if ((real == 0
            && (number instanceof ValueVarchar ? number.getDouble() : number.getSignum()) != 0)
        || (Float.isInfinite(real) && Double.isFinite(number.getDouble()))) {
      throw DbException.fromUser("22003", number.getDouble() + " is out of range for type real");
    }
    return ValueReal.get(real);
  }
}
