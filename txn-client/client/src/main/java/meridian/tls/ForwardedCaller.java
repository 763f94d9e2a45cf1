package meridian.tls;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Internal: what a gateway reports about its caller. Servers accept it only together with a
/// gateway certificate.
///
/// @param address the caller's IP address
/// @param identity of the client certificate that the gateway has verified
public record ForwardedCaller(String address, Optional<Identity> identity) {
  private static final String ADDRESS = "meridian-caller-address";
  private static final String IDENTITY = "meridian-caller-identity";

  /// Returns the request headers that carry this report.
  public Map<String, String> headers() {
    return identity
        .map(shown -> Map.of(ADDRESS, address, IDENTITY, shown.toString()))
        .orElse(Map.of(ADDRESS, address));
  }

  /// Reads the report from request headers, if they have one.
  public static Optional<ForwardedCaller> from(Function<String, Optional<String>> headers) {
    return headers
        .apply(ADDRESS)
        .map(
            address ->
                new ForwardedCaller(address, headers.apply(IDENTITY).flatMap(Identity::parse)));
  }
}
