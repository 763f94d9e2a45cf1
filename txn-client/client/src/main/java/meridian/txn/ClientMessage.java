package meridian.txn;

import java.util.List;
import java.util.Optional;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.ChangeCursor;
import meridian.model.ChangeFeed;
import meridian.model.ChangePage;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.WatchSpec;
import meridian.model.Write;
import meridian.program.Procedure;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.program.Signature;

/// What a client and its coordinator say to each other. Every request has a number that its answer
/// repeats; a request may be sent again under the same number and is answered again. The exception
/// is a change of what the directory keeps (rule C12).
public sealed interface ClientMessage extends Message {
  /// Clients have no disk, and coordinators tell them only what shards have told.
  @Override
  default boolean waitsForDisk() {
    return false;
  }

  /// From a client to its coordinator.
  sealed interface Request extends ClientMessage {
    long id();
  }

  /// From a coordinator to its client.
  sealed interface Reply extends ClientMessage {
    long id();
  }

  /// The first word on a stream.
  record Hello(long id) implements Request {}

  /// Reads ranges, each possibly over several shards; one page or more comes back for each.
  ///
  /// @param at as of this timestamp, on every shard; zero for the newest that is there; in mode NOW
  ///   as of this or later
  /// @param allowsStale whether a learner may answer mode NOW from its newest snapshot
  record Read(
      long id,
      List<Reading.Range> ranges,
      Reading.Mode mode,
      long timeoutMicros,
      Timestamp at,
      boolean allowsStale)
      implements Request {
    public Read {
      ranges = List.copyOf(ranges);
    }

    public Read(
        long id, List<Reading.Range> ranges, Reading.Mode mode, long timeoutMicros, Timestamp at) {
      this(id, ranges, mode, timeoutMicros, at, false);
    }

    /// Reads the newest.
    public Read(long id, List<Reading.Range> ranges, Reading.Mode mode, long timeoutMicros) {
      this(id, ranges, mode, timeoutMicros, Timestamp.ZERO);
    }

    /// The same in another mode, and as of another time.
    public Read in(Reading.Mode other, Timestamp otherAt) {
      return new Read(id, ranges, other, timeoutMicros, otherAt, allowsStale);
    }
  }

  /// Commits an attempt. Sent again with the same txn it is the same request (rule C5).
  ///
  /// @param reads what was read, with the shard that said so
  /// @param writes in key order, a key once
  /// @param after no earlier timestamp will do: the client has seen this one (session token)
  /// @param timeoutMicros how long from now the client waits before it takes Unknown for an answer
  /// @param isolation what is validated: `reads` only where the level says so
  /// @param snapshot as of when a snapshot transaction has read; zero for every other
  record Commit(
      long id,
      TxnId txn,
      List<ShardRead> reads,
      List<Write> writes,
      Timestamp after,
      long timeoutMicros,
      Isolation isolation,
      Timestamp snapshot)
      implements Request {
    public Commit {
      reads = List.copyOf(reads);
      writes = List.copyOf(writes);
    }

    /// Commits a strictly serializable transaction.
    public Commit(
        long id,
        TxnId txn,
        List<ShardRead> reads,
        List<Write> writes,
        Timestamp after,
        long timeoutMicros) {
      this(
          id,
          txn,
          reads,
          writes,
          after,
          timeoutMicros,
          Isolation.STRICT_SERIALIZABLE,
          Timestamp.ZERO);
    }
  }

  /// Runs a program. Sent again with the same txn it is the same request. Only a coordinator that
  /// has said so in its Welcome knows this message.
  ///
  /// @param txn under which the client asks how it ended; the number of its attempt is 0
  /// @param after no earlier timestamp will do: the client has seen this one (session token)
  record Execute(long id, TxnId txn, ProgramCall call, Timestamp after, long timeoutMicros)
      implements Request {}

  /// Something read, and the shard that it was read from.
  record ShardRead(ShardId shard, int generation, Observed observed) {}

  /// Asks how a transaction ended, and ends it if nobody has (rule R1).
  record Resolve(long id, Outcome.Token token, long timeoutMicros) implements Request {}

  /// The client is reading as of a timestamp, and of none before it: what there was then is to be
  /// kept for a while. Not answered; said again every few seconds.
  record KeepSnapshot(long id, Timestamp at) implements Request {}

  /// Asks for the changes of a range after a cursor. Only a coordinator that has said so in its
  /// Welcome knows this message.
  ///
  /// @param cluster the identity of the cluster that the cursor is from; 0 for any
  /// @param waitMicros how long the coordinator may wait for changes
  record Poll(
      long id, WatchSpec spec, Stage stage, ChangeCursor after, long cluster, long waitMicros)
      implements Request {
    /// What answers a poll before its time is up.
    public enum Stage {
      /// Any progress beyond both the cursor and the coordinator's clock (rule W9).
      START,
      /// Any progress beyond the cursor.
      RESUME,
      /// A change.
      CONTINUE
    }
  }

  /// Answers Poll.
  record Changes(long id, ChangePage page, long cluster, Timestamp clock) implements Reply {}

  /// Concerns what the directory keeps.
  sealed interface OfDirectory extends Request {
    /// Whether a second copy of it could undo another client's change.
    default boolean isChange() {
      return switch (this) {
        case ChangeAccess m ->
            m.changes().stream().anyMatch(one -> !one.equals(AccessChange.none(one.prefix())));
        case RestoreMetadata m -> m.step() != RestoreMetadata.Step.CHECK;
        case CreateProcedure m -> true;
        case RemoveProcedure m -> true;
        case ReadMetadata m -> false;
        case FeedRequest m -> m.action() != FeedRequest.Action.FIND;
        case FindProcedure m -> false;
        case ListProcedures m -> false;
      };
    }
  }

  /// Changes what a user or a role may do, all at once. Only a coordinator that has said so in its
  /// Welcome knows this message.
  record ChangeAccess(long id, String name, List<AccessChange> changes) implements OfDirectory {
    public ChangeAccess {
      changes = List.copyOf(changes);
    }
  }

  /// Answers ChangeAccess with what holds now, for each of its prefixes.
  record AccessChanged(long id, List<Access> now) implements Reply {
    public AccessChanged {
      now = List.copyOf(now);
    }
  }

  /// Concerns a change feed. A coordinator that knows watches also knows this message.
  ///
  /// @param feed FIND uses only its name
  record FeedRequest(long id, Action action, ChangeFeed feed) implements OfDirectory {
    /// What to do with the feed.
    public enum Action {
      FIND,
      CREATE,
      CONFIRM,
      DROP
    }
  }

  /// Answers FeedRequest, after FIND and CREATE with the feed if it exists.
  record FeedReply(long id, Optional<ChangeFeed> feed) implements Reply {}

  /// Backs up or restores users, settings and procedures. Only a coordinator that has said so in
  /// its Welcome knows these messages.
  sealed interface OfMetadata extends OfDirectory {}

  /// Asks for the next rows of metadata, in the order of their keys.
  ///
  /// @param at as of this timestamp; zero for the newest
  record ReadMetadata(long id, Timestamp at, Key from) implements OfMetadata {}

  /// Adds rows of metadata that are missing, in one transaction.
  record RestoreMetadata(long id, Step step, List<MetadataRow> rows) implements OfMetadata {
    public RestoreMetadata {
      rows = List.copyOf(rows);
    }

    /// What the coordinator does with the rows.
    public enum Step {
      /// Refuses what it would refuse to write, and writes nothing.
      CHECK,
      /// Writes them; more will follow.
      WRITE,
      /// Writes them. If they are users, the cluster asks for passwords from then on.
      WRITE_LAST
    }
  }

  /// Answers ReadMetadata, with no rows at the end, and RestoreMetadata, with no rows.
  record MetadataPage(long id, List<MetadataRow> rows) implements Reply {
    public MetadataPage {
      rows = List.copyOf(rows);
    }
  }

  /// Concerns procedures that the cluster keeps. Only a coordinator that has said so in its Welcome
  /// knows these messages.
  sealed interface OfProcedures extends OfDirectory {}

  /// Wants a procedure.
  ///
  /// @param version 0 for the newest
  /// @param knowsTuples whether the client can read programs with computed tuples
  /// @param knowsExpiry whether it can read programs that expire keys
  record FindProcedure(long id, String name, int version, boolean knowsTuples, boolean knowsExpiry)
      implements OfProcedures {
    /// Of a client of an earlier release.
    public FindProcedure(long id, String name, int version, boolean knowsTuples) {
      this(id, name, version, knowsTuples, false);
    }

    /// Of a client of this release.
    public FindProcedure(long id, String name, int version) {
      this(id, name, version, true, true);
    }
  }

  /// Wants to know which procedures there are.
  record ListProcedures(long id) implements OfProcedures {}

  /// Has a procedure kept, as the next version under its name; unless the newest does the same.
  record CreateProcedure(long id, Procedure procedure) implements OfProcedures {}

  /// Takes a procedure away.
  ///
  /// @param version 0 for all
  record RemoveProcedure(long id, String name, int version) implements OfProcedures {}

  /// Answers FindProcedure and CreateProcedure.
  record ProcedureFound(long id, Procedure procedure) implements Reply {}

  /// Answers ListProcedures with all, and RemoveProcedure with those that are gone.
  record ProceduresListed(long id, List<Signature> signatures) implements Reply {
    public ProceduresListed {
      signatures = List.copyOf(signatures);
    }
  }

  /// Answers Hello.
  ///
  /// @param clock the coordinator's hybrid logical clock, from which the client mints transaction
  ///   ids
  /// @param runsPrograms whether it takes programs
  /// @param knowsProcedures whether it knows what concerns procedures
  /// @param knowsAccess whether it knows ChangeAccess
  /// @param knowsMetadata whether it backs up and restores metadata
  /// @param knowsTuples whether it can read programs with computed tuples
  /// @param knowsExpiry whether it can read lifetimes, range deletions and programs that expire
  ///   keys
  /// @param user whom the stream is logged in as; empty in a cluster without users
  /// @param isLearner whether it serves only snapshot reads
  /// @param organization in a federation, what transaction ids must name; otherwise 0
  record Welcome(
      long id,
      Timestamp clock,
      RegionId region,
      long mapEpoch,
      boolean runsPrograms,
      boolean knowsProcedures,
      boolean knowsAccess,
      boolean knowsMetadata,
      boolean knowsTuples,
      boolean knowsWatches,
      boolean knowsExpiry,
      String user,
      boolean isLearner,
      Optional<LeaderHints> hints,
      int organization)
      implements Reply {
    /// What a learner reports instead of a region.
    public static final RegionId LEARNER_REGION = new RegionId("(learner)");

    /// Without leader hints.
    public Welcome(
        long id,
        Timestamp clock,
        RegionId region,
        long mapEpoch,
        boolean runsPrograms,
        boolean knowsProcedures,
        boolean knowsAccess,
        boolean knowsMetadata,
        boolean knowsTuples,
        boolean knowsWatches,
        boolean knowsExpiry,
        String user,
        boolean isLearner) {
      this(
          id,
          clock,
          region,
          mapEpoch,
          runsPrograms,
          knowsProcedures,
          knowsAccess,
          knowsMetadata,
          knowsTuples,
          knowsWatches,
          knowsExpiry,
          user,
          isLearner,
          Optional.empty(),
          0);
    }

    /// A learner decodes every request, so that it can say why it refuses one.
    public static Welcome ofLearner(long id, Timestamp clock) {
      return new Welcome(
          id, clock, LEARNER_REGION, 0, true, true, true, true, true, true, true, "", true);
    }

    /// Of a coordinator that cannot read lifetimes.
    public Welcome(
        long id,
        Timestamp clock,
        RegionId region,
        long mapEpoch,
        boolean runsPrograms,
        boolean knowsProcedures,
        boolean knowsAccess,
        boolean knowsMetadata,
        boolean knowsTuples,
        boolean knowsWatches) {
      this(
          id,
          clock,
          region,
          mapEpoch,
          runsPrograms,
          knowsProcedures,
          knowsAccess,
          knowsMetadata,
          knowsTuples,
          knowsWatches,
          false,
          "",
          false);
    }

    /// Of a coordinator without watches.
    public Welcome(
        long id,
        Timestamp clock,
        RegionId region,
        long mapEpoch,
        boolean runsPrograms,
        boolean knowsProcedures,
        boolean knowsAccess,
        boolean knowsMetadata,
        boolean knowsTuples) {
      this(
          id,
          clock,
          region,
          mapEpoch,
          runsPrograms,
          knowsProcedures,
          knowsAccess,
          knowsMetadata,
          knowsTuples,
          false);
    }

    /// Of a coordinator that cannot read computed tuples.
    public Welcome(
        long id,
        Timestamp clock,
        RegionId region,
        long mapEpoch,
        boolean runsPrograms,
        boolean knowsProcedures,
        boolean knowsAccess,
        boolean knowsMetadata) {
      this(
          id,
          clock,
          region,
          mapEpoch,
          runsPrograms,
          knowsProcedures,
          knowsAccess,
          knowsMetadata,
          false);
    }

    /// Of a coordinator that knows neither ChangeAccess nor metadata.
    public Welcome(
        long id,
        Timestamp clock,
        RegionId region,
        long mapEpoch,
        boolean runsPrograms,
        boolean knowsProcedures) {
      this(id, clock, region, mapEpoch, runsPrograms, knowsProcedures, false, false);
    }

    /// Of a coordinator that takes no programs and knows no procedures.
    public Welcome(long id, Timestamp clock, RegionId region, long mapEpoch) {
      this(id, clock, region, mapEpoch, false, false);
    }
  }

  /// Answers Read: for each range in turn its pages, in the order asked for; `rest` is what was not
  /// read yet of it, because a page was full.
  ///
  /// @param strong whether all of it is strictly serializable as it stands (rule S5); where STRICT
  ///   was asked for and cannot be had, the answer comes as LEADER's and says so here
  /// @param at as of this timestamp, on every shard; zero for the newest that was there
  /// @param revealed the newest timestamp of all that it shows, deletions included: who has seen
  ///   that a key is gone may not be shown its value again
  /// @param isQuiet whether the server that answers has had next to no commits or strict reads
  ///   lately
  record ReadDone(
      long id,
      List<RangeResult> results,
      boolean strong,
      Timestamp clock,
      Timestamp at,
      Timestamp revealed,
      boolean isQuiet)
      implements Reply {
    public ReadDone {
      results = List.copyOf(results);
    }

    /// Of a server that may be busy.
    public ReadDone(
        long id,
        List<RangeResult> results,
        boolean strong,
        Timestamp clock,
        Timestamp at,
        Timestamp revealed) {
      this(id, results, strong, clock, at, revealed, false);
    }
  }

  /// The pages of one range.
  record RangeResult(List<Reading.Page> pages, Optional<KeyRange> rest) {
    public RangeResult {
      pages = List.copyOf(pages);
    }
  }

  /// Answers Commit and Resolve. The number of an answer that nobody waits for any more is ignored.
  ///
  /// @param participants the shards that took part
  /// @param executed of a program that has been run
  record Ended(
      long id,
      TxnId txn,
      Outcome outcome,
      List<ShardId> participants,
      Timestamp clock,
      Optional<Executed> executed)
      implements Reply {
    public Ended {
      participants = List.copyOf(participants);
    }

    /// Of anything but a program.
    public Ended(long id, TxnId txn, Outcome outcome, List<ShardId> participants, Timestamp clock) {
      this(id, txn, outcome, participants, clock, Optional.empty());
    }
  }

  /// How a program was run.
  ///
  /// @param attempts how many batches it took until one was not refused
  /// @param batch how many programs shared the last one; 0 where nobody remembers
  /// @param sequencer who sent that batch; NONE where nobody remembers
  /// @param isFinal whether it is known that no later program of the batch wrote (rule Q17)
  record Executed(ProgramEnd end, int attempts, int batch, NodeId sequencer, boolean isFinal) {
    /// At an unknown position in its batch.
    public Executed(ProgramEnd end, int attempts, int batch, NodeId sequencer) {
      this(end, attempts, batch, sequencer, false);
    }

    /// Whether later programs may have written at the same timestamp (rule Q17). Earlier releases
    /// and stored outcomes do not report the position, but a single-shard program runs alone.
    boolean isIntermediate(int shards) {
      return !isFinal && batch != 1 && shards != 1;
    }

    /// By a sequencer that is not known.
    public Executed(ProgramEnd end, int attempts, int batch) {
      this(end, attempts, batch, NodeId.NONE);
    }
  }

  /// The request was not carried out and nothing has changed, unless the reason is
  /// `OUTCOME_UNKNOWN`.
  ///
  /// @param code tells the session whether and where to send the request again
  /// @param reason tells the application what went wrong
  record Refused(
      long id,
      Code code,
      String message,
      long retryAfterMicros,
      Timestamp clock,
      ErrorReason reason)
      implements Reply {
    /// Uses the code's default reason.
    public Refused(long id, Code code, String message, long retryAfterMicros, Timestamp clock) {
      this(id, code, message, retryAfterMicros, clock, code.defaultReason());
    }

    public static Refused of(long id, Complaint why, long retryAfterMicros, Timestamp clock) {
      Code code =
          switch (why.reason()) {
            // No client sends a request again after this code (rule C12).
            case INVALID_ARGUMENT,
                UNAUTHENTICATED,
                PERMISSION_DENIED,
                NOT_FOUND,
                LIMIT_EXCEEDED,
                OUTCOME_UNKNOWN ->
                Code.INVALID_ARGUMENT;
            case SNAPSHOT_TOO_OLD -> Code.TOO_OLD;
            case RESOURCE_EXHAUSTED -> Code.RESOURCE_EXHAUSTED;
            case CONFLICT, UNAVAILABLE -> Code.UNAVAILABLE;
          };
      return new Refused(id, code, why.message(), retryAfterMicros, clock, why.reason());
    }

    /// Answers a change that may have taken effect. Released clients match this text.
    public static Refused unconfirmed(long id, String cause) {
      String message = "the directory has not confirmed the change: do it again (" + cause + ")";
      return of(id, new Complaint(ErrorReason.OUTCOME_UNKNOWN, message), 0, Timestamp.ZERO);
    }

    boolean isUnconfirmed() {
      return reason == ErrorReason.OUTCOME_UNKNOWN;
    }
  }

  /// Why a request was refused. Released clients reject unknown codes: add an [ErrorReason]
  /// instead.
  enum Code {
    /// The request itself is wrong: a limit, a range upside down.
    INVALID_ARGUMENT,
    /// Too much is under way; try again after the time given.
    RESOURCE_EXHAUSTED,
    /// No replica that could answer was reached in time; another coordinator may do better.
    UNAVAILABLE,
    /// The time given was up before anything was done.
    DEADLINE_EXCEEDED,
    /// The transaction id lies too far from the coordinator's clock; mint a new one from `clock`.
    CLOCK_SKEW,
    /// What was to be read is older than what is kept.
    TOO_OLD;

    /// The reason of a refusal that names no more specific one.
    ErrorReason defaultReason() {
      return switch (this) {
        case INVALID_ARGUMENT -> ErrorReason.INVALID_ARGUMENT;
        case RESOURCE_EXHAUSTED -> ErrorReason.RESOURCE_EXHAUSTED;
        case UNAVAILABLE, DEADLINE_EXCEEDED, CLOCK_SKEW -> ErrorReason.UNAVAILABLE;
        case TOO_OLD -> ErrorReason.SNAPSHOT_TOO_OLD;
      };
    }
  }
}
