package meridian.federation.agreement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.block.Phase;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.block.SignedVote;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.View;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.Value;

/// The messages between the replicas of one shard. Their envelope names the shard and the sender.
public sealed interface AgreementMessage {
  /// The leader's proposal of a block.
  ///
  /// @param signature the signature of the leader's prepare vote
  /// @param viewChanges a quorum's view changes in the first proposal after a view change;
  ///   otherwise empty
  record PrePrepare(
      View view, Block block, ReplicaSignature signature, List<ViewChange> viewChanges)
      implements AgreementMessage {
    public SignedVote vote() {
      return new SignedVote(BlockVote.of(Phase.PREPARE, view, block.header()), signature);
    }
  }

  /// A prepare vote: the sender has validated a block.
  ///
  /// @param leaderSignature the leader's signature of the same vote, which exposes a leader that
  ///   equivocates
  record Prepare(SignedVote vote, ReplicaSignature leaderSignature) implements AgreementMessage {}

  /// A commit vote: the sender has a prepare certificate for a block.
  record Commit(SignedVote vote) implements AgreementMessage {}

  /// A periodic report of the sender's view and progress.
  ///
  /// @param requested the sender's view, or the later one that it requests (rule V1)
  /// @param height the height of the sender's last applied block
  record Status(View requested, long height) implements AgreementMessage {}

  /// Announces that the sender has left all views before `view`.
  ///
  /// @param highest the sender's highest certificate of this configuration
  /// @param attachment the result of [ReplicatedStateMachine#viewChangeAttachment]
  record ViewChange(
      View view, Optional<QuorumCertificate> highest, Value attachment, ReplicaSignature signature)
      implements AgreementMessage {
    public static final int ATTACHMENT_BYTES_MAX = 384 * 1024;
    private static final int SERVER_ATTACHMENT_BYTES_MAX = 32 * ATTACHMENT_BYTES_MAX;
    private static final String PURPOSE = "view-change";

    /// Returns the size limit of an attachment. A view change must proceed without waiting for
    /// memory, so shards cannot draw on a common budget. Instead, each shard gets a fixed share of
    /// the server's limit (rule J7).
    public static int attachmentBytesMax(Committee committee) {
      return Math.min(
          ATTACHMENT_BYTES_MAX,
          SERVER_ATTACHMENT_BYTES_MAX / committee.configuration().shardsPerServer());
    }

    public static ViewChange sign(
        Committee committee,
        NodeId replica,
        Signer signer,
        View view,
        Optional<QuorumCertificate> highest,
        Value attachment) {
      return new ViewChange(
          view,
          highest,
          attachment,
          committee.sign(replica, signer, PURPOSE, statement(view, highest, attachment)));
    }

    boolean isSigned(Committee committee) {
      return committee.verifies(PURPOSE, statement(view, highest, attachment), signature);
    }

    private static byte[] statement(
        View view, Optional<QuorumCertificate> highest, Value attachment) {
      var out = new Encoder();
      view.write(out);
      return out.optional(highest, QuorumCertificate::write).value(attachment).toBytes();
    }

    private static ViewChange readFields(Decoder in) {
      return new ViewChange(
          View.read(in),
          in.optional(QuorumCertificate::read),
          Value.wrap(in.bytes(ATTACHMENT_BYTES_MAX)),
          ReplicaSignature.read(in));
    }

    private void writeFields(Encoder out) {
      signature.write(out.raw(statement(view, highest, attachment)));
    }
  }

  /// Requests the committed blocks starting at `height`, so that a lagging replica can catch up
  /// (rule A5).
  record FetchChain(long height) implements AgreementMessage {}

  /// Consecutive committed blocks.
  record ChainReply(List<CommittedBlock> blocks) implements AgreementMessage {
    public static final int BLOCKS_MAX = 64;

    /// Decodes a reply. Only its last block may carry a configuration, since one takes up to ten
    /// times its encoded size in memory.
    private static ChainReply readFields(Decoder in) {
      List<CommittedBlock> blocks = new ArrayList<>();
      for (int left = in.count(BLOCKS_MAX); left > 0; left--) {
        blocks.add(CommittedBlock.read(in));
        CodecSupport.require(
            left == 1 || !blocks.getLast().block().header().endsConfiguration(),
            "a reply continues after the end of a configuration");
      }
      return new ChainReply(blocks);
    }
  }

  /// Asks for an uncommitted block that a new view builds on.
  record FetchBlock(Hash hash) implements AgreementMessage {}

  /// Answers `FetchBlock`.
  record BlockReply(Block block) implements AgreementMessage {}

  /// Passes on evidence, so that all replicas can depose a leader that equivocates.
  record Accusation(Evidence evidence) implements AgreementMessage {}

  /// Whether the sender's earlier records must be durable before this message leaves.
  default boolean waitsForDisk() {
    return switch (this) {
      case PrePrepare _, Prepare _, Commit _, ViewChange _ -> true;
      case Status _, FetchChain _, ChainReply _, FetchBlock _, BlockReply _, Accusation _ -> false;
    };
  }

  static AgreementMessage read(Decoder in) {
    return switch (in.u8()) {
      case 1 ->
          new PrePrepare(
              View.read(in),
              Block.read(in),
              ReplicaSignature.read(in),
              in.list(Configuration.MEMBERS_MAX, ViewChange::readFields));
      case 2 -> new Prepare(SignedVote.read(in), ReplicaSignature.read(in));
      case 3 -> new Commit(SignedVote.read(in));
      case 4 -> new Status(View.read(in), in.u63());
      case 5 -> ViewChange.readFields(in);
      case 6 -> new FetchChain(in.u63());
      case 7 -> ChainReply.readFields(in);
      case 8 -> new FetchBlock(Hash.read(in));
      case 9 -> new BlockReply(Block.read(in));
      case 10 -> new Accusation(Evidence.read(in));
      default -> throw new InvalidChain("unknown type of agreement message");
    };
  }

  default void write(Encoder out) {
    switch (this) {
      case PrePrepare proposal -> {
        proposal.view().write(out.u8(1));
        proposal.block().write(out);
        proposal.signature().write(out);
        out.list(proposal.viewChanges(), ViewChange::writeFields);
      }
      case Prepare(SignedVote vote, ReplicaSignature leaderSignature) -> {
        vote.write(out.u8(2));
        leaderSignature.write(out);
      }
      case Commit(SignedVote vote) -> vote.write(out.u8(3));
      case Status(View requested, long height) -> {
        requested.write(out.u8(4));
        out.i64(height);
      }
      case ViewChange change -> change.writeFields(out.u8(5));
      case FetchChain(long height) -> out.u8(6).i64(height);
      case ChainReply(List<CommittedBlock> blocks) -> out.u8(7).list(blocks, CommittedBlock::write);
      case FetchBlock(Hash hash) -> out.u8(8).hash(hash);
      case BlockReply(Block block) -> block.write(out.u8(9));
      case Accusation(Evidence evidence) -> evidence.write(out.u8(10));
    }
  }
}
