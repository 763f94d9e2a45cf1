package meridian.participant.group;

import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.paxos.Log;

/// A shard's Paxos log, ballots and members, as one replica sees them.
public interface ReplicatedLog {
  /// This replica's node.
  NodeId self();

  /// The ballot that this replica leads, if it leads.
  Optional<Ballot> leading();

  /// Whether new entries may be appended now: this replica leads and is not handing over.
  boolean mayPropose();

  /// Returns whether this leader's first log entry, its barrier, is chosen.
  boolean barrierChosen();

  /// Appends a command; only while this replica leads.
  ///
  /// @return its slot
  long propose(Command command, Effects out);

  /// Notes that the coordinator has also sent the part in this slot to the electors, so the leader
  /// need not send them its content (rule E6).
  void markSentToElectors(long slot);

  /// Has the leader tell its followers without delay when this slot is chosen.
  void announceWhenChosen(long slot);

  /// Asks a majority to confirm this leader, and returns the probe's number. The state machine is
  /// notified of the confirmation.
  long probe();

  /// Returns the highest promised ballot. Its owner is the likely leader.
  Ballot promised();

  /// Returns the ballot that the log belongs to.
  Ballot logBallot();

  /// Returns the log, with both applied and unapplied entries.
  Log log();

  /// Returns whether damage has made some of this replica's votes unreadable. It must then cast no
  /// fast-path votes.
  boolean isDamaged();

  /// Returns the voting members of a ballot, or an empty list if this replica does not know them.
  List<NodeId> members(Ballot ballot);

  /// Returns the member count to report to coordinators. It is 0 in the initial configuration,
  /// whose size they already know.
  default int reportedMemberCount(Ballot ballot) {
    return ballot.configuration() == 0 ? 0 : members(ballot).size();
  }

  /// Whether this replica leads the newest configuration, and no other is requested.
  boolean hasSettledMembers();

  /// Whether this replica leads, and all these members answer and have nearly caught up.
  boolean areCurrent(List<NodeId> members, Now now);

  /// The newest configuration that this replica knows.
  Configuration configuration();
}
