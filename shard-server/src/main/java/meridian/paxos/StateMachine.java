package meridian.paxos;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.storage.LogArchive;

/// The replicated state machine that a group's log drives. The [Replica] calls it, always while
/// handling a message or a tick.
public interface StateMachine {
  /// Applies a chosen entry. Called for every slot in order.
  ///
  /// @return whether it was applied; if not, nothing has changed and it will be offered again
  boolean apply(LogEntry entry, Now now, Effects out);

  /// Called when an entry has been submitted to the disk in this ballot. This replica's vote for it
  /// may be reported once it is durable.
  void accepted(Ballot ballot, LogEntry entry, Effects out);

  /// Called when the log has moved to a higher ballot (rule P5). The tentative votes of lower
  /// ballots are dropped in the same durable step (rule P3).
  ///
  /// @param undecided every entry that is held in the ballot and not yet known to be chosen
  void moved(Ballot ballot, List<LogEntry> undecided, Effects out);

  /// Returns this replica's durable fast-path votes, which its promises include. There are none
  /// without a fast path.
  default List<Tentative> tentatives() {
    return List.of();
  }

  /// Returns the part that a coordinator has sent to this replica, if it is still held. The
  /// leader's entry may omit that content (rule E6).
  ///
  /// @param hash the hash of the requested part
  default Optional<TxnPart> content(TxnId txn, long hash) {
    return Optional.empty();
  }

  /// Returns whether this replica may have cast fast-path votes in the log's ballot, even if it has
  /// lost them.
  default boolean mayHaveVoted() {
    return false;
  }

  /// Returns whether leaderless votes may exist outside the log. If so, copying the leader's log
  /// does not fully repair a damaged replica, which may have lost such a vote (rule O11).
  default boolean mayHaveVotesOutsideLog() {
    return false;
  }

  /// Asks a leader to cast votes only through the log for a while. A damaged member needs that to
  /// recover (rule O11), and so does a membership change.
  default void requestLoggedVoting(Now now) {}

  /// Returns whether this leader may log a new configuration. It may not while binding votes are
  /// cast outside the log, because the new members would lack them (rule O13).
  default boolean mayChangeMembers() {
    return true;
  }

  /// Returns whether a new configuration may omit a member. It may not while one could hold the
  /// last copy of some rows (rule M32).
  default boolean mayRemoveMembers(List<NodeId> next, Now now) {
    return true;
  }

  /// Returns whether an absent replica may hold the last copy of some rows (rule M32).
  default boolean hasGaps() {
    return false;
  }

  /// Returns the last of some unapplied entries that a candidate must apply before it can lead, or
  /// 0. Those entries must prove that it is chosen (rule H18).
  default long slotNeededToLead(List<LogEntry> suffix) {
    return 0;
  }

  /// Returns the first slot that a future member can apply from the log alone. It needs a snapshot
  /// for earlier ones (rule H18).
  default long slotFirstForNewMembers() {
    return 0;
  }

  /// Returns the transactions that a new leader must add to its initial log, because the fast path
  /// may have committed them (rule B2).
  ///
  /// @param logBallot the ballot of that log
  /// @param suffix the end of that log, in order, including all entries that are not applied here
  /// @param promises the promises of the majority that has elected the leader
  /// @return empty if a damaged record prevents the decision for now
  default Optional<List<Command.Prepare>> adoptable(
      Ballot logBallot,
      List<LogEntry> suffix,
      SortedMap<NodeId, PaxosMessage.Promise> promises,
      Now now,
      Effects out) {
    return Optional.of(List.of());
  }

  /// Called when this replica becomes the leader. It holds the ballot's whole log, and may append
  /// from now on.
  void lead(Ballot ballot, Now now, Effects out);

  /// Called when this replica stops leading, to discard all leader-only state.
  void follow(Effects out);

  /// Called when a majority has confirmed this leader after [Leader#probe] issued this number.
  void confirmed(long probe, Now now, Effects out);

  /// Sends a node the current members, and whether it should keep its replica (rule N7).
  default void sendMembers(NodeId to, Effects out) {}

  /// Returns the store of truncated entries that a leader keeps for lagging followers (rule M13).
  default LogArchive archive() {
    return LogArchive.NONE;
  }

  /// Offers a snapshot to a follower that needs truncated entries.
  void offerSnapshot(NodeId follower, Ballot ballot, Effects out);
}
