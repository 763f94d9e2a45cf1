package meridian.shard.transfer;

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
import meridian.storage.StateChunk;
import meridian.storage.StateReader;
import meridian.storage.Version;

/// Merges a snapshot chunk with the versions that this replica already stores, so that deleted keys
/// do not reappear (rule M5).
///
/// A chunk has all of the sender's versions between two cursors. Suppose that it lacks a value that
/// this replica stores in that range, although the sender has applied the value's slot. The sender
/// has then garbage-collected the value, and perhaps also a later deletion of the key. The merge
/// hides the value with a synthetic deletion at the next timestamp. The real deletion may have had
/// another timestamp, but no read can tell, since both precede the sender's horizon.
final class ChunkMerger {
  /// The result of merging one chunk.
  ///
  /// @param rows the rows to store
  /// @param next the cursor at which the transfer continues
  record Merged(List<SnapshotRow> rows, Optional<Cursor> next) {}

  private final ShardId shard;
  private final StateReader state;
  private final long ownBytesMax;

  /// Creates a merger for one shard's stored state.
  ///
  /// @param ownBytesMax the limit on local state read per chunk. If the replica has more between
  ///   the cursors, it merges only the start of the chunk
  ChunkMerger(ShardId shard, StateReader state, long ownBytesMax) {
    this.shard = shard;
    this.state = state;
    this.ownBytesMax = ownBytesMax;
  }

  /// Merges a chunk that starts at cursor `from` with the local versions in its range.
  ///
  /// @param horizonSlot the horizon slot in the snapshot's metadata
  /// @throws meridian.storage.CorruptRecord if a local version between the cursors is damaged
  Merged merge(SnapshotChunk piece, Cursor.Keys from, long horizonSlot) {
    Optional<Cursor.Keys> pieceEnd =
        piece.next().filter(Cursor.Keys.class::isInstance).map(Cursor.Keys.class::cast);
    KeyRange keys = new KeyRange(from.from(), pieceEnd.map(last -> last.from().next()));
    StateChunk own = state.piece(shard, keys, from.atMost(), ownBytesMax);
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

  /// Returns the last slot that the chunk is known to reflect. If the chunk lacks a version from up
  /// to that slot, the sender has garbage-collected it.
  ///
  /// A sender that runs an earlier release, recognized by its zero horizon, may report too high a
  /// `sentAtSlot`. For such a sender this returns the snapshot's slot. No deletion is missed,
  /// because this replica replays the log after that slot.
  private static long slotShown(SnapshotChunk piece) {
    return piece.horizon().equals(Timestamp.ZERO) ? piece.slot() : piece.sentAtSlot();
  }

  private static boolean isBefore(Optional<Cursor.Keys> end, Key key, Timestamp ts) {
    return end.isEmpty() || end.get().isPast(key, ts);
  }

  private static List<Version> before(Optional<Cursor.Keys> end, SnapshotRow row) {
    return row.versions().stream().filter(v -> isBefore(end, row.key(), v.ts())).toList();
  }

  /// Returns whether a chunk resumes in the middle of a key's versions, and this replica has since
  /// garbage-collected the last version that it received. If that version was a deletion, the older
  /// ones must not reappear without it.
  private boolean isBelowCollected(Cursor.Keys from) {
    if (from.atMost().equals(Timestamp.MAX)) {
      return false;
    }
    Timestamp above = from.atMost().next();
    return state.version(shard, from.from(), above).filter(v -> v.ts().equals(above)).isEmpty();
  }

  /// Returns the newest local version that the sender has applied but no longer has. Ignores
  /// versions that an earlier chunk brought from slots that the sender has yet to apply.
  private static Optional<Version> newestCollected(
      List<Version> own, List<Version> sent, long sentAtSlot) {
    // Equal timestamps do not imply equal versions, so also compare value against deletion. An
    // earlier merge at the sender may have put a synthetic deletion where this replica has a value.
    Map<Timestamp, Boolean> isValueAt = new TreeMap<>();
    sent.forEach(version -> isValueAt.put(version.ts(), version.value().isPresent()));
    return own.stream()
        .filter(version -> version.slot() <= sentAtSlot)
        .filter(version -> !mayBeOfLaterSweep(version, sent))
        .filter(v -> !Boolean.valueOf(v.value().isPresent()).equals(isValueAt.get(v.ts())))
        .findFirst();
  }

  /// Returns whether a local deletion may come from a sweep (the conversion of a range tombstone
  /// into per-key deletions) that the sender has not applied yet. Such a deletion carries the slot
  /// of the tombstone, not of the sweep, so a sender that has applied that slot may never have
  /// stored the deletion (rule X13). The sign of this case is that the sender's newest version is
  /// an older value: had it collected the deletion, it would have collected that value too.
  private static boolean mayBeOfLaterSweep(Version own, List<Version> sent) {
    return own.value().isEmpty()
        && !sent.isEmpty()
        && sent.getFirst().value().isPresent()
        && sent.getFirst().ts().isBefore(own.ts());
  }

  /// Returns a synthetic deletion at the timestamp just after `value`. The deletion's slot must not
  /// be after the sender's horizon. Otherwise validation would take it for a recent write, and
  /// abort transactions that correctly read the key as absent.
  private static Version deletionOf(Version value, long horizonSlot) {
    return new Version(value.ts().next(), Math.max(value.slot(), horizonSlot), Optional.empty());
  }

  /// Returns `sent` plus the deletion, newest first. A sent version with the same timestamp
  /// replaces the deletion, since it also hides the old value.
  private static List<Version> with(Version deletion, List<Version> sent) {
    NavigableMap<Timestamp, Version> all = new TreeMap<>(Comparator.reverseOrder());
    all.put(deletion.ts(), deletion);
    sent.forEach(version -> all.put(version.ts(), version));
    return List.copyOf(all.values());
  }
}
