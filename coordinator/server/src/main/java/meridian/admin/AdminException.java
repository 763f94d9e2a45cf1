package meridian.admin;

import java.net.http.HttpHeaders;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.ErrorReason;
import meridian.wire.ClientFrame;

/// A failed admin request. The reason travels in [#HEADER], and the message in the body.
public final class AdminException extends Exception {
  public static final String HEADER = ClientFrame.REASON_HEADER;

  /// The header that tells a missing health token from a missing login, and its value for the
  /// token.
  public static final String CHALLENGE_HEADER = "www-authenticate";

  public static final String TOKEN_CHALLENGE = "Bearer";

  private static final long serialVersionUID = 1;

  private final ErrorReason reason;
  private final boolean needsToken;

  public AdminException(ErrorReason reason, String message) {
    this(reason, message, false);
  }

  private AdminException(ErrorReason reason, String message, boolean needsToken) {
    super(message);
    this.reason = reason;
    this.needsToken = needsToken;
  }

  public AdminException(ErrorReason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
    this.needsToken = false;
  }

  /// Returns the failure of a request that lacks the health token.
  public static AdminException missingToken(String message) {
    return new AdminException(ErrorReason.UNAUTHENTICATED, message, true);
  }

  /// Returns the failure for a request that may have been executed. A change is reported as an
  /// unknown outcome, because resending it could undo another administrator's change (rule C12).
  public static AdminException unconfirmed(boolean isChange, String message) {
    return isChange
        ? new AdminException(
            ErrorReason.OUTCOME_UNKNOWN,
            message + ". The change may still take effect: check the result before you retry")
        : new AdminException(ErrorReason.UNAVAILABLE, message);
  }

  /// Decodes an error response. Proxies send no reason, so the status decides.
  public static AdminException ofResponse(
      int status, HttpHeaders headers, String body, boolean isChange) {
    String message = body.isBlank() ? "HTTP " + status : body.strip();
    Optional<String> header = headers.firstValue(HEADER);
    if (header.equals(Optional.of(ErrorReason.UNAUTHENTICATED.name()))
        && headers.allValues(CHALLENGE_HEADER).contains(TOKEN_CHALLENGE)) {
      return missingToken(message);
    }
    return Stream.of(ErrorReason.values())
        .filter(known -> header.equals(Optional.of(known.name())))
        .findFirst()
        .or(() -> reasonOf(status))
        .map(known -> new AdminException(known, message))
        .orElseGet(() -> unconfirmed(isChange, message));
  }

  private static Optional<ErrorReason> reasonOf(int status) {
    return switch (status) {
      case 401 -> Optional.of(ErrorReason.UNAUTHENTICATED);
      case 403 -> Optional.of(ErrorReason.PERMISSION_DENIED);
      case 404 -> Optional.of(ErrorReason.NOT_FOUND);
      default -> status / 100 == 4 ? Optional.of(ErrorReason.INVALID_ARGUMENT) : Optional.empty();
    };
  }

  public ErrorReason reason() {
    return reason;
  }

  /// Whether the request lacked the health token, rather than a user's login.
  public boolean needsToken() {
    return needsToken;
  }

  /// Returns the HTTP status.
  public int status() {
    return switch (reason) {
      case INVALID_ARGUMENT, LIMIT_EXCEEDED -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case CONFLICT -> 409;
      case SNAPSHOT_TOO_OLD -> 410;
      case RESOURCE_EXHAUSTED, UNAVAILABLE, OUTCOME_UNKNOWN -> 503;
    };
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
