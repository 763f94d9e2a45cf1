package meridian.storage.lmdb;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.state.VersionStore;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.Version;
import meridian.storage.cells.CellStateStore;

/// Measures one replica's state store under a load, with or without sorted runs. Linux only.
///
/// Arguments: a directory, then any number of
/// `runs|base:LOAD:KEYS:VALUE_BYTES:PUTS_PER_FLUSH:PUTS`. As many puts precede the measured ones.
/// Keys have 17 bytes.
public final class RunMeasure implements AutoCloseable {
  private static final ShardId SHARD = new ShardId(1);
  private static final int RETAINED_FLUSHES = 9;
  private static final int LOADED_PER_FLUSH = 20_000;
  private static final int SPACING = 1 << 20;

  enum Load {
    UNIFORM,
    INSERTS,
    SKEWED
  }

  /// What the calling thread has used, in total or per operation.
  record Cost(
      double micros,
      double writtenBytes,
      double writeCalls,
      double readBytes,
      double allocatedBytes) {
    private static Cost total() throws IOException {
      long[] io =
          Files.readAllLines(Path.of("/proc/thread-self/io")).stream()
              .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
              .toArray();
      var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
      return new Cost(
          threads.getCurrentThreadCpuTime() / 1e3,
          (double) io[1],
          (double) io[3],
          (double) io[4],
          (double) threads.getCurrentThreadAllocatedBytes());
    }

    static Cost of(int operations, Runnable work) throws IOException {
      Cost a = total();
      work.run();
      Cost b = total();
      return new Cost(
          (b.micros - a.micros) / operations,
          (b.writtenBytes - a.writtenBytes) / operations,
          (b.writeCalls - a.writeCalls) / operations,
          (b.readBytes - a.readBytes) / operations,
          (b.allocatedBytes - a.allocatedBytes) / operations);
    }
  }

  private final Path folder;
  private final boolean usesRuns;
  private final int keys;
  private final Optional<Value> value;
  private final SplittableRandom random = new SplittableRandom(1);
  private final StateStore store;
  private final VersionStore versions;
  private long slot = 1;
  private long time = 1L << 60;

  /// Opens the existing store in a folder.
  RunMeasure(Path folder, boolean usesRuns, int keys, int valueBytes) {
    this.folder = folder;
    this.usesRuns = usesRuns;
    this.keys = keys;
    this.value = Optional.of(Value.wrap(new byte[valueBytes]));
    this.store =
        new CellStateStore(
            LmdbCells.open(folder, new MapLimits(4L << 30, 1L << 40)), new WireRecordFormat());
    this.versions = new VersionStore(SHARD, store);
  }

  public static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[0]);
    for (String trial : List.of(arguments).subList(1, arguments.length)) {
      String[] words = trial.split(":", -1);
      int[] sizes = Arrays.stream(words).skip(2).mapToInt(Integer::parseInt).toArray();
      Load load = Load.valueOf(words[1].toUpperCase(Locale.ROOT));
      LmdbCells.create(folder, 64 << 20);
      try (var measure = new RunMeasure(folder, words[0].equals("runs"), sizes[0], sizes[1])) {
        Cost row = measure.load();
        var _ = measure.put(load, sizes[2], sizes[3]);
        Cost put = measure.put(load, sizes[2], sizes[3]);
        var _ = measure.get(30_000);
        var _ = measure.scan(50, 2_000);
        System.out.printf(
            Locale.ROOT,
            "%s: load %.1f us, %.0f B allocated; put %.1f us, %.0f B in %.3f calls; get %.1f us; scan of 50 %.0f us; disk %.2f%n",
            trial,
            row.micros,
            row.allocatedBytes,
            put.micros,
            put.writtenBytes,
            put.writeCalls,
            measure.get(30_000).micros,
            measure.scan(50, 2_000).micros,
            measure.diskBytesPerLoadedByte());
      }
    }
  }

  Cost load() throws IOException {
    return write(keys, LOADED_PER_FLUSH, i -> (long) i * SPACING);
  }

  Cost put(Load load, int perFlush, int puts) throws IOException {
    return write(
        puts,
        perFlush,
        _ ->
            switch (load) {
              case UNIFORM -> random.nextLong(keys) * SPACING;
              case INSERTS -> random.nextLong((long) keys * SPACING);
              // Zipf's distribution with exponent 1, scattered by a prime.
              case SKEWED ->
                  (((long) Math.pow(keys, random.nextDouble())) * 2_654_435_761L % keys) * SPACING;
            });
  }

  private Cost write(int puts, int perFlush, IntToLongFunction number) throws IOException {
    return Cost.of(
        puts,
        () -> {
          for (int i = 1; i <= puts; i++) {
            versions.put(
                key(number.applyAsLong(i - 1)), new Version(new Timestamp(++time), slot, value));
            if (i % perFlush == 0 || i == puts) {
              flush();
            }
          }
        });
  }

  private void flush() {
    var tables =
        ShardMetadata.builder()
            .slot(slot)
            .ctsMax(new Timestamp(time))
            .horizonSlot(Math.max(0, slot - RETAINED_FLUSHES))
            .build();
    StateFlush flush = versions.flush(tables).inBlocks(Optional.empty());
    store.flush(usesRuns ? flush.inRuns() : flush);
    versions.flushed();
    slot++;
  }

  Cost get(int count) throws IOException {
    return read(count, key -> store.version(SHARD, key, Timestamp.MAX).isPresent());
  }

  Cost scan(int rows, int count) throws IOException {
    return read(
        count,
        key ->
            !store
                .page(SHARD, KeyRange.from(key), false, Timestamp.MAX, rows, 1 << 20)
                .rows()
                .isEmpty());
  }

  private Cost read(int count, Predicate<Key> finds) throws IOException {
    return Cost.of(
        count,
        () ->
            random
                .longs(count, 0, keys)
                .forEach(
                    i -> Invariant.check(finds.test(key(i * SPACING)), "key %s is missing", i)));
  }

  double diskBytesPerLoadedByte() {
    LmdbFile.Meta meta = new LmdbFile(folder).check();
    return (double) meta.lastPage()
        * meta.pageBytes()
        / keys
        / (key(0).size() + value.orElseThrow().size());
  }

  private static Key key(long number) {
    return Key.utf8("k" + HexFormat.of().toHexDigits(number));
  }

  @Override
  public void close() {
    store.close();
  }
}
