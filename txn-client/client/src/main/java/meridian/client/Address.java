package meridian.client;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.tls.TlsFiles;

/// The endpoints of a cluster and the credentials used to connect to it.
///
/// @param endpoints the coordinators, nearest first
public record Address(List<Endpoint> endpoints, TlsFiles tls, Optional<Login> login) {
  public Address {
    endpoints = List.copyOf(endpoints);
  }

  /// Parses a URI in the format of [Meridian#connect(String,Options)]. If `uri` contains no login,
  /// the login is taken from the environment.
  ///
  /// @param tls the certificates to use if `uri` specifies none
  /// @throws IllegalArgumentException if `uri` is malformed
  public static Address parse(String uri, TlsFiles tls) {
    Login.Split split = Login.split(uri);
    return new Address(
        Endpoint.parseAll(split.address()),
        TlsFiles.ofUri(uri).or(tls),
        split.login().or(Login::ofEnvironment));
  }

  /// Returns only the endpoints, so that the password is never displayed or logged.
  @Override
  public String toString() {
    return endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(","));
  }
}
