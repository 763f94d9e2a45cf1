package meridian.cert;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.cert.KeyAndCertificate.Use;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.tls.Chains;
import meridian.tls.Identity;
import meridian.tls.IssueTime;
import meridian.tls.Own;
import meridian.tls.Pem;
import meridian.tls.TlsFiles;
import org.bouncycastle.asn1.x509.GeneralName;

/// A cluster's own certificate authority, stored in a folder: `ca.crt`, `ca.key`, and the
/// certificates that it issues. It overwrites a certificate only when asked to renew it.
public final class Authority {
  /// The validity period of a certificate.
  public record Validity(Instant from, Instant to) {
    /// Returns a period that starts slightly in the past, to allow for clocks that are behind.
    public static Validity ofDays(int days) {
      return lasting(Duration.ofDays(days));
    }

    /// Like [#ofDays], for a lifetime of a second or more.
    public static Validity lasting(Duration lifetime) {
      if (lifetime.toSeconds() < 1 || lifetime.compareTo(Duration.ofDays(DAYS_MAX)) > 0) {
        throw new IllegalArgumentException(
            "a certificate can be valid for 1 second to %d days".formatted(DAYS_MAX));
      }
      return of(lifetime);
    }

    /// Returns a period of the given length that starts slightly in the past. A lifetime of a few
    /// hours or less is backdated by only a tenth of its length.
    static Validity of(Duration lifetime) {
      Instant from = Instant.now().minus(IssueTime.backdating(lifetime));
      return new Validity(from, from.plus(lifetime));
    }
  }

  private static final int DAYS_MAX = 365_000;
  private static final String NAME = "ca";
  private static final String SUPERSEDED = "superseded";
  private static final String KEY = ".key";
  private static final String CERT = ".crt";

  /// The local host names. Every server certificate includes them, so that clients on the server's
  /// own machine can connect.
  private static final List<String> LOCAL = List.of("localhost", "127.0.0.1", "::1");

  private static final Pattern NAMES = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,62}");

  private final Path folder;
  private final KeyAndCertificate own;
  private final String cluster;

  private Authority(Path folder, KeyAndCertificate own, String cluster) {
    this.folder = folder;
    this.own = own;
    this.cluster = cluster;
  }

  /// Creates an authority in a folder, and the folder if necessary.
  ///
  /// @throws FileAlreadyExistsException if the folder already has an authority
  public static Authority create(Path folder, String cluster, Validity validity)
      throws IOException {
    Identity identity = new Identity.OfAuthority(cluster);
    Files.createDirectories(folder);
    refuseToOverwrite(folder, NAME);
    KeyAndCertificate made =
        KeyAndCertificate.issue(
            // The name lets operators distinguish two authorities, even if created on the same day.
            IssueTime.AUTHORITY_PREFIX
                + "%s %.6s".formatted(LocalDate.now(ZoneOffset.UTC), UUID.randomUUID()),
            cluster,
            Use.AUTHORITY,
            List.of(name(identity)),
            validity,
            Optional.empty());
    write(folder, NAME, made);
    return new Authority(folder, made, cluster);
  }

  /// Opens the authority in a folder: the certificate in `ca.crt` that matches `ca.key`.
  ///
  /// @throws IllegalArgumentException if the folder has no authority made by `create`
  public static Authority open(Path folder) {
    Path cert = file(folder, NAME, CERT);
    Own read = Own.read(cert, file(folder, NAME, KEY));
    return Identity.of(read.chain().getFirst())
        .filter(Identity.OfAuthority.class::isInstance)
        .map(
            is ->
                new Authority(
                    folder,
                    new KeyAndCertificate(read.key(), read.chain().getFirst()),
                    is.cluster()))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    cert
                        + " is not a cluster's certificate authority: if another tool has created it, issue, renew and revoke certificates with that tool"));
  }

  /// Returns the name of this authority's cluster.
  public String cluster() {
    return cluster;
  }

  /// Returns the subject name, for display.
  public String name() {
    return certificate().getSubjectX500Principal().getName();
  }

  public X509Certificate certificate() {
    return own.certificate();
  }

  /// Returns a newer trusted authority of the cluster that is not this folder's signer, if any.
  public Optional<X509Certificate> successor() {
    Instant created = certificate().getNotBefore().toInstant();
    return Pem.certificates(trustFile(folder)).stream()
        .filter(other -> !other.equals(certificate()))
        .filter(other -> Identity.of(other).equals(Identity.of(certificate())))
        .filter(other -> !other.getNotBefore().toInstant().isBefore(created))
        .findFirst();
  }

  PrivateKey key() {
    return own.key();
  }

  static Path trustFile(Path folder) {
    return file(folder, NAME, CERT);
  }

  static Path keyFile(Path folder) {
    return file(folder, NAME, KEY);
  }

  /// The names of the certificates in the folder, without the authority's.
  List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(file -> file.endsWith(CERT) && !file.equals(NAME + CERT))
          .map(file -> file.substring(0, file.length() - CERT.length()))
          .sorted()
          .toList();
    }
  }

  /// Reads the named certificate from the folder. Its private key need not be there.
  public X509Certificate certificate(String name) {
    return Pem.certificates(file(folder, name, CERT)).stream()
        .min(Comparator.comparing(each -> each.getBasicConstraints() >= 0))
        .orElseThrow();
  }

  /// Adds certificates to `ca.crl`.
  ///
  /// @param name the name of a certificate in the folder, which also covers those that it has
  ///   superseded; or the path of a file with certificates
  /// @return the revoked certificates: those signed by this authority or the one that it is
  ///   replacing
  /// @throws IllegalArgumentException if there are none
  public List<X509Certificate> revoke(String name) throws IOException {
    Path current = file(folder, name, CERT);
    List<X509Certificate> named = new ArrayList<>();
    if (Files.notExists(current) && Files.isRegularFile(Path.of(name))) {
      named.addAll(Pem.certificates(Path.of(name)));
    } else {
      named.addAll(Pem.certificates(current));
      named.addAll(superseded(name));
    }
    named.removeIf(each -> each.getBasicConstraints() >= 0);
    if (named.isEmpty()) {
      throw new IllegalArgumentException(
          name + " is an authority: replace it with `meridian cert rotate`");
    }
    List<KeyAndCertificate> signers = signers();
    requireIssuerKeys(name, named, signers);
    List<X509Certificate> revoked = new ArrayList<>();
    for (KeyAndCertificate signer : signers) {
      List<X509Certificate> signed =
          named.stream().filter(each -> Chains.isSignedBy(each, signer.certificate())).toList();
      if (!signed.isEmpty()) {
        revocations().add(signed, signer);
        revoked.addAll(signed);
      }
    }
    if (revoked.isEmpty()) {
      throw new IllegalArgumentException(
          "%s was not signed by %s: if an earlier authority has signed it, `meridian cert rotate finish` invalidates it"
              .formatted(name, name()));
    }
    return revoked;
  }

  /// Throws if one of the certificates to revoke was issued by a trusted authority whose private
  /// key is not in this folder. Only its issuer can revoke a certificate, so without this check it
  /// would stay valid and the operator would not notice.
  private void requireIssuerKeys(
      String name, List<X509Certificate> named, List<KeyAndCertificate> signers) {
    List<X509Certificate> keyless = new ArrayList<>(Pem.certificates(trustFile(folder)));
    keyless.removeAll(signers.stream().map(KeyAndCertificate::certificate).toList());
    for (X509Certificate authority : keyless) {
      if (named.stream().anyMatch(each -> Chains.isSignedBy(each, authority) && !isRevoked(each))) {
        throw new IllegalArgumentException(
            "%s has a certificate from %s, which ca.crt still trusts and whose key is not in %s: nothing is revoked; remove that authority from ca.crt here and on every node, and revoke again"
                .formatted(name, authority.getSubjectX500Principal().getName(), folder));
      }
    }
  }

  /// This authority and, during a rotation, the one that it is replacing.
  private List<KeyAndCertificate> signers() {
    Path previousKey = AuthorityRotation.previousKeyFile(folder);
    if (Files.notExists(previousKey)) {
      return List.of(own);
    }
    Own previous = Own.read(trustFile(folder), previousKey);
    return List.of(own, new KeyAndCertificate(previous.key(), previous.chain().getFirst()));
  }

  /// Returns the certificates of this name that renewals have replaced. They remain valid, so they
  /// are kept for [#revoke].
  private List<X509Certificate> superseded(String name) {
    Path file = file(folder.resolve(SUPERSEDED), name, CERT);
    return Files.exists(file) ? Pem.certificates(file) : List.of();
  }

  private void supersede(String name, X509Certificate old) throws IOException {
    List<X509Certificate> all = new ArrayList<>(superseded(name));
    all.removeIf(each -> each.getNotAfter().toInstant().isBefore(Instant.now()));
    all.add(old);
    Path place = Files.createDirectories(folder.resolve(SUPERSEDED));
    PemFiles.writeCertificates(file(place, name, CERT), all);
  }

  boolean isRevoked(X509Certificate certificate) {
    return revocations().contains(certificate);
  }

  private Revocations revocations() {
    return new Revocations(TlsFiles.revocationsOf(trustFile(folder)));
  }

  void refuseIfExpired() {
    Instant end = certificate().getNotAfter().toInstant();
    if (Instant.now().isAfter(end)) {
      throw new IllegalArgumentException(
          "the authority %s has expired at %s: replace it with `meridian cert rotate`"
              .formatted(name(), end));
    }
  }

  /// Issues a certificate that is valid only for one server of the cluster file, named like
  /// "node1".
  ///
  /// @param more the server's host names and addresses, besides the one in the cluster file
  /// @return the name of the files
  /// @throws FileAlreadyExistsException if there are files of that name
  public String signNode(Cluster.Member node, List<String> more, Validity validity)
      throws IOException {
    String name = "node" + node.id().number();
    List<String> hosts = new ArrayList<>(List.of(node.address().host()));
    hosts.addAll(more);
    signNode(name, node.region().name(), Optional.of(node.id().number()), hosts, validity);
    return name;
  }

  /// Signs a certificate for a server or a coordinator.
  ///
  /// @param name the name of the files
  /// @param hosts the node's host names and addresses
  /// @param number the server's number; if empty, any node of the region may present the
  ///   certificate
  /// @throws FileAlreadyExistsException if there are files of that name
  public void signNode(
      String name, String region, Optional<Long> number, List<String> hosts, Validity validity)
      throws IOException {
    signServer(name, new Identity.OfNode(cluster, region, number), hosts, validity);
  }

  /// Signs a certificate for a gateway.
  ///
  /// @param vouches whether its key may act as any user; see [Identity.OfGateway]
  /// @throws FileAlreadyExistsException if there are files of that name
  public void signGateway(String name, List<String> hosts, boolean vouches, Validity validity)
      throws IOException {
    signServer(name, new Identity.OfGateway(cluster, name, vouches), hosts, validity);
  }

  private void signServer(String name, Identity holder, List<String> hosts, Validity validity)
      throws IOException {
    List<GeneralName> names = new ArrayList<>(List.of(name(holder)));
    Set<String> all = new LinkedHashSet<>(hosts);
    all.addAll(LOCAL);
    for (String host : all) {
      int kind = HostPort.isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName;
      names.add(new GeneralName(kind, host));
    }
    sign(name, Use.NODE, names, validity);
  }

  /// Signs a certificate for a client.
  ///
  /// @param name the client's name, which also names the files
  /// @throws FileAlreadyExistsException if there are files of that name
  public void signClient(String name, Validity validity) throws IOException {
    sign(name, Use.CLIENT, List.of(name(new Identity.OfClient(cluster, name))), validity);
  }

  /// Signs a certificate whose holder logs in as a user.
  ///
  /// @param name the user's name, which also names the files
  /// @throws FileAlreadyExistsException if there are files of that name
  public void signUser(String name, Validity validity) throws IOException {
    sign(name, Use.CLIENT, List.of(name(new Identity.OfUser(cluster, name))), validity);
  }

  /// Renews a certificate with its original lifetime.
  public Identity renew(String name) throws IOException {
    X509Certificate old = certificate(name);
    return renew(
        name,
        Validity.of(
            Duration.between(old.getNotBefore().toInstant(), old.getNotAfter().toInstant())));
  }

  /// Replaces a certificate with one that has a new key, and the same holder and hosts. A
  /// concurrent reader may briefly find one old and one new file, and then rereads them.
  ///
  /// @return the holder's identity
  /// @throws IllegalArgumentException if the certificate is missing, or this authority cannot renew
  ///   it
  public Identity renew(String name, Validity validity) throws IOException {
    checkName(name);
    Path cert = file(folder, name, CERT);
    X509Certificate old = certificate(name);
    Identity holder =
        Identity.of(old)
            .filter(is -> is.cluster().equals(cluster))
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        cert + " does not identify a node or client of " + cluster));
    Use use =
        switch (holder) {
          case Identity.OfNode node -> Use.NODE;
          case Identity.OfGateway gateway -> Use.NODE;
          case Identity.OfClient client -> Use.CLIENT;
          case Identity.OfUser user -> Use.CLIENT;
          case Identity.OfAuthority authority ->
              throw new IllegalArgumentException(
                  cert + " is an authority's: replace it with `meridian cert rotate`");
        };
    KeyAndCertificate made = make(name, use, names(old), validity);
    supersede(name, old);
    write(folder, name, made);
    return holder;
  }

  private static GeneralName name(Identity identity) {
    return new GeneralName(GeneralName.uniformResourceIdentifier, identity.toString());
  }

  private static List<GeneralName> names(X509Certificate certificate) {
    try {
      return certificate.getSubjectAlternativeNames().stream()
          .map(name -> new GeneralName((Integer) name.get(0), String.valueOf(name.get(1))))
          .toList();
    } catch (CertificateParsingException unreadable) {
      throw new IllegalArgumentException("its names cannot be read", unreadable);
    }
  }

  private void sign(String name, Use use, List<GeneralName> names, Validity validity)
      throws IOException {
    checkName(name);
    refuseToOverwrite(folder, name);
    write(folder, name, make(name, use, names, validity));
  }

  private static void checkName(String name) {
    if (!NAMES.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "'" + name + "' is not a valid name: expected letters, digits, '.', '_', '@' and '-'");
    }
  }

  private KeyAndCertificate make(String name, Use use, List<GeneralName> names, Validity validity) {
    refuseIfExpired();
    return KeyAndCertificate.issue(name, cluster, use, names, validity, Optional.of(own));
  }

  private static Path file(Path folder, String name, String kind) {
    return folder.resolve(name + kind);
  }

  private static void refuseToOverwrite(Path folder, String name) throws IOException {
    for (String kind : List.of(KEY, CERT)) {
      if (Files.exists(file(folder, name, kind))) {
        throw new FileAlreadyExistsException(file(folder, name, kind).toString());
      }
    }
  }

  private static void write(Path folder, String name, KeyAndCertificate made) throws IOException {
    PemFiles.writeKey(file(folder, name, KEY), made.key());
    PemFiles.writeCertificates(file(folder, name, CERT), List.of(made.certificate()));
  }
}
