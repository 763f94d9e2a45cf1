package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The type `"char"`, in which the system catalogs keep codes. It has one byte, and a value is
/// empty or the character with that number.
public final class CharType extends Type<String> {
  public static final CharType CHAR = new CharType();

  private CharType() {
    super(new Identity(18, 1002, "char", "\"char\"", Category.INTERNAL, false));
  }

  /// Returns the first byte of a text, or the byte that it writes in octal.
  public static String of(String text) {
    return text.matches("\\\\[0-7]{3}")
        ? of((byte) Integer.parseInt(text.substring(1), 8))
        : at(text, 0);
  }

  /// Returns a byte of a text. The bytes after its end are zero.
  public static String at(String text, int index) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return index < bytes.length ? of(bytes[index]) : "";
  }

  private static String of(byte code) {
    return code == 0 ? "" : Character.toString(Byte.toUnsignedInt(code));
  }

  /// A byte that is not ASCII is written in octal.
  public static String text(String value) {
    return value.isEmpty() || value.charAt(0) < 0x80
        ? value
        : "\\" + Integer.toOctalString(value.charAt(0));
  }

  @Override
  public String parse(String text, Context context) {
    return of(text);
  }

  @Override
  public String format(String value, Context context) {
    return text(value);
  }

  @Override
  protected String receive(ByteBuffer in, Context context) {
    return of(in.get());
  }

  @Override
  public byte[] toBinary(String value, Context context) {
    return new byte[] {value.isEmpty() ? 0 : (byte) value.charAt(0)};
  }

  @Override
  public int compare(String left, String right) {
    return left.compareTo(right);
  }
}
