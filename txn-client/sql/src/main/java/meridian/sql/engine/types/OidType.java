package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The type `oid`, an unsigned number of 32 bits that identifies an object in the catalogs.
public final class OidType extends Type<Integer> {
  public static final OidType OID = new OidType();

  private static final Pattern NUMBER = Pattern.compile("[+-]?\\d++");

  private OidType() {
    super(new Identity(26, 1028, "oid", "oid", Category.NUMERIC, true));
  }

  @Override
  public Integer parse(String text, Context context) {
    Matcher number = NUMBER.matcher(Ascii.strip(text));
    double value = number.lookingAt() ? Double.parseDouble(number.group()) : 0;
    // PostgreSQL notices a number beyond 64 bits before any text after it.
    if (!number.matches() && Math.abs(value) < 0x1p64) {
      throw invalidText(text);
    }
    // A negative number stands for the oid with the same bits.
    if (value < Integer.MIN_VALUE || value >= 0x1p32) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
          "value \"%s\" is out of range for type oid", text);
    }
    return (int) (long) value;
  }

  @Override
  public String format(Integer value, Context context) {
    return Integer.toUnsignedString(value);
  }

  @Override
  protected Integer receive(ByteBuffer in, Context context) {
    return in.getInt();
  }

  @Override
  public byte[] toBinary(Integer value, Context context) {
    return IntegerType.INT4.toBinary(value, context);
  }

  @Override
  public int compare(Integer left, Integer right) {
    return Integer.compareUnsigned(left, right);
  }
}
