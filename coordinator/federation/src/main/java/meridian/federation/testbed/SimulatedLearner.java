package meridian.federation.testbed;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.federation.archive.ChainPage;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ChainSource;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.learner.FederatedLearner;
import meridian.federation.learner.FederatedLearnerHost;
import meridian.federation.learner.LearnedChains;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.node.FederatedNode;
import meridian.federation.replica.FederatedReplica;
import meridian.ledger.learner.LearnerCopy;
import meridian.ledger.learner.LearnerReads;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// A production learner with a simulated disk. Its servers answer at its next step.
public final class SimulatedLearner implements FederatedLearnerHost {
  /// Replaces a server's answer.
  public interface Tampering {
    Optional<byte[]> answer(NodeId server, ChainPage honest);
  }

  private static final long RETENTION_MILLIS = 1_000;

  /// An archive loads a sealed segment in the background, and a server waits this long for it.
  private static final int LOAD_STEPS = 3;

  private final FederatedDisk disk = new FederatedDisk();
  private final ConfigurationHistory first;
  private final Optional<CertifiedHeads> heads;
  private final List<String> addresses;
  private final Function<NodeId, Optional<FederatedNode>> nodes;
  private final Deque<Runnable> requests = new ArrayDeque<>();
  private final SortedMap<NodeId, String> accused = new TreeMap<>();
  private Tampering tampering = (_, page) -> Optional.of(page.encode());
  private LearnerCopy copy;
  private LearnedChains chains;
  private FederatedLearner learner;

  /// @param nodes finds a server that is running
  public SimulatedLearner(
      Configuration first,
      Optional<CertifiedHeads> heads,
      List<NodeId> servers,
      Function<NodeId, Optional<FederatedNode>> nodes) {
    this.first = new ConfigurationHistory(first, SignatureScheme.SIMULATED);
    this.heads = heads;
    this.addresses = servers.stream().map(server -> Long.toString(server.number())).toList();
    this.nodes = nodes;
    start();
  }

  private void start() {
    copy = new LearnerCopy(disk.openState(), RETENTION_MILLIS, () -> {});
    chains = new LearnedChains(copy, first, heads);
    learner = new FederatedLearner(chains, addresses, this);
  }

  public void catchUp(ChainSource export) {
    chains.catchUp(export);
  }

  /// Loses everything that is not flushed.
  public void restart() {
    requests.clear();
    start();
  }

  public void tamper(Tampering replacement) {
    tampering = replacement;
  }

  public void step() {
    int due = requests.size();
    learner.poll();
    for (int i = 0; i < due; i++) {
      requests.remove().run();
    }
  }

  /// The newest snapshot, or zero if there is none.
  public Timestamp snapshot() {
    return copy.snapshot().orElse(Timestamp.ZERO);
  }

  /// Reads all rows of the newest snapshot, as a client would.
  public List<Reading.Row> rows() {
    List<Reading.Row> rows = new ArrayList<>();
    Optional<KeyRange> rest = copy.snapshot().map(_ -> KeyRange.ALL);
    while (rest.isPresent()) {
      var read =
          new ClientMessage.Read(
              1,
              List.of(new Reading.Range(rest.get(), 0, false)),
              Reading.Mode.NEAREST,
              1,
              snapshot());
      var done =
          (ClientMessage.ReadDone)
              new LearnerReads(copy).answer(NodeId.NONE, read, new Now(0, 0)).orElseThrow();
      done.results().getFirst().pages().forEach(page -> rows.addAll(page.rows()));
      rest = done.results().getFirst().rest();
    }
    return rows;
  }

  /// The servers that the learner has reported as faulty, with its last reason.
  public SortedMap<NodeId, String> accused() {
    return accused;
  }

  @Override
  public void requestConfigurations(String address, Consumer<Optional<byte[]>> callback) {
    requests.add(
        () ->
            callback.accept(
                nodes
                    .apply(serverAt(address))
                    .map(
                        node ->
                            ConfigurationHistory.encode(
                                node.identity().first().hash(), node.configurations().all()))));
  }

  @Override
  public void requestBlocks(
      String address, ShardId shard, long from, Consumer<Optional<byte[]>> callback) {
    load(serverAt(address), shard, from, LOAD_STEPS, callback);
  }

  private void load(
      NodeId server, ShardId shard, long from, int steps, Consumer<Optional<byte[]>> callback) {
    requests.add(
        () -> {
          Optional<FederatedReplica> holder =
              nodes
                  .apply(server)
                  .flatMap(node -> node.replica(shard))
                  .filter(replica -> replica.isAvailable() && replica.appliedHeight() >= from);
          Optional<ChainPage> page = holder.flatMap(replica -> replica.archive().readFrom(from));
          if (holder.isPresent() && page.isEmpty() && steps > 0) {
            load(server, shard, from, steps - 1, callback);
          } else {
            callback.accept(page.flatMap(honest -> tampering.answer(server, honest)));
          }
        });
  }

  @Override
  public void faulty(String server, String evidence) {
    accused.put(serverAt(server), evidence);
  }

  @Override
  public void warn(String subject, String problem) {}

  private static NodeId serverAt(String address) {
    return new NodeId(Long.parseLong(address));
  }
}
