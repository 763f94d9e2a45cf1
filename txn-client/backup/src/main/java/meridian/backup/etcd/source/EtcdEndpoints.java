package meridian.backup.etcd.source;

import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import meridian.net.HostPort;
import meridian.tls.Own;
import meridian.tls.Pem;

/// The addresses of an etcd cluster's members, and the settings for connecting to them.
public record EtcdEndpoints(List<HostPort> members, HttpClientOptions http) {
  private static final int WINDOW_BYTES = 4 * 1024 * 1024;
  private static final int CONNECT_MILLIS = 5_000;

  /// Parses URLs that are separated by commas. An address without a scheme uses TLS, unless it is
  /// on loopback and no certificate is given.
  ///
  /// @param authorities the certificates to trust instead of the JDK's
  /// @throws IllegalArgumentException if an address or a file is invalid
  public static EtcdEndpoints parse(String urls, Optional<Path> authorities, Optional<Own> own) {
    boolean hasCertificates = authorities.isPresent() || own.isPresent();
    boolean needsTls = hasCertificates;
    boolean forbidsTls = false;
    List<HostPort> members = new ArrayList<>();
    for (String url : urls.strip().split("\\s*,\\s*", -1)) {
      HostPort member = HostPort.parse(url.replaceAll("^https?://|/$", ""));
      members.add(member);
      if (url.startsWith("http://")) {
        forbidsTls = true;
      } else if (url.startsWith("https://") || !member.isLoopback()) {
        needsTls = true;
      }
    }
    if (needsTls && forbidsTls) {
      throw new IllegalArgumentException(
          hasCertificates
              ? "certificates need https:// addresses"
              : "use either http:// or https:// for all addresses");
    }
    var http =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            .setConnectTimeout(CONNECT_MILLIS)
            .setInitialSettings(new Http2Settings().setInitialWindowSize(WINDOW_BYTES))
            // A paused watch must leave room for the other calls on its connection.
            .setHttp2ConnectionWindowSize(4 * WINDOW_BYTES)
            .setSsl(needsTls)
            .setUseAlpn(needsTls);
    authorities.ifPresent(file -> http.setTrustOptions(trusting(file)));
    own.ifPresent(
        certificate -> http.setKeyCertOptions(KeyCertOptions.wrap(certificate.managers())));
    return new EtcdEndpoints(List.copyOf(members), http);
  }

  private static TrustOptions trusting(Path file) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (var certificate : Pem.certificates(file)) {
        store.setCertificateEntry("ca" + store.size(), certificate);
      }
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return TrustOptions.wrap(factory);
    } catch (GeneralSecurityException | IOException unusable) {
      throw new IllegalArgumentException(
          file + " cannot be used for TLS: " + unusable.getMessage(), unusable);
    }
  }
}
