package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.history.Recorder;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Outcome;
import meridian.model.Value;
import meridian.program.Program;
import meridian.program.Syntax;
import meridian.txn.ClientMessage;
import meridian.txn.ClientMessage.Commit;
import meridian.txn.ClientMessage.Execute;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Programs, as an application uses them.
class DatabaseProgramTest {
  private static final Program TAKE =
      Program.parse(
          """
          require get who >= amount else who ++ " has only " ++ get who
          add who (0 - amount)
          return left = get who
          return nobody = get "nobody"
          """);

  private final InMemoryTransport transport = InMemoryTransport.ofTwoRegions();
  private final Database database = Meridian.connect(transport, Options.defaults());

  @AfterEach
  void close() {
    database.close();
  }

  private static Map<String, Value> take(long amount) {
    return Map.of("who", Value.utf8("alice"), "amount", Value.number(amount));
  }

  @Test
  void aProgramTellsWhatItReturnsAndWhatItCost() {
    database.put(Key.utf8("alice"), Value.number(50));
    Result<Returned> result = database.execute(TAKE, take(20));
    assertEquals(30, result.value().number("left"));
    assertEquals(Optional.empty(), result.value().get("nobody"));
    assertEquals(1, result.attempts());
    assertTrue(result.commitTimestamp().isPresent());
    assertEquals(Optional.of(Value.number(30)), database.get(Key.utf8("alice")));
  }

  @Test
  void oneThatGivesUpSaysWhyAndHasDoneNothing() {
    database.put(Key.utf8("alice"), Value.number(5));
    var gaveUp = assertThrows(GaveUpException.class, () -> database.execute(TAKE, take(20)));
    assertEquals("alice has only 5", gaveUp.getMessage());
    assertEquals(Optional.of(Value.number(5)), database.get(Key.utf8("alice")));
  }

  /// Runs a batch, and returns the types of the write requests that it sent.
  private Set<String> sentFor(Batch batch) {
    Set<String> kinds = new TreeSet<>();
    for (int endpoint = 0; endpoint < transport.endpoints(); endpoint++) {
      transport.lose(
          endpoint,
          request -> {
            if (request instanceof Execute || request instanceof Commit) {
              kinds.add(request.getClass().getSimpleName());
            }
            return false;
          },
          reply -> false);
    }
    assertTrue(database.batch(batch));
    return kinds;
  }

  @Test
  void aBatchIsAProgramWhereItGainsByThatAndThereIsRoom() {
    Key key = Key.utf8("a");
    Value large = Value.wrap(new byte[100_000]);
    assertEquals(Set.of("Commit"), sentFor(new Batch().put(key, Value.number(1))));
    assertEquals(Set.of("Execute"), sentFor(new Batch().add(key, 1)));
    Optional<Value> two = Optional.of(Value.number(2));
    assertEquals(Set.of("Execute"), sentFor(new Batch().require(key, two).delete(key)));
    assertEquals(
        Set.of("Commit"), sentFor(new Batch().require(key, Optional.empty()).put(key, large)));
    assertEquals(Optional.of(large), database.get(key));
  }

  @Test
  void oneThatIsTooLongIsRefusedBeforeItIsSent() {
    var argument = Map.of("long", Value.wrap(new byte[70_000]));
    var refused =
        assertThrows(
            PermanentException.class,
            () -> database.execute(Program.parse("put \"a\" long"), argument));
    assertTrue(refused.getMessage().contains("the limit is 65536"), refused.getMessage());
  }

  /// Without those writes, the checker would report that a later reader saw a value that was never
  /// written.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHistoryHasTheWritesOfProgramsWhoseAnswersWereLost(
      boolean doServersRunThem, @TempDir Path folder) throws IOException {
    InMemoryTransport lossy = InMemoryTransport.ofTwoRegions().runningPrograms(doServersRunThem);
    Path file = folder.resolve("history.jsonl");
    try (Recorder recorder = Recorder.to(file);
        Database recorded =
            ShortGracePeriod.connect(lossy, Options.defaults().withRecorder(recorder))) {
      recorded.put(Key.utf8("alice"), Value.number(50));
      loseAnswers(lossy, true);
      Database hasty = recorded.withTimeout(Duration.ofMillis(500));
      Program blind = Program.parse("return was = get \"bob\"\nput \"bob\" 7");
      assertThrows(UnknownOutcomeException.class, () -> hasty.execute(blind));
      assertThrows(UnknownOutcomeException.class, () -> hasty.execute(TAKE, take(20)));
      loseAnswers(lossy, false);
    }
    String history = Files.readString(file);
    assertEquals(2, history.lines().filter(line -> line.contains("unknown")).count(), history);
    assertTrue(history.contains("[\"write\",\"alice\",30]"), history);
    assertTrue(history.contains("[\"write\",\"bob\",7]"), history);
  }

  private static void loseAnswers(InMemoryTransport lossy, boolean areLost) {
    for (int endpoint = 0; endpoint < lossy.endpoints(); endpoint++) {
      lossy.lose(
          endpoint, request -> false, reply -> areLost && reply instanceof ClientMessage.Ended);
    }
  }

  /// Run as a client-side transaction, the program could lose conflicts, especially when all
  /// clients reconnect at once.
  @Test
  void oneThatBeginsWhileNoCoordinatorIsUpStillRunsOnTheServers() {
    transport.kill(0);
    transport.kill(1);
    CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS)
        .execute(() -> transport.restart(0));
    assertEquals(1, database.execute(Program.parse("add \"a\" 1")).value().batch());
  }

  @Test
  void aProgramThatMayRunOnceDoesNotFailBecauseOfAnotherInItsBatch() {
    var isFirst = new AtomicBoolean(true);
    FakeStore store = transport.withStore(any -> any);
    transport.lose(
        0,
        request -> {
          if (request instanceof Execute execute && isFirst.getAndSet(false)) {
            store
                .outcomes()
                .put(
                    execute.txn(),
                    new Outcome.Aborted(
                        AbortReason.of(AbortReason.Kind.PROGRAM_OVER, "another has ended")));
          }
          return false;
        },
        reply -> false);
    Result<Returned> result =
        database.with(Options.defaults().withAttemptsMax(1)).execute(TAKE, take(0));
    assertEquals(2, result.attempts());
  }

  @Test
  void onlyANameThatTheProgramNeverReturnsIsAnError() {
    Returned returned =
        database
            .execute(Program.parse("return absent = get \"a\"; if 1 = 2 { return left = 1 }"))
            .value();
    assertEquals(0, returned.number("absent"));
    assertEquals(0, returned.number("left"));
    assertEquals(
        "the program never returns 'lefft'; it returns [absent, left]",
        assertThrows(IllegalArgumentException.class, () -> returned.number("lefft")).getMessage());
  }

  @Test
  void takingNoRowsReturnsNone() {
    database.execute(Program.parse("put (\"job\", 1) 1; put (\"job\", 2) 1"));
    RangeScan jobs = database.scan(KeyRange.tuple("job"));
    assertEquals(List.of(), jobs.take(0).reverse().list());
    assertEquals(0, jobs.take(0).stream().count());
    assertEquals(1, jobs.take(1).list().size());
    assertEquals(List.of(), jobs.limit(0).list());
    assertEquals(0, jobs.limit(0).stream().count());
    assertThrows(IllegalArgumentException.class, () -> jobs.limit(-1));
  }

  @Test
  void aProgramCannotPassForAFailedBatch() {
    Key key = Key.utf8("alice");
    Program imitation =
        Program.of(
            Syntax.put(key, Syntax.number(1)), Syntax.returning("batch holds", Syntax.number(0)));
    var refusal = assertThrows(PermanentException.class, () -> database.execute(imitation));
    assertEquals(ErrorReason.INVALID_ARGUMENT, refusal.errorReason());
    assertEquals(Optional.empty(), database.get(key));
  }
}
