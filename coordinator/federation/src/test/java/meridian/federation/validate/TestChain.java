package meridian.federation.validate;

import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.START_MILLIS;
import static meridian.federation.validate.TestParts.committee;
import static meridian.federation.validate.TestParts.signed;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import meridian.entry.Decision;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Phase;
import meridian.federation.entry.Entry;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SigningDomain;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.ledger.format.InvalidChain;
import meridian.model.AbortReason;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.ShardMetadata;
import meridian.storage.StateReader;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryRecordDisk;
import meridian.storage.records.BufferedRecords;

/// A shard's chain without agreement: a leader builds each block, and a follower validates it.
public final class TestChain {
  final Validator leader;
  final Validator follower;
  Timestamp time = Timestamp.ofMillis(START_MILLIS);
  private final ShardId shard;
  private long sequence;

  TestChain(ShardId shard) {
    this(CONFIGURATION, shard);
  }

  /// @param rules replaces the first configuration, whose signing domain remains
  TestChain(Configuration rules, ShardId shard) {
    this.shard = shard;
    this.leader = validator(TestParts.DOMAIN, rules, shard);
    this.follower = validator(TestParts.DOMAIN, rules, shard);
  }

  public static Validator validator(ShardId shard) {
    return validator(CONFIGURATION, shard);
  }

  public static Validator validator(Configuration first, ShardId shard) {
    return validator(TestFederation.domain(first), first, shard);
  }

  private static Validator validator(SigningDomain domain, Configuration first, ShardId shard) {
    return validator(domain, first, shard, new MemoryDisk(new WireRecordFormat()).openState());
  }

  public static Validator validator(Configuration first, ShardId shard, StateReader stored) {
    return validator(TestFederation.domain(first), first, shard, stored);
  }

  private static Validator validator(
      SigningDomain domain, Configuration first, ShardId shard, StateReader stored) {
    var versions = new VersionStore(shard, stored);
    return new Validator(
        domain,
        new ShardState(shard, versions, ShardMetadata.empty()),
        new ChainIndex(
            new BufferedRecords(new MemoryRecordDisk(new WireRecordFormat()).open()), shard),
        ValidatorState.genesis(first, shard));
  }

  TxnId id(int member) {
    return MemberTxnIds.tag(new TxnId(time, shard.number(), sequence++, 0), member);
  }

  /// Commits an empty block some time later.
  CommittedBlock after(long millis) {
    time = time.plusMillis(millis);
    return commit();
  }

  CommittedBlock commit(Submission... submissions) {
    Block block = build(submissions);
    follower.validate(block);
    ChainHead head = leader.applied().head().append(block);
    leader.apply(head, _ -> {});
    follower.apply(head, _ -> {});
    return new CommittedBlock(
        block,
        CommitProof.of(TestFederation.certify(committee(shard), Phase.COMMIT, block.header())));
  }

  ProvenReceipt receipt(Submission submission) {
    return ProvenReceipt.allIn(commit(submission)).getFirst();
  }

  Decision vote(TxnPart part) {
    return Entry.decode(commit(signed(part)).block().entries().getFirst()).verdict().orElseThrow();
  }

  AbortReason.Kind refusal(TxnPart part) {
    return assertInstanceOf(Decision.Abort.class, vote(part)).reason().kind();
  }

  Block build(Submission... submissions) {
    BlockBuilder block = leader.begin(time);
    List.of(submissions).forEach(block::add);
    return child(block.finish());
  }

  Block child(BlockContents contents) {
    return leader.applied().head().child(View.first(CONFIGURATION), false, time, contents);
  }

  /// Asserts that the follower rejects a block in which the leader has included these submissions
  /// unchecked.
  void assertRejected(Submission... submissions) {
    assertRejected(build(submissions));
  }

  /// Asserts that the follower rejects a block in which the leader claims this verdict.
  void assertRejected(Submission submission, Decision verdict) {
    var entry = new Entry(submission, Optional.of(verdict));
    BlockBuilder block = leader.begin(time);
    block.add(entry, entry.encode());
    assertRejected(child(block.finish()));
  }

  void assertRejected(Block block) {
    assertThrows(InvalidChain.class, () -> follower.validate(block));
    leader.rewind();
    follower.rewind();
  }
}
