package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;

/// The type `boolean`.
public final class BooleanType extends Type<Boolean> {
  public static final BooleanType BOOL = new BooleanType();

  private BooleanType() {
    super(new Identity(16, 1000, "bool", "boolean", Category.BOOLEAN, true));
  }

  @Override
  public Boolean parse(String text, Context context) {
    return switch (Ascii.toLowerCase(Ascii.strip(text))) {
      case "t", "tr", "tru", "true", "y", "ye", "yes", "on", "1" -> true;
      case "f", "fa", "fal", "fals", "false", "n", "no", "of", "off", "0" -> false;
      default -> throw invalidText(text);
    };
  }

  @Override
  public String format(Boolean value, Context context) {
    return value ? "t" : "f";
  }

  @Override
  protected Boolean receive(ByteBuffer in, Context context) {
    return in.get() != 0;
  }

  @Override
  public byte[] toBinary(Boolean value, Context context) {
    return new byte[] {(byte) (value ? 1 : 0)};
  }

  @Override
  public int compare(Boolean left, Boolean right) {
    return Boolean.compare(left, right);
  }

  @Override
  public void store(TupleWriter out, Boolean value, int modifier) {
    out.bool(value);
  }

  @Override
  public Boolean load(TupleReader in, int modifier) {
    return in.bool();
  }

  @Override
  public boolean hasExactKeys(int modifier) {
    return true;
  }
}
