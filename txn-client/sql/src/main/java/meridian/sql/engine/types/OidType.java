package meridian.sql.engine.types;

import java.nio.ByteBuffer;

/// The type `oid`, an unsigned number of 32 bits that identifies an object in the catalogs.
public final class OidType extends Type<Integer> {
  public static final OidType OID = new OidType();

  private OidType() {
    super(new Identity(26, 1028, "oid", "oid", Category.NUMERIC, true));
  }

  @Override
  public Integer parse(String text, Context context) {
    String number = Ascii.strip(text);
    if (!number.matches("[+-]?\\d+")) {
      throw invalidText(text);
    }
    // A negative number stands for the oid with the same bits.
    double value = Double.parseDouble(number);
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
