package meridian.federation.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import meridian.federation.agreement.Agreement;
import meridian.federation.agreement.ReplicatedStateMachine;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.entry.Approval;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.fast.FastVoteRecovery;
import meridian.federation.fast.FastVoter;
import meridian.federation.membership.View;
import meridian.federation.validate.BlockBuilder;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Now;

/// Connects the validator and the queues to the agreement protocol.
final class ShardApplication implements ReplicatedStateMachine {
  /// How often a leader retries the requests that it has deferred.
  private static final long RETRY_MICROS = 10_000;

  /// How far the timestamp of a proposed request may be ahead of this follower's clock (rule J9).
  /// The value allows for 0.5 s of clock skew in each direction. A lower limit could reject the
  /// blocks of an honest leader, which accepts requests up to 1 s ahead. A higher one could show a
  /// client a timestamp over 2 s ahead of its coordinator, which would then refuse that client.
  private static final long AHEAD_MILLIS_MAX = 1_500;

  private final Validator validator;
  private final SubmissionPool pool;
  private final RequestSubmitter own;
  private final BatchingPolicy batching;
  private final FastVoter fastVoter;
  private final StateFlusher keeper;
  private final ReplicaHost host;
  private final Supplier<Agreement> agreement;
  private final BiConsumer<CommittedBlock, ChainHead> applier;
  private final SlowLeaderDetector slowLeaders;
  private long retryAtMicros;
  private boolean wasLastFull;

  ShardApplication(
      Validator validator,
      SubmissionPool pool,
      RequestSubmitter own,
      BatchingPolicy batching,
      FastVoter fastVoter,
      StateFlusher keeper,
      ReplicaHost host,
      Supplier<Agreement> agreement,
      BiConsumer<CommittedBlock, ChainHead> applier) {
    this.validator = validator;
    this.pool = pool;
    this.own = own;
    this.batching = batching;
    this.fastVoter = fastVoter;
    this.keeper = keeper;
    this.host = host;
    this.agreement = agreement;
    this.applier = applier;
    this.slowLeaders =
        new SlowLeaderDetector(
            host.self(),
            validator.applied().head().header().view(),
            new DelaySampler(validator, pool, this::forward));
  }

  SlowLeaderDetector slowLeaders() {
    return slowLeaders;
  }

  @Override
  public boolean isLeaderSlow() {
    return slowLeaders.isLeaderSlow();
  }

  @Override
  public Optional<BlockContents> propose(Header parent, Timestamp time, boolean evenIfEmpty) {
    if (!evenIfEmpty
        && !wasLastFull
        && batching.delaysBlock(agreement.get(), parent.height(), host.now())) {
      return Optional.empty();
    }
    long micros = host.now().monotonicMicros();
    if (!pool.takeChanged() && !evenIfEmpty && !wasLastFull && micros < retryAtMicros) {
      return Optional.empty();
    }
    retryAtMicros = micros + RETRY_MICROS;
    BlockBuilder block = validator.begin(time);
    new BlockFiller(validator, block, host.now()).fill(pool, wasLastFull);
    wasLastFull = block.isFull();
    if (block.isEmpty() && !evenIfEmpty) {
      return Optional.empty();
    }
    batching.proposed(host.now());
    return Optional.of(block.finish());
  }

  @Override
  public BlockContents openView(
      Header parent, Timestamp time, View certifiedIn, List<Value> attachments) {
    return FastVoteRecovery.newViewBlock(validator, time, certifiedIn, attachments);
  }

  @Override
  public boolean validate(Block block) {
    try {
      validator.validate(block, host.clock().plusMillis(AHEAD_MILLIS_MAX));
      return true;
    } catch (InvalidChain invalid) {
      return false;
    }
  }

  @Override
  public void extend(Block block) {
    validator.extend(block);
  }

  @Override
  public long computedBytes() {
    return validator.computedBytes();
  }

  @Override
  public boolean isFull() {
    return keeper.isFull();
  }

  @Override
  public void rewind() {
    validator.rewind();
    pool.reopen();
  }

  @Override
  public void apply(CommittedBlock committed, ChainHead head) {
    applier.accept(committed, head);
  }

  @Override
  public List<Hash> awaited(Now now) {
    return pool.awaited();
  }

  @Override
  public void forward(Hash awaited) {
    pool.findProposable(awaited).ifPresent(this::forward);
  }

  /// Forwards an overdue item, normally to all replicas. Another member's vote request goes only to
  /// the leader: if that member is honest, it sends the request to all replicas itself, and further
  /// copies would congest slow links (rule V5).
  private void forward(SubmissionQueue.Item item) {
    boolean isForeign = !isOwn(item.submission);
    boolean isPart =
        item.submission instanceof SignedRequest signed && signed.request() instanceof Request.Vote;
    List<NodeId> receivers =
        new ArrayList<>(
            isForeign && isPart
                ? List.of(agreement.get().leader())
                : validator.admission().committee().replicas());
    receivers.removeIf(receiver -> !item.trySend(receiver, host.now()));
    host.send(receivers, isForeign, List.of(item.submission));
  }

  /// Whether the submission originates from this member. Such a submission is not marked as
  /// forwarded, so that receivers put it in their queue for this member's own submissions. A faulty
  /// leader can keep their queues of forwarded submissions full. They would then drop the
  /// submission, and never notice that the leader is censoring it (rule V3).
  private boolean isOwn(Submission submission) {
    if (submission instanceof Approval approval) {
      return validator
          .admission()
          .committee()
          .configuration()
          .member(approval.member())
          .flatMap(member -> member.server(host.self()))
          .isPresent();
    }
    return submission instanceof SignedRequest signed && signed.server().equals(host.self());
  }

  @Override
  public void viewEntered(View view) {
    own.leaderChanged();
  }

  @Override
  public Value viewChangeAttachment() {
    return fastVoter.viewChangeAttachment();
  }
}
