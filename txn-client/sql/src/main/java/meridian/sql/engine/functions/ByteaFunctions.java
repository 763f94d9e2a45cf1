package meridian.sql.engine.functions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.ByteaType.BYTEA;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.TextType.NAME;
import static meridian.sql.engine.types.TextType.TEXT;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.ByteEncoding;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The operators and functions of `bytea`, with its encodings and digests.
final class ByteaFunctions {
  private ByteaFunctions() {}

  static void declare(Rows rows) {
    rows.comparisons(BYTEA);
    rows.operator("||", BYTEA, BYTEA).returns(BYTEA, (a, b) -> concat(a, b));
    rows.function("length octet_length", BYTEA).returns(INT4, bytes -> bytes.length);
    rows.function("bit_length", BYTEA)
        .returns(INT4, bytes -> INT4.of((long) bytes.length * Byte.SIZE));
    rows.function("bit_count", BYTEA)
        .returns(INT8, bytes -> (long) BitSet.valueOf(bytes).cardinality());
    rows.function("position", BYTEA, BYTEA)
        .returns(INT4, (bytes, part) -> new Substring(latin(part)).indexIn(latin(bytes), 0) + 1);
    rows.function("substr substring", BYTEA, INT4)
        .returns(BYTEA, (bytes, start) -> slice(bytes, start, Long.MAX_VALUE));
    rows.function("substr substring", BYTEA, INT4, INT4)
        .returns(BYTEA, (bytes, start, count) -> slice(bytes, start, (long) start + count));
    rows.function("overlay", BYTEA, BYTEA, INT4)
        .returns(BYTEA, (bytes, part, start) -> overlay(bytes, part, start, part.length));
    rows.function("overlay", BYTEA, BYTEA, INT4, INT4)
        .computes(
            BYTEA,
            call ->
                overlay(
                    call.get(0, BYTEA), call.get(1, BYTEA), call.get(2, INT4), call.get(3, INT4)));
    rows.function("btrim", BYTEA, BYTEA)
        .returns(BYTEA, (bytes, set) -> trimEnd(trimStart(bytes, set), set));
    rows.function("ltrim", BYTEA, BYTEA).returns(BYTEA, ByteaFunctions::trimStart);
    rows.function("rtrim", BYTEA, BYTEA).returns(BYTEA, ByteaFunctions::trimEnd);
    rows.function("get_byte", BYTEA, INT4)
        .returns(INT4, (bytes, n) -> Byte.toUnsignedInt(bytes[index(bytes, n, 1)]));
    rows.function("get_bit", BYTEA, INT8)
        .returns(INT4, (bytes, n) -> bytes[index(bytes, n, Byte.SIZE)] >> (n % Byte.SIZE) & 1);
    rows.function("set_byte", BYTEA, INT4, INT4)
        .returns(BYTEA, (bytes, n, value) -> with(bytes, index(bytes, n, 1), value));
    rows.function("set_bit", BYTEA, INT8, INT4).returns(BYTEA, ByteaFunctions::withBit);
    rows.operator("~~", BYTEA, BYTEA).computes(BOOL, ByteaFunctions::isLike);
    rows.operator("!~~", BYTEA, BYTEA).computes(BOOL, call -> !isLike(call));
    rows.function("like_escape", BYTEA, BYTEA)
        .returns(
            BYTEA,
            (pattern, escape) ->
                LikePattern.withBackslashes(latin(pattern), latin(escape)).getBytes(ISO_8859_1));
    rows.function("string_agg", BYTEA, BYTEA).aggregates(BYTEA, Joiner::new).acceptsNulls();

    rows.function("encode", BYTEA, TEXT).returns(TEXT, ByteaFunctions::encode);
    rows.function("decode", TEXT, TEXT)
        .returns(BYTEA, (text, name) -> ByteEncoding.named(name).decode(text));
    rows.function("convert_to", TEXT, NAME).returns(BYTEA, ByteaFunctions::convertTo).stable();
    rows.function("convert_from", BYTEA, NAME).returns(TEXT, ByteaFunctions::convertFrom).stable();
    rows.function("md5", BYTEA)
        .returns(TEXT, bytes -> ByteEncoding.HEX.encode(digest("MD5", bytes)));
    rows.function("md5", TEXT)
        .returns(TEXT, text -> ByteEncoding.HEX.encode(digest("MD5", text.getBytes(UTF_8))));
    for (int bits : List.of(224, 256, 384, 512)) {
      rows.function("sha" + bits, BYTEA).returns(BYTEA, bytes -> digest("SHA-" + bits, bytes));
    }
  }

  /// Returns the text that has one character for each byte.
  private static String latin(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  private static boolean isLike(Call call) {
    return LikePattern.matches(
        latin(call.get(0, BYTEA)), latin(call.get(1, BYTEA)), call.context());
  }

  private static byte[] concat(byte[] a, byte[] b) {
    return ByteBuffer.allocate(TextType.checkLength((long) a.length + b.length))
        .put(a)
        .put(b)
        .array();
  }

  /// Returns the bytes from position `start` to before `end`, counted from 1.
  private static byte[] slice(byte[] bytes, long start, long end) {
    if (end < start) {
      throw negativeLength();
    }
    return Arrays.copyOfRange(
        bytes, Math.clamp(start - 1, 0, bytes.length), Math.clamp(end - 1, 0, bytes.length));
  }

  private static SqlError negativeLength() {
    return SqlState.SUBSTRING_ERROR.error("negative substring length not allowed");
  }

  private static byte[] overlay(byte[] bytes, byte[] part, int start, int count) {
    return concat(
        concat(slice(bytes, 1, start), part),
        slice(bytes, INT4.of((long) start + count), Long.MAX_VALUE));
  }

  private static byte[] trimStart(byte[] bytes, byte[] set) {
    BitSet removed = members(set);
    int start = 0;
    while (start < bytes.length && removed.get(Byte.toUnsignedInt(bytes[start]))) {
      start++;
    }
    return Arrays.copyOfRange(bytes, start, bytes.length);
  }

  private static byte[] trimEnd(byte[] bytes, byte[] set) {
    BitSet removed = members(set);
    int end = bytes.length;
    while (end > 0 && removed.get(Byte.toUnsignedInt(bytes[end - 1]))) {
      end--;
    }
    return Arrays.copyOf(bytes, end);
  }

  private static BitSet members(byte[] set) {
    var members = new BitSet();
    for (byte one : set) {
      members.set(Byte.toUnsignedInt(one));
    }
    return members;
  }

  /// Returns the index of the byte that holds unit `n`, of which each byte has `perByte`.
  private static int index(byte[] bytes, long n, int perByte) {
    if (n < 0 || n / perByte >= bytes.length) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error(
          "index %d out of valid range, 0..%d", n, (long) bytes.length * perByte - 1);
    }
    return (int) (n / perByte);
  }

  private static byte[] with(byte[] bytes, int index, int value) {
    byte[] changed = bytes.clone();
    changed[index] = (byte) value;
    return changed;
  }

  private static byte[] withBit(byte[] bytes, long n, int bit) {
    int index = index(bytes, n, Byte.SIZE);
    if (bit != 0 && bit != 1) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("new bit must be 0 or 1");
    }
    int shift = (int) (n % Byte.SIZE);
    return with(bytes, index, (bytes[index] & ~(1 << shift)) | bit << shift);
  }

  private static String encode(byte[] bytes, String encoding) {
    String text = ByteEncoding.named(encoding).encode(bytes);
    TextType.checkLength(text.length());
    return text;
  }

  private static byte[] convertTo(String text, String encoding) {
    if (!isLatin(encoding)) {
      return text.getBytes(UTF_8);
    }
    if (!ISO_8859_1.newEncoder().canEncode(text)) {
      throw SqlState.UNTRANSLATABLE_CHARACTER.error(
          "a character has no equivalent in encoding \"LATIN1\"");
    }
    return text.getBytes(ISO_8859_1);
  }

  private static String convertFrom(byte[] bytes, String encoding) {
    return TextType.decode(
        ByteBuffer.wrap(isLatin(encoding) ? latin(bytes).getBytes(UTF_8) : bytes));
  }

  /// Tells the two supported character encodings apart.
  private static boolean isLatin(String encoding) {
    return switch (Ascii.toLowerCase(encoding).replaceAll("[^a-z0-9]", "")) {
      case "utf8", "unicode" -> false;
      case "latin1", "iso88591" -> true;
      default ->
          throw SqlError.unsupported("the encoding \"" + encoding + "\"", "use UTF8 or LATIN1");
    };
  }

  private static byte[] digest(String algorithm, byte[] bytes) {
    try {
      return MessageDigest.getInstance(algorithm).digest(bytes);
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(missing);
    }
  }

  /// The state of `string_agg`. A NULL value is skipped, and a NULL separator is empty.
  private static final class Joiner implements Accumulator<byte[]> {
    private @Nullable ByteArrayOutputStream joined;

    @Override
    public boolean keepsArguments() {
      return true;
    }

    @Override
    public void add(Call row) {
      if (row.isNull(0)) {
        return;
      }
      if (joined == null) {
        joined = new ByteArrayOutputStream();
      } else if (!row.isNull(1)) {
        joined.writeBytes(row.get(1, BYTEA));
      }
      joined.writeBytes(row.get(0, BYTEA));
      TextType.checkLength(joined.size());
    }

    @Override
    public byte @Nullable [] result(Call call) {
      return joined == null ? null : joined.toByteArray();
    }
  }
}
