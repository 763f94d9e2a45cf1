package meridian.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.Value;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryLogFiles;
import meridian.storage.memory.MemoryRecordDisk;
import meridian.storage.records.RecordStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rule A9: a record store with a journal keeps every commit, or refuses to open.
class JournaledRecordsTest {
  private static final int NAMES = 20;

  private final SplittableRandom random = new SplittableRandom(1);
  private MemoryLogFiles files = new MemoryLogFiles(random);
  private MemoryRecordDisk indexed = new MemoryRecordDisk(new WireRecordFormat());
  private NavigableMap<Key, Value> model = new TreeMap<>();
  private boolean isEnabled = true;
  private RecordStore store = open(files);

  private RecordStore open(LogFiles journal) {
    // Salts have their own generator, so that the batches do not depend on when segments begin.
    var log = new LogOptions(LogFixture.FORMAT, 32 << 10, 32 << 10, () -> 0, random.split());
    return new JournaledRecords(
        indexed.open(),
        journal,
        new JournaledRecords.Options(log, 24 << 10, () -> isEnabled, TreeMap::new));
  }

  private static Key name(int number) {
    return Key.utf8(Character.toString('a' + number));
  }

  private List<LogWrite> batch() {
    List<LogWrite> batch = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      byte[] content = new byte[random.nextInt(1_500)];
      random.nextBytes(content);
      batch.add(
          new LogWrite.Put(
              name(random.nextInt(NAMES)),
              Optional.of(content).filter(_ -> random.nextInt(3) > 0)));
    }
    return batch;
  }

  private NavigableMap<Key, Value> after(List<LogWrite> batch) {
    var next = new TreeMap<>(model);
    for (LogWrite write : batch) {
      var put = (LogWrite.Put) write;
      put.content()
          .ifPresentOrElse(
              bytes -> next.put(put.name(), Value.wrap(bytes)), () -> next.remove(put.name()));
    }
    return next;
  }

  private void commit(int batches) {
    for (int i = 0; i < batches; i++) {
      List<LogWrite> batch = batch();
      store.commit(batch);
      model = after(batch);
    }
  }

  /// Reads all records, and checks that searches find exactly those.
  private static NavigableMap<Key, Value> content(RecordStore records) {
    List<Key> names = IntStream.range(0, NAMES).mapToObj(JournaledRecordsTest::name).toList();
    NavigableMap<Key, Value> found = new TreeMap<>();
    names.forEach(name -> records.get(name).ifPresent(bytes -> found.put(name, Value.wrap(bytes))));
    for (Key name : names) {
      assertEquals(Optional.ofNullable(found.ceilingKey(name)), records.ceiling(name));
      assertEquals(
          Optional.ofNullable(found.lowerKey(name)), records.lower(name).filter(names::contains));
    }
    return found;
  }

  private void assertSurvivesPowerLoss() {
    assertEquals(model, content(store));
    files.losePower();
    store = open(files);
    assertEquals(model, content(store));
  }

  private void assertRefused() {
    assertTrue(assertThrows(StoreUnusable.class, () -> open(files)).isDamage());
  }

  @Test
  void aCommitIsOneWriteAndNoTransaction() {
    commit(1);
    long before = files.changes();
    indexed.setFull(true);
    commit(3);
    assertEquals(3, files.changes() - before);
    assertSurvivesPowerLoss();
  }

  @Test
  void aMergedBatchIsNotReplayed() {
    for (int bytes : List.of(1, 2, 30_000)) {
      List<LogWrite> batch = List.of(new LogWrite.Put(name(0), Optional.of(new byte[bytes])));
      store.commit(batch);
      model = after(batch);
    }
    assertSurvivesPowerLoss();
  }

  @Test
  void theJournalStaysSmall() {
    commit(300);
    assertTrue(files.usedBytes() < 300_000, files.usedBytes() + " bytes");
    assertSurvivesPowerLoss();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCrashAtAnyWriteFromTheMigrationOnKeepsWholeCommits(boolean losesPower) {
    for (int writes = 0; writes < 70; writes++) {
      files = new MemoryLogFiles(random);
      indexed = new MemoryRecordDisk(new WireRecordFormat());
      model.clear();
      isEnabled = false;
      store = open(files);
      commit(3);
      assertEquals(0, files.changes());
      isEnabled = true;
      files.failAfter(writes);
      var attempted = after(commitUntilFailure());
      if (losesPower) {
        files.losePower();
      }
      files.restart();
      store = open(files);
      assertTrue(List.of(model, attempted).contains(content(store)), "after " + writes + " writes");
      model = content(store);
      assertSurvivesPowerLoss();
      commit(3);
      assertSurvivesPowerLoss();
    }
  }

  private List<LogWrite> commitUntilFailure() {
    while (true) {
      List<LogWrite> batch = batch();
      try {
        store.commit(batch);
      } catch (LogFiles.Failure crash) {
        return batch;
      }
      model = after(batch);
    }
  }

  @Test
  void damageIsHarmlessOrRefused() {
    commit(12);
    store.close();
    int refusals = 0;
    for (String file : files.list()) {
      for (int at = 0; at < files.size(file); at += 1_021) {
        MemoryLogFiles damaged = files.copy();
        damaged.content(file)[at] ^= 1;
        try {
          assertEquals(model, content(open(damaged)), file + " at " + at);
        } catch (StoreUnusable refused) {
          assertTrue(refused.isDamage());
          refusals++;
        }
      }
    }
    assertTrue(refusals > 0);
  }

  @Test
  void aLostJournalIsRefused() {
    commit(2);
    files.list().forEach(files::delete);
    assertRefused();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void anOlderIndexedStoreIsRefused(int commitsBeforeCopy) {
    commit(commitsBeforeCopy);
    MemoryRecordDisk older = indexed.copy();
    commit(20);
    indexed = older;
    assertRefused();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aFullDiskLosesNothing(int commitsBefore) {
    commit(commitsBefore);
    files.useCopyOnWrite();
    files.setCapacity(0);
    indexed.setFull(true);
    assertThrows(LogStore.NoSpace.class, () -> commit(1));
    indexed.setFull(false);
    commit(2);
    files.setCapacity(Long.MAX_VALUE);
    assertEquals(model, content(open(files.copy())));
    commit(2);
    assertSurvivesPowerLoss();
  }
}
