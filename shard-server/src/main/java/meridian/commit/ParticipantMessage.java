package meridian.commit;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.WatchSpec;
import meridian.txn.Reading;
import meridian.txn.Turns;

/// The messages that a coordinator, or another participant, sends to a shard.
public sealed interface ParticipantMessage extends Message {
  ShardId shard();

  /// Only [QueryOrFence] waits for the sender's log to be synced: it can make the receiver refuse a
  /// transaction permanently.
  @Override
  default boolean waitsForDisk() {
    return switch (this) {
      case QueryOrFence m -> true;
      case PrepareTxn m -> false;
      case Decided m -> false;
      case StatusReport m -> false;
      case ReadRequest m -> false;
      case LoadReport m -> false;
      case PinLeader m -> false;
      case WhoLeads m -> false;
      case KeepPast m -> false;
      case RenewTurns m -> false;
      case ToStage m -> false;
      case ChangesRequest m -> false;
      case CloseWanted m -> false;
      case Resolved m -> false;
      case MapRequest m -> false;
      case CopyKeys m -> false;
      case KeysCopied m -> false;
      case ParcelStored m -> false;
      case AttachKeys m -> false;
      case KeysMigrated m -> false;
      case TargetReply m -> false;
    };
  }

  /// Requests the shard's vote, or an elector's vote on the fast path. A retry has the same id and
  /// content, so that the transaction cannot commit twice (rule C5).
  ///
  /// @param fast whether the electors are asked too. If so, a single-shard transaction should be
  ///   prepared instead of committed in one phase
  record PrepareTxn(TxnPart part, boolean fast) implements ParticipantMessage {
    /// Creates a request for the leader only, without the fast path.
    public PrepareTxn(TxnPart part) {
      this(part, false);
    }

    @Override
    public ShardId shard() {
      return part.shard();
    }
  }

  /// Delivers a transaction's outcome, so that the shard can release its locks (rule C4). Only an
  /// active leader logs it.
  record Decided(ShardId shard, TxnId txn, Decision decision) implements ParticipantMessage {}

  /// Asks how a shard voted. A shard that has not voted logs a NO first, so that its answer is
  /// final (rule R1).
  ///
  /// @param asker the requesting shard, or [#COORDINATOR]. It is the receiving shard itself when an
  ///   elector reports a stale tentative vote (rule E5)
  /// @param migrations how many migrations the requester knows, to detect a stale map (rule H7)
  /// @param lastMigration the last of those, if the requester is a coordinator (rule N11)
  record QueryOrFence(
      ShardId shard,
      TxnId txn,
      List<ShardId> participants,
      ShardId asker,
      int migrations,
      Optional<Migrations.Made> lastMigration)
      implements ParticipantMessage {
    /// The value of `asker` in a query from a coordinator.
    public static final ShardId COORDINATOR = new ShardId(-1);

    public QueryOrFence {
      participants = List.copyOf(participants);
    }

    public QueryOrFence(
        ShardId shard, TxnId txn, List<ShardId> participants, ShardId asker, int migrations) {
      this(shard, txn, participants, asker, migrations, Optional.empty());
    }

    /// Creates a query from a requester that knows no migration, or whose map does not matter.
    public QueryOrFence(ShardId shard, TxnId txn, List<ShardId> participants, ShardId asker) {
      this(shard, txn, participants, asker, 0);
    }
  }

  /// Answers another participant's [QueryOrFence]; `from` is the answering shard.
  record StatusReport(ShardId shard, ShardId from, TxnId txn, TxnStatus status)
      implements ParticipantMessage {}

  /// Reads ranges of one shard, all as of one slot.
  ///
  /// @param at the snapshot timestamp; zero for the newest applied state
  /// @param witnessed for strict reads: whether the coordinator itself asks the followers if they
  ///   have promised a later ballot, so that the leader need not confirm its leadership
  /// @param needsProof for a request of the ceiling: whether only a proven one will do (rule S24)
  /// @param isGroup whether each range is a separate read of one key. Several replies may then
  ///   answer the request, each for some of its keys (rule S30)
  record ReadRequest(
      ShardId shard,
      int generation,
      long id,
      List<Reading.Range> ranges,
      Reading.Mode mode,
      Timestamp at,
      boolean witnessed,
      Optional<Turns.Claim> claim,
      boolean needsProof,
      boolean isGroup)
      implements ParticipantMessage {
    public ReadRequest {
      ranges = List.copyOf(ranges);
    }

    /// Creates the request of one read.
    public ReadRequest(
        ShardId shard,
        int generation,
        long id,
        List<Reading.Range> ranges,
        Reading.Mode mode,
        Timestamp at,
        boolean witnessed,
        Optional<Turns.Claim> claim,
        boolean needsProof) {
      this(shard, generation, id, ranges, mode, at, witnessed, claim, needsProof, false);
    }

    /// Returns a request for the newest versions of single keys, each of which is read by itself.
    public static ReadRequest ofGroup(
        ShardId shard, int generation, long id, List<Reading.Range> keys, Reading.Mode mode) {
      return new ReadRequest(
          shard, generation, id, keys, mode, Timestamp.ZERO, false, Optional.empty(), false, true);
    }

    /// Returns the number of reads that this request stands for.
    public int readCount() {
      return isGroup ? ranges.size() : 1;
    }

    /// Returns this group with only some of its keys.
    public ReadRequest withKeys(List<Reading.Range> keys) {
      return ofGroup(shard, generation, id, keys, mode);
    }

    /// Creates a request that needs no proof of a ceiling.
    public ReadRequest(
        ShardId shard,
        int generation,
        long id,
        List<Reading.Range> ranges,
        Reading.Mode mode,
        Timestamp at,
        boolean witnessed,
        Optional<Turns.Claim> claim) {
      this(shard, generation, id, ranges, mode, at, witnessed, claim, false);
    }

    /// Creates a request without a claim.
    public ReadRequest(
        ShardId shard,
        int generation,
        long id,
        List<Reading.Range> ranges,
        Reading.Mode mode,
        Timestamp at,
        boolean witnessed) {
      this(shard, generation, id, ranges, mode, at, witnessed, Optional.empty());
    }

    /// Returns the keys whose turns are claimed.
    public List<Key> claimedKeys() {
      return claim.map(Turns.Claim::keys).orElse(List.of());
    }

    /// Creates a request for the newest applied state.
    public ReadRequest(
        ShardId shard, int generation, long id, List<Reading.Range> ranges, Reading.Mode mode) {
      this(shard, generation, id, ranges, mode, Timestamp.ZERO, false);
    }

    /// Returns whether this is a read at a snapshot timestamp.
    public boolean isSnapshot() {
      return at.isAfter(Timestamp.ZERO);
    }

    /// Returns whether this asks for the shard's ceiling instead of rows (rule S19). The leader
    /// then also closes `at`.
    public boolean asksForCeiling() {
      return mode == Reading.Mode.STRICT && isSnapshot();
    }

    public boolean asksForProvenCeiling() {
      return needsProof && asksForCeiling();
    }
  }

  /// Reports a coordinator's requests to the shard since its last report, so that the leader can
  /// move close to its load.
  ///
  /// @param requests the number of vote requests and of reads at the leader
  /// @param roundTripMicros the round-trip time from the coordinator to each replica, where known
  record LoadReport(ShardId shard, long requests, SortedMap<NodeId, Long> roundTripMicros)
      implements ParticipantMessage {
    public LoadReport {
      roundTripMicros = Collections.unmodifiableSortedMap(new TreeMap<>(roundTripMicros));
    }
  }

  /// Pins the leadership to a replica at an operator's request, regardless of load. `NONE` removes
  /// the pin. It is sent to every replica.
  record PinLeader(ShardId shard, NodeId leader) implements ParticipantMessage {}

  /// Asks which ballot a replica has promised, to confirm that the leader serving a strict read is
  /// not deposed (rule S6).
  record WhoLeads(ShardId shard, long id) implements ParticipantMessage {}

  /// Asks all shards of a server to retain a snapshot for a while. Its timestamp is the oldest at
  /// which any client of this coordinator is reading.
  ///
  /// @param shard always the directory, which represents all shards here
  record KeepPast(ShardId shard, Timestamp at) implements ParticipantMessage {}

  /// Renews or releases turns. It is sent to every replica, so that it reaches a new leader at
  /// once.
  record RenewTurns(ShardId shard, Turns.Renewal renewal) implements ParticipantMessage {}

  /// Carries a request about a stage to the shard's leader.
  ///
  /// @param id a number that the answers repeat
  record ToStage(ShardId shard, long id, TxnId stage, StageRequest request)
      implements ParticipantMessage {}

  /// Asks any replica for the changes after a cursor.
  ///
  /// @param id the same for all requests of one subscription; each replaces the previous one
  /// @param until answer even without changes once this timestamp is resolved
  /// @param waitMicros answer after this time in any case
  record ChangesRequest(
      ShardId shard,
      long id,
      WatchSpec spec,
      ChangeCursor after,
      Timestamp until,
      long waitMicros,
      int bytesMax)
      implements ParticipantMessage {
    /// Returns a request for zero bytes, which keeps an existing subscription alive and gets no
    /// page.
    public static ChangesRequest keepAlive(
        ShardId shard, long id, WatchSpec spec, ChangeCursor after) {
      return new ChangesRequest(shard, id, spec, after, Timestamp.MAX, 0, 0);
    }

    public boolean isKeepAlive() {
      return bytesMax == 0;
    }
  }

  /// Tells the leader that a range is watched, so that it closes timestamps early (rule W8).
  ///
  /// @param range empty if only a snapshot read waits (rule K28)
  /// @param at a timestamp to close soon, or zero
  record CloseWanted(ShardId shard, KeyRange range, Timestamp at) implements ParticipantMessage {}

  /// Reports that another shard has settled all its transactions that began up to `through`, so it
  /// will no longer ask for their outcomes (rule G3).
  ///
  /// @param shard `EVERY` for all other shards of a server
  /// @param closed the timestamp up to which the sender has settled all its commits, and so needs
  ///   no more program inputs (rule Q4)
  record Resolved(ShardId shard, ShardId from, Timestamp through, Timestamp closed)
      implements ParticipantMessage {
    /// Addresses all other shards of a server. Releases that cannot split shards do not recognize
    /// it.
    public static final ShardId EVERY = new ShardId(Integer.MAX_VALUE);
  }

  /// Asks any replica of the directory for the shard map.
  record MapRequest(ShardId shard, long id) implements ParticipantMessage {}

  /// A request from the leader of a migration's source to the leader of its target.
  sealed interface ToTarget extends ParticipantMessage {
    /// Returns the source shard.
    ShardId from();

    /// Returns the request's id, which the reply repeats.
    long id();

    /// Returns the sender's ballot. The target uses it to reject a leader that was elected before
    /// the source shard was rebuilt, and could otherwise complete a migration that the rebuilt
    /// shard has withdrawn (rule N23).
    Ballot ballot();
  }

  /// A chunk of versions of the migrating keys.
  ///
  /// @param migrations the number of migrations before this one
  record CopyKeys(
      ShardId shard, ShardId from, long id, int migrations, Command.Import piece, Ballot ballot)
      implements ToTarget {
    /// Creates a request from a source that has never been rebuilt.
    public CopyKeys(ShardId shard, ShardId from, long id, int migrations, Command.Import piece) {
      this(shard, from, id, migrations, piece, Ballot.ZERO);
    }
  }

  /// Tells the source's replicas where their next leader can resume a copy (rule H21).
  ///
  /// @param migrations the number of migrations before this one
  /// @param keys the first of the migrating keys
  /// @param before the target has applied the versions of those keys that are older than this
  record KeysCopied(ShardId shard, int migrations, KeyRange keys, Timestamp before)
      implements ParticipantMessage {}

  /// Tells the source's leader that the sender's node has durably stored a parcel.
  ///
  /// @param isDeclined whether the sender instead will not store it (rule H19)
  record ParcelStored(ShardId shard, long id, boolean isDeclined) implements ParticipantMessage {}

  /// Asks the target to take the migrating keys from a parcel (rule H16).
  ///
  /// @param migrations the number of migrations before this one
  /// @param holders the nodes that have stored the parcel
  record AttachKeys(
      ShardId shard,
      ShardId from,
      long id,
      int migrations,
      long parcel,
      List<NodeId> holders,
      Ballot ballot)
      implements ToTarget {
    public AttachKeys {
      holders = List.copyOf(holders);
    }
  }

  /// Tells the target that the migration is chosen, so that it now owns the keys.
  ///
  /// @param floor an upper bound for the timestamps of all reads and writes of the keys at the
  ///   source. The target votes above it (rule H5)
  record KeysMigrated(
      ShardId shard, ShardId from, long id, ShardMap map, Timestamp floor, Ballot ballot)
      implements ToTarget {
    /// Creates a request from a source that has never been rebuilt.
    public KeysMigrated(ShardId shard, ShardId from, long id, ShardMap map, Timestamp floor) {
      this(shard, from, id, map, floor, Ballot.ZERO);
    }
  }

  /// Reports that the target has applied the request, or that this replica cannot log it now.
  ///
  /// @param leader the replica to ask next
  /// @param needsCopy whether the target could attach no parcel
  /// @param isNeverRebuilt whether the target vouches that it has never been rebuilt, and so has
  ///   all that its earlier leaders have acknowledged (rule H21)
  record TargetReply(
      ShardId shard,
      long id,
      boolean isDone,
      NodeId leader,
      boolean needsCopy,
      boolean isNeverRebuilt)
      implements ParticipantMessage {
    /// The id with which a new leader refuses whatever its predecessors were asked (rule H20).
    public static final long ALL_REQUESTS = 0;

    public TargetReply(ShardId shard, long id, boolean isDone, NodeId leader) {
      this(shard, id, isDone, leader, false, false);
    }
  }
}
