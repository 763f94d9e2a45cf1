package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.ledger.LedgerMessage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.state.StateMessage;
import meridian.storage.ShardMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A replica derives the blocks of its own log before a state transfer discards it (rule T11).
@Tag("slow")
class LedgerTransferTest {
  private static final NodeId D = new NodeId(4);

  private final TransferFixture fixture = new TransferFixture();

  @Test
  void aReceiverKeepsTheBlocksOfEntriesThatItHadNotApplied() {
    assertKeepsBlock(0, true);
  }

  @Test
  void aReceiverKeepsBlocksAfterMissingElections() {
    assertKeepsBlock(2, true);
  }

  @Test
  void aReceiverKeepsTheBlocksOfAnIdleShard() {
    assertKeepsBlock(0, false);
  }

  private void assertKeepsBlock(int elections, boolean hasWrite) {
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
    for (int i = 0; i <= elections; i++) {
      if (i > 0) {
        fixture.restart(A);
        fixture.restart(C);
      }
      fixture.run(10_000_000, A, C);
      fixture.write(fixture.leads(A) ? A : C, "later", 100_000, A, C);
    }
    fixture.restart(A); // This ends its archive of the log.
    fixture.run(10_000_000, A, C);
    assertTrue(fixture.machines.get(B).state.chains().block(SHARD, height).isEmpty());
    fixture.delivered.clear();
    // The block must be durable before the transfer can end.
    fixture.lost =
        fixture.lost.or(letter -> letter.message() instanceof StateMessage.SnapshotChunk);

    fixture.run(3_000_000, A, B, C);

    assertFalse(fixture.fetches().isEmpty());
    assertEquals(
        fixture.machines.get(A).state.chains().block(SHARD, height).orElseThrow(),
        fixture.machines.get(B).state.chains().block(SHARD, height).orElseThrow());
  }

  @Test
  void aStateIncludesNoEntryAfterTheLastChosenOneOfItsBallot() {
    fixture.machines.values().forEach(machine -> machine.host.features = _ -> true);
    fixture.run(3_000_000, A, B, C);
    fixture.write(A, "lost", 1, A);
    fixture.letters.clear();
    long lost = fixture.machines.get(A).replica().group().log().slotLast();
    Ballot origin = fixture.machines.get(A).replica().group().log().originOf(lost);
    fixture.run(10_000_000, B, C);

    ShardMetadata state = fixture.machines.get(B).replica().shardState().tables();
    assertTrue(state.slot() > lost);
    assertEquals(
        List.of(true, false),
        List.of(state.includes(fixture.slot(A), origin), state.includes(lost, origin)));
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

  private static TransferFixture changingTo(NodeId... members) {
    var group = new TransferFixture(TransferFixture.FORGETFUL);
    group.machines.put(D, group.new Machine(D, group.now()));
    group.machines.values().forEach(machine -> machine.host.features = _ -> true);
    group.run(3_000_000, A, B, C);
    var change = new PaxosMessage.ChangeMembers(SHARD, 0, List.of(members));
    group.step(A, new Input.Deliver(A, Timestamp.ZERO, change));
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
