package meridian.simulate.federation;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.federation.agreement.BlockStore;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.testbed.FederatedDisk;
import meridian.federation.validate.ChainIndex;
import meridian.federation.validate.Validator;
import meridian.federation.validate.ValidatorState;
import meridian.ledger.format.Hash;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.Node;
import meridian.simulate.kernel.Observer;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.records.BufferedRecords;

/// Verifies and replays the chains on the honest servers' disks, and checks that their replicas
/// agree.
final class FederatedChainOracle implements Observer {
  private record Position(ShardId shard, long height) {}

  private final FederatedCluster cluster;
  private final BiConsumer<ShardId, LogEntry> listener;
  private final Map<ShardId, Validator> validators = new TreeMap<>();
  private final Map<Position, Header> headers = new LinkedHashMap<>();
  private final Map<Integer, Configuration> configurations = new TreeMap<>();

  /// The logged decisions, by the hash of the signed request.
  private final Map<Hash, Decision> verdicts = new LinkedHashMap<>();

  private final Set<Hash> notes = new LinkedHashSet<>();
  private final Map<FederatedReplica, Long> checkedHeights = new LinkedHashMap<>();

  FederatedChainOracle(FederatedCluster cluster, BiConsumer<ShardId, LogEntry> listener) {
    this.cluster = cluster;
    this.listener = listener;
    Configuration first = cluster.plan().first();
    configurations.put(0, first);
    for (ShardId shard : first.shards()) {
      var disk = new FederatedDisk();
      validators.put(
          shard,
          new Validator(
              cluster.plan().domain(),
              new ShardState(
                  shard,
                  new VersionStore(shard, disk.openState()),
                  meridian.storage.ShardMetadata.empty()),
              new ChainIndex(new BufferedRecords(disk.openLog()), shard),
              ValidatorState.genesis(first, shard)));
    }
  }

  /// Checks agreement on each newly applied block. Clients may see a block as soon as it is
  /// applied, even if a crash then keeps it off the disk.
  @Override
  public void stepped(NodeId machine, Node node) {
    if (!cluster.isHonest(machine)) {
      return;
    }
    for (FederatedReplica replica : cluster.site(machine).replicas()) {
      ChainHead head = replica.agreement().applied();
      if (!Objects.equals(checkedHeights.put(replica, head.height()), head.height())) {
        agree(head.header());
        Configuration applied = head.configuration();
        Invariant.check(
            configurations.computeIfAbsent(applied.number(), _ -> applied).equals(applied),
            "agreement: two configurations have the number %s",
            applied.number());
      }
      Invariant.check(
          !replica.agreement().hasLostLog(),
          "the honest server %s believes that it has lost its log",
          machine);
    }
  }

  private void agree(Header header) {
    var position = new Position(header.shard(), header.height());
    Invariant.check(
        headers.computeIfAbsent(position, _ -> header).equals(header),
        "agreement: two blocks are committed at %s",
        position);
  }

  /// Replays the blocks that have become durable since the last call.
  void replay() {
    for (FederatedMachine site : cluster.honest()) {
      var records = new BufferedRecords(site.disk().openLog());
      validators.forEach(
          (shard, validator) -> replayFrom(new BlockStore(records, shard)::committed, validator));
    }
  }

  /// Also replays the blocks that clients can see before any server has synced their commit proofs.
  void replayVisible() {
    replay();
    for (FederatedMachine site : cluster.honest()) {
      for (FederatedReplica replica : site.replicas()) {
        replayFrom(
            replica::committed, Objects.requireNonNull(validators.get(replica.state().shard())));
      }
    }
  }

  private void replayFrom(LongFunction<Optional<CommittedBlock>> chain, Validator validator) {
    for (var next = chain.apply(validator.tipHeight() + 1);
        next.isPresent();
        next = chain.apply(validator.tipHeight() + 1)) {
      replay(validator, next.get());
    }
  }

  private void replay(Validator validator, CommittedBlock committed) {
    Block block = committed.block();
    ChainHead parent = validator.applied().head();
    agree(block.header());
    Invariant.check(
        parent.isParentOf(block) && committed.proof().isValid(validator.admission().committee()),
        "agreement: %s does not continue its chain",
        block.header());
    validator.validate(block);
    validator.apply(parent.append(block), entry -> listener.accept(block.header().shard(), entry));
    cluster.count(FederatedCoveragePoint.BLOCKS);
    if (cluster.plan().faulty().stream().anyMatch(validator.applied().quotas()::isExhausted)) {
      cluster.count(FederatedCoveragePoint.BLOCKS_BESIDE_A_USED_QUOTA);
    }
    if (block.header().opensView()) {
      cluster.count(FederatedCoveragePoint.VIEW_CHANGES);
    }
    for (Value leaf : block.entries()) {
      if (!Receipt.isReceipt(leaf)) {
        inspect(Entry.decode(leaf), block.header(), parent.configuration());
      }
    }
  }

  private void inspect(Entry entry, Header header, Configuration configuration) {
    if (header.opensView()) {
      cluster.count(FederatedCoveragePoint.ADOPTED_REQUESTS);
    }
    if (entry.submission() instanceof SignedRequest signed) {
      new FederatedRightsOracle(cluster).check(configuration, signed);
      entry
          .verdict()
          .ifPresent(verdict -> verdicts.put(Hash.of(signed.bytes().unsafeBytes()), verdict));
      if (signed.request() instanceof Request.Note(Hash note)) {
        notes.add(note);
      }
    } else if (entry.submission() instanceof Submission.Fence) {
      cluster.count(FederatedCoveragePoint.FENCED_ORPHANS);
    }
  }

  Configuration configuration(int number) {
    return Objects.requireNonNull(configurations.get(number));
  }

  Optional<Decision> verdict(Hash request) {
    return Optional.ofNullable(verdicts.get(request));
  }

  boolean hasNote(Hash note) {
    return notes.contains(note);
  }
}
