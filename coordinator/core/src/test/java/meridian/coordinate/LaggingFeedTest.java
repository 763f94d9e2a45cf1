package meridian.coordinate;

import static meridian.coordinate.VirtualCluster.SERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.Watch;
import meridian.model.Change;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.CorruptRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that an unread change feed neither blocks background work nor is ended by it.
@Tag("slow")
class LaggingFeedTest {
  private static final KeyRange QUEUE = KeyRange.prefix(Key.utf8("q/"));
  private static final NodeId LEADER = SERVERS.getFirst();
  private static final int KEYS_PER_ROUND = 50;

  private final VirtualCluster cluster = new VirtualCluster();
  private final Database db = cluster.connect(LEADER).database();
  private final Timestamp position = cluster.addFeed(QUEUE);
  private int written;

  @Test
  void aTrimmedQueueIsSweptAndSplitWhileItsLoadContinues() {
    trimAndAppend(250);
    cluster.planSplit(Key.utf8("p"));
    trimAndAppend(50);
    assertSplit();
    Set<Key> live = new TreeSet<>();
    try (Watch watch = db.watch(QUEUE, From.after(position))) {
      while (!live.contains(key(written - 1))) {
        for (Change change : watch.poll(Duration.ofSeconds(30)).orElseThrow().changes()) {
          assertTrue(
              change.value().isPresent() ? live.add(change.key()) : live.remove(change.key()));
        }
      }
    }
    assertEquals(KEYS_PER_ROUND, live.size());
  }

  @Test
  void aRepairOfALongHistoryLosesNoVersion() {
    db.put(key(0), Value.EMPTY);
    Key hot = Key.utf8("hot");
    IntStream.range(0, 60).forEach(_ -> db.put(hot, Value.wrap(new byte[100_000])));
    cluster.pass(12_000);
    cluster.disk(LEADER).corruptVersion(VirtualCluster.LOW, hot, new Random(1));
    assertThrows(CorruptRecord.class, () -> cluster.state(LEADER).digest());
    cluster.pass(15_000);
    List<Timestamp> versions = new ArrayList<>();
    cluster.state(LEADER).versions().history(hot, (_, version) -> versions.add(version.ts()));
    assertEquals(60, versions.size());
    cluster.planSplit(Key.utf8("p"));
    cluster.pass(10_000);
    assertSplit();
    assertEquals(key(0), firstChangedKey());
  }

  @Test
  void aWatchEndsOnlyIfNoReplicaHasItsHistory() {
    db.put(key(0), Value.EMPTY);
    for (NodeId server : SERVERS) {
      assertEquals(key(0), firstChangedKey());
      cluster.state(server).raiseHorizon(position.plusMillis(1_000));
      cluster.pass(35_000); // The coordinator drops its buffer.
    }
    assertEquals(
        ErrorReason.SNAPSHOT_TOO_OLD,
        assertThrows(MeridianException.class, this::firstChangedKey).errorReason());
  }

  @Test
  void aSnapshotReadFailsOnlyIfAMajorityLacksItsHistory() {
    db.put(key(0), Value.EMPTY);
    Timestamp commit = db.seen();
    ReadOptions then = ReadOptions.at(commit);
    cluster.pass(2_000);

    cluster.state(SERVERS.getFirst()).raiseHorizon(commit.plusMillis(1));
    assertTrue(db.get(key(0), then).isPresent());

    SERVERS.forEach(server -> cluster.state(server).raiseHorizon(commit.plusMillis(1)));
    assertEquals(
        ErrorReason.SNAPSHOT_TOO_OLD,
        assertThrows(MeridianException.class, () -> db.get(key(0), then)).errorReason());
  }

  @Test
  void everyReplicaListsTheKeysThatAnAbsentReaderHasMissed() {
    assertEquals(0, replicasThatListAPut());
    cluster.pass(40_000);
    assertEquals(SERVERS.size(), replicasThatListAPut());
  }

  private long replicasThatListAPut() {
    Timestamp put = db.put(key(written++), Value.EMPTY);
    cluster.pass(12_000);
    db.put(key(written++), Value.EMPTY);
    cluster.pass(12_000);
    return SERVERS.stream()
        .filter(server -> cluster.state(server).versions().journal().since(put).isPresent())
        .count();
  }

  private void trimAndAppend(int rounds) {
    for (int round = 0; round < rounds; round++, written += KEYS_PER_ROUND) {
      db.transact(
          tx -> {
            tx.deleteRange(KeyRange.of(QUEUE.start(), key(written)));
            IntStream.range(0, KEYS_PER_ROUND).forEach(i -> tx.put(key(written + i), Value.EMPTY));
          });
      assertTrue(cluster.state(LEADER).versions().tombstones().stream().count() <= 4);
    }
  }

  private void assertSplit() {
    assertFalse(cluster.state(LEADER).ownership().migrations().last().orElseThrow().isWithdrawal());
  }

  private Key firstChangedKey() {
    try (Watch watch = db.watch(QUEUE, From.after(position))) {
      return watch.poll(Duration.ofSeconds(30)).orElseThrow().changes().getFirst().key();
    }
  }

  private static Key key(int number) {
    return Key.utf8("q/" + (1_000_000 + number));
  }
}
