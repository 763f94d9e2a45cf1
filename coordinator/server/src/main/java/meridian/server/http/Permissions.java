package meridian.server.http;

import java.util.List;
import java.util.function.Supplier;
import meridian.admin.Request;
import meridian.admin.RouteAccess;
import meridian.admin.UserRequest;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.rights.User;

/// Checks the right that a route requires of an authenticated user.
final class Permissions {
  private Permissions() {}

  /// @param request decoded only if the decision depends on it
  static boolean allows(RouteAccess access, User user, Supplier<? extends Request> request) {
    return user.isAdmin()
        || switch (access) {
          case PUBLIC, MONITOR, STATUS, USER, PEER, GATEWAY -> true;
          case PEER_READER -> user.may(Right.READ, KeyRange.ALL);
          case OWNER -> request.get() instanceof UserRequest own && own.name().equals(user.name());
          case PREFIX_ADMIN -> administers(user, request.get());
          case PEER_ADMIN, ADMIN -> false;
        };
  }

  private static boolean administers(User user, Request request) {
    List<Key> prefixes =
        switch (request) {
          case UserRequest.Allow allow when allow.roles().isEmpty() ->
              GrantPrefixes.granted(allow).stream().map(Grant::prefix).toList();
          case UserRequest.Forbid forbid when forbid.roles().isEmpty() ->
              GrantPrefixes.revoked(forbid);
          default -> List.of();
        };
    return !prefixes.isEmpty()
        && prefixes.stream().allMatch(prefix -> user.may(Right.ADMIN, KeyRange.prefix(prefix)));
  }
}
