package meridian.simulate.ledger;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.ledger.dispersal.HeadsAdvertisement;
import meridian.ledger.dispersal.Segment;
import meridian.ledger.dispersal.ShareRequest;
import meridian.ledger.format.Block;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.ledger.format.Heads;
import meridian.ledger.format.LedgerArchive;
import meridian.ledger.format.MerkleTree;
import meridian.ledger.learner.Learner;
import meridian.ledger.learner.LearnerHost;
import meridian.ledger.learner.LearnerReads;
import meridian.ledger.learner.LearnerState;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Now;
import meridian.shard.ShardNode;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.ReplicaStateOracle;
import meridian.storage.CorruptRecord;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// A ledger learner that restarts at random while one server lies or is silent. That server must
/// not corrupt or stall it: each snapshot must match the chosen logs, and the learner may accuse
/// only the liar (rule T3).
final class SimLearner {
  private static final long POLL_MICROS = 500_000;
  private static final long DELAY_MICROS_MAX = 100_000;
  private static final long TIMEOUT_MICROS = 2_000_000;
  private static final long ABSENCE_MICROS_MAX = 8_000_000;
  private static final long RETENTION_MILLIS = 2_000;

  private final SimulatedCluster cluster;
  private final BooleanSupplier mayHaveForked;
  private final SeededRandom chance;
  private final NodeId liar;
  private final StateStore disk = new MemoryDisk(new WireRecordFormat()).openState();
  private LearnerState state = new LearnerState(disk, RETENTION_MILLIS, () -> {});
  private Optional<Learner> learner = Optional.empty();
  private String lastWarning = "";

  /// The hashes of the ledger signer sets that the simulated operator has approved manually. These
  /// sets are genuine, but the previous signers did not endorse them.
  private final Set<Hash> accepted = new LinkedHashSet<>();

  /// @param mayHaveForked whether a rebuild may have lost commits, which ends the checks
  SimLearner(SimulatedCluster cluster, BooleanSupplier mayHaveForked) {
    this.cluster = cluster;
    this.mayHaveForked = mayHaveForked;
    chance = cluster.world().chance("learner");
    liar = new NodeId(chance.between(1, 3));
    cluster.world().after(POLL_MICROS, this::poll);
  }

  boolean hasSnapshot() {
    return state.snapshot().isPresent();
  }

  Optional<String> unsettled() {
    boolean isCurrent =
        state
            .snapshot()
            .filter(at -> !at.isBefore(cluster.oracles().versions().newest()))
            .isPresent();
    return isCurrent || mayHaveForked.getAsBoolean()
        ? Optional.empty()
        : Optional.of("the learner is at " + state.snapshot() + ": " + lastWarning);
  }

  private void poll() {
    if (mayHaveForked.getAsBoolean()) {
      return;
    }
    if (chance.percent(3)) {
      crash();
      cluster.world().after(chance.between(1, ABSENCE_MICROS_MAX), this::poll);
      return;
    }
    operate();
    learner.ifPresent(Learner::poll);
    cluster.world().after(POLL_MICROS, this::poll);
  }

  private void crash() {
    state = new LearnerState(disk, RETENTION_MILLIS, () -> {});
    learner = Optional.empty();
  }

  /// Acts as the learner's operator: supplies the initial chain heads, confirms new signer sets,
  /// and starts the learner.
  private void operate() {
    SortedMap<ShardId, Head> heads = new TreeMap<>();
    boolean hasNewSigners = false;
    for (NodeId server : cluster.servers()) {
      for (Head head :
          archive(server)
              .map(archive -> HeadsAdvertisement.of(List.of(), archive).heads())
              .orElse(List.of())) {
        heads.put(head.header().shard(), head);
        hasNewSigners |=
            accepted.addAll(
                head.handovers().stream()
                    .filter(handover -> !handover.isEndorsed())
                    .map(handover -> handover.next().hash())
                    .toList());
      }
    }
    if (!heads.isEmpty() && !state.isInitialized()) {
      state.initialize(new Heads(heads));
    }
    if (hasNewSigners) {
      crash();
    }
    if (learner.isEmpty() && state.isInitialized()) {
      learner =
          Optional.of(
              new Learner(
                  state,
                  members().stream().map(HeadsAdvertisement.Server::address).toList(),
                  accepted,
                  new Network(state)));
    }
  }

  private List<HeadsAdvertisement.Server> members() {
    return cluster.servers().stream()
        .map(id -> new HeadsAdvertisement.Server(id, Long.toString(id.number())))
        .toList();
  }

  private Optional<LedgerArchive> archive(NodeId server) {
    return cluster.process(server).flatMap(ReplicaStateOracle::shardNode).map(ShardNode::ledger);
  }

  private void check(Timestamp at) {
    boolean reverse = chance.flip();
    SortedMap<Key, Value> shown = new TreeMap<>();
    for (var rest = Optional.of(KeyRange.ALL); rest.isPresent(); ) {
      var read =
          new ClientMessage.Read(
              1,
              List.of(new Reading.Range(rest.get(), chance.nextInt(50), reverse)),
              Reading.Mode.NEAREST,
              1,
              at);
      var reply =
          new LearnerReads(state.copy()).answer(NodeId.NONE, read, new Now(0, 0)).orElseThrow();
      if (!(reply instanceof ClientMessage.ReadDone done)) {
        Invariant.check(
            at.isBefore(state.snapshot().orElseThrow()),
            "the learner refuses its newest snapshot: %s",
            reply);
        return;
      }
      done.results()
          .getFirst()
          .pages()
          .getFirst()
          .rows()
          .forEach(row -> shown.put(row.key(), row.value()));
      rest = done.results().getFirst().rest();
    }
    SortedMap<Key, Value> committed = new TreeMap<>();
    cluster
        .oracles()
        .versions()
        .asOf(KeyRange.ALL, at)
        .forEach((key, row) -> committed.put(key, row.value()));
    Invariant.check(
        shown.equals(committed),
        "the learner shows %s as of %s, and the logs say %s",
        shown,
        at,
        committed);
    cluster.world().tally().count("learner snapshots checked");
  }

  /// The connections of one learner process.
  private final class Network implements LearnerHost {
    private final LearnerState owner;

    Network(LearnerState owner) {
      this.owner = owner;
    }

    @Override
    public void requestOffer(String address, Consumer<Optional<byte[]>> callback) {
      request(
          address,
          archive -> Optional.of(HeadsAdvertisement.of(members(), archive).encode()),
          callback);
    }

    @Override
    public void requestShare(
        String address, ShareRequest request, Consumer<Optional<byte[]>> callback) {
      boolean forges = isLiar(address) && chance.flip();
      request(
          address,
          archive ->
              request
                  .read(archive)
                  .map(segment -> request.answer(forges ? forged(segment) : segment)),
          callback);
    }

    @Override
    public void faulty(String server, String evidence) {
      Invariant.check(
          isLiar(server.substring(server.lastIndexOf(' ') + 1)),
          "the learner names a correct server: %s %s",
          server,
          evidence);
      cluster.world().tally().count("learner named the liar");
    }

    @Override
    public void warn(String subject, String problem) {
      lastWarning = subject + " " + problem;
    }

    private boolean isLiar(String address) {
      return Long.parseLong(address) == liar.number();
    }

    private void request(
        String address,
        Function<LedgerArchive, Optional<byte[]>> handler,
        Consumer<Optional<byte[]>> callback) {
      Optional<byte[]> answer = answer(address, handler);
      cluster
          .world()
          .after(
              chance.between(1, answer.isPresent() ? DELAY_MICROS_MAX : TIMEOUT_MICROS),
              () -> {
                if (owner.equals(state) && !mayHaveForked.getAsBoolean()) {
                  long applied = state.appliedBlocks();
                  callback.accept(answer);
                  state
                      .snapshot()
                      .filter(_ -> state.appliedBlocks() > applied)
                      .ifPresent(
                          at ->
                              check(
                                  at.minusMillis(
                                      chance.flip()
                                          ? 0
                                          : chance.between(0, 2 * RETENTION_MILLIS))));
                }
              });
    }

    private Optional<byte[]> answer(
        String address, Function<LedgerArchive, Optional<byte[]>> handler) {
      if (chance.percent(isLiar(address) ? 25 : 2)) {
        return Optional.empty();
      }
      try {
        Optional<byte[]> answer = archive(new NodeId(Long.parseLong(address))).flatMap(handler);
        if (isLiar(address) && chance.flip()) {
          answer.ifPresent(
              bytes -> bytes[chance.nextInt(bytes.length)] ^= (byte) (1 << chance.nextInt(8)));
        }
        return answer;
      } catch (CorruptRecord _) {
        return Optional.empty();
      }
    }
  }

  /// Replaces the last block by a well-formed one that has an uncommitted write.
  private static Segment forged(Segment segment) {
    List<Block> blocks = new ArrayList<>(segment.blocks());
    Header real = blocks.removeLast().header();
    Value write =
        new ChainRecord.Written(Key.utf8("forged"), real.closed(), Optional.of(Value.EMPTY))
            .encode();
    blocks.add(
        new Block(
            new Header(
                real.shard(),
                real.height(),
                real.closed(),
                1,
                MerkleTree.leaf(write.unsafeBytes()),
                real.parent(),
                real.historyRoot(),
                real.signers()),
            List.of(write)));
    return new Segment(blocks, segment.path());
  }
}
