package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static meridian.shard.TransferFixture.among;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.entry.Parcel;
import meridian.model.Key;
import meridian.model.KeyRange;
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
import meridian.shard.TransferFixture.Letter;
import meridian.simulate.kernel.Machine;
import meridian.state.StateMessage;
import meridian.storage.Feature;
import meridian.storage.StateStore;
import meridian.storage.Version;
import org.junit.jupiter.api.Test;

/// Rules H16 to H18: migrations by reference, on three nodes.
class ParcelTest {
  private static final ShardId TARGET = new ShardId(2);
  private static final KeyRange MOVED = KeyRange.from(Key.utf8("m"));
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final ShardMap SPLIT =
      TransferFixture.LAYOUT.map().planning(new Migrations.Plan(SHARD, TARGET, MOVED, ALL));

  private TransferFixture fixture = new TransferFixture(Tuning.DEFAULT);

  /// The longest series of refused writes.
  private int refusedWritesMax;

  private void start() {
    fixture.run(1_000_000, A, B, C);
    put("a", 1);
    put("x", 1);
  }

  private void put(String key, long value) {
    fixture.write(A, new Write.Put(Key.utf8(key), Value.number(value)), A, B, C);
  }

  private void announce(ShardMap map) {
    var mapped = new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), Map.of());
    fixture.machines.keySet().forEach(node -> fixture.step(node, mapped));
  }

  private ShardReplica target(NodeId node) {
    return fixture.machines.get(node).node.replica(TARGET).orElseThrow();
  }

  private void runUntil(BooleanSupplier isDone, NodeId... nodes) {
    for (int step = 0; step < 400 && !isDone.getAsBoolean(); step++) {
      fixture.run(50_000, nodes);
    }
    assertTrue(isDone.getAsBoolean(), "the condition was not reached in 20 seconds");
  }

  private boolean owns(NodeId node) {
    return target(node).shard().range().covers(MOVED);
  }

  private void awaitOwnership(NodeId... nodes) {
    runUntil(() -> Stream.of(nodes).allMatch(this::owns), nodes);
  }

  private Optional<Value> value(NodeId node, String key) {
    return target(node).shardState().latest(Key.utf8(key)).flatMap(Version::value);
  }

  private void assertValue(String key, long expected, NodeId... nodes) {
    for (NodeId node : nodes) {
      assertEquals(Optional.of(Value.number(expected)), value(node, key), node.toString());
    }
  }

  private <M> List<M> delivered(Class<M> type) {
    return fixture.delivered.stream()
        .map(Letter::message)
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }

  private long copiedRows() {
    return delivered(ParticipantMessage.CopyKeys.class).stream()
        .mapToLong(copy -> copy.piece().rows().size())
        .sum();
  }

  private static Predicate<Letter> is(Class<?> type) {
    return letter -> type.isInstance(letter.message());
  }

  private void deliverTo(NodeId node, Message message) {
    fixture.step(node, new Input.Deliver(A, Timestamp.ZERO, message));
  }

  @Test
  void aSplitAndAMergeCopyNoRowAndKeepTheHistory() {
    start();
    Version first =
        fixture.machines.get(A).replica().shardState().latest(Key.utf8("x")).orElseThrow();
    fixture.run(11_000_000, A, B, C);
    put("x", 2);

    announce(SPLIT);
    awaitOwnership(A, B, C);
    fixture.run(500_000, A, B, C);

    assertValue("x", 2, A, B, C);
    for (NodeId node : ALL) {
      Version old =
          target(node).shardState().versions().asOf(Key.utf8("x"), first.ts()).orElseThrow();
      assertEquals(first.value(), old.value());
      assertEquals(target(node).shardState().attachedSlot(), old.slot());
      assertFalse(fixture.machines.get(node).replica().shardState().hasAnyKeyIn(MOVED));
    }
    ShardMap split = target(A).shardState().map().orElseThrow();
    announce(
        split.planning(
            new Migrations.Plan(SHARD, TARGET, KeyRange.of(Key.EMPTY, MOVED.start()), List.of())));
    runUntil(
        () -> ALL.stream().allMatch(node -> target(node).shard().range().equals(KeyRange.ALL)),
        A,
        B,
        C);
    fixture.run(101_000_000, A, B, C);
    ALL.forEach(fixture::restart);

    assertValue("a", 1, A, B, C);
    assertValue("x", 2, A, B, C);
    assertEquals(0, copiedRows());
    ALL.forEach(node -> assertEquals(List.of(), fixture.machines.get(node).state.parcels()));
  }

  @Test
  void aParcelHasTheMemtableThatIsBeingFlushedAndNoLaterWrite() {
    fixture = new TransferFixture();
    start();
    fixture.machines.get(C).isStuck = true;
    put("y", 1);
    fixture.run(50_000, A, B, C);
    put("z", 1);
    announce(SPLIT);
    runUntil(() -> owns(A), A, B, C);
    fixture.machines.get(C).isStuck = false;
    awaitOwnership(A, B, C);

    assertValue("y", 1, C);
    assertValue("z", 1, C);
    assertFalse(fixture.delivered.stream().anyMatch(TransferFixture::isRepairRequest));
  }

  @Test
  void aParcelOutlastsAFlushBeforeItsAttachment() {
    fixture = new TransferFixture();
    start();
    fixture.lost = is(ParticipantMessage.AttachKeys.class);
    announce(SPLIT);
    StateStore state = fixture.machines.get(C).state;
    runUntil(() -> !state.parcels().isEmpty(), A, B, C);
    List<Parcel> sealed = state.parcels();
    long before = target(C).shardState().slot();
    deliverTo(A, new PaxosMessage.TransferLeader(TARGET, B));
    fixture.run(500_000, A, B, C);
    assertTrue(target(C).shardState().slot() > before);
    assertEquals(sealed, state.parcels());
  }

  @Test
  void rangeTombstonesMoveWithTheKeysAndAreSwept() {
    start();
    fixture.lost = is(ParticipantMessage.CopyKeys.class);
    announce(SPLIT);
    runUntil(() -> target(A).shardState().map().isPresent(), A, B, C);
    fixture.lost = _ -> false;
    List<Parcel> parcels = new ArrayList<>();
    for (int round = 0; round < 400 && parcels.isEmpty(); round++) {
      // Two deletions of one range, too recent to be swept.
      for (int i = 0; i < 2; i++) {
        put("w" + round + "-" + i, 1);
        fixture.write(A, new Write.DeleteRange(KeyRange.of(Key.utf8("b"), Key.utf8("x"))), A, B, C);
      }
      fixture.micros += 6_000;
      ALL.forEach(node -> fixture.step(node, new Input.Tick()));
      fixture.deliver(among(A, B, C));
      parcels.addAll(fixture.machines.get(A).state.parcels());
    }
    awaitOwnership(A, B, C);
    assertTrue(parcels.getFirst().tombstones().size() > 1, parcels.toString());

    for (int pass = 0; pass < 2; pass++) {
      for (NodeId node : ALL) {
        List<Key> live = new ArrayList<>();
        target(node)
            .shardState()
            .scan(
                KeyRange.ALL, false, (key, version) -> version.value().isEmpty() || live.add(key));
        assertEquals(List.of(Key.utf8("x")), live);
      }
      fixture.run(1_000_000, A, B, C);
    }
    assertTrue(target(B).shardState().versions().tombstones().isEmpty());
  }

  @Test
  void aReplicaWithoutTheParcelFetchesTheKeysAndCannotLeadBefore() {
    start();
    fixture.lost = fixture.losingParcel(C);
    announce(SPLIT);
    runUntil(() -> owns(A), A, B, C);

    assertEquals(StateMessage.Condition.IN_PIECES, target(C).condition());
    List<LogEntry> suffix = List.of(target(C).group().log().get(target(C).replica().applied() + 1));
    assertEquals(
        Optional.empty(),
        target(C).adoptable(Ballot.ZERO, suffix, new TreeMap<>(), fixture.now(), new Effects()));
    awaitOwnership(A, B, C);

    assertValue("x", 1, C);
    assertEquals(StateMessage.Condition.WHOLE, target(C).condition());
  }

  @Test
  void aFetchWaitsForAPeerThatHasAttachedTheParcel() {
    fixture = new TransferFixture(); // A replica answers only once it has flushed.
    start();
    fixture.lost = fixture.losingParcel(C).or(is(ParticipantMessage.AttachKeys.class));
    announce(SPLIT);
    runUntil(() -> !fixture.machines.get(B).state.parcels().isEmpty(), A, B, C);
    // B applies the entries before the attachment, and answers repairs from that state.
    fixture.lost =
        fixture
            .losingParcel(C)
            .or(letter -> letter.from().equals(A) && letter.message() instanceof StateMessage)
            .or(
                letter ->
                    letter.to().equals(B)
                        && letter.message() instanceof PaxosMessage.Accept m
                        && m.shard().equals(TARGET)
                        && m.entries().stream()
                            .anyMatch(entry -> entry.command() instanceof Command.Attach));
    fixture.run(6_000_000, A, B, C);
    assertTrue(owns(A));
    assertFalse(owns(C));

    fixture.lost = fixture.losingParcel(C);
    awaitOwnership(A, B, C);
    assertValue("x", 1, A, B, C);
  }

  @Test
  void keysAreCopiedWithoutASealWhileAMemberIsDown() {
    start();
    fixture.run(2_000_000, A, B);
    announce(SPLIT);
    awaitOwnership(A, B);

    assertTrue(copiedRows() > 0);
    assertEquals(List.of(), delivered(ParticipantMessage.ParcelStored.class));
    assertValue("x", 1, A, B);
  }

  /// Rule H19.
  @Test
  void aSlowFollowerDoesNotKeepTheKeysClosed() {
    splitWithSlowFollower();

    assertTrue(
        delivered(ParticipantMessage.ParcelStored.class).stream().anyMatch(m -> m.isDeclined()));
    assertTrue(copiedRows() > 0);
    assertTrue(refusedWritesMax <= 6, () -> refusedWritesMax + " writes in a row were refused");
  }

  /// Release 0.5.0 would take a refusal for a stored parcel.
  @Test
  void noSealIsDeclinedBeforeTheUpgradeIsFinished() {
    ALL.forEach(node -> fixture.machines.get(node).host.features = Feature.VERSION_5::equals);
    splitWithSlowFollower();

    assertFalse(delivered(ParticipantMessage.ParcelStored.class).isEmpty());
    assertTrue(
        delivered(ParticipantMessage.ParcelStored.class).stream().noneMatch(m -> m.isDeclined()));
  }

  /// Writes a moving key every 50 ms, while C takes four seconds for each flush.
  private void splitWithSlowFollower() {
    start();
    fixture.machines.get(C).isStuck = true;
    runUntil(() -> fixture.machines.get(C).replica().flusher().isFlushing(), A, B, C);
    fixture.run(4_000_000, A, B, C);
    fixture.endFlush(C);
    announce(SPLIT);
    int refused = 0;
    for (int step = 1; step < 600 && !owns(A); step++) {
      TxnId txn = fixture.write(A, new Write.Put(Key.utf8("x"), Value.number(step)), A, B, C);
      boolean isCommitted =
          fixture
              .machines
              .get(A)
              .replica()
              .shardState()
              .versions()
              .outcome(txn)
              .filter(outcome -> outcome.decision() instanceof Decision.Commit)
              .isPresent();
      refused = isCommitted ? 0 : refused + 1;
      refusedWritesMax = Math.max(refusedWritesMax, refused);
      fixture.run(50_000, A, B, C);
      if (step % 80 == 0) {
        fixture.endFlush(C);
      }
    }
    assertTrue(owns(A));
  }

  @Test
  void aParcelThatAMemberLacksIsNotAttached() {
    start();
    fixture.lost = is(ParticipantMessage.AttachKeys.class);
    announce(SPLIT);
    runUntil(() -> !fixture.machines.get(A).state.parcels().isEmpty(), A, B, C);
    long parcel = fixture.machines.get(A).state.parcels().getFirst().id();

    deliverTo(
        A,
        new ParticipantMessage.AttachKeys(
            TARGET, SHARD, 7, 0, parcel, List.of(A, B, new NodeId(4)), Ballot.ZERO));
    fixture.run(200_000, A, B, C);

    assertEquals(0, target(A).shardState().attachedSeal());
  }

  @Test
  void aDelayedOfferUndoesNoLaterParcel() {
    assertThatADelayedOfferUndoesNothing(1);
  }

  @Test
  void aDelayedOfferUndoesNoCopy() {
    assertThatADelayedOfferUndoesNothing(2);
  }

  /// Lets offers time out, writes in between, and delivers the first offer just before the handoff.
  private void assertThatADelayedOfferUndoesNothing(int lostOffers) {
    start();
    List<ParticipantMessage.AttachKeys> offers = new ArrayList<>();
    fixture.lost =
        letter -> {
          if (letter.message() instanceof ParticipantMessage.AttachKeys offer) {
            if (offers.size() < lostOffers
                && offers.stream().noneMatch(one -> one.parcel() == offer.parcel())) {
              offers.add(offer);
            }
            return offers.stream().anyMatch(one -> one.parcel() == offer.parcel());
          }
          return letter.message() instanceof ParticipantMessage.KeysMigrated;
        };
    announce(SPLIT);
    runUntil(() -> !offers.isEmpty(), A, B, C);
    fixture.run(3_500_000, A, B, C);
    put("x", 2);
    runUntil(() -> !fixture.machines.get(A).replica().shard().range().overlaps(MOVED), A, B, C);
    assertEquals(lostOffers == 2, copiedRows() > 0);

    deliverTo(A, offers.getFirst());
    fixture.run(200_000, A, B, C);
    assertValue("x", 2, A);
    fixture.lost = _ -> false;
    awaitOwnership(A, B, C);

    assertValue("x", 2, A, B, C);
  }

  @Test
  void noParcelReplacesRowsThatWereCopiedAfterAnother() {
    start();
    fixture.lost =
        letter ->
            letter.message() instanceof ParticipantMessage.TargetReply
                && target(A).shardState().attachedSeal() > 0;
    announce(SPLIT);
    runUntil(() -> target(A).shardState().attachedSeal() > 0, A, B, C);

    var row =
        new Command.Import.Row(
            Key.utf8("x"),
            Timestamp.ofMicros(fixture.now().wallMicros()),
            Optional.of(Value.number(2)));
    deliverTo(
        A,
        new ParticipantMessage.CopyKeys(
            TARGET, SHARD, 7, 0, new Command.Import(List.of(row), Timestamp.ZERO)));
    fixture.run(3_500_000, A, B, C);
    fixture.lost = _ -> false;
    awaitOwnership(A, B, C);
    assertValue("x", 2, A, B, C);
  }

  /// All flushes of the state are lost, so each replica replays the seal and the attachment.
  @Test
  void aRestartAfterAnyStepLosesNothing() {
    for (int steps = 1; steps <= 24; steps++) {
      fixture = new TransferFixture(Tuning.DEFAULT);
      fixture.machines.values().forEach(machine -> machine.isSlow = true);
      start();
      announce(SPLIT);
      fixture.run(steps * 50_000L, A, B, C);
      for (NodeId node : ALL) {
        fixture.machines.get(node).flushes.clear();
        fixture.restart(node);
      }
      announce(SPLIT);

      awaitOwnership(A, B, C);
      assertValue("x", 1, A, B, C);
    }
  }

  @Test
  void aCandidateAppliesAnAttachmentThatPrecedesAHandoff() {
    start();
    fixture.lost = is(ParticipantMessage.AttachKeys.class);
    announce(SPLIT);
    runUntil(
        () -> ALL.stream().noneMatch(node -> fixture.machines.get(node).state.parcels().isEmpty()),
        A,
        B,
        C);
    List.of(B, C).forEach(node -> fixture.machines.get(node).isStuck = true);
    fixture.lost = _ -> false;
    runUntil(() -> owns(A), A, B, C);
    fixture.run(100_000, A, B, C);
    for (NodeId node : List.of(B, C)) {
      fixture.machines.get(node).flushes.clear();
      fixture.restart(node);
    }

    fixture.run(3_000_000, B, C);
    assertTrue(Stream.of(B, C).noneMatch(node -> target(node).group().leading().isPresent()));
    List.of(B, C).forEach(node -> fixture.machines.get(node).isStuck = false);
    awaitOwnership(B, C);
    assertValue("x", 1, B, C);
  }

  @Test
  void aNewMemberTakesASnapshotInsteadOfTheAttachment() {
    start();
    announce(SPLIT);
    awaitOwnership(A, B, C);
    var joined = new NodeId(4);
    fixture.machines.put(joined, fixture.new Machine(joined, fixture.now()));

    deliverTo(
        A,
        new PaxosMessage.ChangeMembers(
            TARGET, target(A).group().configuration().number(), List.of(A, B, joined)));
    runUntil(() -> target(A).group().configuration().isMember(joined), A, B, C, joined);

    assertValue("x", 1, joined);
  }

  @Test
  void aHandoffAttachesTheParcelIfARebuildHasLostThatEntry() {
    start();
    fixture.lost = is(ParticipantMessage.AttachKeys.class);
    announce(SPLIT);
    runUntil(() -> !fixture.machines.get(A).state.parcels().isEmpty(), A, B, C);

    var rebuilt = new Configuration(Configuration.REBUILD_STEP, List.of(A, B, C), List.of());
    for (NodeId node : List.of(A, B, C)) {
      deliverTo(
          node,
          new PaxosMessage.Members(TARGET, KeyRange.NONE, 0, rebuilt, PaxosMessage.Wish.KNOW));
      var numbers = Map.of(TARGET, rebuilt.number());
      fixture.step(
          node, new Input.Mapped(SPLIT, List.of(A), Optional.empty(), Optional.empty(), numbers));
    }
    fixture.lost = fixture.lost.or(is(ParticipantMessage.CopyKeys.class));
    runUntil(
        () -> target(A).group().leading().filter(led -> led.configuration() > 1).isPresent(),
        A,
        B,
        C);

    var handoff =
        new ParticipantMessage.KeysMigrated(
            TARGET, SHARD, 7, SPLIT.ceded(Timestamp.ZERO), Timestamp.ZERO);
    for (int attempt = 0; attempt < 2; attempt++) {
      deliverTo(A, handoff);
      fixture.run(200_000, A, B, C);
    }

    assertTrue(owns(A));
    assertValue("x", 1, A, B, C);
  }

  @Test
  void aLedgerNeedsACopy() {
    fixture.machines.values().forEach(machine -> machine.host.features = _ -> true);
    start();

    announce(SPLIT);
    awaitOwnership(A, B, C);

    assertValue("x", 1, A, B, C);
    assertEquals(1, copiedRows());
    assertEquals(List.of(), delivered(ParticipantMessage.ParcelStored.class));
  }
}
