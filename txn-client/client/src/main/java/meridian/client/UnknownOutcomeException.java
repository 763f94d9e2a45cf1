package meridian.client;

import java.util.Optional;
import meridian.model.ErrorReason;
import meridian.model.Outcome;
import meridian.txn.UnconfirmedChange;

/// The transaction happened, or it did not: no answer came in time, and its effects may yet appear.
/// Running the same code again may do it twice. Ask `Database.outcome` with the token first.
public final class UnknownOutcomeException extends MeridianException {
  private static final long serialVersionUID = 1;

  private final String outcomeToken;

  UnknownOutcomeException(Outcome.Token token) {
    super(
        "no answer said in time whether transaction "
            + token.txn()
            + " committed; ask Database.outcome with the token "
            + Tokens.format(token),
        ErrorReason.OUTCOME_UNKNOWN,
        Optional.empty());
    this.outcomeToken = Tokens.format(token);
  }

  UnknownOutcomeException(UnconfirmedChange change) {
    super(String.valueOf(change.getMessage()), ErrorReason.OUTCOME_UNKNOWN, Optional.empty());
    this.outcomeToken = "";
  }

  /// What to ask `Database.outcome` with, in this process or another; one word. Empty for a change
  /// of rights, procedures or metadata: read those to find out.
  public String outcomeToken() {
    return outcomeToken;
  }
}
