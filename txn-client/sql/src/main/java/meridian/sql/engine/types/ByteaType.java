package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.util.Arrays;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;

/// The type `bytea`. Nothing changes the array of a value.
public final class ByteaType extends Type<byte[]> {
  public static final ByteaType BYTEA = new ByteaType();

  private ByteaType() {
    super(new Identity(17, 1001, "bytea", "bytea", Category.USER, false));
  }

  @Override
  public byte[] parse(String text, Context context) {
    return text.startsWith("\\x")
        ? ByteEncoding.HEX.decode(text.substring(2))
        : ByteEncoding.ESCAPE.decode(text);
  }

  @Override
  public String format(byte[] value, Context context) {
    return context.setting("bytea_output").orElse("hex").equals("escape")
        ? ByteEncoding.escape(value, b -> b < ' ' || b > '~')
        : "\\x" + ByteEncoding.HEX.encode(value);
  }

  @Override
  protected byte[] receive(ByteBuffer in, Context context) {
    byte[] bytes = new byte[in.remaining()];
    in.get(bytes);
    return bytes;
  }

  @Override
  public byte[] toBinary(byte[] value, Context context) {
    return value;
  }

  @Override
  public int compare(byte[] left, byte[] right) {
    return Arrays.compareUnsigned(left, right);
  }

  @Override
  public int hash(byte[] value) {
    return Arrays.hashCode(value);
  }

  @Override
  public void store(TupleWriter out, byte[] value, int modifier) {
    out.bytes(value);
  }

  @Override
  public byte[] load(TupleReader in, int modifier) {
    return in.bytes();
  }

  @Override
  public boolean hasExactKeys(int modifier) {
    return true;
  }
}
