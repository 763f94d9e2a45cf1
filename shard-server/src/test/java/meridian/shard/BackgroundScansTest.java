package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.commit.CoordinatorMessage.ChangesReply;
import meridian.commit.ParticipantMessage.ChangesRequest;
import meridian.model.ChangeCursor;
import meridian.model.ChangePage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.model.Write;
import meridian.node.Input;
import meridian.state.VersionStore;
import meridian.storage.Version;
import org.junit.jupiter.api.Test;

/// Long scans on a node with many replicas, most of them idle.
class BackgroundScansTest {
  private static final int SHARDS = 24;
  private static final long TICK_MICROS = 50_000;
  private static final Tuning SMALL_INDEXES =
      Tuning.builder()
          .flushBytes(64 * 1024)
          .flushEntries(1_000)
          .flushMicros(1_000_000)
          .retainedEntries(0)
          .build();

  private final TransferFixture fixture = new TransferFixture(SMALL_INDEXES, layout());

  BackgroundScansTest() {
    allowIdleness();
    fixture.run(2_000_000, A);
  }

  @Test
  void aWatchOfAllShardsDoesNotScanThemInOneTick() {
    for (int shard = 1; shard <= SHARDS; shard++) {
      store(shard, 500);
      watch(shard, new Timestamp(499));
    }
    fixture.run(TICK_MICROS, A);
    assertTrue(pages().size() < SHARDS / 2, pages().size() + " shards were scanned");
    fixture.run(5 * TICK_MICROS, A);
    assertEquals(SHARDS, pages().size());
  }

  @Test
  void aWatchCatchesUpAtFullSpeedOnAnIdleShard() {
    store(1, 16_000);
    watch(1, new Timestamp(15_999));
    fixture.run(8 * TICK_MICROS, A);
    assertEquals(1, pages().size());
  }

  @Test
  void aBacklogUsesTheMemoryThatOtherReplicasLeave() {
    store(1, 300);
    watch(1, Timestamp.ZERO);
    fixture.run(TICK_MICROS, A);
    assertEquals(300, pages().getFirst().changes().size());
  }

  @Test
  void anEarlierRangeDeletionDoesNotMakeAWatchOfThePresentScan() {
    store(1, 8_000);
    fixture.write(A, new Write.DeleteRange(KeyRange.prefix(key(1, "dropped"))), A);
    fixture.run(2_000_000, A);
    Timestamp present = Timestamp.ofMicros(fixture.now().wallMicros());
    List<Key> visited = new ArrayList<>();
    versions(1).scanSince(KeyRange.ALL, present, (key, _) -> visited.add(key));
    assertEquals(0, visited.size());
  }

  @Test
  void aKeyOfAnIdleShardExpiresOnTime() {
    for (int millis = 1_000; millis <= 1_200; millis += 100) {
      Key key = putExpiring(millis);
      fixture.run(1_000L * millis - TICK_MICROS, A);
      assertTrue(exists(key));
      fixture.run(2 * TICK_MICROS, A);
      assertFalse(exists(key));
    }
  }

  @Test
  void aDistantDeadlineLetsAShardBecomeIdle() {
    putExpiring(60_000);
    fixture.run(1_000_000, A);
    assertTrue(fixture.machines.get(A).replica().isIdle());
  }

  @Test
  void aRestartedLeaderFindsDeadlinesAtFullSpeedOnAnIdleShard() {
    store(1, 20_000);
    Key key = putExpiring(200);
    fixture.run(TICK_MICROS, A);
    fixture.restart(A);
    allowIdleness();
    for (int i = 0; i < 100 && !fixture.leads(A); i++) {
      fixture.run(TICK_MICROS, A);
    }
    assertTrue(exists(key));
    fixture.run(14 * TICK_MICROS, A);
    assertFalse(exists(key));
  }

  @Test
  void leadersTakeTurnsAtLongScansAndPauseBetweenThem() {
    for (int shard = 1; shard <= SHARDS; shard++) {
      store(shard, 2_100);
    }
    for (int shard = 1; shard <= SHARDS; shard++) {
      var range = KeyRange.of(key(shard, "0"), key(shard, "a"));
      fixture.vote(A, new Write.DeleteRange(range), List.of(new ShardId(shard)), A);
    }
    long before = shardsWithSwept("1");
    fixture.run(10 * TICK_MICROS, A);
    assertEquals(5, shardsWithSwept("1") - before);
    fixture.run(4 * SHARDS * TICK_MICROS, A);
    assertEquals(SHARDS, shardsWithSwept("999"));
  }

  private long shardsWithSwept(String name) {
    return IntStream.rangeClosed(1, SHARDS)
        .filter(
            shard ->
                versions(shard).latestStored(key(shard, name)).flatMap(Version::value).isEmpty())
        .count();
  }

  private void allowIdleness() {
    fixture.machines.get(A).host.idlePolicy = new IdleShards.Policy(1, TICK_MICROS);
  }

  private Key putExpiring(long millis) {
    Key key = key(1, "session");
    fixture.write(A, new Write.Put(key, Value.number(1), new Lifetime.Ttl(millis)), A);
    return key;
  }

  private boolean exists(Key key) {
    return versions(1).latest(key).flatMap(Version::value).isPresent();
  }

  private void store(int shard, int keys) {
    for (int i = 1; i <= keys; i++) {
      var version = new Version(new Timestamp(i), 1, Optional.of(Value.number(i)));
      versions(shard).put(key(shard, Integer.toString(i)), version);
    }
    var write = new Write.Put(key(shard, "x"), Value.number(0));
    fixture.vote(A, write, List.of(new ShardId(shard)), A); // Raises the newest timestamp on disk.
  }

  private void watch(int shard, Timestamp after) {
    var request =
        new ChangesRequest(
            new ShardId(shard),
            shard,
            new WatchSpec(KeyRange.of(key(shard, "0"), key(shard, "a")), false, false),
            ChangeCursor.after(after),
            Timestamp.MAX,
            8_000_000,
            Limits.PAGE_BYTES_MAX);
    fixture.step(A, new Input.Deliver(A, Timestamp.ZERO, request));
  }

  private List<ChangePage> pages() {
    return fixture.delivered.stream()
        .map(TransferFixture.Letter::message)
        .filter(ChangesReply.class::isInstance)
        .map(reply -> ((ChangesReply) reply).page())
        .toList();
  }

  private VersionStore versions(int shard) {
    ShardNode node = fixture.machines.get(A).node;
    return node.replica(new ShardId(shard)).orElseThrow().shardState().versions();
  }

  private static Key key(int shard, String name) {
    return Key.utf8((100 + shard) + name);
  }

  private static ShardLayout layout() {
    List<ShardMap.Shard> shards = new ArrayList<>();
    for (int shard = 1; shard <= SHARDS; shard++) {
      var range =
          new KeyRange(
              shard == 1 ? Key.EMPTY : key(shard, ""),
              shard == SHARDS ? Optional.empty() : Optional.of(key(shard + 1, "")));
      shards.add(new ShardMap.Shard(new ShardId(shard), range, 0, List.of(A)));
    }
    return new ShardLayout(new ShardMap(1, shards), List.of(A));
  }
}
