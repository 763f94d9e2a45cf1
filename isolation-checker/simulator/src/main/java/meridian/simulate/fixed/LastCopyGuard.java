package meridian.simulate.fixed;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.NodeId;
import meridian.shard.ShardReplica;
import meridian.simulate.kernel.Fault;

/// Keeps a damaged log on one server and a damaged table on another from destroying all copies of a
/// chosen entry. They can do so only while a third replica lacks it. The shard would continue with
/// a gap that never heals (rule M32), but a run must end without damage.
final class LastCopyGuard implements Predicate<Fault> {
  private final FixedCluster cluster;

  /// A run damages at most one log.
  private Optional<NodeId> damagedLog = Optional.empty();

  LastCopyGuard(FixedCluster cluster) {
    this.cluster = cluster;
  }

  /// Returns whether a fault may begin now.
  @Override
  public boolean test(Fault fault) {
    if (fault instanceof Fault.DamagedLog(NodeId node, long _)) {
      boolean isTolerable =
          others(node).stream().noneMatch(this::hasDamagedTable) || areLevel(node);
      damagedLog = Optional.of(node).filter(_ -> isTolerable);
      return isTolerable;
    }
    return !(fault instanceof Fault.Rot rot)
        || damagedLog
            .filter(node -> !node.equals(rot.node()) && !isRepaired(node) && !areLevel(node))
            .isEmpty();
  }

  private List<NodeId> others(NodeId node) {
    return cluster.servers().stream().filter(any -> !any.equals(node)).toList();
  }

  private boolean hasDamagedTable(NodeId server) {
    return !cluster.machine(server).volume().stores().disk().findDamage().isEmpty();
  }

  private boolean isRepaired(NodeId server) {
    return cluster.process(server).isPresent()
        && replicasOn(List.of(server)).stream().noneMatch(one -> one.replica().isDamaged());
  }

  /// Whether all other servers run, and each has the entries that any of them has applied.
  private boolean areLevel(NodeId except) {
    List<ShardReplica> replicas = replicasOn(others(except));
    return others(except).stream().allMatch(server -> cluster.process(server).isPresent())
        && replicas.stream()
            .allMatch(one -> replicas.stream().noneMatch(other -> lags(one, other)));
  }

  private static boolean lags(ShardReplica one, ShardReplica other) {
    return one.shard().id().equals(other.shard().id())
        && one.group().log().slotLast() < other.replica().applied();
  }

  private List<ShardReplica> replicasOn(List<NodeId> servers) {
    return cluster
        .replicas()
        .filter(one -> servers.contains(one.replica().membership().self()))
        .toList();
  }
}
