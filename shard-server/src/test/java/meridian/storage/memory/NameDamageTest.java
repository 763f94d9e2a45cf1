package meridian.storage.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.NameDamage;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.CellNames;
import meridian.storage.lmdb.WireRecordFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that a damaged record key (the name of a cell) never changes the result of a read (rule
/// M3).
class NameDamageTest {
  private static final ShardId SHARD = NameDamage.SHARDS.getFirst();

  /// The distance between the bits that are flipped in a long name, whose bytes are mostly equal.
  private static final int LONG_NAME_STRIDE = 61;

  private final NameDamage content = new NameDamage(2);
  private final MemoryDisk whole = new MemoryDisk(new WireRecordFormat());

  NameDamageTest() {
    StateStore store = whole.openState();
    content.write(store, 1);
    content.write(store, 2);
  }

  @Test
  void everyReadSeesThroughAnyFlippedBitOfAnyName() {
    List<Object> expected = content.read(whole.openState());
    withEachFlip(disk -> assertEquals(expected, content.read(disk.openState())));
  }

  @Test
  void disksThatShareTheirSparedCellsNeverLoseTheSameVersion() {
    Set<ByteBuffer> hit = new HashSet<>();
    MemoryDisk other = whole.copy();
    whole.spare(hit);
    other.spare(hit);
    Random random = new Random(1);
    int flips = 0;
    while (whole.corruptVersion(random)) {
      flips++;
    }
    assertTrue(flips > 0);
    assertEquals(flips, hit.size());
    assertFalse(other.corruptVersion(random));
  }

  /// Nothing has read the damaged cell before the flush writes around it.
  @Test
  @Tag("slow")
  void aFlushBesideADamagedNameLosesNothing() {
    StateStore twin = whole.copy().openState();
    content.write(twin, 3);
    List<Object> expected = content.read(twin);
    withEachFlip(
        disk -> {
          StateStore store = disk.openState();
          content.write(store, 3);
          assertEquals(expected, content.read(store));
        });
  }

  @Test
  void anErasureLeavesNothingWhicheverNameIsDamaged() {
    withEachFlip(
        disk -> {
          NameDamage.erase(disk.openState());
          assertEquals(List.of(), disk.state().names());
        });
  }

  /// A node reads the shard metadata after each step, to learn whether the erasure is complete.
  @Test
  void anErasureGetsPastDamagedTables() {
    assertTrue(whole.corruptTables(SHARD, new Random(1)));
    StateStore store = whole.openState();
    store.flush(StateFlush.erasure(SHARD));
    NameDamage.erase(store);
    assertEquals(List.of(), whole.state().names());
  }

  /// The flush belongs to another shard, and writes nothing near the damaged cells.
  @Test
  void theNextFlushRestoresTheNamesThatReadsHaveMet() {
    for (int seed = 1; seed <= 50; seed++) {
      MemoryDisk disk = whole.copy();
      StateStore store = disk.openState();
      Random random = new Random(seed);
      for (int flips = 0; flips < 4; flips++) {
        disk.corruptName(random);
      }
      assertEquals(content.read(whole.openState()), content.read(store), "seed " + seed);
      store.flush(
          new StateFlush(new ShardId(0), List.of(), List.of(), List.of(), ShardMetadata.empty()));
      assertTrue(
          disk.state().names((name, cell) -> !CellNames.isIntact(name, cell)).stream()
              .noneMatch(CellNames::isVersion),
          "seed " + seed);
    }
  }

  @Test
  void twoFlippedBitsOfOneNameEndTheUseOfTheStore() {
    Key key = Key.utf8("account1");
    int index =
        whole
            .state()
            .names()
            .indexOf(
                whole.state().names((n, _) -> CellNames.isVersionOf(n, SHARD, key)).getFirst());
    whole.state().flipName(whole.state().names().get(index), 60);
    whole.state().flipName(whole.state().names().get(index), 70);
    StateStore store = whole.openState();
    assertThrows(StoreUnusable.class, () -> store.version(SHARD, key, Timestamp.MAX));
    assertTrue(assertThrows(StoreUnusable.class, whole::openState).isDamage());
  }

  @Test
  void linksOfTheFirstReleaseAreFollowedAndSealedByTheSweep() {
    List<Object> expected = content.read(whole.openState());
    List<byte[]> links = whole.state().names((name, _) -> name.length > 240);
    assertEquals(2, links.size());
    whole.state().new Handle(true).update(w -> links.forEach(link -> w.put(link, new byte[0])));
    StateStore store = whole.openState();
    assertEquals(expected, content.read(store));

    ShardMetadata tables = store.tables(SHARD).orElseThrow();
    store.flush(new StateFlush(SHARD, List.of(), List.of(), List.of(), tables));
    assertEquals(1, whole.state().names((_, cell) -> cell.length == 0).size());
    assertEquals(
        Optional.of(241),
        store.rows(SHARD, KeyRange.ALL, true, 1).stream().map(r -> r.key().size()).findAny());
  }

  private void withEachFlip(Consumer<MemoryDisk> check) {
    for (byte[] name : whole.state().names()) {
      int bits = name.length * Byte.SIZE;
      for (int bit = 0; bit < bits; bit += bit < 256 || bit > bits - 99 ? 1 : LONG_NAME_STRIDE) {
        MemoryDisk disk = whole.copy();
        disk.state().flipName(name, bit);
        check.accept(disk);
      }
    }
  }
}
