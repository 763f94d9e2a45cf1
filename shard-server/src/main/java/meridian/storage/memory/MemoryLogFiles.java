package meridian.storage.memory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import meridian.model.Invariant;
import meridian.storage.LogStore;
import meridian.storage.cells.SingleWriterVariable;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogOptions;
import meridian.storage.wal.SegmentLog;

/// A simulated directory with a cache in front of its disk. Deterministic; one thread.
///
/// A failed write is visible in the cache, while only some of its sectors are on the disk. A power
/// failure drops the cache, and any subset of the directory operations since the last sync.
public final class MemoryLogFiles implements LogFiles {
  private static final class Inode {
    private byte[] cached = new byte[0];

    /// The on-disk content of the sectors that differ from the cache, by position.
    private final SortedMap<Integer, byte[]> staleSectors = new TreeMap<>();
  }

  private final RandomGenerator random;
  private final List<Consumer<Map<String, Inode>>> unsynced = new ArrayList<>();
  private SortedMap<String, Inode> visible = new TreeMap<>();
  private SortedMap<String, Inode> durable = new TreeMap<>();
  private long capacityBytes = Long.MAX_VALUE;
  private long changesLeft = Long.MAX_VALUE;
  private long changes;
  private boolean isCopyOnWrite;

  public MemoryLogFiles(RandomGenerator random) {
    this.random = random;
  }

  /// Opens the log in this directory, which gets an empty log if it has no files.
  public LogStore openLog(LogOptions options) {
    if (visible.isEmpty()) {
      SegmentLog.create(this, options);
    }
    return SegmentLog.open(this, options);
  }

  /// Lets the next `count` writes and directory operations succeed. Later ones fail until a
  /// restart.
  public void failAfter(long count) {
    changesLeft = count;
  }

  /// Simulates a process restart, which the cache survives.
  public void restart() {
    changesLeft = Long.MAX_VALUE;
  }

  /// Simulates a power failure and a restart of the machine.
  public void losePower() {
    unsynced.stream().filter(_ -> random.nextBoolean()).forEach(change -> change.accept(durable));
    unsynced.clear();
    visible = new TreeMap<>(durable);
    for (Inode file : visible.values()) {
      file.staleSectors.forEach((at, old) -> System.arraycopy(old, 0, file.cached, at, old.length));
      file.staleSectors.clear();
    }
    restart();
  }

  /// Returns an independent directory in which the visible content of this one is durable.
  public MemoryLogFiles copy() {
    var copy = new MemoryLogFiles(random);
    visible.forEach(
        (name, file) ->
            copy.visible.computeIfAbsent(name, _ -> new Inode()).cached = file.cached.clone());
    copy.syncDirectory();
    return copy;
  }

  /// Limits the total size of all files.
  public void setCapacity(long bytes) {
    capacityBytes = bytes;
  }

  /// Simulates a copy-on-write file system, on which overwriting also needs free space.
  public void useCopyOnWrite() {
    isCopyOnWrite = true;
  }

  public long usedBytes() {
    return visible.values().stream().mapToLong(file -> file.cached.length).sum();
  }

  /// The number of writes and directory operations so far.
  public long changes() {
    return changes;
  }

  /// The bytes of a file, for damaging them in place.
  public byte[] content(String name) {
    return visible.getOrDefault(name, new Inode()).cached;
  }

  public void truncate(String name, int bytes) {
    Objects.requireNonNull(visible.get(name)).cached = Arrays.copyOf(content(name), bytes);
  }

  /// Flips one bit in each occurrence of some bytes; false if there is none.
  public boolean corrupt(byte[] wanted) {
    boolean isFound = false;
    for (Inode file : visible.values()) {
      for (int at = 0; at + wanted.length <= file.cached.length; at++) {
        if (file.cached[at] == wanted[0]
            && Arrays.equals(file.cached, at, at + wanted.length, wanted, 0, wanted.length)) {
          file.cached[at + random.nextInt(wanted.length)] ^=
              (byte) (1 << random.nextInt(Byte.SIZE));
          isFound = true;
        }
      }
    }
    return isFound;
  }

  @Override
  public List<String> list() {
    return List.copyOf(visible.keySet());
  }

  @Override
  public long size(String name) {
    return content(name).length;
  }

  @Override
  public byte[] read(String name, long position, int length) {
    checkAligned(position, length);
    int from = (int) Math.min(position, size(name));
    return Arrays.copyOfRange(content(name), from, from + length);
  }

  @Override
  public Output open(String name) {
    Inode file = visible.getOrDefault(name, new Inode());
    if (!visible.containsKey(name)) {
      changeDirectory(names -> names.put(name, file));
    }
    return new Output() {
      @Override
      public void write(long position, byte[] bytes, int length) {
        checkAligned(position, length);
        writeTo(file, (int) position, bytes, length);
      }

      @Override
      public void close() {}
    };
  }

  private void writeTo(Inode file, int position, byte[] bytes, int length) {
    if (changesLeft >= 0) {
      if (isCopyOnWrite && usedBytes() + length > capacityBytes) {
        throw new LogStore.NoSpace("the simulated disk is full");
      }
      extend(file, position + length);
      if (changesLeft == 0) {
        tear(file, position, length / SECTOR_BYTES);
      } else {
        file.staleSectors.subMap(position, position + length).clear();
      }
      System.arraycopy(bytes, 0, file.cached, position, length);
    }
    countChange();
  }

  private void extend(Inode file, int bytes) {
    if (bytes > file.cached.length) {
      if (usedBytes() + bytes - file.cached.length > capacityBytes) {
        throw new LogStore.NoSpace("the simulated disk is full");
      }
      file.cached = Arrays.copyOf(file.cached, bytes);
    }
  }

  /// Simulates a torn write: at least one sector does not reach the disk.
  private void tear(Inode file, int position, int sectors) {
    int surelyLost = random.nextInt(sectors);
    double lostShare = random.nextDouble(-0.2, 1.2);
    for (int sector = 0; sector < sectors; sector++) {
      if (sector == surelyLost || random.nextDouble() < lostShare) {
        int at = position + sector * SECTOR_BYTES;
        file.staleSectors.putIfAbsent(at, Arrays.copyOfRange(file.cached, at, at + SECTOR_BYTES));
      }
    }
  }

  @Override
  public void rename(String from, String to) {
    Inode file = Objects.requireNonNull(visible.get(from));
    changeDirectory(
        names -> {
          names.remove(from);
          names.put(to, file);
        });
  }

  @Override
  public boolean delete(String name) {
    boolean exists = visible.containsKey(name);
    if (exists) {
      changeDirectory(names -> names.remove(name));
    }
    return exists;
  }

  @Override
  public void syncDirectory() {
    countChange();
    durable = new TreeMap<>(visible);
    unsynced.clear();
  }

  private void changeDirectory(Consumer<Map<String, Inode>> change) {
    countChange();
    change.accept(visible);
    unsynced.add(change);
  }

  private void countChange() {
    changes++;
    if (changesLeft-- <= 0) {
      throw new LogFiles.Failure("the simulated disk has failed");
    }
  }

  private static void checkAligned(long position, int length) {
    Invariant.check(
        position % BLOCK_BYTES == 0 && length % BLOCK_BYTES == 0 && length <= TRANSFER_BYTES_MAX,
        "a transfer of %s bytes at %s",
        length,
        position);
  }

  @Override
  public <T> Supplier<T> inBackground(Supplier<T> task) {
    T result = task.get();
    return () -> result;
  }

  @Override
  public <T> SingleWriterVariable<T> publish(T initial) {
    return new SingleThreadedVariable<>(initial);
  }

  @Override
  public String location() {
    return "memory";
  }

  @Override
  public void close() {}
}
