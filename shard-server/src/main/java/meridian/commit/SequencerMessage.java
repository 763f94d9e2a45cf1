package meridian.commit;

import meridian.model.Message;
import meridian.model.TxnId;
import meridian.txn.ClientMessage;

/// What coordinators tell each other, so that one of them puts the programs for busy keys in order
/// (rule Q13). Only sent where the feature `handing-on` is in use.
public sealed interface SequencerMessage extends Message {
  /// Coordinators keep nothing on disk.
  @Override
  default boolean waitsForDisk() {
    return false;
  }

  /// Asks a server to run a program. The sender has checked its client's rights.
  record HandOn(ClientMessage.Execute request) implements SequencerMessage {}

  /// How a program ended that was handed on.
  ///
  /// @param isShared whether its batch had programs from elsewhere, so that handing on was of use
  record Ran(ClientMessage.Ended ended, boolean isShared) implements SequencerMessage {}

  /// The server does not take the program, and has sent nothing for this request.
  record Declined(TxnId txn) implements SequencerMessage {}
}
