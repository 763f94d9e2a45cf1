package meridian.config;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.net.HostPort;

/// Refuses two keys that name the same port. Vert.x would accept that, and send each connection to
/// one of the two servers in turn.
final class ListenAddresses {
  private final ConfigSection top;
  private final Map<String, HostPort> byKey = new LinkedHashMap<>();

  ListenAddresses(ConfigSection top) {
    this.top = top;
  }

  ListenAddresses add(String key, Optional<HostPort> address) {
    address.filter(given -> given.port() != 0).ifPresent(given -> add(key, given));
    return this;
  }

  ListenAddresses add(Optional<GatewayConfig> gateway) {
    return add(GatewayConfig.POSTGRES, gateway.flatMap(GatewayConfig::postgres))
        .add(GatewayConfig.HTTP, gateway.flatMap(GatewayConfig::http))
        .add(GatewayConfig.ETCD, gateway.flatMap(GatewayConfig::etcd))
        .add(GatewayConfig.CHILD_HEALTH, gateway.flatMap(GatewayConfig::health));
  }

  private void add(String key, HostPort address) {
    byKey.forEach(
        (otherKey, other) -> {
          if (overlap(address, other)) {
            top.addError(
                key,
                "port %d is already used for %s: choose another port"
                    .formatted(address.port(), otherKey));
          }
        });
    byKey.put(key, address);
  }

  private static boolean overlap(HostPort one, HostPort other) {
    return one.port() == other.port()
        && (one.host().equals(other.host()) || one.isAnyAddress() || other.isAnyAddress());
  }
}
