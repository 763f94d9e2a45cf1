package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.NetworkType.CIDR;
import static meridian.sql.engine.types.NetworkType.INET;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.TextType.VARCHAR;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.function.BinaryOperator;
import meridian.sql.engine.types.NetworkAddress;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;
import meridian.sql.syntax.SqlError;

/// The operators and functions of `inet`, which a `cidr` reaches by its implicit cast.
final class NetworkFunctions {
  private NetworkFunctions() {}

  static void declare(Rows rows) {
    rows.comparisons(INET);
    rows.minAndMax(INET);
    rows.cast(IMPLICIT_CAST, CIDR).returns(INET, network -> network);
    rows.cast(ASSIGNMENT_CAST, INET).returns(CIDR, NetworkAddress::network);
    for (TextType type : List.of(TEXT, VARCHAR, BPCHAR)) {
      rows.cast(ASSIGNMENT_CAST, INET).returns(type, CIDR::text);
      rows.cast(ASSIGNMENT_CAST, CIDR).returns(type, CIDR::text);
    }

    rows.operator(">>=", INET, INET).returns(BOOL, NetworkAddress::contains);
    rows.operator("<<=", INET, INET).returns(BOOL, (a, b) -> b.contains(a));
    rows.operator(">>", INET, INET)
        .returns(BOOL, (a, b) -> a.prefix() < b.prefix() && a.contains(b));
    rows.operator("<<", INET, INET)
        .returns(BOOL, (a, b) -> b.prefix() < a.prefix() && b.contains(a));
    rows.operator("&&", INET, INET).returns(BOOL, (a, b) -> a.contains(b) || b.contains(a));
    rows.operator("~", INET).returns(INET, a -> with(a, a.address().xor(ones(a.width()))));
    rows.operator("&", INET, INET).returns(INET, (a, b) -> combine(a, b, BigInteger::and));
    rows.operator("|", INET, INET).returns(INET, (a, b) -> combine(a, b, BigInteger::or));
    rows.operator("+", INET, INT8).returns(INET, NetworkFunctions::plus);
    rows.operator("+", INT8, INET).returns(INET, (n, a) -> plus(a, n));
    rows.operator("-", INET, INT8).returns(INET, (a, n) -> plus(a, -n));
    rows.operator("-", INET, INET).returns(INT8, NetworkFunctions::distance);

    rows.function("text", INET).returns(TEXT, CIDR::text);
    rows.function("abbrev", INET).returns(TEXT, INET::text);
    rows.function("abbrev", CIDR).returns(TEXT, NetworkFunctions::abbreviate);
    rows.function("host", INET).returns(TEXT, NetworkAddress::host);
    rows.function("family", INET).returns(INT4, a -> a.width() == 32 ? 4 : 6);
    rows.function("masklen", INET).returns(INT4, NetworkAddress::prefix);
    rows.function("network cidr", INET).returns(CIDR, NetworkAddress::network);
    rows.function("broadcast", INET).returns(INET, a -> with(a, a.address().or(hostBits(a))));
    rows.function("hostmask", INET).returns(INET, a -> withPrefix(with(a, hostBits(a)), -1));
    rows.function("netmask", INET)
        .returns(INET, a -> withPrefix(with(a, ones(a.width()).xor(hostBits(a))), -1));
    rows.function("set_masklen", INET, INT4).returns(INET, NetworkFunctions::withPrefix);
    rows.function("set_masklen", CIDR, INT4)
        .returns(CIDR, (a, prefix) -> withPrefix(a, prefix).network());
    rows.function("inet_same_family", INET, INET).returns(BOOL, (a, b) -> a.width() == b.width());
    rows.function("inet_merge", INET, INET).returns(CIDR, NetworkFunctions::merge);
  }

  private static BigInteger ones(int count) {
    return BigInteger.ONE.shiftLeft(count).subtract(BigInteger.ONE);
  }

  private static BigInteger hostBits(NetworkAddress a) {
    return ones(a.width() - a.prefix());
  }

  private static NetworkAddress with(NetworkAddress a, BigInteger address) {
    return new NetworkAddress(address, a.width(), a.prefix());
  }

  /// @param prefix -1 for the whole address
  private static NetworkAddress withPrefix(NetworkAddress a, int prefix) {
    if (prefix < -1 || prefix > a.width()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("invalid mask length: %d", prefix);
    }
    return new NetworkAddress(a.address(), a.width(), prefix < 0 ? a.width() : prefix);
  }

  private static NetworkAddress combine(
      NetworkAddress a, NetworkAddress b, BinaryOperator<BigInteger> operation) {
    if (a.width() != b.width()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "cannot combine addresses of different families");
    }
    return new NetworkAddress(
        operation.apply(a.address(), b.address()), a.width(), Math.max(a.prefix(), b.prefix()));
  }

  private static NetworkAddress plus(NetworkAddress a, long count) {
    BigInteger sum = a.address().add(BigInteger.valueOf(count));
    if (sum.signum() < 0 || sum.bitLength() > a.width()) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("result is out of range");
    }
    return with(a, sum);
  }

  private static long distance(NetworkAddress a, NetworkAddress b) {
    BigInteger distance = combine(a, b, BigInteger::subtract).address();
    if (ones(128).subtract(distance.abs()).bitLength() < Long.SIZE) {
      // PostgreSQL 15 counts the short way around the address space.
      throw SqlError.unsupported(
          "the distance between the ends of IPv6", "compare the addresses instead");
    }
    return IntegerFunctions.narrow(INT8, distance);
  }

  private static NetworkAddress merge(NetworkAddress a, NetworkAddress b) {
    int common = a.width() - combine(a, b, BigInteger::xor).address().bitLength();
    return withPrefix(a, Math.min(common, Math.min(a.prefix(), b.prefix()))).network();
  }

  /// Omits the octets beyond the mask.
  private static String abbreviate(NetworkAddress network) {
    if (network.width() != 32) {
      throw SqlError.unsupported("abbrev of an IPv6 network", "cast it to text");
    }
    int octets = Math.max(1, Math.ceilDiv(network.prefix(), Byte.SIZE));
    return String.join(".", Arrays.copyOf(network.host().split("\\.", -1), octets))
        + "/"
        + network.prefix();
  }
}
