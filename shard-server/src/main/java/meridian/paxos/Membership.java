package meridian.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.log.Ballot;
import meridian.log.Configuration;
import meridian.model.Invariant;
import meridian.model.NodeId;

/// Who the members of a group are, as far as one replica knows; it may be none of them, and keep a
/// copy or have to leave. What it knows was chosen: there is one configuration of a number.
public final class Membership {
  private final NodeId self;
  private Configuration newest;

  /// Of a group that has never changed its members.
  ///
  /// @param members the preferred leader first
  public Membership(List<NodeId> members, NodeId self) {
    this(Configuration.first(members), self);
  }

  /// @param newest the last configuration that this replica has heard of
  public Membership(Configuration newest, NodeId self) {
    this.newest = newest;
    this.self = self;
  }

  /// Takes a later configuration for the newest.
  ///
  /// @return whether it is one
  boolean learn(Configuration chosen) {
    Invariant.check(
        chosen.number() != newest.number() || chosen.members().equals(newest.members()),
        "two configurations of one number: %s and %s",
        newest,
        chosen);
    boolean isLater = chosen.number() > newest.number();
    newest = isLater ? chosen : newest;
    return isLater;
  }

  /// The last configuration that this replica has heard of. Its first ballot may not have begun.
  public Configuration newest() {
    return newest;
  }

  /// The members in a ballot, if they are known here.
  public Optional<List<NodeId>> in(Ballot ballot) {
    return switch (newest.number() - ballot.configuration()) {
      case 0 -> Optional.of(newest.members());
      case 1 -> Optional.of(newest.before());
      default -> Optional.empty();
    };
  }

  /// Whether this replica votes in a ballot (rule N4).
  public boolean votesIn(Ballot ballot) {
    return in(ballot).filter(members -> members.contains(self)).isPresent();
  }

  /// Whether this replica and the leader of a ballot are a majority in it.
  boolean twoDecide(Ballot ballot) {
    return votesIn(ballot) && Configuration.majority(in(ballot).orElseThrow()) == 2;
  }

  /// Whether this replica is a member of the newest configuration.
  boolean isMember() {
    return newest.isMember(self);
  }

  public NodeId self() {
    return self;
  }

  /// The members of the newest configuration but this replica.
  public List<NodeId> others() {
    return newest.members().stream().filter(node -> !node.equals(self)).toList();
  }

  /// Everybody whose promise may matter to a ballot of the newest configuration, but this replica
  /// (rule N2).
  public List<NodeId> electors() {
    List<NodeId> all = new ArrayList<>(newest.members());
    newest.before().stream().filter(node -> !all.contains(node)).forEach(all::add);
    all.remove(self);
    return all;
  }

  /// Whether this replica leads the first ballot (rule B5).
  boolean isPreferred() {
    return newest.members().getFirst().equals(self);
  }
}
