package meridian.paxos;

import java.util.List;
import meridian.log.Ballot;
import meridian.log.Configuration;
import meridian.log.LogEntry;
import meridian.log.Tentative;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Room;

/// What the replicas of a group say to each other.
///
/// ```
/// newcomer             all others
///    |---- AskStanding --->|      nothing is on my disk: what must I not go back on?
///    |<--- Standing -------|      (durable)
/// candidate            replicas
///    |---- PreVote ------->|      would you let go of your leader?
///    |<--- PreVoteReply ---|
///    |---- Prepare ------->|      phase 1 of a ballot
///    |<--- Promise --------|      (durable) and how long its log is
///    |---- FetchLog ------>|      to the owner of the longest log, if that is not the candidate
///    |<--- LogSuffix ------|
///  leader               followers
///    |---- Accept -------->|      entries, or a heartbeat
///    |<--- Accepted -------|      (durable) the whole log up to a slot
///    |<--- Behind ---------|      entries from an earlier slot on are wanted
///    |<--- Rejected -------|      a higher ballot was promised
///    |<--- BallotWanted ---|      votes were lost that only a new ballot makes up for
///    |---- TakeOver ------>|      please lead now
/// ```
public sealed interface PaxosMessage extends Message {
  ShardId shard();

  /// What tells of a promise, or of what a log holds, waits. A leader's entries do not: its own
  /// vote for them is a message of its own.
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

  /// A replica that starts with nothing asks every other member what it must not go back on (rule
  /// M4); one that has lost something asks its leader whether it has everything again.
  ///
  /// @param life drawn at random when the replica started; the answer repeats it, so that none to a
  ///   former life is taken for one to this
  /// @param isCensus whether the control plane asks, and wants a `Holding` instead (rule N15). An
  ///   earlier release ignores this flag, whereas it would refuse a new message
  record AskStanding(ShardId shard, long life, boolean isCensus) implements PaxosMessage {
    /// Of a replica.
    public AskStanding(ShardId shard, long life) {
      this(shard, life, false);
    }
  }

  /// What a member has promised, and the ballot whose log it holds.
  ///
  /// @param isNewcomer whether it has nothing itself, and still asks
  /// @param ledThrough the last slot of its log if it leads; 0 if not
  record Standing(
      ShardId shard,
      long life,
      Ballot promised,
      Ballot logBallot,
      boolean isNewcomer,
      long ledThrough)
      implements PaxosMessage {}

  /// Asks whether a ballot would be welcome; changes nothing.
  record PreVote(ShardId shard, Ballot ballot) implements PaxosMessage {}

  /// Answers PreVote; `promised` helps a candidate that lags behind to a ballot that has a chance.
  /// With a ballot that is not the receiver's, it reports that ballot's leader as down (rule B11).
  record PreVoteReply(ShardId shard, Ballot ballot, boolean granted, Ballot promised)
      implements PaxosMessage {}

  /// Phase 1a ("Paxos Made Simple", 2.2).
  record Prepare(ShardId shard, Ballot ballot) implements PaxosMessage {}

  /// Phase 1b: nothing below this ballot will be accepted any more.
  ///
  /// @param logBallot the ballot whose log this is (rule P5)
  /// @param slotLast the last slot of it
  /// @param slotFirst the first slot still held; what is before it is in the state
  /// @param chosenThrough the last slot known to be chosen
  /// @param tentatives the durable votes on the fast path of logBallot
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

    /// Of a replica that has cast no vote on the fast path.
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

  /// The candidate wants the log it must adopt, from a slot on.
  record FetchLog(ShardId shard, Ballot ballot, long slotFrom) implements PaxosMessage {}

  /// A piece of that log.
  ///
  /// @param slotPrev the slot before the first entry, and `originPrev` what stands there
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

  /// Phase 2a for a run of slots; without entries, a heartbeat.
  ///
  /// @param barrierSlot where the ballot's barrier stands: who holds all up to it holds this
  ///   ballot's log
  /// @param slotPrev the slot before the first entry, and `originPrev` what stands there
  /// @param bare slots of those entries whose part comes without what it reads and writes: the
  ///   receiver has been sent that by the coordinator (rule E6)
  /// @param slotLast the leader's last slot
  /// @param heldThrough the leader's own vote is durable up to here, its barrier included; or 0
  /// @param chosenThrough every slot up to here is chosen
  /// @param probe repeated in the answer, to confirm that the leader led after it was sent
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

    /// The same without its entries.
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

    /// With whole entries alone, none of which the leader is known to hold.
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

  /// Phase 2b: the log of this ballot is held, durably, up to a slot. With slot 0 the follower has
  /// not come so far as the barrier, and only says that it follows.
  ///
  /// @param room on the follower's disk (rule F1); earlier releases never complain
  record Accepted(ShardId shard, Ballot ballot, long slotLast, long probe, Room room)
      implements PaxosMessage {}

  /// What was sent does not join on to what the follower holds: it wants entries from a slot on.
  record Behind(ShardId shard, Ballot ballot, long slotWanted, long probe)
      implements PaxosMessage {}

  /// A higher ballot was promised.
  record Rejected(ShardId shard, Ballot promised) implements PaxosMessage {}

  /// A member of the electorate has lost votes of this ballot: as long as it lasts, that member can
  /// back no promise.
  record BallotWanted(ShardId shard, Ballot ballot) implements PaxosMessage {}

  /// The leader asks a follower that has everything to lead in its place.
  record TakeOver(ShardId shard, Ballot ballot) implements PaxosMessage {}

  /// An operator asks the leader to hand over to another replica.
  record TransferLeader(ShardId shard, NodeId to) implements PaxosMessage {}

  /// Who the members are: a configuration that was chosen. Nobody takes part in a ballot of one
  /// that he does not know, so that whoever has promised one can tell others, and go on with it.
  ///
  /// @param range and `generation` of the shard, for a node that has no replica yet
  record Members(
      ShardId shard, KeyRange range, int generation, Configuration configuration, Wish wish)
      implements PaxosMessage {}

  /// What is wanted of a node that hears who the members are.
  enum Wish {
    /// To know it.
    KNOW,

    /// To keep a replica from now on, as a member or to become one.
    KEEP,

    /// To erase its replica: the configuration is settled, and it is no member (rule N7).
    LEAVE
  }

  /// An operator wants a group to have other members.
  ///
  /// @param present the number of the configuration that he knows of: whoever has come first has
  ///   changed it
  record ChangeMembers(ShardId shard, int present, List<NodeId> members) implements PaxosMessage {
    public ChangeMembers {
      members = List.copyOf(members);
    }
  }
}
