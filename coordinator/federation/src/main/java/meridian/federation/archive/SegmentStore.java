package meridian.federation.archive;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleFrontier;
import meridian.model.ShardId;
import meridian.storage.StoreUnusable;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// A shard's sealed segments, which have no gaps, and how far each task has processed them.
final class SegmentStore {
  /// The last height that a task has finished.
  enum Cursor {
    /// Up to this cursor, the individual blocks have been deleted.
    COMPACTED('c'),
    /// Up to this cursor, segments are stored whole, or as shares for the current members.
    STORED('s'),
    /// Up to this cursor, segments have been replaced by erasure-coded shares.
    DISPERSED('d');

    private final char code;

    Cursor(char code) {
      this.code = code;
    }
  }

  private static final char HISTORY = 'h';
  private static final char LAYOUT = 'l';
  private static final char PRUNED = 'p';
  private static final int DELETIONS_PER_STEP = 16;

  /// The segments, keyed by their first height.
  private final RecordTable segments;

  private final RecordTable progress;

  /// The last height that is deleted, or about to be. No cursor is below it.
  private long pruned;

  /// Caches the cursors in `progress`, which idle tasks poll.
  private final Map<Cursor, Long> cursors = new EnumMap<>(Cursor.class);

  SegmentStore(BufferedRecords records, ShardId shard) {
    segments = records.table(shard, 'S');
    progress = records.table(shard, 'P');
    pruned = height(PRUNED);
  }

  long firstHeight() {
    return pruned + 1;
  }

  void pruneBelow(long height) {
    pruned = height - 1;
    progress.put(PRUNED, new Encoder().i64(pruned).toBytes());
  }

  /// Deletes some pruned segments, and returns whether none is left.
  boolean deletePruned() {
    return segments.deleteBelow(firstHeight(), DELETIONS_PER_STEP);
  }

  /// Returns the segment that starts at height `from`. If it is damaged, returns empty and rewinds
  /// the cursors, so that it is fetched and dispersed again (rule T4).
  Optional<StoredSegment> startingAt(long from) {
    try {
      return segments.get(from).map(bytes -> Decoder.decode(bytes, StoredSegment::read));
    } catch (StoreUnusable damaged) {
      rewind(Cursor.STORED, from - 1);
      rewind(Cursor.DISPERSED, from - 1);
      return Optional.empty();
    }
  }

  private void rewind(Cursor cursor, long height) {
    if (get(cursor) > height) {
      set(cursor, height);
    }
  }

  /// Whether a segment starts at a height, even a damaged one.
  boolean exists(long from) {
    return segments.ceiling(RecordTable.name(from)).equals(Optional.of(RecordTable.name(from)));
  }

  /// Returns the segment that contains a block.
  ///
  /// @param height the height of a block in a sealed segment
  /// @return empty if the segment is damaged
  Optional<StoredSegment> containing(long height) {
    return startOf(height).flatMap(this::startingAt).filter(stored -> stored.through() >= height);
  }

  /// Returns the last height up to `height` at which a segment starts.
  Optional<Long> startOf(long height) {
    return segments.lower(RecordTable.name(height + 1)).map(RecordTable::number);
  }

  Optional<StoredSegment> after(Cursor cursor) {
    return startingAt(get(cursor) + 1);
  }

  void put(StoredSegment segment) {
    segments.put(segment.summary().from(), Encoder.encode(segment::write));
  }

  /// Adds the next segment, and returns the new [#history].
  MerkleFrontier append(Segment segment) {
    put(StoredSegment.of(segment));
    if (get(Cursor.STORED) + 1 == segment.from()) {
      set(Cursor.STORED, segment.through());
    }
    MerkleFrontier history = segment.historyBelow(segment.through() + 1);
    progress.put(HISTORY, Encoder.encode(history::write));
    return history;
  }

  /// Returns the Merkle tree of the block headers in all sealed segments.
  Optional<MerkleFrontier> history() {
    return progress.get(HISTORY).map(bytes -> Decoder.decode(bytes, MerkleFrontier::read));
  }

  long get(Cursor cursor) {
    return Math.max(pruned, cursors.computeIfAbsent(cursor, unread -> height(unread.code)));
  }

  private long height(char code) {
    return progress.get(code).map(bytes -> Decoder.decode(bytes, Decoder::u63)).orElse(0L);
  }

  void set(Cursor cursor, long height) {
    cursors.put(cursor, height);
    progress.put(cursor.code, new Encoder().i64(height).toBytes());
  }

  /// Restarts dispersal if the share layout has changed.
  void useLayout(Hash layout) {
    if (!progress
        .get(LAYOUT)
        .map(bytes -> Decoder.decode(bytes, Hash::read))
        .orElse(Hash.ZERO)
        .equals(layout)) {
      progress.put(LAYOUT, layout.bytes());
      set(Cursor.STORED, 0);
      set(Cursor.DISPERSED, 0);
    }
  }
}
