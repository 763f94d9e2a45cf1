package meridian.participant.vote;

import static meridian.participant.LeaderFixture.ELSEWHERE;
import static meridian.participant.LeaderFixture.LAYOUT;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SELF;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.paxos.PaxosMessage;
import meridian.program.Inputs;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.txn.Reading;
import meridian.wire.ProgramCodec;
import org.junit.jupiter.api.Test;

/// A shard is rebuilt from a replica that lacks a vote or a decision (rule N12).
class LostVoteReconcilerTest {
  private static final List<ShardId> BOTH = List.of(SHARD, ELSEWHERE);
  private static final Key A = Key.utf8("a");

  private final LeaderFixture fixture = new LeaderFixture();

  private void leadAlone() {
    fixture.depose();
    var alone = new Configuration(Configuration.REBUILD_STEP, List.of(SELF), List.of());
    fixture.from(
        PEER, new PaxosMessage.Members(SHARD, KeyRange.NONE, 3, alone, PaxosMessage.Wish.KNOW));
    fixture.pass(2_000_000);
  }

  private void rebuild() {
    leadAlone();
    ShardMap first = LAYOUT.map();
    fixture.learnRebuilt(
        ShardMap.of(
            5, first.all().stream().map(s -> s.with(List.of(SELF))).toList(), first.migrations()));
  }

  /// Returns a batch that increments `a`.
  private TxnPart batch() {
    var call = ProgramCall.of(Program.parse("put \"a\" (get \"a\" + 1)"), Map.of());
    Observed read = new Observed(KeyRange.point(A), Observed.AT_VOTE);
    return fixture
        .part(fixture.txn(), List.of(read), new Write.Computed(A))
        .running(List.of(new BatchedProgram(fixture.txn(), BOTH, ProgramCodec.encode(call))));
  }

  private static Inputs inputs(String a) {
    return new Inputs(new TreeMap<>(Map.of(A, Optional.of(Value.utf8(a)))));
  }

  /// The other participant answers this shard's question about an orphan.
  private void hearsFromElsewhere(TxnPart part, Decision decision) {
    fixture.pass(3_000_000);
    fixture.from(
        PEER,
        new ParticipantMessage.StatusReport(
            SHARD, ELSEWHERE, part.txn(), new TxnStatus.Settled(decision)));
  }

  private Decision outcome(TxnPart part) {
    return fixture.shardState().versions().outcome(part.txn()).orElseThrow().decision();
  }

  private String a() {
    return fixture.shardState().latest(A).orElseThrow().value().orElseThrow().toUtf8();
  }

  @Test
  void aCommitOfATransactionThatWasFencedSinceIsReportedAndAnswered() {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    rebuild();
    fixture.from(PEER, new ParticipantMessage.QueryOrFence(SHARD, part.txn(), BOTH, ELSEWHERE));
    fixture.commit(part.txn(), part.ts());
    assertInstanceOf(Decision.Abort.class, outcome(part));
    assertEquals(
        new TxnStatus.Settled(outcome(part)),
        fixture.takeOne(CoordinatorMessage.Status.class).status());
    assertEquals(1, fixture.contradictions.size());
  }

  @Test
  void aCommitBelowTheSecondVoteTakesEffectAtThatVote() {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    rebuild();
    fixture.written("a", "0");
    fixture.prepare(part);
    fixture.commit(part.txn(), part.ts());
    assertEquals(new Decision.Commit(fixture.ts(part.txn())), outcome(part));
    assertEquals("1", a());
    assertEquals(1, fixture.contradictions.size());
  }

  @Test
  void aBatchDoesNotRunOnTheInputsOfALostVote() {
    TxnPart part = batch();
    rebuild();
    fixture.written("a", "70");
    fixture.prepare(part);
    hearsFromElsewhere(part, new Decision.Commit(part.ts(), inputs("5")));
    assertInstanceOf(Decision.Abort.class, outcome(part));
    assertEquals("70", a());
  }

  /// The survivor was a deposed leader. Its successor voted later, and before the write of 70.
  @Test
  void aBatchOverwritesNoValueThatItHasNotRead() {
    fixture.written("a", "70");
    TxnPart part = batch();
    fixture.prepare(part);
    fixture.chooseAll();
    Decision lost = new Decision.Commit(fixture.ts(part.txn()).next(), inputs("5"));
    rebuild();
    hearsFromElsewhere(part, lost);
    assertInstanceOf(Decision.Abort.class, outcome(part));
    assertEquals("70", a());
  }

  @Test
  void aBatchDoesNotRunWithoutItsInputs() {
    fixture.written("a", "5");
    TxnPart part = batch();
    fixture.prepare(part);
    fixture.chooseAll();
    Decision dropped = new Decision.Commit(fixture.ts(part.txn()));
    rebuild();
    hearsFromElsewhere(part, dropped);
    assertInstanceOf(Decision.Abort.class, outcome(part));
    assertEquals("5", a());
  }

  @Test
  void aBatchWhoseVoteHasSurvivedCommits() {
    fixture.written("a", "5");
    TxnPart part = batch();
    fixture.prepare(part);
    fixture.chooseAll();
    Decision commit = new Decision.Commit(fixture.ts(part.txn()), inputs("5"));
    rebuild();
    hearsFromElsewhere(part, commit);
    assertEquals("6", a());
    assertEquals(List.of(), fixture.contradictions);
  }

  private Observed read() {
    fixture.sent.clear();
    fixture.ask(
        new ParticipantMessage.ReadRequest(
            SHARD, 3, 1, List.of(Reading.Range.point(A)), Reading.Mode.NEAREST));
    Reading.Page page = fixture.takeOne(CoordinatorMessage.ReadReply.class).pages().getFirst();
    return new Observed(page.covered(), page.slot());
  }

  private boolean passes(Observed read) {
    TxnPart part = fixture.part(fixture.txn(), List.of(read), put("a", "next"));
    fixture.prepare(part);
    return fixture.isPrepared(part.txn());
  }

  /// N14: a rebuilt shard reuses slots, so the write gets a slot below that of a read at an
  /// excluded replica. Validation must not miss it.
  @Test
  void aReadOfALostSlotDoesNotPassOverALaterWrite() {
    var lost = new Observed(KeyRange.point(A), fixture.log().slotLast() + 1_000);
    rebuild();
    Observed overwritten = read();
    fixture.written("a", "new");
    assertFalse(passes(lost));
    assertFalse(passes(overwritten));
    assertTrue(passes(read()));
  }

  /// N14: an earlier page of that snapshot may show a commit that the survivor lacks.
  @Test
  void aSnapshotFromBeforeTheRebuildIsRefused() {
    fixture.written("a", "old");
    fixture.pass(2_000);
    Timestamp before = fixture.clock();
    rebuild();
    readAsOf(before);
    fixture.takeOne(CoordinatorMessage.ReadTooOld.class);

    readAsOf(fixture.clock());
    assertEquals(
        1, fixture.takeOne(CoordinatorMessage.ReadReply.class).pages().getFirst().rows().size());
  }

  /// N14: a second survivor serves snapshots while the leader waits for the directory.
  @Test
  void aSnapshotFromBeforeEndsWithoutTheDirectory() {
    Timestamp before = fixture.clock();
    leadAlone();
    assertTrue(before.isBefore(fixture.shardState().horizon()));
  }

  private void readAsOf(Timestamp at) {
    fixture.pass(1_000_000);
    fixture.chooseAll();
    fixture.sent.clear();
    List<Reading.Range> ranges = List.of(Reading.Range.point(A));
    fixture.ask(
        new ParticipantMessage.ReadRequest(SHARD, 3, 1, ranges, Reading.Mode.NEAREST, at, false));
  }

  /// N14: the next leader would adopt the tentative vote. This replica is an elector of a later
  /// configuration, and has not led since the rebuild.
  @Test
  void anElectorDoesNotVoteOnAReadOfALostSlot() {
    var later =
        new Configuration(Configuration.REBUILD_STEP + 1, List.of(PEER, SELF), List.of(SELF));
    fixture.from(
        PEER, new PaxosMessage.Members(SHARD, KeyRange.NONE, 3, later, PaxosMessage.Wish.KEEP));
    fixture.from(
        PEER,
        new PaxosMessage.Prepare(
            SHARD, new Ballot(Ballot.before(later.number()).round() + 1, PEER)));
    Ballot ballot = fixture.follow(PEER, new Electorate(later.members()));
    var lost = new Observed(KeyRange.point(A), 1_000);
    fixture.prepareFast(fixture.part(fixture.txn(), List.of(lost), put("a", "stale")));
    assertTrue(fixture.disk.votes().isEmpty());

    var present = new Observed(lost.range(), RebuiltShardReadGuard.marked(2, ballot));
    fixture.prepareFast(fixture.part(fixture.txn(), List.of(present), put("a", "next")));
    assertEquals(1, fixture.disk.votes().size());
  }
}
