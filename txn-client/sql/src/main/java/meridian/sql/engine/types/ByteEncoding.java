package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import meridian.sql.syntax.SqlError;

/// The ways to write bytes as text, for `encode`, `decode` and the text form of `bytea`.
public enum ByteEncoding {
  HEX {
    @Override
    public String encode(byte[] bytes) {
      return HexFormat.of().formatHex(bytes);
    }

    // Blanks can stand between the pairs of digits.
    @Override
    public byte[] decode(String text) {
      var out = ByteBuffer.allocate(text.length() / 2);
      for (int at = 0; at < text.length(); at++) {
        if (" \t\n\r".indexOf(text.charAt(at)) < 0) {
          out.put((byte) (digit(text, at) << 4 | digit(text, ++at)));
        }
      }
      return Arrays.copyOf(out.array(), out.position());
    }

    private int digit(String text, int at) {
      if (at == text.length() || !HexFormat.isHexDigit(text.charAt(at))) {
        throw SqlState.INVALID_PARAMETER_VALUE.error(
            "invalid hexadecimal data at character %d", at + 1);
      }
      return HexFormat.fromHexDigit(text.charAt(at));
    }
  },

  BASE64 {
    private static final int LINE_BYTES = 57;

    // What PostgreSQL accepts: anything can follow the first padding, and `=` is then a zero.
    private static final Pattern PADDED_EARLY =
        Pattern.compile("(?:[A-Za-z0-9+/]{4})*+[A-Za-z0-9+/]{2,3}=[A-Za-z0-9+/=]*+");

    // Each full line ends with a newline, even the last one.
    @Override
    public String encode(byte[] bytes) {
      String lines = Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(bytes);
      return bytes.length > 0 && bytes.length % LINE_BYTES == 0 ? lines + "\n" : lines;
    }

    @Override
    public byte[] decode(String text) {
      String symbols = text.replaceAll("[ \t\n\r]", "");
      if (symbols.length() % 4 != 0) {
        throw invalid();
      }
      try {
        return Base64.getDecoder().decode(symbols);
      } catch (IllegalArgumentException _) {
        throw PADDED_EARLY.matcher(symbols).matches()
            ? SqlError.unsupported("base64 data after its padding", "decode each piece by itself")
            : invalid();
      }
    }

    private SqlError invalid() {
      return SqlState.INVALID_PARAMETER_VALUE.error(
          "invalid base64 data: check its symbols and its padding");
    }
  },

  ESCAPE {
    @Override
    public String encode(byte[] bytes) {
      return escape(bytes, b -> b == 0 || b > 0x7f);
    }

    @Override
    public byte[] decode(String text) {
      var in = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
      var out = ByteBuffer.allocate(in.remaining());
      while (in.hasRemaining()) {
        byte b = in.get();
        if (b != '\\') {
          out.put(b);
        } else if (in.hasRemaining() && in.get(in.position()) == '\\') {
          out.put(in.get());
        } else {
          out.put((byte) (digit(in, '3') << 6 | digit(in, '7') << 3 | digit(in, '7')));
        }
      }
      return Arrays.copyOf(out.array(), out.position());
    }

    private int digit(ByteBuffer in, char highest) {
      int digit = in.hasRemaining() ? in.get() : 0;
      if (digit < '0' || digit > highest) {
        throw SqlState.INVALID_TEXT_REPRESENTATION.error(
            "invalid input syntax for type bytea: a backslash needs another, or three octal digits");
      }
      return digit - '0';
    }
  };

  public static ByteEncoding named(String name) {
    return switch (Ascii.toLowerCase(name)) {
      case "hex" -> HEX;
      case "base64" -> BASE64;
      case "escape" -> ESCAPE;
      default ->
          throw SqlState.INVALID_PARAMETER_VALUE.error("unrecognized encoding: \"%s\"", name);
    };
  }

  public abstract String encode(byte[] bytes);

  public abstract byte[] decode(String text);

  /// Doubles backslashes, and writes the chosen bytes as a backslash with three octal digits.
  static String escape(byte[] bytes, IntPredicate isEscaped) {
    var out = new StringBuilder(bytes.length);
    for (byte signed : bytes) {
      int b = Byte.toUnsignedInt(signed);
      if (isEscaped.test(b)) {
        out.append('\\').append(b >> 6).append(b >> 3 & 7).append(b & 7);
      } else {
        out.append(b == '\\' ? "\\" : "").append((char) b);
      }
    }
    return out.toString();
  }
}
