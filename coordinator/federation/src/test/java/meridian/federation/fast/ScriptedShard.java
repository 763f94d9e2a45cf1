package meridian.federation.fast;

import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.DOMAIN;
import static meridian.federation.validate.TestParts.S1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.agreement.AgreementMessage.Commit;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.BlockVote;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Phase;
import meridian.federation.block.SignedVote;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.fast.FastMessage.FastRequest;
import meridian.federation.fast.FastMessage.TentativeVote;
import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.MemoryBudget;
import meridian.federation.replica.ReplicaCodec;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.validate.BlockBuilder;
import meridian.federation.validate.TestChain;
import meridian.federation.validate.TestParts;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Decoder;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryRecordDisk;
import meridian.storage.records.BufferedRecords;

/// Runs replica 1 of shard 1 against peers that the test scripts. Replica 2 leads first, then
/// replica 3.
final class ScriptedShard {
  static final Committee COMMITTEE = TestParts.committee(S1);
  static final View FIRST = View.first(CONFIGURATION);

  /// Builds the leaders' blocks.
  final Validator leader = TestChain.validator(S1);

  View view = FIRST;
  long millis;
  private final BufferedRecords records =
      new BufferedRecords(new MemoryRecordDisk(new WireRecordFormat()).open());
  private final Deque<Block> uncommitted = new ArrayDeque<>();
  private FederatedReplica replica = open();
  private Effects out = new Effects();
  private ChainHead tip = leader.applied().head();
  private long sequence;

  private FederatedReplica open() {
    return new FederatedReplica(
        DOMAIN,
        CONFIGURATION,
        S1,
        new NodeId(1),
        TestFederation.signer(1),
        records,
        new MemoryDisk(new WireRecordFormat()).openState(),
        new MemoryBudget(),
        (_, _) -> {});
  }

  FederatedReplica replica() {
    return replica;
  }

  void restart() {
    replica = open();
    pass(0);
  }

  Timestamp time() {
    return Timestamp.ofMicros(now().wallMicros());
  }

  Now now() {
    return new Now(1_000 * millis, 1_000 * (TestParts.START_MILLIS + millis));
  }

  /// A new id of member 4, later than all earlier ones.
  TxnId id() {
    millis++;
    return MemberTxnIds.tag(new TxnId(time(), 0, sequence++, 0), 4);
  }

  SignedRequest increment(String key) {
    return TestParts.signed(TestParts.increment(id(), key));
  }

  void pass(long moreMillis) {
    millis += moreMillis;
    replica.endTurn(now(), out);
  }

  void receive(long from, FastMessage message) {
    receive(from, new ReplicaMessage.Fast(S1, message));
  }

  private void receive(long from, AgreementMessage message) {
    receive(from, new ReplicaMessage.Consensus(S1, message));
  }

  private void receive(long from, ReplicaMessage message) {
    replica.on(new NodeId(from), ReplicaCodec.decode(ReplicaCodec.encode(message)), now(), out);
    pass(0);
  }

  /// Returns whether the replica has sent a message of this type that waits for a disk sync. Clears
  /// the recorded output.
  boolean hasSent(Class<? extends FastMessage> type) {
    return take().sends().stream()
        .anyMatch(
            send ->
                send.message() instanceof ReplicaMessage.Fast fast
                    && type.isInstance(fast.message()));
  }

  /// Returns the requests that the replica has submitted or forwarded. Clears the recorded output.
  List<Request> submitted() {
    return take().sendsAhead().stream()
        .flatMap(
            send ->
                send.message() instanceof ReplicaMessage.Submit submit
                    ? submit.submissions().stream()
                    : Stream.empty())
        .map(
            bytes ->
                ((SignedRequest) Decoder.decode(bytes.unsafeBytes(), Submission::read)).request())
        .distinct()
        .toList();
  }

  private Effects take() {
    Effects taken = out;
    out = new Effects();
    return taken;
  }

  boolean votesTentatively(SignedRequest request) {
    receive(request.server().number(), new FastRequest(request));
    return hasSent(TentativeVote.class);
  }

  static FastPathCandidate certified(View view, SignedRequest request, int... signers) {
    byte[] statement = FastPathCandidate.statement(view, FastPathCandidate.hashOf(request));
    return new FastPathCandidate(
        view,
        request,
        IntStream.of(signers)
            .mapToObj(
                signer ->
                    COMMITTEE.sign(
                        new NodeId(signer),
                        TestFederation.signer(signer),
                        FastPathCandidate.PURPOSE,
                        statement))
            .toList());
  }

  void tentativeVotes(SignedRequest request, int... signers) {
    for (ReplicaSignature signature : certified(view, request, signers).quorum()) {
      receive(
          signature.server().number(),
          new TentativeVote(view, FastPathCandidate.hashOf(request), signature));
    }
  }

  void support(SignedRequest request) {
    assertTrue(votesTentatively(request));
    tentativeVotes(request, 1, 2, 3);
  }

  void propose(Submission... submissions) {
    assertTrue(accepts(submissions));
  }

  boolean accepts(Submission... submissions) {
    BlockBuilder block = leader.begin(time());
    List.of(submissions).forEach(block::add);
    return prepares(block.finish(), List.of());
  }

  /// Opens the second view on the genesis header, and returns whether the replica accepts that.
  boolean opensView(Value attached, Value adopted) {
    view = FIRST.next();
    leader.rewind();
    uncommitted.clear();
    tip = leader.applied().head();
    return prepares(
        FastVoteRecovery.newViewBlock(leader, time(), FIRST, List.of(adopted)),
        IntStream.of(2, 3, 4)
            .mapToObj(
                peer ->
                    ViewChange.sign(
                        COMMITTEE,
                        new NodeId(peer),
                        TestFederation.signer(peer),
                        view,
                        Optional.empty(),
                        attached))
            .toList());
  }

  private boolean prepares(BlockContents contents, List<ViewChange> changes) {
    Block block = tip.child(view, !changes.isEmpty(), time(), contents);
    tip = tip.append(block);
    uncommitted.add(block);
    long from = COMMITTEE.leader(view).number();
    receive(
        from, new PrePrepare(view, block, vote(from, Phase.PREPARE, block).signature(), changes));
    return replica.agreement().prepared().contains(block);
  }

  void commitOldest() {
    Block block = uncommitted.remove();
    leader.apply(leader.applied().head().append(block), _ -> {});
    IntStream.of(2, 3, 4)
        .forEach(peer -> receive(peer, new Commit(vote(peer, Phase.COMMIT, block))));
    assertEquals(block.height(), replica.appliedHeight());
  }

  void commit(Submission... submissions) {
    propose(submissions);
    commitOldest();
  }

  private SignedVote vote(long peer, Phase phase, Block block) {
    BlockVote vote = BlockVote.of(phase, view, block.header());
    return new SignedVote(
        vote, vote.sign(COMMITTEE, new NodeId(peer), TestFederation.signer(peer)));
  }

  /// Aborts a transaction of member 4 by a NO of shard 2.
  Submission abort(TxnId txn) {
    Validator other = TestChain.validator(TestParts.S2);
    BlockBuilder builder = other.begin(time());
    builder.add(TestParts.signed(4, TestParts.S2, new Request.Cancel(txn, TestParts.BOTH)));
    Block block = other.applied().head().child(FIRST, false, time(), builder.finish());
    var proof =
        CommitProof.of(
            TestFederation.certify(
                TestParts.committee(TestParts.S2), Phase.COMMIT, block.header()));
    return new Submission.Decide(txn, ProvenReceipt.allIn(new CommittedBlock(block, proof)));
  }
}
