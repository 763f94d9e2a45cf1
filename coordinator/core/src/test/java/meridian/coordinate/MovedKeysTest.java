package meridian.coordinate;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.C;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.HIGH;
import static meridian.coordinate.CoordinatorFixture.LAYOUT;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.MIDDLE;
import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Map;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.Decided;
import meridian.commit.ParticipantMessage.PrepareTxn;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.commit.Participants;
import meridian.commit.TxnStatus;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.program.Inputs;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Tests a coordinator when the keys from `d` to `h` migrate to another shard (rules H6, H8).
class MovedKeysTest {
  private static final ShardId TARGET = new ShardId(4);

  private final CoordinatorFixture fixture = new CoordinatorFixture();

  private void hearOfMigration(Timestamp cutoff) {
    hearOfMigration(LAYOUT.map().epoch(), cutoff);
  }

  private void hearOfMigration(long epoch, Timestamp cutoff) {
    ShardMap map =
        new ShardMap(epoch, LAYOUT.map().shards())
            .planning(
                new Migrations.Plan(LOW, TARGET, KeyRange.of(key("d"), key("h")), List.of(B, C, A)))
            .ceded(cutoff);
    fixture.from(A, new CoordinatorMessage.MapReply(ShardId.DIRECTORY, 0, map));
  }

  private List<ShardId> asked() {
    return fixture.take(QueryOrFence.class).stream().map(QueryOrFence::shard).distinct().toList();
  }

  @Test
  void aTargetGetsNoTransactionThatBeganBeforeTheCutoff() {
    hearOfMigration(fixture.clock());
    fixture.commit(put("e"));
    assertEquals(
        ClientMessage.Code.CLOCK_SKEW, fixture.takeOne(ClientMessage.Refused.class).code());
    fixture.commit(put("a"));
    assertEquals(LOW, fixture.takeOne(PrepareTxn.class).shard());
    fixture.pass(1_000);
    fixture.commit(put("e"));
    assertEquals(TARGET, fixture.takeOne(PrepareTxn.class).shard());
  }

  @Test
  void whoOwnedAKeyAtTheBeginIsAskedHowATransactionEnded() {
    hearOfMigration(fixture.clock());
    fixture.from(
        CLIENT,
        new ClientMessage.Resolve(
            1, new Outcome.Token(fixture.txn(), List.of(), key("e")), 1_000_000));
    assertEquals(List.of(LOW), asked());
    fixture.pass(1_000);
    fixture.from(
        CLIENT,
        new ClientMessage.Resolve(
            2, new Outcome.Token(fixture.txn(), List.of(LOW), key("e")), 1_000_000));
    assertEquals(List.of(TARGET), asked(), "the token is of a coordinator with an old map");
  }

  @Test
  void whatWasDividedByAnOldMapEndsAsTheTargetSays() {
    TxnId txn = fixture.commit(put("e"));
    hearOfMigration(fixture.clock().minusMillis(1));
    fixture.pass(1_000_000);
    assertEquals(List.of(TARGET), asked());
    fixture.from(
        B,
        new CoordinatorMessage.Status(
            TARGET, txn, new TxnStatus.Settled(new Decision.Commit(fixture.clock()))));
    assertEquals(List.of(new Outcome.Committed(fixture.clock())), fixture.outcomes());
  }

  @Test
  void aTargetThatIgnoresAQueryIsAskedAgainSoon() {
    TxnId txn = fixture.commit(put("e"));
    hearOfMigration(fixture.clock().minusMillis(1));
    fixture.from(A, new CoordinatorMessage.Busy(LOW, txn, 50_000, "its keys are moving"));
    fixture.pass(60_000);
    assertEquals(List.of(TARGET), asked());
    fixture.pass(120_000);
    assertEquals(List.of(TARGET), asked());
  }

  @Test
  void aStrictReadIsAbortedIfItsTargetIsBusy() {
    hearOfMigration(fixture.clock().minusMillis(1_000));
    var ranges = List.of(Reading.Range.point(key("e")), Reading.Range.point(key("z")));
    fixture.from(CLIENT, new ClientMessage.Read(1, ranges, Reading.Mode.STRICT, 3_000_000));
    TxnId txn = fixture.take(PrepareTxn.class).getFirst().part().txn();
    var division = new Participants(List.of(HIGH, TARGET), false);
    fixture.status(HIGH, txn, new TxnStatus.Prepared(fixture.clock(), Inputs.NONE, division));
    fixture.from(B, new CoordinatorMessage.Busy(TARGET, txn, 50_000, "its keys are moving"));
    fixture.pass(60_000);
    assertEquals(List.of(TARGET), asked());
    var abort = new Decision.Abort(AbortReason.of(AbortReason.Kind.RECOVERED, ""));
    fixture.from(B, new CoordinatorMessage.Status(TARGET, txn, new TxnStatus.Settled(abort)));
    assertEquals(new Decided(HIGH, txn, abort), fixture.takeOne(Decided.class));
  }

  @Test
  void aStrictReadStopsQueryingAShardThatDoesNotAnswer() {
    var ranges = List.of(Reading.Range.point(key("a")), Reading.Range.point(key("z")));
    fixture.from(CLIENT, new ClientMessage.Read(1, ranges, Reading.Mode.STRICT, 3_000_000));
    TxnId txn = fixture.take(PrepareTxn.class).getFirst().part().txn();
    fixture.from(A, new CoordinatorMessage.Busy(LOW, txn, 50_000, "too much work"));
    for (int query = 0; query < 3; query++) {
      fixture.pass(600_000);
      assertEquals(List.of(LOW, HIGH), asked());
    }
    fixture.pass(600_000);
    assertEquals(List.of(), asked());
  }

  @Test
  void votesOnAnotherDivisionAreNotCounted() {
    TxnId txn = fixture.commit(put("a"), put("e"), put("z"));
    var ofNewerMap =
        new TxnStatus.Prepared(
            fixture.clock(), Inputs.NONE, new Participants(List.of(LOW, HIGH, TARGET), false));
    fixture.status(LOW, txn, ofNewerMap);
    fixture.status(HIGH, txn, ofNewerMap);
    assertEquals(List.of(), fixture.outcomes());
  }

  @Test
  void aProgramWhoseKeysHaveMovedGoesInNoOtherBatch() {
    ProgramCall call = ProgramCall.of(Program.parse("add \"e\" -1\nadd \"z\" 1"), Map.of());
    fixture.from(
        CLIENT, new ClientMessage.Execute(1, fixture.txn(), call, Timestamp.ZERO, 3_000_000));
    TxnId batch = fixture.take(PrepareTxn.class).getFirst().part().txn();
    hearOfMigration(fixture.clock());
    fixture.status(
        LOW,
        batch,
        new TxnStatus.Settled(new Decision.Abort(AbortReason.of(AbortReason.Kind.TOO_OLD, ""))));
    fixture.pass(100_000);
    assertEquals(List.of(), fixture.take(PrepareTxn.class));
    assertEquals(List.of(LOW), asked());
  }

  /// H9: the end of the batch supersedes an outcome query that is due in the same tick, and that
  /// would otherwise outlive its shard.
  @Test
  void aBatchAndAQuestionAboutItsProgramOutliveTheirShard() {
    ProgramCall call = ProgramCall.of(Program.parse("add \"e\" -1\nadd \"z\" 1"), Map.of());
    // With this incarnation, the batch precedes its program in the order of ids.
    var txn = new TxnId(fixture.clock(), -1, 1, 0);
    var token = new Outcome.Token(txn, List.of(), key("e"));
    fixture.from(CLIENT, new ClientMessage.Resolve(2, token, 3_000_000));
    fixture.from(CLIENT, new ClientMessage.Execute(1, txn, call, Timestamp.ZERO, 3_000_000));
    var merge = new Migrations.Plan(LOW, MIDDLE, KeyRange.of(key(""), key("h")), List.of());
    ShardMap merged = LAYOUT.map().planning(merge).ceded(fixture.clock());
    ShardMap dissolved = ShardMap.of(2, merged.shards(), merged.migrations());
    fixture.from(A, new CoordinatorMessage.MapReply(ShardId.DIRECTORY, 0, dissolved));
    fixture.pass(1_000_000);
    assertInstanceOf(Outcome.Unknown.class, fixture.takeOne(ClientMessage.Ended.class).outcome());
    assertEquals(0, fixture.inFlight());
  }

  /// N11: in another batch, the program's stored outcome would name a shard that has not run it.
  @Test
  void aProgramThatNamesALostTargetGoesInNoOtherBatch() {
    assertProgramIsResolvedAfter(fixture::loseMigrations);
  }

  /// N11: the coordinator must check the cutoff itself, since a target of an earlier release would
  /// run the program.
  @Test
  void aProgramObeysALaterCutoffOfTheSameMigration() {
    assertProgramIsResolvedAfter(() -> hearOfMigration(2, fixture.clock()));
  }

  private void assertProgramIsResolvedAfter(Runnable rebuild) {
    hearOfMigration(fixture.clock().minusMillis(1));
    ProgramCall call = ProgramCall.of(Program.parse("add \"e\" -1\nadd \"z\" 1"), Map.of());
    fixture.from(
        CLIENT, new ClientMessage.Execute(1, fixture.txn(), call, Timestamp.ZERO, 3_000_000));
    TxnId batch = fixture.take(PrepareTxn.class).getFirst().part().txn();
    rebuild.run();
    fixture.status(
        HIGH,
        batch,
        new TxnStatus.Settled(new Decision.Abort(AbortReason.of(AbortReason.Kind.TOO_OLD, ""))));
    fixture.pass(100_000);
    assertEquals(List.of(), fixture.take(PrepareTxn.class));
    assertEquals(List.of(LOW), asked());
  }

  /// N11: the coordinator asks the key's owner, not the token's participants. The target of a lost
  /// merge would abort a transaction that the owner has committed.
  @Test
  void aTokenIsNotBelievedEvenWithTheFirstMap() {
    var token = new Outcome.Token(fixture.txn(), List.of(MIDDLE), key("e"));
    fixture.from(CLIENT, new ClientMessage.Resolve(1, token, 1_000_000));
    assertEquals(List.of(LOW), asked());
  }

  /// N11: the first shard owns the empty anchor key. If asked, it would abort a transaction that
  /// the participants have committed.
  @Test
  void aTokenWithoutAnAnchorIsResolvedByItsParticipants() {
    var token = new Outcome.Token(fixture.txn(), List.of(MIDDLE), key(""));
    fixture.from(CLIENT, new ClientMessage.Resolve(1, token, 1_000_000));
    assertEquals(List.of(MIDDLE), asked());
  }

  /// If both reads shared an id, a NO under the old shard map would abort the votes that commit
  /// under the new one.
  @Test
  void aStrictReadThatTwoCoordinatorsGetAtOnceHasTwoIds() {
    var outdated = new CoordinatorFixture(new NodeId(70_001));
    hearOfMigration(fixture.clock().minusMillis(1_000));
    var ranges = List.of(Reading.Range.point(key("e")), Reading.Range.point(key("z")));
    var read = new ClientMessage.Read(1, ranges, Reading.Mode.STRICT, 3_000_000);
    fixture.from(CLIENT, read);
    outdated.from(CLIENT, read);
    assertEquals(outdated.part(LOW).txn().begin(), fixture.part(TARGET).txn().begin());
    assertNotEquals(outdated.part(HIGH).txn(), fixture.part(HIGH).txn());
  }

  @Test
  void aReadGoesOnAtTheTarget() {
    fixture.from(
        CLIENT,
        new ClientMessage.Read(
            1, List.of(Reading.Range.point(key("e"))), Reading.Mode.STRICT, 3_000_000));
    long id = fixture.takeOne(ReadRequest.class).id();
    hearOfMigration(fixture.clock());
    fixture.from(A, new CoordinatorMessage.ReadRefused(LOW, id, ""));
    fixture.pass(100_000);
    assertEquals(TARGET, fixture.takeOne(ReadRequest.class).shard());
  }

  @Test
  void theDirectoryIsAskedAboutItsOwnTransactions() {
    fixture.from(
        NodeId.DIRECTORY_CLIENT,
        new ClientMessage.Resolve(
            1, new Outcome.Token(fixture.txn(), List.of(), key("e")), 1_000_000));
    assertEquals(List.of(ShardId.DIRECTORY), asked());
  }

  @Test
  void votesOnAnotherDivisionAmongInitialShardsAreNotCounted() {
    TxnId txn = fixture.commit(put("a"), put("z"));
    var afterMerge =
        new TxnStatus.Prepared(
            fixture.clock(), Inputs.NONE, new Participants(List.of(MIDDLE, HIGH), true));
    fixture.status(LOW, txn, new TxnStatus.Prepared(fixture.clock()));
    fixture.status(HIGH, txn, afterMerge);
    assertEquals(List.of(), fixture.outcomes());
  }
}
