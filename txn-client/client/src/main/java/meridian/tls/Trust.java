package meridian.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Decides whether a certificate is to be trusted, and says in words why not. Beyond the JDK's
/// checks, it must not be revoked and its authority must not have expired.
final class Trust extends X509ExtendedTrustManager {
  /// A certificate that is not trusted, with a reason for people.
  static final class Untrusted extends CertificateException {
    private static final long serialVersionUID = 1;

    Untrusted(String reason, CertificateException cause) {
      super(reason, cause);
    }
  }

  /// A check of the JDK's.
  private interface Check {
    void run() throws CertificateException;
  }

  /// Kinds of alternative names (RFC 5280, 4.2.1.6).
  private static final int DNS_NAME = 2;

  private static final int IP_ADDRESS = 7;

  /// What TLS 1.3 calls the kind of key, which the handshake does not depend on any more.
  private static final String ANY_KEY = "UNKNOWN";

  private final X509ExtendedTrustManager pkix;
  private final List<X509Certificate> authorities;
  private final Revoked revoked;
  private final String origin;

  /// @param origin where the authorities are from, for people
  Trust(List<X509Certificate> authorities, Revoked revoked, String origin)
      throws GeneralSecurityException {
    KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
    try {
      anchors.load(null, null);
    } catch (java.io.IOException impossible) {
      throw new IllegalStateException("an empty store cannot fail to be read", impossible);
    }
    for (X509Certificate authority : authorities) {
      anchors.setCertificateEntry(String.valueOf(anchors.size()), authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(anchors);
    TrustManager only = factory.getTrustManagers()[0];
    this.pkix = (X509ExtendedTrustManager) only;
    this.authorities = authorities;
    this.revoked = revoked;
    this.origin = origin;
  }

  /// Why a server's or a client's certificate is not trusted, if it is not.
  Optional<String> complaintAbout(List<X509Certificate> chain, boolean isServer) {
    X509Certificate[] shown = chain.toArray(X509Certificate[]::new);
    try {
      if (isServer) {
        pkix.checkServerTrusted(shown, ANY_KEY);
      } else {
        pkix.checkClientTrusted(shown, ANY_KEY);
      }
      return withdrawal(chain);
    } catch (CertificateException untrusted) {
      return Optional.of(reason(shown[0], untrusted, ""));
    }
  }

  private void check(X509Certificate[] chain, String host, Check check)
      throws CertificateException {
    String whose = "its certificate, " + name(chain[0]) + ", ";
    try {
      check.run();
    } catch (CertificateException untrusted) {
      throw new Untrusted(whose + reason(chain[0], untrusted, host), untrusted);
    }
    Optional<String> withdrawn = withdrawal(List.of(chain));
    if (withdrawn.isPresent()) {
      throw new Untrusted(whose + withdrawn.get(), new CertificateException(withdrawn.get()));
    }
  }

  /// Why a chain that the JDK accepts is no longer valid, if so.
  private Optional<String> withdrawal(List<X509Certificate> chain) {
    return revocation(chain).or(() -> expiration(chain));
  }

  /// Which revocation affects a chain. An intermediate may be among the authorities instead.
  Optional<String> revocation(List<X509Certificate> chain) {
    if (revoked.size() == 0) {
      return Optional.empty();
    }
    return Stream.concat(chain.stream(), path(chain).stream())
        .filter(revoked::contains)
        .findFirst()
        .map(
            certificate ->
                certificate.equals(chain.getFirst())
                    ? "is revoked"
                    : "depends on %s, which is revoked".formatted(name(certificate)));
  }

  private Optional<String> expiration(List<X509Certificate> chain) {
    Expiry first = expiry(chain);
    return first.isPast(Instant.now())
        ? Optional.of(
            "depends on %s, which has expired at %s"
                .formatted(name(first.certificate()), first.at()))
        : Optional.empty();
  }

  Revoked revoked() {
    return revoked;
  }

  /// What expires first on the path from a certificate to a trusted authority.
  Expiry expiry(List<X509Certificate> chain) {
    X509Certificate first =
        path(chain).stream().min(Comparator.comparing(X509Certificate::getNotAfter)).orElseThrow();
    return new Expiry(first, !first.equals(chain.getFirst()));
  }

  private List<X509Certificate> path(List<X509Certificate> chain) {
    List<X509Certificate> candidates = Stream.concat(authorities.stream(), chain.stream()).toList();
    List<X509Certificate> path = new ArrayList<>();
    for (X509Certificate next : Chains.from(chain.getFirst(), candidates)) {
      path.add(next);
      if (authorities.contains(next)) {
        break;
      }
    }
    return path;
  }

  /// The subject may be empty, as it is by default with cert-manager.
  static String name(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    return subject.isEmpty()
        ? Identity.of(certificate)
            .map(Identity::toString)
            .orElse("serial number " + certificate.getSerialNumber().toString(16))
        : subject;
  }

  private String reason(X509Certificate shown, CertificateException untrusted, String host) {
    Instant now = Instant.now();
    Instant from = shown.getNotBefore().toInstant();
    Instant to = shown.getNotAfter().toInstant();
    if (now.isBefore(from)) {
      return "is not valid before " + from + ", and the time here is " + now + ": check the clocks";
    } else if (now.isAfter(to)) {
      return "has expired at " + to;
    } else if (isOfOthers(untrusted.getCause())) {
      return "was issued by %s, which is not trusted here: %s does not contain that authority"
          .formatted(shown.getIssuerX500Principal().getName(), origin);
    }
    List<String> names = hosts(shown);
    if (!host.isEmpty() && !names.contains(host) && untrusted.getCause() == null) {
      return names.isEmpty()
          ? "names no host (as a subject alternative name); expected " + host
          : "is valid for %s, not for %s".formatted(String.join(", ", names), host);
    }
    return "is not accepted: " + untrusted.getMessage();
  }

  /// Whether no trusted authority has signed it. One of the same name may be trusted.
  private static boolean isOfOthers(@Nullable Throwable cause) {
    return cause instanceof CertPathBuilderException
        || (cause instanceof CertPathValidatorException invalid
            && Set.of(PKIXReason.NO_TRUST_ANCHOR, BasicReason.INVALID_SIGNATURE)
                .contains(invalid.getReason()));
  }

  /// The names and addresses that a certificate is good for.
  private static List<String> hosts(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream()
              .filter(name -> name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS))
              .map(name -> String.valueOf(name.get(1)))
              .collect(Collectors.toList());
    } catch (CertificateParsingException unreadable) {
      return List.of();
    }
  }

  private static String host(SSLEngine engine) {
    return String.valueOf(engine.getPeerHost());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, host(engine), () -> pkix.checkServerTrusted(chain, authType, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, "", () -> pkix.checkClientTrusted(chain, authType, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, "", () -> pkix.checkServerTrusted(chain, authType, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, "", () -> pkix.checkClientTrusted(chain, authType, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, "", () -> pkix.checkServerTrusted(chain, authType));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, "", () -> pkix.checkClientTrusted(chain, authType));
  }

  /// Servers tell clients these names, and a client whose certificate is of another authority then
  /// shows none. Without them it shows what it has, and is told what is wrong with it.
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
