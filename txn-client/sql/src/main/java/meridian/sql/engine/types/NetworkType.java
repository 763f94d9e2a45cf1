package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.SqlError;

/// The types `inet` and `cidr`. A `cidr` has no bits set to the right of its mask.
///
/// Rows and keys store the text form, so an index of addresses serves only equality.
public final class NetworkType extends Type<NetworkAddress> {
  public static final NetworkType INET = new NetworkType(869, 1041, "inet", false);
  public static final NetworkType CIDR = new NetworkType(650, 651, "cidr", true);

  // The families of the binary form.
  private static final byte VERSION_4 = 2;
  private static final byte VERSION_6 = 3;

  private static final Pattern OCTETS =
      Pattern.compile("(0*\\d{1,3}(?:\\.0*\\d{1,3}){0,3})(\\.?)(?:/0*(\\d{1,2}))?");

  /// The usual forms of IPv6, which `InetAddress` and PostgreSQL read alike.
  private static final Pattern GROUPS =
      Pattern.compile(
          "(?:\\p{XDigit}{0,4}:){2,8}(?:\\p{XDigit}{0,4}|(?:(?:0|[1-9]\\d{0,2})\\.){3}(?:0|[1-9]\\d{0,2}))(?:/(?:0|[1-9]\\d{0,2}))?");

  private static final Pattern RARE =
      Pattern.compile(
          "0[xX]\\p{XDigit}.*|[\\p{XDigit}:]*:(?:\\d*\\.[\\d.]*(?:/\\d+)?|/\\d+)|[\\d.]+/\\d{10,}");

  private final boolean isNetwork;

  private NetworkType(int oid, int arrayOid, String name, boolean isNetwork) {
    super(new Identity(oid, arrayOid, name, name, Category.NETWORK, !isNetwork));
    this.isNetwork = isNetwork;
  }

  @Override
  public NetworkAddress parse(String text, Context context) {
    NetworkAddress value = read(text);
    if (isNetwork && !value.equals(value.network())) {
      throw SqlState.INVALID_TEXT_REPRESENTATION.error(
          "invalid cidr value: \"%s\" has bits set to the right of its mask", text);
    }
    return value;
  }

  private NetworkAddress read(String text) {
    Matcher parts = OCTETS.matcher(text);
    if (parts.matches()) {
      return version4(parts);
    }
    if (GROUPS.matcher(text).matches() && !text.matches(".*[^:]:/.*")) {
      return NetworkAddress.parse(text);
    }
    throw RARE.matcher(text).matches()
        ? SqlError.unsupported(
            "the address \"" + text + "\"", "write it as 192.0.2.1 or 2001:db8::1")
        : invalidText(text);
  }

  /// Octets beyond the mask can be omitted, as in `10/8`.
  private NetworkAddress version4(Matcher parts) {
    int[] octets = Stream.of(parts.group(1).split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
    int prefix =
        parts.group(3) != null
            ? Integer.parseInt(parts.group(3))
            : isNetwork ? classfulPrefix(octets) : 32;
    if (prefix > 32
        || IntStream.of(octets).anyMatch(octet -> octet > 255)
        || (isNetwork ? !parts.group(2).isEmpty() : prefix / Byte.SIZE > octets.length)) {
      throw invalidText(parts.group());
    }
    byte[] bytes = new byte[4];
    for (int i = 0; i < octets.length; i++) {
      bytes[i] = (byte) octets[i];
    }
    return NetworkAddress.of(bytes, prefix);
  }

  /// A network without a mask has that of its historical class, or one that covers its octets.
  private static int classfulPrefix(int[] octets) {
    int first = octets[0];
    int ofClass = first >= 240 ? 32 : first >= 224 ? 8 : first >= 192 ? 24 : first >= 128 ? 16 : 8;
    return first == 224 && octets.length == 1 ? 4 : Math.max(ofClass, octets.length * Byte.SIZE);
  }

  @Override
  public String format(NetworkAddress value, Context context) {
    return text(value);
  }

  public String text(NetworkAddress value) {
    return !isNetwork && value.prefix() == value.width()
        ? value.host()
        : value.host() + "/" + value.prefix();
  }

  @Override
  protected NetworkAddress receive(ByteBuffer in, Context context) {
    byte family = in.get();
    int prefix = Byte.toUnsignedInt(in.get());
    byte _ = in.get();
    byte[] bytes = new byte[family == VERSION_4 ? 4 : 16];
    if ((family != VERSION_4 && family != VERSION_6)
        || prefix > bytes.length * Byte.SIZE
        || in.get() != bytes.length) {
      throw invalidBinary();
    }
    in.get(bytes);
    NetworkAddress value = NetworkAddress.of(bytes, prefix);
    if (isNetwork && !value.equals(value.network())) {
      throw invalidBinary();
    }
    return value;
  }

  @Override
  public byte[] toBinary(NetworkAddress value, Context context) {
    byte[] bytes = value.bytes();
    return ByteBuffer.allocate(4 + bytes.length)
        .put(bytes.length == 4 ? VERSION_4 : VERSION_6)
        .put((byte) value.prefix())
        .put((byte) (isNetwork ? 1 : 0))
        .put((byte) bytes.length)
        .put(bytes)
        .array();
  }

  @Override
  public int compare(NetworkAddress left, NetworkAddress right) {
    return Arrays.compareUnsigned(left.sortKey(), right.sortKey());
  }

  @Override
  public boolean equal(NetworkAddress left, NetworkAddress right) {
    return left.equals(right);
  }

  @Override
  public boolean hasOrderedKeys() {
    return false;
  }

  @Override
  public void store(TupleWriter out, NetworkAddress value, int modifier) {
    out.text(text(value));
  }

  @Override
  public NetworkAddress load(TupleReader in, int modifier) {
    return read(in.text());
  }

  @Override
  public boolean hasExactKeys(int modifier) {
    return true;
  }
}
