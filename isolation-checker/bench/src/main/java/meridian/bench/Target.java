package meridian.bench;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.client.Address;
import meridian.client.Endpoint;
import meridian.client.Login;
import meridian.runtime.Meters;
import meridian.tls.TlsFiles;

/// A Meridian cluster to measure. Closing it stops what was started for the purpose.
interface Target extends Servers {
  /// Certificates for its clients, if it wants any.
  TlsFiles tls();

  /// What each node has counted by now; none where that cannot be seen.
  List<Meters.Snapshot> meters();

  /// Its shards and who leads them now; nothing where that cannot be seen.
  Optional<Geography> places();

  /// The bytes that servers outside this process have allocated, if they report it.
  default OptionalLong allocatedBytes() {
    return OptionalLong.empty();
  }

  @Override
  default String leaders() {
    return places().map(Geography::leaderCounts).orElse("");
  }

  /// The CPU time of its processes so far.
  default double cpuSeconds() {
    return processes().stream().map(Usage::cpu).mapToLong(Duration::toNanos).sum() / 1e9;
  }

  /// A cluster that was there before.
  record Connected(List<String> endpoints, TlsFiles tls) implements Target {
    public Connected {
      endpoints = List.copyOf(endpoints);
    }

    private static final String SCHEME = "meridian://";

    /// @param uri `meridian://host:port,host:port`, perhaps with certificates
    /// @param tls certificates if it has none
    static Connected to(String uri, TlsFiles tls) throws CannotMeasure {
      if (!uri.startsWith(SCHEME)) {
        throw new CannotMeasure("--connect requires an address that begins with " + SCHEME);
      }
      try {
        Address address = Address.parse(uri, tls);
        if (!address.login().equals(Login.ofEnvironment())) {
          throw new CannotMeasure(
              "--connect takes no password: set MERIDIAN_USER and MERIDIAN_PASSWORD");
        }
        return new Connected(
            address.endpoints().stream().map(Endpoint::toString).toList(), address.tls());
      } catch (IllegalArgumentException wrong) {
        throw new CannotMeasure("--connect: " + wrong.getMessage(), wrong);
      }
    }

    @Override
    public List<Meters.Snapshot> meters() {
      return List.of();
    }

    @Override
    public Optional<Geography> places() {
      return Optional.empty();
    }

    @Override
    public List<ProcessHandle> processes() {
      return List.of();
    }

    @Override
    public void close() {}
  }
}
