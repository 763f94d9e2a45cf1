package meridian.commit;

import meridian.model.Message;
import meridian.model.TxnId;
import meridian.txn.ClientMessage;

/// The messages by which coordinators forward programs on contended keys to a single coordinator,
/// so that their batches do not conflict (rule Q13). They are sent only with the feature
/// `handing-on`.
public sealed interface SequencerMessage extends Message {
  /// Returns false, because coordinators keep nothing on disk.
  @Override
  default boolean waitsForDisk() {
    return false;
  }

  /// Asks a server to run a program. The sender has checked its client's rights.
  ///
  /// @param author the user that the ledger records; empty if none
  record HandOn(ClientMessage.Execute request, String author) implements SequencerMessage {}

  /// The outcome of a forwarded program.
  ///
  /// @param isShared whether its batch also had programs from other coordinators, so that
  ///   forwarding was useful
  record Ran(ClientMessage.Ended ended, boolean isShared) implements SequencerMessage {}

  /// The server refuses the program, and has sent nothing to any shard for this request.
  record Declined(TxnId txn) implements SequencerMessage {}
}
