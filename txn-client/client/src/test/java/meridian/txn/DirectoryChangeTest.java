package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.Key;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.program.Procedure;
import meridian.txn.ClientMessage.Code;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.ClientMessage.RestoreMetadata.Step;
import org.junit.jupiter.api.Test;

/// Changes of rights, procedures and metadata have no transaction id. A second copy could undo what
/// another administrator has done since the first (rule C12).
class DirectoryChangeTest {
  private static final long SECOND = 1_000_000;
  private static final long TIMEOUT = 20 * SECOND;
  private static final Timestamp CLOCK = Timestamp.ofMillis(1_700_000_000_000L);
  private static final Key PREFIX = Key.utf8("a");

  private interface Call extends BiConsumer<Session, Consumer<Object>> {}

  private static final List<Call> CHANGES =
      List.of(
          access(AccessChange.atLeast(PREFIX, Access.READ)),
          access(AccessChange.atMost(PREFIX, Access.READ)),
          (session, done) ->
              session
                  .procedures()
                  .create(Procedure.parse("f() { add \"a\" 1 }"), TIMEOUT, done::accept),
          (session, done) -> session.procedures().remove("f", 0, TIMEOUT, done::accept),
          restore(Step.WRITE),
          restore(Step.WRITE_LAST));

  private static final List<Call> READS =
      List.of(
          access(AccessChange.none(PREFIX)),
          (session, done) -> session.procedures().list(TIMEOUT, done::accept),
          restore(Step.CHECK));

  private static Call access(AccessChange change) {
    return (session, done) -> session.changeAccess("eve", List.of(change), TIMEOUT, done::accept);
  }

  private static Call restore(Step step) {
    return (session, done) ->
        session.askMetadata(
            id -> new ClientMessage.RestoreMetadata(id, step, List.of()), TIMEOUT, done::accept);
  }

  /// A session whose two coordinators answer only greetings by themselves.
  private static final class Client {
    final Session session = new Session(SessionConfig.of(2), 1L << 40, new SplittableRandom(1));
    final List<ClientMessage.Request> sent = new ArrayList<>();
    final List<Object> answers = new ArrayList<>();
    boolean isFirstSilent;
    long nowMicros;

    Client(Call call) {
      session.connect(SECOND, () -> {});
      run(SECOND);
      call.accept(session, answers::add);
      run(SECOND / 10);
      assertEquals(1, sent.size());
    }

    void run(long micros) {
      for (long end = nowMicros + micros; nowMicros < end; nowMicros += 10_000) {
        session.tick(nowMicros);
        session.takeOutputs().forEach(this::carryOut);
      }
    }

    private void carryOut(SessionOutput output) {
      switch (output) {
        case SessionOutput.Open open -> session.onUp(open.endpoint());
        case SessionOutput.Send(int endpoint, ClientMessage.Hello(long id)) -> {
          if (endpoint > 0 || !isFirstSilent) {
            session.onReply(
                endpoint, new ClientMessage.Welcome(id, CLOCK, new RegionId("r"), 1, true));
          }
        }
        case SessionOutput.Send send -> sent.add(send.request());
      }
    }

    void assertUnknown() {
      assertEquals(1, sent.size(), "sent again: " + sent);
      assertInstanceOf(
          UnconfirmedChange.class,
          assertInstanceOf(CallbackResult.Failed.class, answers.getFirst()).why());
    }
  }

  private static Stream<Client> changes() {
    return CHANGES.stream().map(Client::new);
  }

  @Test
  void aChangeIsNotSentAgainWhenItsStreamIsLost() {
    changes()
        .forEach(
            client -> {
              client.session.onDown(0);
              client.run(SECOND);
              client.assertUnknown();
            });
  }

  @Test
  void aChangeIsNotSentAgainWhenItsCoordinatorFallsSilent() {
    changes()
        .forEach(
            client -> {
              client.isFirstSilent = true;
              client.run(TIMEOUT / 2);
              client.assertUnknown();
            });
  }

  @Test
  void aSlowChangeIsAwaitedWhileItsCoordinatorAnswersGreetings() {
    var client = new Client(restore(Step.WRITE));
    client.run(TIMEOUT - SECOND);
    client.session.onReply(
        0, new ClientMessage.MetadataPage(client.sent.getFirst().id(), List.of()));
    assertEquals(1, client.sent.size());
    assertInstanceOf(CallbackResult.Ok.class, client.answers.getFirst());
  }

  @Test
  void aChangeThatTheDirectoryHasNotConfirmedIsUnknown() {
    changes()
        .forEach(
            client -> {
              client.session.onReply(0, Refused.unconfirmed(client.sent.getFirst().id(), "slow"));
              client.run(SECOND);
              client.assertUnknown();
            });
  }

  @Test
  void aRefusedChangeIsSentAgain() {
    changes()
        .forEach(
            client -> {
              long id = client.sent.getFirst().id();
              client.session.onReply(0, new Refused(id, Code.RESOURCE_EXHAUSTED, "busy", 0, CLOCK));
              client.run(SECOND);
              assertEquals(2, client.sent.size());
            });
  }

  @Test
  void aRequestThatChangesNothingIsSentAgain() {
    for (Call read : READS) {
      var client = new Client(read);
      client.session.onDown(0);
      client.run(SECOND);
      assertEquals(2, client.sent.size());
    }
  }
}
