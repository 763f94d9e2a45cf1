package meridian.gateway.pg;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.access.LoginFailure;
import meridian.gateway.activity.SessionActivity;
import meridian.sql.protocol.BackendMessage;
import meridian.sql.protocol.FatalError;
import meridian.sql.protocol.FrontendMessage;
import meridian.sql.protocol.StartupPacket;

/// Negotiates TLS and the protocol version, and authenticates the client.
final class Handshake {
  private static final String PROTOCOL_OPTION = "_pq_.";

  private final MessageChannel channel;
  private final PgServer.Shared server;
  private Optional<CallerCredentials> tlsClaim = Optional.empty();

  Handshake(MessageChannel channel, PgServer.Shared server) {
    this.channel = channel;
    this.server = server;
  }

  /// @return the startup parameters; empty if the client only came to cancel a statement
  Optional<Map<String, String>> negotiate() throws IOException {
    if (channel.opensWithTls()) {
      // Such a client cannot read an error in plain text.
      var context =
          server.options().tls().orElseThrow(() -> new IOException("TLS is not configured"));
      tlsClaim = Optional.of(channel.acceptDirectTls(context.get()));
    }
    while (true) {
      switch (channel.opening()) {
        case StartupPacket.GssRequest() -> channel.declineEncryption();
        case StartupPacket.SslRequest() -> {
          if (needsTls()) {
            tlsClaim = Optional.of(channel.startTls(server.options().tls().orElseThrow().get()));
          } else {
            channel.declineEncryption();
          }
        }
        case StartupPacket.CancelRequest(long key) -> {
          server
              .connection(key)
              .ifPresentOrElse(
                  SessionActivity.Control::cancel, () -> server.otherGateways().forward(key));
          return Optional.empty();
        }
        case StartupPacket.Startup startup -> {
          return Optional.of(accept(startup));
        }
      }
    }
  }

  private boolean needsTls() {
    return server.options().tls().isPresent() && tlsClaim.isEmpty();
  }

  private Map<String, String> accept(StartupPacket.Startup startup) {
    if (needsTls()) {
      throw new FatalError("this gateway requires TLS: connect with sslmode=verify-full", "28000");
    }
    var parameters = new LinkedHashMap<>(startup.parameters());
    if (!parameters.getOrDefault("replication", "off").matches("(?i)off|false|f|no|n|0")) {
      throw new FatalError("replication connections are not supported", "0A000");
    }
    parameters.remove("replication");
    List<String> unknown =
        parameters.keySet().stream().filter(name -> name.startsWith(PROTOCOL_OPTION)).toList();
    if (startup.minorVersion() > 0 || !unknown.isEmpty()) {
      channel.send(new BackendMessage.NegotiateVersion(unknown));
    }
    unknown.forEach(parameters::remove);
    return parameters;
  }

  CallerConnectionPool.Lease login(String user) {
    if (user.isEmpty()) {
      throw new FatalError("no user name in the startup message", "28000");
    }
    Optional<String> cutOff = server.options().link().whyCutOff();
    if (cutOff.isPresent()) {
      throw new FatalError(cutOff.get() + "; connect to another gateway", "57P03");
    }
    CallerCredentials claim = tlsClaim.orElse(CallerCredentials.ANONYMOUS);
    try {
      Optional<CallerConnectionPool.Lease> trusted =
          server.callers().loginWithoutPassword(user, claim, channel.address());
      return trusted.isPresent()
          ? trusted.get()
          : server.callers().login(claim.withPassword(user, password()), channel.address());
    } catch (LoginFailure failure) {
      throw switch (failure.reason()) {
        case UNAUTHENTICATED ->
            new FatalError(
                "password authentication failed for user \"%s\": %s"
                    .formatted(user, failure.getMessage()),
                "28P01");
        case RESOURCE_EXHAUSTED -> new FatalError(String.valueOf(failure.getMessage()), "53300");
        default -> new FatalError("cannot reach the cluster: " + failure.getMessage(), "57P03");
      };
    }
  }

  /// Requests the client's cleartext password. SCRAM is not possible, because the servers store
  /// Argon2id hashes.
  private String password() {
    channel.send(new BackendMessage.PasswordRequest());
    channel.flush();
    if (channel.receiveBeforeLogin() instanceof FrontendMessage.Password(String secret)) {
      return secret;
    }
    throw new FatalError("expected a password message", "08P01");
  }
}
