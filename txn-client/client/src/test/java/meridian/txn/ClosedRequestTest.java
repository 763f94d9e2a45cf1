package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

/// One request may end another while the session sends all of them again (rule C14).
class ClosedRequestTest {
  private static final long SECOND = 1_000_000;
  private static final Value LARGEST = Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]);

  private final Timers timers = new Timers();
  private final List<SessionOutput> outputs = new ArrayList<>();
  private final RequestRegistry requests =
      new RequestRegistry(SessionConfig.of(1), new Random(1), timers, outputs::add);
  private final List<String> expired = new ArrayList<>();

  @Test
  void aQueuedLargeCommitExpiresOnce() {
    connect();
    ask("first", SECOND, () -> {});
    ask("second", 2 * SECOND, () -> {});
    ask("queued", 2 * SECOND, () -> {});
    disconnect();
    // The first request expires and frees the send window, but there is no endpoint for the queued
    // commit.
    timers.advance(2 * SECOND - 1);
    timers.advance(2 * SECOND);
    connect();
    assertEquals(List.of("first", "queued", "second"), expired);
  }

  @Test
  void aRequestThatWasClosedIsNotSent() {
    List<RetryingRequest> later = new ArrayList<>();
    ask("first", 1, () -> later.forEach(RetryingRequest::close));
    later.add(ask("closed", SECOND, () -> {}));
    timers.advance(1);
    connect();
    assertEquals(List.of("first"), expired);
    assertEquals(0, outputs.stream().filter(SessionOutput.Send.class::isInstance).count());
  }

  private void connect() {
    var welcome = new ClientMessage.Welcome(0, Timestamp.ZERO, new RegionId("oregon"), 1, true);
    requests.endpoints().onUp(0, timers.nowMicros());
    requests.endpoints().onWelcome(0, welcome, timers.nowMicros());
    requests.onReady();
  }

  private void disconnect() {
    requests.endpoints().onDown(0, timers.nowMicros());
    requests.onDown(0);
  }

  /// Sends a commit so large that two of them fill the send window.
  private RetryingRequest ask(String name, long deadlineMicros, Runnable whenExpired) {
    List<Write> writes =
        IntStream.range(0, 9)
            .<Write>mapToObj(i -> new Write.Put(Key.utf8(name + i), LARGEST))
            .toList();
    var asker =
        new RetryingRequest.RequestCallbacks() {
          @Override
          public ClientMessage.Request request(long number, long timeoutMicros) {
            return new ClientMessage.Commit(
                number,
                new TxnId(Timestamp.ZERO, 1, number, 0),
                List.of(),
                writes,
                Timestamp.ZERO,
                timeoutMicros,
                Isolation.STRICT_SERIALIZABLE,
                Timestamp.ZERO);
          }

          @Override
          public void onReply(int endpoint, ClientMessage.Reply reply) {
            throw new AssertionError(reply);
          }

          @Override
          public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {
            throw new AssertionError(refused);
          }

          @Override
          public void onExpired(boolean inDoubt) {
            expired.add(name);
            whenExpired.run();
          }
        };
    return requests.ask(asker, deadlineMicros, deadlineMicros + SECOND);
  }
}
