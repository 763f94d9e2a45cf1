package meridian.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Internal: the recent and planned migrations of key ranges between shards. A cluster makes one
/// migration at a time, so that of two maps one knows all that the other does (rule H1).
///
/// @param count how many were made since the cluster began
/// @param recent the last of them, the oldest first
/// @param plan the next one, while its keys are copied
/// @param withdrawnTarget the shard number that the last withdrawal has used up, or 0. It is not
///   used again, and shards up to it inherit no keys any more (rule H11)
public record Migrations(int count, List<Made> recent, Optional<Plan> plan, int withdrawnTarget) {
  /// Of a cluster whose shards are those that it began with.
  public static final Migrations NONE = new Migrations(0, List.of(), Optional.empty());

  /// Far longer than shards remember outcomes.
  private static final long RECENT_MILLIS = 3_600_000;

  /// Whether the source shard may give a plan up (rule H10).
  public enum Withdrawal {
    /// Some server is of a release that cannot withdraw such a plan.
    NEVER,
    /// If the copy makes no progress.
    IF_STALLED,
    /// An operator wants it.
    REQUESTED
  }

  /// A shard is to cede its last keys, or all of them, to its target.
  ///
  /// @param founders the first members of a target that is new; nobody where it has keys already
  /// @param fence the lowest configuration of the source shard whose requests the target takes
  ///   (rule N23)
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

  /// A shard has ceded keys; none if it has withdrawn the plan. The empty range of a withdrawn
  /// merge lies at the target's first key.
  ///
  /// @param cutoff it still answers for transactions that began up to then (rule H6)
  public record Made(ShardId from, KeyRange keys, Timestamp cutoff) {
    public boolean isWithdrawal() {
      return keys.isEmpty();
    }

    /// Whether its target was new and is dissolved, so that it need not be told.
    public boolean isWithdrawnSplit() {
      return keys.equals(KeyRange.NONE);
    }
  }

  public Migrations {
    recent = List.copyOf(recent);
  }

  /// Of a cluster that has withdrawn no plan.
  public Migrations(int count, List<Made> recent, Optional<Plan> plan) {
    this(count, recent, plan, 0);
  }

  Migrations planning(Plan next) {
    return new Migrations(count, recent, Optional.of(next), withdrawnTarget);
  }

  /// The same with other terms for giving up the plan, if there is one. A merge takes them only
  /// after `withdrawableMerge`, since servers must support that by a feature of its own.
  public Migrations with(Withdrawal terms) {
    return plan.filter(p -> !p.isMerge() || p.withdrawal() != Withdrawal.NEVER)
        .map(p -> planning(p.with(terms)))
        .orElse(this);
  }

  /// The same with a merge that is withdrawn if it stalls, if a merge is planned.
  public Migrations withdrawableMerge() {
    return plan.filter(Plan::isMerge)
        .map(p -> planning(p.with(Withdrawal.IF_STALLED)))
        .orElse(this);
  }

  /// The same with another fence in its plan, if there is one.
  public Migrations withFence(int fence) {
    return plan.map(
            p -> new Plan(p.from(), p.target(), p.keys(), p.founders(), p.withdrawal(), fence))
        .map(this::planning)
        .orElse(this);
  }

  /// Rises with each plan, and again when that is carried out or withdrawn.
  public long stage() {
    return 2L * count + (plan.isPresent() ? 1 : 0);
  }

  /// The last one that was made.
  public Optional<Made> last() {
    return recent.isEmpty() ? Optional.empty() : Optional.of(recent.getLast());
  }

  /// Whether none was made since a transaction began.
  public boolean areBefore(Timestamp begin) {
    return recent.isEmpty() || recent.getLast().cutoff().isBefore(begin);
  }

  /// Whether all are known that were made since a transaction began.
  boolean reachBackTo(Timestamp begin) {
    return recent.size() == count || recent.getFirst().cutoff().isBefore(begin);
  }

  /// The same once the plan is carried out. Cutoffs never decrease.
  Migrations made(Timestamp cutoffMin) {
    return ended(plan.orElseThrow().keys(), cutoffMin, withdrawnTarget);
  }

  /// The same once the plan is withdrawn. That counts as a migration of no keys, so that maps stay
  /// in one order.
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
