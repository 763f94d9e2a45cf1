package meridian.storage.memory;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.cells.RecordFormat;
import meridian.storage.records.RecordStore;
import meridian.storage.tables.TableOptions;
import meridian.storage.tables.TableRecordStore;
import meridian.storage.wal.JournaledRecords;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogOptions;

/// The simulated disk of a record store. It outlives the stores that are opened on it.
public final class MemoryRecordDisk {
  private static final int SEGMENT_BYTES = 128 << 10;
  private static final int UNMERGED_BYTES_MAX = 128 << 10;

  private record Journal(MemoryLogFiles files, LogOptions options) {}

  /// Small tables, so that short runs merge them.
  private static final TableOptions TABLES =
      new TableOptions(1 << 10, 256 << 10, TableOptions.DEFAULT.garbageShare());

  private final MemoryDisk tables;

  /// The open store of the tables. Observers share it, since opening another would close it.
  private Optional<RecordStore> indexed = Optional.empty();

  private Optional<Journal> journal = Optional.empty();

  /// The store that has the journal open. Observers share it, since recovery writes to the disk.
  private Optional<RecordStore> journaled = Optional.empty();

  private boolean isFull;

  public MemoryRecordDisk(RecordFormat format) {
    this(new MemoryDisk(format));
    tables.configure(TABLES, () -> false);
  }

  private MemoryRecordDisk(MemoryDisk tables) {
    this.tables = tables;
  }

  /// Gives a journal to the stores that are opened from now on.
  public void useJournal(RecordFormat format, RandomGenerator random) {
    if (journal.isEmpty()) {
      var options = new LogOptions(format, SEGMENT_BYTES, SEGMENT_BYTES, () -> 0, random);
      journal = Optional.of(new Journal(new MemoryLogFiles(random), options));
    }
  }

  public RecordStore open() {
    RecordStore store = indexed.orElseGet(() -> new TableRecordStore(tables.openState()));
    indexed = Optional.of(store);
    journaled = journaled.or(() -> journal.map(found -> recover(store, found)));
    return journaled.orElse(store);
  }

  private RecordStore recover(RecordStore merged, Journal found) {
    setJournalFull(false); // A real server would not start until it has space.
    var store =
        new JournaledRecords(
            merged,
            found.files,
            new JournaledRecords.Options(
                found.options, UNMERGED_BYTES_MAX, () -> true, TreeMap::new));
    setJournalFull(isFull);
    return store;
  }

  /// Simulates a power failure, after which the next store recovers the journal.
  public void losePower() {
    journal.ifPresent(found -> found.files.losePower());
    indexed = Optional.empty();
    journaled = Optional.empty();
  }

  /// Simulates a power failure during a commit, which does not become durable.
  public void tear(List<LogWrite> batch) {
    journal.ifPresent(found -> found.files.failAfter(0));
    tables.setFull(true);
    try {
      journaled.ifPresent(store -> store.commit(batch));
    } catch (LogFiles.Failure | LogStore.NoSpace torn) {
      losePower();
    }
    journal.ifPresent(found -> found.files.restart());
    tables.setFull(isFull);
  }

  /// An independent disk with the same content.
  public MemoryRecordDisk copy() {
    var copy = new MemoryRecordDisk(tables.copy());
    copy.journal = journal.map(found -> new Journal(found.files.copy(), found.options));
    copy.isFull = isFull;
    return copy;
  }

  public void setFull(boolean full) {
    isFull = full;
    tables.setFull(full);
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
    tables.wipe();
    indexed = Optional.empty();
    journal = Optional.empty();
    journaled = Optional.empty();
  }
}
