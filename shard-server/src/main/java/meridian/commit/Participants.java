package meridian.commit;

import java.util.List;
import meridian.model.ShardId;

/// The participants of a transaction, as recorded in a YES vote. Different shard maps can divide
/// one transaction among different shards, and votes for different divisions must not be counted
/// together (rule H8).
///
/// @param shards the participants; empty if the vote did not list them
/// @param areInitial whether every participant is one of the cluster's initial shards. Only then
///   may the list be missing
public record Participants(List<ShardId> shards, boolean areInitial) {
  /// An unspecified subset of the cluster's initial shards.
  public static final Participants UNNAMED = new Participants(List.of(), true);

  public Participants {
    shards = List.copyOf(shards);
    areInitial |= shards.isEmpty();
  }

  /// Returns whether two votes name the same participants, and so may be counted together. If
  /// either vote lacks a list, only `areInitial` can be compared. Otherwise the lists are compared,
  /// since the flag is not enough: after a merge, two different lists can both consist of initial
  /// shards.
  public boolean matches(Participants other) {
    return (shards.isEmpty() || other.shards.isEmpty())
        ? areInitial == other.areInitial
        : shards.equals(other.shards);
  }
}
