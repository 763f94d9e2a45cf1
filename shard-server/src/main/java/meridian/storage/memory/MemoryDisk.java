package meridian.storage.memory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import meridian.model.Digest;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.CorruptRecord;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;
import meridian.storage.StoredChains;
import meridian.storage.cells.RecordFormat;
import meridian.storage.tables.BlockCache;
import meridian.storage.tables.BlockCodec;
import meridian.storage.tables.TableOptions;
import meridian.storage.tables.TableStore;

/// The disk of a simulated node. It outlives the stores that are opened on it, and injects the
/// faults of real disks: lack of space, damage and total loss. The log is in [MemoryLogFiles].
/// Deterministic and single-threaded.
public final class MemoryDisk {
  /// A block has one row, so that a test can damage a single record.
  private static final TableOptions SINGLE_ROWS =
      new TableOptions(1, 1 << 20, TableOptions.DEFAULT.garbageShare());

  private static final int SECTOR_BYTES = 64;

  /// The ways in which a disk damages a file.
  public enum Fault {
    FLIPPED_BIT,
    ZEROED_SECTOR,
    LOST_WRITE,
    MISDIRECTED_WRITE,
    MISSING_FILE,
    READ_ERROR,
    ZEROED_EXTENT
  }

  private final RecordFormat format;
  private final MemoryCells catalog;
  private final MemoryTableFiles files;
  private Optional<MemoryTableStore> opened = Optional.empty();
  private TableOptions options = SINGLE_ROWS;
  private BooleanSupplier pausesMerges = () -> false;
  private boolean wasDamaged;
  private long archiveBytesMax = Long.MAX_VALUE;

  /// An empty disk.
  public MemoryDisk(RecordFormat format) {
    this(format, new MemoryCells(), new MemoryTableFiles());
  }

  private MemoryDisk(RecordFormat format, MemoryCells catalog, MemoryTableFiles files) {
    this.format = format;
    this.catalog = catalog;
    this.files = files;
  }

  /// Opens the state store, and invalidates any previously opened instance. A flush is durable on
  /// return; to simulate a slow or lost flush, delay or omit the call.
  public TableStore openState() {
    crash();
    var store =
        new MemoryTableStore(catalog.new Handle(true), files, format, options, pausesMerges);
    store.deleteUnlistedFiles();
    if (wasDamaged) {
      store.scheduleScrub();
    }
    opened = Optional.of(store);
    return store;
  }

  /// Configures the state stores that are opened from now on.
  ///
  /// @param pauses decides, before each step of a merge commits, whether a flush overtakes it
  public void configure(TableOptions sizes, BooleanSupplier pauses) {
    options = sizes;
    pausesMerges = pauses;
  }

  /// Makes the state stores that are opened from now on collect even the least garbage.
  public MemoryDisk collectingEagerly() {
    options = new TableOptions(options.blockBytes(), options.tableBytes(), Double.MIN_VALUE);
    return this;
  }

  /// Simulates a process or machine crash.
  public void crash() {
    opened.ifPresent(TableStore::close);
    opened = Optional.empty();
  }

  /// Leaves no space for tables, except what the store itself frees.
  public void fillUp() {
    files.fillUp();
  }

  /// Returns the space for tables.
  public long freeBytes() {
    return files.freeBytes();
  }

  /// Crashes the process, and undoes the last commit of the catalog although it was synced. The
  /// files that were deleted after that commit stay deleted.
  public void loseLastCommit() {
    crash();
    catalog.undoLastUpdate();
    wasDamaged = true;
  }

  /// Sets whether all writes fail for lack of space. The sync of the next merge fails too, since
  /// simulated merges run only after a flush has succeeded.
  public void setFull(boolean full) {
    opened.filter(_ -> full).ifPresent(MemoryTableStore::failNextMergeSync);
    catalog.setFull(full);
    files.setFull(full);
  }

  /// Limits the log's archive, as the free space of a real disk does.
  public void limitArchive(long bytesMax) {
    archiveBytesMax = bytesMax;
  }

  public long archiveBytesMax() {
    return archiveBytesMax;
  }

  /// Simulates the loss of the disk, which comes back empty.
  public void wipe() {
    crash();
    catalog.wipe();
    files.list().forEach(files::delete);
  }

  /// Damages a random file, and returns whether there was one.
  public boolean damage(Fault fault, RandomGenerator random) {
    List<Long> all = files.list().stream().filter(file -> files.content(file).length > 0).toList();
    if (all.isEmpty()) {
      return false;
    }
    long file = all.get(random.nextInt(all.size()));
    byte[] content = files.content(file).clone();
    int at = random.nextInt(content.length);
    int length = Math.min(SECTOR_BYTES, content.length - at);
    switch (fault) {
      case FLIPPED_BIT -> content[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      case ZEROED_SECTOR -> Arrays.fill(content, at, at + length, (byte) 0);
      case ZEROED_EXTENT -> Arrays.fill(content, at / 2, (at + content.length + 1) / 2, (byte) 0);
      case LOST_WRITE -> content = Arrays.copyOf(content, at);
      case MISDIRECTED_WRITE -> {
        byte[] other = files.content(all.get(random.nextInt(all.size())));
        System.arraycopy(other, 0, content, at, Math.min(length, other.length));
      }
      case MISSING_FILE -> content = new byte[0];
      case READ_ERROR -> files.failReads(file);
    }
    overwrite(file, content);
    return true;
  }

  /// Makes the next attempts to read a table fail, although nothing is damaged.
  public void failNextReads(int attempts) {
    files.failNextReads(attempts);
  }

  /// Returns all that a scrub would find damaged, without changing the disk.
  public List<CorruptRecord> findDamage() {
    TableStore store = scrubbedCopy();
    return store.shards().stream().flatMap(shard -> store.damage(shard).stream()).toList();
  }

  /// Returns the shards in whose ledger archives a scrub would find damage, even if it is repaired.
  public List<ShardId> findDamagedArchives() {
    StoredChains chains = scrubbedCopy().chains();
    return chains.indexes().keySet().stream()
        .filter(shard -> !chains.damaged(shard).isEmpty())
        .toList();
  }

  private TableStore scrubbedCopy() {
    MemoryDisk copy = copy();
    copy.setFull(false);
    TableStore store = copy.openState();
    var _ = store.damage(ShardId.DIRECTORY); // Scrubs all shards.
    return store;
  }

  /// Flips a bit of some version; false if there is none. Reads of it will throw CorruptRecord.
  public boolean corruptVersion(RandomGenerator random) {
    return corruptOneOf(random, (store, shard) -> versionReads(store, shard, KeyRange.ALL));
  }

  /// Flips a bit of some version of the given key; false if there is none.
  public boolean corruptVersion(ShardId shard, Key key, RandomGenerator random) {
    return corruptOneOf(
        random,
        (store, any) ->
            any.equals(shard) ? versionReads(store, shard, KeyRange.point(key)) : List.of());
  }

  /// Flips a bit of some outcome; false if there is none. Reads of it will throw CorruptRecord.
  public boolean corruptOutcome(RandomGenerator random) {
    return corruptOneOf(
        random,
        (store, shard) ->
            store.outcomesAfter(shard, Optional.empty(), Integer.MAX_VALUE, Long.MAX_VALUE).stream()
                .<Runnable>map(outcome -> () -> store.outcome(shard, outcome.txn()))
                .toList());
  }

  private static List<Runnable> versionReads(StateReader store, ShardId shard, KeyRange keys) {
    List<Runnable> reads = new ArrayList<>();
    for (SnapshotRow row : store.piece(shard, keys, Timestamp.MAX, Long.MAX_VALUE).rows()) {
      row.versions()
          .forEach(version -> reads.add(() -> store.version(shard, row.key(), version.ts())));
    }
    return reads;
  }

  /// Damages the block that one of some reads ends with.
  private boolean corruptOneOf(
      RandomGenerator random, BiFunction<StateReader, ShardId, List<Runnable>> readsOf) {
    var store =
        new TableStore(
            catalog.new Handle(true), files, BlockCodec.PLAIN, BlockCache.NONE, format, options);
    List<Runnable> reads = new ArrayList<>();
    for (ShardId shard : store.shards()) {
      try {
        reads.addAll(readsOf.apply(store, shard));
      } catch (CorruptRecord alreadyDamaged) {
        // Another shard may still have an intact record.
      }
    }
    if (reads.isEmpty()) {
      return false;
    }
    try {
      reads.get(random.nextInt(reads.size())).run();
    } catch (CorruptRecord alreadyDamaged) {
      return false;
    }
    MemoryTableFiles.Read block = files.lastRead();
    byte[] content = files.content(block.file()).clone();
    content[block.position() + random.nextInt(block.length())] ^=
        (byte) (1 << random.nextInt(Byte.SIZE));
    overwrite(block.file(), content);
    return true;
  }

  private void overwrite(long file, byte[] content) {
    files.overwrite(file, content);
    wasDamaged = true;
    opened.ifPresent(MemoryTableStore::scheduleScrub);
  }

  /// Marks a stopped node's state of a shard as incomplete, so that it needs a transfer; false if
  /// there is none.
  public boolean loseState(ShardId shard) {
    TableStore store = openState();
    Optional<ShardMetadata> stored = store.tables(shard);
    stored.ifPresent(
        metadata ->
            store.flush(
                new StateFlush(
                    shard,
                    List.of(),
                    List.of(),
                    List.of(),
                    metadata.withWholeFrom(Long.MAX_VALUE))));
    crash();
    return stored.isPresent();
  }

  /// Returns an independent copy of this disk.
  public MemoryDisk copy() {
    var copy = new MemoryDisk(format, catalog.copy(), files.copy());
    copy.options = options;
    copy.wasDamaged = wasDamaged;
    return copy;
  }

  /// A hash of all content. The catalog has the checksums of the tables.
  public long digest() {
    Digest digest = new Digest();
    catalog.addTo(digest);
    return digest.value();
  }
}
