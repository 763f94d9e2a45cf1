package meridian.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/// A host and port to listen on or connect to. This class parses and formats all such addresses.
///
/// @param host a name or an IP address; an IPv6 address has no brackets
/// @param port the port, or 0 for any free port
public record HostPort(String host, int port) {
  public static final int PORT_MAX = 65_535;

  /// @throws IllegalArgumentException if the port is out of range
  public HostPort {
    if (port < 0 || port > PORT_MAX) {
      throw new IllegalArgumentException("expected HOST:PORT with a port of 1 to " + PORT_MAX);
    }
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
  }

  /// Parses `host:port`. An IPv6 address is enclosed in brackets, as in `[::1]:7101`. It is
  /// accepted without them only if the port cannot be confused with its last group.
  ///
  /// @throws IllegalArgumentException if the text is malformed; the message shows the expected form
  public static HostPort parse(String text) {
    int colon = text.lastIndexOf(':');
    if (isIpv6(text)) {
      throw new IllegalArgumentException(
          "expected HOST:PORT with an IPv6 address in brackets: " + bracketed(text, colon));
    }
    String host = text.substring(0, Math.max(colon, 0));
    Optional<String> complaint = complaintAbout(host);
    if (complaint.isPresent()) {
      throw new IllegalArgumentException("expected HOST:PORT; " + complaint.get());
    }
    try {
      return new HostPort(host, Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException notANumber) {
      throw new IllegalArgumentException(
          "expected HOST:PORT with a number as the port", notANumber);
    }
  }

  /// Suggests bracketed forms for an IPv6 address whose port is missing or ambiguous.
  private static String bracketed(String text, int colon) {
    String whole = text.startsWith("[") ? text + ":PORT" : "[" + text + "]:PORT";
    String before = text.substring(0, colon);
    return isIpv6(before) && text.substring(colon + 1).matches("\\d+")
        ? "[" + before + "]" + text.substring(colon) + " or " + whole
        : whole;
  }

  /// Validates a host without a name lookup, and returns an error message if it is invalid.
  public static Optional<String> complaintAbout(String host) {
    if (host.isEmpty() || host.equals("[]")) {
      return Optional.of("the host is missing");
    }
    if (host.indexOf('%') >= 0) {
      return Optional.of(
          "'" + host + "' has a zone, which cannot be used here: use an address without one");
    }
    return host.indexOf(':') < 0 || isIpv6(host)
        ? Optional.empty()
        : Optional.of("'" + host + "' is neither a name nor an IPv6 address");
  }

  private static boolean isIpv6(String text) {
    return text.indexOf(':') >= 0 && isAddress(text);
  }

  /// Whether the host is `localhost` or a loopback address. Performs no name lookup.
  public boolean isLoopback() {
    return host.equals("localhost")
        || ipAddress(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /// Whether the host is a wildcard address, to which other machines cannot connect.
  public boolean isAnyAddress() {
    return ipAddress(host).filter(InetAddress::isAnyLocalAddress).isPresent();
  }

  /// Whether a host is an address and not a name.
  public static boolean isAddress(String host) {
    return ipAddress(host).isPresent();
  }

  /// Parses the host without a name lookup.
  private static Optional<InetAddress> ipAddress(String host) {
    try {
      return Optional.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns the host as written in a URL or an HTTP authority, with brackets for IPv6.
  public String urlHost() {
    return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
  }

  /// Returns this address with the machine's name in place of a host that means any address.
  public HostPort withHostName() {
    try {
      return isAnyAddress() ? new HostPort(InetAddress.getLocalHost().getHostName(), port) : this;
    } catch (UnknownHostException unnamed) {
      return this;
    }
  }

  @Override
  public String toString() {
    return urlHost() + ":" + port;
  }
}
