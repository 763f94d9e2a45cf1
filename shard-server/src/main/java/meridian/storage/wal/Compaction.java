package meridian.storage.wal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/// Frees segments that a few records pin, such as those of an idle shard. The records are read in
/// the background, and the next [Checkpoint] copies them forward.
final class Compaction {
  /// A segment is sparse if it is this many times as large as its live records.
  static final int SPARSE = 4;

  /// The ratio of a segment's size to its live records at which it is compacted even if space is
  /// plentiful, because copying costs so little.
  private static final int NEARLY_EMPTY = 256;

  private final LogFiles files;
  private final long copiedBytesMax;
  private Supplier<Map<Long, byte[]>> copies = LinkedHashMap::new;

  Compaction(LogFiles files, LogOptions options) {
    this.files = files;
    this.copiedBytesMax = options.segmentBytesMax() / SPARSE;
  }

  /// Starts to read the live records of the oldest sparse segments.
  ///
  /// @param slackBytes how much sparse segments may occupy at most; most records are cut soon
  ///   anyway
  void start(SegmentIndex index, Segment current, long slackBytes) {
    Map<Integer, Segment> chosen = choose(index, current, slackBytes);
    if (!chosen.isEmpty()) {
      LongStream.Builder addresses = LongStream.builder();
      index.forEachAddress(
          address -> {
            if (chosen.containsKey(RecordAddress.segment(address))) {
              addresses.add(address);
            }
          });
      copies = files.inBackground(() -> read(chosen, addresses.build().sorted().toArray()));
    }
  }

  /// Returns the record bodies that were read, by address. They are valid for one checkpoint only,
  /// since segment numbers are reused.
  Map<Long, byte[]> take() {
    Map<Long, byte[]> taken = peek();
    copies = LinkedHashMap::new;
    return taken;
  }

  /// Like [#take], for a checkpoint that may be abandoned.
  Map<Long, byte[]> peek() {
    return copies.get();
  }

  private Map<Integer, Segment> choose(SegmentIndex index, Segment current, long slackBytes) {
    long[] live = index.liveBytes();
    List<Segment> sparse =
        index.segments.values().stream()
            .filter(one -> !one.equals(current) && live[one.number()] * SPARSE < one.bytes())
            .toList();
    long tolerated = Math.min(slackBytes, SPARSE * LongStream.of(live).sum());
    long excess = sparse.stream().mapToLong(Segment::bytes).sum() - tolerated;
    long copied = 0;
    Map<Integer, Segment> chosen = new LinkedHashMap<>();
    for (Segment segment : sparse) {
      long bytes = live[segment.number()];
      if (copied < copiedBytesMax && (excess > 0 || bytes * NEARLY_EMPTY < segment.bytes())) {
        chosen.put(segment.number(), segment);
        copied += bytes;
        excess -= segment.bytes();
      }
    }
    return chosen;
  }

  /// Reads the bodies of the records to be moved. An unreadable record is skipped, and stays in
  /// place until it is truncated or the next start reports it.
  private Map<Long, byte[]> read(Map<Integer, Segment> segments, long[] addresses) {
    SegmentReader reader = new SegmentReader(files, segments);
    Map<Long, byte[]> bodies = new LinkedHashMap<>();
    for (long address : addresses) {
      reader.recordIfReadable(address).ifPresent(body -> bodies.put(address, body));
    }
    return bodies;
  }
}
