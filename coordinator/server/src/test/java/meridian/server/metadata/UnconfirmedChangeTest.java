package meridian.server.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.InMemoryTransport;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.program.Procedure;
import meridian.server.auth.UserStore;
import meridian.server.host.RequestExecutor;
import meridian.server.procedure.ProcedureHandler;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Code;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.ClientMessage.Reply;
import meridian.txn.ClientMessage.RestoreMetadata.Step;
import org.junit.jupiter.api.Test;

/// A change that may have taken effect is never refused with a code that makes clients send it
/// again (rule C12).
class UnconfirmedChangeTest {
  private static final NodeId CLIENT = new NodeId(1L << 40);

  private final InMemoryTransport transport = InMemoryTransport.ofTwoRegions();
  private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
  private final RequestExecutor executor =
      new RequestExecutor("tests", 2, (to, m) -> replies.add(m));

  private void assertUnconfirmed() throws InterruptedException {
    Refused refused = assertInstanceOf(Refused.class, replies.take());
    assertEquals(Code.INVALID_ARGUMENT, refused.code());
    assertEquals(ErrorReason.OUTCOME_UNKNOWN, refused.reason());
  }

  @Test
  void aRunningChangeIsNotRefusedAtTheLimitOrAfterAnInternalError() throws InterruptedException {
    var proceed = new Semaphore(0);
    RequestExecutor.Handler<ClientMessage.RemoveProcedure> failing =
        request -> {
          proceed.acquireUninterruptibly();
          throw new IllegalStateException("after the commit");
        };
    for (long id : new long[] {1, 2, 1, 3}) {
      var remove = new ClientMessage.RemoveProcedure(id, "f", 0);
      assertEquals(id == 3, executor.submit(remove, CLIENT, failing).isPresent());
    }
    proceed.release(2);
    assertUnconfirmed();
    assertUnconfirmed();
  }

  @Test
  void aProcedureWhoseCommitIsNotAnswered() throws InterruptedException {
    for (int endpoint = 0; endpoint < transport.endpoints(); endpoint++) {
      transport.lose(endpoint, request -> false, reply -> reply instanceof ClientMessage.Ended);
    }
    Options options = Options.defaults().withTimeout(Duration.ofMillis(500));
    try (Database directory = Meridian.connect(transport, options);
        var handler = new ProcedureHandler(() -> directory)) {
      var create = new ClientMessage.CreateProcedure(1, Procedure.parse("f() { add \"a\" 1 }"));
      assertTrue(executor.submit(create, CLIENT, handler::answer).isEmpty());
      assertUnconfirmed();
    }
  }

  @Test
  void aRefusalAfterTheUsersHaveCommittedSaysThatTheyStay() {
    try (Database directory = Meridian.connect(transport, Options.defaults())) {
      var store =
          new MetadataStore(
              new UserStore(() -> directory, () -> false),
              () -> {
                throw new AssertionError("passwords need an administrator");
              });
      assertEquals(
          "the users are restored, but the restore has not turned passwords on:"
              + " no user is an administrator: add one",
          assertThrows(meridian.directory.ChangeRefusedException.class, store::enableAuthentication)
              .getMessage());
    }
  }

  @Test
  void aRestoreThatLosesTheDirectory() throws InterruptedException {
    Database directory = Meridian.connect(transport, Options.defaults());
    directory.close();
    var store =
        new MetadataStore(
            new UserStore(() -> directory, () -> false),
            () -> {
              throw new AssertionError("no feature is needed");
            });
    var handler = new MetadataHandler(store, () -> fail("no placement is requested"));

    var _ =
        executor.submit(
            new ClientMessage.RestoreMetadata(1, Step.WRITE, List.of()), CLIENT, handler::answer);
    assertUnconfirmed();

    var _ =
        executor.submit(
            new ClientMessage.RestoreMetadata(2, Step.CHECK, List.of()), CLIENT, handler::answer);
    assertEquals(Code.UNAVAILABLE, assertInstanceOf(Refused.class, replies.take()).code());
  }

  @Test
  void aRepeatedChangeGetsTheFirstReply() throws InterruptedException {
    var remove = new ClientMessage.RemoveProcedure(1, "f", 0);
    var _ = executor.submit(remove, CLIENT, m -> new ClientMessage.ProceduresListed(1, List.of()));
    Reply first = replies.take();
    RequestExecutor.Handler<ClientMessage.RemoveProcedure> gone =
        m -> {
          throw new meridian.directory.ChangeRefusedException(
              ErrorReason.NOT_FOUND, "already removed");
        };
    assertEquals(first, executor.submit(remove, CLIENT, gone).orElseThrow());
  }
}
