package meridian.federation.transfer;

import meridian.model.NodeId;
import meridian.node.Now;

/// Fetches state from peers while the replica is stopped.
public abstract sealed class StateRecovery permits StateTransfer, RangeRepair {
  final PieceFetcher fetcher;

  StateRecovery(PieceFetcher fetcher) {
    this.fetcher = fetcher;
  }

  public final void receive(NodeId from, PieceReply reply) {
    fetcher.receive(from, reply);
  }

  /// Drops a peer's replies for the current piece.
  public final void forget(NodeId peer) {
    fetcher.forget(peer);
  }

  /// Takes the next step. Call it only while no flush is in progress.
  public abstract StateTransfer.Progress advance(Now now);
}
