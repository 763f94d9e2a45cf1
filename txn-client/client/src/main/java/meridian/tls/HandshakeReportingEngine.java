package meridian.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/// The JDK's TLS engine, extended to report the result of each handshake. Vert.x does not report
/// which peer it rejected.
final class HandshakeReportingEngine extends JdkSSLEngineOptions {
  private final OpenConnections connections;
  private final BiConsumer<String, Throwable> whenRefused;

  /// @param whenRefused called with the peer's host and the reason when a handshake fails
  HandshakeReportingEngine(OpenConnections connections, BiConsumer<String, Throwable> whenRefused) {
    this.connections = connections;
    this.whenRefused = whenRefused;
  }

  @Override
  public JdkSSLEngineOptions copy() {
    return this;
  }

  @Override
  public SslContextFactory sslContextFactory() {
    return new DefaultSslContextFactory(SslProvider.JDK, false) {
      @Override
      public SslContext create() throws SSLException {
        return new ReportingSslContext(super.create());
      }
    };
  }

  private void opened(Channel channel, SSLEngine engine) {
    try {
      List<X509Certificate> chain =
          Stream.of(engine.getSession().getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toList();
      connections.add(channel, new OpenConnections.Peer(chain, engine.getUseClientMode()));
    } catch (SSLPeerUnverifiedException anonymous) {
      // The peer presented no certificate, which the health endpoint allows. Such a connection has
      // nothing that could expire or be revoked, so it is not tracked.
    }
  }

  private final class ReportingSslContext extends DelegatingSslContext {
    ReportingSslContext(SslContext context) {
      super(context);
    }

    @Override
    protected void initEngine(SSLEngine engine) {}

    @Override
    protected void initHandler(SslHandler handler) {
      SSLEngine engine = handler.engine();
      String peer = String.valueOf(engine.getPeerHost());
      handler
          .handshakeFuture()
          .addListener(
              done -> {
                if (done.isSuccess()) {
                  opened((Channel) done.getNow(), engine);
                } else {
                  whenRefused.accept(peer, done.cause());
                }
              });
    }
  }
}
