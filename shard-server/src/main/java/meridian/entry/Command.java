package meridian.entry;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.SignerHandover;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Inputs;

/// The content of a log entry: one command for the shard's state machine.
public sealed interface Command {
  /// A step of a transaction.
  sealed interface OfTxn extends Command {
    TxnId txn();
  }

  /// A vote of the shard on a transaction.
  sealed interface Vote extends OfTxn {
    /// Returns the coordinator that counts the vote, or `NONE` for a NO that no coordinator has
    /// requested, as during recovery.
    NodeId coordinator();
  }

  /// A YES vote. It includes the transaction's reads and writes in this shard.
  sealed interface Yes extends Vote {
    TxnPart part();

    Timestamp ts();

    @Override
    default TxnId txn() {
      return part().txn();
    }

    @Override
    default NodeId coordinator() {
      return part().coordinator();
    }
  }

  /// A command that concerns the group itself, and not a transaction.
  sealed interface OfGroup extends Command {}

  /// Returns the transaction's reads and writes in this shard, if the command includes them.
  default Optional<TxnPart> content() {
    return this instanceof Yes yes ? Optional.of(yes.part()) : Optional.empty();
  }

  /// Returns the inputs of the programs that replicas run when they apply this command. Most
  /// commands have none.
  default Inputs inputs() {
    return switch (this) {
      case OnePhase onePhase -> onePhase.inputs;
      case Decide(TxnId txn, Decision.Commit commit) -> commit.inputs();
      case Decide _, CommitBatch _ -> Inputs.NONE;
      case Prepare prepare -> Inputs.NONE;
      case Fence fence -> Inputs.NONE;
      case OfGroup ofGroup -> Inputs.NONE;
    };
  }

  /// A leader's first entry. A replica that holds it also holds the ballot's whole initial log
  /// (rule P5). The directory's first barrier carries the first shard map.
  record Barrier(Ballot ballot, Electorate electorate, Optional<ShardMap> map) implements OfGroup {}

  /// Sets the group's next configuration. Once this entry is chosen, no other configuration can
  /// take its place. The new members lead and vote from the first ballot of their configuration on
  /// (rules N2, N3).
  record Configure(Configuration next) implements OfGroup {}

  /// Switches the shard to a map that plans or ends a migration to or from it.
  record Remap(ShardMap map) implements OfGroup {}

  /// Stores versions of keys that the shard does not own: copies of keys that are migrating to it,
  /// or deletions of keys that it has handed off. A version is skipped if its key has one at least
  /// as new, so that a repeated copy restores no old value (rule H3).
  ///
  /// @param rows for each key, the oldest version first
  /// @param horizon the source's horizon: versions that were overwritten before it may be missing
  record Import(List<Row> rows, Timestamp horizon) implements OfGroup {
    /// One version of a key.
    ///
    /// @param value the value; empty for a deletion
    public record Row(Key key, Timestamp ts, Optional<Value> value, Lifetime lifetime) {
      private static final int OVERHEAD_BYTES = 32;

      public Row {
        lifetime = value.isPresent() ? lifetime : Lifetime.none();
      }

      public Row(Key key, Timestamp ts, Optional<Value> value) {
        this(key, ts, value, Lifetime.none());
      }

      public long sizeBytes() {
        return (long) OVERHEAD_BYTES
            + key.size()
            + value.map(Value::size).orElse(0)
            + lifetime.sizeBytes();
      }
    }

    public Import {
      rows = rows instanceof ImportBlock ? rows : List.copyOf(rows);
    }

    public long sizeBytes() {
      return rows instanceof ImportBlock block
          ? block.puts().sizeBytes() + (long) Row.OVERHEAD_BYTES * block.size()
          : rows.stream().mapToLong(Row::sizeBytes).sum();
    }
  }

  /// A step of a migration that moves references to stored versions, and no rows (rule H16).
  sealed interface ByReference extends OfGroup {}

  /// Makes each replica of a migration's source store the keys' current versions as a [Parcel].
  ///
  /// @param id a random number that identifies the parcel
  /// @param migrations the number of migrations before this one
  record Seal(long id, ShardId target, int migrations, KeyRange keys) implements ByReference {}

  /// Replaces the versions of keys that are migrating to the shard with those of a parcel. They all
  /// get this entry's slot.
  record Attach(Parcel parcel) implements ByReference {}

  /// Discards the versions of keys that the shard will never own.
  record Trim(KeyRange keys) implements ByReference {}

  /// Stores the per-key deletions that a range tombstone implies. This changes no read's result
  /// (rule X13).
  ///
  /// @param slot the tombstone's slot
  /// @param range the tombstone's range
  /// @param unswept the range that is left for later entries
  /// @param isComplete whether a deletion is now stored for every deleted key in the part of the
  ///   range that this entry sweeps. If not, the entry skips keys that were written again after the
  ///   range deletion
  /// @param ordinal the tombstone's ordinal
  /// @param purges whether each replica instead drops all that the tombstone hides, because damage
  ///   keeps the leader from listing the keys (rule M39)
  record Sweep(
      long slot,
      KeyRange range,
      List<Key> keys,
      KeyRange unswept,
      boolean isComplete,
      int ordinal,
      boolean purges)
      implements OfGroup {
    private static final int KEY_OVERHEAD_BYTES = 32;

    public Sweep {
      keys = List.copyOf(keys);
    }

    public long sizeBytes() {
      Stream<Key> bounds =
          Stream.of(range, unswept)
              .flatMap(one -> Stream.of(one.start(), one.end().orElse(Key.EMPTY)));
      return Stream.concat(bounds, keys.stream())
          .mapToLong(key -> KEY_OVERHEAD_BYTES + key.size())
          .sum();
    }
  }

  /// A change of a [Stage]. Its vote and its commit are those of an ordinary transaction.
  sealed interface OfStage extends OfGroup {
    TxnId stage();

    long sizeBytes();
  }

  /// Adds a block to a stage, and opens the stage if it is the first (rule L41).
  ///
  /// @param rebuilds how often the shard has been rebuilt
  /// @param block a block without additions
  record StageBlock(TxnId stage, int rebuilds, StageRequest.Block block) implements OfStage {
    @Override
    public long sizeBytes() {
      return sizeBytes(block);
    }

    public static long sizeBytes(StageRequest.Block block) {
      return block instanceof StageRequest.Append append
          ? Write.totalBytes(append.writes())
              + Stage.sizeBytes(Loops.map(append.reads(), Observed::range))
          : 0;
    }
  }

  /// Stores rows of a committed stage under their own keys (rule L48).
  ///
  /// @param rest the keys that are left for later entries. If there are none, the stage ends
  record InstallStage(TxnId stage, List<Write> rows, KeyRange rest) implements OfStage {
    /// Why a committed stage accepts no more requests.
    public static final AbortReason COMMITTED =
        AbortReason.of(AbortReason.Kind.INVALID, "a commit has taken its staged writes");

    public InstallStage {
      rows = Write.copyOf(rows);
    }

    @Override
    public long sizeBytes() {
      return Write.totalBytes(rows);
    }
  }

  /// Ends an open stage, or keeps an unknown one from opening (rules L40, L47).
  record DropStage(TxnId stage, AbortReason reason) implements OfStage {
    @Override
    public long sizeBytes() {
      return 0;
    }
  }

  /// A command that changes only the shard's ledger chain.
  sealed interface OfLedger extends OfGroup {}

  /// Starts the shard's ledger chain, unless it has one.
  ///
  /// @param keys the keys that the shard owns; ignored if its log has a map
  record StartChain(KeyRange keys) implements OfLedger {}

  /// A page of the chain's initial state, as of this entry (rule T6).
  ///
  /// @param next where the following page begins; empty in the last one
  record BaseRows(List<ChainRecord.Row> rows, Optional<Key> next) implements OfLedger {
    private static final long ROW_OVERHEAD_BYTES = 32;

    public BaseRows {
      rows = List.copyOf(rows);
    }

    public long sizeBytes() {
      return rows.stream()
          .mapToLong(
              row -> ROW_OVERHEAD_BYTES + row.key().size() + row.value().map(Value::size).orElse(0))
          .sum();
    }
  }

  /// Changes the chain's signers, unless an earlier entry has begun the same epoch (rule T8).
  record ChangeSigners(SignerHandover handover) implements OfLedger {}

  /// Changes only the [LeaderlessState].
  sealed interface OfLeaderless extends OfGroup {}

  /// Begins a period in which replicas vote without the leader (rule O10).
  record BeginLeaderless() implements OfLeaderless {}

  /// Ends the leaderless period. Every part that won a majority of votes in the period is logged
  /// before this entry (rule O9).
  record EndLeaderless() implements OfLeaderless {}

  /// Releases the [ClaimTxn] entries of a transaction for which the leader has logged no vote.
  record ReleaseClaims(TxnId txn) implements OfLeaderless {}

  /// An entry by which the leader takes over the voting on a set of transaction parts. A replica
  /// that has the entry in its log casts no further leaderless votes on those parts, and reports to
  /// the leader the votes that it already holds (rule O7).
  sealed interface Claim extends OfLeaderless {}

  /// Stops leaderless votes on a transaction, and on every part that conflicts with these reads and
  /// writes.
  record ClaimTxn(TxnId txn, List<KeyRange> reads, List<KeyRange> writes) implements Claim {
    private static final long RANGE_OVERHEAD_BYTES = 16;

    public ClaimTxn {
      reads = List.copyOf(reads);
      writes = List.copyOf(writes);
    }

    public static ClaimTxn of(TxnPart part) {
      return new ClaimTxn(
          part.txn(),
          Loops.map(part.reads(), Observed::range),
          Loops.map(part.writes(), Write::keys));
    }

    public static ClaimTxn ofId(TxnId txn) {
      return new ClaimTxn(txn, List.of(), List.of());
    }

    public boolean hasKeys() {
      return !reads.isEmpty() || !writes.isEmpty();
    }

    public long sizeBytes() {
      return Stream.concat(reads.stream(), writes.stream())
          .mapToLong(
              keys ->
                  RANGE_OVERHEAD_BYTES + keys.start().size() + keys.end().map(Key::size).orElse(0))
          .sum();
    }
  }

  /// Stops leaderless votes on every part that is too old for the given closed timestamp, watermark
  /// or horizon. The leader can then advance those limits without losing a vote that has reached a
  /// majority (rule O14).
  record ClaimPast(Timestamp closed, Timestamp watermark, long horizonSlot) implements Claim {
    public static final ClaimPast NONE = new ClaimPast(Timestamp.ZERO, Timestamp.ZERO, 0);

    ClaimPast max(ClaimPast other) {
      return new ClaimPast(
          Timestamp.max(closed, other.closed),
          Timestamp.max(watermark, other.watermark),
          Math.max(horizonSlot, other.horizonSlot));
    }
  }

  /// Stops all leaderless votes, so that the leaderless period can end.
  record ClaimAll() implements Claim {}

  /// The participant's YES: the transaction is prepared here at this timestamp.
  record Prepare(TxnPart part, Timestamp ts) implements Yes {}

  /// The participant's NO, which counts only once it is chosen (rule L5). All later requests to
  /// prepare the transaction are refused.
  ///
  /// @param coordinator the node to notify; `NONE` if an orphan is fenced
  record Fence(TxnId txn, List<ShardId> participants, NodeId coordinator, AbortReason reason)
      implements Vote {
    public Fence {
      participants = List.copyOf(participants);
    }
  }

  /// The outcome of a transaction that was prepared here. It releases the locks and, for a commit,
  /// makes the writes visible (rule G1).
  record Decide(TxnId txn, Decision decision) implements OfTxn {}

  /// A group: the votes and decisions of several transactions in one slot (rule G7). Apart from the
  /// slot, it means the same as its members in this order, so most code sees only those: see
  /// [LogEntry#unbatched].
  record CommitBatch(List<OfTxn> members) implements Command {
    public CommitBatch {
      members = List.copyOf(members);
      if (members.size() < 2 || Loops.any(members, member -> !mayContain(member))) {
        throw new IllegalArgumentException("a batch needs two or more votes or decisions");
      }
    }

    public static boolean mayContain(Command command) {
      return command instanceof Prepare
          || command instanceof OnePhase
          || command instanceof Fence
          || command instanceof Decide;
    }

    /// Whether a command is the only kind of member that cluster version 5 allows.
    public static boolean isPlainCommit(Command command) {
      return command instanceof Decide(TxnId _, Decision.Commit commit)
          && commit.inputs().isEmpty()
          && commit.end().isEmpty();
    }

    /// Returns the failure of code that must be given the members.
    public IllegalStateException unexpected() {
      return new IllegalStateException("expected the members of " + this);
    }
  }

  /// A single-shard transaction, which one entry prepares, decides and applies (rule L8).
  ///
  /// @param inputs the values that its programs read, if it has any
  record OnePhase(TxnPart part, Timestamp ts, Inputs inputs) implements Yes {
    /// Creates the command for a transaction without programs.
    public OnePhase(TxnPart part, Timestamp ts) {
      this(part, ts, Inputs.NONE);
    }
  }

  /// Closes a timestamp: every later vote, by any leader, is above it. Snapshots up to it therefore
  /// do not change (rule K2).
  record ClosedTimestamp(Timestamp limit) implements OfGroup {}

  /// Advances the limits of garbage collection (rule G3).
  ///
  /// @param watermark unknown transactions that began at or before it are refused permanently
  /// @param resolved for each shard, a time such that the shard has settled every transaction that
  ///   began by then
  /// @param horizonSlot versions overwritten, and deletions made, at or before this slot may be
  ///   collected
  /// @param horizon an upper bound for the timestamps of versions up to that slot. The state
  ///   remains readable at this and any later timestamp
  record Collect(
      Timestamp watermark,
      SortedMap<ShardId, Timestamp> resolved,
      long horizonSlot,
      Timestamp horizon)
      implements OfGroup {
    public Collect {
      resolved = java.util.Collections.unmodifiableSortedMap(new java.util.TreeMap<>(resolved));
    }
  }
}
