package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.commit.ParticipantMessage;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.participant.group.Settings;
import meridian.shard.TransferFixture.Letter;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Migrations by reference that meet damage, lagging replicas and withdrawals.
class ParcelSchedulesTest {
  private static final ShardId TARGET = new ShardId(2);
  private static final KeyRange MOVED = KeyRange.from(Key.utf8("m"));
  private static final KeyRange KEPT = KeyRange.of(Key.EMPTY, MOVED.start());
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final ShardMap SPLIT =
      TransferFixture.LAYOUT.map().planning(new Migrations.Plan(SHARD, TARGET, MOVED, ALL));

  private TransferFixture fixture = new TransferFixture();

  private void start() {
    fixture.run(1_000_000, A, B, C);
    put("a", 1);
    put("x", 1);
    fixture.run(200_000, A, B, C);
  }

  private void put(String key, long value) {
    fixture.write(A, new Write.Put(Key.utf8(key), Value.number(value)), A, B, C);
  }

  private void announce(ShardMap map) {
    var mapped = new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), Map.of());
    fixture.machines.keySet().forEach(node -> fixture.step(node, mapped));
  }

  private ShardReplica source(NodeId node) {
    return fixture.machines.get(node).replica();
  }

  private ShardReplica target(NodeId node) {
    return fixture.machines.get(node).node.replica(TARGET).orElseThrow();
  }

  private void runUntil(BooleanSupplier isDone) {
    for (int step = 0; step < 600 && !isDone.getAsBoolean(); step++) {
      fixture.run(50_000, A, B, C);
    }
    assertTrue(isDone.getAsBoolean(), "the condition was not reached in 30 seconds");
  }

  private void awaitOwnership(KeyRange keys, NodeId... nodes) {
    runUntil(() -> Stream.of(nodes).allMatch(node -> target(node).shard().range().covers(keys)));
  }

  private void assertValue(String key, long expected) {
    for (NodeId node : ALL) {
      assertEquals(
          Optional.of(Value.number(expected)),
          target(node).shardState().latest(Key.utf8(key)).flatMap(Version::value),
          key + " on " + node);
    }
  }

  private boolean hasParcel(NodeId node) {
    return !fixture.machines.get(node).state.parcels().isEmpty();
  }

  private static Predicate<Letter> is(Class<?> type) {
    return letter -> type.isInstance(letter.message());
  }

  /// Plans a merge of the source into the target of an earlier split.
  private ShardMap splitAndPlanMerge() {
    announce(SPLIT);
    awaitOwnership(MOVED, A, B, C);
    fixture.run(11_000_000, A, B, C);
    ShardMap split = target(A).shardState().map().orElseThrow();
    return split.planning(new Migrations.Plan(SHARD, TARGET, KEPT, List.of()));
  }

  private static ShardMap withdrawing(ShardMap planned) {
    Migrations migrations =
        planned.migrations().withdrawableMerge().with(Migrations.Withdrawal.REQUESTED);
    return ShardMap.of(planned.epoch() + 1, planned.all(), migrations);
  }

  @Test
  void aPeerThatLacksTheAttachmentRepairsNoKeyOfASplit() {
    repairAfterAttaching(false);
  }

  @Test
  void aPeerThatLacksTheAttachmentRepairsNoKeyOfAMerge() {
    repairAfterAttaching(true);
  }

  /// B finds a damaged block between its attachment and its next flush. C, which has no parcel,
  /// answers the request for a repair first.
  private void repairAfterAttaching(boolean isMerge) {
    fixture = isMerge ? new TransferFixture(Tuning.DEFAULT) : fixture;
    start();
    put("b", 1);
    put("y", 1);
    ShardMap planned = isMerge ? splitAndPlanMerge() : SPLIT;
    Key damaged = Key.utf8(isMerge ? "a" : "x");
    announce(planned);
    fixture.machines.get(B).isSlow = true;
    fixture.lost =
        fixture
            .losingParcel(C)
            .or(letter -> letter.from().equals(A) && letter.message() instanceof StateMessage);
    runUntil(() -> target(B).flusher().isFlushing(StateFlusher.FlushKind.ATTACH));
    fixture.endFlush(B);
    assertTrue(fixture.machines.get(B).disk.corruptVersion(TARGET, damaged, new Random(0)));
    fixture.machines.get(B).isSlow = false;
    target(B)
        .damage()
        .found(assertThrows(CorruptRecord.class, () -> target(B).shardState().latest(damaged)));
    fixture.run(500_000, A, B, C);
    fixture.lost = _ -> false;
    awaitOwnership(isMerge ? KeyRange.ALL : MOVED, A, B, C);
    fixture.run(5_000_000, A, B, C);
    assertValue(isMerge ? "b" : "y", 1);
    assertValue(isMerge ? "a" : "x", 1);
  }

  /// B and C have collected a deleted key, whose versions are still in A's parcel. A then copies
  /// the values to a third shard, and fails before it has sent the deletion (rule H3).
  @Test
  void aCopyOfAttachedKeysRevivesNoValueThatOtherReplicasHaveCollected() {
    // The others must collect before A has been stuck for so long that it declines the seal.
    Settings settings =
        Settings.builder().collectMicros(200_000).snapshotMillis(500).txnMillisMax(500).build();
    fixture =
        new TransferFixture(
            Tuning.builder().settings(settings).flushEntries(1).flushMicros(1).build());
    fixture.run(1_000_000, A, B, C);
    fixture.machines.get(A).isStuck = true;
    put("a", 1);
    fixture.run(100_000, A, B, C);
    for (int i = 0; i < 12; i++) {
      fixture.write(A, "x", 100_000, A, B, C);
      fixture.run(50_000, A, B, C);
    }
    fixture.delete(A, "x", A, B, C);
    put("w", 1);
    KeyRange deleted = KeyRange.point(Key.utf8("x"));
    runUntil(
        () -> Stream.of(B, C).noneMatch(node -> source(node).shardState().hasAnyKeyIn(deleted)));
    announce(SPLIT);
    runUntil(() -> hasParcel(B));
    fixture.machines.get(A).isStuck = false;
    awaitOwnership(MOVED, A, B, C);
    assertTrue(target(A).group().leading().isPresent());
    assertTrue(target(A).shardState().hasAnyKeyIn(deleted), "its parcel has the garbage");

    var third = new ShardId(3);
    KeyRange last = KeyRange.from(Key.utf8("w"));
    Function<NodeId, ShardState> stateOn =
        node -> fixture.machines.get(node).node.replica(third).orElseThrow().shardState();
    fixture.lost =
        is(ParticipantMessage.ParcelStored.class)
            .or(
                letter ->
                    letter.from().equals(A)
                        && letter.message() instanceof ParticipantMessage.CopyKeys m
                        && m.piece().rows().stream().anyMatch(row -> row.value().isEmpty()));
    ShardMap split = target(A).shardState().map().orElseThrow();
    announce(split.planning(new Migrations.Plan(TARGET, third, last, ALL)));
    runUntil(() -> stateOn.apply(B).hasAnyKeyIn(last));
    fixture.run(15_000_000, B, C);
    assertEquals(Optional.of(last), stateOn.apply(B).ownership().keys());
    assertEquals(
        Optional.empty(),
        stateOn.apply(B).latest(Key.utf8("x")).flatMap(Version::value).map(Value::size));
  }

  /// The copy of a range without keys leaves no sign that no parcel is needed.
  @Test
  void theHandoffOfACopyAttachesNoParcelThatWasNeverOffered() {
    fixture.run(1_000_000, A, B, C);
    fixture.lost = is(ParticipantMessage.ParcelStored.class);
    announce(SPLIT);
    awaitOwnership(MOVED, A, B, C);
    assertEquals(0, target(A).shardState().attachedSlot());
  }

  @Test
  void aParcelThatIsStoredAfterAWithdrawalIsErased() {
    start();
    fixture.lost = fixture.losingParcel(C).or(is(ParticipantMessage.AttachKeys.class));
    fixture.machines.get(C).isSlow = true;
    announce(SPLIT);
    runUntil(() -> hasParcel(A));
    announce(withdrawing(SPLIT));
    runUntil(() -> source(A).shardState().ownership().migrations().count() == 1);
    announce(source(A).shardState().map().orElseThrow());
    fixture.run(200_000, A, B, C);
    fixture.lost = _ -> false;
    fixture.run(20_000_000, A, B, C);
    ALL.forEach(node -> assertFalse(hasParcel(node), node.toString()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTargetOfAWithdrawnMergeKeepsNothingOfTheParcel(boolean hasRows) {
    fixture.run(1_000_000, A, B, C);
    if (hasRows) {
      put("a", 1);
    }
    put("x", 1);
    ShardMap planned = splitAndPlanMerge();
    fixture.lost =
        letter ->
            letter.message() instanceof ParticipantMessage.TargetReply
                && target(A).shardState().attachedSeal() > 0;
    announce(planned);
    for (int round = 0; round < 400 && !hasParcel(A); round++) {
      // Too recent to be swept.
      fixture.write(A, new Write.DeleteRange(KeyRange.of(Key.utf8("b"), Key.utf8("c"))), A, B, C);
      fixture.micros += 6_000;
      ALL.forEach(node -> fixture.step(node, new Input.Tick()));
      fixture.deliver(TransferFixture.among(A, B, C));
    }
    runUntil(() -> target(A).shardState().attachedSeal() > 0);
    assertFalse(target(A).shardState().versions().tombstones().isEmpty());
    announce(withdrawing(planned));
    runUntil(() -> source(A).shardState().ownership().migrations().count() == 2);
    fixture.lost = _ -> false;
    fixture.run(5_000_000, A, B, C);
    assertValue("x", 1);
    for (NodeId node : ALL) {
      assertEquals(2, target(node).shardState().ownership().migrations().count());
      assertFalse(hasParcel(node));
      assertFalse(target(node).shardState().hasAnyKeyIn(KEPT));
      assertEquals(List.of(), target(node).shardState().versions().tombstones().stream().toList());
    }
  }

  /// A target that has copied rows must refuse every offer.
  @Test
  void aNewLeaderDoesNotCloseTheKeysForATargetThatHasCopiedRows() {
    start();
    fixture.lost =
        letter ->
            letter.message() instanceof ParticipantMessage.AttachKeys
                || (letter.message() instanceof ParticipantMessage.TargetReply
                    && target(A).shardState().hasAnyKeyIn(MOVED));
    announce(SPLIT);
    runUntil(() -> target(B).shardState().hasAnyKeyIn(MOVED));
    fixture.restart(A);
    announce(SPLIT);
    fixture.lost = _ -> false;
    runUntil(() -> ALL.stream().anyMatch(fixture::leads));
    int closedSteps = 0;
    for (int step = 0; step < 600 && !target(B).shard().range().covers(MOVED); step++) {
      NodeId leader = ALL.stream().filter(fixture::leads).findAny().orElseThrow();
      TxnId txn = fixture.write(leader, new Write.Add(Key.utf8("x"), 1), A, B, C);
      fixture.run(50_000, A, B, C);
      Optional<TxnRecord> outcome = source(leader).shardState().versions().outcome(txn);
      closedSteps +=
          outcome.filter(one -> one.decision() instanceof Decision.Commit).isEmpty() ? 1 : 0;
    }
    assertTrue(closedSteps * 50 < 2_000, "writes were refused for " + closedSteps * 50 + " ms");
  }
}
