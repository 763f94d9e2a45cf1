package meridian.commit;

import java.util.List;
import meridian.model.ShardId;

/// The shards that a YES was cast for: what tells one division of a transaction from another (rule
/// H8).
///
/// @param shards empty if a server of an earlier release did not name them
/// @param areInitial whether the cluster began with all of them. Earlier releases say no more than
///   that about such shards, and expect to hear no more
public record Participants(List<ShardId> shards, boolean areInitial) {
  /// Some of the shards that the cluster began with.
  public static final Participants UNNAMED = new Participants(List.of(), true);

  public Participants {
    shards = List.copyOf(shards);
    areInitial |= shards.isEmpty();
  }

  /// Whether two votes may be counted together. A merge of two initial shards gives a transaction
  /// two divisions among initial shards, so the names decide wherever both votes have them.
  public boolean matches(Participants other) {
    return (shards.isEmpty() || other.shards.isEmpty())
        ? areInitial == other.areInitial
        : shards.equals(other.shards);
  }
}
