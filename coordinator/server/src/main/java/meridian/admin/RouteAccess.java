package meridian.admin;

/// The right that a route requires. Administrators have all of them.
public enum RouteAccess {
  /// No credentials. If a health token is configured, the details require it.
  PUBLIC,
  /// No credentials, unless a health token is configured: then that token or a login.
  MONITOR,
  /// Like `MONITOR`, but the answer depends on the user. The client port requires a login.
  STATUS,
  /// Requires a login as any user.
  USER,
  /// Any user, including one whose request another node forwards over TLS.
  PEER,
  /// A user who may read all keys, including one whose request another node forwards over TLS.
  PEER_READER,
  /// A cluster administrator, including one whose request another node forwards over TLS.
  PEER_ADMIN,
  /// A gateway or a node, on the client port. Like the streams between servers, such a request is
  /// authenticated only by TLS.
  GATEWAY,
  /// Requires a login as the user named in the request's path.
  OWNER,
  /// Requires the right to administer every key prefix in the request. The request must not assign
  /// or revoke roles.
  PREFIX_ADMIN,
  /// A cluster administrator.
  ADMIN;

  /// Whether the route is available without a client certificate.
  public boolean isMonitoring() {
    return this == PUBLIC || this == MONITOR || this == STATUS;
  }

  public boolean isForwardable() {
    return this == PEER || this == PEER_READER || this == PEER_ADMIN;
  }

  public boolean isOnClientPort() {
    return this != PUBLIC && this != MONITOR;
  }
}
