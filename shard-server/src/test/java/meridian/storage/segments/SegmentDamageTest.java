package meridian.storage.segments;

import static meridian.storage.segments.LogBench.OTHER;
import static meridian.storage.segments.LogBench.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import meridian.log.Ballot;
import meridian.model.NodeId;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.RecoveredLog;
import meridian.storage.Samples;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentDamageTest {
  private final LogBench bench = new LogBench(1);

  /// Leaves a checkpoint in the first block, and an unsealed batch in the second.
  private byte[] segmentWithOneBatch() {
    bench.append(OTHER, 10);
    bench.reopen();
    Ballot ballot = new Ballot(7, new NodeId(1));
    bench.commit(
        new LogWrite.Ballots(SHARD, ballot, ballot),
        new LogWrite.Append(SHARD, Samples.entryOf(1, 1, 500)));
    return bench.files.content(bench.newestSegment());
  }

  @Test
  void aFlippedBitInTheLastBatchIsNeverTakenForATornWrite() {
    byte[] file = segmentWithOneBatch();
    RecoveredLog whole = Samples.recovered(bench.model.logs(), SHARD);
    RecoveredLog damaged =
        new RecoveredLog(whole.promised(), whole.logBallot(), 0, List.of(), true);
    int reported = 0;
    for (int at = 0;
        at < 2 * LogFiles.BLOCK_BYTES;
        at += at % LogFiles.BLOCK_BYTES < 700 ? 1 : 61) {
      file[at] ^= (byte) (1 << (at % 8));
      LogStore log = bench.reopen();
      assertEquals(
          log.damage().isEmpty() ? whole : damaged, Samples.recovered(log, SHARD), "byte " + at);
      assertEquals(bench.model.logs().get(OTHER), Samples.recovered(log, OTHER));
      reported += log.damage().size();
      file[at] ^= (byte) (1 << (at % 8));
    }
    assertTrue(reported > 500);
  }

  @Test
  void anySubsetOfTheLastBatchIsATornWrite() {
    byte[] file = segmentWithOneBatch();
    byte[] intact = file.clone();
    for (int lost = 1; lost < 1 << 8; lost++) {
      System.arraycopy(intact, 0, file, 0, file.length);
      for (int sector = 0; sector < 8; sector++) {
        if ((lost & (1 << sector)) != 0) {
          loseSector(file, sector);
        }
      }
      assertEquals(Set.of(OTHER), bench.reopen().recovered().keySet());
      assertEquals(List.of(), bench.log.damage());
    }
  }

  @Test
  void aLostSectorOfASealedBatchIsDamage() {
    byte[] file = segmentWithOneBatch();
    bench.log.idle();
    loseSector(file, 1);
    assertUnusable();
    loseSector(file, 0);
    assertUnusable();
  }

  @Test
  void aMissingOrTruncatedNewestSegmentIsDamage() {
    segmentWithOneBatch();
    bench.files.truncate(bench.newestSegment(), LogFiles.BLOCK_BYTES);
    assertUnusable();
    bench.files.delete(bench.newestSegment());
    assertUnusable();
  }

  @Test
  void aMissingOlderSegmentDamagesOnlyItsShardsUntilTheyAreRepaired() {
    bench.commit(new LogWrite.Vote(Samples.shard(3), Samples.vote(bench.random)));
    String older = bench.newestSegment();
    segmentWithOneBatch();
    bench.files.delete(older);
    assertEquals(2, bench.reopen().damage().size());
    bench.append(SHARD, 10);

    assertTrue(Samples.recovered(bench.reopen(), OTHER).damaged());
    assertTrue(Samples.recovered(bench.log, Samples.shard(3)).damaged());
    assertEquals(bench.model.logs().get(SHARD), Samples.recovered(bench.log, SHARD));
    bench.log.commit(List.of(new LogWrite.Repaired(OTHER)));
    assertFalse(Samples.recovered(bench.reopen(), OTHER).damaged());
  }

  @Test
  void oneCopyOfTheHeadSufficesButNoneIsDamage() {
    segmentWithOneBatch();
    for (int copy = 0; copy < 2; copy++) {
      bench.files.content(Head.FILE)[copy * LogFiles.BLOCK_BYTES] ^= 1;
      bench.assertSurvivesPowerLoss();
    }
    bench.files.delete(Head.FILE);
    assertUnusable();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damageToTheLegacyLogOutlastsTheMigration(boolean isFoundBefore) {
    bench.isEnabled = false;
    bench.append(SHARD, 1_000);
    assertTrue(bench.legacy.corruptLogEntry(bench.random));
    if (isFoundBefore) {
      bench.reopen();
    }
    bench.isEnabled = true;
    bench.append(OTHER, 10);
    assertTrue(Samples.recovered(bench.reopen(), SHARD).damaged());
  }

  private static void loseSector(byte[] file, int ofSecondBlock) {
    int at = LogFiles.BLOCK_BYTES + ofSecondBlock * LogFiles.SECTOR_BYTES;
    Arrays.fill(file, at, at + LogFiles.SECTOR_BYTES, (byte) 0);
  }

  private void assertUnusable() {
    assertTrue(assertThrows(StoreUnusable.class, bench::reopen).isDamage());
  }
}
