package meridian.gateway.pg.wire;

import java.sql.SQLException;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.Kind;
import meridian.sql.types.NetworkAddress;
import org.h2.value.Value;
import org.h2.value.ValueVarchar;

/// The formats of `inet` and `cidr`, which the engine holds as texts.
final class Addresses {
  private static final int IPV4 = 2;
  private static final int IPV6 = 3;

  private Addresses() {}

  static Value parse(String text, PgType type) throws SQLException {
    try {
      return ValueVarchar.get(
          NetworkAddress.canonical(text, type == PgType.CIDR ? Kind.CIDR : Kind.INET));
    } catch (SqlError invalid) {
      throw invalid.in(text);
    }
  }

  static Value read(WireInput in, PgType type) throws SQLException {
    int family = in.int8();
    int prefix = in.int8() & 0xff;
    in.int8(); // PostgreSQL also ignores whether the sender calls it a cidr
    int length = in.int8();
    byte[] bytes = in.rest();
    if (length != bytes.length
        || !((family == IPV4 && length == 4) || (family == IPV6 && length == 16))) {
      throw in.malformed("not an IPv4 or IPv6 address");
    }
    return parse(NetworkAddress.of(bytes, prefix).text(Kind.CIDR), type);
  }

  static WireOutput write(Value value, PgType type, WireOutput out) throws SQLException {
    NetworkAddress address = NetworkAddress.parse(parse(value.getString(), type).getString());
    byte[] bytes = address.bytes();
    return out.int8(bytes.length == 4 ? IPV4 : IPV6)
        .int8(address.prefix())
        .int8(type == PgType.CIDR ? 1 : 0)
        .int8(bytes.length)
        .bytes(bytes);
  }
}
