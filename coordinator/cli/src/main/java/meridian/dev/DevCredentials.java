package meridian.dev;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.cert.Authority;
import meridian.cert.Authority.Validity;
import meridian.client.MeridianException;
import meridian.config.ClusterFile;
import meridian.config.TlsConfig;
import meridian.files.PrivateFiles;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.runtime.Cluster;
import meridian.server.host.HostedNode;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;

/// The certificates and the two sample users of `dev --secure`. They are stored in `certs` in the
/// data directory, whose presence marks a cluster as secure.
final class DevCredentials {
  /// A sample user. `may` describes the user's rights in the startup message.
  private record SampleUser(String name, boolean isAdmin, List<Grant> grants, String may) {}

  private static final SampleUser ROOT =
      new SampleUser("root", true, List.of(), "may do everything");
  private static final List<SampleUser> SAMPLE_USERS =
      List.of(
          ROOT,
          new SampleUser(
              "ada",
              false,
              List.of(
                  new Grant(Right.READ, Key.utf8("price/")),
                  new Grant(Right.WRITE, Key.utf8("cart/"))),
              "may read keys that begin with price/, and write those with cart/"));

  private static final int PASSWORD_BYTES = 8;
  private static final int DAYS = 365;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final long PAUSE_MILLIS = 50;

  private final Path folder;

  private DevCredentials(Path folder) {
    this.folder = folder;
  }

  /// Returns the credentials in a data directory, if its cluster is secure.
  static Optional<DevCredentials> of(Path data) {
    return Optional.of(data.resolve("certs")).filter(Files::exists).map(DevCredentials::new);
  }

  /// Creates certificates and passwords, which secure the cluster from its next start.
  static void make(Path data, ClusterFile cluster) throws IOException {
    Validity validity = Validity.ofDays(DAYS);
    // Build in a staging directory: an incomplete `certs` would keep the cluster from starting.
    Path made = Files.createDirectories(data).resolve("certs.new");
    DevLifecycle.remove(made);
    Authority authority = Authority.create(made, cluster.name(), validity);
    for (Cluster.Member node : cluster.nodes()) {
      authority.signNode(node, List.of(), validity);
    }
    for (SampleUser person : SAMPLE_USERS) {
      authority.signClient(person.name, validity);
      byte[] password = new byte[PASSWORD_BYTES];
      new SecureRandom().nextBytes(password);
      Path file = made.resolve(person.name + ".password");
      PrivateFiles.SECRETS.create(file);
      Files.writeString(file, HexFormat.of().formatHex(password));
    }
    Files.move(made, data.resolve("certs"));
  }

  private TlsFiles files(String name) {
    return TlsFiles.parse(name, folder);
  }

  private String password(SampleUser person) {
    try {
      return Files.readString(folder.resolve(person.name + ".password")).strip();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /// Makes the certificate of a node that has joined, unless it has one.
  void sign(Cluster.Member node) throws IOException {
    if (files("node" + node.id().number()).cert().filter(Files::exists).isEmpty()) {
      Authority.open(folder).signNode(node, List.of(), Validity.ofDays(DAYS));
    }
  }

  /// The certificate of the gateways, which is created on first use.
  TlsFiles gatewayFiles() throws IOException {
    TlsFiles files = files("gateway");
    if (files.cert().filter(Files::exists).isEmpty()) {
      Authority.open(folder).signGateway("gateway", List.of(), false, Validity.ofDays(DAYS));
    }
    return files;
  }

  /// Returns a node's TLS configuration.
  TlsConfig tls(NodeId node) {
    Certificates own = Certificates.open(files("node" + node.number()));
    return new TlsConfig(Optional.of(own), false);
  }

  /// Adds the sample users, unless they already exist.
  ///
  /// @throws IOException if they cannot be added in time
  void addUsers(HostedNode node) throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + TIMEOUT_NANOS;
    for (SampleUser person : SAMPLE_USERS) {
      while (!add(person, node, System.nanoTime() >= endNanos)) {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    }
  }

  /// Tries once to create a sample user.
  ///
  /// @param isLast whether this is the last attempt, which throws on failure
  /// @return whether the attempt succeeded; on a busy machine the cluster may still be starting
  private boolean add(SampleUser person, HostedNode node, boolean isLast) throws IOException {
    try {
      node.addUser(person.name, password(person), person.isAdmin, person.grants);
      return true;
    } catch (IOException | MeridianException notYet) {
      if (isLast) {
        throw notYet;
      }
      return false;
    }
  }

  /// Returns a connection URI with root's password and certificate.
  String uri(String endpoints) {
    TlsFiles files = files(ROOT.name);
    return "meridian://%s:%s@%s?ca=%s&cert=%s&key=%s"
        .formatted(
            ROOT.name,
            password(ROOT),
            endpoints,
            encoded(files.ca()),
            encoded(files.cert()),
            encoded(files.key()));
  }

  private static String encoded(Optional<Path> file) {
    return URLEncoder.encode(file.orElseThrow().toString(), StandardCharsets.UTF_8)
        .replace("+", "%20");
  }

  /// Lists the users and a sample login command, for the startup message.
  String banner(String endpoints) {
    StringBuilder text = new StringBuilder("  Users, all with TLS:\n");
    for (SampleUser person : SAMPLE_USERS) {
      text.append("    %-5s %s  %s%n".formatted(person.name, password(person), person.may));
    }
    SampleUser last = SAMPLE_USERS.getLast();
    return text.append(
            "  As %s: MERIDIAN_USER=%s MERIDIAN_PASSWORD=%s meridian shell --connect %s --tls %s%n"
                .formatted(
                    last.name, last.name, password(last), endpoints, folder.resolve(last.name)))
        .toString();
  }
}
