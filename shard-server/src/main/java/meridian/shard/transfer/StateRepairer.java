package meridian.shard.transfer;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.entry.Configuration;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;
import meridian.storage.TxnRecord;
import meridian.storage.Version;

/// Detects damaged versions and outcomes, by scrubbing or when a read fails, and replaces them with
/// copies from peers, so that clients never see damaged data (rule M3).
public final class StateRepairer {
  private static final long REPAIR_MICROS = 1_000_000;

  /// The interval between scrub steps, each of which reads a few keys. Scrubbing finds damage
  /// early; by the time a client reads the record, a second copy may be lost.
  private static final long SCRUB_MICROS = 100_000;

  private static final int SCRUB_KEYS = 4;
  private static final long SCRUB_VERSION_BYTES_MAX = 1024 * 1024;
  private static final int SCRUB_OUTCOMES = 64;
  private static final long SCRUB_BYTES_MAX = 64 * 1024;

  /// The pause after a full pass, so that a small store is not scrubbed continuously.
  private static final long SCRUB_REST_MICROS = 1_000_000;

  private static final StateMessage.Cursor SCRUB_START = new StateMessage.Cursor.Keys(Key.EMPTY);

  /// The size limit of a repair reply, in chunks. If a key's versions exceed it, the newest are
  /// sent.
  private static final int REPAIR_PIECES_MAX = 4;

  /// The maximum number of replies that wait for a flush. Others are dropped, and records that
  /// remain damaged are requested again.
  private static final int ANSWERS_MAX = 8;

  /// A peer's reply to a repair request.
  public interface Answer {
    /// Returns the flush that applies this reply, given the stored metadata; empty if the reply is
    /// of no use.
    Optional<StateFlush> repair(ShardMetadata flushed);
  }

  private final ShardId shard;
  private final ArrayDeque<Answer> answers = new ArrayDeque<>();

  /// Supplies the current peers to ask for repairs.
  private final Supplier<List<NodeId>> others;

  private final StateReader state;
  private final long repairBytesMax;

  /// The recently requested keys and outcomes, with the time of each request.
  private final SortedMap<Key, Long> keysAsked = new TreeMap<>();

  private final SortedMap<TxnId, Long> outcomesAsked = new TreeMap<>();

  private long damageCount;
  private long repairsStored;

  /// The position and time of the next scrub step.
  private StateMessage.Cursor scrubFrom = SCRUB_START;

  private long scrubAtMicros;

  private long passes;

  /// The last key and the start time of this scrub pass. They bound the pass, which on a busy shard
  /// would otherwise never end.
  private Key passLastKey = Key.EMPTY;

  private Timestamp passBegun = Timestamp.ZERO;

  public StateRepairer(
      ShardId shard, Supplier<List<NodeId>> others, StateReader state, long pieceBytes) {
    this.shard = shard;
    this.others = others;
    this.state = state;
    this.repairBytesMax = REPAIR_PIECES_MAX * pieceBytes;
  }

  /// Returns how often a read or a scrub found damage. A record counts each time until it is
  /// repaired.
  public long damageCount() {
    return damageCount;
  }

  /// Returns the number of repairs that have been stored.
  public long repairsStored() {
    return repairsStored;
  }

  /// Returns the number of completed scrub passes.
  public long passes() {
    return passes;
  }

  public void enqueue(Answer answer) {
    if (answers.size() < ANSWERS_MAX) {
      answers.add(answer);
    }
  }

  /// Drops the queued replies. Records that remain damaged are requested again.
  public void dropAnswers() {
    answers.clear();
  }

  /// Consumes queued replies until one yields a repair, and returns that repair.
  public Optional<StateFlush> nextRepair(ShardMetadata flushed) {
    Optional<StateFlush> repair = Optional.empty();
    while (repair.isEmpty() && !answers.isEmpty()) {
      repair = answers.remove().repair(flushed);
    }
    return repair;
  }

  public void repaired() {
    repairsStored++;
  }

  public void requestRepair(CorruptRecord damaged, Now now, Effects out) {
    damaged
        .key()
        .ifPresent(
            key -> {
              var request =
                  new StateMessage.RepairFetch(shard, key, damaged.version().orElseThrow());
              ask(keysAsked, key, request, now, out);
            });
    damaged
        .txn()
        .ifPresent(
            txn -> {
              var request = new StateMessage.OutcomeFetch(shard, txn);
              ask(outcomesAsked, txn, request, now, out);
            });
  }

  /// Requests a record from all peers, at most once per second.
  private <T> void ask(
      SortedMap<T, Long> asked, T what, StateMessage request, Now now, Effects out) {
    damageCount++;
    asked.values().removeIf(micros -> now.monotonicMicros() - micros > REPAIR_MICROS);
    if (asked.putIfAbsent(what, now.monotonicMicros()) == null) {
      others.get().forEach(replica -> out.send(replica, request));
    }
  }

  public boolean isScrubDue(Now now) {
    return now.monotonicMicros() >= scrubAtMicros;
  }

  /// Reads the next keys or outcomes, and requests a repair if one is damaged.
  public void scrub(Now now, Effects out) {

    if (scrubFrom.equals(SCRUB_START)) {
      passLastKey = lastKey();
      passBegun = Timestamp.ofMicros(now.wallMicros());
    }
    try {
      scrubFrom =
          switch (scrubFrom) {
            case StateMessage.Cursor.Keys keys -> scrub(keys);
            case StateMessage.Cursor.Outcomes outcomes -> scrub(outcomes);
          };
    } catch (CorruptRecord damaged) {
      scrubFrom = after(damaged);
      requestRepair(damaged, now, out);
    }
    boolean isOver = scrubFrom.equals(SCRUB_START);
    passes += isOver ? 1 : 0;
    scrubAtMicros = now.monotonicMicros() + (isOver ? SCRUB_REST_MICROS : SCRUB_MICROS);
  }

  private Key lastKey() {
    try {
      return state.page(shard, KeyRange.ALL, true, Timestamp.MAX, 1, 1).rows().stream()
          .map(SnapshotRow::key)
          .findFirst()
          .orElse(Key.EMPTY);
    } catch (CorruptRecord damaged) {
      return damaged.key().orElse(passLastKey); // The scrub reports it on reaching the key.
    }
  }

  private StateMessage.Cursor scrub(StateMessage.Cursor.Keys keys) {
    KeyRange rest = KeyRange.from(keys.from());
    StateChunk next =
        state.page(shard, rest, false, Timestamp.MAX, SCRUB_KEYS, SCRUB_VERSION_BYTES_MAX);
    if (next.rows().isEmpty()) {
      return StateMessage.Cursor.Outcomes.ALL;
    }
    Key last = next.rows().getLast().key();
    KeyRange few = KeyRange.of(keys.from(), last.next());
    StateChunk versions = state.piece(shard, few, keys.atMost(), SCRUB_VERSION_BYTES_MAX);
    if (!versions.isLast()) {
      return StateMessage.Cursor.Keys.after(versions);
    }
    return next.isLast() || last.compareTo(passLastKey) > 0
        ? StateMessage.Cursor.Outcomes.ALL
        : new StateMessage.Cursor.Keys(last.next());
  }

  private StateMessage.Cursor scrub(StateMessage.Cursor.Outcomes outcomes) {
    List<TxnRecord> records =
        state.outcomesAfter(shard, Optional.of(outcomes.after()), SCRUB_OUTCOMES, SCRUB_BYTES_MAX);
    return records.isEmpty() || records.getLast().txn().begin().isAfter(passBegun)
        ? SCRUB_START
        : new StateMessage.Cursor.Outcomes(records.getLast().txn());
  }

  private static StateMessage.Cursor after(CorruptRecord damaged) {
    return damaged
        .key()
        .<StateMessage.Cursor>map(key -> new StateMessage.Cursor.Keys(key.next()))
        .or(() -> damaged.txn().map(StateMessage.Cursor.Outcomes::new))
        .orElse(SCRUB_START);
  }

  /// Sends a peer this replica's stored versions of a key.
  ///
  /// @throws CorruptRecord if the stored metadata is damaged; the next flush rewrites it
  public void onRepairFetch(
      StateMessage.RepairFetch m, NodeId from, Configuration newest, Effects out) {
    out.send(from, stored(m.key(), m.version(), newest));
  }

  private StateMessage.RepairRow stored(Key key, Timestamp damaged, Configuration newest) {
    try {
      KeyRange point = KeyRange.point(key);
      ConsistentStateRead<StateChunk> read =
          ConsistentStateRead.of(
              state, shard, () -> state.piece(shard, point, Timestamp.MAX, repairBytesMax));
      StateChunk piece = read.result();
      ShardMetadata flushed = read.tables();
      if (!piece.isLast() && isRetained(key, damaged, flushed.horizon())) {
        // The key's versions do not fit in one reply, so start at the damaged one. Sending only the
        // newest would raise the receiver's horizon past history that change feeds need (rule G5).
        return new StateMessage.RepairRow(
            shard,
            0,
            rowOf(key, state.piece(shard, point, damaged, repairBytesMax)),
            Timestamp.ZERO,
            Optional.of(newest));
      }
      SnapshotRow row = rowOf(key, piece);
      Timestamp cutOff = piece.isLast() ? Timestamp.ZERO : row.versions().getLast().ts();
      long slot = flushed.isComplete() ? flushed.slot() : 0;
      return new StateMessage.RepairRow(
          shard, slot, row, Timestamp.max(flushed.horizon(), cutOff), Optional.of(newest));
    } catch (CorruptRecord damagedHereToo) {
      // This replica's copy is damaged too, so send its intact newer versions. Slot 0 keeps the
      // peer from treating the missing versions as garbage-collected.
      ConsistentStateRead<SnapshotRow> read =
          ConsistentStateRead.of(
              state, shard, () -> state.intactVersions(shard, key, repairBytesMax));
      return new StateMessage.RepairRow(
          shard, 0, read.result(), read.tables().horizon(), Optional.of(newest));
    }
  }

  /// Whether a reader can still request a version. If so, every replica stores or will store an
  /// identical copy.
  private boolean isRetained(Key key, Timestamp version, Timestamp horizon) {
    return version.isAfter(horizon)
        || state
            .version(shard, key, horizon)
            .filter(base -> base.ts().equals(version) && base.value().isPresent())
            .isPresent();
  }

  private static SnapshotRow rowOf(Key key, StateChunk piece) {
    return piece.rows().isEmpty() ? new SnapshotRow(key, List.of()) : piece.rows().getFirst();
  }

  /// Sends a peer this replica's outcome of a transaction, if it has one.
  ///
  /// @throws CorruptRecord if the local copy is damaged too
  public void onOutcomeFetch(
      StateMessage.OutcomeFetch m,
      NodeId from,
      Configuration newest,
      ShardState shardState,
      Effects out) {
    Optional<TxnRecord> outcome = shardState.versions().outcome(m.txn());
    long slot = shardState.isComplete() ? shardState.slot() : 0;
    // Fill the reply's `watermark` field with the begin time up to which all transactions are
    // decided here. The real watermark can pass undecided transactions. A receiver that runs an
    // earlier release checks only this field, so it would mistake such a transaction for a
    // forgotten one and drop its outcome.
    Timestamp settled = shardState.resolvedThrough();
    out.send(
        from,
        new StateMessage.OutcomeRepair(
            shard, m.txn(), outcome, settled, slot, Optional.of(newest)));
  }

  /// Returns the flush that replaces a key's damaged versions with a peer's; empty if the reply is
  /// of no use.
  ///
  /// @param flushed the stored shard metadata
  Optional<StateFlush> repair(StateMessage.RepairRow m, ShardMetadata flushed) {
    return repair(m, flushed, Long.MAX_VALUE);
  }

  /// Returns the flush that repairs a key from a peer's reply, or empty if the reply is of no use.
  ///
  /// @param slotMax the highest slot that the repaired state may reflect. A reply from a later slot
  ///   only replaces damaged versions, and adds none
  public Optional<StateFlush> repair(
      StateMessage.RepairRow m, ShardMetadata flushed, long slotMax) {
    List<Version> versions = m.row().versions();
    List<SnapshotRow> rows = versions.isEmpty() ? List.of() : List.of(m.row());
    // Also consider the versions' own slots: an earlier release may report the slot of the flush
    // before the one that it read.
    long peerSlot = versions.stream().mapToLong(Version::slot).reduce(m.slot(), Math::max);
    boolean takesRow = m.slot() >= slotShown(flushed) && peerSlot <= slotMax;
    if (rows.isEmpty() && !takesRow) {
      return Optional.empty();
    }
    // The peer may have collected versions that this replica still has.
    ShardMetadata tables = flushed.withHorizon(m.horizon());
    if (takesRow) {
      // The key will reflect the peer's slot, so the state is partial until that slot is applied.
      tables = tables.withWholeFrom(peerSlot);
    }
    // If the peer has flushed at least as far as this replica (and not beyond `slotMax`), take its
    // whole row: any version that it lacks was garbage-collected. Otherwise only replace damaged
    // versions. A lagging peer may have versions that were collected here, and adding those could
    // resurrect a deleted value.
    return Optional.of(
        takesRow
            ? repair(tables, rows, List.of(m.row().key()), List.of())
            : repair(tables, List.of(), List.of(), rows));
  }

  /// Returns the highest slot that any stored data may reflect.
  private static long slotShown(ShardMetadata flushed) {
    return Math.max(flushed.slot(), flushed.wholeFromSlot());
  }

  private StateFlush repair(
      ShardMetadata tables,
      List<SnapshotRow> rows,
      List<Key> repaired,
      List<SnapshotRow> substitutes) {
    return new StateFlush(shard, rows, List.of(), List.of(), tables, repaired, substitutes);
  }

  /// Returns the flush that replaces or forgets a damaged outcome; empty if the peer's reply is of
  /// no use.
  ///
  /// @param flushed the stored shard metadata
  public Optional<StateFlush> repair(StateMessage.OutcomeRepair m, ShardMetadata flushed) {
    List<TxnRecord> known = m.outcome().stream().toList();
    // Drop the damaged outcome only if an up-to-date peer has forgotten it; a lagging peer may not
    // have applied it yet. The transaction must also have begun at or before this replica's stored
    // watermark. Otherwise this replica would treat it as never seen rather than as forgotten, and
    // could report a committed transaction as aborted (rules G3, M3).
    boolean isForgotten =
        known.isEmpty()
            && m.slot() >= slotShown(flushed)
            && !m.txn().begin().isAfter(m.watermark())
            && !m.txn().begin().isAfter(flushed.watermark());
    List<TxnId> forgotten = isForgotten ? List.of(m.txn()) : List.of();
    return known.isEmpty() && !isForgotten
        ? Optional.empty()
        : Optional.of(new StateFlush(shard, List.of(), known, forgotten, flushed));
  }
}
