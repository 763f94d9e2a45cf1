package meridian.entry;

import java.util.List;
import meridian.model.NodeId;

/// The replicas whose direct votes count on the fast path of a ballot (rule E7), its leader among
/// them. Empty: the ballot has no fast path.
public record Electorate(List<NodeId> members) {
  public static final Electorate EMPTY = new Electorate(List.of());

  public Electorate {
    members = List.copyOf(members);
  }

  public boolean isEmpty() {
    return members.isEmpty();
  }

  public boolean contains(NodeId node) {
    return members.contains(node);
  }

  /// Returns the size of a fast quorum: how many equal votes of the electorate count like a chosen
  /// entry (rule E8). Any two quorums and any majority of the group share a member. If the group
  /// tolerates f failures and the electorate has f + 1 members, all of them are needed.
  ///
  /// @param replicas the size of the group
  public int quorum(int replicas) {
    return (members.size() + faults(replicas)) / 2 + 1;
  }

  /// Returns the threshold for a new leader's recovery of fast-path votes. If at least this many of
  /// the electors that answered hold a vote, it may have reached a fast quorum (rule B2). The
  /// calculation assumes that every elector that has not answered holds the vote too.
  ///
  /// @param replied how many of the electorate's members have answered
  public int adoptionThreshold(int replied, int replicas) {
    return Math.max(1, replied - (members.size() - quorum(replicas)));
  }

  private static int faults(int replicas) {
    return (replicas - 1) / 2;
  }
}
