package meridian.txn;

import java.util.Optional;
import meridian.model.NodeId;
import meridian.program.ProgramEnd;

/// The final result of a submitted program.
///
/// @param transaction the result of its transaction; if that committed, the program ran
/// @param end the program's result, if it ran
/// @param batch the number of programs, including this one, that ran as one transaction; 0 if this
///   is unknown or the client ran the program
/// @param sequencer the node that ordered it, if known
/// @param isIntermediate whether later programs of the same batch, which share this program's
///   commit timestamp, may also have written
public record ProgramResult(
    TxnResult transaction,
    Optional<ProgramEnd> end,
    int batch,
    Optional<NodeId> sequencer,
    boolean isIntermediate) {
  /// Creates a result whose position in its batch is unknown.
  public ProgramResult(
      TxnResult transaction, Optional<ProgramEnd> end, int batch, Optional<NodeId> sequencer) {
    this(transaction, end, batch, sequencer, batch > 1);
  }

  /// Creates a result whose sequencer is unknown.
  public ProgramResult(TxnResult transaction, Optional<ProgramEnd> end, int batch) {
    this(transaction, end, batch, Optional.empty());
  }
}
