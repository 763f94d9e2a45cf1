package meridian.directory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import meridian.directory.ClusterMap.Shard;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Tracks the reported replica copies that a [ReplicaMover] has not ordered: those of an earlier
/// directory leader, and those of operators (rule N31).
final class ForeignCopies {
  /// A copy that is first reported this soon after an election counts as inherited from the
  /// previous directory leader. A later one is an operator's, and is never withdrawn.
  static final long TAKEOVER_MILLIS = 15_000;

  record Copy(Shard shard, List<NodeId> targets) {}

  /// @param running the copies that have not stalled
  /// @param toWithdraw the shards whose inherited copies have just stalled
  record Survey(Map<ShardId, Copy> running, List<Shard> toWithdraw) {}

  private record Progress(long lagMin, long atMillis, boolean isInherited) {}

  /// The shards whose reported copies the mover has ordered. A report outlasts a withdrawal.
  private final Set<ShardId> own = new TreeSet<>();

  private Map<Copy, Progress> progress = Map.of();
  private long electedMillis = Long.MAX_VALUE;

  /// @param moving the shards that the mover is moving
  Survey survey(
      ClusterMap map,
      Predicate<NodeId> isUp,
      ClusterMeasurements reports,
      Set<ShardId> moving,
      ToLongFunction<Shard> stallTimeoutMillis,
      long nowMillis) {
    electedMillis = Math.min(electedMillis, nowMillis);
    own.removeIf(id -> map.shard(id).map(shard -> lags(shard, reports).isEmpty()).orElse(true));
    own.addAll(moving);
    var unseen =
        new Progress(Long.MAX_VALUE, nowMillis, nowMillis - electedMillis < TAKEOVER_MILLIS);
    Map<Copy, Progress> earlier = progress;
    progress = new HashMap<>();
    var survey = new Survey(new TreeMap<>(), new ArrayList<>());
    for (Shard shard : map.shards().values()) {
      ShardId id = shard.shard().id();
      Map<NodeId, Long> lags = lags(shard, reports);
      if (lags.isEmpty() || own.contains(id)) {
        continue;
      }
      var copy = new Copy(shard, List.copyOf(lags.keySet()));
      long lag = Collections.max(lags.values());
      Progress last = earlier.getOrDefault(copy, unseen);
      Progress present =
          lag < last.lagMin() ? new Progress(lag, nowMillis, last.isInherited()) : last;
      progress.put(copy, present);
      boolean hasStalled = nowMillis - present.atMillis() > stallTimeoutMillis.applyAsLong(shard);
      if (hasStalled && present.isInherited()) {
        own.add(id);
        survey.toWithdraw().add(shard);
      } else if (!hasStalled && copy.targets().stream().allMatch(isUp)) {
        survey.running().put(id, copy);
      }
    }
    return survey;
  }

  /// Omits the copies that have become members since the report.
  private static Map<NodeId, Long> lags(Shard shard, ClusterMeasurements reports) {
    Map<NodeId, Long> lags = new TreeMap<>();
    reports.of(shard.shard()).ifPresent(report -> lags.putAll(report.copies()));
    shard.members().forEach(lags::remove);
    return lags;
  }
}
