package meridian.coordinate;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.C;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.GENERATION;
import static meridian.coordinate.CoordinatorFixture.HIGH;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.yes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.CoordinatorMessage.Choice;
import meridian.commit.ParticipantMessage;
import meridian.commit.SequencerMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.AbortReason.Kind;
import meridian.model.BatchedProgram;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.program.Inputs;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import meridian.wire.BadMessage;
import meridian.wire.ProgramCodec;
import org.junit.jupiter.api.Test;

/// Tests how a coordinator forms and completes batches of programs (rules Q1, Q2, Q7 and Q8).
class ProgramBatchTest {
  private static final Ballot FIRST = new Ballot(1, A);

  private final CoordinatorFixture fixture = new CoordinatorFixture();
  private long requests = 100;
  private long timeoutMicros = 3_000_000;

  /// Submits a program that transfers 1 from `a`, in the first shard, to `z`, in the last.
  private TxnId move() {
    TxnId txn = fixture.txn();
    move(txn);
    return txn;
  }

  private void move(TxnId txn) {
    Program program = Program.parse("add \"a\" -1\nadd \"z\" 1\nreturn z = get \"z\"");
    fixture.from(
        CLIENT,
        new ClientMessage.Execute(
            ++requests, txn, ProgramCall.of(program, Map.of()), Timestamp.ZERO, timeoutMicros));
  }

  private void says(TxnPart part, Ballot ballot, long slot, long value) {
    List<Reading.Page> pages =
        part.reads().stream()
            .map(
                read ->
                    new Reading.Page(
                        part.shard(),
                        GENERATION,
                        slot,
                        read.range(),
                        List.of(
                            new Reading.Row(
                                read.range().start(), Value.number(value), new Timestamp(3))),
                        Optional.empty()))
            .toList();
    fixture.from(
        A,
        new CoordinatorMessage.ReadAtVote(
            part.shard(), part.txn(), ballot, slot, pages, Timestamp.ZERO));
  }

  private void proves(ShardId shard, CoordinatorMessage.Vote vote) {
    fixture.voted(shard, A, FIRST, vote);
    fixture.voted(shard, C, FIRST, vote);
  }

  private void refuses(TxnPart part, AbortReason reason) {
    proves(part.shard(), new CoordinatorMessage.Vote(5, part.txn(), 0, new Choice.No(reason)));
  }

  private static List<TxnId> programs(TxnPart part) {
    return part.programs().stream().map(BatchedProgram::txn).toList();
  }

  private static String z(ClientMessage.Ended ended) {
    var end = assertInstanceOf(ProgramEnd.Returned.class, ended.executed().orElseThrow().end());
    return end.values().getFirst().value().orElseThrow().toUtf8();
  }

  /// Q1: a batch is atomic, so it runs only after all shards have voted and returned their values.
  /// Programs that arrive meanwhile form the next batch, which directly follows the decision.
  @Test
  void aBatchIsRunOnceAllHaveVotedAndTheNextOneFollows() {
    TxnId first = move();
    TxnPart low = fixture.part(LOW);
    TxnPart high = fixture.part(HIGH);
    assertEquals(List.of(first), programs(low));
    fixture.take(ParticipantMessage.PrepareTxn.class);
    TxnId second = move();
    TxnId third = move();
    assertTrue(fixture.take(ParticipantMessage.PrepareTxn.class).isEmpty(), "they have to wait");

    proves(LOW, yes(low, 5, 50));
    proves(HIGH, yes(high, 6, 60));
    says(high, FIRST, 6, 20);
    assertTrue(fixture.take(ClientMessage.Ended.class).isEmpty(), "a is not known");
    says(low, FIRST, 5, 10);
    assertEquals("21", z(fixture.takeOne(ClientMessage.Ended.class)));
    var decided = fixture.take(ParticipantMessage.Decided.class);
    var commit = (Decision.Commit) decided.getFirst().decision();
    assertEquals(new Timestamp(60), commit.ts());
    assertEquals(Optional.of(Value.number(10)), commit.inputs().values().get(key("a")));
    assertEquals(Optional.of(Value.number(20)), commit.inputs().values().get(key("z")));
    assertEquals(List.of(second, third), programs(fixture.part(LOW)));
  }

  /// Q17: only the last writer may use the batch's timestamp as its version. Otherwise a
  /// conditional write could overwrite later programs of the batch.
  @Test
  void onlyTheLastWriterOfABatchIsFinal() {
    move();
    move();
    move();
    for (List<Boolean> expected : List.of(List.of(true), List.of(false, true))) {
      List<TxnPart> parts = List.of(fixture.part(LOW), fixture.part(HIGH));
      fixture.sent.clear();
      for (TxnPart part : parts) {
        proves(part.shard(), yes(part, 5 + expected.size(), 50));
        says(part, FIRST, 5 + expected.size(), 10);
      }
      assertEquals(
          expected,
          fixture.take(ClientMessage.Ended.class).stream()
              .map(ended -> ended.executed().orElseThrow().isFinal())
              .toList());
    }
  }

  @Test
  void anIdThatIsUsedAgainWithAnotherProgramIsRefused() {
    TxnId txn = move();
    TxnPart low = fixture.part(LOW);
    TxnPart high = fixture.part(HIGH);
    var other =
        new ClientMessage.Execute(
            1,
            txn,
            ProgramCall.of(Program.parse("add \"b\" 1"), Map.of()),
            Timestamp.ZERO,
            3_000_000);
    fixture.from(CLIENT, other);
    assertEquals(
        ClientMessage.Code.INVALID_ARGUMENT, fixture.takeOne(ClientMessage.Refused.class).code());

    proves(LOW, yes(low, 5, 50));
    proves(HIGH, yes(high, 6, 60));
    says(high, FIRST, 6, 20);
    says(low, FIRST, 5, 10);
    fixture.takeOne(ClientMessage.Ended.class);
    fixture.from(CLIENT, other);
    assertEquals(
        ClientMessage.Code.INVALID_ARGUMENT, fixture.takeOne(ClientMessage.Refused.class).code());
    move(txn);
    assertEquals("21", z(fixture.takeOne(ClientMessage.Ended.class)));
  }

  /// Q12: the program's encoding marks it as batched, since it may not fit into the batch's write
  /// limit.
  @Test
  void aProgramOfSeveralShardsSaysThatItGoesWithOthers() throws BadMessage {
    move();
    assertEquals(Program.VERSION_IN_BATCHES, version(fixture.part(LOW)));
    fixture.sent.clear();
    Program one = Program.parse("add \"b\" 1");
    fixture.from(
        CLIENT,
        new ClientMessage.Execute(
            1, fixture.txn(), ProgramCall.of(one, Map.of()), Timestamp.ZERO, 3_000_000));
    assertEquals(Program.VERSION, version(fixture.part(LOW)));
  }

  private static int version(TxnPart part) throws BadMessage {
    return ProgramCodec.decode(part.programs().getFirst().code()).program().version();
  }

  /// Q2: a batch ignores values whose ballot or slot differs from the proven vote, since they may
  /// be stale.
  @Test
  void valuesOfAVoteThatIsNotTheProvenOneAreNotUsed() {
    move();
    TxnPart low = fixture.part(LOW);
    TxnPart high = fixture.part(HIGH);
    proves(HIGH, yes(high, 6, 60));
    says(high, FIRST, 6, 20);
    says(low, new Ballot(2, C), 5, 99);
    says(low, FIRST, 4, 98);
    proves(LOW, yes(low, 5, 50));
    assertTrue(fixture.take(ClientMessage.Ended.class).isEmpty());
    fixture.status(
        LOW,
        low.txn(),
        new TxnStatus.Prepared(
            new Timestamp(50),
            new Inputs(new java.util.TreeMap<>(Map.of(key("a"), Optional.of(Value.number(10)))))));
    assertEquals("21", z(fixture.takeOne(ClientMessage.Ended.class)));
  }

  /// Q7: the programs of a refused batch are retried instead of failing. Q8: the new batch has a
  /// new id and the age of its oldest program, so that it cannot starve.
  @Test
  void aRefusedBatchIsNoEndOfItsProgramsWhichGoAgain() {
    TxnId first = move();
    TxnPart low = fixture.part(LOW);
    assertNotEquals(first, low.txn());
    assertEquals(first.begin(), low.txn().begin());
    fixture.take(ParticipantMessage.PrepareTxn.class);
    refuses(low, AbortReason.heldBy(key("a"), fixture.txn()));
    fixture.pass(100_000);
    TxnPart again = fixture.part(LOW);
    assertEquals(List.of(first), programs(again));
    assertNotEquals(low.txn(), again.txn());
    assertEquals(first.begin(), again.txn().begin());
    assertTrue(fixture.take(ClientMessage.Ended.class).isEmpty());
  }

  /// Q5: if a shard reports that a program has already ended, the coordinator queries its outcome
  /// instead of running it twice. The other programs continue.
  @Test
  void howAProgramEndedElsewhereIsAskedForAndTheOthersGoOn() {
    move();
    TxnPart low = fixture.part(LOW);
    TxnPart high = fixture.part(HIGH);
    TxnId second = move();
    TxnId third = move();
    fixture.take(ParticipantMessage.PrepareTxn.class);
    proves(LOW, yes(low, 5, 50));
    proves(HIGH, yes(high, 6, 60));
    says(high, FIRST, 6, 20);
    says(low, FIRST, 5, 10);
    fixture.take(ClientMessage.Ended.class);
    TxnPart both = fixture.part(LOW);
    fixture.take(ParticipantMessage.PrepareTxn.class);
    refuses(both, AbortReason.isOver(second));
    assertTrue(
        fixture.take(ParticipantMessage.QueryOrFence.class).stream()
            .allMatch(question -> question.txn().equals(second)));
    var end = new ProgramEnd.GaveUp("for a test");
    fixture.status(
        LOW,
        second,
        new TxnStatus.Settled(
            new Decision.Commit(new Timestamp(70), Inputs.NONE, Optional.of(end))));
    var told = fixture.takeOne(ClientMessage.Ended.class);
    assertEquals(second, told.txn());
    assertEquals(end, told.executed().orElseThrow().end());
    fixture.pass(100_000);
    assertEquals(List.of(third), programs(fixture.part(LOW)));
  }

  /// F1: the coordinator caches the refusal, since each one costs a log entry on a nearly full
  /// disk.
  @Test
  void aShardWithoutRoomIsNotAskedForEveryProgram() {
    move();
    refuses(fixture.part(LOW), AbortReason.of(Kind.OVERLOADED, "a disk is full"));
    fixture.sent.clear();
    move();
    assertEquals("a disk is full", fixture.takeOne(ClientMessage.Refused.class).message());
    assertEquals(List.of(), fixture.sent);
    fixture.pass(1_000_000);
    fixture.sent.clear();
    move();
    fixture.part(LOW);
  }

  /// The program's first coordinator has died.
  @Test
  void anotherCoordinatorTellsAtOnceWhatAProgramCameTo() {
    TxnId program = fixture.txn();
    var token = new Outcome.Token(program, List.of(LOW, HIGH), key("a"));
    fixture.from(CLIENT, new ClientMessage.Resolve(1, token, 1_000_000));
    var end = new ProgramEnd.GaveUp("for a test");
    var known = new Decision.Commit(new Timestamp(70), Inputs.NONE, Optional.of(end));
    fixture.status(LOW, program, new TxnStatus.Settled(known));
    assertEquals(end, fixture.takeOne(ClientMessage.Ended.class).executed().orElseThrow().end());
  }

  /// The client's outcome query reaches the coordinator before the program itself.
  @Test
  void nothingIsLeftOfAQuestionAboutAProgramThatIsRunAfterIt() {
    TxnId program = fixture.txn();
    List<ShardId> both = List.of(LOW, HIGH);
    var token = new Outcome.Token(program, both, key("a"));
    fixture.from(CLIENT, new ClientMessage.Resolve(1, token, 1_000_000));
    assertEquals(1, fixture.inFlight());
    move(program);
    refuses(fixture.part(LOW), AbortReason.isOver(program));
    var end = new ProgramEnd.GaveUp("for a test");
    var known = new Decision.Commit(new Timestamp(70), Inputs.NONE, Optional.of(end));
    fixture.status(LOW, program, new TxnStatus.Settled(known));
    assertEquals(end, fixture.takeOne(ClientMessage.Ended.class).executed().orElseThrow().end());
    fixture.pass(60_000_000);
    assertEquals(0, fixture.inFlight());
  }

  /// C6: the shards log the abort of an invalid program before the client learns of it, so that it
  /// cannot commit later.
  @Test
  void aClientIsToldThatAProgramFailedOnlyOnceNobodyCanRunItAnyMore() {
    TxnId program = move();
    refuses(fixture.part(LOW), AbortReason.of(Kind.INVALID, "it reads too much"));
    assertTrue(fixture.take(ClientMessage.Ended.class).isEmpty());
    var fenced = new Decision.Abort(AbortReason.of(Kind.RECOVERED, "it was asked for"));
    fixture.status(LOW, program, new TxnStatus.Settled(fenced));
    var aborted = (Outcome.Aborted) fixture.takeOne(ClientMessage.Ended.class).outcome();
    assertEquals("it reads too much", aborted.reason().detail());
  }

  /// L58.
  @Test
  void aProgramThatAStageHasLockedOutLeavesItsBatch() {
    move();
    TxnPart running = fixture.part(LOW);
    TxnId locked = move();
    TxnId free = fixture.txn();
    var call = ProgramCall.of(Program.parse("add \"b\" -1\nadd \"z\" 1"), Map.of());
    fixture.from(
        CLIENT, new ClientMessage.Execute(++requests, free, call, Timestamp.ZERO, timeoutMicros));
    var reason = AbortReason.at(Kind.LOCK_CONFLICT, key("a"), "a large transaction has locked it");
    List<List<TxnId>> batches = new ArrayList<>();

    for (int i = 0; i < 6; i++) {
      fixture.sent.clear();
      refuses(running, reason);
      fixture.pass(40_000);
      running = fixture.part(LOW);
      batches.add(programs(running));
    }

    assertTrue(batches.getFirst().containsAll(List.of(locked, free)), batches::toString);
    assertTrue(batches.contains(List.of(free)), batches::toString);
  }

  /// Submits a program, refuses its batch for a conflict with a batch of `sequencer`, and waits out
  /// the backoff.
  private TxnId refusedBecauseOf(NodeId sequencer) {
    TxnId txn = move();
    refusesBecauseOf(new TxnId(Timestamp.ZERO, ~sequencer.number(), fixture.clock().packed(), 0));
    return txn;
  }

  private void refusesBecauseOf(TxnId holder) {
    TxnPart part = fixture.part(LOW);
    fixture.sent.clear();
    refuses(
        part, new AbortReason(Kind.LOCK_CONFLICT, Optional.empty(), Optional.of(holder), "in use"));
    fixture.pass(100_000);
  }

  private void ran(NodeId server, TxnId txn, Outcome outcome) {
    fixture.from(
        server,
        new SequencerMessage.Ran(
            new ClientMessage.Ended(0, txn, outcome, List.of(LOW, HIGH), fixture.clock()), false));
  }

  /// Q13: forwarding programs to one server keeps batches on busy keys from aborting each other.
  @Test
  void programsGoToTheServerWhoseBatchesHaveTheirKeysForAWhile() {
    List<TxnId> both = List.of(refusedBecauseOf(C), move());
    assertEquals(List.of(C, C), fixture.receivers(SequencerMessage.HandOn.class));
    assertEquals(List.of(), fixture.receivers(ParticipantMessage.PrepareTxn.class));
    Outcome committed = new Outcome.Committed(fixture.clock());
    both.forEach(txn -> ran(C, txn, committed));
    assertEquals(List.of(committed, committed), fixture.outcomes());

    fixture.pass(2_000_000);
    TxnId later = move();
    assertEquals(List.of(later), programs(fixture.part(LOW)));
  }

  /// Q13: the coordinator sequences a forwarded program itself if it gets no reply, since the other
  /// server may be dead.
  @Test
  void whatIsHandedOnAndNotAnsweredIsPutInOrderHere() {
    TxnId txn = refusedBecauseOf(C);
    fixture.takeOne(SequencerMessage.HandOn.class);
    fixture.pass(1_900_000);
    assertEquals(List.of(txn), programs(fixture.part(LOW)));
    assertEquals(List.of(), fixture.outcomes());
  }

  /// Q13. The server's batches still reach the shards, but this coordinator cannot reach it.
  @Test
  void aSilentServerIsAvoidedDespiteShortTimeouts() {
    timeoutMicros = 1_000_000;
    refusedBecauseOf(C);
    fixture.pass(2_100_000);
    TxnId later = refusedBecauseOf(C);
    assertEquals(List.of(later), programs(fixture.part(LOW)));
  }

  @Test
  void aServerThatAnswersAnExpiredProgramIsNotAvoided() {
    timeoutMicros = 1_000_000;
    TxnId txn = refusedBecauseOf(C);
    fixture.pass(1_100_000);
    ran(C, txn, new Outcome.Committed(fixture.clock()));
    fixture.pass(1_000_000);
    refusedBecauseOf(C);
    assertEquals(List.of(C), fixture.receivers(SequencerMessage.HandOn.class));
  }

  @Test
  void aServerThatDeclinesAProgramGetsNoMore() {
    TxnId txn = refusedBecauseOf(C);
    fixture.takeOne(SequencerMessage.HandOn.class);
    fixture.from(C, new SequencerMessage.Declined(txn));
    fixture.pass(20_000);
    assertEquals(List.of(txn), programs(fixture.part(LOW)));
    move();
    assertEquals(List.of(), fixture.take(SequencerMessage.HandOn.class));
  }

  /// A refusal names only one finished program, so a thousand programs would otherwise take a
  /// thousand round trips.
  @Test
  void whereSeveralProgramsOfABatchHaveEndedElsewhereAllAreAskedAbout() {
    TxnId first = move();
    List<TxnId> others = List.of(move(), move(), move(), move());
    refusesBecauseOf(first);
    refusesBecauseOf(others.get(0));
    refusesBecauseOf(others.get(1));
    assertEquals(
        others.subList(1, 4),
        fixture.take(ParticipantMessage.QueryOrFence.class).stream()
            .map(m -> m.txn())
            .distinct()
            .sorted()
            .toList());
  }

  /// C5: a retry must not run twice. Here the first request has timed out, but its batch is still
  /// in flight.
  @Test
  void aLateCopyOfARequestIsAnsweredByTheBatchOfTheFirst() {
    TxnId txn = move();
    TxnPart low = fixture.part(LOW);
    TxnPart high = fixture.part(HIGH);
    fixture.pass(3_100_000);
    move(txn);
    fixture.sent.clear();

    proves(LOW, yes(low, 5, 50));
    proves(HIGH, yes(high, 6, 60));
    says(high, FIRST, 6, 20);
    says(low, FIRST, 5, 10);
    assertEquals("21", z(fixture.takeOne(ClientMessage.Ended.class)));
    assertEquals(List.of(), fixture.take(ParticipantMessage.PrepareTxn.class));
  }

  /// Q2: a client has used the id for a transaction before, so the outcome has no inputs.
  @Test
  void aProgramUnderTheIdOfACommittedTransactionIsNotRunOnNothing() {
    var committed = new TxnStatus.Settled(new Decision.Commit(new Timestamp(70)));
    TxnId ofTwoShards = move();
    refuses(fixture.part(LOW), AbortReason.isOver(ofTwoShards));
    fixture.status(LOW, ofTwoShards, committed);
    assertInstanceOf(Outcome.Unknown.class, fixture.takeOne(ClientMessage.Ended.class).outcome());

    TxnId ofOneShard = fixture.txn();
    var call = ProgramCall.of(Program.parse("put \"b\" (get \"c\")"), Map.of());
    fixture.from(CLIENT, new ClientMessage.Execute(1, ofOneShard, call, Timestamp.ZERO, 3_000_000));
    fixture.status(LOW, ofOneShard, committed);
    fixture.status(LOW, ofOneShard, committed);
    fixture.pass(3_100_000);
    assertInstanceOf(Outcome.Unknown.class, fixture.takeOne(ClientMessage.Ended.class).outcome());
  }

  /// Q14: the vote proves the commit, and does not tell whether the program gave up.
  @Test
  void aPreparedProgramOfOneShardIsReportedOnlyWithItsEnd() {
    TxnId program = fixture.txn();
    var token = new Outcome.Token(program, List.of(LOW), key("a"));
    fixture.from(CLIENT, new ClientMessage.Resolve(1, token, 1_000_000));
    fixture.sent.clear();
    fixture.status(LOW, program, new TxnStatus.Prepared(new Timestamp(70)));
    assertEquals(List.of(), fixture.outcomes());
    assertEquals(
        new Decision.Commit(new Timestamp(70)),
        fixture.takeOne(ParticipantMessage.Decided.class).decision());
    fixture.pass(200_000);
    assertEquals(3, fixture.take(ParticipantMessage.QueryOrFence.class).size());
    var end = new ProgramEnd.GaveUp("for a test");
    var known = new Decision.Commit(new Timestamp(70), Inputs.NONE, Optional.of(end));
    fixture.status(LOW, program, new TxnStatus.Settled(known));
    assertEquals(end, fixture.takeOne(ClientMessage.Ended.class).executed().orElseThrow().end());
  }

  @Test
  void aProgramIsTakenBackFromAServerThatIsDown() {
    TxnId txn = refusedBecauseOf(C);
    fixture.takeOne(SequencerMessage.HandOn.class);
    fixture.down(C);
    fixture.pass(10_000);
    assertEquals(List.of(txn), programs(fixture.part(LOW)));
  }

  /// T28.
  @Test
  void aForwardedProgramKeepsItsAuthor() {
    fixture.logins.put(CLIENT, "ada");
    refusedBecauseOf(C);
    var sequencer = new CoordinatorFixture(C);
    sequencer.from(CoordinatorFixture.SELF, fixture.takeOne(SequencerMessage.HandOn.class));
    assertEquals(List.of("ada"), sequencer.part(HIGH).authors());
  }
}
