package meridian.server.http;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.admin.AutomationSettings;
import meridian.admin.ClusterRequest;
import meridian.admin.MigrationPlan;
import meridian.admin.Request;
import meridian.admin.Routes;
import meridian.config.LiveClockSettings;
import meridian.config.LiveSettings;
import meridian.config.MapFile;
import meridian.config.ShardDescriptions;
import meridian.control.PolicyAdmin;
import meridian.directory.Automation;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapJson;
import meridian.directory.PolicyChange;
import meridian.directory.PolledDirectoryValue;
import meridian.model.Key;
import meridian.model.Migrations;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.server.host.ControlPlaneService;
import meridian.server.host.HostedNode;
import meridian.storage.Feature;

/// Admin routes for splits, merges, placement policies and settings.
final class ShardRoutes {
  private final HostedNode node;
  private final ControlPlaneService keeper;

  ShardRoutes(HostedNode node) {
    this.node = node;
    this.keeper = node.map();
  }

  void register(Handlers handlers) {
    handlers.blocking(Routes.SPLIT, (_, request) -> split(request));
    handlers.blocking(Routes.MERGE, (_, request) -> merge(request));
    handlers.blocking(
        Routes.CANCEL_SPLIT, (_, request) -> plan(keeper.admin().cancelSplit(request.dry())));
    handlers.blocking(Routes.POLICY, (_, request) -> policy(request));
    handlers.blocking(Routes.SETTINGS, (_, request) -> settings(request));
    handlers.blocking(Routes.AUTOMATION, (_, request) -> automation(request));
  }

  private MigrationPlan split(ClusterRequest.Split request) throws ChangeRefusedException {
    ShardId shard = MapFile.shard(request.shard());
    Key at = key("at", request.at());
    return plan(change(request, map -> keeper.splitPlanner(map).split(shard, at)));
  }

  private MigrationPlan merge(ClusterRequest.Merge request) throws ChangeRefusedException {
    ShardId shard = MapFile.shard(request.shard());
    ShardId other = MapFile.shard(request.other());
    return plan(
        change(request, keeper.feeds().guard(map -> keeper.splitPlanner(map).merge(shard, other))));
  }

  static Key key(String parameter, String hex) {
    try {
      return MapJson.key(hex);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          "'%s' must be hexadecimal, with two digits per byte, not '%s'".formatted(parameter, hex),
          malformed);
    }
  }

  private static MigrationPlan plan(ClusterMap map) {
    Migrations migrations = map.cuts().migrations();
    return new MigrationPlan(
        migrations.plan().map(ShardDescriptions::migration).orElse(MigrationPlan.NOTHING),
        migrations.count() + (migrations.plan().isPresent() ? 1 : 0));
  }

  /// Applies a change to the cluster map, enabling the `MIGRATIONS` feature if necessary. A feature
  /// cannot be disabled again, so an invalid request must not enable it. While the feature is off,
  /// the change is therefore first tried on this node's copy of the map.
  private ClusterMap change(
      ClusterRequest request,
      PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> change)
      throws ChangeRefusedException {
    if (request.dry() || !node.server().features().isInUse(Feature.MIGRATIONS)) {
      ClusterMap known = keeper.map();
      ClusterMap tried = change.apply(known);
      if (request.dry() || tried.equals(known)) {
        return tried;
      }
    }
    keeper.use(Feature.MIGRATIONS);
    return keeper.cut("requested by an operator", change);
  }

  private String policy(ClusterRequest.SetPolicy request) throws ChangeRefusedException {
    Key prefix = key("prefix", request.prefix());
    if (request.remove()
        && (!request.regions().isEmpty()
            || request.replicas().isPresent()
            || request.commit().isPresent()
            || request.leaderRegion().isPresent()
            || request.survivesRegion().isPresent())) {
      throw new ChangeRefusedException(
          "'remove' removes the whole policy: omit 'region', 'replicas', 'survivesRegion', 'leaderRegion' and 'commit'");
    }
    if (request.remove()) {
      change(request, map -> map.with(map.wishes().with(prefix, Optional.empty())));
      if (!request.dry()) {
        keeper.recordEvent(
            "an operator has removed the policy for " + PolicyAdmin.describe(prefix));
      }
    } else {
      Optional<Boolean> isLeaderless = request.commit().map(PolicyChange::parseCommitMode);
      keeper
          .policies()
          .set(
              new PolicyChange(
                  prefix,
                  placement(request),
                  isLeaderless,
                  request.leaderRegion().map(RegionId::new)),
              request.dry());
    }
    return Handlers.ACCEPTED;
  }

  private static Optional<PolicyChange.Placement> placement(ClusterRequest.SetPolicy request) {
    if ((request.commit().isPresent() || request.leaderRegion().isPresent())
        && request.regions().isEmpty()
        && request.replicas().isEmpty()
        && request.survivesRegion().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new PolicyChange.Placement(
            request.regions().stream().map(RegionId::new).toList(),
            request.replicas().orElseThrow(() -> Request.missing("replicas")),
            request.survivesRegion().orElseThrow(() -> Request.missing("survivesRegion"))));
  }

  private SortedMap<String, String> settings(ClusterRequest.Settings request)
      throws ChangeRefusedException {
    SortedMap<String, String> wanted = new TreeMap<>();
    for (String setting : request.set()) {
      String[] parts = setting.split("=", 2);
      if (parts.length < 2) {
        throw new ChangeRefusedException("'" + setting + "' has no value: expected NAME=VALUE");
      }
      LiveSettings.check(parts[0], parts[1], keeper.map());
      wanted.put(parts[0], parts[1]);
    }
    boolean setsClocks =
        wanted.keySet().stream().anyMatch(name -> name.startsWith(LiveClockSettings.PREFIX));
    PolledDirectoryValue.Change<ClusterMap, ChangeRefusedException> set =
        map -> {
          ClusterMap changed = map.with(map.wishes().with(wanted));
          if (setsClocks) {
            keeper.policies().checkClockBound(changed);
          }
          return changed;
        };
    if (!request.dry() && setsClocks) {
      var _ =
          set.apply(keeper.map()); // Validate first, so that a refused request enables no feature.
      keeper.use(Feature.CLOCK_RULES);
    }
    ClusterMap after = wanted.isEmpty() ? keeper.map() : change(request, set);
    if (!wanted.isEmpty() && !request.dry()) {
      keeper.recordEvent("an operator has set " + wanted);
    }

    return new TreeMap<>(
        LiveSettings.effectiveSettings(
            node.config().cluster(), after, node.server().features()::isInUse));
  }

  private String automation(AutomationSettings request) throws ChangeRefusedException {
    Automation wanted = request.applyTo(keeper.map().automation());
    keeper.use(wanted.splitsOrMerges() ? Feature.MIGRATIONS : Feature.CONFIGURATIONS);
    keeper.change(map -> map.with(wanted));
    return Handlers.ACCEPTED;
  }
}
