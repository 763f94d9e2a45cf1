package meridian.federation.agreement;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementRecord.Accepted;
import meridian.federation.agreement.AgreementRecord.Committed;
import meridian.federation.agreement.AgreementRecord.VotingState;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.block.Header;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.TestFederation;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Now;

/// A replica on a disk that loses unsynced writes, along with the messages that wait for them.
final class TestReplica implements AgreementHost {
  static final ShardId SHARD = new ShardId(0);

  record Sent(NodeId to, AgreementMessage message) {}

  final NodeId id;
  final List<Sent> outbox = new ArrayList<>();
  final List<Evidence> evidence = new ArrayList<>();
  final List<CommittedBlock> chain = new ArrayList<>();
  ListApplication application = new ListApplication();
  Agreement agreement;

  /// Decides when a vote is signed.
  Consumer<Runnable> signing = Runnable::run;

  private final Configuration first;
  private final Signer signer;
  private final List<Sent> held = new ArrayList<>();
  private final List<AgreementRecord> log = new ArrayList<>();

  /// The length of the log after each sync.
  private final List<Integer> syncs = new ArrayList<>(List.of(0));

  TestReplica(Configuration first, int number, Signer signer, Now now) {
    this.first = first;
    this.id = new NodeId(number);
    this.signer = signer;
    agreement = boot(now);
  }

  void sync() {
    if (syncs.getLast() < log.size()) {
      syncs.add(log.size());
    }
    outbox.addAll(held);
    held.clear();
  }

  void restart(Now now) {
    log.subList(syncs.getLast(), log.size()).clear();
    held.clear();
    application = new ListApplication();
    agreement = boot(now);
  }

  /// Restarts from a copy of the disk that lacks the last syncs.
  void forget(int lostSyncs, Now now) {
    syncs.subList(Math.max(1, syncs.size() - lostSyncs), syncs.size()).clear();
    restart(now);
  }

  /// Restarts as a Byzantine replica that votes even when rule D2 requires it to abstain.
  void resumeVoting(Now now) {
    log.replaceAll(
        record ->
            record instanceof VotingState state
                ? new VotingState(state.view(), state.lastPrepared(), state.highest(), false)
                : record);
    sync();
    restart(now);
  }

  private Agreement boot(Now now) {
    chain.clear();
    log.forEach(this::index);
    var replica =
        new PbftReplica(
            TestFederation.domain(first),
            id,
            signer,
            ChainHead.genesis(first, SHARD),
            application,
            this,
            new BlockBudget());
    replica.start(
        log.stream()
            .filter(
                record ->
                    !(record instanceof Accepted(Block block) && block.height() <= chain.size())),
        now);
    return replica;
  }

  private void index(AgreementRecord record) {
    if (record instanceof Committed(CommittedBlock committed)) {
      chain.add(committed);
    }
  }

  @Override
  public void send(NodeId to, AgreementMessage message) {
    (message.waitsForDisk() ? held : outbox).add(new Sent(to, message));
  }

  @Override
  public void sign(Committee committee, BlockVote vote, Consumer<ReplicaSignature> whenSigned) {
    signing.accept(() -> whenSigned.accept(vote.sign(committee, id, signer)));
  }

  @Override
  public void persist(AgreementRecord record) {
    log.add(record);
    index(record);
  }

  @Override
  public Optional<CommittedBlock> committed(long height) {
    return height >= 1 && height <= chain.size()
        ? Optional.of(chain.get((int) height - 1))
        : Optional.empty();
  }

  @Override
  public Block accepted(Header header) {
    assertTrue(header.height() > chain.size());
    return log.reversed().stream()
        .flatMap(
            record ->
                record instanceof Accepted(Block block) ? Stream.of(block) : Stream.<Block>empty())
        .filter(block -> block.header().equals(header))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void report(Evidence found) {
    evidence.add(found);
  }
}
