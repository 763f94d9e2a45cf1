package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import meridian.sql.syntax.SqlError;

/// The type `"char"`, in which the system catalogs keep codes. A value has at most one character.
public final class CharType extends Type<String> {
  public static final CharType CHAR = new CharType();

  private CharType() {
    super(new Identity(18, 1002, "char", "\"char\"", Category.INTERNAL, false));
  }

  /// Returns the first character of a text.
  public static String of(String text) {
    if (text.matches("\\\\[0-7]{3}") || (!text.isEmpty() && text.charAt(0) >= 0x80)) {
      throw SqlError.unsupported(
          "a \"char\" that is not written as an ASCII character", "use text");
    }
    return text.isEmpty() ? text : text.substring(0, 1);
  }

  @Override
  public String parse(String text, Context context) {
    return of(text);
  }

  @Override
  public String format(String value, Context context) {
    return value;
  }

  @Override
  protected String receive(ByteBuffer in, Context context) {
    int code = Byte.toUnsignedInt(in.get());
    return code == 0 ? "" : of(Character.toString(code));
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
