package meridian.storage.cells;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.model.Key;
import meridian.model.ShardId;
import org.jspecify.annotations.Nullable;

/// The Bloom filters of runs, which spare a read the runs that lack its key. A filter is stored in
/// segments with separate checksums, and a key's bits lie in one word of one segment.
///
/// An instance caches a bounded number of segments. Threads share it without locks: entries are
/// immutable and identify their filter by its fingerprint, so a race costs only another read.
final class RunFilters {
  private static final int BITS_PER_KEY = 12;
  private static final int BITS_SET = 5;
  private static final int BIT_INDEX_BITS = 6;
  private static final int SEGMENT_WORDS = 32;
  private static final int SEGMENT_BYTES =
      SEGMENT_WORDS * Long.BYTES + IndexChecksums.CHECKSUM_BYTES;
  private static final int SEGMENTS_PER_CELL = CellChecksums.PAGE_BODY_BYTES / SEGMENT_BYTES;

  /// Describes a stored filter.
  ///
  /// @param fingerprint a hash of its bits, since the numbers of runs are reused
  record Filter(int segments, long fingerprint) {}

  @SuppressWarnings("ArrayRecordComponent") // Segments are never compared.
  private record Segment(int shard, long run, long fingerprint, int number, long[] words) {
    boolean isOf(SortedRun other) {
      return fingerprint == other.filter().fingerprint()
          && run == other.number()
          && shard == other.shard().number();
    }
  }

  private final int capacity;

  /// Allocated at the first lookup, since many stores never have a run.
  private @Nullable Segment[] cache = new Segment[0];

  RunFilters(int capacity) {
    this.capacity = capacity;
  }

  /// Hashes the first `keyBytes` of a version's name. This is part of the stored format.
  private static long hash(byte[] name, int keyBytes) {
    return mix(IndexChecksums.checksum(name, 0, keyBytes));
  }

  /// Stores the filter of a new run.
  static Filter write(Cells.Writer cells, ShardId shard, long run, List<VersionCell> versions) {
    int segments = Math.ceilDiv(versions.size() * BITS_PER_KEY, SEGMENT_WORDS * Long.SIZE);
    long[] words = new long[segments * SEGMENT_WORDS];
    for (VersionCell version : versions) {
      long hash = hash(version.name(), version.keyBytes());
      words[wordOf(hash, segments)] |= bitsOf(hash);
    }
    int next = 0;
    for (int first = 0; first < segments; first += SEGMENTS_PER_CELL) {
      var body = ByteBuffer.allocate(Math.min(SEGMENTS_PER_CELL, segments - first) * SEGMENT_BYTES);
      while (body.hasRemaining()) {
        int start = body.position();
        for (int i = 0; i < SEGMENT_WORDS; i++) {
          body.putLong(words[next++]);
        }
        IndexChecksums.finish(body, start);
      }
      byte[] name = StateCellNames.runFilter(shard, run, first / SEGMENTS_PER_CELL);
      cells.put(name, CellChecksums.seal(name, body.array()));
    }
    return new Filter(
        segments, Arrays.stream(words).reduce(segments, (sum, word) -> mix(sum ^ word)));
  }

  static void delete(Cells.Writer cells, SortedRun run) {
    for (int i = 0; i * SEGMENTS_PER_CELL < run.filter().segments(); i++) {
      cells.delete(StateCellNames.runFilter(run.shard(), run.number(), i));
    }
  }

  /// Returns those of a shard's runs that may have versions of a key. May move the cursor.
  List<SortedRun> select(Cells.Reader cells, List<SortedRun> runs, Key key) {
    if (runs.isEmpty()) {
      return List.of();
    }
    byte[] prefix = KeyTrieLayer.of(runs.getFirst().shard(), key).versions(key);
    long hash = hash(prefix, prefix.length);
    List<SortedRun> selected = new ArrayList<>();
    for (SortedRun run : runs) {
      if (mayContain(cells, run, hash)) {
        selected.add(run);
      }
    }
    return selected;
  }

  private boolean mayContain(Cells.Reader cells, SortedRun run, long hash) {
    int word = wordOf(hash, run.filter().segments());
    int number = word / SEGMENT_WORDS;
    @Nullable Segment[] slots = cache;
    if (slots.length == 0) {
      slots = new Segment[capacity];
      cache = slots;
    }
    long fingerprint = run.filter().fingerprint();
    int slot = Math.floorMod(fingerprint + number, capacity);
    Segment segment = slots[slot];
    if (segment == null || segment.number != number || !segment.isOf(run)) {
      segment =
          new Segment(
              run.shard().number(), run.number(), fingerprint, number, read(cells, run, number));
      slots[slot] = segment;
    }
    return (~segment.words[word % SEGMENT_WORDS] & bitsOf(hash)) == 0;
  }

  /// Reads a segment. A damaged one admits every key, or reads would be stale (rule M22).
  private static long[] read(Cells.Reader cells, SortedRun run, int number) {
    long[] words = new long[SEGMENT_WORDS];
    Arrays.fill(words, -1L);
    byte[] name = StateCellNames.runFilter(run.shard(), run.number(), number / SEGMENTS_PER_CELL);
    if (cells.seek(name) && Arrays.equals(cells.name(), name)) {
      int offset = CellChecksums.bytesBeforeBody(0) + (number % SEGMENTS_PER_CELL) * SEGMENT_BYTES;
      byte[] stored = cells.contentSlice(offset, SEGMENT_BYTES);
      if (stored.length == SEGMENT_BYTES && IndexChecksums.isIntact(stored)) {
        ByteBuffer.wrap(stored).asLongBuffer().get(words);
      }
    }
    return words;
  }

  private static int wordOf(long hash, int segments) {
    return (int) (((hash >>> Integer.SIZE) * segments * SEGMENT_WORDS) >>> Integer.SIZE);
  }

  private static long bitsOf(long hash) {
    long bits = 0;
    for (int i = 0; i < BITS_SET; i++) {
      bits |= 1L << ((hash >>> (i * BIT_INDEX_BITS)) & (Long.SIZE - 1));
    }
    return bits;
  }

  /// The output function of SplitMix64.
  private static long mix(long value) {
    long z = value + 0x9e3779b97f4a7c15L;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
