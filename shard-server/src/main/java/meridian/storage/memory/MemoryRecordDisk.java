package meridian.storage.memory;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.cells.CellRecordStore;
import meridian.storage.cells.RecordFormat;
import meridian.storage.records.RecordStore;
import meridian.storage.wal.JournaledRecords;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogOptions;

/// The simulated disk of a record store. It outlives the stores that are opened on it.
public final class MemoryRecordDisk {
  private static final int SEGMENT_BYTES = 128 << 10;
  private static final int UNMERGED_BYTES_MAX = 128 << 10;

  private record Journal(MemoryLogFiles files, LogOptions options) {}

  private final MemoryCells cells;
  private Optional<Journal> journal = Optional.empty();

  /// The store that has the journal open. Observers share it, since recovery writes to the disk.
  private Optional<RecordStore> journaled = Optional.empty();

  private boolean isFull;

  public MemoryRecordDisk() {
    this(new MemoryCells());
  }

  private MemoryRecordDisk(MemoryCells cells) {
    this.cells = cells;
  }

  /// Gives a journal to the stores that are opened from now on.
  public void useJournal(RecordFormat format, RandomGenerator random) {
    if (journal.isEmpty()) {
      var options = new LogOptions(format, SEGMENT_BYTES, SEGMENT_BYTES, () -> 0, random);
      journal = Optional.of(new Journal(new MemoryLogFiles(random), options));
    }
  }

  public RecordStore open() {
    var indexed = new CellRecordStore(cells.new Handle(true));
    journaled = journaled.or(() -> journal.map(found -> recover(indexed, found)));
    return journaled.orElse(indexed);
  }

  private RecordStore recover(RecordStore indexed, Journal found) {
    setJournalFull(false); // A real server would not start until it has space.
    var store =
        new JournaledRecords(
            indexed,
            found.files,
            new JournaledRecords.Options(
                found.options, UNMERGED_BYTES_MAX, () -> true, TreeMap::new));
    setJournalFull(isFull);
    return store;
  }

  /// Simulates a power failure, after which the next store recovers the journal.
  public void losePower() {
    journal.ifPresent(found -> found.files.losePower());
    journaled = Optional.empty();
  }

  /// Simulates a power failure during a commit, which does not become durable.
  public void tear(List<LogWrite> batch) {
    journal.ifPresent(found -> found.files.failAfter(0));
    cells.setFull(true);
    try {
      journaled.ifPresent(store -> store.commit(batch));
    } catch (LogFiles.Failure | LogStore.NoSpace torn) {
      losePower();
    }
    journal.ifPresent(found -> found.files.restart());
    cells.setFull(isFull);
  }

  /// An independent disk with the same content.
  public MemoryRecordDisk copy() {
    var copy = new MemoryRecordDisk(cells.copy());
    copy.journal = journal.map(found -> new Journal(found.files.copy(), found.options));
    copy.isFull = isFull;
    return copy;
  }

  public void setFull(boolean full) {
    isFull = full;
    cells.setFull(full);
    setJournalFull(full);
  }

  private void setJournalFull(boolean full) {
    journal.ifPresent(
        found -> {
          found.files.useCopyOnWrite();
          found.files.setCapacity(full ? 0 : Long.MAX_VALUE);
        });
  }

  public void wipe() {
    cells.wipe();
    journal = Optional.empty();
    journaled = Optional.empty();
  }
}
