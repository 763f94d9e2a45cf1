package meridian.sql.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// The values of PostgreSQL's `client_encoding`. Apart from UTF-8, each has one byte per character
/// and includes ASCII, so its data can be converted in chunks of any size.
public enum ClientEncoding {
  UTF8("UTF-8", "UNICODE"),
  /// Requests no conversion, as psql does in the C locale. The bytes must still be UTF-8.
  SQL_ASCII("UTF-8"),
  LATIN1("ISO-8859-1"),
  LATIN2("ISO-8859-2"),
  LATIN3("ISO-8859-3"),
  LATIN4("ISO-8859-4"),
  LATIN5("ISO-8859-9"),
  LATIN7("ISO-8859-13"),
  LATIN9("ISO-8859-15"),
  LATIN10("ISO-8859-16"),
  ISO_8859_5("ISO-8859-5"),
  ISO_8859_6("ISO-8859-6"),
  ISO_8859_7("ISO-8859-7"),
  ISO_8859_8("ISO-8859-8"),
  KOI8R("KOI8-R", "KOI8"),
  KOI8U("KOI8-U"),
  WIN866("IBM866", "WINDOWS866"),
  WIN874("x-windows-874", "WINDOWS874"),
  WIN1250("windows-1250"),
  WIN1251("windows-1251"),
  WIN1252("windows-1252"),
  WIN1253("windows-1253"),
  WIN1254("windows-1254"),
  WIN1255("windows-1255"),
  WIN1256("windows-1256"),
  WIN1257("windows-1257"),
  WIN1258("windows-1258");

  /// The remedy for an unsupported encoding.
  public static final String CHOICES =
      "use UTF8, or a single-byte encoding such as LATIN1 or WIN1252";

  private static final Set<String> MISSING =
      Token.words(
          """
 ABC ALT BIG5 EUCCN EUCJIS2004 EUCJP EUCKR EUCTW GB18030 GBK ISO885910 ISO885914 JOHAB LATIN6 LATIN8
 MSKANJI MULEINTERNAL SHIFTJIS SHIFTJIS2004 SJIS TCVN TCVN5712 UHC VSCII WIN WIN932 WIN936 WIN949
 WIN950 WINDOWS932 WINDOWS936 WINDOWS949 WINDOWS950
 """);

  private static final char REPLACEMENT = '\uFFFD';

  private final String charsetName;

  @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
  private final List<String> spellings;

  ClientEncoding(String charsetName, String... aliases) {
    this.charsetName = charsetName;
    this.spellings =
        Stream.concat(Stream.of(name(), charsetName), Stream.of(aliases))
            .map(ClientEncoding::bare)
            .toList();
  }

  public static Optional<ClientEncoding> named(String name) {
    return Stream.of(values()).filter(one -> one.spellings.contains(bare(name))).findFirst();
  }

  /// Whether only PostgreSQL has an encoding of this name.
  public static boolean isMissing(String name) {
    return MISSING.contains(bare(name));
  }

  /// PostgreSQL ignores letter case and punctuation in the name of an encoding.
  private static String bare(String name) {
    return name.replaceAll("\\p{Punct}", "").toUpperCase(Locale.ROOT);
  }

  public Charset charset() {
    return isUtf8() ? UTF_8 : Charset.forName(charsetName);
  }

  public boolean isUtf8() {
    return this == UTF8 || this == SQL_ASCII;
  }

  /// @throws SqlError if some bytes are no character
  public String decode(byte[] bytes) {
    var text = new String(bytes, charset());
    if (text.indexOf(REPLACEMENT) >= 0 && !Arrays.equals(text.getBytes(charset()), bytes)) {
      throw new SqlError(
          isUtf8() ? "22021" : "22P05",
          "invalid byte sequence for encoding \"" + (isUtf8() ? UTF8 : this) + '"');
    }
    return text;
  }

  /// @throws SqlError if this encoding lacks one of the characters
  public byte[] encode(String text) {
    check(text);
    return text.getBytes(charset());
  }

  /// @throws SqlError if this encoding lacks one of the characters
  public void check(String text) {
    if (!isUtf8() && !charset().newEncoder().canEncode(text)) {
      throw new SqlError(
          "22P05", "a character has no equivalent in encoding \"" + this + "\": use UTF8");
    }
  }

  /// Converts a chunk of data in this encoding to UTF-8.
  public byte[] toUtf8(byte[] chunk) {
    return isUtf8() ? chunk : decode(chunk).getBytes(UTF_8);
  }

  /// Converts whole characters of UTF-8 to this encoding.
  public byte[] fromUtf8(byte[] bytes) {
    return isUtf8() ? bytes : encode(new String(bytes, UTF_8));
  }
}
