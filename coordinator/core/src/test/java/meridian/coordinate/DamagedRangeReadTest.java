package meridian.coordinate;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.C;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.entry.Ballot;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Code;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Tests what a client learns when replicas refuse a read because of damage (rule M3).
class DamagedRangeReadTest {
  private static final Set<NodeId> ALL = Set.of(A, B, C);

  private final CoordinatorFixture fixture = new CoordinatorFixture();

  @Test
  void aRangeThatNoReplicaHasFailsPermanentlyWithTheReason() {
    begin(30_000);
    answer(4_000, ALL, Set.of());
    assertRefused(Code.INVALID_ARGUMENT, "restore a backup");
  }

  @Test
  void theClientRetriesWhileASilentReplicaMayHaveACopy() {
    begin(30_000);
    answer(6_000, Set.of(A, B), Set.of());
    assertRefused(Code.UNAVAILABLE, "repaired them yet");
  }

  @Test
  void theReasonArrivesBeforeAShortTimeout() {
    begin(1_000);
    answer(900, ALL, Set.of());
    assertRefused(Code.UNAVAILABLE, "repaired them yet");
  }

  @Test
  void aStrictReadFailsAtOnceIfTheLeaderFindsNoCopy() {
    var ranges = List.of(Reading.Range.point(CoordinatorFixture.key("a")));
    fixture.from(
        CLIENT,
        new ClientMessage.Read(1, ranges, Reading.Mode.STRICT, 30_000_000, fixture.clock()));
    NodeId leader = fixture.receivers(ReadRequest.class).getFirst();
    long id = fixture.takeOne(ReadRequest.class).id();
    fixture.from(leader, CoordinatorMessage.ReadRefused.damaged(LOW, id, true));
    assertRefused(Code.DEADLINE_EXCEEDED, "other servers, or restore a backup");
  }

  @Test
  void aReadWaitsForARepair() {
    begin(30_000);
    answer(2_000, ALL, Set.of());
    answer(1_000, Set.of(), ALL);
    fixture.takeOne(ClientMessage.ReadDone.class);
  }

  private void begin(long timeoutMillis) {
    var ranges = List.of(Reading.Range.point(CoordinatorFixture.key("a")));
    fixture.from(
        CLIENT,
        new ClientMessage.Read(
            1, ranges, Reading.Mode.NEAREST, 1_000 * timeoutMillis, fixture.clock()));
  }

  /// Answers requests for some time. Replicas in neither set are silent.
  private void answer(long millis, Set<NodeId> damaged, Set<NodeId> serving) {
    for (long passed = 0; passed < millis && fixture.inFlight() > 0; passed += 20) {
      for (NodeId replica : fixture.receivers(ReadRequest.class)) {
        long id = fixture.takeOne(ReadRequest.class).id();
        if (damaged.contains(replica)) {
          fixture.from(replica, CoordinatorMessage.ReadRefused.damaged(LOW, id, false));
        } else if (serving.contains(replica)) {
          var pages = List.of(CoordinatorFixture.page("a"));
          fixture.from(
              replica,
              new CoordinatorMessage.ReadReply(LOW, id, pages, false, Ballot.ZERO, Timestamp.ZERO));
        }
      }
      fixture.pass(20_000);
    }
  }

  private void assertRefused(Code code, String remedy) {
    var refused = fixture.takeOne(ClientMessage.Refused.class);
    assertEquals(code, refused.code());
    assertEquals(ErrorReason.UNAVAILABLE, refused.reason());
    assertTrue(refused.message().matches(".* are damaged on .*" + remedy), refused.message());
  }
}
