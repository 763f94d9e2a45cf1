package meridian.server.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Span;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

final class RequestTrackerTest {
  private static final NodeId CLIENT = new NodeId(80_000);
  private static final NodeId LEADER = new NodeId(1);
  private static final ShardId SHARD = new ShardId(1);

  @Test
  void eachMemberOfAGroupHasTheGroupsReadInItsTimeline() {
    var tracker = new RequestTracker(0);
    List<Reading.Range> keys = List.of(Reading.Range.point(Key.utf8("a")));
    List<Long> members = List.of(1L, 2L);
    for (long id : members) {
      tracker.requested(
          CLIENT, new ClientMessage.Read(id, keys, Reading.Mode.STRICT, 1_000), List.of());
      tracker.caused(new Effects.ReadCause(9, CLIENT, id));
    }
    ReadRequest group = ReadRequest.ofGroup(SHARD, 1, 9, keys, Reading.Mode.STRICT);
    tracker.asking(LEADER, SHARD, group, new TracedOperation.Read(9));
    tracker.answered(LEADER, SHARD, new CoordinatorMessage.ReadRefused(SHARD, 9, ""), List.of());

    for (long id : members) {
      var reply =
          new ClientMessage.Refused(id, ClientMessage.Code.UNAVAILABLE, "", 0, Timestamp.ZERO);
      Timeline timeline = tracker.replying(CLIENT, reply).orElseThrow().timeline();
      List<Span> spans = timeline.spans(new Span(0, "get", "", "", 0, 1), _ -> "");
      assertEquals(
          List.of("read s1: refused"),
          spans.stream().map(Span::name).filter(name -> name.startsWith("read")).toList());
    }
  }
}
