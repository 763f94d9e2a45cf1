package meridian.client;

import java.util.ArrayList;
import java.util.List;
import meridian.net.HostPort;

/// Where a coordinator listens.
public record Endpoint(String host, int port) {
  private static final String SCHEME = "meridian://";

  /// Reads `meridian://host:port,host:port`, the nearest first; the scheme may be left out, and an
  /// IPv6 address stands in brackets. What follows a question mark is not about endpoints.
  ///
  /// @throws IllegalArgumentException if that is not what it says
  public static List<Endpoint> parseAll(String uri) {
    int question = uri.indexOf('?');
    String addresses = question < 0 ? uri : uri.substring(0, question);
    String list = addresses.startsWith(SCHEME) ? addresses.substring(SCHEME.length()) : addresses;
    var endpoints = new ArrayList<Endpoint>();
    for (String part : list.split(",", -1)) {
      endpoints.add(parse(part.strip(), uri));
    }
    return List.copyOf(endpoints);
  }

  private static Endpoint parse(String text, String uri) {
    try {
      HostPort address = HostPort.parse(text);
      if (address.port() == 0) {
        throw new IllegalArgumentException("want HOST:PORT with a port above 0");
      }
      return new Endpoint(address.host(), address.port());
    } catch (IllegalArgumentException wrong) {
      if (uri.contains("@")) {
        // Without the text and the cause: both may hold part of a password.
        throw new IllegalArgumentException(
            "not an address: want meridian://USER:PASSWORD@HOST:PORT, with %3F for ?"
                + " in the password");
      }
      throw new IllegalArgumentException(
          "not an endpoint: '%s' in '%s': %s; several are separated by commas"
              .formatted(text, uri, wrong.getMessage()),
          wrong);
    }
  }

  /// Its address, as all addresses are written.
  public HostPort address() {
    return new HostPort(host, port);
  }

  @Override
  public String toString() {
    return address().toString();
  }
}
