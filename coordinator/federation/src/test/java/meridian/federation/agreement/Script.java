package meridian.federation.agreement;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage.ChainReply;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.agreement.AgreementMessage.Prepare;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Phase;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.block.SignedVote;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Builds the messages of a group of four, with any of its keys.
final class Script {
  static final Configuration FIRST = TestFederation.configuration(4);
  static final Committee COMMITTEE =
      new Committee(TestFederation.domain(FIRST), FIRST, TestReplica.SHARD);
  static final ChainHead GENESIS = ChainHead.genesis(FIRST, TestReplica.SHARD);

  private Script() {}

  static View view(int round) {
    return new View(0, round);
  }

  static Block block(ChainHead parent, String entry) {
    return parent.child(
        view(0), false, Timestamp.ZERO, ListApplication.contents(Value.utf8(entry)));
  }

  static Block newViewBlock(ChainHead parent, int round) {
    return parent.child(view(round), true, Timestamp.ZERO, ListApplication.contents());
  }

  static SignedVote vote(long replica, Phase phase, Block block) {
    BlockVote vote = BlockVote.of(phase, block.header().view(), block.header());
    return new SignedVote(
        vote, vote.sign(COMMITTEE, new NodeId(replica), TestFederation.signer(replica)));
  }

  static PrePrepare proposal(Block block, ViewChange... changes) {
    View view = block.header().view();
    return new PrePrepare(
        view,
        block,
        vote(COMMITTEE.leader(view).number(), Phase.PREPARE, block).signature(),
        List.of(changes));
  }

  static Prepare prepare(int replica, Block block) {
    return new Prepare(vote(replica, Phase.PREPARE, block), proposal(block).signature());
  }

  static QuorumCertificate certificate(Phase phase, Block block, int... signers) {
    return new QuorumCertificate(
        phase,
        block.header().view(),
        block.header(),
        IntStream.of(signers).mapToObj(signer -> vote(signer, phase, block).signature()).toList());
  }

  static ViewChange change(int replica, int round, QuorumCertificate... highest) {
    return ViewChange.sign(
        COMMITTEE,
        new NodeId(replica),
        TestFederation.signer(replica),
        view(round),
        Stream.of(highest).findFirst(),
        Value.EMPTY);
  }

  static ChainReply chain(Block block, QuorumCertificate certificate) {
    return new ChainReply(List.of(new CommittedBlock(block, CommitProof.of(certificate))));
  }
}
