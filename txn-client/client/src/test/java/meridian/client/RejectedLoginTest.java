package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.client.fake.InMemoryTransport;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Value;
import meridian.program.Procedure;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Credentials that are rejected during an automatic reconnect.
class RejectedLoginTest {
  private static final Key A = Key.utf8("a");

  private final InMemoryTransport transport =
      InMemoryTransport.ofTwoRegions().runningPrograms(false);

  private void lockOut() {
    transport.rejectLogins(true);
    transport.kill(0);
    transport.kill(1);
    transport.restart(1);
  }

  private Database connect() {
    return Meridian.connect(transport, Options.defaults().withTimeout(Duration.ofMillis(300)));
  }

  private static void assertRejected(Executable call) {
    assertEquals(
        ErrorReason.UNAUTHENTICATED, assertThrows(PermanentException.class, call).errorReason());
  }

  @Test
  void unsentCallsFailAsUnauthenticated() {
    try (Database db = connect()) {
      lockOut();
      assertRejected(() -> db.get(A));
      assertRejected(() -> db.put(A, Value.number(1)));
      assertRejected(() -> db.execute(Procedure.parse("f() { return a = get \"a\" }").program()));
      assertRejected(() -> db.procedures().create(Procedure.parse("f() { add \"a\" 1 }")));
    }
  }

  @Test
  void anEarlierRejectionDoesNotFailTheNextCall() {
    try (Database db = Meridian.connect(transport, Options.defaults())) {
      lockOut();
      assertRejected(() -> db.get(A));
      transport.rejectLogins(false);
      assertEquals(Optional.empty(), db.get(A));
    }
  }

  @Test
  void aSentCommitStaysUnknown() {
    try (Database db = connect()) {
      var committed = new CompletableFuture<Boolean>();
      transport.lose(
          0,
          request -> false,
          reply -> reply instanceof ClientMessage.Ended && committed.complete(true));
      var lockedOut = committed.thenRunAsync(this::lockOut);
      assertThrows(UnknownOutcomeException.class, () -> db.put(A, Value.number(1)));
      lockedOut.join();
    }
  }
}
