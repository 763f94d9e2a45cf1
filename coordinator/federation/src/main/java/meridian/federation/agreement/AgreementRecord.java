package meridian.federation.agreement;

import java.util.Optional;
import meridian.federation.block.Block;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.membership.View;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.InvalidChain;

/// The agreement state that a replica persists, so that it cannot contradict its votes after a
/// restart (rule A4).
public sealed interface AgreementRecord {
  /// The replica's view and latest votes. Each such record replaces the previous one.
  ///
  /// @param lastPrepared the last block that the replica has voted for in `view`
  /// @param highest the replica's highest certificate of the current configuration
  /// @param hasLostLog whether the replica must never sign with its key again, since it could
  ///   contradict lost votes (rule D2)
  record VotingState(
      View view,
      Optional<Header> lastPrepared,
      Optional<QuorumCertificate> highest,
      boolean hasLostLog)
      implements AgreementRecord {}

  /// A block that may become committed. A height can have several, which differ in their hashes.
  record Accepted(Block block) implements AgreementRecord {}

  /// The next block of the chain. It supersedes all `Accepted` records up to its height.
  record Committed(CommittedBlock committed) implements AgreementRecord {}

  static AgreementRecord read(Decoder in) {
    return switch (in.u8()) {
      case 1 ->
          new VotingState(
              View.read(in),
              in.optional(Header::read),
              in.optional(QuorumCertificate::read),
              in.flag());
      case 2 -> new Accepted(Block.readStored(in));
      case 3 -> new Committed(new CommittedBlock(Block.readStored(in), CommitProof.read(in)));
      default -> throw new InvalidChain("unknown type of agreement record");
    };
  }

  default void write(Encoder out) {
    switch (this) {
      case VotingState state -> {
        state.view().write(out.u8(1));
        out.optional(state.lastPrepared(), Header::write)
            .optional(state.highest(), QuorumCertificate::write)
            .flag(state.hasLostLog());
      }
      case Accepted(Block block) -> block.write(out.u8(2));
      case Committed(CommittedBlock committed) -> committed.write(out.u8(3));
    }
  }
}
