package meridian.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Which keys have passed from one shard to another lately, and which are about to. A cluster makes
/// one cession at a time, so that of two maps one knows all that the other does (rule H1).
///
/// @param count how many were made since the cluster began
/// @param recent the last of them, the oldest first
/// @param plan the next one, while its keys are copied
public record Cessions(int count, List<Made> recent, Optional<Plan> plan) {
  /// Of a cluster whose shards are those that it began with.
  public static final Cessions NONE = new Cessions(0, List.of(), Optional.empty());

  /// Far longer than shards remember outcomes.
  private static final long RECENT_MILLIS = 3_600_000;

  /// A shard is to cede its last keys, or all of them, to its heir.
  ///
  /// @param founders the first members of an heir that is new; nobody where it has keys already
  public record Plan(ShardId from, ShardId heir, KeyRange keys, List<NodeId> founders) {
    public Plan {
      founders = List.copyOf(founders);
    }

    public boolean concerns(ShardId shard) {
      return from.equals(shard) || heir.equals(shard);
    }
  }

  /// A shard has ceded keys.
  ///
  /// @param cutoff it still answers for transactions that began up to then (rule H6)
  public record Made(ShardId from, KeyRange keys, Timestamp cutoff) {}

  public Cessions {
    recent = List.copyOf(recent);
  }

  /// Rises with each plan, and again when that is carried out.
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
  Cessions made(Timestamp cutoffMin) {
    Plan done = plan.orElseThrow();
    Timestamp cutoff = Timestamp.max(cutoffMin, last().map(Made::cutoff).orElse(cutoffMin));
    List<Made> all = new ArrayList<>(recent);
    all.add(new Made(done.from(), done.keys(), cutoff));
    while (all.size() > 1 && all.get(1).cutoff().plusMillis(RECENT_MILLIS).isBefore(cutoff)) {
      all.removeFirst();
    }
    return new Cessions(count + 1, all, Optional.empty());
  }
}
