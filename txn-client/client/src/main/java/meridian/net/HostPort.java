package meridian.net;

import java.net.InetAddress;
import java.util.Optional;

/// Where to listen, or whom to call: what reads all such addresses, and writes them.
///
/// @param host a name or an address; one of IPv6 without its brackets
/// @param port 0 stands for any that is free
public record HostPort(String host, int port) {
  public static final int PORT_MAX = 65_535;

  /// @throws IllegalArgumentException if there is no such port
  public HostPort {
    if (port < 0 || port > PORT_MAX) {
      throw new IllegalArgumentException("expected HOST:PORT with a port of 1 to " + PORT_MAX);
    }
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
  }

  /// Reads `host:port`. An IPv6 address stands in brackets, as in `[::1]:7101`; without them it is
  /// understood only where its end cannot be taken for the port, or the other way round.
  ///
  /// @throws IllegalArgumentException with the right form if it does not look like that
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

  /// What may have been meant by an IPv6 address without a port, or with one that looks like its
  /// last part.
  private static String bracketed(String text, int colon) {
    String whole = text.startsWith("[") ? text + ":PORT" : "[" + text + "]:PORT";
    String before = text.substring(0, colon);
    return isIpv6(before) && text.substring(colon + 1).matches("\\d+")
        ? "[" + before + "]" + text.substring(colon) + " or " + whole
        : whole;
  }

  /// What is wrong with a host, if that can be told without asking anybody.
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

  /// Whether only this machine can reach it, as far as the text tells: no name is looked up.
  public boolean isLoopback() {
    return host.equals("localhost")
        || IpLiteral.parse(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /// Whether it stands for all addresses of a machine, and so for none that others could reach.
  public boolean isAnyAddress() {
    return IpLiteral.parse(host).filter(InetAddress::isAnyLocalAddress).isPresent();
  }

  /// Whether a host is an address and not a name.
  public static boolean isAddress(String host) {
    return IpLiteral.parse(host).isPresent();
  }

  /// The host as it stands in a URL, and in what HTTP says of it.
  public String urlHost() {
    return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
  }

  @Override
  public String toString() {
    return urlHost() + ":" + port;
  }
}
