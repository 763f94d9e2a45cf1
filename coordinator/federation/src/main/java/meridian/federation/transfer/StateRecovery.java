package meridian.federation.transfer;

import meridian.model.NodeId;
import meridian.node.Now;

/// Fetches state from peers while the replica is stopped.
public sealed interface StateRecovery permits StateTransfer, RangeRepair {
  void receive(NodeId from, PieceReply reply);

  /// Drops a peer's replies for the current piece.
  void forget(NodeId peer);

  /// Takes the next step. Call it only while no flush is in progress.
  StateTransfer.Progress advance(Now now);
}
