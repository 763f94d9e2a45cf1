package meridian.commit;

import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.Electorate;
import meridian.model.AbortReason;
import meridian.model.ChangePage;
import meridian.model.Loops;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.StageAnswer;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.txn.Reading;
import meridian.txn.Turns;

/// The messages that the replicas of a shard send to a coordinator.
public sealed interface CoordinatorMessage extends Message {
  ShardId shard();

  /// Votes and promises are sent only after the log is synced. The other messages rely only on
  /// chosen entries, which a majority already holds.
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
      case ReadQueued m -> false;
      case FromStage m -> false;
      case ReadAtVote m -> false;
      case ReadTooOld m -> false;
      case ChangesReply m -> false;
      case ChangesRefused m -> false;
      case MapReply m -> false;
    };
  }

  /// Reports the votes that this replica holds durably in a ballot. A logged vote is chosen once a
  /// majority reports the same ballot and slot (rule C2). The ballot's tentative votes, which count
  /// on the fast path, are included.
  ///
  /// @param electorate the ballot's electorate
  /// @param members the number of voting replicas in the ballot, which sets the quorum size (rule
  ///   N5); 0 for the cluster's initial number
  record Voted(ShardId shard, Ballot ballot, Electorate electorate, List<Vote> votes, int members)
      implements CoordinatorMessage {
    public Voted {
      votes = List.copyOf(votes);
    }

    /// Creates a report for a group that has never changed its members.
    public Voted(ShardId shard, Ballot ballot, Electorate electorate, List<Vote> votes) {
      this(shard, ballot, electorate, votes, 0);
    }

    /// Creates a report for a ballot without a fast path.
    public Voted(ShardId shard, Ballot ballot, List<Vote> votes) {
      this(shard, ballot, Electorate.EMPTY, votes);
    }
  }

  /// A shard's vote on a transaction, and its position in the log.
  ///
  /// @param slot 0 for a tentative vote, which is not in the log
  /// @param hash the hash of the part that was voted on; 0 for a NO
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

    /// An elector's durable vote to prepare the transaction at this timestamp (rule E4). It proves
    /// nothing without the leader's fast YES.
    record Tentative(Timestamp ts) implements Choice {}

    /// A single-shard transaction, committed in one phase at this timestamp (rule L8).
    record Done(Timestamp ts) implements Choice {}

    /// The shard has refused the transaction.
    record No(AbortReason reason) implements Choice {}
  }

  /// Answers a query about a transaction. It is based only on chosen entries, so no later leader
  /// can contradict it (rule R1).
  record Status(ShardId shard, TxnId txn, TxnStatus status) implements CoordinatorMessage {}

  /// Asks a coordinator for the outcome of a transaction that has been undecided for too long. The
  /// coordinator answers with `Decided` if it still knows the outcome.
  record WhatBecameOf(ShardId shard, TxnId txn) implements CoordinatorMessage {}

  /// The sender is not the leader. The ballot names the replica that may be.
  record NotLeader(ShardId shard, Ballot ballot, Optional<TxnId> txn, long readId)
      implements CoordinatorMessage {}

  /// The leader is overloaded and has done nothing. The coordinator should retry after the delay.
  record Busy(ShardId shard, TxnId txn, long retryAfterMicros, String why)
      implements CoordinatorMessage {}

  /// The rows that a read has found, in the order of the requested ranges.
  ///
  /// @param strong whether the answer is strictly serializable without validation
  /// @param ballot zero, or the ballot of a leader that has not confirmed its leadership. In that
  ///   case the answer is strict only if, after the read began, a majority reports this ballot as
  ///   its highest promise
  /// @param deletion the newest deletion timestamp among the deleted keys that the pages omit
  record ReadReply(
      ShardId shard,
      long id,
      List<Reading.Page> pages,
      boolean strong,
      Ballot ballot,
      Timestamp deletion,
      Turns.Answer turns)
      implements CoordinatorMessage {
    public ReadReply {
      pages = List.copyOf(pages);
    }

    /// Creates the reply to a request without a claim.
    public ReadReply(
        ShardId shard,
        long id,
        List<Reading.Page> pages,
        boolean strong,
        Ballot ballot,
        Timestamp deletion) {
      this(shard, id, pages, strong, ballot, deletion, Turns.Answer.NONE);
    }

    /// Creates a reply that needs no confirmation from followers.
    public ReadReply(ShardId shard, long id, List<Reading.Page> pages, boolean strong) {
      this(shard, id, pages, strong, Ballot.ZERO, Timestamp.ZERO);
    }

    /// Creates the reply to a request of the ceiling, whose pages have no rows (rule S19).
    public static ReadReply ofCeiling(
        ParticipantMessage.ReadRequest request,
        Timestamp ceiling,
        boolean isProven,
        Ballot ballot) {
      List<Reading.Page> pages =
          Loops.map(
              request.ranges(),
              range ->
                  new Reading.Page(
                      request.shard(),
                      request.generation(),
                      0,
                      range.keys(),
                      List.of(),
                      Optional.empty()));
      return new ReadReply(request.shard(), request.id(), pages, isProven, ballot, ceiling);
    }
  }

  /// Answers `WhoLeads` with the highest ballot that the replica had promised when the request
  /// arrived.
  ///
  /// @param members the number of voting replicas, as in [Voted]
  record PromisedTo(ShardId shard, long id, Ballot ballot, int members)
      implements CoordinatorMessage {
    /// Creates a reply for a group that has never changed its members.
    public PromisedTo(ShardId shard, long id, Ballot ballot) {
      this(shard, id, ballot, 0);
    }
  }

  /// Reports that this replica cannot serve a read now. Another replica may be able to.
  record ReadRefused(ShardId shard, long id, String why, Damage damage)
      implements CoordinatorMessage {
    /// Whether the cause is a damaged record. The order defines the wire format.
    public enum Damage {
      NONE,

      /// Another replica may still repair the record.
      REPAIRABLE,

      /// The leader has asked its peers for a repair in vain (rule M33).
      UNREPAIRABLE
    }

    /// Describes damage. It names no key, since the client may lack the right to read the keys near
    /// its own. Coordinators of release 0.5.0 match this text and the next.
    public static final String DAMAGED = "a stored copy of these keys is damaged";

    private static final String UNREPAIRABLE = DAMAGED + ", and no reachable replica can repair it";

    /// What a client is told about such damage.
    public static final String REMEDY =
        "no reachable replica has an intact copy, so start the shard's other servers, or restore a backup";

    /// Creates a refusal that is not due to damage.
    public ReadRefused(ShardId shard, long id, String why) {
      this(shard, id, why, Damage.NONE);
    }

    /// Returns the refusal of a read that has met a damaged record.
    public static ReadRefused damaged(ShardId shard, long id, boolean isUnrepairable) {
      return isUnrepairable
          ? new ReadRefused(shard, id, UNREPAIRABLE, Damage.UNREPAIRABLE)
          : new ReadRefused(shard, id, DAMAGED, Damage.REPAIRABLE);
    }

    public boolean isDamage() {
      return damage != Damage.NONE;
    }

    public boolean isUnrepairable() {
      return damage == Damage.UNREPAIRABLE;
    }
  }

  /// Reports that a read waits for a turn, so that the coordinator need not resend it.
  record ReadQueued(ShardId shard, long id, Turns.Wait waiting) implements CoordinatorMessage {}

  /// The rows that a leader has read with its vote, as of the vote's slot (rule S7). They may
  /// reflect unchosen entries, so they are valid only once the vote is chosen in this ballot and
  /// slot (rule C2).
  ///
  /// @param deletion as in [ReadReply]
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

  /// Refuses a read whose timestamp is before the horizon. Every replica that has garbage-collected
  /// as far refuses it too.
  record ReadTooOld(ShardId shard, long id, Timestamp horizon) implements CoordinatorMessage {}

  /// Answers a `ToStage`.
  record FromStage(ShardId shard, long id, StageAnswer answer) implements CoordinatorMessage {}

  /// Answers a `ChangesRequest` with a page of changes.
  record ChangesReply(ShardId shard, long id, ChangePage page) implements CoordinatorMessage {}

  /// Reports that a replica cannot answer a `ChangesRequest`.
  ///
  /// @param horizon the replica's horizon, if the cursor is older than that; zero if another
  ///   replica may answer
  record ChangesRefused(ShardId shard, long id, Timestamp horizon) implements CoordinatorMessage {}

  /// Sends the shard map to a coordinator that has requested it from the directory, or whose map
  /// lacks a migration.
  record MapReply(ShardId shard, long id, ShardMap map) implements CoordinatorMessage {}
}
