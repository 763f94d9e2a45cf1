package meridian.commit;

import java.util.List;
import java.util.Optional;
import meridian.log.Ballot;
import meridian.log.Electorate;
import meridian.model.AbortReason;
import meridian.model.ChangePage;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.txn.Reading;

/// What the replicas of a shard tell a coordinator.
public sealed interface CoordinatorMessage extends Message {
  ShardId shard();

  /// Votes and promises wait. All else that is told is chosen, so that a majority holds it.
  @Override
  default boolean waitsForDisk() {
    return switch (this) {
      case Voted m -> true;
      case PromisedTo m -> true;
      case Status m -> false;
      case WhatBecameOf m -> false;
      case NotLeader m -> false;
      case Busy m -> false;
      case ReadReply m -> false;
      case ReadRefused m -> false;
      case ReadAtVote m -> false;
      case ReadTooOld m -> false;
      case ChangesReply m -> false;
      case ChangesRefused m -> false;
      case MapReply m -> false;
    };
  }

  /// Entries that this replica holds durably in a ballot. When a majority says so of one (ballot,
  /// slot), the vote in it is chosen (rule C2). And tentative votes in that ballot, which count on
  /// the fast path.
  ///
  /// @param electorate of the ballot
  /// @param members how many vote in the ballot (rule N5); 0 for as many as the cluster began with
  record Voted(ShardId shard, Ballot ballot, Electorate electorate, List<Vote> votes, int members)
      implements CoordinatorMessage {
    public Voted {
      votes = List.copyOf(votes);
    }

    /// Of a group that has never changed its members.
    public Voted(ShardId shard, Ballot ballot, Electorate electorate, List<Vote> votes) {
      this(shard, ballot, electorate, votes, 0);
    }

    /// In a ballot without a fast path.
    public Voted(ShardId shard, Ballot ballot, List<Vote> votes) {
      this(shard, ballot, Electorate.EMPTY, votes);
    }
  }

  /// A shard's vote on a transaction and where in its log it stands.
  ///
  /// @param slot 0 with a tentative vote, which stands in no log
  /// @param hash of the part that was voted on; 0 with a refusal
  record Vote(long slot, TxnId txn, long hash, Choice choice) {}

  /// YES at a timestamp, or NO for a reason.
  sealed interface Choice {
    /// Prepared at a timestamp.
    ///
    /// @param fast whether it is also the leader's vote on the fast path (rule L3)
    record Yes(Timestamp ts, boolean fast) implements Choice {
      public Yes(Timestamp ts) {
        this(ts, false);
      }
    }

    /// A member of the electorate would have it prepared at this timestamp (rule E4). Without the
    /// leader's fast YES it proves nothing.
    record Tentative(Timestamp ts) implements Choice {}

    /// Committed by this shard alone at a timestamp (rule L8).
    record Done(Timestamp ts) implements Choice {}

    /// Refused.
    record No(AbortReason reason) implements Choice {}
  }

  /// The answer to a question about a transaction, from chosen entries (rule R1).
  record Status(ShardId shard, TxnId txn, TxnStatus status) implements CoordinatorMessage {}

  /// Asked of the coordinator by a shard whose transaction has been undecided for long; the answer,
  /// if it still knows, is Decided.
  record WhatBecameOf(ShardId shard, TxnId txn) implements CoordinatorMessage {}

  /// This replica does not lead; perhaps another does.
  record NotLeader(ShardId shard, Ballot ballot, Optional<TxnId> txn, long readId)
      implements CoordinatorMessage {}

  /// Nothing was done, since too much is waiting; ask again after a while.
  record Busy(ShardId shard, TxnId txn, long retryAfterMicros, String why)
      implements CoordinatorMessage {}

  /// Rows, in the order of the ranges asked for.
  ///
  /// @param strong whether the answer needs no validation to be strictly serializable
  /// @param ballot zero, or the ballot of a leader that has asked nobody whether it still leads:
  ///   then the answer is only strong if a majority has promised that one since the read began, and
  ///   no later one
  /// @param deletion the largest timestamp of a deletion that the pages show by leaving a key out
  record ReadReply(
      ShardId shard,
      long id,
      List<Reading.Page> pages,
      boolean strong,
      Ballot ballot,
      Timestamp deletion)
      implements CoordinatorMessage {
    public ReadReply {
      pages = List.copyOf(pages);
    }

    /// Strong or not by itself.
    public ReadReply(ShardId shard, long id, List<Reading.Page> pages, boolean strong) {
      this(shard, id, pages, strong, Ballot.ZERO, Timestamp.ZERO);
    }
  }

  /// Answers WhoLeads: what was promised when that arrived.
  ///
  /// @param members as in Voted
  record PromisedTo(ShardId shard, long id, Ballot ballot, int members)
      implements CoordinatorMessage {
    /// Of a group that has never changed its members.
    public PromisedTo(ShardId shard, long id, Ballot ballot) {
      this(shard, id, ballot, 0);
    }
  }

  /// This replica cannot answer now; another may.
  record ReadRefused(ShardId shard, long id, String why) implements CoordinatorMessage {}

  /// What a leader's vote has read, as of the vote's own slot (rule S7). It shows what may not be
  /// chosen yet: to be believed only once the vote is, in this ballot and this slot (rule C2).
  ///
  /// @param deletion as in a ReadReply
  record ReadAtVote(
      ShardId shard,
      TxnId txn,
      Ballot ballot,
      long slot,
      List<Reading.Page> pages,
      Timestamp deletion)
      implements CoordinatorMessage {
    public ReadAtVote {
      pages = List.copyOf(pages);
    }
  }

  /// No replica that has collected as much can answer: what was asked for is older than the
  /// horizon.
  record ReadTooOld(ShardId shard, long id, Timestamp horizon) implements CoordinatorMessage {}

  /// Answers ChangesRequest.
  record ChangesReply(ShardId shard, long id, ChangePage page) implements CoordinatorMessage {}

  /// A replica cannot answer a ChangesRequest.
  ///
  /// @param horizon the replica's, if the cursor is too old; zero if another replica may answer
  record ChangesRefused(ShardId shard, long id, Timestamp horizon) implements CoordinatorMessage {}

  /// A shard map: for who has asked the directory, or goes by a map that lacks a migration.
  record MapReply(ShardId shard, long id, ShardMap map) implements CoordinatorMessage {}
}
