package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.ledger.LedgerMessage;
import meridian.ledger.format.ChainReader;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.state.StateMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A replica derives the blocks of its own log before a state transfer discards it (rule T11).
@Tag("slow")
class LedgerTransferTest {
  private static final NodeId D = new NodeId(4);

  private final TransferFixture fixture = new TransferFixture();

  @Test
  void aReceiverKeepsTheBlocksOfEntriesThatItHadNotApplied() {
    assertKeepsBlock(true);
  }

  @Test
  void aReceiverKeepsTheBlocksOfAnIdleShard() {
    assertKeepsBlock(false);
  }

  private void assertKeepsBlock(boolean hasWrite) {
    fixture.machines.values().forEach(machine -> machine.host.features = _ -> true);
    fixture.run(3_000_000, A, B, C);
    fixture.lost = letter -> letter.message() instanceof LedgerMessage; // No backfill.
    fixture.machines.get(B).isStuck = true;
    long height = height();
    if (hasWrite) {
      fixture.write(A, "large", 100_000, A, B);
    } else {
      fixture.run(6_000_000, A, B); // An idle shard's blocks occupy no write buffer.
    }
    assertTrue(height() > height);
    fixture.machines.get(B).flushes.clear();
    fixture.machines.get(B).isStuck = false;
    fixture.restart(B);
    fixture.run(10_000_000, A, C);
    fixture.write(A, "later", 100_000, A, C);
    fixture.run(1_000_000, A, C);
    fixture.restart(A); // This ends its archive of the log.
    elect(fixture, A, C, C);
    fixture.run(10_000_000, A, C); // The stored state moves to a ballot that B has missed.
    assertTrue(fixture.machines.get(B).state.chains().block(SHARD, height).isEmpty());
    fixture.delivered.clear();
    // The block must be durable as soon as the transferred state is, so B never flushes again.
    long stored = fixture.machines.get(B).state.tables(SHARD).orElseThrow().slot();
    fixture.lost =
        fixture.lost.or(
            letter -> {
              var b = fixture.machines.get(B);
              b.isStuck |= b.state.tables(SHARD).orElseThrow().slot() > stored;
              return false;
            });
    fixture.run(3_000_000, A, B, C);

    assertTrue(fixture.machines.get(B).isStuck);
    assertFalse(fixture.fetches().isEmpty());
    assertEquals(
        fixture.machines.get(A).state.chains().block(SHARD, height).orElseThrow(),
        fixture.machines.get(B).state.chains().block(SHARD, height).orElseThrow());
  }

  /// B's archive has longer lost history, at the heights of the blocks that its log yields.
  @Test
  void aReceiverKeepsBlocksAtTheHeightsOfALostHistory() {
    rebuildFromC(fixture);
    requestMembers(fixture, C, A, B, C);
    fixture.run(5_000_000, A, B, C);

    long height = leaveBlockInLogOfB(fixture);
    fixture.run(3_000_000, A, B, C);

    assertFalse(fixture.fetches().isEmpty());
    assertEquals(
        fixture.machines.get(C).state.chains().block(SHARD, height).orElseThrow().header(),
        fixture.machines.get(B).state.chains().block(SHARD, height).orElseThrow().header());
  }

  /// B has joined again and has flushed nothing, so it still shows the chain of its erased replica.
  @Test
  void aReceiverWithoutStateShowsNoBlockOfItsLog() {
    var group =
        new TransferFixture(
            Tuning.builder().flushEntries(1).flushMicros(1).retainedEntries(400).build());
    rebuildFromC(group);
    TransferFixture.Machine b = group.machines.get(B);
    b.isStuck = true;
    requestMembers(group, C, A, B, C);
    group.run(2_000_000, A, B, C);
    leaveBlockInLogOfB(group);
    assertEquals(1, b.replica().unapplied().getFirst().slot());

    b.isStuck = true;
    for (int tick = 0; tick < 40; tick++) {
      group.endFlush(B);
      group.run(50_000, A, B, C);
      ChainReader shown = b.node.ledger().chain(SHARD).orElseThrow();
      for (long height = 1; shown.block(height).isPresent(); height++) {
        Hash parent = shown.block(height).orElseThrow().header().parent();
        shown.block(height - 1).ifPresent(block -> assertEquals(parent, block.header().hash()));
      }
    }
    assertFalse(group.fetches().isEmpty());
  }

  /// A and B store 30 blocks that the rebuild loses, and are then erased.
  private static void rebuildFromC(TransferFixture group) {
    group.machines.values().forEach(machine -> machine.host.features = _ -> true);
    group.run(3_000_000, A, B, C);
    for (int i = 0; i < 30; i++) {
      group.write(A, "lost", 70_000, A, B);
    }
    group.run(200_000, A, B);
    announce(group, new Configuration(Configuration.REBUILD_STEP, List.of(C), List.of()));
    var map = new ShardMap(2, List.of(new ShardMap.Shard(SHARD, KeyRange.ALL, 0, List.of(C))));
    var rebuilds = Map.of(SHARD, Configuration.REBUILD_STEP);
    group.step(C, new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), rebuilds));
    group.run(2_000_000, C);
    group.run(5_000_000, A, B, C);
    assertTrue(group.machines.get(B).node.replica(SHARD).isEmpty());
  }

  /// Only C and B get a block's entry. B restarts before it flushes, and then needs a transfer.
  ///
  /// @return the block's height
  private static long leaveBlockInLogOfB(TransferFixture group) {
    assertTrue(group.leads(C));
    TransferFixture.Machine b = group.machines.get(B);
    group.lost = letter -> letter.message() instanceof LedgerMessage; // No backfill.
    b.isStuck = true;
    long height = b.replica().shardState().chain().orElseThrow().position().height();
    group.write(C, "large", 100_000, B, C);
    b.flushes.clear();
    b.isStuck = false;
    group.restart(B);
    group.run(1_000_000, A, C);
    for (int i = 0; i < 400; i++) {
      group.write(C, "later", 1, A, C);
    }
    group.run(1_000_000, A, C);
    group.restart(C); // This ends its archive of the log.
    elect(group, C, A, A);
    group.run(10_000_000, A, C);
    group.delivered.clear();
    return height;
  }

  /// C holds an entry that only a third ballot has chosen, and D the log of the second. A rebuild
  /// prefers D's log, so C must not have applied the entry (rule N13).
  @Test
  void anOfferLeavesTwoSurvivorsOfFiveWithOneHistory() {
    NodeId e = new NodeId(5);
    var shard = new ShardMap.Shard(SHARD, KeyRange.ALL, 0, List.of(A, B, C, D, e));
    var five =
        new TransferFixture(
            TransferFixture.FORGETFUL,
            new ShardLayout(new ShardMap(1, List.of(shard)), List.of(A)));
    List.of(D, e).forEach(node -> five.machines.put(node, five.new Machine(node, five.now())));
    five.machines.values().forEach(machine -> machine.host.features = _ -> true);
    five.run(3_000_000, A, B, C, D, e);
    five.write(A, "late", 1, A, C);
    five.lost = letter -> letter.message() instanceof PaxosMessage.Accept;
    elect(five, D, B, e);
    five.lost = letter -> letter.message() instanceof StateMessage.SnapshotChunk;
    five.restart(A);
    elect(five, A, B, e);
    five.run(3_000_000, A, B, e);
    five.restart(A); // This ends its archive of the log.
    elect(five, A, B, e);
    five.run(3_000_000, A, B, C, e);
    assertFalse(five.fetches().isEmpty());

    assertOneHistoryAfterRebuild(five, D, C);
  }

  /// D holds the entry only as a future member, so no majority has it until a third ballot. B has
  /// the log of the second, which a rebuild prefers (rule N13).
  @Test
  void anOfferLeavesAJoiningSurvivorWithOneHistory() {
    TransferFixture group = changingTo(A, B, C, D);
    group.lost = letter -> !letter.to().equals(D) && carriesConfiguration(letter);
    for (int tick = 0; tick < 100 && !hasLoggedConfiguration(group, D); tick++) {
      group.run(50_000, A, B, C, D);
    }
    assertTrue(hasLoggedConfiguration(group, D));
    group.write(A, "late", 1, A, D);
    group.lost = letter -> letter.message() instanceof PaxosMessage.Accept;
    elect(group, B, C, C);
    group.lost = letter -> letter.message() instanceof StateMessage.SnapshotChunk;
    group.restart(A);
    elect(group, A, C, C);
    group.run(30_000_000, A, C); // A stops archiving its log for the silent replicas.
    group.delivered.clear();
    group.run(3_000_000, A, C, D);
    assertFalse(group.fetches().isEmpty());

    assertOneHistoryAfterRebuild(group, B, D);
  }

  /// A holds an entry that only the next configuration has chosen. The removed B is outside that
  /// majority too, and has the log of a ballot in between (rule N13).
  @Test
  void anOfferLeavesOneHistoryAcrossAMemberChange() {
    TransferFixture group = changingTo(A, C, D);
    group.lost = letter -> letter.to().equals(B) && carriesConfiguration(letter);
    for (int tick = 0; tick < 100 && configuration(group, A) == 0; tick++) {
      group.run(50_000, A, B, C, D);
    }
    group.write(A, "late", 1, A);
    group.lost =
        letter ->
            letter.message() instanceof PaxosMessage.Accept
                || letter.message() instanceof PaxosMessage.Members;
    elect(group, B, C, C);
    group.restart(A);
    announce(group, group.machines.get(A).replica().group().configuration());
    group.lost = letter -> letter.message() instanceof PaxosMessage.Accept;
    elect(group, C, A, A);
    group.lost = letter -> letter.message() instanceof StateMessage.SnapshotChunk;
    group.run(3_000_000, C, D);
    group.restart(C); // This ends its archive of the log.
    elect(group, C, D, D);
    assertTrue(late(group, C).isPresent());
    group.delivered.clear();
    group.run(3_000_000, A, C, D);
    assertFalse(group.fetches().isEmpty());

    assertOneHistoryAfterRebuild(group, B, A);
  }

  /// The previous member C has the log of a ballot that chose nothing, and A holds an entry that
  /// only the next ballot has chosen. Once both are removed, they are the last resort of a rebuild,
  /// which prefers C's log (rule N13).
  @Test
  void anOfferLeavesTwoRemovedSurvivorsWithOneHistory() {
    TransferFixture group = changingTo(A, B, D);
    Predicate<TransferFixture.Letter> dismisses =
        letter ->
            letter.message() instanceof PaxosMessage.Members m
                && m.wish() == PaxosMessage.Wish.LEAVE;
    group.lost = dismisses;
    group.run(3_000_000, A, B, C, D);
    group.write(A, "late", 1, A);
    group.lost = dismisses.or(l -> l.message() instanceof PaxosMessage.Accept && !l.to().equals(C));
    elect(group, B, D, C);
    group.run(300_000, B, C);
    group.restart(A);
    group.restart(B);
    group.restart(D);
    group.lost = dismisses.or(letter -> letter.message() instanceof PaxosMessage.Accept);
    elect(group, D, A, A);
    group.lost = dismisses.or(letter -> letter.message() instanceof StateMessage.SnapshotChunk);
    group.run(3_000_000, B, D);
    group.restart(D); // This ends its archive of the log.
    elect(group, D, B, B);
    assertTrue(late(group, D).isPresent());
    group.delivered.clear();
    group.run(3_000_000, A, B, D);
    assertFalse(group.fetches().isEmpty());
    requestMembers(group, D, D, B);
    group.run(3_000_000, B, D);
    requestMembers(group, D, D, B, A, C);
    group.run(3_000_000, A, B, C, D);

    for (NodeId node : List.of(A, C)) {
      assertEquals(2, configuration(group, node));
      assertEquals(StateMessage.Condition.WHOLE, group.machines.get(node).replica().condition());
    }
    assertOneHistoryAfterRebuild(group, C, A);
  }

  private static void requestMembers(TransferFixture group, NodeId leader, NodeId... members) {
    var change =
        new PaxosMessage.ChangeMembers(SHARD, configuration(group, leader), List.of(members));
    group.step(leader, new Input.Deliver(leader, Timestamp.ZERO, change));
  }

  private static TransferFixture changingTo(NodeId... members) {
    var group = new TransferFixture(TransferFixture.FORGETFUL);
    group.machines.put(D, group.new Machine(D, group.now()));
    group.machines.values().forEach(machine -> machine.host.features = _ -> true);
    group.run(3_000_000, A, B, C);
    requestMembers(group, A, members);
    return group;
  }

  private static void assertOneHistoryAfterRebuild(
      TransferFixture group, NodeId best, NodeId other) {
    announce(
        group, new Configuration(2 * Configuration.REBUILD_STEP, List.of(best, other), List.of()));
    group.run(5_000_000, best, other);

    assertTrue(group.leads(best) || group.leads(other));
    assertEquals(late(group, best), late(group, other));
  }

  private static void announce(TransferFixture group, Configuration next) {
    var members = new PaxosMessage.Members(SHARD, KeyRange.ALL, 0, next, PaxosMessage.Wish.KNOW);
    for (NodeId node : next.members()) {
      group.step(node, new Input.Deliver(next.members().getFirst(), Timestamp.ZERO, members));
    }
  }

  private static Optional<?> late(TransferFixture group, NodeId node) {
    return group.machines.get(node).replica().shardState().latest(Key.utf8("late"));
  }

  private static int configuration(TransferFixture group, NodeId node) {
    return group.machines.get(node).replica().group().configuration().number();
  }

  private static boolean carriesConfiguration(TransferFixture.Letter letter) {
    return letter.message() instanceof PaxosMessage.Accept m
        && m.entries().stream().anyMatch(entry -> entry.command() instanceof Command.Configure);
  }

  private static boolean hasLoggedConfiguration(TransferFixture group, NodeId node) {
    return group.machines.get(node).node.replica(SHARD).stream()
        .flatMap(replica -> replica.unapplied().stream())
        .anyMatch(entry -> entry.command() instanceof Command.Configure);
  }

  private static void elect(TransferFixture group, NodeId candidate, NodeId one, NodeId other) {
    for (int tick = 0; tick < 100 && !group.leads(candidate); tick++) {
      group.letters.clear();
      group.micros += 50_000;
      group.step(candidate, new Input.Tick());
      group.deliver(TransferFixture.among(candidate, one, other));
    }
    assertTrue(group.leads(candidate));
  }

  private long height() {
    return fixture
        .machines
        .get(A)
        .replica()
        .shardState()
        .tables()
        .chain()
        .orElseThrow()
        .position()
        .height();
  }
}
