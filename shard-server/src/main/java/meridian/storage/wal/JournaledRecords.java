package meridian.storage.wal;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.storage.LogWrite;
import meridian.storage.cells.SingleWriterVariable;
import meridian.storage.records.RecordStore;
import meridian.storage.records.RecordTable;

/// A [RecordStore] whose usual commit is one write to a [RecordJournal]. It keeps those changes in
/// memory, and merges them into an indexed store in one transaction when they reach a limit (rule
/// A9). Most votes and uncommitted blocks are obsolete by then.
///
/// The writes of a commit become visible in order. A concurrent read of a record that the commit
/// changes may be stale; `BufferedRecords` serves those records itself until it sees the last
/// write.
public final class JournaledRecords implements RecordStore {
  /// The number of commits before the creation of a journal that ran out of space is retried.
  static final int RETRY_COMMITS = 1_000;

  /// The record with the number of the last merged batch. It sorts before all tables.
  private static final Key MERGED = Key.wrap(new byte[2]);

  /// What a write counts beyond its size, which also bounds the deletions that a search must skip.
  private static final int WRITE_OVERHEAD_BYTES = 512;

  /// @param unmergedBytesMax the size of changes that causes a merge
  /// @param isEnabled whether the directory is durably marked as having a journal
  /// @param maps creates maps that one thread may read while another writes
  public record Options(
      LogOptions log,
      long unmergedBytesMax,
      BooleanSupplier isEnabled,
      Supplier<NavigableMap<Key, LogWrite.Put>> maps) {}

  /// The unmerged changes. Deletions are apart, so that searches do not visit them.
  private record Changes(
      NavigableMap<Key, LogWrite.Put> written, NavigableMap<Key, LogWrite.Put> deleted) {}

  private final RecordStore indexed;
  private final LogFiles files;
  private final Options options;
  private final SingleWriterVariable<Changes> changes;
  private Optional<RecordJournal> journal = Optional.empty();

  /// Whether the indexed store has [#MERGED]. Until then the loss of the journal would go
  /// unnoticed.
  private boolean isJournalRecorded;

  private long unmergedBytes;
  private int commitsUntilRetry;

  /// @throws meridian.storage.StoreUnusable if committed records are lost
  public JournaledRecords(RecordStore indexed, LogFiles files, Options options) {
    this.indexed = indexed;
    this.files = files;
    this.options = options;
    this.changes = files.publish(noChanges(options));
    Optional<Long> merged = indexed.get(MERGED).map(Key::wrap).map(RecordTable::number);
    isJournalRecorded = merged.isPresent();
    if (isJournalRecorded || RecordJournal.exists(files)) {
      journal =
          Optional.of(RecordJournal.open(files, options.log, merged.orElse(0L), this::remember));
    }
  }

  private static Changes noChanges(Options options) {
    return new Changes(options.maps.get(), options.maps.get());
  }

  @Override
  public void commit(List<LogWrite> batch) {
    if (journal.isEmpty() && options.isEnabled.getAsBoolean() && commitsUntilRetry-- == 0) {
      try {
        journal = Optional.of(RecordJournal.create(files, options.log));
      } catch (NoSpace full) {
        commitsUntilRetry = RETRY_COMMITS;
      }
    }
    if (journal.isEmpty()) {
      indexed.commit(batch);
    } else if (!tryAppend(journal.get(), batch.stream().map(LogWrite.Put.class::cast).toList())) {
      merge(journal.get(), batch);
    }
  }

  private boolean tryAppend(RecordJournal log, List<LogWrite.Put> puts) {
    long bytes = puts.stream().mapToLong(JournaledRecords::cost).sum();
    if (!isJournalRecorded || unmergedBytes + bytes > options.unmergedBytesMax) {
      return false;
    }
    try {
      log.append(puts);
    } catch (NoSpace full) {
      return false; // The indexed store may still have free pages.
    }
    puts.forEach(this::remember);
    return true;
  }

  /// Commits the unmerged changes and a new batch to the indexed store. The batch takes a number,
  /// so that no failed attempt to append it can be replayed.
  private void merge(RecordJournal log, List<LogWrite> batch) {
    long number = log.nextNumber();
    List<LogWrite> all = new ArrayList<>(changes.get().deleted.values());
    all.addAll(changes.get().written.values());
    all.addAll(batch);
    all.add(new LogWrite.Put(MERGED, Optional.of(RecordTable.name(number).unsafeBytes())));
    indexed.commit(all);
    changes.set(noChanges(options));
    unmergedBytes = 0;
    isJournalRecorded = true;
    log.dropThrough(number);
  }

  private void remember(LogWrite.Put put) {
    Changes current = changes.get();
    boolean isDeletion = put.content().isEmpty();
    (isDeletion ? current.deleted : current.written).put(put.name(), put);
    (isDeletion ? current.written : current.deleted).remove(put.name());
    unmergedBytes += cost(put);
  }

  private static long cost(LogWrite.Put put) {
    return WRITE_OVERHEAD_BYTES + put.sizeBytes();
  }

  @Override
  public Optional<byte[]> get(Key name) {
    Changes current = changes.get();
    if (current.deleted.containsKey(name)) {
      return Optional.empty();
    }
    LogWrite.Put put = current.written.get(name);
    return put == null ? indexed.get(name) : put.content();
  }

  @Override
  public Optional<Key> ceiling(Key name) {
    Changes current = changes.get();
    Optional<Key> stored = indexed.ceiling(name);
    while (stored.filter(current.deleted::containsKey).isPresent()) {
      stored = indexed.ceiling(stored.orElseThrow().next());
    }
    return Stream.concat(stored.stream(), Stream.ofNullable(current.written.ceilingKey(name)))
        .min(Key::compareTo);
  }

  @Override
  public Optional<Key> lower(Key name) {
    Changes current = changes.get();
    Optional<Key> stored = indexed.lower(name);
    while (stored.filter(current.deleted::containsKey).isPresent()) {
      stored = indexed.lower(stored.orElseThrow());
    }
    return Stream.concat(stored.stream(), Stream.ofNullable(current.written.lowerKey(name)))
        .max(Key::compareTo);
  }

  @Override
  public void idle() {
    journal.ifPresent(RecordJournal::idle);
  }

  @Override
  public void close() {
    try (indexed;
        files) {
      journal.ifPresent(RecordJournal::close);
    }
  }
}
