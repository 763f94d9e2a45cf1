package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import meridian.client.fake.InMemoryTransport;
import meridian.txn.Attempt;
import meridian.txn.ClientMessage.Request;
import meridian.txn.Session;
import meridian.txn.SessionConfig;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Test;

/// A failure in the work for one call does not stop the others (rule C15).
class StreamHostTest {
  private static final long MILLIS = 1_000;

  private final Session session = new Session(SessionConfig.of(1), -1, new Random(1));
  private final FailingTransport transport = new FailingTransport();

  /// Never connects, and fails to send.
  private static final class FailingTransport implements Transport {
    final List<Request> attempted = new CopyOnWriteArrayList<>();

    @Override
    public int endpoints() {
      return 1;
    }

    @Override
    public void start(long incarnation, Events events) {}

    @Override
    public void open(int endpoint) {}

    @Override
    public void send(int endpoint, Request request) {
      attempted.add(request);
      throw new StackOverflowError("injected by a test");
    }

    @Override
    public void close() {}
  }

  @Test
  void deadlinesStillExpireAfterATimerActionHasThrown() throws Exception {
    try (var host = new StreamHost(session, transport)) {
      host.start(-1);
      var end = new CompletableFuture<TxnEnd>();
      host.step(
          any -> {
            failAfter(MILLIS);
            session.transact(
                TxnOptions.within(50 * MILLIS), Attempt::commit, done -> end.complete(done.end()));
          });
      assertInstanceOf(TxnEnd.Aborted.class, end.get(10, TimeUnit.SECONDS));
    }
  }

  /// Without the timer thread, the next caller runs the timers that are due.
  @Test
  void aCallerDoesNotGetTheFailureOfATimerAction() throws InterruptedException {
    try (var host = new StreamHost(session, transport)) {
      host.step(any -> failAfter(1));
      Thread.sleep(2);
      var ran = new CompletableFuture<Boolean>();
      host.step(any -> ran.complete(true));
      assertTrue(ran.getNow(false));
    }
  }

  @Test
  void aFailedSendDoesNotDropTheOutputsBehindIt() {
    try (var host = new StreamHost(session, transport)) {
      host.step(
          any -> {
            session.onUp(0);
            session.onUp(0);
          });
      assertEquals(2, transport.attempted.size(), "a greeting for each stream");
    }
  }

  private void failAfter(long micros) {
    session.transact(
        TxnOptions.within(micros),
        Attempt::commit,
        done -> {
          throw new StackOverflowError("injected by a test");
        });
  }

  @Test
  void aConnectionErrorIsForgottenOnceItsEndpointReplies() {
    var two =
        new StreamHost(
            new Session(SessionConfig.of(2), -1, new Random(1)), InMemoryTransport.ofTwoRegions());
    two.onDown(0, "reset");
    two.onDown(1, "refused");
    assertEquals("refused", two.lastTrouble());
    two.onReplies(1, List.of());
    assertEquals("reset", two.lastTrouble());
    two.onReplies(0, List.of());
    assertEquals("", two.lastTrouble());
    two.close();
  }
}
