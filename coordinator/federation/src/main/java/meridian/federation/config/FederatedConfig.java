package meridian.federation.config;

import static meridian.config.FederationFormat.CLUSTER_CHECKED;
import static meridian.config.FederationFormat.FAULT;
import static meridian.config.FederationFormat.FIRST_CLUSTER;
import static meridian.config.FederationFormat.PEER_LISTEN;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import meridian.config.BadConfig;
import meridian.config.ClusterFile;
import meridian.config.ConfigSection;
import meridian.config.FederationFormat;
import meridian.config.JoinOptions;
import meridian.config.NodeConfig;
import meridian.config.NodeCount;
import meridian.config.TlsConfig;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.net.HostPort;
import meridian.tls.Certificates;
import meridian.tls.Pem;

/// What a server of a federation needs besides its [NodeConfig].
///
/// @param first the federation's first configuration
/// @param seed the configuration in the cluster file
/// @param seedChecked when the operator has confirmed that `seed` is current, or zero
/// @param member the server's own organization
/// @param faultFile for tests: names the Byzantine fault that the server shows
public record FederatedConfig(
    Configuration first,
    Configuration seed,
    Timestamp seedChecked,
    Member member,
    Server self,
    HostPort peerListen,
    Optional<Path> faultFile)
    implements FederationFormat.Settings {
  public static final String JOIN_REFUSAL =
      "not supported in a federation: use `meridian federation rekey` or `approve`";

  /// @throws java.util.NoSuchElementException unless the node is a federation's server
  public static FederatedConfig of(NodeConfig config) {
    return (FederatedConfig) config.federation().orElseThrow();
  }

  static Optional<FederationFormat.Settings> read(
      ConfigSection top,
      Configuration seed,
      Optional<NodeId> node,
      HostPort listen,
      TlsConfig tls) {
    Optional<HostPort> chosen = top.address(PEER_LISTEN);
    Optional<Path> faultFile =
        top.has(FAULT) ? top.path(FAULT, "expected a file") : Optional.empty();
    Optional<Configuration> first = top.has(FIRST_CLUSTER) ? readFirst(top) : Optional.empty();
    Timestamp checked = top.has(CLUSTER_CHECKED) ? readChecked(top) : Timestamp.ZERO;
    Optional<Member> member = node.flatMap(seed::memberOf);
    if (member.isEmpty()) {
      top.addError(
          "node",
          "expected a server of a voting member; stand-alone coordinators are not supported in a federation");
      return Optional.empty();
    }
    Server self = node.flatMap(member.get()::server).orElseThrow();
    var config =
        new FederatedConfig(
            first.orElse(seed),
            seed,
            checked,
            member.get(),
            self,
            chosen.orElse(new HostPort(listen.host(), self.peerPort())),
            faultFile);
    config.check(top, listen.isLoopback() && config.peerListen.isLoopback(), tls);
    return Optional.of(config);
  }

  private static Timestamp readChecked(ConfigSection top) {
    try {
      Instant time = Instant.parse(top.text(CLUSTER_CHECKED, ""));
      if (time.isAfter(Instant.EPOCH) && !time.isAfter(Instant.now())) {
        return Timestamp.ofMillis(time.toEpochMilli());
      }
      top.addError(CLUSTER_CHECKED, "expected a time between 1970 and now");
    } catch (DateTimeParseException malformed) {
      top.addError(CLUSTER_CHECKED, "expected a time such as 2026-06-01T09:00:00Z");
    }
    return Timestamp.ZERO;
  }

  private static Optional<Configuration> readFirst(ConfigSection top) {
    try {
      return top.path(FIRST_CLUSTER, "expected a cluster file")
          .map(FederatedConfig::configurationIn);
    } catch (IllegalArgumentException invalid) {
      top.addError(FIRST_CLUSTER, String.valueOf(invalid.getMessage()));
      return Optional.empty();
    }
  }

  /// @throws IllegalArgumentException unless the file is a valid cluster file of a federation
  public static Configuration configurationIn(Path file) {
    try {
      return FederationKeys.of(ClusterFile.read(file))
          .orElseThrow(() -> new IllegalArgumentException(file + " has no federation section"));
    } catch (BadConfig invalid) {
      throw new IllegalArgumentException(String.join("\n", invalid.errors()), invalid);
    }
  }

  private void check(ConfigSection top, boolean isOnLoopback, TlsConfig tls) {
    if (!first.cluster().equals(seed.cluster()) || !first.splits().equals(seed.splits())) {
      top.addError(
          FIRST_CLUSTER, "expected the same cluster name and shards as in the cluster file");
    }
    for (String key : List.of(JoinOptions.JOIN, JoinOptions.REPLACES)) {
      if (top.has(key)) {
        top.text(key, ""); // Read the key, or it would also be reported as unknown.
        top.addError(key, JOIN_REFUSAL);
      }
    }
    checkNodeCount(top);
    if (faultFile.isPresent() && !isOnLoopback) {
      top.addError(FAULT, "Byzantine faults are for testing: listen on loopback, or omit this key");
    }
    if (tls.certificates().isEmpty() && (!isOnLoopback || member.authority().size() > 0)) {
      top.addError(
          TlsConfig.FILES,
          "a federation requires TLS if its members have authorities, and beyond loopback, even with --insecure: specify this server's certificates");
    }
    tls.certificates()
        .flatMap(this::certificateError)
        .ifPresent(error -> top.addError(TlsConfig.FILES, error));
  }

  private void checkNodeCount(ConfigSection top) {
    NodeCount count = NodeCount.read(top);
    if (count.isAutomatic() || count.nodes() == 1) {
      return;
    }
    String problem =
        "a server of a federation runs one node: remove this key, and give a member several servers to use more cores";
    if (seed.rulesVersion() > Configuration.RULES_FIRST) {
      top.addError(NodeCount.KEY, problem);
    } else {
      System.getLogger("meridian.federation")
          .log(System.Logger.Level.WARNING, NodeCount.KEY + " is ignored: " + problem);
    }
  }

  private Optional<String> certificateError(Certificates ours) {
    if (member.authority().size() == 0) {
      return Optional.of("TLS requires an authority for each member in the cluster file");
    }
    List<X509Certificate> trusted = Pem.certificates(ours.files().ca().orElseThrow());
    return seed.organizations()
        .filter(
            other ->
                !other.equals(member)
                    && !Collections.disjoint(trusted, FederationSection.authorities(other)))
        .findFirst()
        .map(
            other ->
                "the ca file has the authority of %s, whose clients would get the rights of %2$s: use only the authority of %2$s"
                    .formatted(other.name(), member.name()));
  }
}
