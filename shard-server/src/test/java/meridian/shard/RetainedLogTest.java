package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.node.Input;
import meridian.paxos.Log;
import meridian.paxos.PaxosMessage;
import org.junit.jupiter.api.Test;

/// Tests the limit on the log that a leader keeps in memory for a responsive follower that does not
/// catch up (rule M7). The fixture flushes at 1 MiB.
class RetainedLogTest {
  private static final int ENTRY_BYTES = 250_000;

  private final TransferFixture fixture = new TransferFixture();

  @Test
  void aLeaderWithFewNeighboursKeepsEightFlushes() {
    assertEquals(33, entriesKeptWith(1));
  }

  @Test
  void manyReplicasOfANodeShareThatMemory() {
    assertEquals(2, entriesKeptWith(48));

    // The archive has the rest.
    fixture.lost = _ -> false;
    fixture.catchUp(A);
    assertTrue(fixture.fetches().isEmpty());
  }

  /// The replicas of a node share 4 MiB, however much each has logged.
  @Test
  void aLongLogIsKeptOnlyWhileAMemberIsAbsent() {
    List.of(4, 40).forEach(RetainedLogTest::assertRetentionWith);
  }

  private static void assertRetentionWith(int shards) {
    var retaining = new TransferFixture(Tuning.builder().flushEntries(1).flushMicros(1).build());
    retaining.run(1_000_000, A, B, C);
    for (NodeId node : List.of(A, B)) {
      retaining.step(node, new Input.Mapped(mapOf(shards), List.of(A)));
      retaining.step(node, new Input.Measured(C, 100));
    }
    long share = (4L << 20) / shards / ENTRY_BYTES;

    // The last entry may not be flushed yet.
    assertTrue(
        entriesKeptAfterWrites(retaining, A, B, C).stream().allMatch(kept -> kept <= share + 1));
    assertTrue(entriesKeptAfterWrites(retaining, A, B).stream().allMatch(kept -> kept >= 10));
  }

  /// Returns the large entries in the logs of A and B.
  private static List<Long> entriesKeptAfterWrites(TransferFixture fixture, NodeId... alive) {
    for (int step = 0; step < 60; step++) {
      // Stands in for the pings between followers, which exchange no other messages.
      Stream.of(alive).forEach(node -> fixture.step(B, new Input.Measured(node, 100)));
      if (step >= 48) {
        fixture.write(A, "a" + step, ENTRY_BYTES, alive);
      }
      fixture.run(50_000, alive);
    }
    return List.of(largeEntries(fixture, A), largeEntries(fixture, B));
  }

  private long entriesKeptWith(int shards) {
    fixture.run(1_000_000, A, B, C);
    fixture.step(A, new Input.Mapped(mapOf(shards), List.of(A)));
    fixture.lost =
        letter ->
            letter.to().equals(C)
                && letter.message() instanceof PaxosMessage.Accept m
                && !m.entries().isEmpty();
    for (int i = 0; i < 40; i++) {
      fixture.write(A, "a" + i, ENTRY_BYTES, A, B, C);
      fixture.run(50_000, A, B, C);
    }
    return largeEntries(fixture, A);
  }

  private static long largeEntries(TransferFixture fixture, NodeId node) {
    Log log = fixture.machines.get(node).replica().group().log();
    return LongStream.rangeClosed(log.slotFirst(), log.slotLast())
        .filter(slot -> log.get(slot).sizeBytes() > ENTRY_BYTES)
        .count();
  }

  private static ShardMap mapOf(int count) {
    List<ShardMap.Shard> shards = new ArrayList<>();
    Key start = Key.EMPTY;
    for (int number = 1; number <= count; number++) {
      Key end = Key.utf8("z%03d".formatted(number));
      KeyRange keys = number < count ? KeyRange.of(start, end) : KeyRange.from(start);
      shards.add(new ShardMap.Shard(new ShardId(number), keys, 0, List.of(A, B, C)));
      start = end;
    }
    return new ShardMap(2, shards);
  }
}
