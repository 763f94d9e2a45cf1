package meridian.federation.replica;

import java.util.List;
import java.util.Optional;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.archive.ArchiveMessage;
import meridian.federation.block.CommitProof;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.fast.FastMessage;
import meridian.federation.transfer.PieceReply;
import meridian.federation.transfer.Query;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.Value;

/// The messages between the replicas of a federation.
public sealed interface ReplicaMessage extends Message {
  /// The maximum length of a list in a message.
  int ITEMS_MAX = 256;

  /// The shard of the receiving replica.
  ShardId shard();

  /// Only votes and reports that data is stored are held until the sender's writes are durable.
  /// Messages about applied blocks need not wait, since a quorum already has those blocks on disk.
  @Override
  default boolean waitsForDisk() {
    return (this instanceof Consensus consensus && consensus.message.waitsForDisk())
        || (this instanceof Fast fast && fast.message.waitsForDisk())
        || this instanceof Archival(_, ArchiveMessage.Stored _);
  }

  record Consensus(ShardId shard, AgreementMessage message) implements ReplicaMessage {}

  record Archival(ShardId shard, ArchiveMessage message) implements ReplicaMessage {}

  record Fast(ShardId shard, FastMessage message) implements ReplicaMessage {}

  /// Encoded submissions. The receiver decodes them one at a time, and only while its queue has
  /// capacity.
  ///
  /// @param forwarded whether the sender forwards them as overdue, in case the leader has missed
  ///   them (rule V3)
  record Submit(ShardId shard, boolean forwarded, List<Value> submissions)
      implements ReplicaMessage {}

  /// Carries certified votes (receipts) to the same member's replica of another shard, which needs
  /// them to decide transactions (rule Z3).
  ///
  /// @param leader the number of the member that leads `source`
  /// @param wanted the transactions whose receipts the sender lacks
  /// @param head a certified header that shows up to which time `source` has decided all its
  ///   transactions
  record Relay(
      ShardId shard,
      ShardId source,
      int leader,
      List<ProvenReceipt> receipts,
      List<TxnId> wanted,
      Optional<CommitProof> head)
      implements ReplicaMessage {}

  /// Requests a piece of state, or only its hash, which confirms the piece that another peer sends
  /// (rule D3).
  record FetchState(ShardId shard, Query query, boolean wantsBody) implements ReplicaMessage {}

  record StateReply(ShardId shard, PieceReply reply) implements ReplicaMessage {}
}
