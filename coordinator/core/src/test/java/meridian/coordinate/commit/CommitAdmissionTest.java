package meridian.coordinate.commit;

import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.GENERATION;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.coordinate.CoordinatorFixture;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.entry.Ballot;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.Isolation;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.storage.Feature;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

/// Tests the commits that a coordinator refuses before it contacts any shard, and that thus have no
/// effect (rules C6, C7).
class CommitAdmissionTest {
  private final CoordinatorFixture fixture = new CoordinatorFixture();

  @Test
  void aReadFromAnotherLifeOfAShardOrFromNoShardIsRefusedBeforeAnythingIsSent() {
    Observed seen = new Observed(KeyRange.point(key("a")), 17);
    for (ClientMessage.ShardRead read :
        List.of(
            new ClientMessage.ShardRead(LOW, GENERATION - 1, seen),
            new ClientMessage.ShardRead(new ShardId(9), GENERATION, seen))) {
      CommitAdmissionTest test = new CommitAdmissionTest();
      test.fixture.from(
          CLIENT,
          new ClientMessage.Commit(
              1, test.fixture.txn(), List.of(read), List.of(put("i")), Timestamp.ZERO, 1_000_000));
      test.refusedWithoutEffect(ClientMessage.Code.UNAVAILABLE);
    }
  }

  @Test
  void nothingIsSentForACommitWhoseTimeIsUpBeforeItBegins() {
    fixture.from(
        CLIENT,
        new ClientMessage.Commit(
            1, fixture.txn(), List.of(), List.of(put("a")), Timestamp.ZERO, 0));
    refusedWithoutEffect(ClientMessage.Code.DEADLINE_EXCEEDED);
  }

  private void refusedWithoutEffect(ClientMessage.Code code) {
    assertEquals(code, fixture.takeOne(ClientMessage.Refused.class).code());
    assertEquals(List.of(), fixture.sent);
    fixture.pass(2_000_000);
    assertTrue(fixture.take(ParticipantMessage.PrepareTxn.class).isEmpty());
  }

  /// F1: the coordinator caches the refusal, since each one costs a log entry on a nearly full
  /// disk.
  @Test
  void aShardWithoutRoomIsAskedOnceASecondOrWhenAnotherLeads() {
    refusesForWantOfRoom();
    fixture.commit(put("b"));
    assertEquals("a disk is full", fixture.takeOne(ClientMessage.Refused.class).message());
    assertEquals(List.of(), fixture.sent);
    assertTrue(isAsked(new Write.Delete(key("b"))));
    assertTrue(isAsked(put("i")));

    fixture.pass(1_000_000);
    assertTrue(isAsked(put("c")));

    refusesForWantOfRoom();
    fixture.from(
        CoordinatorFixture.B,
        new CoordinatorMessage.NotLeader(
            LOW, new Ballot(9, CoordinatorFixture.B), Optional.empty(), 0));
    assertTrue(isAsked(put("d")));
  }

  private void refusesForWantOfRoom() {
    AbortReason full = AbortReason.of(AbortReason.Kind.OVERLOADED, "a disk is full");
    fixture.status(LOW, fixture.commit(put("a")), new TxnStatus.Settled(new Decision.Abort(full)));
    fixture.sent.clear();
  }

  private boolean isAsked(Write write) {
    fixture.sent.clear();
    fixture.commit(write);
    fixture.pass(CommitBatcher.INTERVAL_MICROS);
    return !fixture.take(ParticipantMessage.PrepareTxn.class).isEmpty();
  }

  /// C7, K6: an id from a wrong clock is refused, so that one client cannot delay the others.
  @Test
  void anIdThatLiesTooFarFromTheClockIsRefusedAndChangesNothing() {
    for (Timestamp begin :
        List.of(fixture.clock().plusMillis(1_500), fixture.clock().minusMillis(130_000))) {
      CommitAdmissionTest test = new CommitAdmissionTest();
      test.fixture.from(CLIENT, test.fixture.request(new TxnId(begin, 5, 1, 0), put("a")));
      test.refusedWithoutEffect(ClientMessage.Code.CLOCK_SKEW);
    }
  }

  /// Shards would answer *forgotten*, and the client could never learn the outcome.
  @Test
  void anIdThatShortRetentionMayHaveForgottenIsRefused() {
    var brief = new CoordinatorFixture(CoordinatorLimits.DEFAULT.within(10_000));
    var old = new TxnId(brief.clock().minusMillis(9_000), 5, 1, 0);
    brief.from(CLIENT, brief.request(old, put("a")));
    assertEquals(ClientMessage.Code.CLOCK_SKEW, brief.takeOne(ClientMessage.Refused.class).code());
  }

  /// The commit would need an even later timestamp. None follows the maximum, and shards refuse one
  /// far in the future.
  @Test
  void whatNobodyCanHaveSeenYetIsRefusedAndChangesNothing() {
    for (Timestamp future : List.of(fixture.clock().plusMillis(2_500), Timestamp.MAX)) {
      for (boolean isSnapshot : new boolean[] {false, true}) {
        CommitAdmissionTest test = new CommitAdmissionTest();
        test.fixture.from(
            CLIENT,
            new ClientMessage.Commit(
                1,
                test.fixture.txn(),
                List.of(),
                List.of(put("a")),
                isSnapshot ? Timestamp.ZERO : future,
                1_000_000,
                Isolation.SNAPSHOT,
                isSnapshot ? future : Timestamp.ZERO));
        test.refusedWithoutEffect(ClientMessage.Code.CLOCK_SKEW);
      }
    }
  }

  @Test
  void aTokenThatNamesAShardOfAnotherClusterIsRefusedAndNobodyIsAsked() {
    Outcome.Token token = new Outcome.Token(fixture.txn(), List.of(LOW, new ShardId(9)), key("a"));
    fixture.from(CLIENT, new ClientMessage.Resolve(1, token, 1_000_000));
    var refused = fixture.takeOne(ClientMessage.Refused.class);
    assertEquals(ClientMessage.Code.INVALID_ARGUMENT, refused.code());
    assertTrue(refused.message().contains("s9"), refused::message);
    assertEquals(List.of(), fixture.sent);
    fixture.pass(2_000_000);
    assertTrue(fixture.take(ParticipantMessage.QueryOrFence.class).isEmpty());
  }

  @Test
  void aValueThatThePreviousReleaseCannotReadWaitsForTheUpgrade() {
    fixture.unused.add(Feature.VERSION_6);
    fixture.commit(writes(1, 1024 * 1024 + 1));
    refusedWithoutEffect(ClientMessage.Code.INVALID_ARGUMENT);
  }

  @Test
  void aTransactionBeyondALimitIsRefusedAndChangesNothing() {
    List<Write[]> bad =
        List.of(
            new Write[] {put("")},
            new Write[] {put("b"), put("a")},
            new Write[] {put("a"), put("a")},
            new Write[] {put("k".repeat(4_097))},
            new Write[] {new Write.Put(key("a"), Value.wrap(new byte[2 * 1024 * 1024 + 1]))},
            writes(11, 1024 * 1024),
            writes(100_001, 1));
    for (Write[] writes : bad) {
      CommitAdmissionTest test = new CommitAdmissionTest();
      test.fixture.commit(writes);
      test.refusedWithoutEffect(ClientMessage.Code.INVALID_ARGUMENT);
    }
  }

  private static Write[] writes(int keys, int bytesEach) {
    Value value = Value.wrap(new byte[bytesEach]);
    return IntStream.range(0, keys)
        .mapToObj(i -> new Write.Put(key("a%06d".formatted(i)), value))
        .toArray(Write[]::new);
  }

  @Test
  void aCoordinatorWithTooMuchUnderWaySaysWhenToComeBackAndChangesNothing() {
    CoordinatorFixture full =
        new CoordinatorFixture(
            new CoordinatorLimits(600_000, 600_000, 10_000_000, 1, 1, 1, 1_000, 120_000));
    full.commit(put("a"));
    full.sent.clear();
    full.commit(put("b"));
    var refused = full.takeOne(ClientMessage.Refused.class);
    assertEquals(ClientMessage.Code.RESOURCE_EXHAUSTED, refused.code());
    assertTrue(refused.retryAfterMicros() > 0);
    assertEquals(List.of(), full.sent);
  }
}
