package meridian.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import meridian.model.NodeId;
import meridian.model.Timestamp;
import org.junit.jupiter.api.Test;

class SharedClockTest {
  @Test
  void theNodesOfOneServerHaveOneVote() {
    var clock = new ClusterClock(3, true, Timestamp.ZERO);
    Now now = new Now(0, 1_000_000_000);
    Timestamp right = Timestamp.ofMillis(1_000_000);
    Timestamp wrong = right.plusMillis(3_600_000);
    clock.heard(new NodeId(2), new Stamp(right, right), now);
    for (long node = 3; node < 5; node++) {
      clock.heard(new NodeId(node), new Stamp(wrong, wrong), now);
    }
    clock.groupBy(new NodeId(1), node -> new NodeId(Math.min(3, node.number())));
    for (long node = 3; node < 9; node++) {
      clock.heard(new NodeId(node), new Stamp(wrong, wrong), now);
    }
    assertEquals(now.wallMicros(), clock.adjust(now).wallMicros());
  }
}
