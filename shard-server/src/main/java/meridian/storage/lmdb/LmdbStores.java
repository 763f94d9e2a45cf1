package meridian.storage.lmdb;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import meridian.client.Version;
import meridian.model.ShardId;
import meridian.storage.Feature;
import meridian.storage.LogStore;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.StorageCipher;
import meridian.storage.upgrade.LogFileConversion;
import meridian.storage.upgrade.LogUpgrade;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogOptions;
import meridian.storage.wal.SegmentLog;

/// Opens the stores of a data directory.
public final class LmdbStores {
  private static final System.Logger LOG = System.getLogger("meridian.storage");

  private static final long ARCHIVE_BYTES_OF_SMALL_STATE = 1L << 30;

  private static final int SEGMENT_BYTES_MIN = 256 << 10;
  private static final int SEGMENT_BYTES_MAX = 32 << 20;

  /// The size of each node's cache of blocks.
  private static final long BLOCK_CACHE_BYTES =
      Math.min(Runtime.getRuntime().maxMemory() / 32, 256L << 20);

  private LmdbStores() {}

  /// Both stores of a node.
  public record Opened(LogStore log, DiskTableStore state) {}

  /// Opens the log and the state. If either has damage that peers cannot repair in place, both are
  /// set aside, since neither is usable without the other. This happens at most once, and the node
  /// continues as with a replaced disk (rule M4).
  ///
  /// @param othersHaveAll whether each shard of this node has other replicas
  /// @throws StoreUnusable if the stores cannot be opened, and must not or cannot be set aside
  public static Opened open(DataDirectory directory, MapLimits limits, boolean othersHaveAll) {
    try {
      return open(directory, limits);
    } catch (StoreUnusable unusable) {
      if (!unusable.isDamage()) {
        throw unusable;
      }
      if (!othersHaveAll) {
        throw new StoreUnusable(
            unusable.damage()
                + ". No other node has a copy of what is in it, so nothing was changed. Put a complete"
                + " copy of the data directory in its place, if there is one. Otherwise copy this"
                + " one to another disk with a tool that retries failed reads, such as ddrescue.",
            unusable);
      }
      Path aside = directory.setAside(unusable.damage());
      LOG.log(
          Level.WARNING,
          "{0}. The stores of this node were set aside in {1}; it starts with new ones and copies"
              + " its data from the other replicas, once all of them have answered.",
          unusable.damage(),
          aside);
      return open(directory, limits);
    }
  }

  private static Opened open(DataDirectory directory, MapLimits limits) {
    var state = new LazyState(directory, limits);
    Optional<LogStore> log = Optional.empty();
    try {
      log =
          Optional.of(
              openLog(
                  directory,
                  limits,
                  DiskLogFiles.Channels.REAL,
                  state::bytes,
                  state::slotAfterDamage));
      requireCurrent(directory, state.get(), log.get());
      return new Opened(log.get(), state.get().start());
    } catch (RuntimeException unusable) {
      state.opened.ifPresent(DiskTableStore::close);
      log.ifPresent(LogStore::close);
      throw unusable;
    }
  }

  /// A state that is opened after the log, unless the log's recovery meets damage: only the state
  /// shows which entries are still needed.
  private static final class LazyState {
    private final DataDirectory directory;
    private final MapLimits limits;
    private volatile Optional<DiskTableStore> opened = Optional.empty();

    LazyState(DataDirectory directory, MapLimits limits) {
      this.directory = directory;
      this.limits = limits;
    }

    DiskTableStore get() {
      DiskTableStore store =
          opened.orElseGet(() -> StateFolder.open(directory, limits, BLOCK_CACHE_BYTES));
      opened = Optional.of(store);
      return store;
    }

    long bytes() {
      return opened.map(DiskTableStore::uncompressedBytes).orElse(0L);
    }

    long slotAfterDamage(ShardId shard) {
      LOG.log(Level.WARNING, "In the log, an entry of {0} is damaged. Check the disk.", shard);
      return get().storedSlot(shard);
    }
  }

  /// Refuses a state that is older than the start of the log. The disk has then lost a commit of
  /// the catalog (rule M1).
  private static void requireCurrent(DataDirectory directory, DiskTableStore state, LogStore log) {
    log.recovered()
        .forEach(
            (shard, recovered) -> {
              long slot = state.storedSlot(shard);
              if (slot < recovered.cutThrough()) {
                throw StoreUnusable.damaged(
                    "The state in %s is outdated: it has %s as of slot %d, but the log starts after slot %d"
                        .formatted(directory.state(), shard, slot, recovered.cutThrough()));
              }
            });
  }

  /// Puts back the stores that were set aside, once their disk is readable again.
  ///
  /// @throws StoreUnusable if there are none, or if the new stores hold promises that they lack
  public static void takeBack(DataDirectory directory) throws IOException {
    if (directory.isReplacement()
        && !directory.uses(Feature.OLDEST_VERSION)
        && isLogUsed(directory.log(), true)) {
      throw new StoreUnusable(
          "These stores are not converted yet: put them back with the release that has"
              + " set them aside.");
    }
    // Opening the log would migrate the directory, which only a server may do (rule I11).
    if (directory.uses(Feature.OLDEST_VERSION)) {
      refuseNewerPromises(directory);
    }
    directory.takeBack();
  }

  private static void refuseNewerPromises(DataDirectory directory) {
    try (LogStore log = openLog(directory, MapLimits.DEFAULT)) {
      if (directory.isReplacement() && !log.recovered().isEmpty()) {
        throw new StoreUnusable(
            "The server has taken part in %s since its stores were set aside, so they are out of date. If a shard has no leader, run `meridian admin recover`."
                .formatted(log.recovered().keySet()));
      }
    }
  }

  /// Opens the log, after any [LogFileConversion]. From then on, releases outside the support
  /// window refuse the directory. Only one thread may commit.
  ///
  /// @throws StoreUnusable if the log is missing, or has damage that peers cannot repair
  public static LogStore openLog(DataDirectory directory, MapLimits limits) {
    return openLog(directory, limits, DiskLogFiles.Channels.REAL, () -> 0, _ -> 0);
  }

  static LogStore openLog(
      DataDirectory directory,
      MapLimits limits,
      DiskLogFiles.Channels channels,
      LongSupplier stateBytes,
      ToLongFunction<ShardId> storedSlot) {
    LogOptions options =
        logOptions(() -> archiveBytesMax(directory, stateBytes), directory.cipher());
    var files = new DiskLogFiles(directory.log(), channels);
    try {
      if (Files.notExists(directory.log())
          || !(SegmentLog.hasFiles(files) || LogUpgrade.hasLmdbLog(files))) {
        throw new StoreUnusable(
            "The log in "
                + directory.log()
                + " is missing. Check that its disk is mounted, or "
                + StoreUnusable.START_EMPTY);
      }
      var source = new DiskSourceFolder(directory.log(), limits);
      return new LogFileConversion(source, new LogDirectory(directory))
          .open(files, options, storedSlot);
    } catch (StorageCipher.Undecryptable failure) {
      files.close();
      throw DataKey.mismatch(directory.log(), failure);
    } catch (RuntimeException failure) {
      files.close();
      throw failure instanceof LogStore.NoSpace || failure instanceof LogFiles.Failure
          ? unopenable(files, failure)
          : failure;
    }
  }

  private record LogDirectory(DataDirectory directory) implements LogFileConversion.Directory {
    @Override
    public boolean lists(String label) {
      return directory.lists(label);
    }

    @Override
    public boolean hasUsedSegments() {
      return Files.exists(directory.log().resolve(SegmentLog.HEAD_FILE))
          && isLogUsed(directory.log(), true);
    }

    @Override
    public void recordVersion() {
      if (!directory.uses(Feature.OLDEST_VERSION)) {
        directory.use(Feature.OLDEST_VERSION, Version.CURRENT);
      }
    }
  }

  /// Creates an empty log, in place of what an interrupted attempt has left.
  static void createLog(Path folder) throws IOException {
    try (var files =
        new DiskLogFiles(Files.createDirectories(folder), DiskLogFiles.Channels.REAL)) {
      files.delete(SegmentLog.HEAD_FILE);
      LogUpgrade.deleteLmdbLog(files);
      SegmentLog.create(files, logOptions(() -> 0, StorageCipher.NONE));
    } catch (LogStore.NoSpace | LogFiles.Failure failure) {
      throw new IOException("cannot create " + folder + ": " + failure.getMessage(), failure);
    }
  }

  /// Whether a log has had a commit, which may be in the source of a [LogFileConversion].
  ///
  /// @param ifMissing the answer for a log that is missing or incomplete
  static boolean isLogUsed(Path folder, boolean ifMissing) {
    var source = new LmdbFile(folder);
    if (Files.notExists(folder.resolve(SegmentLog.HEAD_FILE))) {
      return ifMissing ? source.mayBeUsed() : source.isUsed();
    }
    try (var files = new DiskLogFiles(folder, DiskLogFiles.Channels.REAL)) {
      return !SegmentLog.isUnused(files) || source.isUsed();
    } catch (LogFiles.Failure | StoreUnusable unreadable) {
      return true;
    }
  }

  private static LogOptions logOptions(LongSupplier archiveBytesMax, StorageCipher cipher) {
    return new LogOptions(
        new WireRecordFormat(),
        SEGMENT_BYTES_MIN,
        SEGMENT_BYTES_MAX,
        archiveBytesMax,
        new SecureRandom(),
        cipher);
  }

  /// Explains an I/O error during recovery.
  ///
  /// @throws StoreUnusable if the cause is an unreadable file
  static StoreUnusable unopenable(DiskLogFiles files, RuntimeException failure) {
    try {
      files.checkReadable();
    } catch (IOException | LogFiles.Failure another) {
      failure.addSuppressed(another);
    }
    return new StoreUnusable(
        "Cannot open the log ("
            + failure.getMessage()
            + "). Check that the disk is mounted for writing, has free space, and that this user"
            + " owns the directory.",
        failure);
  }

  private static long archiveBytesMax(DataDirectory directory, LongSupplier stateBytes) {
    try {
      return archiveBytesMax(stateBytes.getAsLong(), DataDirectory.freeBytes(directory.log()));
    } catch (IOException unknown) {
      return 0;
    }
  }

  /// Returns the size limit of the log archive, which keeps the entries that a follower needs after
  /// its state transfer (rule M13). If the transfer is faster than the clients' writes, those
  /// entries are smaller than the state, so twice the state's size is enough. The limit is also
  /// capped at a quarter of the free space, so that a stuck follower cannot fill the disk.
  static long archiveBytesMax(long stateBytes, long freeBytes) {
    return Math.min(Math.max(ARCHIVE_BYTES_OF_SMALL_STATE, 2 * stateBytes), freeBytes / 4);
  }

  /// Opens the state store of a process without a log. One thread may flush while others read.
  ///
  /// @throws StoreUnusable if the store is missing, or its catalog is damaged
  public static DiskTableStore openState(DataDirectory directory, MapLimits limits) {
    return StateFolder.open(directory, limits, BLOCK_CACHE_BYTES).start();
  }
}
