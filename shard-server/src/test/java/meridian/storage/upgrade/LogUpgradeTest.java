package meridian.storage.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.entry.Ballot;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.LogStore;
import meridian.storage.RecoveredLog;
import meridian.storage.Samples;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.ShardLogMetadata;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryLogFiles;
import meridian.storage.wal.LogFiles;
import meridian.storage.wal.LogOptions;
import meridian.storage.wal.SegmentLog;
import org.junit.jupiter.api.Test;

/// Tests that a migration keeps a legacy log's content (rule M20), and reports its damage (rule
/// M2).
class LogUpgradeTest {
  private static final ShardId A = Samples.shard(1);
  private static final ShardId B = Samples.shard(2);
  private static final Ballot BALLOT = new Ballot(4, new NodeId(2));
  private static final Timestamp BOUND = new Timestamp(77);
  private static final WireRecordFormat FORMAT = new WireRecordFormat();
  private static final int BYTE_OF_HEAD = 10;
  private static final int BYTE_OF_BODY = 25;

  private final Random random = new Random(1);
  private final LogOptions options = new LogOptions(FORMAT, 16 << 10, 64 << 10, () -> 0, random);
  private final List<Map.Entry<byte[], byte[]>> cells = new ArrayList<>();
  private final SortedMap<ShardId, RecoveredLog> expected = new TreeMap<>();

  /// Cells 3 to 9 are A1 B1 A2 B2 A3 B3 and a vote of A. Both logs are cut through slot 1.
  LogUpgradeTest() {
    add(new byte[] {1}, ByteBuffer.allocate(8).putLong(BOUND.packed()).array());
    var group = new ShardLogMetadata(BALLOT, Ballot.ZERO, 1, false, Optional.empty());
    add(new byte[] {2, 0, 0, 0, 1}, group.encode());
    add(new byte[] {2, 0, 0, 0, 2}, group.encode());
    var entries = Stream.of(1, 2, 3).map(slot -> Samples.entryOf(slot, 1, 10)).toList();
    for (var entry : entries) {
      add(9, A, entry.slot(), FORMAT.encode(entry));
      add(9, B, entry.slot(), FORMAT.encode(entry));
    }
    var vote = Samples.vote(random);
    add(10, A, 0, FORMAT.encode(vote));
    for (ShardId shard : List.of(A, B)) {
      expected.put(
          shard,
          new RecoveredLog(
              BALLOT,
              Ballot.ZERO,
              1,
              entries.subList(1, 3),
              false,
              shard.equals(A) ? List.of(vote) : List.of(),
              Optional.empty()));
    }
  }

  @Test
  void aCrashAtAnyStepLosesNothing() {
    MemoryLogFiles whole = legacyDirectory();
    long before = whole.changes();
    start(whole);
    for (int step = 0; step < whole.changes() - before; step++) {
      for (int attempt = 0; attempt < 8; attempt++) {
        MemoryLogFiles files = legacyDirectory();
        files.failAfter(step);
        assertThrows(LogFiles.Failure.class, () -> start(files));
        if (attempt < 2) {
          files.restart();
        } else {
          files.losePower();
        }
        assertEquals(expected, start(files).recovered(), "step " + step);
        files.losePower();
        assertFalse(LogUpgrade.hasLmdbLog(files));
        assertFalse(SegmentLog.isUnused(files));
        assertEquals(BOUND, start(files).recoveredClockBound());
      }
    }
  }

  @Test
  void aMigrationWithoutSpaceKeepsTheLegacyLog() {
    MemoryLogFiles files = legacyDirectory();
    files.setCapacity(20 << 10);
    assertThrows(LogStore.NoSpace.class, () -> start(files));
    assertEquals(List.of("data.mdb"), files.list());
    files.setCapacity(Long.MAX_VALUE);
    assertEquals(expected, start(files).recovered());
  }

  @Test
  void damageMarksTheShardsThatMayHaveLostARecord() {
    assertEquals(List.of(), damagedBy(3, BYTE_OF_BODY), "the entry was cut");
    assertEquals(List.of(A), damagedBy(5, BYTE_OF_BODY));
    assertEquals(List.of(B), damagedBy(8, BYTE_OF_BODY));
    assertEquals(List.of(A), damagedBy(7, BYTE_OF_HEAD), "B's later entry shows no gap");
    assertEquals(List.of(A, B), damagedBy(8, BYTE_OF_HEAD));
    assertEquals(List.of(A), damagedBy(9, BYTE_OF_BODY));
    assertEquals(List.of(A, B), damagedBy(9, BYTE_OF_HEAD));
    assertTrue(assertThrows(StoreUnusable.class, () -> damagedBy(1, BYTE_OF_HEAD)).isDamage());
  }

  @Test
  void damageThatTheStateNoLongerNeedsIsCut() {
    var cut = new RecoveredLog(BALLOT, Ballot.ZERO, 2, expected.get(B).entries().subList(1, 2));
    for (int at : List.of(BYTE_OF_BODY, BYTE_OF_HEAD)) {
      cells.get(6).getValue()[at] ^= 1;
      assertTrue(read().logs(_ -> 2).get(B).damaged(), "an entry follows the stored slot");
      assertEquals(cut, read().logs(_ -> 3).get(B));
      cells.get(6).getValue()[at] ^= 1;
    }
    cells.get(8).getValue()[BYTE_OF_BODY] ^= 1;
    assertTrue(read().logs(_ -> 2).get(B).damaged());
    assertEquals(new RecoveredLog(BALLOT, Ballot.ZERO, 3, List.of()), read().logs(_ -> 3).get(B));
  }

  @Test
  void noFlippedBitChangesALogUnnoticed() {
    int opened = 0;
    for (var cell : cells) {
      for (byte[] bytes : List.of(cell.getKey(), cell.getValue())) {
        for (int bit = 0; bit < bytes.length * 8; bit += bytes.length > 200 ? 61 : 1) {
          bytes[bit / 8] ^= (byte) (1 << (bit % 8));
          try {
            var logs = read().logs(_ -> 0);
            expected.forEach(
                (shard, log) ->
                    assertTrue(logs.get(shard).damaged() || logs.get(shard).equals(log)));
            opened++;
          } catch (StoreUnusable refused) {
            // The server does not start on this log.
          }
          bytes[bit / 8] ^= (byte) (1 << (bit % 8));
        }
      }
    }
    assertTrue(opened > 1_000, opened + " logs");
  }

  private List<ShardId> damagedBy(int cell, int at) {
    cells.get(cell).getValue()[at] ^= 1;
    var logs = start(legacyDirectory()).recovered();
    cells.get(cell).getValue()[at] ^= 1;
    return logs.keySet().stream().filter(shard -> logs.get(shard).damaged()).toList();
  }

  private LogStore start(LogFiles files) {
    return LogUpgrade.open(files, options, () -> new LogUpgrade(read(), _ -> 0), _ -> 0);
  }

  private LegacyLog read() {
    var log = new LegacyLog(FORMAT, "memory");
    cells.forEach(cell -> log.readCell(cell.getKey(), cell.getValue()));
    return log;
  }

  private MemoryLogFiles legacyDirectory() {
    var files = new MemoryLogFiles(random);
    files.open("data.mdb").close();
    files.syncDirectory();
    return files;
  }

  private void add(byte[] name, byte[] body) {
    cells.add(Map.entry(name, CellChecksums.seal(name, body)));
  }

  private void add(int nameBytes, ShardId shard, long slot, byte[] body) {
    byte[] name = ByteBuffer.allocate(nameBytes).put((byte) 3).putLong(cells.size()).array();
    byte[] head = ByteBuffer.allocate(12).putInt(shard.number()).putLong(slot).array();
    cells.add(Map.entry(name, CellChecksums.seal(name, head, body)));
  }
}
