package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;

/// The character types. Every [Collation] orders them by code point.
///
/// Keys are in the order of UTF-16 code units instead. The two orders differ only where a character
/// from U+E000 to U+FFFF meets one above U+FFFF.
public class TextType extends Type<String> {
  public static final TextType TEXT =
      new TextType(new Identity(25, 1009, "text", "text", Category.STRING, true));
  public static final TextType VARCHAR = new Varying();
  public static final TextType BPCHAR = new Padded();
  public static final TextType NAME = new Name();

  /// The most characters in a value that a function builds.
  public static final int LENGTH_MAX = 1 << 26;

  /// PostgreSQL adds the size of a value's header to a length to form the modifier.
  private static final int HEADER = 4;

  private TextType(Identity identity) {
    super(identity);
  }

  /// Refuses to build a text or a byte string of this length, before its memory is allocated.
  public static int checkLength(long length) {
    if (length > LENGTH_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "requested length too large: a value may have at most %d characters", LENGTH_MAX);
    }
    return (int) length;
  }

  /// Decodes the rest of `in`, and refuses what is not UTF-8 or contains a zero byte.
  public static String decode(ByteBuffer in) {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(in).toString();
      if (text.indexOf(0) < 0) {
        return text;
      }
    } catch (CharacterCodingException malformed) {
      throw notUtf8();
    }
    throw notUtf8();
  }

  private static SqlError notUtf8() {
    return SqlState.CHARACTER_NOT_IN_REPERTOIRE.error(
        "invalid byte sequence for encoding \"UTF8\"");
  }

  /// Removes the trailing spaces that are insignificant in a `character` value.
  public static String unpadded(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    return text.substring(0, end);
  }

  @Override
  public String parse(String text, Context context) {
    return text;
  }

  @Override
  public String format(String value, Context context) {
    return value;
  }

  @Override
  protected String receive(ByteBuffer in, Context context) {
    return parse(decode(in), context);
  }

  @Override
  public byte[] toBinary(String value, Context context) {
    return value.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public int compare(String left, String right) {
    int shared = Math.min(left.length(), right.length());
    for (int i = 0; i < shared; i++) {
      if (left.charAt(i) != right.charAt(i)) {
        return left.codePointAt(i) - right.codePointAt(i);
      }
    }
    return left.length() - right.length();
  }

  @Override
  public boolean equal(String left, String right) {
    return left.equals(right);
  }

  @Override
  public void store(TupleWriter out, String value, int modifier) {
    out.text(value);
  }

  @Override
  public String load(TupleReader in, int modifier) {
    return in.text();
  }

  @Override
  public boolean hasExactKeys(int modifier) {
    return true;
  }

  /// `character varying(n)`.
  private static class Varying extends TextType {
    private static final int DECLARED_MAX = 10_485_760;

    Varying() {
      this(new Identity(1043, 1015, "varchar", "character varying", Category.STRING, false));
    }

    Varying(Identity identity) {
      super(identity);
    }

    @Override
    public int modifier(List<Integer> arguments) {
      if (arguments.size() != 1
          || arguments.getFirst() < 1
          || arguments.getFirst() > DECLARED_MAX) {
        throw SqlState.INVALID_PARAMETER_VALUE.error(
            "length for type %s must be between 1 and %d", this, DECLARED_MAX);
      }
      return arguments.getFirst() + HEADER;
    }

    @Override
    public String sqlName(int modifier) {
      return sqlName() + "(" + (modifier - HEADER) + ")";
    }

    @Override
    public String fit(String value, int modifier, boolean isExplicit) {
      int length = modifier - HEADER;
      if (value.length() <= length || value.codePointCount(0, value.length()) <= length) {
        return value;
      }
      int end = value.offsetByCodePoints(0, length);
      if (!isExplicit && unpadded(value).length() > end) {
        throw SqlState.STRING_DATA_RIGHT_TRUNCATION.error(
            "value too long for type %s", sqlName(modifier));
      }
      return value.substring(0, end);
    }
  }

  /// `character(n)`, whose values are padded with spaces that comparisons ignore.
  private static final class Padded extends Varying {
    Padded() {
      super(new Identity(1042, 1014, "bpchar", "character", Category.STRING, false));
    }

    @Override
    public String fit(String value, int modifier, boolean isExplicit) {
      String cut = super.fit(value, modifier, isExplicit);
      return cut + " ".repeat(modifier - HEADER - cut.codePointCount(0, cut.length()));
    }

    @Override
    public int compare(String left, String right) {
      return super.compare(unpadded(left), unpadded(right));
    }

    @Override
    public boolean equal(String left, String right) {
      return unpadded(left).equals(unpadded(right));
    }

    @Override
    public int hash(String value) {
      return unpadded(value).hashCode();
    }

    /// The padding is not stored if the column's length implies it.
    @Override
    public void store(TupleWriter out, String value, int modifier) {
      out.text(modifier == NO_MODIFIER ? value : unpadded(value));
    }

    @Override
    public String load(TupleReader in, int modifier) {
      return modifier == NO_MODIFIER ? in.text() : fit(in.text(), modifier, true);
    }

    @Override
    public void storeKey(TupleWriter out, String value, int modifier) {
      out.text(unpadded(value));
    }

    @Override
    public boolean hasExactKeys(int modifier) {
      return modifier != NO_MODIFIER;
    }
  }

  /// The type of identifiers, which are cut to 63 bytes.
  private static final class Name extends TextType {
    Name() {
      super(new Identity(19, 1003, "name", "name", Category.STRING, false));
    }

    @Override
    public String parse(String text, Context context) {
      return Identifiers.truncated(text);
    }
  }
}
