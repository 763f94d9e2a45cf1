package meridian.federation.agreement;

import java.util.List;
import java.util.Optional;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.membership.View;
import meridian.ledger.format.Hash;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Now;

/// The replicated state machine. It has an applied state, and on top of that a chain of
/// *speculative* blocks, which a view change may discard. Its *tip* is the last speculative block,
/// or else the last applied one.
///
/// The agreement protocol checks a header's links, and that its time neither falls nor runs ahead
/// of the local clock. These methods may call only the queries of [Agreement].
public interface ReplicatedStateMachine {
  /// Builds the child of the tip from pending requests, and makes it the tip.
  ///
  /// @param evenIfEmpty whether to build a block even if no request is pending
  Optional<BlockContents> propose(Header parent, Timestamp time, boolean evenIfEmpty);

  /// Builds a new-view block, and makes it the tip. Every replica calls this to check the leader's
  /// block, so the result must depend only on the arguments and the chain (rule V2).
  ///
  /// @param certifiedIn the view of the certificate for `parent`
  /// @param attachments the untrusted results of [#viewChangeAttachment] at a quorum of replicas
  BlockContents openView(Header parent, Timestamp time, View certifiedIn, List<Value> attachments);

  /// Validates an untrusted child of the tip, and makes it the tip. After `false` the speculative
  /// state may be anything, since [#rewind] follows.
  boolean validate(Block block);

  /// Makes a child of the tip the new tip. This replica or a quorum has already validated it.
  void extend(Block block);

  /// The memory that the speculative blocks take beyond their own size.
  default long computedBytes() {
    return 0;
  }

  /// Whether unflushed state has reached its memory limit, so that further blocks must wait.
  default boolean isFull() {
    return false;
  }

  /// Discards all speculative blocks. Their requests become pending again.
  void rewind();

  /// Applies the oldest speculative block.
  ///
  /// @param head the chain head after that block; a restart needs the head that matches the stored
  ///   state
  void apply(CommittedBlock committed, ChainHead head);

  /// Returns the ids of the items that an honest leader would propose now: each member's oldest
  /// request, and the oldest cross-shard decision and forced NO vote. An item stays listed until it
  /// is applied, so that a leader that censors it times out (rule V3).
  List<Hash> awaited(Now now);

  /// Forwards an awaited item, since the leader may not have received it.
  void forward(Hash awaited);

  /// Whether the leader's term should end early, although no timeout has expired (rule V11).
  default boolean isLeaderSlow() {
    return false;
  }

  /// Reports a new view, whose leader may lack the waiting requests.
  void viewEntered(View view);

  /// Returns the data that a view change carries to the next leader, in at most
  /// `ViewChange.ATTACHMENT_BYTES_MAX` bytes.
  Value viewChangeAttachment();
}
