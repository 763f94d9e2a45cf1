package meridian.paxos;

import java.util.List;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.DiskSpaceLevel;

/// The Paxos messages between the replicas of a group.
///
/// ```
/// empty replica        all others
///    |---- AskStanding --->|      which promises must it honor?
///    |<--- Standing -------|      (durable)
/// candidate            replicas
///    |---- PreVote ------->|      would they promise a new ballot?
///    |<--- PreVoteReply ---|
///    |---- Prepare ------->|      phase 1 of a ballot
///    |<--- Promise --------|      (durable) includes the log's length
///    |---- FetchLog ------>|      to the owner of the best log, if that is not the candidate
///    |<--- LogSuffix ------|
///  leader               followers
///    |---- Accept -------->|      entries, or a heartbeat
///    |<--- Accepted -------|      (durable) the whole log up to a slot
///    |<--- Behind ---------|      requests entries from an earlier slot on
///    |<--- Rejected -------|      a higher ballot was promised
///    |<--- BallotWanted ---|      tentative votes were lost, so a new ballot is needed
///    |---- TakeOver ------>|      hands over the leadership
/// ```
public sealed interface PaxosMessage extends Message {
  ShardId shard();

  /// A message that reveals a promise or a log's contents is sent only after the log is synced. An
  /// `Accept` need not wait, since the leader's own vote is a separate message.
  @Override
  default boolean waitsForDisk() {
    return switch (this) {
      case Standing m -> true;
      case PreVoteReply m -> true;
      case Prepare m -> true;
      case Promise m -> true;
      case FetchLog m -> true;
      case LogSuffix m -> true;
      case Accepted m -> true;
      case Behind m -> true;
      case Rejected m -> true;
      case BallotWanted m -> true;
      case AskStanding m -> false;
      case PreVote m -> false;
      case Accept m -> false;
      case TakeOver m -> false;
      case TransferLeader m -> false;
      case Members m -> false;
      case ChangeMembers m -> false;
    };
  }

  /// Requests a replica's promise and log status. A replica with an empty disk asks all other
  /// members, so that it breaks no forgotten promise (rule M4). A damaged replica asks its leader,
  /// to learn whether its log is complete again.
  ///
  /// @param life an incarnation number, drawn at random when the replica starts. The answer repeats
  ///   it, so that answers from before a restart are ignored
  /// @param isCensus whether the control plane asks, and wants a `Holding` instead (rule N15)
  record AskStanding(ShardId shard, long life, boolean isCensus) implements PaxosMessage {
    /// Creates a request from a recovering replica, rather than from the control plane.
    public AskStanding(ShardId shard, long life) {
      this(shard, life, false);
    }
  }

  /// Answers [AskStanding] with the sender's promise and the ballot of its log.
  ///
  /// @param isNewcomer whether the sender also has an empty disk, and has not joined yet
  /// @param ledThrough the last slot of the sender's log if it leads; otherwise 0
  record Standing(
      ShardId shard,
      long life,
      Ballot promised,
      Ballot logBallot,
      boolean isNewcomer,
      long ledThrough)
      implements PaxosMessage {}

  /// Asks whether the receiver would promise a ballot. It changes no promise.
  record PreVote(ShardId shard, Ballot ballot) implements PaxosMessage {}

  /// Answers [PreVote]; `promised` lets an outdated candidate choose a high enough ballot. If the
  /// ballot is not the receiver's own, the message instead reports that ballot's leader as down
  /// (rule B11).
  record PreVoteReply(ShardId shard, Ballot ballot, boolean granted, Ballot promised)
      implements PaxosMessage {}

  /// Phase 1a ("Paxos Made Simple", 2.2).
  record Prepare(ShardId shard, Ballot ballot) implements PaxosMessage {}

  /// Phase 1b: the sender will accept nothing below this ballot.
  ///
  /// @param logBallot the ballot that the sender's log belongs to (rule P5)
  /// @param slotLast the last slot of that log
  /// @param slotFirst the first slot still held; the state has the effects of earlier ones
  /// @param chosenThrough the last slot known to be chosen
  /// @param tentatives the sender's durable fast-path votes in `logBallot`
  record Promise(
      ShardId shard,
      Ballot ballot,
      Ballot logBallot,
      long slotLast,
      long slotFirst,
      long chosenThrough,
      List<Tentative> tentatives)
      implements PaxosMessage {
    public Promise {
      tentatives = List.copyOf(tentatives);
    }

    /// Creates a promise without fast-path votes.
    public Promise(
        ShardId shard,
        Ballot ballot,
        Ballot logBallot,
        long slotLast,
        long slotFirst,
        long chosenThrough) {
      this(shard, ballot, logBallot, slotLast, slotFirst, chosenThrough, List.of());
    }
  }

  /// A candidate's request for the log that it must adopt, from a slot on.
  record FetchLog(ShardId shard, Ballot ballot, long slotFrom) implements PaxosMessage {}

  /// Answers [FetchLog] with consecutive entries.
  ///
  /// @param slotPrev the slot before the first entry; `originPrev` is the origin of its entry
  /// @param slotLast the last slot of the whole log
  record LogSuffix(
      ShardId shard,
      Ballot ballot,
      Ballot logBallot,
      long slotPrev,
      Ballot originPrev,
      List<LogEntry> entries,
      long slotLast)
      implements PaxosMessage {
    public LogSuffix {
      entries = List.copyOf(entries);
    }
  }

  /// Phase 2a for consecutive slots. Without entries, it is a heartbeat.
  ///
  /// @param barrierSlot the slot of the ballot's barrier. A replica with all entries up to it holds
  ///   this ballot's log
  /// @param slotPrev the slot before the first entry; `originPrev` is the origin of its entry
  /// @param bare the slots whose entries omit their reads and writes, which the coordinator has
  ///   sent to the receiver (rule E6)
  /// @param slotLast the leader's last slot
  /// @param heldThrough the slot up to which the leader's own log is durable; 0 until that includes
  ///   its barrier
  /// @param chosenThrough every slot up to this one is chosen
  /// @param probe a number that the answer repeats, to confirm that the sender was still the leader
  record Accept(
      ShardId shard,
      Ballot ballot,
      long barrierSlot,
      long slotPrev,
      Ballot originPrev,
      List<LogEntry> entries,
      List<Long> bare,
      long slotLast,
      long heldThrough,
      long chosenThrough,
      long probe)
      implements PaxosMessage {
    public Accept {
      entries = List.copyOf(entries);
      bare = List.copyOf(bare);
    }

    /// Returns a copy without entries.
    public Accept asHeartbeat() {
      return new Accept(
          shard,
          ballot,
          barrierSlot,
          slotPrev,
          originPrev,
          List.of(),
          List.of(),
          slotLast,
          heldThrough,
          chosenThrough,
          probe);
    }

    /// Creates a message whose entries all have their content, and which reports no slot as durable
    /// at the leader.
    public Accept(
        ShardId shard,
        Ballot ballot,
        long barrierSlot,
        long slotPrev,
        Ballot originPrev,
        List<LogEntry> entries,
        long slotLast,
        long chosenThrough,
        long probe) {
      this(
          shard,
          ballot,
          barrierSlot,
          slotPrev,
          originPrev,
          entries,
          List.of(),
          slotLast,
          0,
          chosenThrough,
          probe);
    }
  }

  /// Phase 2b: the sender holds this ballot's log durably up to a slot. Slot 0 means that it
  /// follows this leader, but has not reached the barrier.
  ///
  /// @param room the free space on the follower's disk (rule F1)
  record Accepted(ShardId shard, Ballot ballot, long slotLast, long probe, DiskSpaceLevel room)
      implements PaxosMessage {}

  /// Requests the entries from a slot on, because those received do not continue the follower's
  /// log.
  record Behind(ShardId shard, Ballot ballot, long slotWanted, long probe)
      implements PaxosMessage {}

  /// Rejects a request, because the sender has promised a higher ballot.
  record Rejected(ShardId shard, Ballot promised) implements PaxosMessage {}

  /// Asks the leader for a new ballot. The sender is an elector that has lost its tentative votes,
  /// and cannot promise to other candidates while this ballot lasts.
  record BallotWanted(ShardId shard, Ballot ballot) implements PaxosMessage {}

  /// Hands over the leadership to a follower that holds the whole log.
  record TakeOver(ShardId shard, Ballot ballot) implements PaxosMessage {}

  /// An operator asks the leader to hand over to another replica.
  record TransferLeader(ShardId shard, NodeId to) implements PaxosMessage {}

  /// Announces a chosen configuration. A replica promises a ballot only if it knows that ballot's
  /// configuration. So if the ballot's leader fails, any replica that has promised the ballot can
  /// announce the members to the others.
  ///
  /// @param range the shard's keys which, with `generation`, let a node create its replica
  record Members(
      ShardId shard, KeyRange range, int generation, Configuration configuration, Wish wish)
      implements PaxosMessage {}

  /// What the receiver of [Members] should do.
  enum Wish {
    /// Only record the configuration.
    KNOW,

    /// Keep a replica, as a current or future member.
    KEEP,

    /// Erase its replica: it is not a member, and the configuration has chosen a barrier (rule N7).
    LEAVE
  }

  /// An operator's request to change a group's members.
  ///
  /// @param present the configuration number that the sender knows. The request is ignored if
  ///   another change has completed first
  record ChangeMembers(ShardId shard, int present, List<NodeId> members) implements PaxosMessage {
    public ChangeMembers {
      members = List.copyOf(members);
    }
  }
}
