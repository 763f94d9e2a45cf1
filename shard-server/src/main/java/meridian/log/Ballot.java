package meridian.log;

import meridian.model.NodeId;

/// A numbered claim to lead a group; it belongs to one node for ever, so no two leaders share one.
///
/// @param round its upper bits are the number of the group's [Configuration], so that whoever still
///   lives in an earlier one is below all ballots of a later one, whatever it has counted up to
///   (rule N1)
public record Ballot(long round, NodeId leader) implements Comparable<Ballot> {
  /// Below every ballot that anyone can lead.
  public static final Ballot ZERO = new Ballot(0, NodeId.NONE);

  private static final int ROUND_BITS = 40;

  /// Below every ballot that anyone can lead in a configuration, and above all before it.
  public static Ballot before(int configuration) {
    return new Ballot((long) configuration << ROUND_BITS, NodeId.NONE);
  }

  /// The number of the configuration that this is a ballot of.
  public int configuration() {
    return (int) (round >>> ROUND_BITS);
  }

  public boolean isBelow(Ballot other) {
    return compareTo(other) < 0;
  }

  public boolean isAbove(Ballot other) {
    return compareTo(other) > 0;
  }

  public static Ballot max(Ballot a, Ballot b) {
    return a.isBelow(b) ? b : a;
  }

  /// Written out for the same reason as [NodeId#equals].
  @Override
  public boolean equals(Object other) {
    return other instanceof Ballot ballot && round == ballot.round && leader.equals(ballot.leader);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(round) + leader.hashCode();
  }

  @Override
  public int compareTo(Ballot other) {
    int byRound = Long.compare(round, other.round);
    return byRound != 0 ? byRound : leader.compareTo(other.leader);
  }

  @Override
  public String toString() {
    long within = round - before(configuration()).round;
    return (configuration() == 0 ? "" : configuration() + "/") + within + "." + leader;
  }
}
