package meridian.client;

import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;

/// Thrown when a transaction did not commit and never will, but the same code may succeed in a new
/// transaction. The client has already retried as far as the timeout and attempt limit allow.
public final class RetriableException extends MeridianException {
  private static final long serialVersionUID = 1;

  RetriableException(String message, AbortReason reason) {
    this(message, reason, reason.kind().defaultReason());
  }

  RetriableException(String message, AbortReason reason, ErrorReason errorReason) {
    super(message, errorReason, Optional.of(reason));
  }
}
