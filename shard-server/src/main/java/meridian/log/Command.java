package meridian.log;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import meridian.chain.ChainRecord;
import meridian.chain.Handover;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Inputs;

/// What a log entry says.
public sealed interface Command {
  /// A step of a transaction.
  sealed interface OfTxn extends Command {
    TxnId txn();
  }

  /// A vote of the shard on a transaction.
  sealed interface Vote extends OfTxn {
    /// Who counts it; nobody where an orphan is refused.
    NodeId coordinator();
  }

  /// A YES, which brings along what the transaction reads and writes here.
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

  /// What concerns the group itself, and no transaction.
  sealed interface OfGroup extends Command {}

  /// What a transaction reads and writes here, if the command says so.
  default Optional<TxnPart> content() {
    return this instanceof Yes yes ? Optional.of(yes.part()) : Optional.empty();
  }

  /// What the programs read that this command has every replica run; nothing for most commands.
  default Inputs inputs() {
    return switch (this) {
      case OnePhase onePhase -> onePhase.inputs;
      case Decide(TxnId txn, Decision.Commit commit) -> commit.inputs();
      case Decide decide -> Inputs.NONE;
      case Prepare prepare -> Inputs.NONE;
      case Fence fence -> Inputs.NONE;
      case OfGroup ofGroup -> Inputs.NONE;
    };
  }

  /// A leader's first entry: whoever holds it holds the whole log that its ballot starts from (rule
  /// P5). The directory's first barrier carries the first shard map.
  record Barrier(Ballot ballot, Electorate electorate, Optional<ShardMap> map) implements OfGroup {}

  /// The group's next members. Once this is chosen, nobody else ever is; they lead and vote from
  /// the first ballot of their configuration on (rules N2, N3).
  record Configure(Configuration next) implements OfGroup {}

  /// The shard goes by this map from here on: a migration to it or from it is planned, or made.
  record Remap(ShardMap map) implements OfGroup {}

  /// Versions of keys that the shard does not own: copies of those that it is to inherit, or
  /// deletions of those that it has ceded. A version is left out if its key has one that is as new
  /// (rule H3).
  ///
  /// @param rows those of one key the oldest first
  /// @param horizon the shard that they come from has lost what was overwritten before
  record Import(List<Row> rows, Timestamp horizon) implements OfGroup {
    /// @param value nothing where the key was deleted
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
      rows = List.copyOf(rows);
    }

    public long sizeBytes() {
      return rows.stream().mapToLong(Row::sizeBytes).sum();
    }
  }

  /// Stores the deletions that a range tombstone implies for some keys. No read can tell the
  /// difference (rule X13).
  ///
  /// @param slot of the tombstone
  /// @param range of the tombstone
  /// @param unswept what is left for later entries
  /// @param isComplete whether every key that this entry passes has its deletion stored. Earlier
  ///   releases skip keys that were written again
  record Sweep(long slot, KeyRange range, List<Key> keys, KeyRange unswept, boolean isComplete)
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

  /// Changes only the shard's chain.
  sealed interface OfLedger extends OfGroup {}

  /// Starts the chain, unless there is one.
  ///
  /// @param keys those that the shard owns, unless its log has a map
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
  record ChangeSigners(Handover handover) implements OfLedger {}

  /// Changes only the [LeaderlessState].
  sealed interface OfLeaderless extends OfGroup {}

  /// Begins a period in which replicas vote without the leader (rule O10).
  record BeginLeaderless() implements OfLeaderless {}

  /// Ends the period. All its proven votes precede this entry (rule O9).
  record EndLeaderless() implements OfLeaderless {}

  /// Ends the claims of a transaction on which the leader has not voted after all.
  record ReleaseClaims(TxnId txn) implements OfLeaderless {}

  /// Stops the leaderless votes that it covers, and has replicas report those that they hold (rule
  /// O7).
  sealed interface Claim extends OfLeaderless {}

  /// Covers an id, and every part that conflicts with these reads and writes.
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

  /// Covers every part that a log with these limits could not prepare (rule O14).
  record ClaimPast(Timestamp closed, Timestamp watermark, long horizonSlot) implements Claim {
    public static final ClaimPast NONE = new ClaimPast(Timestamp.ZERO, Timestamp.ZERO, 0);

    ClaimPast max(ClaimPast other) {
      return new ClaimPast(
          Timestamp.max(closed, other.closed),
          Timestamp.max(watermark, other.watermark),
          Math.max(horizonSlot, other.horizonSlot));
    }
  }

  /// Covers everything, so that the period can end.
  record ClaimAll() implements Claim {}

  /// The participant's YES: the transaction is prepared here at this timestamp.
  record Prepare(TxnPart part, Timestamp ts) implements Yes {}

  /// The participant's NO, good only once chosen (rule L5): whatever asks for this transaction
  /// later is refused.
  ///
  /// @param coordinator whom to tell; nobody where an orphan is fenced
  record Fence(TxnId txn, List<ShardId> participants, NodeId coordinator, AbortReason reason)
      implements Vote {
    public Fence {
      participants = List.copyOf(participants);
    }
  }

  /// How a transaction that was prepared here ended; its locks go and its writes appear (rule G1).
  record Decide(TxnId txn, Decision decision) implements OfTxn {}

  /// A transaction of this shard alone: prepared, decided and applied in one (rule L8).
  ///
  /// @param inputs of its programs, if it has any
  record OnePhase(TxnPart part, Timestamp ts, Inputs inputs) implements Yes {
    /// Without programs.
    public OnePhase(TxnPart part, Timestamp ts) {
      this(part, ts, Inputs.NONE);
    }
  }

  /// Every promise about time up to here is known to all later leaders (rule K2).
  record ClosedTimestamp(Timestamp limit) implements OfGroup {}

  /// Moves on what may be forgotten (rule G3).
  ///
  /// @param watermark transactions that began at or before it and are unknown are fenced for ever
  /// @param resolved for each shard how far every transaction that began is settled there
  /// @param horizonSlot versions overwritten, and deletions made, at or before this slot may go
  /// @param horizon no version up to that slot has a later timestamp: as of it, and of any later
  ///   time, the state can still be read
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
