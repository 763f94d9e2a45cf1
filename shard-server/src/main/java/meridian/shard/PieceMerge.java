package meridian.shard;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.state.StateMessage.Cursor;
import meridian.state.StateMessage.SnapshotChunk;
import meridian.storage.SnapshotRow;
import meridian.storage.StatePiece;
import meridian.storage.StateReader;
import meridian.storage.Version;

/// Merges a piece of a peer's versions with the versions that this replica already stores (rule
/// M5).
///
/// A piece has all of the sender's versions between two cursors. So the sender has collected any
/// other version that lies between them and is of a slot that it has applied, and it may have
/// collected the deletion that followed. Such a version gets a deletion just above it. The
/// timestamp of that deletion is not the true one, but both lie before the sender's horizon.
final class PieceMerge {
  /// @param rows to store
  /// @param next where the transfer goes on
  record Merged(List<SnapshotRow> rows, Optional<Cursor> next) {}

  private final ShardId shard;
  private final StateReader state;
  private final long ownBytesMax;

  /// @param ownBytesMax how much of its own state the replica reads for one piece. Where it has
  ///   more between the cursors, it takes only the start of the piece
  PieceMerge(ShardId shard, StateReader state, long ownBytesMax) {
    this.shard = shard;
    this.state = state;
    this.ownBytesMax = ownBytesMax;
  }

  /// @param horizonSlot of the tables that the transfer brings
  /// @throws meridian.storage.CorruptRecord if a version between the cursors is stored damaged
  Merged merge(SnapshotChunk piece, Cursor.Keys from, long horizonSlot) {
    Optional<Cursor.Keys> pieceEnd =
        piece.next().filter(Cursor.Keys.class::isInstance).map(Cursor.Keys.class::cast);
    KeyRange keys = new KeyRange(from.from(), pieceEnd.map(last -> last.from().next()));
    StatePiece own = state.piece(shard, keys, from.atMost(), ownBytesMax);
    Optional<Cursor.Keys> ownEnd =
        Optional.of(own)
            .filter(some -> !some.isLast())
            .map(Cursor.Keys::after)
            .filter(last -> isBefore(pieceEnd, last.from(), last.atMost()));
    Optional<Cursor.Keys> end = ownEnd.or(() -> pieceEnd);

    NavigableMap<Key, List<Version>> taken = new TreeMap<>();
    piece.rows().forEach(row -> taken.put(row.key(), before(end, row)));
    if (isBelowCollected(from)) {
      taken.remove(from.from());
    }
    for (SnapshotRow row : own.rows()) {
      List<Version> sent = taken.getOrDefault(row.key(), List.of());
      newestCollected(before(end, row), sent, slotShown(piece))
          .filter(collected -> collected.value().isPresent())
          .ifPresent(value -> taken.put(row.key(), with(deletionOf(value, horizonSlot), sent)));
    }
    List<SnapshotRow> rows = new ArrayList<>();
    taken.values().removeIf(List::isEmpty);
    taken.forEach((key, versions) -> rows.add(new SnapshotRow(key, versions)));
    return new Merged(rows, ownEnd.map(Cursor.class::cast).or(piece::next));
  }

  /// A slot up to which the rows lack only what was collected. An earlier release sends no horizon,
  /// and may name a later flush than the one that it has read. Then only the slot of the tables is
  /// certain, and the log after it brings every later deletion.
  private static long slotShown(SnapshotChunk piece) {
    return piece.horizon().equals(Timestamp.ZERO) ? piece.slot() : piece.sentAtSlot();
  }

  private static boolean isBefore(Optional<Cursor.Keys> end, Key key, Timestamp ts) {
    return end.isEmpty() || end.get().isPast(key, ts);
  }

  private static List<Version> before(Optional<Cursor.Keys> end, SnapshotRow row) {
    return row.versions().stream().filter(v -> isBefore(end, row.key(), v.ts())).toList();
  }

  /// Whether a piece continues a key below a version that this replica has collected since the
  /// piece before. If that was a deletion, the older versions must not come back without it.
  private boolean isBelowCollected(Cursor.Keys from) {
    if (from.atMost().equals(Timestamp.MAX)) {
      return false;
    }
    Timestamp above = from.atMost().next();
    return state.version(shard, from.from(), above).filter(v -> v.ts().equals(above)).isEmpty();
  }

  /// The newest version here that the sender has applied and does not have. A version that an
  /// earlier piece brought from a later slot is none of these: the sender will get there.
  private static Optional<Version> newestCollected(
      List<Version> own, List<Version> sent, long sentAtSlot) {
    // By timestamp and kind: the sender may itself have put a deletion in the place of a value.
    Map<Timestamp, Boolean> isValueAt = new TreeMap<>();
    sent.forEach(version -> isValueAt.put(version.ts(), version.value().isPresent()));
    return own.stream()
        .filter(version -> version.slot() <= sentAtSlot)
        .filter(version -> !mayBeOfLaterSweep(version, sent))
        .filter(v -> !Boolean.valueOf(v.value().isPresent()).equals(isValueAt.get(v.ts())))
        .findFirst();
  }

  /// A swept deletion has the slot of its tombstone, so that slot does not show that the sender has
  /// stored it (rule X13). The sender has not collected it if it still has the value below it.
  private static boolean mayBeOfLaterSweep(Version own, List<Version> sent) {
    return own.value().isEmpty()
        && !sent.isEmpty()
        && sent.getFirst().value().isPresent()
        && sent.getFirst().ts().isBefore(own.ts());
  }

  /// Its slot is not after the sender's horizon, or transactions that read the key as absent would
  /// fail their validation.
  private static Version deletionOf(Version value, long horizonSlot) {
    return new Version(value.ts().next(), Math.max(value.slot(), horizonSlot), Optional.empty());
  }

  /// Newest first. A version that the sender has at the deletion's timestamp hides as much.
  private static List<Version> with(Version deletion, List<Version> sent) {
    NavigableMap<Timestamp, Version> all = new TreeMap<>(Comparator.reverseOrder());
    all.put(deletion.ts(), deletion);
    sent.forEach(version -> all.put(version.ts(), version));
    return List.copyOf(all.values());
  }
}
