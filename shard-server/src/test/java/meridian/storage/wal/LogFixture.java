package meridian.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import meridian.entry.LogEntry;
import meridian.model.ShardId;
import meridian.storage.LogModel;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;
import meridian.storage.Samples;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryLogFiles;

/// A log on simulated files, beside the model of what it must hold.
final class LogFixture {
  static final int SEGMENT_BYTES = 32 << 10;
  static final ShardId SHARD = Samples.shard(1);
  static final ShardId OTHER = Samples.shard(2);
  static final WireRecordFormat FORMAT = new WireRecordFormat();

  final RandomGenerator random;
  final MemoryLogFiles files;
  final LogModel model = new LogModel();
  LogStore log;

  /// Whether logs that are opened from now on run their background work as late as possible.
  boolean isLazy;

  LogFixture(long seed) {
    random = new SplittableRandom(seed);
    files = new MemoryLogFiles(random);
    log = reopen();
  }

  LogStore reopen() {
    log = isLazy ? SegmentLog.open(new LazyLogFiles(files), options()) : files.openLog(options());
    return log;
  }

  LogOptions options() {
    return new LogOptions(FORMAT, SEGMENT_BYTES, 8 * SEGMENT_BYTES, () -> 1L << 30, random);
  }

  void commit(LogWrite... writes) {
    commit(List.of(writes));
  }

  void commit(List<LogWrite> batch) {
    log.commit(batch);
    model.take(batch);
  }

  long slotLast(ShardId shard) {
    return model.logs().getOrDefault(shard, RecoveredLog.EMPTY).slotLast();
  }

  LogEntry append(ShardId shard, int bytes) {
    LogEntry entry = Samples.entryOf(slotLast(shard) + 1, 1, bytes);
    commit(new LogWrite.Append(shard, entry));
    return entry;
  }

  void cutAll(ShardId shard) {
    commit(new LogWrite.Cut(shard, slotLast(shard)));
  }

  String newestSegment() {
    return HeadFile.read(files).orElseThrow().segment().name();
  }

  void assertSurvivesPowerLoss() {
    files.losePower();
    assertEquals(model.logs(), reopen().recovered());
    assertEquals(model.clockBound(), log.recoveredClockBound());
  }
}
