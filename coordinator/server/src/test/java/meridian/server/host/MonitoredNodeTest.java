package meridian.server.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import meridian.coordinate.commit.CommitCounts;
import meridian.coordinate.commit.ContentionStats;
import meridian.coordinate.read.TurnStats;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import org.junit.jupiter.api.Test;

class MonitoredNodeTest {
  private static final ContentionStats.ProgramCounts NOTHING =
      new ContentionStats.ProgramCounts(0, 0, 0, 0, 0);
  private static final NodeId SELF = new NodeId(1);

  private Timestamp bound = Timestamp.ZERO;

  private final Node node =
      new Node() {
        @Override
        public void step(Input input, Now now, Effects out) {}

        @Override
        public void finish(Now now, Effects out) {}

        @Override
        public Timestamp clock(Now now) {
          return Timestamp.ZERO;
        }

        @Override
        public void clockBounded(Timestamp to) {
          bound = to;
        }
      };

  /// If the wrapper did not forward this notification, the clock of a restarted node would never
  /// advance.
  @Test
  void theNodeHearsThatItsClocksBoundIsDurable() {
    var view =
        new NodeView(
            SELF,
            new RegionId("a"),
            List.of(),
            0,
            CommitCounts.NOTHING,
            NOTHING,
            List.of(),
            0,
            new TurnStats(0, 0, 0, List.of()),
            0,
            true,
            Optional.empty());
    new MonitoredNode(node, () -> view).clockBounded(new Timestamp(7));
    assertEquals(new Timestamp(7), bound);
  }
}
