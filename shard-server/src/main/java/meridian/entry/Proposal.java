package meridian.entry;

import java.util.List;
import meridian.model.NodeId;

/// The metadata of a leaderless vote: its period, its proposer, and whether it is proven.
///
/// @param proposer the replica that voted first (rule O1)
/// @param isProven set only in the proposer's vote, once a majority has voted (rule O3)
/// @param predecessors the commits that must precede this vote in the log (rule O18)
public record Proposal(
    Period period, NodeId proposer, boolean isProven, List<LeaderlessVote.Subject> predecessors) {
  public Proposal {
    predecessors = List.copyOf(predecessors);
  }

  public Proposal(Period period, NodeId proposer, boolean isProven) {
    this(period, proposer, isProven, List.of());
  }
}
