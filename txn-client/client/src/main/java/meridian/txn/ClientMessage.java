package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.model.AbortReason;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.ChangeCursor;
import meridian.model.ChangeFeed;
import meridian.model.ChangePage;
import meridian.model.ClusterEpoch;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lane;
import meridian.model.Loops;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.Outcome;
import meridian.model.RefusalDetail;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.model.Write;
import meridian.program.Procedure;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.program.Signature;

/// The messages between a client and its coordinator. Every request has a number that its reply
/// repeats. A request may be resent under the same number, and is answered again. Directory changes
/// are the exception, because a second copy could undo another client's change (rule C12).
public sealed interface ClientMessage extends Message {
  /// Returns false: clients have no disk, and coordinators only relay what shards have reported.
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

  /// The first request on a stream. Also used as a liveness probe.
  record Hello(long id) implements Request {}

  /// Reads ranges, each of which may span several shards. The reply has one or more pages for each.
  ///
  /// @param at the read timestamp on every shard, or zero for the latest versions; in mode NOW, a
  ///   lower bound
  /// @param allowsStale whether a learner may answer mode NOW from its newest snapshot
  /// @param needsProof for a request of a ceiling: whether only a proven one will do (rule S24)
  record Read(
      long id,
      List<Reading.Range> ranges,
      Reading.Mode mode,
      long timeoutMicros,
      Timestamp at,
      boolean allowsStale,
      Optional<Turns.Claim> claim,
      boolean needsProof)
      implements Request {
    public Read {
      ranges = List.copyOf(ranges);
    }

    public Read(
        long id,
        List<Reading.Range> ranges,
        Reading.Mode mode,
        long timeoutMicros,
        Timestamp at,
        boolean allowsStale,
        Optional<Turns.Claim> claim) {
      this(id, ranges, mode, timeoutMicros, at, allowsStale, claim, false);
    }

    public Read(
        long id,
        List<Reading.Range> ranges,
        Reading.Mode mode,
        long timeoutMicros,
        Timestamp at,
        boolean allowsStale) {
      this(id, ranges, mode, timeoutMicros, at, allowsStale, Optional.empty());
    }

    public Read(
        long id, List<Reading.Range> ranges, Reading.Mode mode, long timeoutMicros, Timestamp at) {
      this(id, ranges, mode, timeoutMicros, at, false);
    }

    /// Creates a read of the latest versions.
    public Read(long id, List<Reading.Range> ranges, Reading.Mode mode, long timeoutMicros) {
      this(id, ranges, mode, timeoutMicros, Timestamp.ZERO);
    }

    /// Whether this asks for the ceiling of the ranges' shards instead of their rows (rule S19).
    /// Releases before 0.6.0 answer it as a read of a snapshot, which is never `strong`.
    public boolean asksForCeiling() {
      return mode == Reading.Mode.STRICT && at.isAfter(Timestamp.ZERO);
    }

    /// Returns a copy that reads the latest versions at the leaders.
    public Read atLeaders() {
      return new Read(
          id, ranges, Reading.Mode.LEADER, timeoutMicros, Timestamp.ZERO, allowsStale, claim);
    }

    /// Returns a copy with the given mode and read timestamp, and without a claim.
    public Read in(Reading.Mode other, Timestamp otherAt) {
      return new Read(id, ranges, other, timeoutMicros, otherAt, allowsStale);
    }
  }

  /// Commits an attempt. A resend has the same `txn` and content, so it cannot commit twice (rule
  /// C5).
  ///
  /// @param reads the intervals that were read, with their shards
  /// @param writes one write per key, in key order
  /// @param after a lower bound on the commit timestamp: the latest that the session has observed
  /// @param timeoutMicros how long the client waits before it accepts an unknown outcome
  /// @param isolation the isolation level, which determines whether `reads` are validated
  /// @param snapshot the read timestamp of a snapshot transaction; otherwise zero
  /// @param snapshotEpochId the [ClusterEpoch#id] under which `snapshot` was read, or `lane` was
  ///   claimed, if known
  /// @param lane the timestamps that the commit may take, if they are restricted (rule K20)
  record Commit(
      long id,
      TxnId txn,
      List<ShardRead> reads,
      List<Write> writes,
      Timestamp after,
      long timeoutMicros,
      Isolation isolation,
      Timestamp snapshot,
      Optional<Long> snapshotEpochId,
      Optional<Lane> lane)
      implements Request {
    public Commit {
      reads = List.copyOf(reads);
      writes = Write.copyOf(writes);
    }

    /// Whether its writes are the receipts of stages.
    public boolean isStaged() {
      return Loops.any(Write.unlessBlock(writes), Write.Staged.class::isInstance);
    }

    /// Creates a commit without a lane.
    public Commit(
        long id,
        TxnId txn,
        List<ShardRead> reads,
        List<Write> writes,
        Timestamp after,
        long timeoutMicros,
        Isolation isolation,
        Timestamp snapshot,
        Optional<Long> snapshotEpochId) {
      this(
          id,
          txn,
          reads,
          writes,
          after,
          timeoutMicros,
          isolation,
          snapshot,
          snapshotEpochId,
          Optional.empty());
    }

    /// Creates a commit that names no epoch.
    public Commit(
        long id,
        TxnId txn,
        List<ShardRead> reads,
        List<Write> writes,
        Timestamp after,
        long timeoutMicros,
        Isolation isolation,
        Timestamp snapshot) {
      this(id, txn, reads, writes, after, timeoutMicros, isolation, snapshot, Optional.empty());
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

  /// Runs a program. A resend with the same `txn` is the same request. Requires a coordinator whose
  /// [Welcome] announces support.
  ///
  /// @param txn the ID with which the client queries the outcome; its attempt number starts at 0
  /// @param after a lower bound on the commit timestamp: the latest that the session has observed
  record Execute(long id, TxnId txn, ProgramCall call, Timestamp after, long timeoutMicros)
      implements Request {}

  /// An interval that was read, and the shard that served it.
  record ShardRead(ShardId shard, int generation, Observed observed) {}

  /// Queries a transaction's outcome. A shard that has not voted first logs a NO, so that a
  /// transaction reported as aborted cannot commit later (rule R1).
  record Resolve(long id, Outcome.Token token, long timeoutMicros) implements Request {}

  /// Asks servers to retain the client's oldest open snapshot for a limited time. It has no reply,
  /// and is repeated every few seconds.
  record KeepSnapshot(long id, Timestamp at) implements Request {}

  /// Renews or releases turns. It has no reply, and requires a coordinator whose [Welcome]
  /// announces support.
  record KeepTurns(long id, Turns.Renewal renewal) implements Request {}

  /// Reports that a Read waits for a turn. Its final reply follows.
  record Queued(long id, Turns.Wait waiting) implements Reply {}

  /// A request of a transaction that has outgrown its buffer. Requires this release's cluster
  /// version.
  sealed interface OfStages extends Request {}

  /// Asks which shards own some ranges.
  ///
  /// @param isWrite whether the user must have the right to write them, instead of to read them
  record Locate(long id, List<KeyRange> ranges, boolean isWrite) implements OfStages {
    public Locate {
      ranges = List.copyOf(ranges);
    }
  }

  /// Answers Locate with the parts of its ranges, and so reveals no boundary outside them.
  record Located(long id, List<Owned> parts) implements Reply {
    public Located {
      parts = List.copyOf(parts);
    }
  }

  /// Keys of one shard.
  record Owned(ShardId shard, KeyRange keys) {}

  /// Carries a request to one shard's stage.
  ///
  /// @param generation that of the pages whose reads a block validates; otherwise 0
  record ToStage(long id, ShardId shard, TxnId stage, StageRequest request, int generation)
      implements OfStages {
    /// Returns a commit with the content of a block, which must pass the same checks.
    public Optional<Commit> asCommit() {
      return request instanceof StageRequest.Append block
          ? Optional.of(
              new Commit(
                  id,
                  stage,
                  Loops.map(block.reads(), read -> new ShardRead(shard, generation, read)),
                  block.writes(),
                  Timestamp.ZERO,
                  0,
                  block.isolation(),
                  block.snapshot()))
          : Optional.empty();
    }
  }

  /// Answers ToStage.
  ///
  /// @param epochId the coordinator's [ClusterEpoch#id], or 0
  record FromStage(long id, StageAnswer answer, long epochId) implements Reply {}

  /// Requests the changes of a range after a cursor. Requires a coordinator whose [Welcome]
  /// announces support.
  ///
  /// @param cluster the identity of the cluster that the cursor is from; 0 for any
  /// @param waitMicros how long the coordinator may wait for changes
  /// @param until if present, progress up to this timestamp completes the poll too (rule W21). A
  ///   coordinator of release 0.5.0 ignores it, and reports progress after `waitMicros`
  record Poll(
      long id,
      WatchSpec spec,
      Stage stage,
      ChangeCursor after,
      long cluster,
      long waitMicros,
      Optional<Timestamp> until)
      implements Request {
    /// Creates a poll that asks for no particular progress.
    public Poll(
        long id, WatchSpec spec, Stage stage, ChangeCursor after, long cluster, long waitMicros) {
      this(id, spec, stage, after, cluster, waitMicros, Optional.empty());
    }

    /// Returns this poll as it was before its client asked for progress.
    public Poll withoutUntil() {
      return new Poll(id, spec, stage, after, cluster, waitMicros);
    }

    /// The event that completes a poll before its timeout.
    public enum Stage {
      /// The poll completes once the range's changes are known up to a point beyond both the cursor
      /// and the coordinator's clock. Otherwise a node with a slow clock could later commit a write
      /// with a timestamp before the watch's start, and the watch would miss it (rule W9).
      START,
      /// The poll completes on any progress beyond the cursor.
      RESUME,
      /// The poll completes when there is a change.
      CONTINUE
    }
  }

  /// Answers Poll.
  record Changes(long id, ChangePage page, long cluster, Timestamp clock) implements Reply {}

  /// A request about data stored in the directory shard.
  sealed interface OfDirectory extends Request {
    /// Whether this request modifies the directory, so that a second copy could undo another
    /// client's change.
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
        case AskTickets m -> false;
        case EtcdRequest m ->
            m.action() == EtcdRequest.Action.GRANT || m.action() == EtcdRequest.Action.REVOKE;
      };
    }
  }

  /// Asks for substitutes of the stream's password or token (rule K29). Requires this release's
  /// cluster version.
  record AskTickets(long id) implements OfDirectory {}

  /// Answers AskTickets.
  ///
  /// @param brief a ticket that expires within minutes
  /// @param lasting for a gateway, a ticket that lasts as long as the secret; otherwise `brief`
  /// @param millisLeft the time for which `brief` is valid. It never outlasts the stream's own
  ///   login
  record Tickets(long id, String brief, String lasting, long millisLeft) implements Reply {
    @Override
    public String toString() {
      return "Tickets[id=" + id + "]";
    }
  }

  /// Asks a server to use rows of etcd's API that the user may not use itself (rule X37). Requires
  /// this release's cluster version.
  ///
  /// @param ids those of leases, or that of a gateway
  record EtcdRequest(long id, EtcdRequest.Action action, List<Long> ids, long seconds, Value data)
      implements OfDirectory {
    public static final int IDS_MAX = 500;

    /// What to do. The order defines the wire format.
    public enum Action {
      /// Creates a lease for `seconds`, unless it exists.
      GRANT,
      /// Renews leases. If `data` has a name and a ticket, it does so for that ticket's holder.
      RENEW,
      /// Ends a lease with its keys, if it exists.
      REVOKE,
      /// Returns some keys of a lease, from the client's key in `data` on.
      LIST_KEYS,
      /// Fails unless the user may write all keys of a lease.
      CHECK_KEYS,
      /// Lists a gateway as the member in `data`, and retains the revisions until their compaction.
      ANNOUNCE
    }

    public EtcdRequest {
      ids = List.copyOf(ids);
    }

    public static EtcdRequest of(EtcdRequest.Action action, long subject) {
      return new EtcdRequest(0, action, List.of(subject), 0, Value.EMPTY);
    }

    public boolean hasTicket() {
      return action == Action.RENEW && data.size() > 0;
    }

    public EtcdRequest withData(byte[] bytes) {
      return new EtcdRequest(id, action, ids, seconds, Value.wrap(bytes));
    }

    public EtcdRequest withId(long other) {
      return new EtcdRequest(other, action, ids, seconds, data);
    }
  }

  /// Answers EtcdRequest.
  ///
  /// @param revision that of a grant or revocation, or 0 if it has changed nothing; otherwise a
  ///   published one, or 0 for an announcement while an import or restore has closed the space
  /// @param seconds the time to live of each renewed lease; 0 for one that has ended
  /// @param keys stored keys; none after the last
  record EtcdReply(long id, long revision, List<Long> seconds, List<Key> keys) implements Reply {
    public EtcdReply {
      seconds = List.copyOf(seconds);
      keys = List.copyOf(keys);
    }
  }

  /// Atomically changes the permissions of a user or role. Requires a coordinator whose [Welcome]
  /// announces support.
  record ChangeAccess(long id, String name, List<AccessChange> changes) implements OfDirectory {
    public ChangeAccess {
      changes = List.copyOf(changes);
    }
  }

  /// Answers ChangeAccess with the resulting access for each of its prefixes.
  record AccessChanged(long id, List<Access> now) implements Reply {
    public AccessChanged {
      now = List.copyOf(now);
    }
  }

  /// Finds or modifies a change feed. Every coordinator that supports watches supports this
  /// message.
  ///
  /// @param feed the feed to act on; FIND uses only its name
  record FeedRequest(long id, FeedRequest.Action action, ChangeFeed feed) implements OfDirectory {
    /// What to do with the feed.
    public enum Action {
      FIND,
      CREATE,
      CONFIRM,
      DROP
    }
  }

  /// Answers FeedRequest. For FIND and CREATE, it contains the feed if that exists.
  record FeedReply(long id, Optional<ChangeFeed> feed) implements Reply {}

  /// Backs up or restores users, settings and procedures. Requires a coordinator whose [Welcome]
  /// announces support.
  sealed interface OfMetadata extends OfDirectory {}

  /// Asks for the next rows of metadata, in the order of their keys.
  ///
  /// @param at the read timestamp, or zero for the latest state
  record ReadMetadata(long id, Timestamp at, Key from) implements OfMetadata {}

  /// Adds rows of metadata that are missing, in one transaction.
  record RestoreMetadata(long id, Step step, List<MetadataRow> rows) implements OfMetadata {
    public RestoreMetadata {
      rows = List.copyOf(rows);
    }

    /// What the coordinator does with the rows.
    public enum Step {
      /// Validates the rows without writing them.
      CHECK,
      /// Writes the rows; more will follow.
      WRITE,
      /// Writes the last rows. If they are users, the cluster requires authentication from then on.
      WRITE_LAST
    }
  }

  /// Answers ReadMetadata, where an empty page marks the end, and RestoreMetadata, where it has
  /// only a [PlacementRequest] that is met.
  record MetadataPage(long id, List<MetadataRow> rows) implements Reply {
    public MetadataPage {
      rows = List.copyOf(rows);
    }
  }

  /// A request about stored procedures.
  sealed interface OfProcedures extends OfDirectory {}

  /// Fetches a stored procedure.
  ///
  /// @param version 0 for the newest
  record FindProcedure(long id, String name, int version) implements OfProcedures {}

  /// Lists the stored procedures.
  record ListProcedures(long id) implements OfProcedures {}

  /// Stores a procedure as the next version of its name, unless the latest version is equivalent.
  record CreateProcedure(long id, Procedure procedure) implements OfProcedures {}

  /// Removes a procedure.
  ///
  /// @param version 0 for all versions
  record RemoveProcedure(long id, String name, int version) implements OfProcedures {}

  /// Answers FindProcedure and CreateProcedure.
  record ProcedureFound(long id, Procedure procedure) implements Reply {}

  /// Answers ListProcedures with all signatures, and RemoveProcedure with the removed ones.
  record ProceduresListed(long id, List<Signature> signatures) implements Reply {
    public ProceduresListed {
      signatures = List.copyOf(signatures);
    }
  }

  /// Answers Hello with the coordinator's clock and capabilities.
  ///
  /// @param clock the coordinator's hybrid logical clock, from which the client creates transaction
  ///   IDs
  /// @param runsPrograms whether it accepts programs
  /// @param user the stream's authenticated user; empty in a cluster without users
  /// @param isLearner whether it serves only snapshot reads
  /// @param organization in a federation, the organization that transaction IDs must carry;
  ///   otherwise 0
  /// @param knowsTurns whether it lets this client wait in line for keys
  /// @param clusterVersion the cluster version in force, or 0 if the sender does not report it
  record Welcome(
      long id,
      Timestamp clock,
      RegionId region,
      long mapEpoch,
      boolean runsPrograms,
      String user,
      boolean isLearner,
      Optional<LeaderHints> hints,
      int organization,
      boolean knowsTurns,
      ClusterEpoch epoch,
      boolean isCutOff,
      int clusterVersion)
      implements Reply {
    /// The cluster version of a new cluster, and of one whose upgrade to this release is finished.
    public static final int NEWEST_VERSION = 6;

    /// The region that a learner reports.
    public static final RegionId LEARNER_REGION = new RegionId("(learner)");

    /// Creates a reply without a user, leader hints, turns or an epoch.
    public Welcome(long id, Timestamp clock, RegionId region, long mapEpoch, boolean runsPrograms) {
      this(
          id,
          clock,
          region,
          mapEpoch,
          runsPrograms,
          "",
          false,
          Optional.empty(),
          0,
          false,
          ClusterEpoch.UNKNOWN,
          false,
          NEWEST_VERSION);
    }

    /// Returns a learner's reply. It announces programs, because a learner decodes every request in
    /// order to explain a refusal.
    public static Welcome ofLearner(long id, Timestamp clock) {
      return new Welcome(
          id,
          clock,
          LEARNER_REGION,
          0,
          true,
          "",
          true,
          Optional.empty(),
          0,
          false,
          ClusterEpoch.UNKNOWN,
          false,
          0);
    }

    /// Returns a copy that reports another cluster version.
    public Welcome withClusterVersion(int version) {
      return new Welcome(
          id,
          clock,
          region,
          mapEpoch,
          runsPrograms,
          user,
          isLearner,
          hints,
          organization,
          knowsTurns,
          epoch,
          isCutOff,
          version);
    }
  }

  /// Answers Read with the pages of each range, in request order. A range's `rest` is the part left
  /// unread because a page was full.
  ///
  /// @param strong whether the reply is strictly serializable without validation, and so misses no
  ///   commit (rule S5); false if a STRICT read had to be served as a LEADER read
  /// @param at the read timestamp on every shard, or zero for the latest versions
  /// @param revealed the latest commit timestamp among the versions read, including deletions. The
  ///   session orders its later reads after it, and so never sees a value again after seeing its
  ///   deletion
  /// @param isQuiet whether the server has recently served almost no commits or strict reads
  /// @param epochId the [ClusterEpoch#id] in which it was read, or 0
  /// @param mapEpoch the epoch of the shard map that has routed all of a read at a timestamp
  record ReadDone(
      long id,
      List<RangeResult> results,
      boolean strong,
      Timestamp clock,
      Timestamp at,
      Timestamp revealed,
      boolean isQuiet,
      Turns.Answer turns,
      long epochId,
      Optional<Crossing> crossing,
      OptionalLong mapEpoch)
      implements Reply {
    public ReadDone {
      results = List.copyOf(results);
    }

    /// Creates the reply to a read that has stayed in its region.
    public ReadDone(
        long id,
        List<RangeResult> results,
        boolean strong,
        Timestamp clock,
        Timestamp at,
        Timestamp revealed,
        boolean isQuiet,
        Turns.Answer turns,
        long epochId) {
      this(
          id,
          results,
          strong,
          clock,
          at,
          revealed,
          isQuiet,
          turns,
          epochId,
          Optional.empty(),
          OptionalLong.empty());
    }

    public ReadDone after(Crossing trips) {
      return new ReadDone(
          id,
          results,
          strong,
          clock,
          at,
          revealed,
          isQuiet,
          turns,
          epochId,
          Optional.of(trips),
          mapEpoch);
    }

    ReadDone with(List<RangeResult> others) {
      return new ReadDone(
          id, others, strong, clock, at, revealed, isQuiet, turns, epochId, crossing, mapEpoch);
    }

    public ReadDone routedBy(OptionalLong map) {
      return new ReadDone(
          id, results, strong, clock, at, revealed, isQuiet, turns, epochId, crossing, map);
    }

    /// Creates a reply that names no epoch.
    public ReadDone(
        long id,
        List<RangeResult> results,
        boolean strong,
        Timestamp clock,
        Timestamp at,
        Timestamp revealed,
        boolean isQuiet,
        Turns.Answer turns) {
      this(id, results, strong, clock, at, revealed, isQuiet, turns, 0);
    }

    /// Returns this reply with the id of an epoch.
    public ReadDone inEpoch(long epoch) {
      return new ReadDone(
          id, results, strong, clock, at, revealed, isQuiet, turns, epoch, crossing, mapEpoch);
    }

    /// Creates the reply to a read without a claim.
    public ReadDone(
        long id,
        List<RangeResult> results,
        boolean strong,
        Timestamp clock,
        Timestamp at,
        Timestamp revealed,
        boolean isQuiet) {
      this(id, results, strong, clock, at, revealed, isQuiet, Turns.Answer.NONE);
    }

    /// Creates the reply of a server that may be busy.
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

  /// Answers Commit, Execute and Resolve. The client ignores it if the request is no longer
  /// pending.
  ///
  /// @param participants the shards that took part
  /// @param executed the result, if the transaction is a program that has run
  /// @param epochId the coordinator's [ClusterEpoch#id], or 0
  record Ended(
      long id,
      TxnId txn,
      Outcome outcome,
      List<ShardId> participants,
      Timestamp clock,
      Optional<Executed> executed,
      long epochId,
      Optional<Crossing> crossing)
      implements Reply {
    public Ended {
      participants = List.copyOf(participants);
    }

    /// Creates the reply to a request that has stayed in its region.
    public Ended(
        long id,
        TxnId txn,
        Outcome outcome,
        List<ShardId> participants,
        Timestamp clock,
        Optional<Executed> executed,
        long epochId) {
      this(id, txn, outcome, participants, clock, executed, epochId, Optional.empty());
    }

    public Ended after(Crossing trips) {
      return new Ended(
          id, txn, outcome, participants, clock, executed, epochId, Optional.of(trips));
    }

    /// Creates a reply that names no epoch.
    public Ended(
        long id,
        TxnId txn,
        Outcome outcome,
        List<ShardId> participants,
        Timestamp clock,
        Optional<Executed> executed) {
      this(id, txn, outcome, participants, clock, executed, 0);
    }

    /// Creates a reply without a program result.
    public Ended(long id, TxnId txn, Outcome outcome, List<ShardId> participants, Timestamp clock) {
      this(id, txn, outcome, participants, clock, Optional.empty());
    }

    public Ended inEpoch(long epoch) {
      return new Ended(id, txn, outcome, participants, clock, executed, epoch, crossing);
    }

    /// Returns this reply with an unknown outcome. Its token has no participants, so the client
    /// keeps its own.
    public Ended asUnknown() {
      var unknown = new Outcome.Unknown(new Outcome.Token(txn, List.of(), Key.EMPTY));
      return new Ended(id, txn, unknown, List.of(), clock, Optional.empty(), epochId);
    }
  }

  /// The result and execution statistics of a program.
  ///
  /// @param attempts the number of batches tried until one was accepted
  /// @param batch the number of programs in the last batch; 0 if no longer known
  /// @param sequencer the node that sent that batch; NONE if no longer known
  /// @param isFinal whether it is known that no later program of the batch wrote. If one did, its
  ///   writes have the same commit timestamp. A conditional write based on that timestamp would
  ///   overwrite them, and a watch started after it would miss them (rule Q17)
  record Executed(ProgramEnd end, int attempts, int batch, NodeId sequencer, boolean isFinal) {
    /// Creates a result whose position in its batch is unknown.
    public Executed(ProgramEnd end, int attempts, int batch, NodeId sequencer) {
      this(end, attempts, batch, sequencer, false);
    }

    /// Whether later programs of the batch may have written at the same timestamp; a watch started
    /// after that timestamp would miss them (rule Q17). Stored outcomes do not report `isFinal`, so
    /// the shard count is checked too: a single-shard program always runs alone.
    boolean isIntermediate(int shards) {
      return !isFinal && batch != 1 && shards != 1;
    }

    /// Creates a result whose sequencer is unknown.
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
      ErrorReason reason,
      RefusalDetail detail)
      implements Reply {
    /// Creates a refusal with the code's default reason.
    public Refused(long id, Code code, String message, long retryAfterMicros, Timestamp clock) {
      this(
          id,
          code,
          message,
          retryAfterMicros,
          clock,
          code.defaultReason(),
          RefusalDetail.Plain.NONE);
    }

    public static Refused of(long id, Complaint why, long retryAfterMicros, Timestamp clock) {
      Code code =
          switch (why.reason()) {
            // OUTCOME_UNKNOWN also maps to INVALID_ARGUMENT, because clients never resend a request
            // that was refused with that code. The change may have taken effect, and resending it
            // could apply it twice (rule C12).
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
      return new Refused(
          id, code, why.message(), retryAfterMicros, clock, why.reason(), why.detail());
    }

    /// Returns the reply for a directory change that may or may not have taken effect.
    public static Refused unconfirmed(long id, String cause) {
      String message = "the directory has not confirmed the change: do it again (" + cause + ")";
      return of(id, new Complaint(ErrorReason.OUTCOME_UNKNOWN, message), 0, Timestamp.ZERO);
    }

    boolean isQuotaSpent() {
      return detail == RefusalDetail.Plain.QUOTA_SPENT;
    }

    /// Returns the reason of an attempt that ends with this refusal for lack of resources.
    AbortReason asOverload() {
      return isQuotaSpent()
          ? AbortReason.quotaSpent(message)
          : AbortReason.of(AbortReason.Kind.OVERLOADED, message);
    }

    boolean isUnconfirmed() {
      return reason == ErrorReason.OUTCOME_UNKNOWN;
    }
  }

  /// Why a request was refused. Do not add codes, because released clients reject codes that they
  /// do not know. Add an [ErrorReason] instead.
  enum Code {
    /// The request is invalid, for example because it exceeds a limit or has an inverted range.
    INVALID_ARGUMENT,
    /// The cluster is overloaded; retry after `retryAfterMicros`.
    RESOURCE_EXHAUSTED,
    /// No replica that could answer was reached in time; another coordinator may do better.
    UNAVAILABLE,
    /// The timeout expired before the request had any effect.
    DEADLINE_EXCEEDED,
    /// The transaction ID is too far from the coordinator's clock; create a new one from `clock`.
    CLOCK_SKEW,
    /// The read timestamp is older than the retained history.
    TOO_OLD;

    /// Returns the error reason for a refusal that carries only this code.
    public ErrorReason defaultReason() {
      return switch (this) {
        case INVALID_ARGUMENT -> ErrorReason.INVALID_ARGUMENT;
        case RESOURCE_EXHAUSTED -> ErrorReason.RESOURCE_EXHAUSTED;
        case UNAVAILABLE, DEADLINE_EXCEEDED, CLOCK_SKEW -> ErrorReason.UNAVAILABLE;
        case TOO_OLD -> ErrorReason.SNAPSHOT_TOO_OLD;
      };
    }
  }
}
