package meridian.storage.memory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import meridian.model.Invariant;
import meridian.model.Loops;
import meridian.storage.LogStore;
import meridian.storage.tables.Block;
import meridian.storage.tables.BlockCache;
import meridian.storage.tables.TableFiles;

/// The table files of a simulated disk, with a cache of their blocks. Deterministic; one thread.
final class MemoryTableFiles implements TableFiles, BlockCache {
  /// The contents are never modified, so copies of the disk share them.
  private final SortedMap<Long, byte[]> files = new TreeMap<>();

  /// The files whose reads fail.
  private final SortedSet<Long> unreadable = new TreeSet<>();

  private final SortedMap<Long, SortedMap<Long, Block>> cached = new TreeMap<>();
  private boolean isFull;
  private long capacityBytes = Long.MAX_VALUE;
  private long reserveBytes;
  private boolean failsSyncs;
  private int transientErrors;
  private Read lastRead = new Read(0, 0, 0);

  record Read(long file, int position, int length) {}

  MemoryTableFiles copy() {
    var copy = new MemoryTableFiles();
    copy.files.putAll(files);
    copy.unreadable.addAll(unreadable);
    copy.isFull = isFull;
    return copy;
  }

  void setFull(boolean full) {
    isFull = full;
  }

  /// Lets another program take all free space.
  void fillUp() {
    capacityBytes = usedBytes();
  }

  void failSyncs(boolean fails) {
    failsSyncs = fails;
  }

  long freeBytes() {
    return capacityBytes == Long.MAX_VALUE ? capacityBytes : capacityBytes - usedBytes();
  }

  private long usedBytes() {
    return reserveBytes + files.values().stream().mapToLong(content -> content.length).sum();
  }

  @Override
  public long reserveBytes() {
    return reserveBytes;
  }

  @Override
  public void growReserve(long bytes) {
    if (bytes > reserveBytes && freeBytes() >= 2 * (bytes - reserveBytes)) {
      reserveBytes = bytes;
    }
  }

  @Override
  public void shrinkReserve(long bytes) {
    reserveBytes = Math.min(reserveBytes, bytes);
  }

  byte[] content(long file) {
    return files.getOrDefault(file, new byte[0]);
  }

  void overwrite(long file, byte[] content) {
    files.put(file, content);
    cached.remove(file);
  }

  void failReads(long file) {
    unreadable.add(file);
    cached.remove(file);
  }

  void failNextReads(int attempts) {
    transientErrors = attempts;
    cached.clear();
  }

  Read lastRead() {
    return lastRead;
  }

  @Override
  public Block get(long file, long position, Supplier<Block> load) {
    return cached
        .computeIfAbsent(file, _ -> new TreeMap<>())
        .computeIfAbsent(position, _ -> load.get());
  }

  @Override
  public List<Long> list() {
    return List.copyOf(files.keySet());
  }

  @Override
  public Output create(long file) {
    Invariant.check(!files.containsKey(file), "table file %s is written twice", file);
    List<byte[]> blocks = new ArrayList<>();
    overwrite(file, new byte[0]);
    return new Output() {
      @Override
      public void append(byte[] bytes, int length) {
        // Buffered writes show a full disk only in the sync, as every second file does here.
        if (isFull && file % 2 == 0) {
          throw new LogStore.NoSpace("the simulated disk is full");
        }
        blocks.add(Arrays.copyOf(bytes, length));
      }

      @Override
      public void finish() {
        var content = ByteBuffer.allocate((int) Loops.sum(blocks, block -> block.length));
        if (isFull || failsSyncs || content.capacity() > freeBytes()) {
          throw new LogStore.NoSpace("the simulated disk cannot sync " + describe(file));
        }
        blocks.forEach(content::put);
        overwrite(file, content.array());
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public byte[] read(long file, long position, int length) {
    if (transientErrors > 0 || unreadable.contains(file)) {
      transientErrors = Math.max(0, transientErrors - 1);
      throw new ReadError("the simulated disk cannot read it");
    }
    if (position + length > content(file).length) {
      throw new Unreadable("the simulated disk cannot read it");
    }
    lastRead = new Read(file, (int) position, length);
    return Arrays.copyOfRange(content(file), (int) position, (int) position + length);
  }

  @Override
  public Source device() {
    return this::read;
  }

  @Override
  public void awaitRetry() {}

  @Override
  public void delete(long file) {
    files.remove(file);
    unreadable.remove(file);
    cached.remove(file);
  }

  @Override
  public String describe(long file) {
    return "table file " + file;
  }

  @Override
  public void close() {}
}
