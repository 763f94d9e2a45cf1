package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static meridian.shard.TransferFixture.among;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Decision;
import meridian.entry.Parcel;
import meridian.model.ChangeCursor;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Message;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.model.Write;
import meridian.node.DiskSpaceLevel;
import meridian.node.Input;
import meridian.paxos.Log;
import meridian.paxos.PaxosMessage;
import meridian.shard.TransferFixture.Letter;
import meridian.simulate.kernel.Machine;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Migrations by reference that meet rebuilds, elections, transfers, watches and other features.
@Tag("slow")
class ParcelMeetingsTest {
  private static final ShardId TARGET = new ShardId(2);
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final KeyRange MOVED = KeyRange.from(Key.utf8("m"));
  private static final KeyRange KEPT = KeyRange.of(Key.EMPTY, MOVED.start());
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final ShardMap SPLIT =
      TransferFixture.LAYOUT.map().planning(new Migrations.Plan(SHARD, TARGET, MOVED, ALL));

  private TransferFixture fixture = new TransferFixture(Tuning.DEFAULT);

  private void start() {
    fixture.run(1_000_000, A, B, C);
    put(SHARD, "a", 1);
    put(SHARD, "x", 1);
    fixture.run(200_000, A, B, C);
  }

  private void put(ShardId shard, String key, long value) {
    fixture.vote(A, new Write.Put(Key.utf8(key), Value.number(value)), List.of(shard), A, B, C);
  }

  private void announce(ShardMap map) {
    var mapped = new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), Map.of());
    fixture.machines.keySet().forEach(node -> fixture.step(node, mapped));
  }

  /// Lets all replicas of the target log the plan, and holds the migration there.
  private void planSplit() {
    fixture.lost = is(ParticipantMessage.CopyKeys.class);
    announce(SPLIT);
    runUntil(() -> ALL.stream().allMatch(node -> target(node).shardState().map().isPresent()));
  }

  private ShardMap loggedMap() {
    return target(A).shardState().map().orElseThrow();
  }

  private ShardMap plannedMerge() {
    return loggedMap().planning(new Migrations.Plan(SHARD, TARGET, KEPT, List.of()));
  }

  private void tell(NodeId node, Message message) {
    NodeId from = message instanceof PaxosMessage ? A : COORDINATOR;
    fixture.step(node, new Input.Deliver(from, Timestamp.ZERO, message));
  }

  private ShardReplica source(NodeId node) {
    return fixture.machines.get(node).replica();
  }

  private ShardReplica target(NodeId node) {
    return fixture.machines.get(node).node.replica(TARGET).orElseThrow();
  }

  private List<Parcel> parcels(NodeId node) {
    return fixture.machines.get(node).state.parcels();
  }

  private void runUntil(BooleanSupplier isDone) {
    runUntil(isDone, A, B, C);
  }

  private void runUntil(BooleanSupplier isDone, NodeId... nodes) {
    for (int step = 0; step < 600 && !isDone.getAsBoolean(); step++) {
      fixture.run(50_000, nodes);
    }
    assertTrue(isDone.getAsBoolean(), "the condition was not reached in 30 seconds");
  }

  private void awaitOwnership(KeyRange keys, NodeId... nodes) {
    runUntil(() -> Stream.of(nodes).allMatch(node -> target(node).shard().range().covers(keys)));
  }

  private Optional<Value> value(NodeId node, String key) {
    return target(node).shardState().latest(Key.utf8(key)).flatMap(Version::value);
  }

  private void assertValue(String key, long expected, NodeId... nodes) {
    for (NodeId node : nodes) {
      assertEquals(Optional.of(Value.number(expected)), value(node, key), key + " on " + node);
    }
  }

  private <M> Stream<M> delivered(Class<M> type) {
    return fixture.delivered.stream().map(Letter::message).filter(type::isInstance).map(type::cast);
  }

  private long copiedRows() {
    return delivered(ParticipantMessage.CopyKeys.class)
        .mapToLong(copy -> copy.piece().rows().size())
        .sum();
  }

  private static Predicate<Letter> ofShard(ShardId shard, NodeId to) {
    return letter ->
        letter.to().equals(to)
            && letter.message() instanceof PaxosMessage m
            && m.shard().equals(shard);
  }

  private static Predicate<Letter> is(Class<?> type) {
    return letter -> type.isInstance(letter.message());
  }

  private static Predicate<Letter> chunksOfTarget() {
    return letter ->
        letter.message() instanceof StateMessage.SnapshotChunk m && m.shard().equals(TARGET);
  }

  private Timestamp clock() {
    return Timestamp.ofMicros(fixture.now().wallMicros());
  }

  /// Completes a split of which C has the parcel, but not the target's entries.
  private void splitWithoutTargetOnC() {
    start();
    planSplit();
    fixture.lost = ofShard(TARGET, C);
    awaitOwnership(MOVED, A, B);
    assertEquals(1, parcels(C).size());
  }

  private void rebuildFromC(ShardMap recorded) {
    assertEquals(StateMessage.Condition.WHOLE, target(C).condition());
    fixture.lost = _ -> false;
    var rebuilt = new Configuration(Configuration.REBUILD_STEP, List.of(C), List.of());
    tell(C, new PaxosMessage.Members(TARGET, KeyRange.NONE, 0, rebuilt, PaxosMessage.Wish.KNOW));
    var numbers = Map.of(TARGET, rebuilt.number());
    fixture.step(
        C, new Input.Mapped(recorded, List.of(A), Optional.empty(), Optional.empty(), numbers));
  }

  /// Runs C until it leads the target, but not until its barrier is durable.
  private void electCWithoutBarrier() {
    for (int step = 0; step < 200 && target(C).group().leading().isEmpty(); step++) {
      fixture.micros += 50_000;
      fixture.step(C, new Input.Tick());
      fixture.deliver(among(C).and(is(PaxosMessage.Accepted.class).negate()));
    }
    assertTrue(target(C).group().mayPropose());
    assertFalse(target(C).group().barrierChosen());
  }

  @Test
  void aSurvivorAttachesTheParcelOfALostSplit() {
    splitWithoutTargetOnC();
    rebuildFromC(loggedMap());
    runUntil(() -> target(C).shard().range().covers(MOVED), C);
    assertValue("x", 1, C);
  }

  @Test
  void aSurvivorThatTicksBeforeItsBarrierIsChosenAttachesTheParcel() {
    splitWithoutTargetOnC();
    rebuildFromC(loggedMap());
    electCWithoutBarrier();
    fixture.micros += 5_000;
    fixture.step(C, new Input.Tick());
    runUntil(() -> target(C).shard().range().covers(MOVED), C);
    assertValue("x", 1, C);
  }

  @Test
  void aHandoffThatArrivesBeforeTheSurvivorsBarrierIsChosenAttachesTheParcel() {
    splitWithoutTargetOnC();
    var handoff = delivered(ParticipantMessage.KeysMigrated.class).findFirst().orElseThrow();
    rebuildFromC(SPLIT);
    electCWithoutBarrier();
    for (int attempt = 0; attempt < 4; attempt++) {
      fixture.step(C, new Input.Deliver(A, Timestamp.ZERO, handoff));
      fixture.run(200_000, C);
    }
    assertEquals(MOVED, target(C).shard().range());
    assertValue("x", 1, C);
  }

  @Test
  void aSurvivorAttachesTheParcelsOfTwoLostMigrations() {
    splitWithoutTargetOnC();
    announce(plannedMerge());
    awaitOwnership(KeyRange.ALL, A, B);
    assertEquals(2, parcels(C).size());
    rebuildFromC(loggedMap());
    runUntil(() -> target(C).shard().range().equals(KeyRange.ALL), C);
    assertValue("a", 1, C);
    assertValue("x", 1, C);
  }

  @Test
  void theHolderOfAParcelIsElectedAlthoughOnlyAnotherReplicaHasTheEntry() {
    start();
    planSplit();
    fixture.lost =
        fixture
            .losingParcel(C)
            .or(ofShard(TARGET, B))
            .or(is(ParticipantMessage.KeysMigrated.class));
    runUntil(() -> target(A).shardState().attachedSlot() > 0);
    fixture.lost = fixture.losingParcel(C);
    runUntil(() -> target(C).shardState().attachedSlot() > 0, B, C);
    assertValue("x", 1, B, C);
  }

  @Test
  void twoReplicasWithDifferentParcelsElectALeaderBeforeTheHandoff() {
    failWithDifferentParcels(false);
  }

  @Test
  void twoReplicasWithDifferentParcelsElectALeaderAfterTheHandoff() {
    failWithDifferentParcels(true);
  }

  /// A and B hold the first parcel. A second one would be held by A and C, since each of B and C
  /// passes the other seal with a snapshot. Then A fails.
  private void failWithDifferentParcels(boolean isHandedOff) {
    fixture = new TransferFixture();
    fixture.machines.values().forEach(machine -> machine.disk.limitArchive(0));
    start();
    planSplit();
    Predicate<Letter> slow = ofShard(TARGET, B).or(chunksOfTarget());
    Predicate<Letter> acknowledgments =
        letter ->
            letter.message() instanceof ParticipantMessage.TargetReply m
                && delivered(ParticipantMessage.AttachKeys.class)
                    .anyMatch(offer -> offer.id() == m.id());
    fixture.lost = slow.or(acknowledgments).or(fixture.losingParcel(C));
    runUntil(() -> target(A).shardState().attachedSlot() > 0);
    long first = target(A).shardState().attachedSlot();
    fixture.run(4_500_000, A, B, C);
    fixture.lost = slow;
    runUntil(() -> fixture.slot(C) >= fixture.slot(A) - 1);
    fixture.lost = slow.or(ofShard(SHARD, B)).or(acknowledgments.and(_ -> !isHandedOff));
    if (isHandedOff) {
      awaitOwnership(MOVED, A);
    } else {
      fixture.lost = fixture.lost.or(is(ParticipantMessage.KeysMigrated.class));
      runUntil(() -> copiedRows() > 0 || target(A).shardState().attachedSlot() > first);
    }
    fixture.run(1_500_000, A, B, C);

    fixture.lost = _ -> false;
    fixture.run(30_000_000, B, C);
    assertTrue(fixture.leads(B) || fixture.leads(C));
    assertTrue(
        Stream.of(B, C).anyMatch(node -> target(node).group().leading().isPresent()),
        "no leader in 30 seconds: %s; %s".formatted(progress(B), progress(C)));
  }

  private String progress(NodeId node) {
    return "%s holds the parcels %s, has applied slot %s of %s chosen ones, and has flushed %s"
        .formatted(
            node,
            parcels(node).stream().map(Parcel::slot).toList(),
            target(node).replica().applied(),
            target(node).replica().acceptor().chosenThrough(),
            target(node).flusher().flushedMetadata().slot());
  }

  /// Pins the target's leader to C, and returns how long writes fail in the next ten seconds.
  private long millisWithoutWritesAfterPinningC() {
    awaitOwnership(MOVED, A, B);
    announce(loggedMap());
    ALL.forEach(node -> tell(node, new ParticipantMessage.PinLeader(TARGET, C)));
    long millis = 0;
    for (int step = 0; step < 200; step++) {
      fixture.run(50_000, A, B, C);
      NodeId leader =
          ALL.stream().filter(node -> target(node).group().mayPropose()).findAny().orElse(A);
      TxnId txn = fixture.vote(leader, new Write.Add(Key.utf8("n"), 1), List.of(TARGET), A, B, C);
      boolean isCommitted =
          target(leader)
              .shardState()
              .versions()
              .outcome(txn)
              .filter(outcome -> outcome.decision() instanceof Decision.Commit)
              .isPresent();
      millis += isCommitted ? 0 : 50;
    }
    return millis;
  }

  @Test
  void aHandoverToAReplicaWithTheParcelIsQuick() {
    start();
    announce(SPLIT);
    long millis = millisWithoutWritesAfterPinningC();
    assertTrue(millis <= 200, "writes failed for " + millis + " ms");
    assertTrue(target(C).group().leading().isPresent());
  }

  @Test
  void aLeaderDoesNotHandOverToAReplicaThatWaitsForItsParcel() {
    start();
    fixture.lost = fixture.losingParcel(C).or(is(StateMessage.SnapshotFetch.class));
    announce(SPLIT);
    long millis = millisWithoutWritesAfterPinningC();
    assertTrue(millis <= 200, "writes failed for " + millis + " ms");
  }

  @Test
  void aLeaderDoesNotHandOverToAReplicaThatFetchesItsKeys() {
    fixture = new TransferFixture(TransferFixture.FORGETFUL);
    start();
    for (int i = 0; i < 300; i++) {
      fixture.write(A, "y" + i, 64, A, B, C);
    }
    fixture.lost = fixture.losingParcel(C);
    fixture.machines.get(C).isSlow = true;
    announce(SPLIT);
    runUntil(() -> !target(C).shardState().isComplete());
    long millis = millisWithoutWritesAfterPinningC();
    assertEquals(0, target(C).shardState().attachedSlot(), "the fetch has ended too soon");
    assertTrue(millis <= 200, "writes failed for " + millis + " ms");
  }

  /// A copy cannot proceed without space either, and needs much more of it.
  @Test
  void aBriefLackOfSpaceDoesNotTurnASplitIntoACopy() {
    start();
    planSplit();
    ALL.forEach(node -> fixture.step(node, new Input.RoomLeft(DiskSpaceLevel.SCARCE)));
    fixture.lost = _ -> false;
    fixture.run(2_000_000, A, B, C);
    assertFalse(target(A).shardState().hasAnyKeyIn(MOVED));
    ALL.forEach(node -> fixture.step(node, new Input.RoomLeft(DiskSpaceLevel.ENOUGH)));
    awaitOwnership(MOVED, A, B, C);
    assertValue("x", 1, A, B, C);
    assertEquals(0, copiedRows());
  }

  @Test
  void aLedgerThatStartsBeforeATrimIsFlushedKeepsNoTrimmedRow() {
    start();
    announce(SPLIT);
    runUntil(() -> target(A).shardState().attachedSlot() > 0);
    fixture.machines.get(A).isStuck = true;
    fixture.run(300_000, A, B, C);
    fixture.machines.values().forEach(machine -> machine.host.features = _ -> true);
    fixture.run(300_000, A, B, C);
    fixture.machines.get(A).isStuck = false;
    fixture.run(2_000_000, A, B, C);

    Set<Key> recorded = new TreeSet<>();
    Log log = source(A).group().log();
    for (long slot = log.slotFirst(); slot <= log.slotLast(); slot++) {
      if (log.get(slot).command() instanceof Command.BaseRows page) {
        page.rows().forEach(row -> recorded.add(row.key()));
      }
    }
    assertFalse(source(A).shardState().hasAnyKeyIn(MOVED));
    assertEquals(Set.of(Key.utf8("a")), recorded);
  }

  @Test
  void aWatchResumesAtTheTargetWithEveryChange() {
    start();
    Timestamp cursor = clock();
    fixture.run(50_000, A, B, C);
    planSplit();
    put(SHARD, "x", 2);
    put(SHARD, "y", 1);
    fixture.lost = _ -> false;
    runUntil(() -> delivered(ParticipantMessage.TargetReply.class).anyMatch(m -> m.isDone()));
    fixture.write(A, new Write.DeleteRange(KeyRange.from(Key.utf8("y"))), A, B, C);
    awaitOwnership(MOVED, A, B, C);
    put(TARGET, "x", 3);
    fixture.run(1_000_000, A, B, C);

    for (NodeId node : ALL) {
      fixture.delivered.clear();
      tell(
          node,
          new ParticipantMessage.ChangesRequest(
              TARGET,
              1,
              new WatchSpec(MOVED, true, false),
              ChangeCursor.after(cursor),
              Timestamp.MAX,
              1_000_000,
              Limits.PAGE_BYTES_MAX));
      fixture.run(100_000, A, B, C);
      List<String> changes = new ArrayList<>();
      delivered(CoordinatorMessage.ChangesReply.class)
          .flatMap(reply -> reply.page().changes().stream())
          .forEach(
              change ->
                  changes.add(
                      change.key().toUtf8() + "=" + change.value().map(Value::toUtf8).orElse("")));
      assertEquals(List.of("x=2", "y=1", "y=", "x=3"), changes, node.toString());
    }
    assertEquals(0, copiedRows());
  }

  @Test
  void aKeyWhoseDeadlinePassesWhileItIsClosedExpiresAtTheTarget() {
    start();
    planSplit();
    fixture.lost = is(ParticipantMessage.AttachKeys.class);
    runUntil(() -> delivered(ParticipantMessage.TargetReply.class).anyMatch(m -> m.isDone()));
    fixture.write(A, new Write.Put(Key.utf8("t"), Value.EMPTY, new Lifetime.Ttl(300)), A, B, C);
    fixture.run(600_000, A, B, C);
    assertTrue(source(A).shardState().latest(Key.utf8("t")).flatMap(Version::value).isPresent());
    fixture.lost = _ -> false;
    awaitOwnership(MOVED, A, B, C);
    fixture.run(500_000, A, B, C);
    ALL.forEach(node -> assertEquals(Optional.empty(), value(node, "t")));
    assertEquals(0, copiedRows());
  }

  @Test
  void aParcelWaitsForAPreparedWrite() {
    start();
    planSplit();
    var write = new Write.Put(Key.utf8("x"), Value.number(2));
    TxnId txn = fixture.vote(A, write, List.of(SHARD, new ShardId(9)), A, B, C);
    fixture.lost = _ -> false;
    fixture.run(2_000_000, A, B, C);
    assertEquals(List.of(), parcels(A));
    tell(A, new ParticipantMessage.Decided(SHARD, txn, new Decision.Commit(clock())));
    awaitOwnership(MOVED, A, B, C);
    assertValue("x", 2, A, B, C);
    assertEquals(0, copiedRows());
  }

  @Test
  void allMembersAreReplacedOnARequestThatArrivesDuringTheAttachment() {
    start();
    planSplit();
    fixture.lost = _ -> false;
    fixture.machines.get(A).isSlow = true;
    runUntil(() -> target(A).flusher().isFlushing(StateFlusher.FlushKind.ATTACH));
    fixture.machines.get(A).isStuck = true;
    List<NodeId> next = List.of(new NodeId(4), new NodeId(5), new NodeId(6));
    next.forEach(node -> fixture.machines.put(node, fixture.new Machine(node, fixture.now())));
    NodeId[] all = fixture.machines.keySet().toArray(NodeId[]::new);
    tell(
        A,
        new PaxosMessage.ChangeMembers(TARGET, target(A).group().configuration().number(), next));
    fixture.run(500_000, all);
    fixture.machines.get(A).isStuck = false;
    runUntil(
        () ->
            next.stream().anyMatch(node -> target(node).group().leading().isPresent())
                && next.stream().allMatch(node -> target(node).shardState().attachedSlot() > 0),
        all);
    assertValue("x", 1, next.toArray(NodeId[]::new));
  }

  /// The snapshot's slot precedes the attachment, and its rows include later writes.
  @Test
  void anAttachmentThatIsReplayedOverASnapshotUndoesNoWrite() {
    fixture = new TransferFixture();
    fixture.machines.values().forEach(machine -> machine.disk.limitArchive(0));
    start();
    planSplit();
    fixture.lost = is(ParticipantMessage.CopyKeys.class).or(ofShard(TARGET, C));
    fixture.run(12_000_000, A, B, C);
    fixture.lost = is(ParticipantMessage.CopyKeys.class).or(chunksOfTarget());
    runUntil(() -> delivered(StateMessage.SnapshotFetch.class).findAny().isPresent());
    fixture.lost = chunksOfTarget();
    awaitOwnership(MOVED, A, B);
    fixture.vote(A, new Write.Add(Key.utf8("x"), 1), List.of(TARGET), A, B, C);
    put(TARGET, "y", 1);
    fixture.run(200_000, A, B, C);
    fixture.lost = _ -> false;
    awaitOwnership(MOVED, C);
    fixture.run(500_000, A, B, C);
    assertValue("x", 2, C);
    assertValue("y", 1, C);
    assertTrue(
        delivered(StateMessage.SnapshotChunk.class)
            .anyMatch(chunk -> chunk.slot() < target(C).shardState().attachedSlot()));
  }

  /// After the restart, B no longer knows that its stored rows include the attachment.
  @Test
  void aRepairAfterARestartBetweenAnAttachmentAndTheNextFlushLosesNothing() {
    fixture = new TransferFixture();
    start();
    put(SHARD, "y", 1);
    planSplit();
    fixture.machines.get(B).isSlow = true;
    Predicate<Letter> onlyCRepairs =
        fixture.losingParcel(C).or(chunksOfTarget().and(letter -> !letter.from().equals(C)));
    fixture.lost = onlyCRepairs;
    runUntil(() -> target(B).flusher().isFlushing(StateFlusher.FlushKind.ATTACH));
    fixture.endFlush(B);
    fixture.machines.get(B).flushes.clear();
    fixture.machines.get(B).isSlow = false;
    fixture.restart(B);
    Key damaged = Key.utf8("x");
    assertTrue(fixture.machines.get(B).disk.corruptVersion(TARGET, damaged, new Random(0)));
    target(B)
        .damage()
        .found(assertThrows(CorruptRecord.class, () -> target(B).shardState().latest(damaged)));
    fixture.lost = onlyCRepairs.or(ofShard(TARGET, B));
    runUntil(() -> target(B).damage().repairsStored() > 0);
    fixture.lost = _ -> false;
    awaitOwnership(MOVED, A, B, C);
    fixture.restart(B);
    fixture.run(5_000_000, A, B, C);
    assertValue("x", 1, A, B, C);
    assertValue("y", 1, A, B, C);
  }

  @Test
  void aReplicaFetchesKeysThatItsPeersHaveAlreadyPassedOn() {
    start();
    put(SHARD, "n", 1);
    fixture.lost = fixture.losingParcel(C);
    announce(SPLIT);
    awaitOwnership(MOVED, A, B);
    var third = new ShardId(3);
    KeyRange last = KeyRange.from(Key.utf8("w"));
    announce(loggedMap().planning(new Migrations.Plan(TARGET, third, last, ALL)));
    ShardReplica thirdOnC = fixture.machines.get(C).node.replica(third).orElseThrow();
    runUntil(() -> thirdOnC.shard().range().equals(last));
    fixture.run(1_000_000, A, B, C);
    assertValue("n", 1, A, B, C);
    assertFalse(target(C).shardState().hasAnyKeyIn(last));
    assertEquals(
        Optional.of(Value.number(1)),
        thirdOnC.shardState().latest(Key.utf8("x")).flatMap(Version::value));
  }
}
