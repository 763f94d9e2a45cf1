package meridian.federation.server.peerport;

import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import meridian.client.grpc.Dial;
import meridian.federation.entry.Rekey;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.tls.Certificates;
import meridian.tls.Membership;

/// Authenticates peers. A certificate must come from the authority of the peer's organization. The
/// connecting server must also sign a challenge with the key in its data directory. Once that key
/// is replaced, someone who has the server's old disk can therefore no longer connect.
///
/// @param federation the hash of the first configuration
/// @param certificates empty on loopback without TLS
/// @param rekey the signed key change that a server with a new disk presents in its handshake.
///   Peers accept the new key only after they have logged this change
public record PeerAuthenticator(
    Hash federation,
    NodeId self,
    Signer signer,
    Optional<Certificates> certificates,
    Optional<Rekey> rekey) {
  private static final byte[] DOMAIN =
      "meridian peer hello 1\n".getBytes(StandardCharsets.US_ASCII);
  private static final int SIGNATURE_BYTES = 64;

  /// The answer to a challenge.
  record Hello(Hash federation, NodeId from, Value signature, Optional<Rekey> rekey) {
    static Hello read(Decoder in) {
      return new Hello(
          Hash.read(in),
          new NodeId(in.i64()),
          Value.wrap(in.raw(SIGNATURE_BYTES)),
          in.optional(Rekey::readFields));
    }

    void write(Encoder out) {
      out.hash(federation)
          .i64(from.number())
          .raw(signature.unsafeBytes())
          .optional(rekey, Rekey::writeFields);
    }
  }

  Hello hello(NodeId to, byte[] challenge) {
    return new Hello(federation, self, signer.sign(statement(self, to, challenge)), rekey);
  }

  private byte[] statement(NodeId from, NodeId to, byte[] challenge) {
    return new Encoder()
        .raw(DOMAIN)
        .hash(federation)
        .i64(from.number())
        .i64(to.number())
        .bytes(challenge)
        .toBytes();
  }

  /// Returns the reason to reject a hello, or empty if it authenticates the peer.
  Optional<String> refusal(Peer peer, Hello hello, byte[] challenge) {
    if (!hello.federation().equals(federation)) {
      return Optional.of(
          "%s and %s were started with different cluster files: give both the same, or name the first one with --first-cluster"
              .formatted(self, peer.id()));
    }
    return peer.key().hasSigned(statement(peer.id(), self, challenge), hello.signature())
        ? Optional.empty()
        : Optional.of(
            "%s lacks the key that %s has for it, or has dialled the wrong address"
                .formatted(peer.id(), self));
  }

  /// Returns the reason to reject the connection's certificate, or empty if it is acceptable for
  /// the peer.
  Optional<String> refusal(Peer peer, NetSocket socket) {
    return certificates
        .flatMap(ours -> certificateError(peer, socket, ours))
        .map(error -> "the certificate of " + peer.id() + " " + error);
  }

  private static Optional<String> certificateError(Peer peer, NetSocket socket, Certificates ours) {
    try {
      X509Certificate[] chain = socket.peerCertificates().toArray(X509Certificate[]::new);
      ((X509TrustManager) trust(List.of(peer)).getTrustManagers()[0])
          .checkClientTrusted(chain, "UNKNOWN");
      return peer.federation()
          .map(other -> new Membership(other.cluster()))
          .orElseGet(ours::membership)
          .complaintAboutNode(chain[0], peer.region().name(), peer.id().number());
    } catch (CertificateException | SSLPeerUnverifiedException untrusted) {
      return Optional.of("has expired, or is not from the authority of its organization");
    } catch (RuntimeException failure) {
      // For example, the connection has closed meanwhile.
      return Optional.of("could not be checked: " + failure.getClass().getSimpleName());
    }
  }

  /// Sets this server's current certificate, and trusts the authorities of some peers.
  ClientSSLOptions secure(ClientSSLOptions options, Collection<Peer> peers) {
    options.setKeyCertOptions(
        KeyCertOptions.wrap(certificates.orElseThrow().current().own().orElseThrow().managers()));
    options.setTrustOptions(TrustOptions.wrap(trust(peers)));
    options.setEnabledSecureTransportProtocols(Set.of(Dial.TLS));
    return options;
  }

  /// Returns the TLS context for accepted connections, which trusts the authorities of `peers`.
  /// Empty without TLS.
  Optional<SSLContext> serverContext(Collection<Peer> peers) {
    if (certificates.isEmpty()) {
      return Optional.empty();
    }
    try {
      SSLContext context = SSLContext.getInstance(Dial.TLS);
      context.init(
          certificates.get().current().own().orElseThrow().managers().getKeyManagers(),
          trust(peers).getTrustManagers(),
          null);
      // Minimize the cache: each session retains a certificate chain whose size the peer controls.
      context.getServerSessionContext().setSessionCacheSize(1);
      return Optional.of(context);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every JDK supports " + Dial.TLS, impossible);
    }
  }

  private static TrustManagerFactory trust(Collection<Peer> peers) {
    try {
      KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
      anchors.load(null, null);
      for (X509Certificate authority :
          peers.stream().flatMap(peer -> peer.authorities().stream()).distinct().toList()) {
        anchors.setCertificateEntry(String.valueOf(anchors.size()), authority);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(anchors);
      return factory;
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException("every JDK supports PKIX", impossible);
    }
  }
}
