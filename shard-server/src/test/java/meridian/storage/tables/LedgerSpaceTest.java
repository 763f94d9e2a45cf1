package meridian.storage.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.ledger.format.ArchivedBlock;
import meridian.ledger.format.Checkpoint;
import meridian.ledger.format.SignerSet;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.ChainFlush;
import meridian.storage.ChainIndex;
import meridian.storage.Samples;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Test;

/// Rule M36: the ledger's blocks keep no deleted values on the disk.
class LedgerSpaceTest {
  private static final ShardId SHARD = new ShardId(1);

  @Test
  void theBlocksOfAFlushDoNotKeepTheFileOfItsVersions() {
    TableStore store = new MemoryDisk(new WireRecordFormat()).openState();
    Checkpoint start = Checkpoint.start(SHARD);
    var block =
        new ArchivedBlock(start.next(List.of(), Timestamp.ZERO, SignerSet.NONE), start.history());
    var version = new Version(new Timestamp(1), 1, Optional.of(Value.wrap(new byte[10_000])));
    var rows = List.of(new SnapshotRow(Key.utf8("k"), List.of(version)));
    store.flush(
        new StateFlush(SHARD, rows, List.of(), List.of(), Samples.tables(1, 0))
            .with(new ChainFlush(ChainIndex.EMPTY, List.of(block), ChainIndex.Heights.NONE)));
    long file = store.versionRuns(SHARD).getFirst().slices().getFirst().table().file();

    store.flush(StateFlush.erasure(SHARD));

    assertTrue(store.runs.blocks().files().list().stream().noneMatch(any -> any == file));
    assertEquals(Optional.of(block), store.chains().block(SHARD, block.header().height()));
  }
}
