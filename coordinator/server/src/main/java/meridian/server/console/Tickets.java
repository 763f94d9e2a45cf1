package meridian.server.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import meridian.admin.AdminException;
import meridian.model.ErrorReason;

/// Lets a login survive a reload of the page, although the browser stores no password.
///
/// A ticket stands for the credentials in this process's memory, and only in the console. They are
/// still checked for each request, so a ticket ends with its password, token or user.
final class Tickets {
  private static final String AUTHORIZATION = "authorization";
  private static final String SCHEME = "Ticket ";

  /// The nodes of `dev` share it, so that a ticket outlives a killed node.
  private static final Cache<String, String> CREDENTIALS =
      Caffeine.newBuilder().maximumSize(1_000).expireAfterWrite(Duration.ofHours(12)).build();

  private Tickets() {}

  /// Returns an `Authorization` header that stands for that of an authenticated request.
  static String issue(HttpServerRequest request) {
    String ticket = SCHEME + UUID.randomUUID();
    header(request).ifPresent(credentials -> CREDENTIALS.put(ticket, credentials));
    return ticket;
  }

  /// Replaces the ticket of a request by its credentials.
  static void redeem(HttpServerRequest request) throws AdminException {
    Optional<String> ticket = header(request).filter(value -> value.startsWith(SCHEME));
    if (ticket.isPresent()) {
      String credentials = CREDENTIALS.getIfPresent(ticket.get());
      if (credentials == null) {
        throw new AdminException(
            ErrorReason.UNAUTHENTICATED, "the session has ended: log in again");
      }
      request.headers().set(AUTHORIZATION, credentials);
    }
  }

  static void revoke(String ticket) {
    CREDENTIALS.invalidate(ticket);
  }

  private static Optional<String> header(HttpServerRequest request) {
    return Optional.ofNullable(request.getHeader(AUTHORIZATION));
  }
}
