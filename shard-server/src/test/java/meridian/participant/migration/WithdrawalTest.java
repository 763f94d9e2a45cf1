package meridian.participant.migration;

import static meridian.participant.LeaderFixture.ELSEWHERE;
import static meridian.participant.LeaderFixture.LAYOUT;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SELF;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.LedgerArchive;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.participant.LeaderFixture;
import meridian.participant.vote.Voter;
import meridian.paxos.PaxosMessage;
import meridian.state.KeyOwnership;
import org.junit.jupiter.api.Test;

/// A shard gives up a planned split or merge (rules H10, H11).
class WithdrawalTest {
  private static final ShardId TARGET = new ShardId(3);
  private static final KeyRange KEYS = KeyRange.of(Key.utf8("g"), Key.utf8("m"));

  private static final Migrations.Plan MERGE =
      new Migrations.Plan(SHARD, ELSEWHERE, LAYOUT.map().shards().getFirst().range(), List.of());

  private final LeaderFixture fixture = new LeaderFixture();

  private static ShardMap plan(long epoch, Migrations.Withdrawal terms) {
    ShardMap planned =
        LAYOUT.map().planning(new Migrations.Plan(SHARD, TARGET, KEYS, List.of(PEER), terms));
    return ShardMap.of(epoch, planned.all(), planned.migrations());
  }

  /// Advances time while the target accepts no chunks, as when its disk is full.
  private void pass(int seconds) {
    for (int i = 0; i < seconds; i += 10) {
      fixture.skip(10_000_000);
      fixture.tick();
      fixture.chooseAll();
    }
  }

  private ShardMap logged() {
    return fixture.shardState().map().orElseThrow();
  }

  @Test
  void aStalledSplitIsWithdrawnAndVersionsAreCollectedAgain() {
    fixture.written("h", "1");
    fixture.learn(plan(2, Migrations.Withdrawal.IF_STALLED));
    pass(80);
    assertTrue(logged().migrations().plan().isPresent());
    pass(220);
    assertEquals(LAYOUT.map().all(), logged().all());
    assertTrue(fixture.shardState().horizonSlot() > 0);
    assertEquals(List.of(), fixture.take(ParticipantMessage.KeysMigrated.class));
  }

  @Test
  void aSplitThatEarlierReleasesTakePartInIsNeverWithdrawn() {
    fixture.learn(plan(2, Migrations.Withdrawal.NEVER));
    pass(300);
    assertTrue(logged().migrations().plan().isPresent());
  }

  @Test
  void anOperatorsRequestOpensClosedKeysAgain() {
    fixture.prepared(fixture.txn(), List.of(), put("h", "1"));
    fixture.learn(plan(2, Migrations.Withdrawal.IF_STALLED));
    fixture.tick();
    fixture.chooseAll();
    fixture.tick();
    long id = fixture.takeOne(ParticipantMessage.CopyKeys.class).id();
    fixture.from(PEER, new ParticipantMessage.TargetReply(SHARD, id, true, PEER));
    fixture.pass(60_000);
    TxnPart early = fixture.part(fixture.txn(), List.of(), put("i", "1"));
    fixture.prepare(early);
    assertEquals(Optional.of(Voter.MOVING), fixture.refusal(early.txn()));

    fixture.learn(plan(3, Migrations.Withdrawal.REQUESTED));
    fixture.pass(60_000);
    fixture.chooseAll();
    assertTrue(logged().isDissolved(TARGET));
    fixture.prepared(fixture.txn(), List.of(), put("i", "1"));
  }

  /// The shard was rebuilt from a replica that has the plan but lacks the migration (rule N9). A
  /// starting server relies on its logs until it has read its map, so a logged withdrawal would
  /// erase the live target.
  @Test
  void aRebuiltShardDoesNotWithdrawAMigrationThatItHasLost() {
    ShardMap planned = plan(2, Migrations.Withdrawal.IF_STALLED);
    ShardMap made = planned.ceded(fixture.clock());
    Configuration targets = Configuration.firstOfNewShard(List.of(PEER, SELF));
    fixture.learn(planned);
    fixture.from(PEER, new PaxosMessage.Members(TARGET, KEYS, 1, targets, PaxosMessage.Wish.KEEP));
    pass(10);
    fixture.learn(ShardMap.of(3, made.all(), made.migrations()));
    pass(300);

    fixture.restart();
    fixture.tick();
    fixture.from(PEER, new PaxosMessage.AskStanding(TARGET, 1));
    assertEquals(1, fixture.take(PaxosMessage.Standing.class).size(), "the target is erased");
  }

  @Test
  void aRebuiltShardRepeatsAWithdrawalThatItHasLost() {
    ShardMap planned = plan(2, Migrations.Withdrawal.IF_STALLED);
    fixture.learn(planned);
    pass(10);
    fixture.learn(planned.withdrawn());
    pass(300);
    assertTrue(logged().isDissolved(TARGET));
  }

  @Test
  void theNumberOfAWithdrawnTargetIsNotUsedAgain() {
    ShardMap planned = plan(5, Migrations.Withdrawal.REQUESTED);
    ShardMap known = planned.and(plan(2, Migrations.Withdrawal.REQUESTED).withdrawn());
    assertTrue(known.isDissolved(TARGET));
    assertEquals(new ShardId(4), known.nextId());
    assertEquals(Optional.of(SHARD), known.ownerAt(Key.utf8("h"), Timestamp.ZERO));
  }

  @Test
  void aMergeThatEarlierReleasesTakePartInIsNeverWithdrawn() {
    Migrations planned = LAYOUT.map().planning(MERGE).migrations();
    assertEquals(planned, planned.with(Migrations.Withdrawal.REQUESTED));
  }

  @Test
  void aStalledMergeIsWithdrawnAndItsTargetIsTold() {
    fixture.written("h", "1");
    ShardMap planned = LAYOUT.map().planning(MERGE);
    fixture.learn(ShardMap.of(2, planned.all(), planned.migrations().withdrawableMerge()));
    pass(80);
    fixture.written("h", "2");
    assertTrue(logged().migrations().plan().isPresent());
    pass(220);
    assertEquals(LAYOUT.map().all(), logged().all());
    assertTrue(fixture.shardState().horizonSlot() > 0);
    var told = fixture.take(ParticipantMessage.KeysMigrated.class).getLast();
    assertEquals(ELSEWHERE, told.shard());
    assertEquals(logged(), told.map());
    assertTrue(logged().mayHoldStaleCopies(ELSEWHERE));
    assertFalse(logged().mayHoldStaleCopies(logged().nextId()));
  }

  // ---- the shard as the target of a merge

  /// Plans a merge into this shard, which owns the keys from `g` on, and copies `copies` earlier
  /// keys to it.
  private ShardMap awaitMerge(int copies) {
    ShardMap first = LAYOUT.map();
    KeyRange before = KeyRange.of(Key.EMPTY, KEYS.start());
    ShardMap planned =
        ShardMap.of(
            2,
            List.of(
                ShardMap.Shard.target(TARGET, List.of(PEER)).with(before),
                first.shards().getFirst().with(KEYS),
                first.shards().getLast()),
            new Migrations(
                0, List.of(), Optional.of(new Migrations.Plan(TARGET, SHARD, before, List.of()))));
    fixture.written("h", "own");
    fixture.learn(planned);
    pass(10);
    offer(IntStream.range(0, copies).mapToObj(i -> "a" + i).toList());
    return planned;
  }

  private void offer(List<String> keys) {
    List<Command.Import.Row> rows =
        keys.stream()
            .map(
                key ->
                    new Command.Import.Row(
                        Key.utf8(key), fixture.clock(), Optional.of(Value.utf8("copy"))))
            .toList();
    fixture.from(
        PEER,
        new ParticipantMessage.CopyKeys(
            SHARD, TARGET, 1, 0, new Command.Import(rows, Timestamp.ZERO)));
    fixture.chooseAll();
  }

  private List<String> stored() {
    List<String> values = new ArrayList<>();
    fixture
        .shardState()
        .scan(
            KeyRange.ALL,
            false,
            (key, version) -> {
              version.value().map(Value::toUtf8).ifPresent(values::add);
              return true;
            });
    return values.stream().distinct().toList();
  }

  @Test
  void theTargetOfAWithdrawnMergeDeletesItsCopiesAndCollectsAgain() {
    checkThatOnlyCopiesAreDeleted();
  }

  /// No `Owns` record shows a withdrawal, so a learner would keep the copies.
  @Test
  void aLedgerRecordsTheDeletionOfAWithdrawnMergesCopies() {
    LedgerArchive archive = fixture.useLedger();
    pass(20);
    checkThatOnlyCopiesAreDeleted();
    pass(20);
    Map<Key, Optional<Value>> rows = new TreeMap<>();
    long height = fixture.shardState().chain().orElseThrow().position().height();
    for (long at = 0; at < height; at++) {
      for (var record :
          archive.chain(SHARD).orElseThrow().block(at).orElseThrow().block().records()) {
        if (record instanceof ChainRecord.Row row && !KEYS.contains(row.key())) {
          rows.put(row.key(), row.value());
        }
      }
    }
    assertEquals(2_500, rows.values().stream().filter(Optional::isEmpty).count());
  }

  private void checkThatOnlyCopiesAreDeleted() {
    ShardMap withdrawn = awaitMerge(2_500).withdrawn();
    pass(100);
    assertEquals(List.of("copy", "own"), stored());
    fixture.from(
        PEER, new ParticipantMessage.KeysMigrated(SHARD, TARGET, 2, withdrawn, Timestamp.ZERO));
    pass(100);
    offer(List.of("b"));
    assertEquals(List.of("own"), stored());
    assertTrue(fixture.shardState().horizonSlot() > 0);
  }

  @Test
  void aTargetThatWasNotToldLearnsOfTheWithdrawalFromTheMap() {
    ShardMap withdrawn = awaitMerge(1).withdrawn();
    var next =
        new Migrations.Plan(
            TARGET, withdrawn.nextId(), KeyRange.of(Key.utf8("c"), KEYS.start()), List.of(PEER));
    fixture.learn(withdrawn.planning(next));
    pass(30);
    assertEquals(withdrawn.migrations(), logged().migrations());
    assertEquals(List.of("own"), stored());
  }

  /// H5: only the source's message carries the timestamp above which the target must vote. Without
  /// it, reads could miss the target's writes.
  @Test
  void aTargetDoesNotTakeAMigrationFromTheMap() {
    ShardMap planned = awaitMerge(1);
    fixture.learn(planned.ceded(fixture.clock()));
    pass(30);
    assertEquals(planned.migrations(), logged().migrations());
    assertEquals(List.of("copy", "own"), stored());
  }

  /// Earlier releases plan such a merge after a withdrawn split.
  @Test
  void aShardThatMayHoldStaleCopiesKeepsThoseOfARunningMerge() {
    ShardMap planned = awaitMerge(1);
    var later = new Migrations(0, List.of(), planned.migrations().plan(), 9);
    ShardMap map = ShardMap.of(2, planned.all(), later);
    assertEquals(Optional.empty(), KeyOwnership.of(SHARD, Optional.of(map)).withdrawnMergeRange());
  }
}
