package meridian.txn;

import java.util.Optional;
import meridian.model.NodeId;
import meridian.program.ProgramEnd;

/// What is known of a program at its end.
///
/// @param transaction that it was: if that committed, the program was run
/// @param end what it came to, if it was run
/// @param batch how many programs were run as one transaction with it, itself included; 0 where
///   that is not known, or it was run here
/// @param sequencer the node that put it in order, if that is known
/// @param isIntermediate whether later programs may have written at the same timestamp
public record ProgramResult(
    TxnResult transaction,
    Optional<ProgramEnd> end,
    int batch,
    Optional<NodeId> sequencer,
    boolean isIntermediate) {
  /// At an unknown position in its batch.
  public ProgramResult(
      TxnResult transaction, Optional<ProgramEnd> end, int batch, Optional<NodeId> sequencer) {
    this(transaction, end, batch, sequencer, batch > 1);
  }

  /// By a sequencer that is not known.
  public ProgramResult(TxnResult transaction, Optional<ProgramEnd> end, int batch) {
    this(transaction, end, batch, Optional.empty());
  }
}
