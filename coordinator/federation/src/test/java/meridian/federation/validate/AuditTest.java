package meridian.federation.validate;

import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.DOMAIN;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.S2;
import static meridian.federation.validate.TestParts.across;
import static meridian.federation.validate.TestParts.increment;
import static meridian.federation.validate.TestParts.payment;
import static meridian.federation.validate.TestParts.running;
import static meridian.federation.validate.TestParts.signed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import meridian.federation.archive.Segment;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ChainAuditor;
import meridian.federation.audit.ChainSource;
import meridian.federation.audit.Claim;
import meridian.federation.audit.ClaimProof;
import meridian.federation.audit.ClaimProver;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.audit.ProvenEvidence;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.block.Phase;
import meridian.federation.block.SignedVote;
import meridian.federation.entry.Entry;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Rekey;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Committee;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Proof;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryRecordDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Audits chains that have one block in each segment.
class AuditTest implements ChainSource {
  private static final ShardId S0 = ShardId.DIRECTORY;
  private static final ConfigurationHistory TRUSTED =
      new ConfigurationHistory(CONFIGURATION, SignatureScheme.SIMULATED);

  private final List<TestChain> chains =
      CONFIGURATION.shards().stream().map(TestChain::new).toList();
  private final List<List<Segment>> segments =
      List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  private final List<ChainRecord> replayed = new ArrayList<>();
  private ConfigurationHistory lineage = TRUSTED;

  @BeforeEach
  void startChains() {
    CONFIGURATION.shards().forEach(this::commit);
  }

  @Override
  public CertifiedHeads heads() {
    return new CertifiedHeads(
        lineage, segments.stream().map(all -> all.getLast().proof()).toList());
  }

  @Override
  public Segment segment(ShardId shard, long height) {
    return segments.get(shard.number()).get((int) height - 1);
  }

  /// A quorum signs the block without validating it.
  private CommittedBlock commit(ShardId shard, Submission... submissions) {
    TestChain chain = chains.get(shard.number());
    ChainHead head = chain.leader.applied().head();
    Block block =
        head.child(
            View.first(head.configuration()),
            false,
            chain.time,
            chain.build(submissions).contents());
    var proof =
        CommitProof.of(
            TestFederation.certify(
                chain.leader.admission().committee(), Phase.COMMIT, block.header()));
    chain.leader.apply(head.append(block), _ -> {});
    segments.get(shard.number()).add(new Segment(head.history(), List.of(block), proof));
    return new CommittedBlock(block, proof);
  }

  private Timestamp verify(ShardId shard) {
    return new ChainAuditor(
            lineage,
            shard,
            new MemoryDisk(new WireRecordFormat()).openState(),
            new MemoryRecordDisk(new WireRecordFormat()).open())
        .verify(this, (_, records) -> replayed.addAll(records));
  }

  private TxnId id(int member) {
    return chains.get(1).id(member);
  }

  private ClaimProver prover() {
    return new ClaimProver(this, Optional.empty(), _ -> {});
  }

  private Optional<ClaimProof> outcome(TxnId txn) {
    return prover().outcome(MemberTxnIds.untag(txn), "org1");
  }

  private void rekey() {
    var change =
        ProvenConfiguration.in(
                commit(
                    S0,
                    Rekey.sign(
                        DOMAIN,
                        new NodeId(4),
                        TestFederation.signer(44),
                        chains.getFirst().time,
                        TestFederation.memberSigner(4))))
            .orElseThrow();
    commit(S1, change);
    commit(S1);
    lineage =
        Decoder.decode(
            ConfigurationHistory.encode(DOMAIN.federation(), List.of(change)), TRUSTED::read);
  }

  private TxnId pay() {
    TxnId batch = id(1);
    commit(S1, signed(running(batch, S1, payment("org1", 5))));
    var receipts = ProvenReceipt.allIn(commit(S2, signed(running(batch, S2, payment("org1", 5)))));
    assertEquals(Optional.empty(), outcome(batch.nextAttempt()), "a YES is no commit");
    commit(S1, new Submission.Decide(batch, receipts));
    return batch.nextAttempt();
  }

  @Test
  void aCertifiedEntryWithoutRightsFailsTheAudit() {
    pay();
    rekey();
    CONFIGURATION.shards().forEach(this::verify);
    commit(S1, signed(increment(id(1), "b")));
    String fault = assertThrows(InvalidChain.class, () -> verify(S1)).toString();
    assertTrue(fault.contains("block 6: an entry is not authentic"), fault);
  }

  @Test
  void aChainIsCompleteOnlyUpToItsUndecidedTransactions() {
    TxnId txn = pay(); // Only the first shard has the decision.
    chains.forEach(chain -> chain.time = chain.time.plusMillis(2_000));
    CONFIGURATION.shards().forEach(this::commit);

    Timestamp decided = verify(S1);
    Timestamp commit = assertInstanceOf(ChainRecord.Committed.class, replayed.getFirst()).ts();
    assertTrue(decided.isAfter(commit));
    assertTrue(verify(S2).isBefore(commit), txn + " is undecided");
  }

  @Test
  void theAuthorOfAReplayedCommitIsItsMember() {
    TxnId txn = id(2);
    commit(S1, signed(increment(txn, "a")));
    verify(S1);
    Timestamp ts = assertInstanceOf(ChainRecord.Committed.class, replayed.getFirst()).ts();
    assertEquals(
        List.of(
            new ChainRecord.Committed(txn, ts),
            new ChainRecord.Author(txn, ts, "org2"),
            new ChainRecord.Added(Key.utf8("a"), ts, 1)),
        replayed);
  }

  @Test
  void aForkOrRollbackDoesNotContinueAHead() {
    commit(S1);
    var fork = new AuditTest();
    fork.startChains();
    assertThrows(InvalidChain.class, () -> heads().requireContinuedBy(fork));
    fork.heads().requireContinuedBy(this);
    fork.pay();
    assertThrows(InvalidChain.class, () -> heads().requireContinuedBy(fork));
  }

  @Test
  void proofsHoldAcrossConfigurations() {
    TxnId txn = pay();
    CertifiedHeads early = heads();
    ClaimProof byOldKeys = outcome(txn).orElseThrow();
    rekey();
    for (int i = 0; i < 20; i++) {
      commit(S1);
      assertEquals(
          byOldKeys.claim(),
          ClaimProof.decode(outcome(txn).orElseThrow().encode(), TRUSTED).claim());
    }
    assertEquals(Proof.Basis.SIGNATURES, outcome(txn).orElseThrow().basis(early));
    assertEquals(
        Proof.Basis.HEAD,
        new ClaimProver(this, Optional.of(early), _ -> {})
            .outcome(MemberTxnIds.untag(txn), "org1")
            .orElseThrow()
            .basis(early));
    assertThrows(InvalidChain.class, () -> byOldKeys.basis(heads()));
    assertEquals(Optional.empty(), prover().outcome(MemberTxnIds.untag(txn), "org2"));
  }

  @Test
  void aDecisionProvesOnlyItsOwnTransaction() {
    Entry decision = Entry.decode(outcome(pay()).orElseThrow().entries().getLast().leaf());
    Entry other = Entry.decode(commit(S1, signed(across(id(1), S1))).block().entries().getFirst());
    assertEquals(List.of(), Claim.allOf(List.of(other, decision), KeyRange.ALL));
  }

  @Test
  void noDamagedFileIsAccepted() {
    TxnId txn = pay();
    rekey();
    fuzz(outcome(txn).orElseThrow().encode(), file -> ClaimProof.decode(file, TRUSTED));
    fuzz(heads().encode(), file -> CertifiedHeads.decode(file, TRUSTED));
    fuzz(segment(S1, 4).encode(), file -> lineage.verify(Segment.decode(file).proof()));
    var evidence = new Evidence(S1, voteWithNewKey(Hash.ZERO), voteWithNewKey(Hash.of()));
    fuzz(
        ProvenEvidence.encode(Encoder.encode(lineage::write), evidence),
        file -> ProvenEvidence.decode(file, TRUSTED));
  }

  private SignedVote voteWithNewKey(Hash block) {
    var vote = new BlockVote(Phase.COMMIT, View.first(lineage.get(1)), 9, block);
    return new SignedVote(
        vote,
        vote.sign(
            new Committee(DOMAIN, lineage.get(1), S1), new NodeId(4), TestFederation.signer(44)));
  }

  private static void fuzz(byte[] file, Consumer<byte[]> check) {
    check.accept(file);
    var random = new Random(1);
    for (int i = 0; i < 500; i++) {
      byte[] damaged = Mutations.of(file, random);
      if (!Arrays.equals(file, damaged)) {
        assertThrows(InvalidChain.class, () -> check.accept(damaged));
      }
    }
  }
}
