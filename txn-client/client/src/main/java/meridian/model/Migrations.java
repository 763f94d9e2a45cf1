package meridian.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Internal: the recent and planned migrations of key ranges between shards. A cluster runs one
/// migration at a time, so the migration histories of two shard maps never diverge (rule H1).
///
/// @param count the number of migrations since the cluster was created
/// @param recent the most recent migrations, oldest first
/// @param plan the next migration, while its keys are being copied
/// @param withdrawnTarget the shard number that the last withdrawn (cancelled) migration retired,
///   or 0: the target's number for a split, and the next unused number for a merge. No new shard
///   gets this number. No keys migrate to shards numbered up to it, since such a shard may hold
///   stale copies from a withdrawn migration, which could bring back deleted values (rule H11)
public record Migrations(int count, List<Made> recent, Optional<Plan> plan, int withdrawnTarget) {
  /// The state of a cluster that has had no migration.
  public static final Migrations NONE = new Migrations(0, List.of(), Optional.empty());

  /// How long a migration stays in `recent`: far longer than shards retain outcomes.
  private static final long RECENT_MILLIS = 3_600_000;

  /// When the source shard may withdraw (cancel) a planned migration, so that it cannot run forever
  /// (rule H10).
  public enum Withdrawal {
    /// Never, because some server runs a release that cannot withdraw such a plan.
    NEVER,
    /// The plan is withdrawn if the copy makes no progress.
    IF_STALLED,
    /// An operator has requested the withdrawal.
    REQUESTED
  }

  /// A planned migration of a shard's last keys, or all its keys, to a target shard.
  ///
  /// @param founders the initial members of a new target; empty if the target already has keys
  /// @param fence the target rejects requests from a source leader whose configuration number is
  ///   below this value. If the source shard is rebuilt, its former leader therefore cannot
  ///   complete a migration that the rebuilt shard withdraws (rule N23)
  public record Plan(
      ShardId from,
      ShardId target,
      KeyRange keys,
      List<NodeId> founders,
      Withdrawal withdrawal,
      int fence) {
    public Plan {
      founders = List.copyOf(founders);
    }

    public Plan(
        ShardId from, ShardId target, KeyRange keys, List<NodeId> founders, Withdrawal withdrawal) {
      this(from, target, keys, founders, withdrawal, 0);
    }

    public Plan(ShardId from, ShardId target, KeyRange keys, List<NodeId> founders) {
      this(from, target, keys, founders, Withdrawal.NEVER);
    }

    /// Whether the target has keys already.
    public boolean isMerge() {
      return founders.isEmpty();
    }

    private Plan with(Withdrawal terms) {
      return new Plan(from, target, keys, founders, terms, fence);
    }

    public boolean concerns(ShardId shard) {
      return from.equals(shard) || target.equals(shard);
    }
  }

  /// A finished migration. Its key range is empty if the plan was withdrawn. The empty range of a
  /// withdrawn merge is located at the target's first key.
  ///
  /// @param cutoff for transactions that began up to this time, the migrated keys still belong to
  ///   the source shard. Otherwise a transaction that the source has executed could be resent to
  ///   the target and execute again (rule H6)
  public record Made(ShardId from, KeyRange keys, Timestamp cutoff) {
    public boolean isWithdrawal() {
      return keys.isEmpty();
    }

    /// Whether this is a withdrawn split. Its new target shard is removed, and need not be
    /// notified.
    public boolean isWithdrawnSplit() {
      return keys.equals(KeyRange.NONE);
    }
  }

  public Migrations {
    recent = List.copyOf(recent);
  }

  /// Creates the state of a cluster that has withdrawn no plan.
  public Migrations(int count, List<Made> recent, Optional<Plan> plan) {
    this(count, recent, plan, 0);
  }

  Migrations planning(Plan next) {
    return new Migrations(count, recent, Optional.of(next), withdrawnTarget);
  }

  /// Returns a copy whose planned migration, if any, has the given withdrawal (cancellation)
  /// policy. A merge is left unchanged until [#withdrawableMerge] has been applied, since
  /// cancelling merges requires a separate server feature.
  public Migrations with(Withdrawal terms) {
    return plan.filter(p -> !p.isMerge() || p.withdrawal() != Withdrawal.NEVER)
        .map(p -> planning(p.with(terms)))
        .orElse(this);
  }

  /// Returns a copy whose planned merge, if any, is withdrawn if it stalls.
  public Migrations withdrawableMerge() {
    return plan.filter(Plan::isMerge)
        .map(p -> planning(p.with(Withdrawal.IF_STALLED)))
        .orElse(this);
  }

  /// Returns a copy whose plan, if any, has the given fence: the lowest configuration number of the
  /// source whose requests the target accepts.
  public Migrations withFence(int fence) {
    return plan.map(
            p -> new Plan(p.from(), p.target(), p.keys(), p.founders(), p.withdrawal(), fence))
        .map(this::planning)
        .orElse(this);
  }

  /// Returns a counter that increases when a migration is planned, and again when it is completed
  /// or withdrawn.
  public long stage() {
    return 2L * count + (plan.isPresent() ? 1 : 0);
  }

  /// Returns the most recent migration, if any.
  public Optional<Made> last() {
    return recent.isEmpty() ? Optional.empty() : Optional.of(recent.getLast());
  }

  /// Whether all migrations precede a transaction that began at `begin`.
  public boolean areBefore(Timestamp begin) {
    return recent.isEmpty() || recent.getLast().cutoff().isBefore(begin);
  }

  /// Whether `recent` includes every migration since `begin`.
  boolean reachBackTo(Timestamp begin) {
    return recent.size() == count || recent.getFirst().cutoff().isBefore(begin);
  }

  /// Returns the state after the plan is completed. Cutoffs never decrease.
  Migrations made(Timestamp cutoffMin) {
    return ended(plan.orElseThrow().keys(), cutoffMin, withdrawnTarget);
  }

  /// Returns the state after the plan is withdrawn. A withdrawal counts as a migration of no keys,
  /// so that shard maps stay totally ordered.
  ///
  /// @param next the number of the next new shard
  Migrations withdrawn(ShardId next) {
    Plan given = plan.orElseThrow();
    if (!given.isMerge()) {
      return ended(KeyRange.NONE, Timestamp.ZERO, given.target().number());
    }
    Key cut = given.keys().end().orElseThrow();
    return ended(KeyRange.of(cut, cut), Timestamp.ZERO, next.number());
  }

  private Migrations ended(KeyRange keys, Timestamp cutoffMin, int lastWithdrawn) {
    Timestamp cutoff = Timestamp.max(cutoffMin, last().map(Made::cutoff).orElse(cutoffMin));
    List<Made> all = new ArrayList<>(recent);
    all.add(new Made(plan.orElseThrow().from(), keys, cutoff));
    while (all.size() > 1 && all.get(1).cutoff().plusMillis(RECENT_MILLIS).isBefore(cutoff)) {
      all.removeFirst();
    }
    return new Migrations(count + 1, all, Optional.empty(), lastWithdrawn);
  }
}
