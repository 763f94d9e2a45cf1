package meridian.admin;

/// The parameters of a [Route], as a record.
public sealed interface Request
    permits Request.None,
        ClusterRequest,
        UserRequest,
        AutomationSettings,
        HistoryRequest,
        DebugRequest,
        VerifyRequest,
        LedgerRequest,
        FederationRequest,
        ShareQuery,
        SqlRequest,
        ConsoleRequest {
  /// The request of a route without parameters.
  record None() implements Request {}

  /// Whether this request changes nothing, although its route can.
  default boolean isReadOnly() {
    return false;
  }

  static IllegalArgumentException missing(String parameter) {
    return new IllegalArgumentException("'" + parameter + "' is missing");
  }
}
