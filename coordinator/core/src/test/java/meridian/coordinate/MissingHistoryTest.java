package meridian.coordinate;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.C;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.GENERATION;
import static meridian.coordinate.CoordinatorFixture.LAYOUT;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.entry.Ballot;
import meridian.model.NodeId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Tests snapshot reads while some replicas lack the history and others are silent (rule W7).
class MissingHistoryTest {
  private final CoordinatorFixture fixture = new CoordinatorFixture();
  private long requests;

  @Test
  void aReadPassesARepairedLeaderAndASilentFollower() {
    for (Reading.Mode mode : List.of(Reading.Mode.NEAREST, Reading.Mode.LEADER)) {
      begin(mode);
      answer(Set.of(A), Set.of(C));
      fixture.takeOne(ClientMessage.ReadDone.class);
    }
  }

  @Test
  void aSilentMinorityDoesNotHideTheLoss() {
    begin(Reading.Mode.NEAREST);
    answer(Set.of(A, C), Set.of());
    assertTooOld();
  }

  @Test
  void theMajorityFollowsAChangeOfMembers() {
    begin(Reading.Mode.NEAREST);
    answer(Set.of(A), Set.of());
    assertEquals(1, fixture.inFlight());

    var shards = new ArrayList<>(LAYOUT.map().shards());
    shards.set(0, new ShardMap.Shard(LOW, shards.getFirst().range(), GENERATION, List.of(A)));
    fixture.from(A, new CoordinatorMessage.MapReply(LOW, 0, new ShardMap(2, shards)));
    answer(Set.of(A), Set.of());
    assertTooOld();
  }

  private void begin(Reading.Mode mode) {
    var ranges = List.of(Reading.Range.point(CoordinatorFixture.key("a")));
    fixture.from(
        CLIENT, new ClientMessage.Read(++requests, ranges, mode, 5_000_000, fixture.clock()));
  }

  /// Answers requests for up to two seconds. Replicas in neither set are silent.
  private void answer(Set<NodeId> lacking, Set<NodeId> serving) {
    for (int tick = 0; tick < 100 && fixture.inFlight() > 0; tick++) {
      for (NodeId replica : fixture.receivers(ReadRequest.class)) {
        long id = fixture.takeOne(ReadRequest.class).id();
        if (lacking.contains(replica)) {
          fixture.from(replica, new CoordinatorMessage.ReadTooOld(LOW, id, fixture.clock()));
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

  private void assertTooOld() {
    assertEquals(ClientMessage.Code.TOO_OLD, fixture.takeOne(ClientMessage.Refused.class).code());
  }
}
