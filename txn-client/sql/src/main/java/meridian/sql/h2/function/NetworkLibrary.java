package meridian.sql.h2.function;

import static meridian.sql.h2.function.Library.strict;

import java.util.Arrays;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import meridian.sql.types.Kind;
import meridian.sql.types.NetworkAddress;
import org.h2.engine.SessionLocal;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueVarchar;

/// Functions on `inet` and `cidr`.
public final class NetworkLibrary {
  private NetworkLibrary() {}

  static void register() {
    strict("inet", in -> canonical(in.get(0), Kind.INET, in.session()));
    strict("cidr", in -> canonical(in.get(0), Kind.CIDR, in.session()));
    strict("inet_text", in -> first(in).text(Kind.CIDR));
    strict("inet_order", in -> first(in).sortKey());
    strict("inet_at", in -> NetworkAddress.ofSortKey(in.get(0).getBytesNoCopy()).text(Kind.INET));
    strict("host", in -> first(in).host());
    strict("masklen", in -> first(in).prefix());
    strict("family", in -> first(in).width() == 32 ? 4 : 6);
    strict("network", in -> first(in).network().text(Kind.CIDR));
    binary("inet_compare", (a, b) -> Arrays.compareUnsigned(a.sortKey(), b.sortKey()));
    binary("network_sub", (a, b) -> b.contains(a) && !a.contains(b));
    binary("network_subeq", (a, b) -> b.contains(a));
    binary("network_sup", (a, b) -> a.contains(b) && !b.contains(a));
    binary("network_supeq", NetworkAddress::contains);
    binary("network_overlap", (a, b) -> a.contains(b) || b.contains(a));
  }

  private static NetworkAddress first(Arguments in) {
    return NetworkAddress.parse(in.text(0));
  }

  private static void binary(String name, BiFunction<NetworkAddress, NetworkAddress, Object> body) {
    strict(name, in -> body.apply(first(in), NetworkAddress.parse(in.text(1))));
  }

  /// Returns the stored form of an address, or of an array of addresses.
  public static Value canonical(Value value, Kind kind, SessionLocal session) {
    if (value instanceof ValueArray array) {
      return ValueArray.get(
          Stream.of(array.getList())
              .map(one -> canonical(one, kind, session))
              .toArray(Value[]::new),
          session);
    }
    return Functions.forH2(
        () ->
            Arguments.isNull(value)
                ? value
                : ValueVarchar.get(NetworkAddress.canonical(value.getString(), kind)));
  }
}
