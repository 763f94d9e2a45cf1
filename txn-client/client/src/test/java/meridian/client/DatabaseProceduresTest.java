package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.client.fake.InMemoryTransport;
import meridian.model.Key;
import meridian.model.Value;
import meridian.program.Datum;
import meridian.program.Procedure;
import meridian.program.Program;
import meridian.program.Signature;
import meridian.program.Syntax;
import meridian.txn.ClientMessage.CreateProcedure;
import meridian.txn.ClientMessage.Execute;
import meridian.txn.ClientMessage.FindProcedure;
import meridian.txn.ClientMessage.ProcedureFound;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Stored procedures, as an application uses them.
class DatabaseProceduresTest {
  private static final Options OPTIONS = Options.defaults().withTimeout(Duration.ofSeconds(20));
  private static final Map<String, Value> HOME = Map.of("page", Value.utf8("home"));

  private final InMemoryTransport transport = InMemoryTransport.ofTwoRegions();
  private final Database database = Meridian.connect(transport, OPTIONS);

  @AfterEach
  void close() {
    database.close();
  }

  private static Procedure visit(int count) {
    return Procedure.parse(
        "visit(page text) { add page %d; return visits = get page }".formatted(count));
  }

  private long visits() {
    return database.call("visit", HOME).value().number("visits");
  }

  @Test
  void aCallRunsTheNewestVersionOrTheOneThatIsNamed() {
    assertEquals(1, database.procedures().create(visit(1)).signature().version());
    assertEquals(1, visits());
    assertEquals(2, database.procedures().create(visit(10)).signature().version());
    assertEquals(11, visits());
    assertEquals(12, database.call("visit", 1, HOME).value().number("visits"));
    database.procedures().remove("visit", 2);
    assertEquals(13, visits());
    assertEquals(List.of(visit(1).withVersion(1).signature()), database.procedures().list());
  }

  @Test
  void createdAgainItStaysTheSameVersion() {
    Signature first = database.procedures().create(visit(1)).signature();
    assertEquals(first, database.procedures().create(visit(1)).signature());
    assertEquals(List.of(first), database.procedures().remove("visit"));
    assertEquals(2, database.procedures().create(visit(1)).signature().version());
  }

  @Test
  void whatIsWrongIsSaidBeforeAnythingRuns() {
    database.procedures().create(visit(1));
    assertRefused("is missing the argument page", () -> database.call("visit", Map.of()));
    assertRefused("there is no procedure 'vist'", () -> database.call("vist", HOME));
    assertRefused("there is no procedure", () -> database.call("visit", 7, HOME));
    assertRefused("invalid version 0", () -> database.call("visit", 0, HOME));
    assertRefused("invalid version 0", () -> database.procedures().remove("visit", 0));
    Datum deep = Syntax.number(1);
    for (int i = 0; i < 300; i++) {
      deep = deep.plus(1);
    }
    Program tooDeep = Program.of(Syntax.add(Key.utf8("a"), deep));
    assertRefused(
        "nested more than",
        () -> database.procedures().create(Procedure.of("deep", List.of(), tooDeep)));
    assertEquals(1, visits());
  }

  private static void assertRefused(String why, Runnable action) {
    var refused = assertThrows(PermanentException.class, action::run);
    assertTrue(refused.getMessage().contains(why), refused.getMessage());
  }

  /// A call's procedure version is fixed before it is first sent, so a newer version cannot affect
  /// a resend.
  @Test
  void aCallThatIsSentAgainRunsTheSameVersion() {
    database.procedures().create(visit(1));
    CompletableFuture<Boolean> isSent = new CompletableFuture<>();
    for (int endpoint = 0; endpoint < transport.endpoints(); endpoint++) {
      transport.lose(
          endpoint, request -> request instanceof Execute && isSent.complete(true), reply -> false);
    }
    CompletableFuture<Long> visits = CompletableFuture.supplyAsync(this::visits);
    isSent.join();
    transport.withStore(store -> store.create(visit(100)));
    assertEquals(1, visits.join());
    assertEquals(2, database.procedures().list().size());
  }

  @Test
  void oneThatIsCalledOftenIsAskedForOnce() {
    database.procedures().create(visit(1));
    AtomicInteger asked = new AtomicInteger();
    transport.lose(
        0,
        request -> {
          asked.addAndGet(request instanceof FindProcedure ? 1 : 0);
          return false;
        },
        reply -> false);
    long endNanos = System.nanoTime() + Duration.ofMillis(100).toNanos();
    int calls = 0;
    while (System.nanoTime() < endNanos) {
      visits();
      calls++;
    }
    assertTrue(calls > 1, "too slow to tell");
    assertEquals(1, asked.get());
  }

  @Test
  void aLostAnswerDoesNotCreateItTwice() {
    AtomicInteger created = new AtomicInteger();
    Procedures impatient = database.withTimeout(Duration.ofSeconds(1)).procedures();
    transport.lose(
        0,
        request -> {
          created.addAndGet(request instanceof CreateProcedure ? 1 : 0);
          return false;
        },
        reply -> reply instanceof ProcedureFound && created.get() == 1);
    var unknown = assertThrows(UnknownOutcomeException.class, () -> impatient.create(visit(1)));
    assertEquals("", unknown.outcomeToken());
    assertEquals(1, created.get());
    assertEquals(1, database.procedures().create(visit(1)).signature().version());
    assertEquals(1, database.procedures().list().size());
  }
}
