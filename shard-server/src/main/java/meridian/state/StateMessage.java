package meridian.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.entry.Stages;
import meridian.entry.SurvivorVotes;
import meridian.ledger.format.ChainExtent;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StateGap;
import meridian.storage.TxnRecord;
import meridian.storage.Version;

/// The messages by which replicas transfer and repair state. The whole state is transferred when
/// the log no longer has the entries that a follower needs. A repair fetches only the damaged
/// chunks.
///
/// ```
/// leader               follower
///    |---- SnapshotOffer ->|      the needed entries are truncated
///    |<--- SnapshotFetch --|
///    |---- SnapshotChunk ->|
/// ```
public sealed interface StateMessage extends Message {
  ShardId shard();

  /// These messages may be sent before pending log writes are durable. They carry only applied
  /// state, whose entries a majority has already stored. A [Holding] only describes a replica, and
  /// makes no promise that must survive a crash.
  @Override
  default boolean waitsForDisk() {
    return false;
  }

  /// Offers a snapshot of the state as of a slot, because earlier log entries are truncated.
  ///
  /// @param configuration the newest configuration that the sender knows, whose `Configure` entry
  ///   may be truncated; empty for the initial configuration
  /// @param gaps the bounds of the gaps in the sender's state (rule M32)
  record SnapshotOffer(
      ShardId shard,
      Ballot ballot,
      ShardMetadata tables,
      Optional<Configuration> configuration,
      List<StateGap.Bound> gaps)
      implements StateMessage {
    public SnapshotOffer {
      gaps = List.copyOf(gaps);
    }

    /// Creates the offer of a state without gaps.
    public SnapshotOffer(
        ShardId shard, Ballot ballot, ShardMetadata tables, Optional<Configuration> configuration) {
      this(shard, ballot, tables, configuration, List.of());
    }

    /// Creates an offer for a group that has never changed its members.
    public SnapshotOffer(ShardId shard, Ballot ballot, ShardMetadata tables) {
      this(shard, ballot, tables, Optional.empty());
    }
  }

  /// Requests the rows after a cursor, from the snapshot as of a slot.
  ///
  /// @param piecesAhead how many further chunks may be sent without a request
  /// @param acceptsGaps whether the sender may pass its damage with a [SnapshotChunk#gap]. A
  ///   receiver allows only the leader to. A repair gets no gap, but may get the offer of a
  ///   snapshot
  record SnapshotFetch(
      ShardId shard, Ballot ballot, long slot, Cursor after, int piecesAhead, boolean acceptsGaps)
      implements StateMessage {
    /// Creates a request that stops at the sender's damage.
    public SnapshotFetch(ShardId shard, Ballot ballot, long slot, Cursor after, int piecesAhead) {
      this(shard, ballot, slot, after, piecesAhead, false);
    }

    /// Returns a request for a single chunk, from any state that is no older than `slot`.
    public static SnapshotFetch ofRepair(ShardId shard, Ballot ballot, long slot, Cursor after) {
      return new SnapshotFetch(shard, ballot, slot, after, 0);
    }

    public SnapshotFetch acceptingGaps(boolean accepts) {
      return new SnapshotFetch(shard, ballot, slot, after, piecesAhead, accepts);
    }

    /// Whether this is no part of a transfer, so that the asker needs no log from the sender.
    public boolean isRepair() {
      return piecesAhead == 0;
    }
  }

  /// A chunk of a snapshot: all rows between two cursors. The rows may reflect later slots than
  /// `slot`, but never earlier ones. Versions are only added, so applying the log from `slot` on
  /// completes the state.
  ///
  /// @param after the requested cursor
  /// @param sentAtSlot the slot that these rows reflect; 0 if there are none because the snapshot
  ///   is no longer available
  /// @param next the cursor of the next chunk, or empty if this is the last. In a refusal, the end
  ///   of the sender's damage
  /// @param horizon the horizon of the sender's stored state: the rows may lack versions that were
  ///   overwritten before it
  /// @param gap present if the chunk lies in a gap of the sender's state, and so lacks rows
  record SnapshotChunk(
      ShardId shard,
      Ballot ballot,
      long slot,
      Cursor after,
      long sentAtSlot,
      List<SnapshotRow> rows,
      List<TxnRecord> outcomes,
      Optional<Cursor> next,
      Timestamp horizon,
      Optional<StateGap.Bound> gap)
      implements StateMessage {
    public SnapshotChunk {
      rows = List.copyOf(rows);
      outcomes = List.copyOf(outcomes);
    }

    /// Creates a chunk that lacks nothing.
    public SnapshotChunk(
        ShardId shard,
        Ballot ballot,
        long slot,
        Cursor after,
        long sentAtSlot,
        List<SnapshotRow> rows,
        List<TxnRecord> outcomes,
        Optional<Cursor> next,
        Timestamp horizon) {
      this(shard, ballot, slot, after, sentAtSlot, rows, outcomes, next, horizon, Optional.empty());
    }

    /// Creates a chunk that does not raise the receiver's horizon.
    public SnapshotChunk(
        ShardId shard,
        Ballot ballot,
        long slot,
        Cursor after,
        long sentAtSlot,
        List<SnapshotRow> rows,
        List<TxnRecord> outcomes,
        Optional<Cursor> next) {
      this(shard, ballot, slot, after, sentAtSlot, rows, outcomes, next, Timestamp.ZERO);
    }

    /// Returns the flush that replaces all that is stored between this chunk's cursors. A row that
    /// the sender has collected must go too, since its deletion may have gone with it (rule M5).
    public StateFlush flushWith(ShardMetadata metadata) {
      return new StateFlush(shard, rows, outcomes, List.of(), metadata).replacing(extent());
    }

    /// Returns the flush that adds this chunk of a gap to a stored state, whose own rows may be the
    /// last intact copy. That state inherits the gap unless it has reached the bound (rule M32).
    public StateFlush supplementing(ShardMetadata stored, ShardMetadata metadata) {
      long storedSlot = stored.slot();
      long installedSlot = new Stages(stored.stages()).installedThrough(storedSlot);
      Optional<StateGap> inherited =
          gap.filter(bound -> bound.slot() > storedSlot)
              .map(bound -> new StateGap(extent(), bound));
      List<SnapshotRow> later = new ArrayList<>();
      for (SnapshotRow row : rows) {
        // An older value is stored already, or was collected with a deletion that the gap hides.
        // A sweep's deletions have an old slot, and so have the rows of a stage (rule L48).
        List<Version> versions =
            row.versions().stream()
                .filter(version -> version.slot() > installedSlot || version.value().isEmpty())
                .toList();
        if (!versions.isEmpty()) {
          later.add(new SnapshotRow(row.key(), versions));
        }
      }
      return new StateFlush(shard, later, outcomes, List.of(), metadata)
          .with(new StateFlush.Effect.Supplements(inherited));
    }

    private StateExtent extent() {
      return switch (after) {
        case Cursor.Keys from ->
            new StateExtent.Versions(
                new RowSpan(
                    from.position(),
                    next.orElse(Cursor.Outcomes.ALL) instanceof Cursor.Keys to
                        ? to.position()
                        : RowPosition.END));
        case Cursor.Outcomes from ->
            new StateExtent.Outcomes(
                Optional.of(from.after()).filter(_ -> !from.equals(Cursor.Outcomes.ALL)),
                next.map(to -> ((Cursor.Outcomes) to).after()));
      };
    }
  }

  /// The progress of a state transfer, which sends first the keys and then the outcomes, each in
  /// order. It names a key or transaction instead of an offset, so that any replica can continue
  /// from it.
  sealed interface Cursor {
    /// Returns the position at the start of an extent.
    static Cursor before(StateExtent extent) {
      return switch (extent) {
        case StateExtent.Versions(RowSpan span) -> new Keys(span.from().key(), span.from().ts());
        case StateExtent.Outcomes outcomes ->
            outcomes.after().map(Outcomes::new).orElse(Outcomes.ALL);
      };
    }

    /// Returns the position at the end of an extent; empty if nothing can follow.
    static Optional<Cursor> after(StateExtent extent) {
      return switch (extent) {
        case StateExtent.Versions(RowSpan span) ->
            Optional.of(
                span.to().isBefore(RowPosition.END)
                    ? new Keys(span.to().key(), span.to().ts())
                    : Outcomes.ALL);
        case StateExtent.Outcomes outcomes -> outcomes.through().map(Outcomes::new);
      };
    }

    default boolean isBefore(Cursor other) {
      return switch (this) {
        case Keys keys ->
            !(other instanceof Keys later) || keys.position().isBefore(later.position());
        case Outcomes(TxnId after) ->
            other instanceof Outcomes(TxnId later) && after.compareTo(later) < 0;
      };
    }

    /// Whether a part of an extent follows this position, which is not before its start.
    default boolean isWithin(StateExtent extent) {
      return switch (extent) {
        case StateExtent.Versions(RowSpan span) ->
            this instanceof Keys keys && keys.position().isBefore(span.to());
        case StateExtent.Outcomes outcomes ->
            this instanceof Outcomes(TxnId after)
                && outcomes.through().filter(last -> last.compareTo(after) <= 0).isEmpty();
      };
    }

    /// Continues with a key's versions at or before a timestamp, and then with the following keys.
    record Keys(Key from, Timestamp atMost) implements Cursor {
      /// Creates a cursor at the newest version of a key.
      public Keys(Key from) {
        this(from, Timestamp.MAX);
      }

      /// Returns the position just after the last version of a chunk, which must have rows.
      public static Keys after(StateChunk piece) {
        SnapshotRow last = piece.rows().getLast();
        return new Keys(last.key(), new Timestamp(last.versions().getLast().ts().packed() - 1));
      }

      public RowPosition position() {
        return new RowPosition(from, atMost);
      }
    }

    /// Continues with the outcomes after this transaction.
    record Outcomes(TxnId after) implements Cursor {
      /// The position before the first outcome.
      public static final Outcomes ALL = new Outcomes(new TxnId(Timestamp.ZERO, 0, 0, 0));
    }
  }

  /// Describes a server's replica of a shard. It answers the census: a query to all servers by
  /// which a rebuild finds the best surviving replicas (rule N15).
  ///
  /// @param census the id of the request
  /// @param configuration the newest configuration that the server knows, even if its replica has
  ///   left
  /// @param lacksMap whether the server has joined the cluster, but has no map that lists it yet
  /// @param closed the highest closed timestamp of any replica on the server (rule N37)
  record Holding(
      ShardId shard,
      long census,
      Condition condition,
      Optional<Configuration> configuration,
      Ballot logBallot,
      long slotLast,
      boolean leads,
      boolean lacksMap,
      Optional<ChainExtent> chain,
      Timestamp closed)
      implements StateMessage {
    /// Creates the reply of a server that stores no ledger blocks.
    public Holding(
        ShardId shard,
        long census,
        Condition condition,
        Optional<Configuration> configuration,
        Ballot logBallot,
        long slotLast,
        boolean leads,
        boolean lacksMap) {
      this(
          shard,
          census,
          condition,
          configuration,
          logBallot,
          slotLast,
          leads,
          lacksMap,
          Optional.empty(),
          Timestamp.ZERO);
    }

    /// Creates the reply of a server that is listed in its own cluster map, and stores no ledger
    /// blocks.
    public Holding(
        ShardId shard,
        long census,
        Condition condition,
        Optional<Configuration> configuration,
        Ballot logBallot,
        long slotLast,
        boolean leads) {
      this(shard, census, condition, configuration, logBallot, slotLast, leads, false);
    }
  }

  /// The health of a replica, as reported to a rebuild.
  enum Condition {
    /// The server has no replica.
    ABSENT,

    /// The replica's log is damaged or lost, so it cannot vote until a leader has repaired it.
    DAMAGED,

    /// The replica votes, but its state is partial, and it needs another replica's log.
    IN_PIECES,

    /// The replica is intact, and could lead alone.
    WHOLE
  }

  /// Asks what a replica would contribute to a recovery (rule N27).
  ///
  /// @param after if present, requests a page of the multi-shard commits that follow this id
  /// @param wanted transactions that other shards have committed
  /// @param others the votes of all other survivors, if they are known
  /// @param asksForVotes whether the answer should have this replica's leaderless votes
  record Inspect(
      ShardId shard,
      long id,
      Optional<TxnId> after,
      List<TxnId> wanted,
      Optional<SurvivorVotes> others,
      boolean asksForVotes)
      implements StateMessage {}

  /// Answers [Inspect] from the state and the whole log, which a rebuild keeps.
  ///
  /// @param completeThrough the replica has the vote of every commit up to this timestamp
  /// @param keys the keys that it owns
  /// @param migrations how many ended migrations it knows
  /// @param next where the following page of commits begins, if there is one
  /// @param missing the wanted transactions for which it has no YES
  /// @param isPartial whether a damaged record has hidden some outcomes
  /// @param watermark it may have forgotten the outcomes of transactions that began before this
  /// @param votes its leaderless votes, if they were requested
  record Inspection(
      ShardId shard,
      long id,
      Timestamp completeThrough,
      KeyRange keys,
      int migrations,
      List<Committed> commits,
      Optional<TxnId> next,
      List<TxnId> missing,
      boolean isPartial,
      Timestamp watermark,
      Optional<SurvivorVotes> votes)
      implements StateMessage {}

  /// A committed transaction of several shards.
  ///
  /// @param writes its first writes in the answering shard, if the log still has them
  record Committed(TxnId txn, Timestamp ts, List<ShardId> participants, List<KeyRange> writes) {}
}
