package meridian.federation.agreement;

import java.util.List;
import java.util.Optional;
import meridian.chain.Hash;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Contents;
import meridian.federation.block.Header;
import meridian.federation.membership.View;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Now;

/// The replicated state machine. It has an applied state, and on top of that a chain of
/// *speculative* blocks, which a view change may discard. Its *tip* is the last speculative block,
/// or else the last applied one.
///
/// The agreement protocol checks a header's links, and that its time neither falls nor runs ahead
/// of the local clock. These methods may call only the queries of [Agreement].
public interface Application {
  /// Builds the child of the tip from waiting requests, and makes it the tip.
  ///
  /// @param evenIfEmpty whether a block is due; otherwise the result is empty if nothing waits
  Optional<Contents> propose(Header parent, Timestamp time, boolean evenIfEmpty);

  /// Builds a new-view block, and makes it the tip. Every replica calls this to check the leader's
  /// block, so the result must depend only on the arguments and the chain (rule V2).
  ///
  /// @param certifiedIn the view of the certificate for `parent`
  /// @param attachments the untrusted results of [#viewChangeAttachment] at a quorum of replicas
  Contents openView(Header parent, Timestamp time, View certifiedIn, List<Value> attachments);

  /// Validates an untrusted child of the tip, and makes it the tip. After `false` the speculative
  /// state may be anything, since [#rewind] follows.
  boolean validate(Block block);

  /// Makes a child of the tip the new tip. This replica or a quorum has already validated it.
  void extend(Block block);

  /// The memory that the speculative blocks take beyond their own size.
  default long computedBytes() {
    return 0;
  }

  /// Whether applied blocks fill the memory until they are stored.
  default boolean isFull() {
    return false;
  }

  /// Discards all speculative blocks. Their requests wait again.
  void rewind();

  /// Applies the oldest speculative block.
  ///
  /// @param head ends with that block; a restart needs the head that matches the stored state
  void apply(CommittedBlock committed, ChainHead head);

  /// Identifies what an honest leader would now put into a block: the oldest request of each
  /// member, and the oldest decision and fence. An item stays listed until it is applied (rule V3).
  List<Hash> awaited(Now now);

  /// Passes an awaited item on, since the leader may not have it.
  void forward(Hash awaited);

  /// Reports a new view, whose leader may lack the waiting requests.
  void viewEntered(View view);

  /// What the next leader must know, in at most `ViewChange.ATTACHMENT_BYTES_MAX` bytes.
  Value viewChangeAttachment();
}
