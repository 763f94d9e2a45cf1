package meridian.simulate.cluster;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.simulate.kernel.SeededRandom;
import meridian.storage.LogArchive;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;
import meridian.storage.cells.RecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryLogFiles;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogOptions;
import meridian.storage.wal.SegmentLog;

/// The segment log of a simulated disk, with its faults. Segments are small, so that each run
/// switches, recycles and compacts them.
final class SegmentedLog implements LogStore {
  private static final int SEGMENT_BYTES_MIN = 16 << 10;
  private static final int SEGMENT_BYTES_MAX = 128 << 10;

  private static final int RECENT_MAX = 32;

  /// The random source for disk faults. A fixed seed suffices: every commit draws from it, so
  /// faults still differ between disks and runs.
  private final SeededRandom chance = new SeededRandom(0);

  private final MemoryLogFiles files;
  private final RecordFormat format;
  private final LogOptions options;
  private final ToLongFunction<ShardId> storedSlot;

  /// The newest log entries and votes. Corruption targets them, because they are probably still in
  /// use.
  private final Deque<Supplier<byte[]>> recent = new ArrayDeque<>();

  private Optional<LogStore> opened = Optional.empty();

  SegmentedLog(MemoryDisk disk, RecordFormat format) {

    this.files = new MemoryLogFiles(chance);
    this.format = format;
    this.storedSlot = shard -> disk.copy().openState().storedSlot(shard);
    this.options =
        new LogOptions(format, SEGMENT_BYTES_MIN, SEGMENT_BYTES_MAX, disk::archiveBytesMax, chance);
    SegmentLog.create(files, options);
  }

  LogStore reopen() {
    files.losePower();
    opened = Optional.of(SegmentLog.open(files, options, storedSlot));
    return this;
  }

  void setFull(boolean full) {
    files.setCapacity(full ? 0 : Long.MAX_VALUE);
  }

  void tear(List<LogWrite> batch) {
    files.failAfter(0);
    try {
      store().commit(batch);
    } catch (LogFiles.Failure | NoSpace expected) {
      files.losePower();
    }
  }

  /// Flips a bit in some recent records, and one near the start of some block.
  void corrupt() {
    for (long left = chance.between(1, 3); left > 0 && !recent.isEmpty(); left--) {
      files.corrupt(chance.pick(List.copyOf(recent)).get());
    }
    byte[] file = files.content(chance.pick(files.list()));
    if (file.length > 0) {
      int block = chance.nextInt(file.length / LogFiles.BLOCK_BYTES);
      file[block * LogFiles.BLOCK_BYTES + chance.nextInt(LogFiles.SECTOR_BYTES)] ^= 1;
    }
  }

  @Override
  public void commit(List<LogWrite> batch) {
    store().commit(batch);
    for (LogWrite write : batch) {
      if (write instanceof LogWrite.Append append) {
        recent.addLast(() -> format.encode(append.entry()));
      } else if (write instanceof LogWrite.Vote vote) {
        recent.addLast(() -> format.encode(vote.tentative()));
      }
      if (recent.size() > RECENT_MAX) {
        recent.removeFirst();
      }
    }
    if (chance.percent(20)) {
      store().idle();
    }
  }

  @Override
  public SortedMap<ShardId, RecoveredLog> recovered() {
    return store().recovered();
  }

  @Override
  public Timestamp recoveredClockBound() {
    return store().recoveredClockBound();
  }

  @Override
  public LogArchive archive() {
    return store().archive();
  }

  @Override
  public void close() {
    store().close();
  }

  private LogStore store() {
    return opened.orElseThrow();
  }
}
