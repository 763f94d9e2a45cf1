package meridian.commit;

import java.util.List;
import meridian.entry.Ballot;
import meridian.entry.LeaderlessVote;
import meridian.entry.Period;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.TxnPart;

/// The messages of leaderless shards. They are sent only with the feature `leaderless`.
public sealed interface LeaderlessMessage extends Message {
  ShardId shard();

  @Override
  default boolean waitsForDisk() {
    return switch (this) {
      case PreAccept _ -> true;
      case PreAcceptReply _ -> true;
      case VoteReport _ -> true;
      case Proven _ -> true;
      case CommitNotice _ -> true;
      case Propose _, ProposalRefused _, ReportRequest _ -> false;
      case QuorumRead _, QuorumReadReply _, QuorumReadRefused _ -> false;
    };
  }

  /// A message addressed to a replica of the shard.
  sealed interface ToReplica extends LeaderlessMessage {}

  /// A message addressed to a coordinator.
  sealed interface ToCoordinator extends LeaderlessMessage {}

  /// A coordinator asks its nearest replica to collect a majority's votes.
  record Propose(TxnPart part) implements ToReplica {
    @Override
    public ShardId shard() {
      return part.shard();
    }
  }

  /// Asks a replica to vote for a part. The sender is its proposer, and has already voted durably
  /// (rule O1).
  record PreAccept(TxnPart part, Period period, List<LeaderlessVote.Subject> predecessors)
      implements ToReplica {
    public PreAccept {
      predecessors = List.copyOf(predecessors);
    }

    @Override
    public ShardId shard() {
      return part.shard();
    }
  }

  /// Tells the proposer and the leader whether the sender has voted too.
  record PreAcceptReply(ShardId shard, LeaderlessVote.Subject subject, boolean hasVoted)
      implements ToReplica {}

  /// A proposer tells all members, itself included, that a proof has committed a transaction (rule
  /// O18).
  record CommitNotice(ShardId shard, LeaderlessVote.Subject subject) implements ToReplica {}

  /// The leader asks a replica for a missing [VoteReport].
  record ReportRequest(ShardId shard) implements ToReplica {}

  /// Reports that the sender holds a ballot's log up to a slot, and lists those of its leaderless
  /// votes that a `Claim` entry in that log covers. From these reports the leader determines which
  /// of the claimed parts may already have a majority (rule O8).
  record VoteReport(ShardId shard, Ballot ballot, long slot, List<LeaderlessVote> votes)
      implements ToReplica {
    public VoteReport {
      votes = List.copyOf(votes);
    }
  }

  /// A coordinator asks every replica for one key (rule O12). The answer may show a commit that has
  /// no slot yet (rule O20).
  record QuorumRead(ShardId shard, int generation, long id, Key key) implements ToReplica {}

  /// Tells the coordinator that a majority has voted for the part, which is the shard's YES (rule
  /// O3).
  record Proven(ShardId shard, LeaderlessVote.Subject subject) implements ToCoordinator {}

  /// Declines a leaderless proposal, so the coordinator should ask the leader. This is not a NO
  /// vote: the part may still commit.
  ///
  /// @param isLeaderless false if the sender currently accepts no leaderless proposals at all
  record ProposalRefused(ShardId shard, TxnId txn, boolean isLeaderless) implements ToCoordinator {}

  /// One replica's answer to a [QuorumRead]. The newest answer among a majority in the same period
  /// is the result of a strict read.
  ///
  /// @param members how many replicas vote in the period
  /// @param isUnlogged whether the answer shows a commit that the sender has not applied
  record QuorumReadReply(
      Period period, int members, CoordinatorMessage.ReadReply reply, boolean isUnlogged)
      implements ToCoordinator {
    @Override
    public ShardId shard() {
      return reply.shard();
    }
  }

  /// Reports that a replica cannot answer a [QuorumRead].
  ///
  /// @param isLeaderless false if the sender currently serves no quorum reads at all
  record QuorumReadRefused(ShardId shard, long id, boolean isLeaderless) implements ToCoordinator {}
}
