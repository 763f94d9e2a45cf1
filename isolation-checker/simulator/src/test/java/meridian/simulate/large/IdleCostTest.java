package meridian.simulate.large;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import meridian.codec.RecordCodec;
import meridian.entry.Command;
import meridian.model.Hlc;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.shard.IdleShards;
import meridian.shard.RecoveredStores;
import meridian.shard.ShardLayout;
import meridian.shard.ShardNode;
import meridian.shard.Tuning;
import meridian.simulate.cluster.CheckedMessageCodec;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.StaticShardHost;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.storage.LogWrite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Counts what the real replicas of a cluster without clients send and log once an operator has
/// allowed dormancy (rules B14, G6).
class IdleCostTest {
  private static final long SECONDS = 1_000_000;
  private static final long MEASURED_SECONDS = 9;

  /// Lets shards become dormant after 1.5 seconds.
  private static final class EagerHost extends StaticShardHost {
    @Override
    public boolean allowsDormancy() {
      return true;
    }

    @Override
    public IdleShards.Policy idlePolicy() {
      return new IdleShards.Policy(1, 100_000);
    }
  }

  private static final class Counts implements Observer {
    long messages;
    long records;
    long syncs;
    int collectBytes;

    @Override
    public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
      messages++;
    }

    @Override
    public void durable(NodeId machine, List<LogWrite> batch) {
      syncs++;
      for (LogWrite write : batch) {
        if (write instanceof LogWrite.Append append) {
          records++;
          if (append.entry().command() instanceof Command.Collect) {
            collectBytes = Math.max(collectBytes, RecordCodec.encode(append.entry()).length);
          }
        }
      }
    }
  }

  @Test
  @Tag("slow")
  void sixServers() {
    check(6, 48, 100);
  }

  @Test
  @Tag("extended")
  void thirtyServers() {
    check(30, 1_000, 400);
  }

  private static void check(int servers, int shards, int messagesMax) {
    ShardLayout layout = layout(servers, shards);
    var world = new World(1, new CheckedMessageCodec(), (_, _) -> 250, Trace.silent());
    world.network().keepOrder();
    for (int n = 1; n <= servers; n++) {
      world.add(
          new NodeId(n),
          new SimClock(0, 0),
          new SimDisk(new SimStores(true)),
          boot ->
              new ShardNode(
                  boot.id(),
                  layout,
                  Tuning.DEFAULT,
                  new Hlc(Timestamp.ZERO, 500),
                  RecoveredStores.of(boot.log(), boot.state()),
                  new EagerHost(),
                  boot.chance(),
                  boot.now()));
    }
    world.machines().forEach(Machine::boot);
    // Measure the second `Collect`, for which every shard has heard from all others.
    world.runUntil(world.nowMicros() + 13 * SECONDS);
    var counts = new Counts();
    world.observe(counts);
    world.runUntil(world.nowMicros() + MEASURED_SECONDS * SECONDS);
    long units = servers * MEASURED_SECONDS;
    String line =
        "per server and second: %d messages, %d records, %d syncs; Collect has %d bytes"
            .formatted(
                counts.messages / units,
                counts.records / units,
                counts.syncs / units,
                counts.collectBytes);
    System.out.println(line);
    assertTrue(counts.messages / units <= messagesMax, line);
    assertTrue(counts.collectBytes > 0 && counts.collectBytes <= 100, line);
  }

  /// Three regions. Each server shares shards with all servers of the other two.
  private static ShardLayout layout(int servers, int count) {
    int perRegion = servers / 3;
    List<ShardMap.Shard> shards = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      List<NodeId> members = new ArrayList<>();
      for (int region = 0; region < 3; region++) {
        members.add(new NodeId(1 + region + 3L * ((i + region * (i / perRegion)) % perRegion)));
      }
      Collections.rotate(members, i / perRegion);
      var keys =
          new KeyRange(
              i == 0 ? Key.EMPTY : Key.tuple((long) i),
              i == count - 1 ? Optional.empty() : Optional.of(Key.tuple(i + 1L)));
      shards.add(new ShardMap.Shard(new ShardId(i + 1), keys, 1, members));
    }
    return new ShardLayout(new ShardMap(1, shards), shards.getFirst().replicas());
  }
}
