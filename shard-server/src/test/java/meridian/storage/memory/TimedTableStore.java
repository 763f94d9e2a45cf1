package meridian.storage.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.Samples;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.tables.Block;
import meridian.storage.tables.BlockCodec;
import meridian.storage.tables.GarbageSurvey;
import meridian.storage.tables.TableOptions;
import meridian.storage.tables.TableStore;

/// Drives the store of one shard in virtual time, with the default intervals of a server, and keeps
/// a model of its versions.
final class TimedTableStore {
  static final ShardId SHARD = Samples.shard(1);
  static final int RETENTION_SECONDS = 90;

  /// How often a shard with writes is flushed, and how often its horizon advances.
  static final int TICK_SECONDS = 10;

  private static final int IDLE_FLUSH_SECONDS = 100;

  /// What a row takes in a block, besides its key and value.
  private static final int ROW_BYTES = 24;

  private record Written(long second, long slot, int bytes, boolean isDeletion) {}

  private final MemoryTableFiles files = new MemoryTableFiles();
  final TableStore store;
  private final GarbageSurvey survey;
  private final SortedMap<Key, List<Version>> unflushed = new TreeMap<>();
  private final Map<Key, List<Written>> model = new HashMap<>();
  private final NavigableMap<Long, Long> slotsBySecond = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));
  private long second;
  private long flushedSecond;
  private long slot;
  private long lastFile;
  long userBytes;
  long writtenBytes;

  /// The size of the blocks that surveys and lookups have asked for.
  long readBytes;

  TimedTableStore(TableOptions options) {
    store =
        new TableStore(
            new MemoryCells().new Handle(true),
            files,
            BlockCodec.PLAIN,
            this::counted,
            new WireRecordFormat(),
            options);
    survey = store.newSurvey(0);
  }

  private Block counted(long file, long position, Supplier<Block> load) {
    Block block = files.get(file, position, load);
    readBytes += block.sizeBytes();
    return block;
  }

  void put(String key, int bytes) {
    write(Key.utf8(key), Optional.of(Value.wrap(new byte[bytes])));
  }

  void delete(String key) {
    write(Key.utf8(key), Optional.empty());
  }

  private void write(Key key, Optional<Value> value) {
    var version = new Version(new Timestamp(++slot), slot, value);
    unflushed.computeIfAbsent(key, _ -> new ArrayList<>()).addFirst(version);
    int bytes = ROW_BYTES + key.size() + value.map(Value::size).orElse(0);
    model
        .computeIfAbsent(key, _ -> new ArrayList<>())
        .addFirst(new Written(second, slot, bytes, value.isEmpty()));
    userBytes += bytes;
  }

  /// Lets time pass, and runs some writes in each tick.
  void run(int seconds, Runnable writes) {
    for (int passed = 0; passed < seconds; passed += TICK_SECONDS) {
      writes.run();
      tick();
    }
  }

  void idle(int seconds) {
    run(seconds, () -> {});
  }

  private void tick() {
    slotsBySecond.put(second, ++slot);
    second += TICK_SECONDS;
    if (!unflushed.isEmpty() || second - flushedSecond >= IDLE_FLUSH_SECONDS) {
      flushedSecond = second;
      List<SnapshotRow> rows = new ArrayList<>();
      unflushed.forEach((key, versions) -> rows.add(new SnapshotRow(key, versions)));
      unflushed.clear();
      long horizon = slotsBySecond.floorEntry(second - RETENTION_SECONDS - TICK_SECONDS).getValue();
      store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), Samples.tables(slot, horizon)));
      countNewFiles();
    }
    survey.step(1_000_000 * second).forEach(store::reclaim);
    merge();
  }

  void merge() {
    for (var step = store.beginMerge(); step.isPresent(); step = store.beginMerge()) {
      step.get().write(() -> {});
      assertEquals(Optional.empty(), store.endMerge());
      countNewFiles();
    }
  }

  private void countNewFiles() {
    for (long file : files.list()) {
      writtenBytes += file > lastFile ? files.content(file).length : 0;
      lastFile = Math.max(lastFile, file);
    }
  }

  long diskBytes() {
    return files.list().stream().mapToLong(file -> files.content(file).length).sum();
  }

  /// Returns the size of the values that were current, and of the deletions that were made, within
  /// some past seconds.
  long bytesLiveWithin(int seconds) {
    long bytes = 0;
    for (List<Written> versions : model.values()) {
      for (Written version : versions) {
        boolean isRecent = version.second >= second - seconds;
        bytes += isRecent || !version.isDeletion ? version.bytes : 0;
        if (!isRecent) {
          break;
        }
      }
    }
    return bytes;
  }

  /// Checks the version that each key had at the horizon, and all later ones.
  void assertThatNothingIsLost() {
    long horizon = store.tables(SHARD).orElseThrow().horizonSlot();
    model.forEach(
        (key, versions) -> {
          for (Written version : versions) {
            assertEquals(
                Optional.of(version.slot).filter(_ -> !version.isDeletion),
                store
                    .version(SHARD, key, new Timestamp(version.slot))
                    .filter(found -> found.value().isPresent())
                    .map(Version::slot));
            if (version.slot <= horizon) {
              break;
            }
          }
        });
  }
}
