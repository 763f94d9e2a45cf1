package meridian.federation.agreement;

import java.util.List;
import java.util.stream.Stream;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.View;
import meridian.model.NodeId;
import meridian.node.Now;

/// The consensus protocol that orders a shard's blocks, as run by one replica.
public interface Agreement {
  /// Applies the stored blocks that follow the application's state, and resumes voting. Call it
  /// before any other input.
  ///
  /// @param records the last `VotingState` and the `Accepted` records that are not superseded
  /// @return false if the application is full before all stored blocks are replayed. Call this
  ///   again once it has flushed, and give the replica no input until then
  boolean start(Stream<AgreementRecord> records, Now now);

  /// Handles a decoded message of an authenticated, but possibly Byzantine, server.
  void receive(NodeId from, AgreementMessage message, Now now);

  /// Runs the timers, and lets a leader propose. Call it after each batch of inputs, and at least
  /// every 50 ms.
  void tick(Now now);

  /// Fetches the blocks that peers have committed. A replica that must neither propose nor validate
  /// calls this in place of [#tick], and receives only statuses and such blocks.
  void catchUp(Now now);

  /// Requests a view change, which takes effect once f + 1 replicas request it.
  void requestViewChange(Now now);

  /// Reports the newest authentic configuration, whose replicas can also supply missed blocks.
  void learn(Configuration newest);

  View view();

  Committee committee();

  default NodeId leader() {
    return committee().leader(view());
  }

  /// The end of the applied chain.
  ChainHead applied();

  /// Returns the unapplied blocks up to the last one that this replica has prepared in its view;
  /// none if they do not extend the applied chain.
  List<Block> prepared();

  /// The height of the highest certificate, or the applied height if that is greater. A strict read
  /// collects this value from a quorum of replicas, and waits until the local replica has applied
  /// the chain up to all of those heights.
  long certifiedHeight();

  /// A height that at least one honest peer has reported as applied.
  long peerHeight();

  /// Whether the configuration has this replica's key, and the replica has not lost its log.
  boolean isVoting();

  /// Whether the replica has seen its own signature on a vote that its log lacks. It then needs a
  /// new key, since it could contradict the lost votes (rule D2).
  boolean hasLostLog();
}
