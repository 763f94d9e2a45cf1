package meridian.txn;

import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Outcome;
import meridian.model.RefusalDetail;
import meridian.model.Timestamp;

/// The outcome of a transaction or of one attempt.
public sealed interface TxnEnd {
  /// The transaction committed.
  ///
  /// @param ts the commit timestamp; empty if no commit was needed, as for a single strict read or
  ///   an empty transaction
  record Committed(Optional<Timestamp> ts) implements TxnEnd {}

  /// The transaction aborted, and will never take effect.
  ///
  /// @param errorReason the reason of the resulting exception
  record Aborted(AbortReason reason, ErrorReason errorReason, RefusalDetail detail)
      implements TxnEnd {
    public Aborted(AbortReason reason, ErrorReason errorReason) {
      this(reason, errorReason, RefusalDetail.Plain.NONE);
    }

    public Aborted(AbortReason reason) {
      this(reason, reason.kind().defaultReason());
    }
  }

  /// The transaction may or may not have committed. The token lets any client query the outcome.
  record Unknown(Outcome.Token token) implements TxnEnd {}

  /// The body threw an error, and nothing was written. Its reads were valid, so the error does not
  /// stem from an inconsistent state (rule S3).
  record Failed(Throwable error) implements TxnEnd {}
}
