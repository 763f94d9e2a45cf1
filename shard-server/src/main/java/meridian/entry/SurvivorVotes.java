package meridian.entry;

import java.util.List;
import meridian.model.NodeId;

/// All leaderless votes of some replicas that a rebuild would keep (rule O17).
public record SurvivorVotes(List<NodeId> survivors, List<LeaderlessVote> votes) {
  public static final SurvivorVotes NONE = new SurvivorVotes(List.of(), List.of());

  public SurvivorVotes {
    survivors = List.copyOf(survivors);
    votes = List.copyOf(votes);
  }
}
