package meridian.simulate.federation;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.federation.entry.Request;
import meridian.federation.replica.FederatedReplica;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Prunes shard 0 while the attacks continue, if possible behind the back of one honest server
/// (rule T32). It ends a run, since an audit needs all blocks.
///
/// @param await runs the simulation until there is no obstacle
record FederatedPruning(FederatedCluster cluster, Consumer<Supplier<Optional<String>>> await) {
  private static final long COMPACTION_MICROS = 1_000_000_000;

  void run() {
    List<FederatedMachine> all =
        cluster.honest().stream()
            .filter(site -> site.identity().shards().contains(ShardId.DIRECTORY))
            .toList();
    FederatedMachine absent = all.getLast();
    if (all.size() > replica(absent).agreement().committee().quorum()) {
      absent.machine().crash();
    }
    List<FederatedMachine> running = all.stream().filter(site -> site.machine().isUp()).toList();
    long below = compactBeyond(replica(all.getFirst()).appliedHeight(), running);
    awaitAll(
        running,
        "does not prune",
        site -> {
          if (replica(site).archive().mayPruneBelow(below)
              && !replica(site).validatorState().pruning().latest().containsKey(site.id())) {
            submit(site, time -> new Request.Prune(time, below));
          }
          return replica(site).archive().firstHeight() == below;
        });
    if (!absent.machine().isUp()) {
      absent.machine().boot();
      cluster.count(FederatedCoveragePoint.PRUNINGS_BESIDE_AN_ABSENTEE);
    }
    awaitAll(
        all,
        "does not pass the pruned blocks",
        site ->
            replica(site).isAvailable()
                && replica(site).archive().firstHeight() == below
                && replica(site).archive().backlog() == 0);
    cluster.count(FederatedCoveragePoint.PRUNINGS);
  }

  /// Ends segments with checkpoints, ages them, and returns the height below which they can be
  /// pruned.
  private long compactBeyond(long height, List<FederatedMachine> running) {
    FederatedMachine first = running.getFirst();
    while (replica(first).archive().prunableBelow() <= height + 2) {
      long start = replica(first).appliedHeight();
      Invariant.check(start < height + 2_000, "liveness: %s compacts nothing", first.id());
      running.forEach(site -> submit(site, time -> new Request.Retain(time, Timestamp.MAX, true)));
      awaitAll(running, "commits nothing", site -> replica(site).appliedHeight() > start + 8);
      cluster.skipTime(COMPACTION_MICROS);
    }
    return replica(first).archive().prunableBelow();
  }

  private void awaitAll(
      List<FederatedMachine> sites, String problem, Predicate<FederatedMachine> isDone) {
    await.accept(
        () -> {
          List<NodeId> waiting =
              sites.stream().filter(isDone.negate()).map(FederatedMachine::id).toList();
          return waiting.isEmpty() ? Optional.empty() : Optional.of(waiting + " " + problem);
        });
  }

  private static void submit(FederatedMachine site, Function<Timestamp, Request> request) {
    site.call(
        (_, now, _) -> {
          var _ = replica(site).submit(request.apply(Timestamp.ofMicros(now.wallMicros())), now);
        });
  }

  private static FederatedReplica replica(FederatedMachine site) {
    return site.node().flatMap(node -> node.replica(ShardId.DIRECTORY)).orElseThrow();
  }
}
