package meridian.shard.transfer;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import meridian.codec.MessageCodec;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Message;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.shard.TransferFixture;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;
import meridian.storage.memory.MemoryDisk;
import meridian.txn.Reading;
import meridian.wire.BadMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests damage that no reachable replica can repair (rules M32, M33). A leads and is damaged, C
/// lags behind the log, and B has the only intact copy but is down.
@Tag("slow")
class GapTest {
  private static final NodeId D = new NodeId(4);
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final int KEYS = 20;

  private final TransferFixture fixture = new TransferFixture(TransferFixture.FORGETFUL);

  GapTest() {
    fixture.run(1_000_000, A, B, C);
    writeAll(1, A, B, C);
    fixture.run(1_000_000, A, B);
    writeAll(2, A, B);
    fixture.run(3_000_000, A, B);
  }

  @Test
  void theShardServesTheRestAndHealsWhenTheCopyReturns() {
    damage(7);
    continueWithoutB();
    for (NodeId node : List.of(A, C)) {
      assertEquals(Optional.of(2), size(node, 6));
      assertThrows(CorruptRecord.class, () -> size(node, 7));
      assertEquals(Optional.of(2), size(node, 8));
    }
    heal();
    assertEquals(Optional.of(2), size(C, 7));
  }

  /// B has accepted the last write, but has not stored its effect.
  @Test
  void theReturningReplicaAppliesItsOwnLogFirst() {
    fixture.machines.get(B).isStuck = true;
    fixture.write(A, name(7), 3, A, B);
    fixture.run(3_000_000, A, B);
    fixture.machines.get(B).flushes.clear();
    fixture.machines.get(B).isStuck = false;
    fixture.restart(B);
    damage(7);
    continueWithoutB();
    fixture.restart(A); // In the old ballot, a heartbeat would tell B what is chosen.
    fixture.run(5_000_000, A, C);
    heal();
    assertEquals(Optional.of(3), size(A, 7));
  }

  @Test
  void laterWritesAndDeletionsWithinTheGapSurviveItsHealing() {
    loseAllFiles();
    continueWithoutB();
    fixture.write(A, name(5), 5, A, C);
    fixture.delete(A, name(6), A, C);
    fixture.write(A, name(7), 7, A, C);
    fixture.delete(A, name(7), A, C);
    fixture.run(5_000_000, A, C);
    assertEquals(Optional.of(5), size(C, 5));
    heal();
    assertEquals(
        List.of(Optional.of(2), Optional.of(5), Optional.empty(), Optional.empty()),
        List.of(size(B, 4), size(B, 5), size(B, 6), size(B, 7)));
  }

  /// C keeps its outdated rows beneath the gap, and must not pass them on.
  @Test
  void aDeletedKeyDoesNotReturnThroughTheReplicaThatInheritedTheGap() {
    fixture.delete(A, name(6), A, B);
    fixture.run(5_000_000, A, B);
    loseAllFiles();
    continueWithoutB();
    assertThrows(CorruptRecord.class, () -> size(C, 6));
    fixture.restart(C);
    fixture.run(1_000_000, A, C);
    tell(A, A, new PaxosMessage.TransferLeader(SHARD, C));
    fixture.run(2_000_000, A, C);
    assertTrue(fixture.leads(C));
    fixture.run(20_000_000, B, C);
    heal();
    assertEquals(Optional.empty(), size(B, 6));
    assertEquals(Optional.of(2), size(B, 7));
  }

  @Test
  void aWriteWithinTheGapIsReplayed() {
    loseAllFiles();
    fixture.write(A, name(7), 3, A);
    continueWithoutB();
    assertEquals(Optional.of(3), size(C, 7));
  }

  @Test
  void damagedOutcomesAreInheritedAndHealed() {
    var a = fixture.machines.get(A);
    var before = a.state.outcomesAfter(SHARD, Optional.empty(), 1_000, Long.MAX_VALUE);
    assertTrue(a.disk.corruptOutcome(new Random(1)));
    continueWithoutB();
    var c = fixture.machines.get(C).state;
    assertThrows(CorruptRecord.class, () -> before.forEach(one -> c.outcome(SHARD, one.txn())));
    heal();
    assertEquals(before, c.outcomesAfter(SHARD, Optional.empty(), before.size(), Long.MAX_VALUE));
  }

  @Test
  void furtherDamageWithinAGapDoesNotSpoilTheLastCopy() {
    assertThatFurtherDamageHealsAfterRunningWith(C);
  }

  @Test
  void theLastCopyWaitsForAnIntactSender() {
    assertThatFurtherDamageHealsAfterRunningWith(B);
  }

  /// Only C has the later rows, so B must get them from C, however long that takes.
  private void assertThatFurtherDamageHealsAfterRunningWith(NodeId peer) {
    loseAllFiles();
    continueWithoutB();
    fixture.write(A, name(5), 5, A, C);
    fixture.run(1_000_000, A, C);
    loseAllFiles();
    fixture.run(60_000_000, A, peer);
    fixture.run(30_000_000, A, B, C);
    heal();
    assertEquals(List.of(Optional.of(2), Optional.of(5)), List.of(size(A, 4), size(A, 5)));
  }

  /// Rule M40. B may fill the first gap, so no second one lets it catch up and answer for the key.
  @Test
  void aTransferThatCannotEndDoesNotKeepTheShardAtAnAddition() {
    loseAllFiles();
    continueWithoutB();
    fixture.write(A, new Write.Put(key(5), Value.number(5)), A, C);
    fixture.run(3_000_000, A, C);
    fixture.write(A, new Write.Add(key(5), 1), A);
    for (NodeId node : List.of(A, C)) {
      loseAllFiles(node);
    }
    fixture.run(150_000_000, A, B, C);

    NodeId leader = fixture.leads(A) ? A : C;
    fixture.write(leader, name(6), 6, A, B, C);
    assertEquals(Optional.of(6), size(leader, 6));
    assertThrows(CorruptRecord.class, () -> size(leader, 5));
    assertTrue(fixture.slot(B) < fixture.slot(leader) - 100);
  }

  /// A has been repaired and is damaged again, while C still has the gap that B can fill.
  @Test
  void aFollowerServesATransferBeforeItsLeaderDeclaresAGap() {
    damage(7);
    continueWithoutB();
    fixture.lost = letter -> letter.from().equals(C) && TransferFixture.isRepairRequest(letter);
    fixture.run(30_000_000, A, B, C);
    fixture.run(30_000_000, A, C);
    damage(7);
    fixture.lost = _ -> false;
    heal();
    assertEquals(Optional.of(2), size(A, 7));
  }

  @Test
  void aMemberCatchesUpAlthoughAllOthersHaveTheSameDamage() {
    damage(7);
    assertTrue(fixture.machines.get(B).disk.corruptVersion(SHARD, key(7), new Random(1)));
    fixture.run(30_000_000, A, B, C);
    assertEquals(Optional.of(2), size(C, 8));
    assertThrows(CorruptRecord.class, () -> size(C, 7));
  }

  /// Rule M37. B answers, but one declaration still covers all ranges.
  @Test
  void aTransferPassesOverManyDamagedRanges() {
    for (int key = 0; key < KEYS; key += 2) {
      damageOnAAndB(key(key));
    }
    long slot = fixture.slot(A);
    fixture.run(20_000_000, A, B, C);
    assertTrue(fixture.slot(C) > slot);
  }

  /// A round of attempts to repair them all takes longer than the failures are remembered.
  @Test
  void theDamageThatStopsATransferGetsItsAttemptsFirst() {
    writeFurtherKeys(80, 2).forEach(this::damageOnAAndB);
    fixture.run(15_000_000, A, B);

    fixture.run(30_000_000, A, B, C);

    assertTrue(
        Stream.of(A, B).anyMatch(node -> !fixture.machines.get(node).state.gaps(SHARD).isEmpty()));
  }

  private void damageOnAAndB(Key key) {
    for (NodeId node : List.of(A, B)) {
      assertTrue(fixture.machines.get(node).disk.corruptVersion(SHARD, key, new Random(1)));
    }
  }

  /// Rule M37.
  @Test
  void theShardCommitsWithinTenSecondsHoweverMuchIsDamaged() {
    for (int keysPerDamage : List.of(1, 2)) {
      new GapTest().assertThatItCommitsWithinTenSeconds(keysPerDamage);
    }
  }

  private void assertThatItCommitsWithinTenSeconds(int keysPerDamage) {
    for (Key key : writeFurtherKeys(120, keysPerDamage)) {
      assertTrue(fixture.machines.get(A).disk.corruptVersion(SHARD, key, new Random(1)));
    }
    damage(11);
    assertTrue(fixture.machines.get(A).disk.corruptOutcome(new Random(1)));
    fixture.write(A, "new", 1, A, C);

    fixture.run(10_000_000, A, C);

    var state = fixture.machines.get(C).replica().shardState();
    assertTrue(state.isComplete() && state.latest(Key.utf8("new")).isPresent(), "it has stalled");
    assertEquals(Optional.of(2), size(C, 0));
    assertThrows(CorruptRecord.class, () -> size(C, 11));
    fixture.run(120_000_000, A, B, C);
    heal();
    assertEquals(Optional.of(2), size(C, 11));
  }

  /// Writes and flushes keys without C, and returns one of every `step` of them.
  private List<Key> writeFurtherKeys(int count, int step) {
    List<Key> some = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      String name = "m" + (100 + number);
      fixture.write(A, name, 1, A, B);
      if (number % step == 0) {
        some.add(Key.utf8(name));
      }
    }
    fixture.run(3_000_000, A, B);
    return some;
  }

  @Test
  void readsOfAGapDoNotPreventOtherRepairs() {
    damage(7);
    continueWithoutB();
    damage(12);
    fixture.machines.get(A).isSlow = true;
    for (int step = 0; step < 600; step++) {
      readStrictly(7);
      fixture.run(50_000, A, C);
    }
    assertEquals(Optional.of(2), size(A, 12));
  }

  @Test
  void keysExpireBeyondAGapAndWithinItOnceItIsFilled() {
    for (int key : List.of(7, 12)) {
      var put = new Write.Put(key(key), Value.number(1), new Lifetime.Ttl(60_000));
      fixture.write(A, put, A, B);
    }
    fixture.run(3_000_000, A, B);
    damage(7);
    continueWithoutB();
    fixture.restart(A);
    fixture.run(30_000_000, A, C);
    assertEquals(Optional.empty(), size(A, 12));
    heal();
    assertEquals(Optional.empty(), size(A, 7));
  }

  @Test
  void theReplicaWithTheCopyIsNotRemoved() {
    damage(7);
    continueWithoutB();
    fixture.machines.put(D, fixture.new Machine(D, fixture.now()));
    for (int second = 0; second < 10; second++) {
      tell(A, A, new PaxosMessage.ChangeMembers(SHARD, 0, List.of(A, C, D)));
      fixture.run(1_000_000, A, C, D);
    }
    assertEquals(List.of(A, B, C), members(A));
  }

  /// Otherwise the sole survivor of a rebuild would never get a second replica.
  @Test
  void aShardWithAGapGainsMembers() {
    damage(7);
    continueWithoutB();
    fixture.machines.put(D, fixture.new Machine(D, fixture.now()));
    for (int second = 0; second < 10; second++) {
      tell(A, A, new PaxosMessage.ChangeMembers(SHARD, 0, List.of(A, B, C, D)));
      fixture.run(1_000_000, A, C, D);
    }
    assertTrue(fixture.machines.get(A).replica().group().configuration().isMember(D));
    assertThrows(CorruptRecord.class, () -> size(D, 7));
    fixture.run(30_000_000, A, B, C, D);
    assertEquals(Optional.of(2), size(D, 7));
  }

  @Test
  void gapsSurviveTheWire() throws BadMessage {
    damage(7);
    continueWithoutB();
    heal();
    for (TransferFixture.Letter letter : fixture.delivered) {
      if (letter.message() instanceof StateMessage message) {
        assertEquals(message, MessageCodec.decode(MessageCodec.encode(message)));
      }
    }
  }

  @Test
  void theKeysDoNotMigrate() {
    damage(7);
    continueWithoutB();
    planSplit();
    fixture.run(10_000_000, A, C);
    assertEquals(KeyRange.ALL, fixture.machines.get(A).replica().shard().range());
  }

  /// A copy fails on damaged keys anyway, so only the gap holds back intact ones.
  @Test
  void intactKeysMigrateOnlyOnceTheGapIsFilled() {
    damage(1);
    continueWithoutB();
    planSplit();
    fixture.run(10_000_000, A, C);
    assertEquals(KeyRange.ALL, fixture.machines.get(A).replica().shard().range());

    fixture.run(30_000_000, A, B, C);
    assertEquals(KeyRange.of(Key.EMPTY, key(3)), fixture.machines.get(A).replica().shard().range());
    assertEquals(Optional.of(2), size(A, 1));
  }

  /// Only C can accept the plan's entry, and only after its transfer.
  @Test
  void aLoggedPlanDoesNotPreventAGap() {
    damage(7);
    planSplit();
    continueWithoutB();
    assertEquals(Optional.of(2), size(C, 8));
  }

  /// Rule M41. The handoff may be chosen already, and needs C to be chosen again.
  @Test
  void aLoggedHandoffDoesNotPreventAGap() {
    damage(1);
    propose(new Command.Remap(mapWithSplit().ceded(Timestamp.ZERO)));
    fixture.run(10_000_000, A, C);

    var c = fixture.machines.get(C).replica();
    assertEquals(KeyRange.of(Key.EMPTY, key(3)), c.shard().range());
    fixture.run(30_000_000, A, B, C);
    assertEquals(Optional.of(2), size(C, 1));
  }

  /// Rule M41.
  @Test
  void aRemovedMemberLeavesOnlyAfterItHasFilledTheGap() {
    damage(7);
    Configuration present = fixture.machines.get(A).replica().group().configuration();
    propose(new Command.Configure(present.next(List.of(A, C, D))));
    continueWithoutB();
    assertEquals(List.of(A, C, D), members(C));

    fixture.run(30_000_000, A, B, C);
    for (NodeId node : List.of(A, C)) {
      assertEquals(Optional.of(2), size(node, 7));
    }
    assertEquals(Optional.empty(), fixture.machines.get(B).node.replica(SHARD));
  }

  private void propose(Command command) {
    var a = fixture.machines.get(A);
    var out = new Effects();
    a.replica().replica().propose(command, out);
    a.log.commit(out.writes());
  }

  @Test
  void onlyAFetchThatAcceptsGapsGetsOne() {
    assertFetchGetsGapIfAccepted(false);
  }

  @Test
  void aFetchThatAcceptsGapsGetsOne() {
    assertFetchGetsGapIfAccepted(true);
  }

  private void assertFetchGetsGapIfAccepted(boolean acceptsGaps) {
    damage(7);
    continueWithoutB();
    var a = fixture.machines.get(A);
    var fetch =
        new StateMessage.SnapshotFetch(
            SHARD,
            a.replica().replica().ballot(),
            a.state.tables(SHARD).orElseThrow().slot(),
            new StateMessage.Cursor.Keys(key(7)),
            3,
            acceptsGaps);
    fixture.letters.clear();

    fixture.step(A, new Input.Deliver(B, Timestamp.ZERO, fetch));

    assertEquals(
        acceptsGaps,
        fixture.letters.stream()
            .anyMatch(
                letter ->
                    letter.message() instanceof StateMessage.SnapshotChunk chunk
                        && chunk.gap().isPresent()));
  }

  private ShardMap mapWithSplit() {
    var plan = new Migrations.Plan(SHARD, new ShardId(2), KeyRange.from(key(3)), List.of(A, B, C));
    return fixture.machines.get(A).replica().group().map().planning(plan);
  }

  private void planSplit() {
    ShardMap map = mapWithSplit();
    var mapped = new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), Map.of());
    List.of(A, C).forEach(node -> fixture.step(node, mapped));
  }

  @Test
  void aStrictReadAndACommitLearnThatNoRepairIsComing() {
    damage(7);
    continueWithoutB();
    readStrictly(7);
    fixture.run(200_000, A, C);
    assertTrue(
        fixture.delivered.stream()
            .anyMatch(
                letter ->
                    letter.message() instanceof CoordinatorMessage.ReadRefused m
                        && m.isUnrepairable()));
    TxnId txn = fixture.write(A, new Write.Add(key(7), 1), A, C);
    var outcome = fixture.machines.get(A).replica().shardState().versions().outcome(txn);
    AbortReason reason = ((Decision.Abort) outcome.orElseThrow().decision()).reason();
    assertEquals(Optional.of(key(7)), reason.key());
    assertTrue(reason.detail().matches(".* are damaged on .* restore a backup"), reason.detail());
  }

  @Test
  void aCommitWaitsForARepairThatMayStillCome() {
    damage(7);
    TxnId txn = fixture.write(A, new Write.Add(key(7), 1), A, B);
    assertEquals(
        Optional.empty(), fixture.machines.get(A).replica().shardState().versions().outcome(txn));
  }

  @Test
  void aLeaderHandsOverDuringALongRepair() {
    writeAll(100, A, B);
    fixture.run(3_000_000, A, B);
    loseAllFiles();
    fixture.run(5_000_000, A, B);
    assertTrue(fixture.leads(B));
  }

  /// B has healed itself and leads, but A and C have not received the rows yet.
  @Test
  void aLeaderWithTheLastCopyLeavesOnlyAfterItHasRepairedTheOthers() {
    leadWithTheLastCopy();
    for (int second = 0; second < 10; second++) {
      tell(B, B, new PaxosMessage.ChangeMembers(SHARD, 0, List.of(A, C)));
      fixture.run(1_000_000, A, B, C);
    }
    fixture.lost = _ -> false;
    fixture.run(30_000_000, A, B, C);
    assertEquals(Optional.of(2), size(A, 7));
    assertEquals(List.of(A, C), members(A));
  }

  @Test
  void aTransferTakesNoGapFromANearbyReplicaIfTheLeaderIsIntact() {
    leadWithTheLastCopy();
    fixture.machines.put(D, fixture.new Machine(D, fixture.now()));
    fixture.step(D, new Input.Measured(C, 100));
    // The first request to a nearby replica fails if that has not stored the snapshot's slot yet.
    fixture.machines.get(B).isStuck = true;
    fixture.run(500_000, A, B, C);
    for (int second = 0; second < 10; second++) {
      tell(B, B, new PaxosMessage.ChangeMembers(SHARD, 0, List.of(A, B, C, D)));
      fixture.run(1_000_000, A, B, C, D);
    }
    assertEquals(Optional.of(2), size(D, 7));
  }

  private void leadWithTheLastCopy() {
    damage(7);
    continueWithoutB();
    loseRepairs();
    fixture.run(10_000_000, A, B, C);
    tell(A, A, new PaxosMessage.TransferLeader(SHARD, B));
    fixture.run(2_000_000, A, B, C);
    assertTrue(fixture.leads(B));
  }

  /// Drops the answers to repair requests, as if the repairs took long.
  private void loseRepairs() {
    fixture.lost =
        letter ->
            letter.message() instanceof StateMessage.SnapshotChunk chunk
                && fixture.machines.get(letter.to()).replica().damage().awaits(chunk);
  }

  @Test
  void aDamagedLeaderDoesNotBecomeTheOnlyMember() {
    damage(7);
    loseRepairs();
    for (int second = 0; second < 10; second++) {
      tell(A, A, new PaxosMessage.ChangeMembers(SHARD, 0, List.of(A)));
      fixture.run(1_000_000, A, B);
    }
    fixture.lost = _ -> false;
    fixture.run(30_000_000, A, B);
    assertEquals(Optional.of(2), size(A, 7));
    assertEquals(List.of(A), members(A));
  }

  @Test
  void aRepairContinuesBeyondKeysThatNoPeerHas() {
    loseAllFiles();
    assertTrue(fixture.machines.get(B).disk.corruptVersion(SHARD, key(3), new Random(1)));
    fixture.run(60_000_000, A, B);
    for (int key = 5; key < KEYS; key++) {
      assertEquals(Optional.of(2), size(A, key));
    }
    assertThrows(CorruptRecord.class, () -> size(A, 3));
  }

  /// C has all entries, so the leader archives none for it.
  @Test
  void aFollowerThatCannotApplyItsLogCompletesASlowTransfer() {
    writeAll(100, A, B);
    fixture.write(A, new Write.Put(key(7), Value.number(1)), A, B);
    fixture.run(5_000_000, A, B, C);
    loseRepairs();
    assertTrue(fixture.machines.get(C).disk.corruptVersion(SHARD, key(7), new Random(1)));
    fixture.write(A, new Write.Add(key(7), 1), A, B, C);
    fixture.run(3_000_000, A, B, C);
    damage(7);
    assertTrue(fixture.machines.get(B).disk.corruptVersion(SHARD, key(7), new Random(1)));
    fixture.lost = _ -> false;
    fixture.machines.get(C).isSlow = true;
    fixture.machines.get(C).isStuck = true;
    long stuck = fixture.slot(C);
    assertTrue(stuck + 5 < fixture.slot(A));
    for (int step = 0; step < 600 && fixture.slot(C) == stuck; step++) {
      fixture.write(fixture.leads(A) ? A : B, "a", 1_000, A, B, C);
      fixture.run(100_000, A, B, C);
      fixture.endFlush(C);
    }
    assertTrue(fixture.slot(C) > stuck);
  }

  private List<NodeId> members(NodeId node) {
    return fixture.machines.get(node).replica().group().configuration().members();
  }

  private static String name(int key) {
    return "k" + (char) ('a' + key);
  }

  private static Key key(int key) {
    return Key.utf8(name(key));
  }

  private void readStrictly(int key) {
    var ranges = List.of(Reading.Range.point(key(key)));
    tell(
        COORDINATOR,
        A,
        new ParticipantMessage.ReadRequest(
            SHARD, 0, 1, ranges, Reading.Mode.STRICT, Timestamp.ZERO, false, Optional.empty()));
    fixture.deliver(TransferFixture.among(A, C));
  }

  private void writeAll(int bytes, NodeId... alive) {
    for (int key = 0; key < KEYS; key++) {
      fixture.write(A, name(key), bytes, alive);
    }
  }

  private Optional<Integer> size(NodeId node, int key) {
    return fixture
        .machines
        .get(node)
        .replica()
        .shardState()
        .latest(key(key))
        .flatMap(Version::value)
        .map(Value::size);
  }

  private void damage(int key) {
    assertTrue(fixture.machines.get(A).disk.corruptVersion(SHARD, key(key), new Random(1)));
  }

  private void loseAllFiles() {
    loseAllFiles(A);
  }

  private void loseAllFiles(NodeId node) {
    var random = new SplittableRandom(1);
    while (fixture.machines.get(node).disk.damage(MemoryDisk.Fault.MISSING_FILE, random)) {
      // Each call empties another file.
    }
  }

  /// Lets C catch up, and then leaves B behind the log.
  private void continueWithoutB() {
    for (int second = 0; second < 120 && fixture.slot(C) < fixture.slot(B) + 5; second++) {
      fixture.run(1_000_000, A, C);
    }
    fixture.write(A, "new", 1, A, C);
    fixture.run(30_000_000, A, C);
    var state = fixture.machines.get(C).replica().shardState();
    assertTrue(state.isComplete() && state.latest(Key.utf8("new")).isPresent(), "it has stalled");
    long slotFirst = fixture.machines.get(A).replica().replica().slotFirstToSend();
    assertTrue(fixture.machines.get(B).replica().group().log().slotLast() + 1 < slotFirst);
  }

  private void heal() {
    fixture.run(30_000_000, A, B, C);
    for (NodeId node : List.of(A, B, C)) {
      assertEquals(List.of(), fixture.machines.get(node).disk.findDamage(), node.toString());
      for (int key = 0; key < KEYS; key++) {
        assertEquals(size(A, key), size(node, key));
      }
    }
  }

  private void tell(NodeId from, NodeId to, Message message) {
    fixture.step(to, new Input.Deliver(from, Timestamp.ZERO, message));
  }
}
