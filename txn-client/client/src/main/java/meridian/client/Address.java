package meridian.client;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.tls.TlsFiles;

/// Where a cluster is, and what a client shows to be let in.
///
/// @param endpoints its coordinators, the nearest first
public record Address(List<Endpoint> endpoints, TlsFiles tls, Optional<Login> login) {
  public Address {
    endpoints = List.copyOf(endpoints);
  }

  /// Reads what [Meridian#connect(String, Options)] takes. Without a login in `uri`, the one of the
  /// environment counts.
  ///
  /// @param tls the certificates to use unless `uri` names some
  /// @throws IllegalArgumentException if `uri` is malformed
  public static Address parse(String uri, TlsFiles tls) {
    Login.Split split = Login.split(uri);
    return new Address(
        Endpoint.parseAll(split.address()),
        TlsFiles.ofUri(uri).or(tls),
        split.login().or(Login::ofEnvironment));
  }

  /// The endpoints alone: a password must not end up on a screen or in a log.
  @Override
  public String toString() {
    return endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(","));
  }
}
