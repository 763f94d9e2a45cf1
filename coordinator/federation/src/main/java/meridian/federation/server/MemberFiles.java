package meridian.federation.server;

import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.cert.Authority;
import meridian.files.AtomicFile;
import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.runtime.Cluster;

/// The folder with an organization's key, its TLS authority and its certificates.
public record MemberFiles(Path folder, String cluster, String member) {
  private static final int AUTHORITY_DAYS = 3_650;
  private static final int CERTIFICATE_DAYS = 365;
  private static final String CLIENT = "admin";
  private static final String KEY = "member.key";
  private static final String AUTHORITY = "ca.crt";

  /// The file with a copy of the original CA certificate. It does not end in `.crt`, because a
  /// rotation renews such files.
  private static final String FIRST_AUTHORITY = "ca-first.pem";

  /// Saves an organization's authority before its first rotation, and returns the copy. The
  /// federation's hash covers that certificate, so servers and audits need it permanently.
  ///
  /// @return empty unless the folder belongs to a member of a federation
  public static Optional<Path> saveFirstAuthority(Path folder) throws IOException {
    Path copy = folder.resolve(FIRST_AUTHORITY);
    if (Files.exists(folder.resolve(KEY)) && Files.notExists(copy)) {
      AtomicFile.replace(copy, Files.readAllBytes(folder.resolve(AUTHORITY)));
    }
    return Optional.of(copy).filter(Files::exists);
  }

  public Path keyFile() {
    return folder.resolve(KEY);
  }

  public Path authorityFile() {
    return folder.resolve(AUTHORITY);
  }

  /// A value for a client's `--tls`.
  public Path clientTls() {
    return folder.resolve(CLIENT);
  }

  /// A value for a server's `--tls`.
  public Path serverTls(NodeId server) {
    return folder.resolve("node" + server.number());
  }

  /// Reads the organization's key, or creates it.
  public Signer key() throws IOException {
    Files.createDirectories(folder);
    return Files.exists(keyFile()) ? KeyFile.read(keyFile()) : KeyFile.create(keyFile());
  }

  /// Issues a server's certificate. The first call also creates the authority, and a client's
  /// certificate.
  public void certify(Cluster.Member server) throws IOException {
    var validity = Authority.Validity.ofDays(CERTIFICATE_DAYS);
    if (Files.notExists(authorityFile())) {
      Authority.create(folder, cluster, Authority.Validity.ofDays(AUTHORITY_DAYS))
          .signClient(CLIENT, validity);
    }
    Authority authority = Authority.open(folder);
    if (!authority.cluster().equals(cluster)) {
      throw new IllegalArgumentException(
          "%s is an authority of cluster %s, not %s: name another directory"
              .formatted(authorityFile(), authority.cluster(), cluster));
    }
    authority.signNode(server, List.of(), validity);
  }

  /// The organization's item in `federation.members`.
  public String memberEntry(Optional<Path> authority, List<String> writable) throws IOException {
    return "{name: %s, key: \"%s\", %swrite: %s}"
        .formatted(
            quoted(member),
            key().publicKey(),
            authority.map(file -> "authority: " + quoted(file.toString()) + ", ").orElse(""),
            writable.stream().map(MemberFiles::quoted).toList());
  }

  /// A server's item in `nodes`.
  public String nodeEntry(Cluster.Member server, PublicKey key, int peerPort) {
    return "{id: %s, member: %s, key: \"%s\", region: %s, host: %s, port: %s, peer-port: %s}"
        .formatted(
            server.id().number(),
            quoted(member),
            key,
            quoted(server.region().name()),
            quoted(server.host()),
            server.port(),
            peerPort);
  }

  /// Quotes text for YAML, in which any JSON string is valid.
  private static String quoted(String text) {
    return Json.encode(text);
  }
}
