package meridian.storage.wal;

import static meridian.storage.wal.LogFixture.OTHER;
import static meridian.storage.wal.LogFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.entry.Ballot;
import meridian.entry.LogEntry;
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
  private final LogFixture fixture = new LogFixture(1);

  /// Leaves a checkpoint and a batch in the first two blocks, and an unsealed batch in the third.
  private byte[] segmentWithUnsealedBatch() {
    fixture.append(OTHER, 10);
    fixture.reopen();
    fixture.commit(new LogWrite.Repaired(OTHER));
    Ballot ballot = new Ballot(7, new NodeId(1));
    fixture.commit(
        new LogWrite.Ballots(SHARD, ballot, ballot),
        new LogWrite.Append(SHARD, Samples.entryOf(1, 1, 500)));
    return fixture.files.content(fixture.newestSegment());
  }

  @Test
  void aFlippedBitInTheLastBatchIsNeverTakenForATornWrite() {
    byte[] file = segmentWithUnsealedBatch();
    RecoveredLog whole = Samples.recovered(fixture.model.logs(), SHARD);
    RecoveredLog damaged =
        new RecoveredLog(whole.promised(), whole.logBallot(), 0, List.of(), true);
    byte[] head = fixture.files.content(HeadFile.FILE).clone();
    int reported = 0;
    for (int at = 0;
        at < 3 * LogFiles.BLOCK_BYTES;
        at += at % LogFiles.BLOCK_BYTES < 700 ? 1 : 61) {
      file[at] ^= (byte) (1 << (at % 8));
      System.arraycopy(head, 0, fixture.files.content(HeadFile.FILE), 0, head.length);
      LogStore log = fixture.reopen();
      assertEquals(
          log.damage().isEmpty() ? whole : damaged, Samples.recovered(log, SHARD), "byte " + at);
      assertEquals(fixture.model.logs().get(OTHER), Samples.recovered(log, OTHER));
      reported += log.damage().size();
      file[at] ^= (byte) (1 << (at % 8));
    }
    assertTrue(reported > 500);
  }

  @Test
  void aDamagedEntryBeforeTheStoredSlotIsCut() {
    List<LogEntry> entries =
        IntStream.rangeClosed(1, 4).mapToObj(slot -> Samples.entryOf(slot, 1, 100)).toList();
    entries.forEach(entry -> fixture.commit(new LogWrite.Append(SHARD, entry)));
    fixture.log.close();
    fixture.files.corrupt(LogFixture.FORMAT.encode(entries.get(1)));

    RecoveredLog needed =
        SegmentLog.open(fixture.files, fixture.options(), _ -> 2).recovered().get(SHARD);
    assertTrue(needed.damaged(), "the entry at the stored slot shows what the later ones continue");
    SegmentLog log = SegmentLog.open(fixture.files, fixture.options(), _ -> 3);
    RecoveredLog cut = new RecoveredLog(Ballot.ZERO, Ballot.ZERO, 2, entries.subList(2, 4));
    assertEquals(cut, log.recovered().get(SHARD));
    log.commit(List.of(new LogWrite.Repaired(OTHER)));
    assertEquals(cut, Samples.recovered(fixture.reopen(), SHARD));
  }

  @Test
  void aDamagedLastEntryAtTheStoredSlotIsCut() {
    LogEntry last = Samples.entryOf(1, 1, 100);
    fixture.commit(new LogWrite.Append(SHARD, last));
    fixture.log.close();
    fixture.files.corrupt(LogFixture.FORMAT.encode(last));

    assertEquals(
        new RecoveredLog(Ballot.ZERO, Ballot.ZERO, 1, List.of()),
        SegmentLog.open(fixture.files, fixture.options(), _ -> 1).recovered().get(SHARD));
  }

  @Test
  void anySubsetOfTheLastBatchIsATornWrite() {
    byte[] file = segmentWithUnsealedBatch();
    byte[] intact = file.clone();
    for (int lost = 1; lost < 1 << 8; lost++) {
      System.arraycopy(intact, 0, file, 0, file.length);
      for (int sector = 0; sector < 8; sector++) {
        if ((lost & (1 << sector)) != 0) {
          loseSector(file, sector);
        }
      }
      assertEquals(Set.of(OTHER), fixture.reopen().recovered().keySet());
      assertEquals(List.of(), fixture.log.damage());
    }
  }

  @Test
  void aLostSectorOfASealedBatchIsDamage() {
    byte[] file = segmentWithUnsealedBatch();
    fixture.log.idle();
    loseSector(file, 1);
    assertUnusable();
    loseSector(file, 0);
    assertUnusable();
  }

  @ParameterizedTest
  @ValueSource(strings = {"shutdown", "recovery", "idling"})
  void aTailThatIsLostWithItsSealIsDamageAfter(String event) {
    byte[] file = segmentWithUnsealedBatch();
    switch (event) {
      case "shutdown" -> fixture.log.close();
      case "recovery" -> fixture.reopen();
      default -> IntStream.range(0, SegmentLog.IDLE_CALLS).forEach(_ -> fixture.log.idle());
    }
    Arrays.fill(file, 2 * LogFiles.BLOCK_BYTES, file.length, (byte) 0);
    assertUnusable();
  }

  @Test
  void theBatchThatStartedASegmentIsNeverTorn() {
    byte[] file = segmentWithUnsealedBatch();
    Arrays.fill(file, LogFiles.BLOCK_BYTES, file.length, (byte) 0);
    assertUnusable();
  }

  @Test
  void anOutdatedHeadIsDamage() {
    fixture.append(SHARD, 10);
    byte[] outdated = fixture.files.content(HeadFile.FILE).clone();
    fixture.reopen();
    fixture.append(SHARD, 10);
    System.arraycopy(outdated, 0, fixture.files.content(HeadFile.FILE), 0, outdated.length);
    assertUnusable();
  }

  @Test
  void anOutdatedHeadIsDamageAfterAnInterruptedSwitch() {
    fixture.append(SHARD, 10);
    byte[] outdated = fixture.files.content(HeadFile.FILE).clone();
    fixture.reopen();
    fixture.files.failAfter(4); // The checkpoint, the batch, and both copies of HEAD.
    assertThrows(LogFiles.Failure.class, () -> fixture.append(SHARD, 10));
    fixture.files.losePower();
    assertEquals(2, Samples.recovered(fixture.reopen(), SHARD).slotLast());
    System.arraycopy(outdated, 0, fixture.files.content(HeadFile.FILE), 0, outdated.length);
    assertUnusable();
  }

  @Test
  void sparesMayBeDeletedWhileTheLogIsOpen() {
    fixture.append(SHARD, 10);
    String first = fixture.newestSegment();
    Segment.filesIn(fixture.files).stream()
        .map(Segment::name)
        .filter(name -> !name.equals(first))
        .forEach(fixture.files::delete);
    while (fixture.newestSegment().equals(first)) {
      fixture.append(SHARD, 10);
    }
    fixture.assertSurvivesPowerLoss();
  }

  @Test
  void aMissingOrTruncatedNewestSegmentIsDamage() {
    segmentWithUnsealedBatch();
    fixture.files.truncate(fixture.newestSegment(), 2 * LogFiles.BLOCK_BYTES);
    assertUnusable();
    fixture.files.delete(fixture.newestSegment());
    assertUnusable();
  }

  @Test
  void aMissingOlderSegmentDamagesOnlyItsShardsUntilTheyAreRepaired() {
    fixture.commit(new LogWrite.Vote(Samples.shard(3), Samples.vote(fixture.random)));
    String older = fixture.newestSegment();
    segmentWithUnsealedBatch();
    fixture.files.delete(older);
    assertEquals(2, fixture.reopen().damage().size());
    fixture.append(SHARD, 10);

    assertTrue(Samples.recovered(fixture.reopen(), OTHER).damaged());
    assertTrue(Samples.recovered(fixture.log, Samples.shard(3)).damaged());
    assertEquals(fixture.model.logs().get(SHARD), Samples.recovered(fixture.log, SHARD));
    fixture.log.commit(List.of(new LogWrite.Repaired(OTHER)));
    assertFalse(Samples.recovered(fixture.reopen(), OTHER).damaged());
  }

  @Test
  void oneCopyOfTheHeadSufficesButNoneIsDamage() {
    segmentWithUnsealedBatch();
    for (int copy = 0; copy < 2; copy++) {
      fixture.files.content(HeadFile.FILE)[copy * LogFiles.BLOCK_BYTES] ^= 1;
      fixture.assertSurvivesPowerLoss();
    }
    fixture.files.delete(HeadFile.FILE);
    assertUnusable();
  }

  private static void loseSector(byte[] file, int ofThirdBlock) {
    int at = 2 * LogFiles.BLOCK_BYTES + ofThirdBlock * LogFiles.SECTOR_BYTES;
    Arrays.fill(file, at, at + LogFiles.SECTOR_BYTES, (byte) 0);
  }

  private void assertUnusable() {
    assertTrue(assertThrows(StoreUnusable.class, fixture::reopen).isDamage());
  }
}
