package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.model.ClusterEpoch;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderRoutingTest {
  private static final NodeId HOME = new NodeId(1);
  private static final NodeId LEADER = new NodeId(2);

  private final List<SessionOutput> outputs = new ArrayList<>();
  private final Session session = new Session(SessionConfig.of(2), 1L << 40, new Random(1));
  private final RequestRegistry requests = session.requests();
  private final Timers timers = requests.timers();

  @BeforeEach
  void connectsToTheLeaderOnlyAfterEnoughRequests() {
    timers.advance(1);
    welcome(0, HOME, new LeaderHints.Range(Key.utf8("m"), LEADER));
    for (int i = 0; i < LeaderRouting.REQUESTS_MIN; i++) {
      assertFalse(outputs.contains(new SessionOutput.Open(1)));
      assertEquals(0, endpointFor("x"));
    }
    assertTrue(outputs.contains(new SessionOutput.Open(1)));
    welcome(1, LEADER, new LeaderHints.Range(Key.EMPTY, LEADER));
  }

  @Test
  void onlyTheHintsOfHomeCount() {
    assertEquals(0, endpointFor("l"));
    assertEquals(1, endpointFor("m"));
    welcome(0, HOME);
    assertEquals(0, endpointFor("m"));
  }

  @Test
  void aSuspectLeaderIsAvoidedUntilItAnswersAGreeting() {
    requests.endpoints().onSilence(1, 1, 1);
    timers.advance(1 + LeaderRouting.REFRESH_MICROS);
    outputs.clear();
    assertEquals(List.of(0, 0), List.of(endpointFor("x"), endpointFor("x")));
    assertEquals(1, ((SessionOutput.Send) outputs.get(1)).endpoint());
    answerGreetings(1, LEADER);
    assertEquals(1, endpointFor("x"));
  }

  @Test
  void hintsExpire() {
    timers.advance(2 + LeaderRouting.EXPIRY_MICROS);
    assertEquals(List.of(0, 0), List.of(endpointFor("x"), endpointFor("x")));
  }

  @Test
  void aRequestThatTheLeaderDeniesIsRepeatedAtHome() {
    read("x");
    var denied = new Complaint(ErrorReason.PERMISSION_DENIED, "no grant");
    assertEquals(1, lastSent().endpoint());
    requests.onReply(
        1, ClientMessage.Refused.of(lastSent().request().id(), denied, 0, Timestamp.ZERO));
    timers.advance(100_000);
    assertEquals(0, lastSent().endpoint());
  }

  @Test
  void aHomeThatIsCutOffFromItsClusterIsLeftThoughItAnswersGreetings() {
    var own = new LeaderHints.Range(Key.EMPTY, HOME);
    welcome(0, HOME, own);
    for (int i = 0; i < 3; i++) {
      timers.advance(timers.nowMicros() + 10_000_000);
      RetryingRequest waiting = read("x");
      answerGreetings(0, HOME, own);
      timers.advance(timers.nowMicros() + 2_500_000);
      assertEquals(1, lastSent().endpoint());
      answerGreetings(1, LEADER);
      waiting.close();
    }
  }

  /// A server closes a client's stream when that client opens another.
  @Test
  void aSecondAddressOfHomeIsNotOpenedAgain() {
    welcome(1, HOME);
    session.onDown(1);
    outputs.clear();
    timers.advance(1 + LeaderRouting.REFRESH_MICROS);
    assertEquals(0, endpointFor("x"));
    assertFalse(outputs.contains(new SessionOutput.Open(1)));
  }

  @Test
  void aLearnerAmongTheAddressesDoesNotChangeTheUser() {
    session.onReply(1, ClientMessage.Welcome.ofLearner(0, Timestamp.ZERO));
    assertEquals("ann", session.user());
  }

  private void answerGreetings(int endpoint, NodeId server, LeaderHints.Range... ranges) {
    outputs.addAll(session.takeOutputs());
    for (SessionOutput output : outputs) {
      if (output instanceof SessionOutput.Send(int to, ClientMessage.Hello hello)
          && to == endpoint) {
        session.onReply(endpoint, welcomeOf(hello.id(), server, ranges));
      }
    }
    outputs.clear();
  }

  private void welcome(int endpoint, NodeId server, LeaderHints.Range... ranges) {
    requests.endpoints().onUp(endpoint, timers.nowMicros());
    session.onReply(endpoint, welcomeOf(0, server, ranges));
  }

  private static ClientMessage.Welcome welcomeOf(
      long id, NodeId server, LeaderHints.Range... ranges) {
    var hints = Optional.of(new LeaderHints(server, List.of(ranges)));
    return new ClientMessage.Welcome(
        id,
        Timestamp.ZERO,
        new RegionId("here"),
        1,
        true,
        "ann",
        false,
        hints,
        0,
        false,
        ClusterEpoch.UNKNOWN,
        false,
        0);
  }

  private int endpointFor(String key) {
    read(key).close();
    return lastSent().endpoint();
  }

  private SessionOutput.Send lastSent() {
    outputs.addAll(session.takeOutputs());
    return (SessionOutput.Send)
        outputs.reversed().stream()
            .filter(
                output ->
                    !(output instanceof SessionOutput.Send send
                        && send.request() instanceof ClientMessage.Hello))
            .findFirst()
            .orElseThrow();
  }

  private RetryingRequest read(String key) {
    return requests.ask(new Get(Key.utf8(key)), Session.FOREVER_MICROS, Session.FOREVER_MICROS);
  }

  private record Get(Key key) implements RetryingRequest.RequestCallbacks {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return new ClientMessage.Read(
          number, List.of(Reading.Range.point(key)), Reading.Mode.STRICT, timeoutMicros);
    }

    @Override
    public void onReply(int endpoint, ClientMessage.Reply reply) {}

    @Override
    public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {}

    @Override
    public void onExpired(boolean inDoubt) {}
  }
}
