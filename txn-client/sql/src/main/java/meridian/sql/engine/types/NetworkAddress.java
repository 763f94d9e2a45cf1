package meridian.sql.engine.types;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.Inet6Address;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.syntax.SqlError;

/// A value of type `inet` or `cidr`. Equal values of one type have the same text.
///
/// @param width the number of bits in the address: 32 or 128
/// @param prefix how many of them belong to the network
public record NetworkAddress(BigInteger address, int width, int prefix) {
  private static final Pattern SYNTAX =
      Pattern.compile(
          "(?:(\\d{1,3}(?:\\.\\d{1,3}){0,3})|(\\p{XDigit}{0,4}:[\\p{XDigit}:.]{1,44}))(?:/(\\d{1,3}))?");
  private static final BigInteger MAPPED = BigInteger.valueOf(0xffff);

  public static NetworkAddress of(byte[] bytes, int prefix) {
    return new NetworkAddress(new BigInteger(1, bytes), bytes.length * Byte.SIZE, prefix);
  }

  public static NetworkAddress parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      throw invalid(text);
    }
    int width = parts.group(1) == null ? 128 : 32;
    int prefix = parts.group(3) == null ? width : Integer.parseInt(parts.group(3));
    if (prefix > width) {
      throw invalid(text);
    }
    return new NetworkAddress(
        width == 32 ? version4(parts.group(1), prefix) : version6(parts.group(2)), width, prefix);
  }

  /// Octets beyond the prefix may be omitted, as in `10/8`.
  private static BigInteger version4(String host, int prefix) {
    int[] octets = Stream.of(host.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
    if (prefix > octets.length * Byte.SIZE || IntStream.of(octets).anyMatch(octet -> octet > 255)) {
      throw invalid(host);
    }
    return BigInteger.valueOf(
        IntStream.of(Arrays.copyOf(octets, 4))
            .asLongStream()
            .reduce(0, (high, low) -> high << Byte.SIZE | low));
  }

  private static BigInteger version6(String host) {
    try {
      byte[] bytes = Inet6Address.ofLiteral(host).getAddress(); // shortens a mapped IPv4 address
      return new BigInteger(1, bytes)
          .or(bytes.length == 4 ? MAPPED.shiftLeft(32) : BigInteger.ZERO);
    } catch (IllegalArgumentException malformed) {
      throw invalid(host);
    }
  }

  private static SqlError invalid(String text) {
    return new SqlError(
        "22P02",
        "invalid input syntax for a network address: \"%.60s\": write it as 192.0.2.1, 192.0.2.0/24 or 2001:db8::1"
            .formatted(text));
  }

  public NetworkAddress network() {
    return new NetworkAddress(
        address.shiftRight(width - prefix).shiftLeft(width - prefix), width, prefix);
  }

  /// Whether the other's network is this one's, or a part of it.
  public boolean contains(NetworkAddress other) {
    return prefix <= other.prefix
        && network().equals(new NetworkAddress(other.address, other.width, prefix).network());
  }

  public byte[] bytes() {
    return Arrays.copyOfRange(address.setBit(width).toByteArray(), 1, 1 + width / Byte.SIZE);
  }

  /// As in PostgreSQL, an IPv6 address that embeds an IPv4 address ends with that one's text.
  public String host() {
    boolean isMapped = address.shiftRight(32).equals(MAPPED);
    boolean isCompatible = address.bitLength() > 16 && address.bitLength() <= 32;
    return width == 128 && (isMapped || isCompatible)
        ? (isMapped ? "::ffff:" : "::") + NetUtil.intToIpAddress(address.intValue())
        : NetUtil.bytesToIpAddress(bytes());
  }

  /// Returns bytes in PostgreSQL's order: by family, network, prefix and address.
  public byte[] sortKey() {
    return ByteBuffer.allocate(2 + 2 * width / Byte.SIZE)
        .put((byte) width)
        .put(network().bytes())
        .put((byte) prefix)
        .put(bytes())
        .array();
  }
}
