package meridian.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.InMemoryTransport;
import meridian.login.UserStore;
import meridian.model.NodeId;
import meridian.procedure.ProcedureDesk;
import meridian.program.Procedure;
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

  private void assertUnconfirmed() throws InterruptedException {
    Refused refused = assertInstanceOf(Refused.class, replies.take());
    assertEquals(Code.INVALID_ARGUMENT, refused.code());
    assertTrue(refused.message().contains("has not confirmed the change"), refused.message());
  }

  @Test
  void aProcedureWhoseCommitIsNotAnswered() throws InterruptedException {
    for (int endpoint = 0; endpoint < transport.endpoints(); endpoint++) {
      transport.lose(endpoint, request -> false, reply -> reply instanceof ClientMessage.Ended);
    }
    Options options = Options.defaults().withTimeout(Duration.ofMillis(500));
    try (Database directory = Meridian.connect(transport, options);
        var desk = new ProcedureDesk(() -> directory, () -> true, (to, m) -> replies.add(m))) {
      var create = new ClientMessage.CreateProcedure(1, Procedure.parse("f() { add \"a\" 1 }"));
      assertTrue(desk.on(create, CLIENT).isEmpty());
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
          assertThrows(meridian.directory.Refused.class, store::askForPasswords).getMessage());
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
    var desk = new MetadataDesk(store, (to, m) -> replies.add(m));

    var _ = desk.on(new ClientMessage.RestoreMetadata(1, Step.WRITE, List.of()), CLIENT);
    assertUnconfirmed();

    var _ = desk.on(new ClientMessage.RestoreMetadata(2, Step.CHECK, List.of()), CLIENT);
    assertEquals(Code.UNAVAILABLE, assertInstanceOf(Refused.class, replies.take()).code());
  }
}
