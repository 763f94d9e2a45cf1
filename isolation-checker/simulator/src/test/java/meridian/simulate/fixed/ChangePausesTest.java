package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.LAYOUT;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.SERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.Input;
import meridian.paxos.FastPathSettings;
import meridian.paxos.PaxosMessage;
import meridian.shard.ShardNode;
import meridian.shard.ShardReplica;
import meridian.shard.Tuning;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How long clients wait for a split or a change of members, in simulated time: regions are 80 to
/// 120 ms apart, and 64 clients each add to two keys of different shards. Coordinators hear nothing
/// from the directory.
class ChangePausesTest {
  private static final int CLIENTS = 64;
  private static final ShardId SHARD = new ShardId(1);
  private static final String STAYING = "a";
  private static final String MOVING = "h";

  private final ThreeRegions cluster =
      new ThreeRegions(2, Tuning.DEFAULT.withFastPath(FastPathSettings.NEAREST), ClockBound.NONE);
  private final Map<String, Long> lastMicros = new TreeMap<>();
  private final Map<String, Long> pauseMicros = new TreeMap<>();
  private final Map<String, Long> latencyMicros = new TreeMap<>();
  private int keys;

  ChangePausesTest() {
    for (int client = 0; client < CLIENTS; client++) {
      transfer(client / 2 % 2, client % 2 == 0 ? STAYING : MOVING);
      cluster.run(2_000);
    }
    cluster.run(SECONDS);
  }

  private void transfer(int place, String prefix) {
    int number = keys++;
    long beganMicros = cluster.world.nowMicros();
    cluster.transact(
        place,
        TxnOptions.within(5 * SECONDS),
        attempt ->
            attempt.add(
                Key.utf8(prefix + number),
                -1,
                left -> attempt.add(Key.utf8("z" + number), 1, right -> attempt.commit())),
        result -> {
          assertInstanceOf(TxnEnd.Committed.class, result.end());
          latencyMicros.merge(prefix, cluster.world.nowMicros() - beganMicros, Math::max);
          note(prefix);
          transfer(place, prefix);
        });
  }

  private void note(String prefix) {
    long now = cluster.world.nowMicros();
    pauseMicros.merge(prefix, now - lastMicros.getOrDefault(prefix, now), Math::max);
    lastMicros.put(prefix, now);
  }

  /// Delivers an input to all servers, and returns the longest gap between commits afterwards, by
  /// key prefix.
  private Map<String, Long> pausesAfter(Input told) {
    pauseMicros.clear();
    latencyMicros.clear();
    SERVERS.forEach(server -> cluster.world.machine(server).arrive(told));
    cluster.run(3 * SECONDS);
    List.of(STAYING, MOVING).forEach(this::note);
    System.out.println("microseconds without a commit: " + pauseMicros);
    return Map.copyOf(pauseMicros);
  }

  private ShardReplica replica(ShardId shard) {
    return ((ShardNode) cluster.world.machine(SERVERS.getFirst()).node().orElseThrow())
        .replica(shard)
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, SECONDS / 2, SECONDS})
  @Tag("slow")
  void keysThatASplitMovesWaitASecondAtMostAndOthersDoNot(long delayMicros) {
    KeyRange moving = KeyRange.of(Key.utf8(MOVING), Key.utf8("m"));
    ShardId target = LAYOUT.map().nextId();
    cluster.run(delayMicros); // The pause depends on the clients' phase.
    Map<String, Long> pauses =
        pausesAfter(
            new Input.Mapped(
                LAYOUT.map().planning(new Migrations.Plan(SHARD, target, moving, SERVERS)),
                SERVERS));
    assertEquals(moving, replica(target).shard().range());
    assertTrue(pauses.get(MOVING) <= SECONDS, pauses::toString);
    assertTrue(pauses.get(STAYING) <= 80_000, () -> "more than the shortest round trip: " + pauses);
    assertTrue(
        latencyMicros.get(STAYING) <= 150_000, () -> "a second round trip: " + latencyMicros);
  }

  @Test
  @Tag("slow")
  void aShardThatChangesMembersWaitsHalfASecondAtMost() {
    Map<String, Long> pauses =
        pausesAfter(
            new Input.Deliver(
                SERVERS.getFirst(),
                Timestamp.ZERO,
                new PaxosMessage.ChangeMembers(SHARD, 0, SERVERS)));
    assertEquals(1, replica(SHARD).group().promised().configuration());
    assertTrue(pauses.get(STAYING) <= SECONDS / 2, pauses::toString);
  }
}
