package meridian.participant.recovery;

import static meridian.participant.LeaderFixture.COORDINATOR;
import static meridian.participant.LeaderFixture.OTHER_PEER;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SELF;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.participant.LeaderFixture;
import meridian.participant.group.Settings;
import meridian.shard.Tuning;
import meridian.simulate.kernel.ExhaustiveChoices;
import org.junit.jupiter.api.Test;

/// Tests which fast-path transactions a new leader adopts, so that no commit is lost (rule B2). The
/// replica first follows PEER in a ballot with electors, and then becomes leader with another
/// replica's promise.
class FastPathRecoveryTest {
  private static final Electorate TWO = new Electorate(List.of(PEER, OTHER_PEER));
  private static final Electorate ALL = new Electorate(List.of(PEER, SELF, OTHER_PEER));

  private final LeaderFixture fixture = new LeaderFixture(Settings.DEFAULT, LeaderFixture.FAST);

  private static List<Tentative> votes(Ballot tag, TxnPart... parts) {
    return java.util.Arrays.stream(parts).map(part -> new Tentative(tag, part)).toList();
  }

  /// B2: the transaction may have committed at the voted timestamp, so later timestamps in the log
  /// must not raise it.
  @Test
  void aTransactionThatMayHaveBeenChosenIsPreparedAtTheTimestampThatWasVotedOn() {
    Ballot ballot = fixture.follow(PEER, TWO);
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    TxnPart neighbour = fixture.part(fixture.txn(), List.of(), put("b", "1"));
    // A neighbour on another key may well have a larger timestamp.
    fixture.accept(ballot, new Command.Prepare(neighbour, part.ts().plusMillis(500)));
    fixture.leadAgain(OTHER_PEER, ballot, votes(ballot, part));

    assertEquals(part.ts(), fixture.ts(part.txn()));
    assertEquals(part, ((Command.Prepare) fixture.about(part.txn()).getFirst()).part());
  }

  /// B3, P5: adopted votes precede the barrier, so that every replica with the new ballot's log has
  /// them.
  @Test
  void whatIsAdoptedStandsBeforeTheBarrier() {
    Ballot ballot = fixture.follow(PEER, TWO);
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    fixture.leadAgain(OTHER_PEER, ballot, votes(ballot, part));
    LogEntry last = fixture.log().get(fixture.log().slotLast());
    LogEntry before = fixture.log().get(fixture.log().slotLast() - 1);
    assertTrue(last.command() instanceof Command.Barrier);
    assertTrue(before.command() instanceof Command.Prepare);
    assertEquals(fixture.ballot(), before.origin());
  }

  /// With an electorate of two, the one elector must report the vote. With three, every elector
  /// that promises must.
  @Test
  void asManyMembersMustHoldItAsAQuorumWouldHaveLeft() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          LeaderFixture fixture = new LeaderFixture(Settings.DEFAULT, LeaderFixture.FAST);
          boolean all = given.flip();
          boolean own = given.flip();
          boolean others = given.flip();
          Ballot ballot = fixture.follow(PEER, all ? ALL : TWO);
          TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
          if (own && all) {
            fixture.prepareFast(part);
            assertEquals(1, fixture.disk.votes().size());
          }
          fixture.leadAgain(OTHER_PEER, ballot, others ? votes(ballot, part) : List.of());
          assertEquals(all ? own && others : others, fixture.isPrepared(part.txn()));
          assertTrue(fixture.disk.votes().isEmpty());
        });
  }

  /// A replica whose log belongs to an older ballot has cast no vote in the ballot being recovered.
  @Test
  void votesThatAreTaggedWithAnotherBallotCountForNothing() {
    Ballot ballot = fixture.follow(PEER, TWO);
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    Ballot other = new Ballot(ballot.round() - 1, OTHER_PEER);
    fixture.leadAgain(OTHER_PEER, other, votes(other, part));
    assertFalse(fixture.isPrepared(part.txn()));
  }

  @Test
  void votesOfWhoIsNoMemberCountForNothing() {
    Ballot ballot = fixture.follow(PEER, new Electorate(List.of(PEER, SELF)));
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    fixture.leadAgain(OTHER_PEER, ballot, votes(ballot, part));
    assertFalse(fixture.isPrepared(part.txn()));
  }

  /// B2: each case puts something in the log that proves that the old leader cast no fast YES.
  @Test
  void whatTheOldLeaderCannotHaveVotedForIsNotPrepared() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          LeaderFixture fixture = new LeaderFixture(Settings.DEFAULT, LeaderFixture.FAST);
          Ballot ballot = fixture.follow(PEER, TWO);
          long slot = fixture.log().slotLast();
          Timestamp ts = fixture.clock().plusMillis(10);
          TxnPart reader = fixture.part(fixture.txn(), List.of(fixture.sees("a")));
          TxnPart part =
              given.flip()
                  ? fixture.part(fixture.txn(), List.of(fixture.sees("a")), put("b", "1"))
                  : fixture.part(fixture.txn(), List.of(), put("a", "1"));
          boolean writes = part.reads().isEmpty();
          boolean good =
              switch (given.index(6)) {
                // A conflicting transaction is undecided.
                case 0 -> {
                  TxnPart holder = fixture.part(fixture.txn(), List.of(), put("a", "2"));
                  fixture.accept(ballot, new Command.Prepare(holder, ts.minusMillis(10)));
                  yield false;
                }
                // The key was written after the transaction's read, or above its proposed
                // timestamp.
                case 1 -> {
                  TxnPart writer =
                      fixture.part(fixture.txn(), List.of(SHARD), List.of(), put("a", "2"));
                  fixture.accept(ballot, new Command.OnePhase(writer, ts));
                  yield false;
                }
                // A reader of the key has committed at a later timestamp.
                case 2 -> {
                  fixture.accept(ballot, new Command.Prepare(reader, ts));
                  fixture.accept(ballot, new Command.Decide(reader.txn(), new Decision.Commit(ts)));
                  yield !writes;
                }
                case 3 -> {
                  fixture.accept(ballot, new Command.ClosedTimestamp(ts));
                  yield false;
                }
                // The watermark has passed the transaction.
                case 4 -> {
                  fixture.accept(
                      ballot,
                      new Command.Collect(
                          part.txn().begin(), new java.util.TreeMap<>(), slot, Timestamp.ZERO));
                  yield false;
                }
                default -> true;
              };
          fixture.leadAgain(OTHER_PEER, ballot, votes(ballot, part));
          assertEquals(good, fixture.isPrepared(part.txn()), () -> "of " + part);
        });
  }

  /// A transaction that is already in the log is not prepared again, whatever its vote was.
  @Test
  void whatTheLogKnowsIsNotAdopted() {
    Ballot ballot = fixture.follow(PEER, TWO);
    TxnPart prepared = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    TxnPart refused = fixture.part(fixture.txn(), List.of(), put("b", "1"));
    fixture.accept(ballot, new Command.Prepare(prepared, prepared.ts().next()));
    fixture.accept(
        ballot,
        new Command.Fence(
            refused.txn(),
            refused.participants(),
            COORDINATOR,
            meridian.model.AbortReason.of(meridian.model.AbortReason.Kind.LOCK_CONFLICT, "test")));
    fixture.leadAgain(OTHER_PEER, ballot, votes(ballot, prepared, refused));
    assertEquals(prepared.ts().next(), fixture.ts(prepared.txn()));
    assertEquals(1, fixture.about(prepared.txn()).size());
    assertFalse(fixture.isPrepared(refused.txn()));
  }

  /// M32: an elector that has lagged still holds old votes, and may be needed for a majority.
  @Test
  void aVoteBelowTheClosedTimestampIsDismissedDespiteDamagedOutcomes() {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    fixture.written("b", "1"); // A flushed outcome with a later id makes lookups read the disk.
    fixture.pass(2 * Tuning.DEFAULT.flushMicros());
    Ballot ballot = fixture.follow(PEER, TWO);
    fixture.accept(ballot, new Command.ClosedTimestamp(part.ts()));
    fixture.damageOutcomes();
    fixture.leadAgain(OTHER_PEER, ballot, votes(ballot, part));
    assertEquals(List.of(), fixture.about(part.txn()));
  }

  /// At most one of two conflicting transactions was chosen. Preparing both would violate their
  /// locks.
  @Test
  void ofTwoThatConflictOneIsAdopted() {
    Ballot ballot = fixture.follow(PEER, TWO);
    TxnPart one = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    TxnPart two = fixture.part(fixture.txn(), List.of(), put("a", "2"));
    fixture.leadAgain(OTHER_PEER, ballot, votes(ballot, one, two));
    assertTrue(fixture.isPrepared(one.txn()) != fixture.isPrepared(two.txn()));
  }

  /// S7: a reader's locks survive a leader change, or a multi-shard read could mix two points in
  /// time.
  @Test
  void anAdoptedReaderKeepsWritersAway() {
    Ballot ballot = fixture.follow(PEER, TWO);
    TxnPart reader = fixture.part(fixture.txn(), List.of(fixture.sees("a", "c")));
    fixture.leadAgain(OTHER_PEER, ballot, votes(ballot, reader));
    fixture.chooseAll();
    TxnPart writer = fixture.part(fixture.txn(), List.of(), put("b", "1"));
    fixture.prepare(writer);
    assertFalse(fixture.isPrepared(writer.txn()));
    assertTrue(fixture.refusal(writer.txn()).isPresent());
  }

  /// The shard state records the electorate, so adoption also works after the barrier is truncated
  /// from the log.
  @Test
  void theElectorateIsKnownWhenItsBarrierIsNotInTheLogAnyMore() {
    Ballot ballot = fixture.follow(PEER, TWO);
    List<NodeId> members = fixture.replica().participant().electorate().members();
    assertEquals(TWO.members(), members);
    long slot = fixture.log().slotLast();
    fixture.choose(ballot, slot);
    assertEquals(slot, fixture.shardState().slot());
    assertEquals(TWO.members(), fixture.shardState().tables().electorate().members());
    assertEquals(ballot, fixture.shardState().tables().barrier());
  }
}
