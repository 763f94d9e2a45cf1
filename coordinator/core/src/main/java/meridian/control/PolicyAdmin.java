package meridian.control;

import java.util.Optional;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.Policy;
import meridian.directory.PolicyChange;
import meridian.directory.ReplicaPlanner;
import meridian.entry.Period;
import meridian.model.Key;
import meridian.storage.Feature;
import meridian.txn.PlacementRequest;

/// Sets placement and commit policies, and refuses leaderless ones that could not take effect.
/// Safety does not depend on these checks: a leader never starts a leaderless period in such cases,
/// for example under a clock bound (rule O15).
public final class PolicyAdmin {
  private final ControlPlaneHost host;
  private final LocalClusterMap local;

  public PolicyAdmin(ControlPlaneHost host, LocalClusterMap local) {
    this.host = host;
    this.local = local;
  }

  /// Applies a policy change. Validates it against the local map first, so that an invalid request
  /// enables no feature.
  public void set(PolicyChange change, boolean isDry) throws ChangeRefusedException {
    Policy expected = change.policyIn(local.map());
    checkCommitMode(expected);
    // Check placement only if it is new or changed, so that the commit mode can change while
    // servers are down.
    if (change.placement().isPresent()
        || change.leaderRegion().isPresent()
        || !local.map().wishes().policies().containsKey(change.prefix())) {
      new ClusterAdmin(host, local).planner().check(expected);
    }
    if (isDry) {
      return;
    }
    if (expected.isLeaderless()) {
      local.use(Feature.LEADERLESS);
    }
    local.use(Feature.MIGRATIONS);
    local.change(
        map -> {
          Policy policy = change.policyIn(map);
          checkCommitMode(policy, map);
          return map.with(map.wishes().with(policy.prefix(), Optional.of(policy)));
        });
    local.recordEvent("an operator has set the policy for " + describe(change.prefix()));
  }

  /// Sets or removes the policy of a SQL tablespace, and returns whether that has taken effect. An
  /// existing policy is kept, since an operator may have chosen it.
  public boolean place(PlacementRequest request, boolean isDry) throws ChangeRefusedException {
    Key prefix = request.prefix();
    if (request.regions().isEmpty()) {
      if (!isDry) {
        local.change(map -> map.with(map.wishes().with(prefix, Optional.empty())));
      }
      return true;
    }
    if (!local.map().wishes().policies().containsKey(prefix)) {
      local.refresh(); // a restore may have just stored one
    }
    if (!local.map().wishes().policies().containsKey(prefix)) {
      var placement =
          new PolicyChange.Placement(
              request.regions(), request.replicas(), request.survivesRegion());
      var change =
          new PolicyChange(
              prefix,
              Optional.of(placement),
              Optional.of(false),
              Optional.of(request.regions().getFirst()));
      checkEnoughServers(change);
      set(change, isDry);
    }
    return isMet(prefix);
  }

  /// Refuses for good a policy that all servers together cannot meet. A client would repeat a
  /// temporary refusal until its timeout, and might then report only that.
  private void checkEnoughServers(PolicyChange change) throws ChangeRefusedException {
    try {
      new ReplicaPlanner(local.map(), _ -> true).check(change.policyIn(local.map()));
    } catch (ChangeRefusedException refusal) {
      throw new ChangeRefusedException(String.valueOf(refusal.getMessage()));
    }
  }

  /// Whether a prefix has a policy, and its own shards with the required replicas.
  public boolean isMet(Key prefix) throws ChangeRefusedException {
    return Optional.ofNullable(local.map().wishes().policies().get(prefix))
        .filter(new ClusterAdmin(host, local).planner()::isMet)
        .isPresent();
  }

  /// Refuses a new or restored policy whose commit mode this cluster cannot have.
  public void checkCommitMode(Policy policy) throws ChangeRefusedException {
    checkCommitMode(policy, local.map());
  }

  private void checkCommitMode(Policy policy, ClusterMap map) throws ChangeRefusedException {
    if (!policy.isLeaderless()) {
      return;
    }
    String subject = "leaderless commits for " + describe(policy.prefix());
    if (!Period.isPossibleWith(policy.replicas())) {
      throw new ChangeRefusedException(
          "%s require 3 or 5 replicas, not %d: change --replicas, or use --commit leader"
              .formatted(subject, policy.replicas()));
    }
    if (host.wantedClocks(map).isKnown()) {
      throw new ChangeRefusedException(
          subject
              + " cannot be combined with a clock bound: run `meridian admin settings clocks.bound=none` first");
    }
    if (host.isInUse(Feature.LEADERLESS)) {
      return;
    }
    if (host.self().isEmpty()) {
      throw new ChangeRefusedException(
          "a standalone coordinator cannot set the first leaderless policy: connect to a server");
    }
  }

  /// Refuses a map with new clock settings if it has both a bound and a leaderless policy.
  public void checkClockBound(ClusterMap map) throws ChangeRefusedException {
    for (Policy policy : map.wishes().policies().values()) {
      if (policy.isLeaderless() && host.wantedClocks(map).isKnown()) {
        throw new ChangeRefusedException(
            "a clock bound cannot be combined with the leaderless policy for %s: run `meridian admin policy PREFIX --commit leader` first"
                .formatted(describe(policy.prefix())));
      }
    }
  }

  public static String describe(Key prefix) {
    return prefix.isEmpty() ? "all keys" : prefix.toString();
  }
}
