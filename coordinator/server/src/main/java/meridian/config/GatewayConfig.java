package meridian.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.client.Endpoint;
import meridian.net.HostPort;
import meridian.tls.Certificates;
import meridian.tls.Credentials;
import meridian.tls.Identity;
import meridian.tls.TlsFiles;

/// The ports of a gateway.
///
/// @param etcdAdvertised the URL at which clients reach `etcd`, if not its address
/// @param tls the gateway's certificate, which it presents to callers and to the cluster
/// @param origins the web origins that may call the HTTP port
/// @param connections the limit of PostgreSQL connections
/// @param health the address for probes and metrics
/// @param slowStatementMicros the duration from which a statement is logged
/// @param isReadCommitted the default of the setting `meridian.read_committed`
public record GatewayConfig(
    Optional<HostPort> postgres,
    Optional<HostPort> http,
    Optional<HostPort> etcd,
    Optional<String> etcdAdvertised,
    TlsFiles tls,
    List<String> origins,
    int connections,
    Optional<HostPort> health,
    long slowStatementMicros,
    boolean isReadCommitted) {
  public static final String READ_COMMITTED = "read-committed";
  public static final String HEALTH = "health";
  public static final String CHILD_HEALTH = "gateway-health";
  public static final String CHILD_HEALTH_TOKEN = "gateway-health-token-file";
  public static final String SLOW_STATEMENT = "slow-statement";
  public static final String SHUTDOWN_DELAY = "shutdown-delay";
  public static final String POSTGRES = "postgres";
  public static final String HTTP = "http";
  public static final String ETCD = "etcd";
  public static final String ETCD_ADVERTISE = "etcd-advertise";
  public static final String ORIGINS = "http-origin";
  public static final String CONNECTIONS = "postgres-connections";
  public static final String CHILD_TLS = "gateway-tls";
  public static final String CHILD_HEAP = "gateway-heap";
  public static final int CONNECTIONS_DEFAULT = 200;

  static final List<String> NODE_KEYS =
      List.of(
          POSTGRES,
          HTTP,
          ETCD,
          ETCD_ADVERTISE,
          ORIGINS,
          CONNECTIONS,
          CHILD_TLS,
          CHILD_HEAP,
          CHILD_HEALTH,
          CHILD_HEALTH_TOKEN,
          SLOW_STATEMENT,
          READ_COMMITTED);
  private static final List<String> STANDALONE_KEYS =
      List.of(
          POSTGRES,
          HTTP,
          ETCD,
          ETCD_ADVERTISE,
          ORIGINS,
          CONNECTIONS,
          TlsConfig.FILES,
          HEALTH,
          SLOW_STATEMENT,
          READ_COMMITTED,
          SHUTDOWN_DELAY,
          HealthToken.KEY,
          "connect",
          "region",
          "insecure");

  private static final int CONNECTIONS_MAX = 10_000;
  private static final long SLOW_MICROS_DEFAULT = 1_000_000;
  private static final long HEAP_BYTES_DEFAULT = 512L << 20;
  private static final long HEAP_BYTES_MIN = 64L << 20;
  private static final Pattern ORIGIN = Pattern.compile("[a-z][a-z-]*://[a-z0-9._:\\[\\]-]+");

  /// The settings of a gateway whose owner chooses the ports.
  public static GatewayConfig embedded(TlsFiles tls, List<String> origins) {
    return new GatewayConfig(
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        tls,
        origins,
        CONNECTIONS_DEFAULT,
        Optional.empty(),
        SLOW_MICROS_DEFAULT,
        false);
  }

  public GatewayConfig withReadCommitted(boolean readCommitted) {
    return new GatewayConfig(
        postgres,
        http,
        etcd,
        etcdAdvertised,
        tls,
        origins,
        connections,
        health,
        slowStatementMicros,
        readCommitted);
  }

  /// A gateway that a node runs as its child process.
  ///
  /// @param healthTokenFile has the token that `/metrics` requires
  public record Child(GatewayConfig ports, long heapBytes, Optional<Path> healthTokenFile) {}

  /// The configuration of `meridian gateway`.
  ///
  /// @param shutdownDelay how long the gateway keeps accepting connections after SIGTERM
  /// @param healthToken the token that `/metrics` requires
  /// @param effective each value with its source, as YAML
  public record Standalone(
      GatewayConfig ports,
      List<Endpoint> cluster,
      String region,
      Duration shutdownDelay,
      Optional<HealthToken> healthToken,
      String effective) {}

  /// Reads the gateway settings of a server or coordinator. Returns empty unless they specify a
  /// port.
  static Optional<Child> ofNode(ConfigSection top) {
    GatewayConfig ports = read(top, CHILD_TLS, CHILD_HEALTH);
    long heapBytes = top.bytes(CHILD_HEAP, HEAP_BYTES_DEFAULT);
    if (heapBytes < HEAP_BYTES_MIN) {
      top.addError(
          CHILD_HEAP, "expected " + ConfigSection.formatBytes(HEAP_BYTES_MIN) + " or more");
    }
    boolean hasOwnToken = HealthToken.read(top, CHILD_HEALTH_TOKEN).isPresent();
    Optional<Path> token =
        HealthToken.file(top, hasOwnToken ? CHILD_HEALTH_TOKEN : HealthToken.KEY);
    if (!ports.isEnabled()) {
      return Optional.empty();
    }
    if (top.joined(TlsConfig.FILES).isBlank() != top.joined(CHILD_TLS).isBlank()) {
      top.addError(
          CHILD_TLS,
          "a node and its gateway must both use TLS, or neither: specify tls, and gateway-tls with the files of `meridian cert gateway`");
    }
    return Optional.of(new Child(ports, heapBytes, token));
  }

  /// @throws BadConfig with everything that is wrong
  public static Standalone standalone(ConfigSources given) throws BadConfig {
    List<String> complaints = new ArrayList<>();
    // MERIDIAN_HEALTH is the address of a server, which may share the environment.
    ConfigSection top =
        new ConfigSection(given.merged(STANDALONE_KEYS, Map.of(HEALTH, CHILD_HEALTH)), complaints);
    List<Endpoint> cluster = cluster(top);
    String region = top.text("region", "");
    GatewayConfig ports = read(top, TlsConfig.FILES, HEALTH);
    Duration shutdownDelay = top.delay(SHUTDOWN_DELAY);
    Optional<HealthToken> healthToken = HealthToken.read(top);
    new ListenAddresses(top)
        .add(POSTGRES, ports.postgres)
        .add(HTTP, ports.http)
        .add(ETCD, ports.etcd)
        .add(HEALTH, ports.health);
    if (!top.has(POSTGRES) && !top.has(HTTP) && !top.has(ETCD)) {
      top.addError(
          POSTGRES,
          "a gateway requires a port: specify --postgres HOST:PORT, --http HOST:PORT or --etcd HOST:PORT");
    }
    top.rejectUnknownKeys();
    if (!complaints.isEmpty()) {
      throw new BadConfig(complaints);
    }
    var effective = new StringBuilder();
    top.print("", effective);
    return new Standalone(ports, cluster, region, shutdownDelay, healthToken, effective.toString());
  }

  private static List<Endpoint> cluster(ConfigSection top) {
    String text = String.join(",", top.texts("connect"));
    if (text.isBlank() || text.contains("@") || text.contains("?")) {
      top.addError(
          "connect", "expected HOST:PORT of one or more nodes, without a login or certificates");
      return List.of();
    }
    try {
      return Endpoint.parseAll(text);
    } catch (IllegalArgumentException wrong) {
      top.addError("connect", String.valueOf(wrong.getMessage()));
      return List.of();
    }
  }

  private static GatewayConfig read(ConfigSection top, String tlsKey, String healthKey) {
    List<String> origins = top.texts(ORIGINS).stream().map(String::strip).toList();
    origins.forEach(
        origin -> complaintAboutOrigin(origin).ifPresent(what -> top.addError(ORIGINS, what)));
    boolean mayBeRemote = top.flag("insecure", false) || !top.joined(tlsKey).isBlank();
    return new GatewayConfig(
        address(top, POSTGRES, mayBeRemote, tlsKey),
        address(top, HTTP, mayBeRemote, tlsKey),
        address(top, ETCD, mayBeRemote, tlsKey),
        advertisedUrl(top, top.joined(tlsKey).isBlank() ? "http" : "https"),
        files(top, tlsKey),
        origins,
        (int) top.number(CONNECTIONS, CONNECTIONS_DEFAULT, 1, CONNECTIONS_MAX),
        top.address(healthKey),
        top.micros(SLOW_STATEMENT, SLOW_MICROS_DEFAULT),
        top.flag(READ_COMMITTED, false));
  }

  private static Optional<String> advertisedUrl(ConfigSection top, String scheme) {
    Optional<String> url =
        Optional.of(top.text(ETCD_ADVERTISE, "")).filter(text -> !text.isEmpty());
    if (url.isPresent() && !top.has(ETCD)) {
      top.addError(ETCD_ADVERTISE, "there is no port to advertise: specify etcd too");
    } else if (url.isPresent()
        && !url.get().matches("https?://([\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d{1,5}")) {
      top.addError(
          ETCD_ADVERTISE, "expected %s://HOST:PORT, not '%s'".formatted(scheme, url.get()));
    }
    return url;
  }

  public static Optional<String> complaintAboutOrigin(String origin) {
    return ORIGIN.matcher(origin).matches()
        ? Optional.empty()
        : Optional.of(
            "expected a lower-case origin without a path, such as https://app.example.com, not '"
                + origin
                + "'");
  }

  private static Optional<HostPort> address(
      ConfigSection top, String key, boolean mayBeRemote, String tlsKey) {
    Optional<HostPort> address = top.address(key);
    if (address.isPresent() && !mayBeRemote) {
      NodeConfig.requireLoopback(top, key, address.get(), tlsKey);
    }
    return address;
  }

  private static TlsFiles files(ConfigSection top, String key) {
    try {
      return TlsFiles.parse(top.joined(key), top.folder(key));
    } catch (IllegalArgumentException wrong) {
      top.addError(key, String.valueOf(wrong.getMessage()));
      return TlsFiles.NONE;
    }
  }

  private boolean isEnabled() {
    return postgres.isPresent() || http.isPresent() || etcd.isPresent();
  }

  /// Reads the gateway's certificates. When a node runs a gateway as a child process, only the
  /// child calls this, so that an expired gateway certificate cannot keep the node from starting.
  public Optional<Certificates> openCertificates() throws BadConfig {
    try {
      return tls.isNone()
          ? Optional.empty()
          : Optional.of(Certificates.open(tls, GatewayConfig::complaint));
    } catch (IllegalArgumentException unusable) {
      throw new BadConfig(List.of(String.valueOf(unusable.getMessage())));
    }
  }

  /// Returns why the certificates are unusable for a gateway, if they are. A gateway certificate is
  /// required: if the gateway connected with a user's certificate, its anonymous callers would get
  /// that user's rights.
  private static Optional<String> complaint(Credentials read) {
    if (read.identity().filter(Identity.OfGateway.class::isInstance).isEmpty()) {
      return Optional.of(
          "a gateway requires a gateway certificate: create one with `meridian cert gateway`");
    }
    return read.complaintAboutOwn()
        .or(read::complaintAboutOwnAsServer)
        .map(what -> "the gateway's certificate " + what);
  }
}
