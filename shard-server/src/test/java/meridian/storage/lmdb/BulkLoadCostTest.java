package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import meridian.codec.RecordCodec;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.runtime.CachedStateStore;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.ShardMetadata;
import meridian.storage.StoredRows;
import meridian.validation.LogTail;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts what a replica allocates to decode, log, apply and flush a load. Network buffers are
/// extra.
class BulkLoadCostTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final int ROWS = 6_000;
  private static final int BATCHES = 4;
  private static final Value VALUE = Value.utf8("v".repeat(100));

  @Test
  void aRowOf117BytesAllocatesAtMost500(@TempDir Path folder) throws Exception {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (var directory = DataDirectory.open(folder, LmdbStoresTest.NODE);
        var store =
            new CachedStateStore(LmdbStores.openState(directory, MapLimits.DEFAULT), 1 << 20)) {
      var versions = new VersionStore(SHARD, store);
      var state = new ShardState(SHARD, versions, ShardMetadata.empty());
      var tail = new LogTail(state, true);
      long bytesPerRow = 0;
      for (int slot = 1;
          slot <= BATCHES;
          slot++) { // Only the last counts; the others load classes.
        byte[] received = batch(slot);
        long before = threads.getCurrentThreadAllocatedBytes();
        LogEntry entry = RecordCodec.decodeEntry(received);
        assertEquals(received.length, RecordCodec.encode(entry).length);
        tail.appended(entry);
        state.apply(entry);
        tail.applied(entry);
        tail.settled(entry.command().content().orElseThrow(), slot);
        store.flush(versions.flush(state.tables()));
        versions.flushed();
        bytesPerRow = (threads.getCurrentThreadAllocatedBytes() - before) / ROWS;
      }
      System.out.println(bytesPerRow + " bytes per row");
      assertTrue(bytesPerRow <= 500, bytesPerRow + " bytes");
      assertEquals(
          ROWS * BATCHES,
          StoredRows.of(store, SHARD, KeyRange.ALL, false, Integer.MAX_VALUE).stream()
              .filter(row -> row.versions().getFirst().value().equals(Optional.of(VALUE)))
              .count());
    }
  }

  private static byte[] batch(long slot) {
    var ts = new Timestamp(slot);
    List<Write> puts =
        LongStream.range(slot * ROWS, (slot + 1) * ROWS)
            .<Write>mapToObj(
                i -> new Write.Put(Key.utf8("k" + (1_000_000_000_000_000L + i)), VALUE))
            .toList();
    var part =
        TxnPart.of(
            new TxnId(ts, 1, slot, 0), SHARD, ts, ts, NodeId.NONE, List.of(SHARD), List.of(), puts);
    return RecordCodec.encode(new LogEntry(slot, Ballot.ZERO, new Command.OnePhase(part, ts)));
  }
}
