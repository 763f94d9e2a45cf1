package meridian.txn;

import meridian.model.AbortReason;

/// Tells a federation member's spent quota from overload. It lasts for the rest of the day, so
/// retries would only delay the error (rule J10). The text identifies it, because servers and
/// clients of release 0.5.0 reject unknown codes.
public final class QuotaErrors {
  /// Ends every such message. Do not reword it.
  public static final String REMEDY = "wait until 00:00 UTC, or approve a higher `quota`";

  private QuotaErrors() {}

  public static boolean matches(AbortReason reason) {
    return reason.kind() == AbortReason.Kind.OVERLOADED && reason.detail().endsWith(REMEDY);
  }

  static boolean matches(ClientMessage.Refused refused) {
    return refused.code() == ClientMessage.Code.RESOURCE_EXHAUSTED
        && refused.message().endsWith(REMEDY);
  }
}
