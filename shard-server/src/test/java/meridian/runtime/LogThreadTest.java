package meridian.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.Samples;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryLogFiles;
import meridian.storage.wal.LogOptions;
import org.junit.jupiter.api.Test;

/// The writes that wait for a slow log take bounded memory (rule M7).
class LogThreadTest {
  private static final class Outcome implements LogThread.Listener {
    private final CompletableFuture<Long> durable = new CompletableFuture<>();

    @Override
    public void durable(long through) {
      durable.complete(through);
    }

    @Override
    public void outOfSpace(boolean full) {}

    @Override
    public void failed(Throwable why) {
      durable.completeExceptionally(why);
    }
  }

  @Test
  void aCutBehindABacklogLargerThanTheReserveFreesSpaceForIt() throws Exception {
    var random = new SplittableRandom(1);
    var files = new MemoryLogFiles(random);
    var format = new WireRecordFormat();
    var options = new LogOptions(format, 32 << 10, 32 << 10, () -> 0, random);
    LogStore log = files.openLog(options);
    ShardId shard = new ShardId(1);
    for (int slot = 1; slot <= 20; slot++) {
      log.commit(List.of(new LogWrite.Append(shard, Samples.entryOf(slot, 1, 20_000))));
    }
    files.setCapacity(files.usedBytes());
    Outcome outcome = new Outcome();
    LogThread thread = new LogThread("log", log, new Meters(), 1, outcome);
    thread.add(List.of(new LogWrite.Append(shard, Samples.entryOf(21, 1, 300_000))), 1);
    thread.add(List.of(new LogWrite.Cut(shard, 20)), 2);
    thread.start();
    try {
      assertEquals(2, outcome.durable.get(20, TimeUnit.SECONDS));
    } finally {
      thread.stop();
      thread.join();
    }
  }

  @Test
  void importedRowsCountAsWaitingBytes() {
    LogThread thread = new LogThread("log", new GatedLog(), new Meters(), 1, new Outcome());
    Value value = Value.wrap(new byte[1024 * 1024]);
    var row = new Command.Import.Row(Key.utf8("k"), Timestamp.ZERO, Optional.of(value));
    var entry = new LogEntry(1, Ballot.ZERO, new Command.Import(List.of(row), Timestamp.ZERO));
    LogWrite append = new LogWrite.Append(new ShardId(1), entry);
    thread.add(Collections.nCopies(60, append), 1);
    assertFalse(thread.isBehind());
    thread.add(Collections.nCopies(10, append), 2);
    assertTrue(thread.isBehind());
  }
}
