package meridian.storage.lmdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import meridian.entry.LogEntry;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.storage.LogStore;
import meridian.storage.LogStoreContract;
import meridian.storage.LogWrite;
import meridian.storage.Samples;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.StateStoreContract;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the log and state store contract tests on real files, with memory maps so small that they
/// must grow.
@Tag("slow")
class LmdbStoresTest {
  static final DataDirectory.Identity NODE = new DataDirectory.Identity("test", new NodeId(1));
  private static final MapLimits SMALL = new MapLimits(64 * 1024, 1L << 30);

  @Test
  void theArchiveGrowsWithTheStateAndLeavesMostOfTheFreeSpace() {
    long gib = 1L << 30;
    assertEquals(gib, LmdbStores.archiveBytesMax(1_000, 100 * gib));
    assertEquals(6 * gib, LmdbStores.archiveBytesMax(3 * gib, 100 * gib));
    assertEquals(2 * gib, LmdbStores.archiveBytesMax(3 * gib, 8 * gib));
  }

  @Test
  void aSoleReplicaStartsWithDamageToAnEntryThatItsStateHas(@TempDir Path folder)
      throws IOException {
    var shard = new ShardId(1);
    List<LogEntry> entries = List.of(Samples.entryOf(1, 1, 40), Samples.entryOf(2, 1, 40));
    try (var directory = DataDirectory.open(folder, NODE)) {
      LmdbStores.Opened first = LmdbStores.open(directory, SMALL, false);
      try (LogStore log = first.log();
          StateStore state = first.state()) {
        entries.forEach(entry -> log.commit(List.of(new LogWrite.Append(shard, entry))));
        state.flush(new StateFlush(shard, List.of(), List.of(), List.of(), Samples.tables(2, 0)));
      }
      String entry = new String(new WireRecordFormat().encode(entries.getFirst()), ISO_8859_1);
      try (Stream<Path> files = Files.list(directory.log())) {
        for (Path file : files.toList()) {
          String stored = Files.readString(file, ISO_8859_1);
          Files.writeString(file, stored.replace(entry, "?".repeat(entry.length())), ISO_8859_1);
        }
      }

      LmdbStores.Opened second = LmdbStores.open(directory, SMALL, false);
      try (LogStore log = second.log();
          StateStore _ = second.state()) {
        assertEquals(List.of(), log.damage());
        assertEquals(entries.subList(1, 2), log.recovered().get(shard).entries());
      }
    }
  }

  @Nested
  class Log extends LogStoreContract {
    private @TempDir Path folder;
    private DataDirectory directory;
    private LogStore store;

    @BeforeEach
    void open() {
      directory = DataDirectory.open(folder, NODE);
      store = LmdbStores.openLog(directory, SMALL);
    }

    @AfterEach
    void close() {
      store.close();
      directory.close();
    }

    @Override
    protected LogStore reopen() {
      store.close();
      store = LmdbStores.openLog(directory, SMALL);
      return store;
    }
  }

  @Nested
  class State extends StateStoreContract {
    private @TempDir Path folder;
    private DataDirectory directory;
    private StateStore store;

    @BeforeEach
    void open() {
      directory = DataDirectory.open(folder, NODE);
      store = LmdbStores.openState(directory, SMALL);
    }

    @AfterEach
    void close() {
      store.close();
      directory.close();
    }

    @Override
    protected StateStore reopen() {
      store.close();
      store = LmdbStores.openState(directory, SMALL);
      return store;
    }
  }
}
