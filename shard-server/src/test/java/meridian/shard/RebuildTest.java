package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static meridian.shard.TransferFixture.among;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.LogWrite;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.StateExtent;
import org.junit.jupiter.api.Test;

/// Tests that no replica mixes two histories when a rebuilt shard reuses slots that other replicas
/// may have applied (rule N13).
class RebuildTest {
  private TransferFixture fixture = new TransferFixture();

  private static Configuration rebuilt(NodeId... survivors) {
    return new Configuration(Configuration.REBUILD_STEP, List.of(survivors), List.of());
  }

  private void tell(NodeId to, Message message) {
    fixture.step(to, new Input.Deliver(C, Timestamp.ZERO, message));
  }

  private void announce(NodeId to, Configuration next) {
    tell(to, new PaxosMessage.Members(SHARD, KeyRange.ALL, 0, next, PaxosMessage.Wish.KNOW));
  }

  /// The sole survivor reads the rebuild from the directory.
  private void record(NodeId survivor) {
    ShardMap.Shard shard = TransferFixture.LAYOUT.map().shards().getFirst().with(List.of(survivor));
    var map = new ShardMap(2, List.of(shard));
    var configurations = Map.of(SHARD, Configuration.REBUILD_STEP);
    fixture.step(
        survivor,
        new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), configurations));
  }

  private ShardReplica replica(NodeId node) {
    return fixture.machines.get(node).replica();
  }

  private boolean has(NodeId node, String key) {
    return replica(node).shardState().latest(Key.utf8(key)).isPresent();
  }

  /// B applies a commit that C lacks, and is down while the shard is rebuilt from C alone.
  private void rebuildWithoutB() {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "lost", 1, A, B);
    fixture.run(500_000, A, B);
    assertTrue(has(B, "lost"));
    continueWithC();
  }

  private void continueWithC() {
    announce(C, rebuilt(C));
    record(C);
    fixture.run(2_000_000, C);
    fixture.write(C, "new", 1, C);
    fixture.run(1_000_000, C);
  }

  private void damageLog(NodeId node) {
    fixture.machines.get(node).log.commit(List.of(new LogWrite.Lost(SHARD)));
    fixture.restart(node);
    assertTrue(replica(node).replica().isDamaged());
  }

  /// Chunks replace the rows of their range, so only their absence shows whether B was erased.
  private void assertErasedBeforeItCopies() {
    fixture.lost = letter -> letter.message() instanceof StateMessage.SnapshotChunk;
    tell(C, new PaxosMessage.ChangeMembers(SHARD, Configuration.REBUILD_STEP, List.of(C, B)));
    fixture.run(2_000_000, B, C);
    assertEquals(
        Optional.empty(),
        fixture.machines.get(B).state.version(SHARD, Key.utf8("lost"), Timestamp.MAX));
    fixture.lost = _ -> false;
    addB();
  }

  private void addB() {
    tell(C, new PaxosMessage.ChangeMembers(SHARD, Configuration.REBUILD_STEP, List.of(C, B)));
    fixture.run(5_000_000, B, C);
    assertEquals(List.of(C, B), replica(B).group().configuration().members());
    assertFalse(has(B, "lost"));
    assertTrue(has(B, "new"));
  }

  @Test
  void aSurvivorRepeatsALostSweepAndALostExpiry() {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "hidden", 1, A, B, C);
    fixture.write(A, new Write.Put(Key.utf8("due"), Value.EMPTY, new Lifetime.Ttl(200)), A, B, C);
    fixture.write(A, new Write.DeleteRange(KeyRange.prefix(Key.utf8("h"))), A, B, C);
    fixture.run(500_000, A, B);
    continueWithC();
    fixture.restart(B);
    addB();
    for (NodeId node : List.of(B, C)) {
      for (String key : List.of("hidden", "due")) {
        var stored = fixture.machines.get(node).state.version(SHARD, Key.utf8(key), Timestamp.MAX);
        assertEquals(Optional.empty(), stored.orElseThrow().value(), key);
      }
    }
  }

  @Test
  void aReplicaFromBeforeTheRebuildIsErasedBeforeItCopies() {
    rebuildWithoutB();
    fixture.restart(B);
    assertErasedBeforeItCopies();
  }

  @Test
  void anOfferOfStateDoesNotHideTheRebuild() {
    rebuildWithoutB();
    fixture.restart(B);
    tell(
        B,
        new StateMessage.SnapshotOffer(
            SHARD, Ballot.ZERO, ShardMetadata.empty(), Optional.of(rebuilt(C))));
    assertErasedBeforeItCopies();
  }

  /// The manual tells operators to stop such a server for the rebuild, and to restart it
  /// afterwards.
  @Test
  void aDamagedReplicaThatWasLeftOutBecomesAMemberAgain() {
    rebuildWithoutB();
    damageLog(B);
    fixture.run(3_000_000, B, C);
    addB();
    assertFalse(replica(B).replica().isDamaged());
  }

  /// Lets C store the last chunk of a later ballot's state, but none of that ballot's log.
  private void bringStateOfLaterBallot() {
    fixture.run(1_000_000, A, B, C);
    fixture.restart(A);
    fixture.run(3_000_000, A, B);
    NodeId leader = fixture.leads(A) ? A : B;
    fixture.write(leader, "kept", 1, A, B);
    fixture.run(1_000_000, A, B);
    fixture.restart(C);
    long before = fixture.slot(C);
    for (int i = 0; i < 40 && fixture.slot(C) == before; i++) {
      fixture.micros += 50_000;
      fixture.step(leader, new Input.Tick());
      fixture.deliver(among(leader, C).and(any -> fixture.slot(C) == before));
      fixture.letters.clear();
    }
    assertTrue(replica(C).shardState().barrier().isAbove(replica(C).group().logBallot()));
    assertEquals(Optional.empty(), replica(C).obstacleToLeading());
  }

  @Test
  void aSurvivorWhoseStateIsOfALaterBallotThanItsLogLeads() {
    bringStateOfLaterBallot();
    announce(C, rebuilt(C));
    fixture.restart(C);
    record(C);
    fixture.run(3_000_000, C);
    fixture.write(C, "new", 1, C);
    assertTrue(has(C, "kept") && has(C, "new"));
  }

  @Test
  void theThousandthOrdinaryChangeErasesNoMemberBefore() {
    fixture.run(1_000_000, A, B, C);
    announce(B, new Configuration(Configuration.REBUILD_STEP, List.of(A, C), List.of(A, B, C)));
    assertTrue(fixture.machines.get(B).node.replica(SHARD).isPresent());
  }

  /// A is cut off with entries that are never chosen. Returns a repair that shows it a later slot.
  private Input.Deliver leaveInPiecesWithLongLog() {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "k", 1, A, B, C);
    for (int i = 0; i < 100; i++) {
      fixture.write(A, "unchosen" + i, 1, A);
    }
    fixture.letters.clear();
    fixture.run(3_000_000, B, C);
    fixture.write(fixture.leads(B) ? B : C, "k", 2, B, C);
    fixture.run(500_000, B, C);
    fixture.restart(A); // A leader would ignore rows of later slots anyway (rule M3).
    return new Input.Deliver(B, Timestamp.ZERO, fixture.askForRepair(A, B, Key.utf8("k")));
  }

  @Test
  void aStateInPiecesIsNotCompletedFromALogThatWasNeverChosen() {
    fixture.step(A, leaveInPiecesWithLongLog());
    assertFalse(replica(A).shardState().isComplete());
    assertTrue(replica(A).shardState().wholeFromSlot() <= replica(A).group().log().slotLast());
    assertTrue(replica(A).obstacleToLeading().isPresent());

    announce(A, rebuilt(A));
    record(A);
    fixture.run(5_000_000, A);
    assertFalse(fixture.leads(A));
  }

  @Test
  void aSurvivorTakesNoRepairFromAReplicaThatWasLeftOut() {
    Input.Deliver repair = leaveInPiecesWithLongLog();
    announce(A, rebuilt(A, C));
    // Even a chunk that the survivor awaits again must be refused.
    var key = new StateExtent.Versions(RowSpan.of(KeyRange.point(Key.utf8("k"))));
    replica(A).damage().found(new CorruptRecord(SHARD, key, "damaged"));
    fixture.step(A, new Input.Tick());
    assertTrue(replica(A).damage().awaits((StateMessage.SnapshotChunk) repair.message()));
    fixture.step(A, repair);
    assertTrue(replica(A).shardState().isComplete());
  }

  /// B has not heard of the rebuild, so it still serves reads. It has applied the slot of C's
  /// stored state, and would be complete right after a repair.
  @Test
  void aReplicaThatWasLeftOutGetsNoRepairFromASurvivor() {
    fixture =
        new TransferFixture(Tuning.builder().flushEntries(100).flushMicros(600_000_000).build());
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "damaged", 1, A, B, C);
    for (int i = 0; i < 100; i++) {
      fixture.write(A, "first", 1, A, B);
    }
    fixture.run(50_000, A, B);
    for (int i = 0; i < 90; i++) {
      fixture.write(A, "second", 1, A, B);
    }
    fixture.run(100_000, A, B);
    continueWithC();
    for (int i = 0; i < 120; i++) {
      fixture.write(C, "new", 1, C);
    }
    fixture.run(50_000, C);
    assertTrue(
        fixture.machines.get(B).disk.corruptVersion(SHARD, Key.utf8("damaged"), new Random(1)));

    fixture.lost = letter -> letter.message() instanceof PaxosMessage;
    fixture.run(2_000_000, B, C);

    assertTrue(fixture.delivered.stream().anyMatch(TransferFixture::isRepairRequest));
    assertTrue(replica(B).shardState().isComplete());
    assertEquals(
        List.of(true, true, false), List.of(has(B, "first"), has(B, "second"), has(B, "new")));
  }

  /// B's rows reflect a slot that C lacks. With them, C would be partial and ignore the rebuild.
  @Test
  void aSurvivorIsRepairedOnlyAfterItHearsOfTheRebuild() {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "damaged", 1, A, B, C);
    fixture.run(500_000, A, B, C);
    fixture.write(A, "later", 1, A, B);
    fixture.run(200_000, A, B);
    assertTrue(
        fixture.machines.get(C).disk.corruptVersion(SHARD, Key.utf8("damaged"), new Random(1)));
    announce(B, rebuilt(B, C));
    fixture.restart(C);

    fixture.run(15_000_000, B, C);

    assertTrue(fixture.leads(B) || fixture.leads(C));
    assertTrue(has(C, "damaged") && has(C, "later"));
  }

  /// C defers B's request until a flush ends, and has begun the new history by then.
  @Test
  void aRepairThatWasDeferredBeforeTheRebuildIsNotSent() {
    fixture.run(1_000_000, A, B, C);
    fixture.machines.get(C).isStuck = true;
    fixture.write(A, "damaged", 1, A, B, C);
    fixture.run(500_000, A, B, C);
    replica(B)
        .damage()
        .found(new CorruptRecord(SHARD, new StateExtent.Versions(RowSpan.ALL), "damaged"));
    fixture.run(50_000, B, C);
    assertTrue(fixture.delivered.stream().anyMatch(TransferFixture::isRepairRequest));
    continueWithC();

    fixture.machines.get(C).isStuck = false;
    fixture.lost = letter -> letter.message() instanceof PaxosMessage;
    fixture.step(C, new Input.Tick());
    fixture.deliver(among(B, C));

    assertEquals(
        Optional.empty(),
        fixture.machines.get(B).state.version(SHARD, Key.utf8("new"), Timestamp.MAX));
  }

  /// A and B go on with the lost history, and only B's requests for state reach the survivor.
  @Test
  void aReplicaThatWasLeftOutKeepsApplyingItsOwnHistory() {
    Key counter = Key.utf8("new");
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "damaged", 1, A, B, C);
    fixture.write(A, new Write.Put(counter, Value.number(1)), A, B, C);
    fixture.run(200_000, A, B, C);
    announce(C, rebuilt(C));
    record(C);
    fixture.lost = letter -> letter.from().equals(C) != letter.to().equals(C);
    fixture.run(2_000_000, A, B, C);
    for (int i = 0; i < 100; i++) {
      fixture.write(C, "new", 1, C);
    }
    fixture.run(100_000, A, B, C);
    assertTrue(
        fixture.machines.get(B).disk.corruptVersion(SHARD, Key.utf8("damaged"), new Random(1)));
    fixture.lost = letter -> letter.message() instanceof PaxosMessage;
    replica(B)
        .damage()
        .found(new CorruptRecord(SHARD, new StateExtent.Versions(RowSpan.ALL), "damaged"));
    fixture.run(100_000, B, C);
    fixture.lost = _ -> false;
    for (int i = 0; i < 200; i++) {
      fixture.write(A, "lost", 1, A, B);
    }

    fixture.write(A, new Write.Add(counter, 1), A, B);
    fixture.run(3_000_000, A, B);

    assertEquals(
        Optional.of(Value.number(2)),
        replica(B).shardState().latest(counter).orElseThrow().value());
  }

  /// A's message is delayed until the rebuilt group has changed its members.
  @Test
  void aLateRepairFromBeforeTheRebuildIsIgnored() {
    fixture.run(1_000_000, A, B, C);
    for (int i = 0; i < 200; i++) {
      fixture.write(A, "lost", 1, A, B);
    }
    fixture.run(200_000, A, B);
    var start = new StateMessage.Cursor.Keys(Key.EMPTY);
    tell(A, StateMessage.SnapshotFetch.ofRepair(SHARD, ballotOfA(0), 1, start));
    var late = (StateMessage.SnapshotChunk) fixture.letters.getLast().message();
    fixture.letters.clear();
    continueWithC();
    addB();
    fixture.restart(C); // A leader would ignore rows of later slots anyway (rule M3).
    replica(C)
        .damage()
        .found(new CorruptRecord(SHARD, new StateExtent.Versions(RowSpan.ALL), "damaged"));
    fixture.step(C, new Input.Tick());
    long slot = fixture.machines.get(C).state.tables(SHARD).orElseThrow().slot();
    var matching =
        new StateMessage.SnapshotChunk(
            SHARD,
            late.ballot(),
            slot,
            start,
            late.sentAtSlot(),
            late.rows(),
            List.of(),
            late.next());
    assertTrue(replica(C).damage().awaits(matching));
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, matching));
    assertFalse(has(C, "lost"));
  }

  @Test
  void aLateOfferFromBeforeTheRebuildIsIgnored() {
    fixture.leaveBehind();
    ShardMetadata lost = fixture.machines.get(A).state.tables(SHARD).orElseThrow();
    announce(C, rebuilt(C));
    announce(C, rebuilt(C).next(List.of(C, B)));

    var offer = new StateMessage.SnapshotOffer(SHARD, new Ballot(1, A), lost);
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, offer));
    fixture.deliver(among(A, C));

    assertFalse(has(C, "k000"));
  }

  /// B answers, is erased, and is a member again when its answer arrives.
  @Test
  void aLateRepairIsIgnoredIfItsSenderIsAMemberAgain() {
    fixture.run(1_000_000, A, B, C);
    fixture.write(A, "k", 1, A, B, C);
    fixture.run(200_000, A, B, C);
    for (int i = 0; i < 200; i++) {
      fixture.write(A, "k", 2, A, B);
    }
    fixture.run(200_000, A, B);
    StateMessage.SnapshotChunk late = fixture.askForRepair(C, B, Key.utf8("k"));
    fixture.letters.clear();
    continueWithC();
    addB();
    fixture.restart(C); // A leader would ignore rows of later slots anyway (rule M3).
    long slot = fixture.askForRepair(C, B, Key.utf8("k")).slot();

    var matching =
        new StateMessage.SnapshotChunk(
            SHARD,
            late.ballot(),
            slot,
            late.after(),
            late.sentAtSlot(),
            late.rows(),
            List.of(),
            late.next());
    fixture.step(C, new Input.Deliver(B, Timestamp.ZERO, matching));

    assertEquals(
        1,
        fixture
            .machines
            .get(C)
            .state
            .version(SHARD, Key.utf8("k"), Timestamp.MAX)
            .orElseThrow()
            .value()
            .get()
            .size());
  }

  @Test
  void aRebuiltGroupStillRepairsDamage() {
    rebuildWithoutB();
    addB();
    assertTrue(fixture.machines.get(C).disk.corruptVersion(SHARD, Key.utf8("new"), new Random(1)));
    fixture.run(2_000_000, B, C);
    assertTrue(has(C, "new"));
  }

  /// If a late offer started a transfer, the new leader's offer would continue it. Its requests
  /// would then name a lost slot in the new ballot, which the leader would count as chosen (rule
  /// M15).
  @Test
  void aLateOfferMakesNoLeaderChooseAlone() {
    fixture.leaveBehind();
    ShardMetadata lost = fixture.machines.get(A).state.tables(SHARD).orElseThrow();
    var late = new StateMessage.SnapshotOffer(SHARD, replica(A).replica().ballot(), lost);
    continueWithC();
    tell(C, new PaxosMessage.ChangeMembers(SHARD, Configuration.REBUILD_STEP, List.of(C, A, B)));
    fixture.run(4_000_000, A, B, C);
    assertEquals(List.of(C, A, B), replica(B).group().configuration().members());
    fixture.run(11_000_000, A, C); // Until C no longer keeps its log for the copies.
    fixture.write(C, "missed", 2_000, A, C);
    fixture.run(200_000, A, C);
    while (replica(C).group().log().slotLast() < lost.slot()) {
      fixture.write(C, "unchosen" + replica(C).group().log().slotLast(), 1, C);
    }
    fixture.letters.clear();
    long applied = fixture.slot(C);

    fixture.step(B, new Input.Deliver(A, Timestamp.ZERO, late));
    fixture.lost = letter -> letter.message() instanceof StateMessage.SnapshotChunk;
    fixture.run(1_000_000, B, C);

    assertTrue(applied < lost.slot());
    assertEquals(applied, fixture.slot(C));
  }

  @Test
  void aLatePieceIsIgnoredIfItsSenderIsAMemberAgain() {
    fixture.leaveBehind();
    ShardMetadata tables = fixture.machines.get(A).state.tables(SHARD).orElseThrow();
    var start = new StateMessage.Cursor.Keys(Key.EMPTY);
    tell(A, new StateMessage.SnapshotFetch(SHARD, ballotOfA(0), tables.slot(), start, 1));
    announce(C, rebuilt(B, C).next(List.of(A, B, C)));
    var offer = new StateMessage.SnapshotOffer(SHARD, ballotOfA(1_001), tables);
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, offer));

    fixture.deliver(letter -> letter.message() instanceof StateMessage.SnapshotChunk);

    assertFalse(has(C, "k000"));
  }

  @Test
  void aLateHeartbeatDoesNotMakeASurvivorLag() {
    fixture.leaveBehind();
    continueWithC();
    fixture.step(
        A, new Input.Deliver(B, Timestamp.ZERO, new PaxosMessage.Rejected(SHARD, Ballot.ZERO)));
    fixture.deliver(letter -> letter.message() instanceof PaxosMessage.Accept);
    assertEquals(0, replica(C).lag());
  }

  @Test
  void aTransferOutlastsTheChangesAroundTheThousandth() {
    fixture.leaveBehind();
    ShardMetadata tables = fixture.machines.get(A).state.tables(SHARD).orElseThrow();
    for (int number : new int[] {999, 1_001}) {
      announce(C, new Configuration(number, List.of(A, B, C), List.of(A, B, C)));
      var offer = new StateMessage.SnapshotOffer(SHARD, ballotOfA(number), tables);
      fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, offer));
    }
    fixture.micros += 1_100_000;
    fixture.step(C, new Input.Tick());

    fixture.deliver(letter -> letter.message() instanceof StateMessage);

    assertTrue(has(C, "k000"));
  }

  /// The sending leader still has a ballot of the previous configuration, which must not be
  /// mistaken for one from before a rebuild.
  @Test
  void theThousandthOrdinaryChangeStopsNoTransfer() {
    fixture.leaveBehind();
    ShardMetadata tables = fixture.machines.get(A).state.tables(SHARD).orElseThrow();
    announce(C, new Configuration(Configuration.REBUILD_STEP, List.of(A, C), List.of(A, B, C)));

    var offer = new StateMessage.SnapshotOffer(SHARD, ballotOfA(999), tables);
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, offer));
    fixture.deliver(among(A, C));

    assertTrue(has(C, "k000"));
  }

  private static Ballot ballotOfA(int configuration) {
    return new Ballot(Ballot.before(configuration).round() + 1, A);
  }

  /// A previous member may have the only state from which the next configuration can begin (rule
  /// N6).
  @Test
  void aMemberBeforeStillSendsItsStateAfterARebuild() {
    fixture.leaveBehind();
    ShardMetadata tables = fixture.machines.get(A).state.tables(SHARD).orElseThrow();
    announce(C, rebuilt(A, C).next(List.of(C, B)));

    var offer =
        new StateMessage.SnapshotOffer(SHARD, ballotOfA(Configuration.REBUILD_STEP), tables);
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, offer));
    fixture.deliver(among(A, C));

    assertTrue(has(C, "k000"));
  }

  /// A server whose replica lags reports that it is unhealthy.
  @Test
  void aSurvivorDoesNotLagBehindLostSlots() {
    fixture.leaveBehind();
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    fixture.deliver(among(A, C).and(letter -> letter.message() instanceof PaxosMessage.Accept));
    assertTrue(replica(C).lag() > 100);
    announce(C, rebuilt(C));
    assertEquals(0, replica(C).lag());
  }

  /// The survivors reuse the offered snapshot's slot for other entries.
  @Test
  void aSurvivorGivesUpATransferThatALostLeaderHasOffered() {
    fixture.leaveBehind();
    ShardMetadata lost = fixture.machines.get(A).state.tables(SHARD).orElseThrow();
    var offer = new StateMessage.SnapshotOffer(SHARD, new Ballot(1, A), lost);
    fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, offer));
    assertFalse(replica(C).flusher().mayFlush());
    announce(C, rebuilt(C));
    assertTrue(replica(C).flusher().mayFlush());
  }

  /// A write of A's first ballot is chosen only with the barrier of its second. Damage keeps C from
  /// applying the addition behind it.
  @Test
  void noSnapshotEndsBetweenAnEntryAndTheBarrierThatChoseIt() {
    fixture.run(1_000_000, A, B, C);
    Key counter = Key.utf8("counter");
    fixture.write(A, new Write.Add(counter, 1), A, B, C);
    fixture.run(500_000, A, B, C);
    fixture.restart(C);
    fixture.machines.get(C).disk.corruptVersion(SHARD, counter, new Random(1));
    fixture.write(A, "old", 1, A);
    fixture.write(A, new Write.Add(counter, 1), A);
    fixture.letters.clear();
    fixture.restart(A);
    for (int i = 0; i < 60; i++) {
      fixture.micros += 50_000;
      fixture.step(A, new Input.Tick());
      fixture.deliver(among(A, C).and(letter -> !(letter.message() instanceof StateMessage)));
      fixture.letters.clear();
    }
    fixture.step(C, new Input.Tick());
    assertTrue(has(C, "old"));
    // A repair also postpones flushes, but only until it gives up.
    replica(C).damage().abandon();
    var out = new Effects();
    replica(C).flusher().flushIfDue(fixture.now(), out);
    assertEquals(List.of(), out.flushes());
    assertTrue(replica(C).shardState().barrier().isBelow(replica(C).group().logBallot()));
    assertTrue(
        fixture.machines.get(C).state.version(SHARD, Key.utf8("old"), Timestamp.MAX).isEmpty());

    fixture.run(5_000_000, A, C);
    assertTrue(
        fixture.machines.get(C).state.version(SHARD, Key.utf8("old"), Timestamp.MAX).isPresent());
  }
}
