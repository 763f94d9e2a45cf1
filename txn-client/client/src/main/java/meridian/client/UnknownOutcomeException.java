package meridian.client;

import java.util.Optional;
import meridian.model.ErrorReason;
import meridian.model.Outcome;
import meridian.txn.UnconfirmedChange;

/// Thrown when no response arrived in time, so the transaction may or may not have committed. Its
/// effects may still appear, and running the same code again may apply them twice. Before retrying,
/// pass the token to [Database#outcome(String)].
public final class UnknownOutcomeException extends MeridianException {
  private static final long serialVersionUID = 1;

  private final String outcomeToken;

  UnknownOutcomeException(Outcome.Token token) {
    super(
        "timed out before learning whether transaction "
            + token.txn()
            + " committed; call Database.outcome with the token "
            + Tokens.format(token),
        ErrorReason.OUTCOME_UNKNOWN,
        Optional.empty());
    this.outcomeToken = Tokens.format(token);
  }

  UnknownOutcomeException(UnconfirmedChange change) {
    super(String.valueOf(change.getMessage()), ErrorReason.OUTCOME_UNKNOWN, Optional.empty());
    this.outcomeToken = "";
  }

  /// Returns the token to pass to [Database#outcome(String)] in this or another process. The token
  /// contains no whitespace. It is empty for changes to permissions, procedures or metadata; read
  /// those back to determine the outcome.
  public String outcomeToken() {
    return outcomeToken;
  }
}
