package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.model.ClusterEpoch;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import org.junit.jupiter.api.Test;

/// Tests how a session leaves coordinators that cannot serve, and returns (rules C22, C23).
class UnfitEndpointTest {
  private static final long MILLIS = 1_000;

  private enum State {
    SERVES,
    /// Says so in a Welcome, and leaves requests unanswered.
    CUT_OFF,
    /// Refuses the request, but serves other shards.
    REFUSES,
    /// Drops everything until the stream is replaced.
    FORGOTTEN
  }

  private final Session session = new Session(SessionConfig.of(3), 1L << 40, new Random(1));
  private final State[] states = {State.SERVES, State.SERVES, State.SERVES};
  private final List<Integer> asked = new ArrayList<>();
  private long micros;
  private int answers;
  private long retryAfterMicros;

  UnfitEndpointTest() {
    session.requests().endpoints().openAll(micros);
    pass(10);
  }

  @Test
  void aCutOffEndpointGetsOnlyProbesUntilItRecovers() {
    states[0] = State.CUT_OFF;
    read();
    pass(600);
    assertEquals(1, answers, "the request moves before its timeout");

    asked.clear();
    for (int i = 0; i < 20; i++) {
      read();
      pass(500);
    }
    assertEquals(List.of(1), asked.stream().distinct().toList());

    states[0] = State.SERVES;
    read();
    pass(500);
    read();
    pass(10);
    assertEquals(0, asked.getLast());
  }

  @Test
  void aRefusedRequestTriesEveryEndpointBeforeAnyAgain() {
    states[0] = State.REFUSES;
    states[1] = State.REFUSES;
    read(200 * MILLIS);
    pass(2_000);

    assertEquals(List.of(0, 1, 2), asked);
  }

  @Test
  void forgottenStreamsAreAllReplacedTogether() {
    Arrays.fill(states, State.FORGOTTEN);
    read();
    pass(1_600);

    assertEquals(1, answers);
  }

  @Test
  void anIdleSessionHasNoTimers() {
    states[0] = State.CUT_OFF;
    read();
    pass(5_000);

    assertTrue(session.nextTickMicros().isEmpty());
  }

  private void read(long retryAfter) {
    retryAfterMicros = retryAfter;
    read();
  }

  private void read() {
    session.requests().ask(new Get(), Session.FOREVER_MICROS, Session.FOREVER_MICROS);
  }

  private void pass(long millis) {
    for (long end = micros + millis * MILLIS; micros < end; micros += MILLIS) {
      session.tick(micros);
      for (SessionOutput output : session.takeOutputs()) {
        switch (output) {
          case SessionOutput.Open(int endpoint) -> {
            states[endpoint] =
                states[endpoint] == State.FORGOTTEN ? State.SERVES : states[endpoint];
            session.onUp(endpoint);
          }
          case SessionOutput.Send(int endpoint, var request) -> answer(endpoint, request);
        }
      }
    }
  }

  private void answer(int endpoint, ClientMessage.Request request) {
    State state = states[endpoint];
    if (state == State.FORGOTTEN) {
      return;
    }
    if (request instanceof ClientMessage.Hello) {
      session.onReply(endpoint, welcome(request.id(), state == State.CUT_OFF));
      return;
    }
    asked.add(endpoint);
    if (state == State.SERVES) {
      session.onReply(endpoint, new ClientMessage.AccessChanged(request.id(), List.of()));
    } else if (state == State.REFUSES) {
      var why = new Complaint(ErrorReason.UNAVAILABLE, "no majority");
      session.onReply(
          endpoint, ClientMessage.Refused.of(request.id(), why, retryAfterMicros, Timestamp.ZERO));
    }
  }

  private static ClientMessage.Welcome welcome(long id, boolean isCutOff) {
    return new ClientMessage.Welcome(
        id,
        Timestamp.ZERO,
        new RegionId("r"),
        1,
        true,
        "",
        false,
        Optional.empty(),
        0,
        true,
        ClusterEpoch.UNKNOWN,
        isCutOff,
        0);
  }

  private final class Get implements RetryingRequest.RequestCallbacks {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return new ClientMessage.Read(
          number, List.of(Reading.Range.point(Key.utf8("k"))), Reading.Mode.STRICT, timeoutMicros);
    }

    @Override
    public void onReply(int endpoint, ClientMessage.Reply reply) {
      answers++;
    }

    @Override
    public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {}

    @Override
    public void onExpired(boolean inDoubt) {}
  }
}
