package meridian.state;

import java.util.List;
import java.util.Optional;
import meridian.chain.ChainExtent;
import meridian.log.Ballot;
import meridian.log.Configuration;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.SnapshotRow;
import meridian.storage.StatePiece;
import meridian.storage.Tables;
import meridian.storage.TxnRecord;

/// How replicas bring each other's state up to date: as a whole, when the log no longer reaches
/// back far enough, or a version or an outcome that is stored damaged.
///
/// ```
/// leader               follower
///    |---- SnapshotOffer ->|      the log no longer reaches back that far
///    |<--- SnapshotFetch --|
///    |---- SnapshotChunk ->|
/// any replica          others
///    |---- RepairFetch --->|      a version is stored damaged
///    |<--- RepairRow ------|
///    |---- OutcomeFetch -->|      an outcome is
///    |<--- OutcomeRepair --|
/// ```
public sealed interface StateMessage extends Message {
  ShardId shard();

  /// All of this is applied, so that a majority holds it. A `Holding` promises nothing.
  @Override
  default boolean waitsForDisk() {
    return false;
  }

  /// The state as of a slot is to be had, since the log before it is gone.
  ///
  /// @param configuration the newest that the sender knows, unless that is the first: the entry
  ///   that tells of it may be among those that are gone
  record SnapshotOffer(
      ShardId shard, Ballot ballot, Tables tables, Optional<Configuration> configuration)
      implements StateMessage {
    /// Of a group that has never changed its members.
    public SnapshotOffer(ShardId shard, Ballot ballot, Tables tables) {
      this(shard, ballot, tables, Optional.empty());
    }
  }

  /// Asks for the rows after a cursor, of the snapshot as of a slot.
  ///
  /// @param piecesAhead how many of the pieces that follow may be sent before they are asked for
  record SnapshotFetch(ShardId shard, Ballot ballot, long slot, Cursor after, int piecesAhead)
      implements StateMessage {
    /// For one piece alone.
    public SnapshotFetch(ShardId shard, Ballot ballot, long slot, Cursor after) {
      this(shard, ballot, slot, after, 0);
    }
  }

  /// Some rows of a snapshot: all there are from the cursor on to the next one. The rows may show
  /// later slots too, never earlier ones: versions are only added, and the log from `slot` on makes
  /// up the rest.
  ///
  /// @param after the cursor that was asked for
  /// @param sentAtSlot the slot that these rows show; 0 says that there are none, because the
  ///   snapshot is not to be had any more
  /// @param next where to go on, or nothing when this was the last piece
  /// @param horizon of the sender's stored state: the rows may lack versions that were overwritten
  ///   before it. Zero from a release that does not send it
  record SnapshotChunk(
      ShardId shard,
      Ballot ballot,
      long slot,
      Cursor after,
      long sentAtSlot,
      List<SnapshotRow> rows,
      List<TxnRecord> outcomes,
      Optional<Cursor> next,
      Timestamp horizon)
      implements StateMessage {
    public SnapshotChunk {
      rows = List.copyOf(rows);
      outcomes = List.copyOf(outcomes);
    }

    /// A piece that does not raise the receiver's horizon.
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
  }

  /// How far a snapshot has come: first the keys in order, then the outcomes in order. It names
  /// content, not a position, so that any holder of the shard can go on from it.
  sealed interface Cursor {
    /// What a key was at or before a timestamp, and then the keys after it.
    record Keys(Key from, Timestamp atMost) implements Cursor {
      /// Keys from this one on.
      public Keys(Key from) {
        this(from, Timestamp.MAX);
      }

      /// The position just after the last version of a piece that has rows.
      public static Keys after(StatePiece piece) {
        SnapshotRow last = piece.rows().getLast();
        return new Keys(last.key(), new Timestamp(last.versions().getLast().ts().packed() - 1));
      }

      /// Whether a version comes before this position: keys ascend, and timestamps descend.
      public boolean isPast(Key key, Timestamp ts) {
        return key.equals(from) ? ts.isAfter(atMost) : key.compareTo(from) < 0;
      }
    }

    /// Outcomes after this transaction.
    record Outcomes(TxnId after) implements Cursor {
      /// All of them.
      public static final Outcomes ALL = new Outcomes(new TxnId(Timestamp.ZERO, 0, 0, 0));
    }
  }

  /// What a server has of a shard. It answers a census, which precedes a rebuild (rule N15).
  ///
  /// @param census repeats the number of the question
  /// @param configuration the newest that the server knows, also if its replica has left
  /// @param lacksMap whether the server has joined, and has no map that lists it
  record Holding(
      ShardId shard,
      long census,
      Condition condition,
      Optional<Configuration> configuration,
      Ballot logBallot,
      long slotLast,
      boolean leads,
      boolean lacksMap,
      Optional<ChainExtent> chain)
      implements StateMessage {
    /// The answer of a server without ledger blocks.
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
          Optional.empty());
    }

    /// The answer of a server whose map lists it.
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

  /// What a replica can contribute to its group.
  enum Condition {
    /// The server has no replica.
    ABSENT,

    /// Its log is damaged or lost, so it cannot vote until a leader has repaired it.
    DAMAGED,

    /// It votes, but was still receiving the state, and needs another replica's log.
    IN_PIECES,

    /// It could lead alone.
    WHOLE
  }

  /// A stored version was found corrupt: does a peer have it whole?
  ///
  /// @param version its timestamp; zero from an earlier release
  record RepairFetch(ShardId shard, Key key, Timestamp version) implements StateMessage {
    public RepairFetch(ShardId shard, Key key) {
      this(shard, key, Timestamp.ZERO);
    }
  }

  /// What a peer has stored of a key, as of a slot.
  ///
  /// @param horizon nothing is missing that was the newest at this timestamp or later
  /// @param configuration the sender's newest (rule N13); earlier releases omit it
  record RepairRow(
      ShardId shard,
      long slot,
      SnapshotRow row,
      Timestamp horizon,
      Optional<Configuration> configuration)
      implements StateMessage {
    public RepairRow(ShardId shard, long slot, SnapshotRow row, Timestamp horizon) {
      this(shard, slot, row, horizon, Optional.empty());
    }
  }

  /// The stored outcome of a transaction was found corrupt: does a peer have it whole?
  record OutcomeFetch(ShardId shard, TxnId txn) implements StateMessage {}

  /// What a peer knows of it.
  ///
  /// @param outcome nothing where it is not known, or no longer
  /// @param watermark whatever began at or before this, and is not known, is to be forgotten
  /// @param slot the last slot that the peer has applied; 0 if its state is not whole, and from a
  ///   release that does not send it
  /// @param configuration the sender's newest (rule N13); earlier releases omit it
  record OutcomeRepair(
      ShardId shard,
      TxnId txn,
      Optional<TxnRecord> outcome,
      Timestamp watermark,
      long slot,
      Optional<Configuration> configuration)
      implements StateMessage {
    public OutcomeRepair(
        ShardId shard, TxnId txn, Optional<TxnRecord> outcome, Timestamp watermark, long slot) {
      this(shard, txn, outcome, watermark, slot, Optional.empty());
    }
  }
}
