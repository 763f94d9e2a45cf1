package meridian.federation.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.federation.agreement.AgreementHost;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.agreement.AgreementRecord;
import meridian.federation.agreement.BlockStore;
import meridian.federation.archive.ArchiveMessage;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.block.Header;
import meridian.federation.block.Phase;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.fast.FastMessage;
import meridian.federation.fast.FastPathHost;
import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.Statement;
import meridian.federation.transfer.Query;
import meridian.federation.transfer.StateTransfer;
import meridian.federation.transfer.TransferMemoryBudget;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Signer;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.storage.StateFlush;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// A replica's identity, network and disk. It buffers a step's messages and agreement records until
/// the step ends, so a step that fails on damaged state is equivalent to a crash before that step.
final class ReplicaHost implements AgreementHost, FastPathHost, StateTransfer.Environment {
  private final ShardId shard;
  private final NodeId self;
  private final Signer signer;
  private final SigningQueue signing;
  private final BlockStore blocks;
  private final RecordTable evidence;
  private final MemoryBudget budget;
  private final List<AgreementRecord> heldRecords = new ArrayList<>();
  private final List<Effects.Send> heldSends = new ArrayList<>();
  private final SortedMap<NodeId, Long> wrongShares = new TreeMap<>();
  private Now now = new Now(0, 0);
  private Effects out = new Effects();
  private boolean isFlushing;

  ReplicaHost(
      ShardId shard, NodeId self, Signer signer, BufferedRecords records, MemoryBudget budget) {
    this.budget = budget;
    this.shard = shard;
    this.self = self;
    this.signer = signer;
    this.signing = new SigningQueue(self, signer);
    this.blocks = new BlockStore(records, shard);
    this.evidence = records.table(shard, 'E');
  }

  void beginStep(Now time, Effects effects) {
    now = time;
    out = effects;
  }

  /// Persists the buffered records and sends the buffered messages.
  void release() {
    heldRecords.forEach(blocks::persist);
    heldSends.forEach(send -> out.send(send.to(), send.message()));
    discard();
  }

  void discard() {
    heldRecords.clear();
    heldSends.clear();
  }

  @Override
  public void send(NodeId to, AgreementMessage message) {
    send(to, new ReplicaMessage.Consensus(shard, message));
  }

  @Override
  public void send(NodeId to, FastMessage message) {
    send(to, new ReplicaMessage.Fast(shard, message));
  }

  void send(NodeId to, ReplicaMessage message) {
    if (isFetched(message)) {
      if (!mayServe(to)) {
        return;
      }
      budget.replied(to, ReplicaCodec.encode(message).length);
    }
    heldSends.add(new Effects.Send(to, message));
  }

  boolean mayServe(NodeId peer) {
    return budget.allowsReply(peer, now);
  }

  /// Whether the message is a potentially large reply to a small request.
  private static boolean isFetched(ReplicaMessage message) {
    return message instanceof ReplicaMessage.Consensus(_, AgreementMessage.ChainReply _)
        || message instanceof ReplicaMessage.Consensus(_, AgreementMessage.BlockReply _)
        || message instanceof ReplicaMessage.Archival(_, ArchiveMessage.Reply _)
        || (message instanceof ReplicaMessage.StateReply state && state.reply().body().isPresent());
  }

  /// Sends submissions to the given replicas, skipping this one.
  void send(List<NodeId> replicas, boolean forwarded, List<? extends Submission> submissions) {
    List<NodeId> others = replicas.stream().filter(replica -> !replica.equals(self)).toList();
    if (others.isEmpty()) {
      return;
    }
    List<Value> encoded =
        submissions.stream().map(one -> Value.wrap(Encoder.encode(one::write))).toList();
    for (List<Value> some : ReplicaCodec.split(encoded, Value::size)) {
      var message = new ReplicaMessage.Submit(shard, forwarded, some);
      others.forEach(replica -> send(replica, message));
    }
  }

  @Override
  public void persist(AgreementRecord record) {
    heldRecords.add(record);
  }

  @Override
  public Optional<CommittedBlock> committed(long height) {
    return blocks.committed(height);
  }

  @Override
  public Block accepted(Header header) {
    for (AgreementRecord record : heldRecords) {
      if (record instanceof AgreementRecord.Accepted(Block block)
          && block.header().equals(header)) {
        return block;
      }
    }
    return blocks.accepted(header);
  }

  /// Keeps one proof per culprit and configuration.
  @Override
  public void report(Evidence proof) {
    var name = new Encoder().i32(proof.view().configuration()).i64(proof.culprit().number());
    evidence.put(Key.wrap(name.toBytes()), Encoder.encode(proof::write));
  }

  List<Evidence> evidence() {
    return evidence.names().stream()
        .flatMap(name -> evidence.get(name).stream())
        .map(bytes -> Decoder.decode(bytes, Evidence::read))
        .toList();
  }

  @Override
  public void ask(NodeId peer, Query query, boolean wantsBody) {
    send(peer, new ReplicaMessage.FetchState(shard, query, wantsBody));
  }

  @Override
  public void submit(Committee committee, Request request) {
    send(
        committee.replicas(), false, SignedRequest.sign(List.of(request), committee, self, signer));
  }

  @Override
  public void flush(StateFlush flush) {
    isFlushing = true;
    out.flush(flush);
  }

  @Override
  public TransferMemoryBudget receivedPieces() {
    return budget.receivedPieces();
  }

  void flushed() {
    isFlushing = false;
  }

  boolean isFlushing() {
    return isFlushing;
  }

  ShardId shard() {
    return shard;
  }

  @Override
  public NodeId self() {
    return self;
  }

  @Override
  public void sign(Committee committee, BlockVote vote, Consumer<ReplicaSignature> whenSigned) {
    signing.add(
        new SigningQueue.Item(vote.statement(committee), vote.phase() == Phase.COMMIT, whenSigned));
  }

  @Override
  public void sign(Statement statement, Consumer<ReplicaSignature> whenSigned) {
    signing.add(new SigningQueue.Item(statement, false, whenSigned));
  }

  SigningQueue signing() {
    return signing;
  }

  Signer signer() {
    return signer;
  }

  SortedMap<NodeId, Long> wrongShares() {
    return wrongShares;
  }

  BlockStore blocks() {
    return blocks;
  }

  Now now() {
    return now;
  }

  Timestamp clock() {
    return Timestamp.ofMicros(now.wallMicros());
  }

  Effects out() {
    return out;
  }
}
