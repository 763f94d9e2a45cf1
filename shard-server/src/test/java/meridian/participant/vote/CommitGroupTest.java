package meridian.participant.vote;

import static meridian.participant.LeaderFixture.ABORT;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.codec.RecordCodec;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.Decided;
import meridian.commit.ParticipantMessage.PrepareTxn;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.ledger.format.ChainRecord;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.paxos.PaxosMessage;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.shard.Tuning;
import meridian.storage.Version;
import meridian.wire.BadMessage;
import meridian.wire.ProgramCodec;
import org.junit.jupiter.api.Test;

/// The votes and decisions of one turn share a log entry (rules G7 to G9).
final class CommitGroupTest {
  private final LeaderFixture fixture = new LeaderFixture();

  /// Prepares a write, and returns its commit decision.
  private Decided prepared(Write write) {
    TxnId txn = fixture.prepared(fixture.txn(), List.of(), write).txn();
    return new Decided(SHARD, txn, new Decision.Commit(fixture.ts(txn)));
  }

  private Decided prepared(String key) {
    return prepared(put(key, "v"));
  }

  private PrepareTxn onePhase(List<Observed> reads, Write write) {
    return new PrepareTxn(fixture.part(fixture.txn(), List.of(SHARD), reads, write));
  }

  private PrepareTxn onePhase(String key) {
    return onePhase(List.of(), put(key, "v"));
  }

  private PrepareTxn twoPhase(String key) {
    return new PrepareTxn(fixture.part(fixture.txn(), List.of(), put(key, "w")));
  }

  /// Returns a single-shard program that doubles a counter.
  private PrepareTxn doubling(String name) {
    Key key = Key.utf8(name);
    Program program = Program.parse("put \"%s\" (get \"%s\" * 2)".formatted(name, name));
    TxnPart part =
        onePhase(
                List.of(new Observed(KeyRange.point(key), Observed.AT_VOTE)),
                new Write.Computed(key))
            .part();
    var call = ProgramCodec.encode(ProgramCall.of(program, Map.of()));
    return new PrepareTxn(
        part.running(List.of(new BatchedProgram(part.txn(), List.of(SHARD), call))));
  }

  /// Delivers messages in one turn, and returns the number of commands in each new entry.
  private List<Integer> turn(ParticipantMessage... messages) {
    long before = fixture.log().slotLast();
    fixture.together(messages);
    return LongStream.rangeClosed(before + 1, fixture.log().slotLast())
        .mapToObj(slot -> fixture.log().get(slot).unbatched().size())
        .toList();
  }

  private LogEntry lastEntry() {
    return fixture.log().get(fixture.log().slotLast());
  }

  private Optional<String> value(String key) {
    return fixture.shardState().latest(Key.utf8(key)).flatMap(Version::value).map(Value::toUtf8);
  }

  private boolean isVisible(String key) {
    return value(key).isPresent();
  }

  private Decision outcome(PrepareTxn request) {
    return fixture.shardState().versions().outcome(request.part().txn()).orElseThrow().decision();
  }

  @Test
  void decisionsOfOneTurnShareAnEntryAndAppearOnceItIsChosen() {
    Decided a = prepared("a");
    Decided b = prepared("b");
    assertEquals(List.of(3), turn(a, twoPhase("c"), b));
    assertFalse(isVisible("a") || isVisible("b"));
    assertEquals(List.of(), fixture.take(CoordinatorMessage.Status.class));
    fixture.chooseAll();
    assertTrue(isVisible("a") && isVisible("b"));
    assertEquals(
        List.of(acknowledgment(a), acknowledgment(b)),
        fixture.take(CoordinatorMessage.Status.class));
    assertEquals(0, fixture.replica().participant().tailBytes());
  }

  private static CoordinatorMessage.Status acknowledgment(Decided m) {
    return new CoordinatorMessage.Status(SHARD, m.txn(), new TxnStatus.Settled(m.decision()));
  }

  @Test
  void eachMemberHasItsOwnVoteAndOutcome() throws BadMessage {
    Observed stale = fixture.sees("a");
    PrepareTxn writer = onePhase("a");
    PrepareTxn overtaken = onePhase(List.of(stale), put("b", "v"));
    PrepareTxn locker = twoPhase("c");
    assertEquals(List.of(3), turn(writer, overtaken, locker));
    assertEquals(lastEntry(), RecordCodec.decodeEntry(RecordCodec.encode(lastEntry())));
    List<CoordinatorMessage.Vote> votes = fixture.votes();
    assertEquals(
        List.of(writer.part().txn(), overtaken.part().txn(), locker.part().txn()),
        votes.stream().map(CoordinatorMessage.Vote::txn).toList());
    assertTrue(votes.stream().allMatch(vote -> vote.slot() == lastEntry().slot()));
    fixture.chooseAll();
    assertInstanceOf(Decision.Commit.class, outcome(writer));
    assertEquals(
        AbortReason.Kind.READ_CONFLICT,
        assertInstanceOf(Decision.Abort.class, outcome(overtaken)).reason().kind());
    assertTrue(fixture.shardState().prepared().containsKey(locker.part().txn()));
    assertTrue(isVisible("a") && !isVisible("b") && !isVisible("c"));
  }

  @Test
  void aLoneRequestIsLoggedInItsOwnTurn() {
    assertEquals(List.of(1), turn(prepared("a")));
    assertInstanceOf(Command.Decide.class, lastEntry().command());
    assertEquals(List.of(1), turn(onePhase("b")));
    assertInstanceOf(Command.OnePhase.class, lastEntry().command());
  }

  @Test
  void aMemberThatIsResentGetsNoSecondVote() {
    PrepareTxn a = onePhase("a");
    PrepareTxn b = twoPhase("b");
    assertEquals(List.of(2), turn(a, b, a, b));
    assertEquals(List.of(), turn(b, a));
    fixture.depose();
    fixture.leadAgain();
    assertEquals(List.of(), turn(a, b));
  }

  /// Returns the same request, as another coordinator sends it later.
  private PrepareTxn resent(PrepareTxn request) {
    TxnPart part = request.part();
    return new PrepareTxn(
        TxnPart.of(
            part.txn(),
            SHARD,
            fixture.clock(),
            fixture.clock().plusMillis(10_000),
            new NodeId(70_001),
            part.participants(),
            part.reads(),
            part.writes()));
  }

  @Test
  void aMemberThatAnotherCoordinatorResendsHasOneVoteWhetherOrNotItsGroupSurvives() {
    PrepareTxn kept = onePhase("a");
    PrepareTxn lost = onePhase("c");
    assertEquals(List.of(2), turn(kept, twoPhase("b")));
    assertEquals(List.of(2), turn(lost, twoPhase("d")));
    assertEquals(List.of(), turn(resent(kept), resent(lost)));

    long slot = lastEntry().slot();
    var ballot = new Ballot(2, PEER);
    var barrier = new Command.Barrier(ballot, Electorate.EMPTY, Optional.empty());
    fixture.accept(ballot, slot, List.of(new LogEntry(slot, ballot, barrier)));
    assertEquals(List.of(), fixture.about(lost.part().txn()));
    fixture.leadAgain();
    assertEquals(List.of(2), turn(resent(kept), resent(lost), lost, twoPhase("d")));
    fixture.chooseAll();
    assertEquals(List.of(), turn(kept, lost));
    for (PrepareTxn member : List.of(kept, lost)) {
      assertEquals(1, fixture.about(member.part().txn()).size());
      assertInstanceOf(Decision.Commit.class, outcome(member));
    }
  }

  @Test
  void aDamagedValueStopsOnlyTheMemberThatReadsIt() {
    fixture.written("b", "5");
    fixture.pass(2 * Tuning.DEFAULT.flushMicros());
    fixture.restart(); // which empties the caches
    fixture.leadAgain();
    fixture.chooseAll();
    fixture.damageValue("b");
    PrepareTxn reader = doubling("b");
    assertEquals(List.of(2), turn(onePhase("a"), reader, onePhase("c")));
    fixture.chooseAll();
    assertTrue(isVisible("a") && isVisible("c"));
    assertEquals(List.of(), fixture.about(reader.part().txn()));
  }

  @Test
  void aSplitBetweenTwoMembersAwaitsOnlyTheOneWhoseKeyMoves() {
    PrepareTxn stays = twoPhase("a");
    PrepareTxn moves = twoPhase("h");
    assertEquals(List.of(2), turn(stays, moves));
    KeyRange keys = KeyRange.of(Key.utf8("g"), Key.utf8("m"));
    fixture.learn(
        LeaderFixture.LAYOUT
            .map()
            .planning(
                new Migrations.Plan(SHARD, new ShardId(3), keys, LeaderFixture.OTHER_SERVERS)));
    assertEquals(List.of(), copy());
    assertEquals(0, fixture.shardState().ownership().migrations().count());

    TxnId txn = moves.part().txn();
    var commit = new Decided(SHARD, txn, new Decision.Commit(fixture.ts(txn)));
    PrepareTxn late = onePhase("i");
    assertEquals(List.of(3), turn(onePhase("b"), commit, late));
    assertEquals(List.of(Key.utf8("h")), copy());
    assertEquals(1, fixture.shardState().ownership().migrations().count());
    assertInstanceOf(Decision.Abort.class, outcome(late));
    assertTrue(isVisible("b") && fixture.shardState().prepared().containsKey(stays.part().txn()));
  }

  /// Plays a migration's target for a while, and returns the keys that it receives.
  private List<Key> copy() {
    List<Key> keys = new ArrayList<>();
    for (int step = 0; step < 8; step++) {
      fixture.pass(60_000);
      fixture.chooseAll();
      for (var chunk : fixture.take(ParticipantMessage.CopyKeys.class)) {
        chunk.piece().rows().forEach(row -> keys.add(row.key()));
        fixture.from(PEER, new ParticipantMessage.TargetReply(SHARD, chunk.id(), true, PEER));
      }
    }
    return keys;
  }

  @Test
  void aFollowerReportsEachMemberAndRepeatsItsVote() {
    Ballot ballot = fixture.follow(PEER, Electorate.EMPTY);
    PrepareTxn a = twoPhase("a");
    PrepareTxn b = twoPhase("b");
    fixture.accept(
        ballot,
        new Command.CommitBatch(
            List.of(
                new Command.Prepare(a.part(), fixture.clock()),
                new Command.Prepare(b.part(), fixture.clock()))));
    List<CoordinatorMessage.Vote> votes = fixture.votes();
    assertEquals(2, votes.size());
    fixture.ask(b);
    assertEquals(List.of(votes.getLast()), fixture.votes());
  }

  @Test
  void aMemberThatWaitsForALockDelaysNoOther() {
    TxnId older = fixture.txn();
    prepared("a"); // Its other shard never votes.
    var waiter = new PrepareTxn(fixture.part(older, List.of(SHARD), List.of(), put("a", "w")));
    assertEquals(List.of(2), turn(onePhase("b"), waiter, onePhase("c")));
    fixture.chooseAll();
    assertTrue(isVisible("b") && isVisible("c") && !isVisible("a"));
  }

  @Test
  void programsShareASlotAndKeepTheirOwnEffects() {
    fixture.written("a", "3");
    fixture.written("b", "5");
    assertEquals(List.of(3, 1), turn(doubling("a"), onePhase("c"), doubling("b"), doubling("a")));
    fixture.chooseAll();
    assertEquals(List.of(Optional.of("12"), Optional.of("10")), List.of(value("a"), value("b")));
  }

  @Test
  void theLedgerRecordsEachMemberWithItsAuthor() {
    fixture.useLedger();
    fixture.pass(200_000);
    fixture.chooseAll();
    PrepareTxn a = new PrepareTxn(onePhase("a").part().withAuthors(List.of("ann")));
    PrepareTxn refused = onePhase(List.of(fixture.sees("a")), put("b", "v"));
    PrepareTxn c = new PrepareTxn(onePhase("c").part().withAuthors(List.of("bob")));
    assertEquals(List.of(3), turn(a, refused, c));
    fixture.chooseAll();
    List<Value> pending = fixture.shardState().tables().chain().orElseThrow().pending();
    var aTs = ((Decision.Commit) outcome(a)).ts();
    var cTs = ((Decision.Commit) outcome(c)).ts();
    List<ChainRecord> expected =
        List.of(
            new ChainRecord.Committed(a.part().txn(), aTs),
            new ChainRecord.Author(a.part().txn(), aTs, "ann"),
            new ChainRecord.Written(Key.utf8("a"), aTs, Optional.of(Value.utf8("v"))),
            new ChainRecord.Aborted(refused.part().txn()),
            new ChainRecord.Committed(c.part().txn(), cTs),
            new ChainRecord.Author(c.part().txn(), cTs, "bob"),
            new ChainRecord.Written(Key.utf8("c"), cTs, Optional.of(Value.utf8("v"))));
    assertEquals(
        expected.stream().map(ChainRecord::encode).toList(),
        pending.subList(Math.max(0, pending.size() - expected.size()), pending.size()));
  }

  @Test
  void aHeldDecisionMakesNoYoungerTransactionDie() {
    Decided a = prepared("a");
    TxnPart next = twoPhase("a").part();
    turn(a, new PrepareTxn(next, true));
    assertEquals(Optional.empty(), fixture.refusal(next.txn()));
    assertTrue(fixture.isPrepared(next.txn()));
  }

  @Test
  void aWaiterGetsItsVoteInTheGroupThatUnblocksIt() {
    TxnId older = fixture.txn();
    Decided a = prepared("a");
    Decided b = prepared("b");
    fixture.prepare(fixture.part(older, List.of(), put("b", "w")));
    assertEquals(List.of(3), turn(a, b));
    assertTrue(fixture.isPrepared(older));
  }

  @Test
  void onlySmallPutsAndDeletionsShareASlot() {
    Value large = Value.utf8("v".repeat((int) GroupWriter.MEMBER_BYTES_MAX));
    for (Write write :
        List.of(
            new Write.Add(Key.utf8("b"), 1),
            new Write.Put(Key.utf8("c"), large),
            new Write.DeleteRange(KeyRange.of(Key.utf8("e"), Key.utf8("f"))))) {
      Decided alone = prepared(write);
      Decided aborted = new Decided(SHARD, prepared("d").txn(), ABORT);
      Decided deletion = prepared(new Write.Delete(Key.utf8("g")));
      assertEquals(List.of(1, 1, 2), turn(prepared("a"), alone, aborted, deletion));
      fixture.chooseAll();
    }
  }

  @Test
  void aSlotHasOneVersionOfAKey() {
    assertEquals(
        List.of(2, 2),
        turn(onePhase("a"), onePhase("b"), onePhase(List.of(), put("a", "last")), onePhase("c")));
    fixture.chooseAll();
    assertEquals(Optional.of("last"), value("a"));
  }

  @Test
  void aSlotHasOneStepOfATransaction() {
    PrepareTxn a = twoPhase("a");
    assertEquals(List.of(1, 1), turn(a, new Decided(SHARD, a.part().txn(), ABORT)));
  }

  @Test
  void aGroupIsBounded() {
    List<Integer> refusals =
        turn(
            IntStream.range(0, GroupWriter.MEMBERS_MAX + 2)
                .mapToObj(_ -> new Decided(SHARD, fixture.txn(), ABORT))
                .toArray(Decided[]::new));
    assertEquals(List.of(GroupWriter.MEMBERS_MAX, 2), refusals);
    String large = "v".repeat((int) GroupWriter.GROUP_BYTES_MAX / 5);
    assertEquals(
        List.of(4, 2),
        turn(
            IntStream.range(0, 6)
                .mapToObj(i -> onePhase(List.of(), put("a" + i, large)))
                .toArray(PrepareTxn[]::new)));
  }

  @Test
  void onlyCommitDecisionsShareASlotUntilTheUpgradeIsFinished() {
    fixture.usePreviousVersion();
    Decided a = prepared("a");
    Decided b = prepared("b");
    Decided aborted = new Decided(SHARD, prepared("c").txn(), ABORT);
    assertEquals(List.of(1, 1, 2, 1), turn(a, onePhase("d"), twoPhase("e"), b, aborted));
  }

  @Test
  void aContradictionWithinATurnChangesNothing() {
    Decided a = prepared("a");
    assertEquals(List.of(1), turn(a, a, new Decided(SHARD, a.txn(), ABORT)));
    assertEquals(1, fixture.contradictions.size());
    fixture.chooseAll();
    assertTrue(isVisible("a"));
  }

  private PaxosMessage deposal() {
    return new PaxosMessage.Prepare(SHARD, new Ballot(9, PEER));
  }

  @Test
  void aLeaderThatIsDeposedWithinTheTurnLogsNothingAndKeepsTheLocks() {
    Decided a = prepared("a");
    Decided b = prepared("b");
    long last = fixture.log().slotLast();
    fixture.together(List.of(a, b, onePhase("c"), deposal()), () -> {});
    assertEquals(last, fixture.log().slotLast());
    assertEquals(1, fixture.take(CoordinatorMessage.NotLeader.class).size());
    fixture.leadAgain();
    assertEquals(2, fixture.replica().participant().undecided());
    assertEquals(List.of(2), turn(a, b));
  }

  @Test
  void damageThatAppearsWhileADecisionIsHeldDoesNotStopTheNode() {
    Decided a = prepared("a");
    fixture.written("b", "v"); // A flushed outcome with a later id makes lookups read the disk.
    fixture.pass(2 * Tuning.DEFAULT.flushMicros());
    fixture.together(List.of(a, deposal()), fixture::damageOutcomes);
    assertEquals(1, fixture.about(a.txn()).size());
  }

  @Test
  void aRestartedLeaderAppliesALoggedGroupWithEachCommitsOwnTimestamp() {
    Decided a = prepared("a");
    fixture.pass(5_000);
    Decided b = prepared("b");
    assertEquals(List.of(2), turn(b, a));
    fixture.restart();
    fixture.leadAgain(PEER, Ballot.ZERO, List.of());
    fixture.chooseAll();
    assertEquals(
        fixture.ts(a.txn()), fixture.shardState().latest(Key.utf8("a")).orElseThrow().ts());
    assertEquals(
        fixture.ts(b.txn()), fixture.shardState().latest(Key.utf8("b")).orElseThrow().ts());
    assertEquals(0, fixture.replica().participant().tailBytes());
  }

  @Test
  void aNewLeaderInheritsAnUnappliedGroup() {
    Decided a = prepared("a");
    Decided b = prepared("b");
    assertEquals(List.of(2), turn(a, b));
    fixture.depose();
    fixture.leadAgain();
    assertEquals(List.of(), turn(a, b));
    assertEquals(0, fixture.replica().participant().undecided());
    fixture.chooseAll();
    assertTrue(isVisible("a") && isVisible("b"));
  }
}
