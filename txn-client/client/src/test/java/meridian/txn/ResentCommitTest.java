package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import meridian.model.Key;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.txn.ClientMessage.Code;
import org.junit.jupiter.api.Test;

/// An unanswered copy of a commit may still take effect. While one exists, the client reports no
/// failure and begins no new attempt, whatever replies other copies get (rule C6).
class ResentCommitTest {
  private static final long TIMEOUT_MICROS = 10_000_000;

  private enum Cause {
    SILENCE,
    LOST_STREAM
  }

  /// A session whose coordinators answer nothing but greetings.
  private static final class Client {
    final Session session;
    final List<SessionOutput.Send> copies = new ArrayList<>();
    final List<TxnEnd> ends = new ArrayList<>();
    long micros = 1_000_000_000_000L;

    Client(int endpoints, boolean isProgram) {
      session = new Session(SessionConfig.of(endpoints), 4_711_000_000L, new Random(1));
      session.tick(micros);
      TxnOptions options = TxnOptions.within(TIMEOUT_MICROS);
      if (isProgram) {
        ProgramCall call = ProgramCall.of(Program.parse("add \"a\" 1"), Map.of());
        session.execute(options, call, result -> ends.add(result.transaction().end()));
      } else {
        session.transact(
            options,
            attempt -> {
              attempt.put(Key.utf8("a"), Value.utf8("1"));
              attempt.commit();
            },
            result -> ends.add(result.end()));
      }
      awaitCopies(1);
    }

    void step() {
      micros += 10_000;
      session.tick(micros);
      for (SessionOutput output : session.takeOutputs()) {
        switch (output) {
          case SessionOutput.Open(int endpoint) -> session.onUp(endpoint);
          case SessionOutput.Send(int endpoint, ClientMessage.Hello hello) ->
              session.onReply(
                  endpoint,
                  new ClientMessage.Welcome(hello.id(), clock(), new RegionId("r"), 1, true));
          case SessionOutput.Send(int _, ClientMessage.Resolve _) -> {}
          case SessionOutput.Send send -> copies.add(send);
        }
      }
    }

    Timestamp clock() {
      return Timestamp.ofMicros(micros);
    }

    void awaitCopies(int count) {
      while (copies.size() < count) {
        assertEquals(List.of(), ends);
        step();
      }
    }

    void refuse(SessionOutput.Send copy, Code code) {
      session.onReply(
          copy.endpoint(), new ClientMessage.Refused(copy.request().id(), code, "no", 0, clock()));
    }

    void assertStaysInDoubt(String schedule) {
      for (long due = micros + 2 * TIMEOUT_MICROS; ends.isEmpty(); step()) {
        assertTrue(micros < due, schedule);
      }
      TxnId txn = assertInstanceOf(TxnEnd.Unknown.class, ends.getFirst(), schedule).token().txn();
      for (SessionOutput.Send copy : copies) {
        TxnId sent =
            copy.request() instanceof ClientMessage.Commit commit
                ? commit.txn()
                : ((ClientMessage.Execute) copy.request()).txn();
        assertEquals(txn, sent, schedule);
      }
    }
  }

  @Test
  void noRefusalOfAResentCommitIsTakenForAnAbort() {
    Exhaustive.forEveryChoice(
        given -> {
          Client client = new Client(given.pick(1, 2), given.pick(false, true));
          if (given.pick(Cause.values()) == Cause.LOST_STREAM) {
            client.session.onDown(client.copies.getFirst().endpoint());
          }
          client.awaitCopies(2);
          client.refuse(client.copies.get(given.pick(0, 1)), given.pick(Code.values()));
          client.assertStaysInDoubt(given.toString());
        });
  }

  @Test
  void aRepeatedRefusalSaysNothingOfTheNextCopy() {
    Exhaustive.forEveryChoice(
        given -> {
          Client client = new Client(given.pick(1, 2), given.pick(false, true));
          SessionOutput.Send first = client.copies.getFirst();
          client.refuse(first, given.pick(Code.UNAVAILABLE, Code.RESOURCE_EXHAUSTED));
          client.awaitCopies(2);
          client.refuse(first, given.pick(Code.values()));
          client.assertStaysInDoubt(given.toString());
        });
  }
}
