package meridian.cert;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import meridian.cert.Made.Use;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.tls.Identity;
import meridian.tls.Own;
import org.bouncycastle.asn1.x509.GeneralName;

/// A cluster's own authority, in a folder: `ca.crt`, `ca.key`, and what it signs beside them. It
/// overwrites nothing but what it is asked to renew.
public final class Authority {
  /// From when until when a certificate is good.
  public record Validity(Instant from, Instant to) {
    /// From a bit before now, for clocks that are behind.
    public static Validity ofDays(int days) {
      Instant from = Instant.now().minus(Duration.ofHours(1));
      return new Validity(from, from.plus(Duration.ofDays(days)));
    }
  }

  private static final String NAME = "ca";
  private static final String KEY = ".key";
  private static final String CERT = ".crt";

  /// So that whoever is on a server's own machine can talk to it.
  private static final List<String> LOCAL = List.of("localhost", "127.0.0.1", "::1");

  private static final int PEM_LINE = 64;
  private static final Pattern NAMES = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,62}");

  private final Path folder;
  private final Made own;
  private final String cluster;

  private Authority(Path folder, Made own, String cluster) {
    this.folder = folder;
    this.own = own;
    this.cluster = cluster;
  }

  /// Makes one in a folder, which is made if it is not there.
  ///
  /// @throws FileAlreadyExistsException if there is one
  public static Authority create(Path folder, String cluster, Validity validity)
      throws IOException {
    Identity identity = new Identity.OfAuthority(cluster);
    Files.createDirectories(folder);
    refuseToOverwrite(folder, NAME);
    Made made =
        Made.make(
            "authority of " + LocalDate.now(ZoneOffset.UTC),
            cluster,
            Use.AUTHORITY,
            List.of(name(identity)),
            validity,
            Optional.empty());
    write(folder, NAME, made);
    return new Authority(folder, made, cluster);
  }

  /// The one in a folder.
  ///
  /// @throws IllegalArgumentException if there is none that `create` has made
  public static Authority open(Path folder) {
    Path cert = file(folder, NAME, CERT);
    Own read = Own.read(cert, file(folder, NAME, KEY));
    return Identity.of(read.chain().getFirst())
        .filter(Identity.OfAuthority.class::isInstance)
        .map(
            is ->
                new Authority(folder, new Made(read.key(), read.chain().getFirst()), is.cluster()))
        .orElseThrow(() -> new IllegalArgumentException(cert + " is no authority of a cluster"));
  }

  /// The name of its cluster.
  public String cluster() {
    return cluster;
  }

  /// Signs a certificate for a server of the cluster file, good for it alone: `node1`.
  ///
  /// @param more names and addresses at which others find it, besides that in the file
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
  /// @param name of the files
  /// @param hosts names and addresses at which others find it
  /// @param number of the server; nothing for whichever node of the region shows it
  /// @throws FileAlreadyExistsException if there are files of that name
  public void signNode(
      String name, String region, Optional<Long> number, List<String> hosts, Validity validity)
      throws IOException {
    List<GeneralName> names = new ArrayList<>();
    names.add(name(new Identity.OfNode(cluster, region, number)));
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
  /// @param name of the client, and of the files
  /// @throws FileAlreadyExistsException if there are files of that name
  public void signClient(String name, Validity validity) throws IOException {
    sign(name, Use.CLIENT, List.of(name(new Identity.OfClient(cluster, name))), validity);
  }

  /// Signs a certificate whose holder logs in as a user.
  ///
  /// @param name of the user, and of the files
  /// @throws FileAlreadyExistsException if there are files of that name
  public void signUser(String name, Validity validity) throws IOException {
    sign(name, Use.CLIENT, List.of(name(new Identity.OfUser(cluster, name))), validity);
  }

  /// Puts another certificate in the place of one that it has signed, with a new key, for the same
  /// holder and hosts. Processes that read the files meanwhile may find an old one and a new one
  /// for a moment, and look again.
  ///
  /// @return whose it is
  /// @throws IllegalArgumentException if there is none, or it is not this authority's to renew
  public Identity renew(String name, Validity validity) throws IOException {
    Path cert = file(folder, name, CERT);
    X509Certificate old = Own.read(cert, file(folder, name, KEY)).chain().getFirst();
    Identity holder =
        Identity.of(old)
            .filter(is -> is.cluster().equals(cluster))
            .orElseThrow(() -> new IllegalArgumentException(cert + " is for nobody in " + cluster));
    Use use =
        switch (holder) {
          case Identity.OfNode node -> Use.NODE;
          case Identity.OfClient client -> Use.CLIENT;
          case Identity.OfUser user -> Use.CLIENT;
          case Identity.OfAuthority authority ->
              throw new IllegalArgumentException(
                  cert
                      + " is an authority's, which all others trust: make another one elsewhere, and"
                      + " have them trust both for a while");
        };
    Made made = make(name, use, names(old), validity);
    Path scratch = Files.createTempDirectory(folder, ".new-");
    try {
      write(scratch, name, made);
      for (String kind : List.of(KEY, CERT)) {
        Files.move(
            file(scratch, name, kind),
            file(folder, name, kind),
            StandardCopyOption.REPLACE_EXISTING,
            StandardCopyOption.ATOMIC_MOVE);
      }
    } finally {
      for (String kind : List.of(KEY, CERT)) {
        Files.deleteIfExists(file(scratch, name, kind));
      }
      Files.delete(scratch);
    }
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
    if (!NAMES.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "'" + name + "' is no name: want letters, digits, '.', '_', '@' and '-'");
    }
    refuseToOverwrite(folder, name);
    write(folder, name, make(name, use, names, validity));
  }

  private Made make(String name, Use use, List<GeneralName> names, Validity validity) {
    return Made.make(name, cluster, use, names, validity, Optional.of(own));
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

  private static void write(Path folder, String name, Made made) throws IOException {
    try {
      write(file(folder, name, KEY), "PRIVATE KEY", made.key().getEncoded(), "rw-------");
      write(file(folder, name, CERT), "CERTIFICATE", made.certificate().getEncoded(), "rw-r--r--");
    } catch (CertificateEncodingException impossible) {
      throw new IllegalStateException("a certificate that was read can be written", impossible);
    }
  }

  private static void write(Path file, String what, byte[] content, String permissions)
      throws IOException {
    String text =
        "-----BEGIN %s-----%n%s%n-----END %s-----%n"
            .formatted(
                what,
                Base64.getMimeEncoder(PEM_LINE, new byte[] {'\n'}).encodeToString(content),
                what);
    PrivateFile.create(file, permissions);
    Files.writeString(file, text, StandardOpenOption.WRITE);
  }
}
