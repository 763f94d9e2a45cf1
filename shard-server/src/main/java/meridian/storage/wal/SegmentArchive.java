package meridian.storage.wal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.entry.EntryFormat;
import meridian.entry.LogEntry;
import meridian.model.ShardId;
import meridian.storage.LogArchive;
import meridian.storage.cells.SingleWriterVariable;

/// Reads archived entries from the segments while another thread commits (rule M13).
final class SegmentArchive implements LogArchive {
  /// The maximum number of bytes that one call reads from disk. It bounds the time spent on the
  /// event loop if the entries are far apart.
  private static final long READ_BYTES_MAX = 2 << 20;

  private record View(long version, ArchiveIndex archive, Map<Integer, Segment> segments) {}

  private final LogFiles files;
  private final LogRecordCodec codec;
  private final SingleWriterVariable<View> view;

  SegmentArchive(LogFiles files, LogRecordCodec codec) {
    this.files = files;
    this.codec = codec;
    this.view = files.publish(new View(0, ArchiveIndex.EMPTY, new LinkedHashMap<>()));
  }

  /// Makes the index's current archive visible to readers. Call it before reusing any file that the
  /// previous archive refers to.
  @SuppressWarnings("ReferenceEquality") // The archive is immutable, and rarely replaced.
  void publish(SegmentIndex index) {
    View last = view.get();
    if (last.archive != index.archive) {
      view.set(new View(last.version + 1, index.archive, new LinkedHashMap<>(index.segments)));
    }
  }

  @Override
  public Optional<EntryFormat> format() {
    return Optional.of(codec.format());
  }

  @Override
  public long cutThrough(ShardId shard) {
    ArchiveIndex.ArchivedLog shelf = view.get().archive.of(shard);
    return shelf.droppedThrough() + shelf.entries();
  }

  @Override
  public long droppedThrough(ShardId shard) {
    return view.get().archive.of(shard).droppedThrough();
  }

  @Override
  public List<LogEntry> read(ShardId shard, long slot, int entriesMax, long bytesMax) {
    View seen = view.get();
    SegmentReader reader = new SegmentReader(files, seen.segments);
    List<LogEntry> entries = new ArrayList<>();
    long bytes = 0;
    for (long address : seen.archive.of(shard).cellsFrom(slot, entriesMax)) {
      Optional<LogEntry> entry = reader.recordIfReadable(address).map(codec::entry);
      entry.ifPresent(entries::add);
      bytes += entry.isPresent() ? entry.get().sizeBytes() : 0;
      if (entry.isEmpty() || bytes >= bytesMax || reader.bytesRead() >= READ_BYTES_MAX) {
        break;
      }
    }
    boolean mayHaveMoved = entries.isEmpty() && view.get().version != seen.version;
    return mayHaveMoved ? read(shard, slot, entriesMax, bytesMax) : entries;
  }
}
