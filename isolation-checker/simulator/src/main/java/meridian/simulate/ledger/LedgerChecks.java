package meridian.simulate.ledger;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.entry.Configuration;
import meridian.ledger.format.ArchivedBlock;
import meridian.ledger.format.Block;
import meridian.ledger.format.ChainReader;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.ChainVerifier;
import meridian.ledger.format.Checkpoint;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.SignerSet;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.TxnId;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.ReplicaStateOracle;
import meridian.storage.Feature;
import meridian.storage.StateFlush;

/// Enables the ledger at a random time, and checks that chains neither fork nor lose history (rules
/// T5 to T12): replicas build the same blocks, every server that keeps a chain ends with all of it
/// certified, and replaying it gives the committed versions.
public final class LedgerChecks implements Observer {
  public static final String WORKLOAD = "ledger";

  /// The time allowed for the ledger to finish its work. It exceeds the minute that a leader waits
  /// for lost signers.
  public static final long SETTLE_MICROS = 90_000_000;

  private static final long START_MICROS_MAX = 6_000_000;
  private static final long RETRY_MICROS = 500_000;

  private final SimulatedCluster cluster;
  private final SimLearner learner;
  private final SortedMap<ShardId, SortedMap<Long, Hash>> hashes = new TreeMap<>();

  /// The servers that have stored a certificate of each shard.
  private final SortedMap<ShardId, SortedSet<NodeId>> certified = new TreeMap<>();

  private final SortedMap<TxnId, Boolean> outcomes = new TreeMap<>();

  public LedgerChecks(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.learner = new SimLearner(cluster, cluster.oracles().versions()::hasRebuild);
    SeededRandom chance = cluster.world().chance("ledger");
    cluster.world().observe(this);
    cluster.oracles().onFounded(this::forget);
    cluster.world().after(chance.flip() ? 1 : chance.between(1, START_MICROS_MAX), this::enable);
  }

  private void forget(ShardId shard) {
    hashes.remove(shard);
    certified.remove(shard);
  }

  /// Asks a server to enable the ledger, and repeats the request periodically because a server
  /// forgets it in a restart. In production, the setting is in the cluster file and so survives
  /// restarts.
  private void enable() {
    cluster.request(Feature.LEDGER);
    cluster.world().after(RETRY_MICROS, this::enable);
  }

  @Override
  public void flushed(NodeId machine, StateFlush flush) {
    if (flush.chain().isEmpty() || isRebuilt(flush.shard())) {
      return;
    }
    flush
        .chain()
        .get()
        .index()
        .head()
        .ifPresent(
            _ -> certified.computeIfAbsent(flush.shard(), _ -> new TreeSet<>()).add(machine));
    for (ArchivedBlock block : flush.chain().get().blocks()) {
      Header header = block.header();
      // A block beyond the tip may be of entries that were never chosen (rule T11).
      if (header.height() >= flush.chain().get().index().current().to()) {
        continue;
      }
      Hash first =
          hashes
              .computeIfAbsent(flush.shard(), _ -> new TreeMap<>())
              .computeIfAbsent(header.height(), _ -> header.hash());
      Invariant.check(block.matches(first), "%s has forked the chain: %s", machine, header);
    }
  }

  boolean hasLearnerSnapshot() {
    return learner.hasSnapshot();
  }

  /// Describes ledger work that an idle cluster has not finished yet, if any.
  public Optional<String> unsettled() {
    for (var shard : keepers().entrySet()) {
      for (NodeId server : shard.getValue()) {
        Optional<String> lack = lack(shard.getKey(), server, shard.getValue());
        if (lack.isPresent()) {
          return Optional.of(
              "the chain of " + shard.getKey() + " on " + server + " lacks " + lack.get());
        }
      }
    }
    return learner.unsettled();
  }

  private Optional<String> lack(ShardId shard, NodeId server, List<NodeId> keepers) {
    Optional<ChainReader> chain = chain(server, shard);
    Optional<Head> head = chain.flatMap(ChainReader::head);
    if (head.isEmpty()) {
      return Optional.of("a head");
    }
    if (chain.orElseThrow().firstHeight() > 0) {
      return Optional.of("its first blocks");
    }
    if (cluster.map().shardMap().isDissolved(shard)) {
      return lostBlocks(chain.orElseThrow());
    }
    List<SignerSet.Member> members = keepers.stream().sorted().map(this::signer).toList();
    if (!head.get().signers().members().equals(members)) {
      return Optional.of("a handover to " + keepers);
    }
    boolean hasBase =
        blocks(chain.orElseThrow())
            .flatMap(block -> block.records().stream())
            .anyMatch(ChainRecord.BaseComplete.class::isInstance);
    return hasBase && !head.get().header().closed().isBefore(cluster.oracles().versions().newest())
        ? lostBlocks(chain.orElseThrow())
        : Optional.of("its base or the last commits");
  }

  /// A verification would take a block that is still being fetched for a broken chain.
  private static Optional<String> lostBlocks(ChainReader chain) {
    return Optional.of("the repair of damaged blocks")
        .filter(_ -> blocks(chain).count() <= chain.head().orElseThrow().header().height());
  }

  /// Verifies and replays all chains of a settled cluster, and fails the run on an error.
  public void verifyChains() {
    keepers()
        .forEach(
            (shard, servers) ->
                servers.forEach(server -> verifyChains(shard, chain(server, shard).orElseThrow())));
  }

  private void verifyChains(ShardId shard, ChainReader chain) {
    var verifier = new ChainVerifier(Checkpoint.start(shard));
    var replay = new ChainReplay(shard, cluster.oracles().versions());
    Head head = chain.head().orElseThrow();
    try {
      for (Block block : blocks(chain).toList()) {
        verifier.append(block).forEach(this::checkOutcome);
        replay.apply(block);
      }
      verifier.certify(
          head,
          set ->
              set.epoch() == 1
                  || isRebuilt(shard)
                  || hasLostQuorum(head.handovers().get(set.epoch() - 2).next()));
    } catch (InvalidChain invalid) {
      Invariant.check(false, "%s", invalid);
    }
    replay.compare();
    cluster.world().tally().count("ledger blocks verified", head.header().height() + 1);
    head.handovers().stream()
        .skip(1)
        .forEach(
            handover ->
                cluster
                    .world()
                    .tally()
                    .count(
                        handover.isEndorsed()
                            ? "ledger handovers"
                            : "ledger handovers without a quorum"));
  }

  /// Checks that no two ledger records disagree on a transaction's outcome, since an inclusion
  /// proof shows only one of them.
  private void checkOutcome(ChainRecord record) {
    switch (record) {
      case ChainRecord.Committed r -> checkOutcome(r.txn(), true);
      case ChainRecord.Aborted r -> checkOutcome(r.txn(), false);
      case ChainRecord.Ran r -> checkOutcome(r.txn(), r.isCompleted());
      case ChainRecord.Author r -> {
        checkOutcome(r.txn(), true);
        cluster.world().tally().count("ledger authors");
      }
      default -> {}
    }
  }

  private void checkOutcome(TxnId txn, boolean isCommitted) {
    Invariant.check(
        outcomes.computeIfAbsent(txn, _ -> isCommitted) == isCommitted
            || cluster.oracles().outcomes().hasSeenLossOf(txn),
        "the chains have two outcomes of %s",
        txn);
  }

  private SortedMap<ShardId, List<NodeId>> keepers() {
    SortedMap<ShardId, List<NodeId>> keepers = new TreeMap<>();
    ShardMap map = cluster.map().shardMap();
    map.shards().forEach(shard -> keepers.put(shard.id(), shard.replicas()));
    certified.forEach(
        (shard, holders) -> {
          // A lost majority may have held every certificate, and a dissolved shard gets no new one.
          boolean isLost =
              isRebuilt(shard) && cluster.servers().stream().noneMatch(holders::contains);
          if (map.isDissolved(shard) && !isLost) {
            keepers.put(shard, cluster.map().directory());
          }
        });
    return keepers;
  }

  private boolean hasLostQuorum(SignerSet set) {
    return set.members().stream()
            .filter(
                member ->
                    cluster.process(member.server()).isPresent()
                        && member.equals(signer(member.server())))
            .count()
        < set.quorum();
  }

  private SignerSet.Member signer(NodeId server) {
    return new SignerSet.Member(server, cluster.machine(server).volume().ledgerKey().publicKey());
  }

  private boolean isRebuilt(ShardId shard) {
    return Configuration.rebuilds(cluster.oracles().chosenLog().configurations(shard).lastKey())
        > 0;
  }

  private Optional<ChainReader> chain(NodeId server, ShardId shard) {
    return cluster
        .process(server)
        .flatMap(ReplicaStateOracle::shardNode)
        .flatMap(node -> node.ledger().chain(shard));
  }

  private static Stream<Block> blocks(ChainReader chain) {
    return LongStream.rangeClosed(0, chain.head().orElseThrow().header().height())
        .mapToObj(chain::block)
        .flatMap(Optional::stream)
        .map(ArchivedBlock::block);
  }
}
