package meridian.federation.agreement;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.federation.agreement.AgreementMessage.Accusation;
import meridian.federation.agreement.AgreementMessage.BlockReply;
import meridian.federation.agreement.AgreementMessage.ChainReply;
import meridian.federation.agreement.AgreementMessage.Commit;
import meridian.federation.agreement.AgreementMessage.FetchBlock;
import meridian.federation.agreement.AgreementMessage.FetchChain;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.agreement.AgreementMessage.Prepare;
import meridian.federation.agreement.AgreementMessage.Status;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.block.Phase;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.block.SignedVote;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.model.Value;

/// Rewrites the messages of a Byzantine replica, and signs them with that replica's key only.
final class Forger {
  private final Random random;
  private final List<QuorumCertificate> seen = new ArrayList<>();

  Forger(Random random) {
    this.random = random;
  }

  AgreementMessage forge(TestReplica from, AgreementMessage message) {
    return switch (message) {
      case PrePrepare proposal -> {
        Block block = vary(proposal.block());
        yield new PrePrepare(
            proposal.view(),
            block,
            sign(from, BlockVote.of(Phase.PREPARE, proposal.view(), block.header())).signature(),
            proposal.viewChanges().stream().skip(random.nextInt(2)).toList());
      }
      case Prepare(SignedVote signed, ReplicaSignature leader) ->
          random.nextBoolean()
              ? new Prepare(sign(from, vary(signed.vote())), leader)
              : new Commit(
                  sign(
                      from,
                      new BlockVote(
                          Phase.COMMIT,
                          signed.vote().view(),
                          signed.vote().height(),
                          signed.vote().block())));
      case Commit(SignedVote signed) ->
          new Commit(
              random.nextBoolean()
                  ? sign(from, vary(signed.vote()))
                  : new SignedVote(signed.vote(), sign(from, vary(signed.vote())).signature()));
      case Status(View view, long height) ->
          new Status(new View(view.configuration(), inflate(view.round())), inflate(height));
      case ViewChange change -> {
        change.highest().ifPresent(seen::add);
        yield ViewChange.sign(
            from.agreement.committee(),
            from.id,
            TestFederation.signer(from.id.number()),
            change.view(),
            seen.stream().skip(random.nextInt(seen.size() + 1)).findFirst(),
            Value.EMPTY);
      }
      case FetchChain(long height) -> new FetchChain(inflate(height - 1));
      case ChainReply(List<CommittedBlock> blocks) ->
          new ChainReply(blocks.stream().map(this::vary).toList());
      case BlockReply(Block block) -> new BlockReply(vary(block));
      case FetchBlock _, Accusation _ -> message;
    };
  }

  private long inflate(long number) {
    return random.nextInt(50) == 0 ? Long.MAX_VALUE : number + random.nextInt(3);
  }

  private static SignedVote sign(TestReplica from, BlockVote vote) {
    return new SignedVote(
        vote,
        vote.sign(from.agreement.committee(), from.id, TestFederation.signer(from.id.number())));
  }

  private BlockVote vary(BlockVote vote) {
    return new BlockVote(
        vote.phase(), vote.view(), inflate(vote.height()), Hash.of(vote.block().bytes()));
  }

  private CommittedBlock vary(CommittedBlock committed) {
    Block block = vary(committed.block());
    QuorumCertificate real = committed.proof().certificate();
    return new CommittedBlock(
        block,
        CommitProof.of(
            new QuorumCertificate(real.phase(), real.view(), block.header(), real.signatures())));
  }

  private Block vary(Block block) {
    Value entry =
        random.nextInt(4) == 0 ? ListApplication.INVALID : Value.utf8("forged " + block.height());
    Header real = block.header();
    var header =
        new Header(
            real.shard(),
            real.height(),
            real.view(),
            real.opensView(),
            real.time(),
            real.settled(),
            1,
            MerkleTree.leaf(entry.unsafeBytes()),
            real.parent(),
            real.historyRoot(),
            Optional.empty());
    return new Block(header, List.of(entry), Optional.empty());
  }
}
