package meridian.coordinate.read;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.C;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.CoordinatorFixture;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

/// Tests how a coordinator reports its clients' oldest snapshot, so that shards do not collect
/// versions that are still needed (rule G5).
class SnapshotKeepAliveTest {
  private static final NodeId ONE = new NodeId(80_001);
  private static final NodeId OTHER = new NodeId(80_002);

  private final CoordinatorFixture fixture = new CoordinatorFixture();

  private void reads(NodeId client, long at) {
    fixture.from(client, new ClientMessage.KeepSnapshot(1, new Timestamp(at)));
  }

  private List<Long> told() {
    return fixture.take(ParticipantMessage.KeepPast.class).stream()
        .map(m -> m.at().packed())
        .distinct()
        .toList();
  }

  @Test
  void everyServerIsToldOfTheOldestMomentThatAnyClientReads() {
    reads(ONE, 70);
    assertEquals(List.of(A, B, C), fixture.receivers(ParticipantMessage.KeepPast.class));
    assertEquals(List.of(70L), told());
    reads(OTHER, 50);
    reads(ONE, 70);
    fixture.pass(1_000_000);
    assertEquals(List.of(50L), told());
    fixture.pass(10_000_000);
    assertEquals(List.of(), told(), "who reads says so again");
  }

  @Test
  void aClaimThatIsNotRenewedIsNotRepeated() {
    reads(ONE, 50);
    assertEquals(List.of(50L), told());
    fixture.pass(1_000_000);
    reads(OTHER, 70);
    assertEquals(List.of(70L), told());
  }
}
