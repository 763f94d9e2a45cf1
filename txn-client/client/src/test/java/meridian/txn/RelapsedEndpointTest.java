package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.model.ClusterEpoch;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import org.junit.jupiter.api.Test;

/// Tests that a session uses a coordinator again that has answered only probes (rule C13).
class RelapsedEndpointTest {
  private static final long STEP_MICROS = 10_000;
  private static final long READ_EVERY_MICROS = 100_000;

  private final Session session = new Session(SessionConfig.of(2), 1L << 40, new Random(1));
  private final boolean[] isStuck = new boolean[2];
  private final List<Integer> asked = new ArrayList<>();
  private int leader;
  private long micros;

  RelapsedEndpointTest() {
    session.requests().endpoints().openAll(micros);
  }

  @Test
  void requestsAreRoutedToALeaderAgainAfterItsRestart() {
    leader = 1;
    read(20);
    assertTrue(asked.contains(1), "requests are not routed at all");
    isStuck[1] = true;
    read(20);
    restart(1);
    read(120);
    read(10);
    assertTrue(asked.contains(1), "no request has gone to the leader after two minutes");
  }

  @Test
  void theNearestServerIsUsedSoonAfterItsRestart() {
    isStuck[0] = true;
    read(40);
    restart(0);
    read(10);
    assertEquals(0, asked.getLast());
  }

  private void restart(int endpoint) {
    isStuck[endpoint] = false;
    session.onDown(endpoint);
  }

  /// Reads steadily, and records which endpoints are asked meanwhile.
  private void read(long seconds) {
    asked.clear();
    for (long end = micros + seconds * 1_000_000; micros < end; micros += STEP_MICROS) {
      session.tick(micros);
      if (micros % READ_EVERY_MICROS == 0) {
        session.requests().ask(new Get(), Session.FOREVER_MICROS, Session.FOREVER_MICROS);
      }
      for (SessionOutput output : session.takeOutputs()) {
        switch (output) {
          case SessionOutput.Open(int endpoint) -> session.onUp(endpoint);
          case SessionOutput.Send(int endpoint, var request) -> answer(endpoint, request);
        }
      }
    }
  }

  private void answer(int endpoint, ClientMessage.Request request) {
    if (request instanceof ClientMessage.Hello) {
      session.onReply(endpoint, welcome(request.id(), endpoint));
      return;
    }
    asked.add(endpoint);
    if (!isStuck[endpoint]) {
      session.onReply(endpoint, new ClientMessage.AccessChanged(request.id(), List.of()));
    }
  }

  private ClientMessage.Welcome welcome(long id, int endpoint) {
    var all = new LeaderHints.Range(Key.EMPTY, new NodeId(leader + 1));
    return new ClientMessage.Welcome(
        id,
        Timestamp.ZERO,
        new RegionId("r"),
        1,
        true,
        "",
        false,
        Optional.of(new LeaderHints(new NodeId(endpoint + 1), List.of(all))),
        0,
        true,
        ClusterEpoch.UNKNOWN,
        false,
        0);
  }

  private static final class Get implements RetryingRequest.RequestCallbacks {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return new ClientMessage.Read(
          number, List.of(Reading.Range.point(Key.utf8("k"))), Reading.Mode.STRICT, timeoutMicros);
    }

    @Override
    public void onReply(int endpoint, ClientMessage.Reply reply) {}

    @Override
    public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {}

    @Override
    public void onExpired(boolean inDoubt) {}
  }
}
