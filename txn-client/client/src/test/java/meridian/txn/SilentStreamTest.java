package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.function.IntToLongFunction;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import org.junit.jupiter.api.Test;

/// Tests that a stream that opens but never answers `Hello` is replaced, so that the client does
/// not wait on it forever (rule C13).
class SilentStreamTest {
  private static final long SECOND = 1_000_000;
  private static final long NEVER = 3_600 * SECOND;

  private final Session session = new Session(SessionConfig.of(1), 4_711_000_000L, new Random(1));
  private long micros = 1_000_000_000_000L;
  private long answersFromMicros;
  private int streams;
  private boolean isConnected;

  /// Connects to one address, whose streams are never reported as lost.
  ///
  /// @param silenceMicros maps a stream's number, starting at 1, to how long that stream sends no
  ///   replies
  private void connectFor(int seconds, IntToLongFunction silenceMicros) {
    session.tick(micros);
    session.connect(seconds * SECOND, () -> isConnected = true);
    for (long due = micros + seconds * SECOND; micros < due; micros += SECOND / 10) {
      session.tick(micros);
      for (SessionOutput output : session.takeOutputs()) {
        switch (output) {
          case SessionOutput.Open(int endpoint) -> {
            answersFromMicros = micros + silenceMicros.applyAsLong(++streams);
            session.onUp(endpoint);
          }
          case SessionOutput.Send send -> answer(send);
        }
      }
    }
  }

  private void answer(SessionOutput.Send hello) {
    if (micros >= answersFromMicros) {
      Timestamp clock = Timestamp.ofMicros(micros);
      session.onReply(
          hello.endpoint(),
          new ClientMessage.Welcome(hello.request().id(), clock, new RegionId("r"), 1, true));
    }
  }

  @Test
  void aStreamThatNeverAnswersItsGreetingIsReplaced() {
    connectFor(300, stream -> stream == 1 ? NEVER : 0);
    assertTrue(isConnected, "the client still waits on its first stream");
    assertEquals(2, streams);
  }

  @Test
  void aLoginThatIsSlowOnEveryStreamStillEnds() {
    connectFor(300, stream -> 30 * SECOND);
    assertTrue(isConnected);
  }

  @Test
  void aStreamThatAnswersWithinSecondsIsKept() {
    connectFor(300, stream -> 5 * SECOND);
    assertTrue(isConnected);
    assertEquals(1, streams);
  }
}
