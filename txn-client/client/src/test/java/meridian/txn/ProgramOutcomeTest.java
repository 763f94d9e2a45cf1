package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import org.junit.jupiter.api.Test;

/// A program that had no effect is never reported as committed (rule Q14).
class ProgramOutcomeTest {
  private static final Key A = Key.utf8("a");
  private static final long TIMEOUT_MICROS = 2_000_000;
  private static final Timestamp COMMITTED_AT = new Timestamp(70);
  private static final ProgramCall SELL =
      ProgramCall.of(
          Program.parse("require get \"a\" > 0 else \"sold out\"\nadd \"a\" -1"), Map.of());

  private final Session session = new Session(SessionConfig.of(1), 4_711_000_000L, new Random(1));
  private long micros = 1_000_000_000_000L;

  ProgramOutcomeTest() {
    session.tick(micros);
  }

  private Timestamp clock() {
    return Timestamp.ofMicros(micros);
  }

  /// Plays the coordinator until there is a result.
  private <T> T await(
      List<T> results,
      boolean runsPrograms,
      Function<ClientMessage.Request, Optional<ClientMessage.Reply>> coordinator) {
    for (int i = 0; i < 2_000 && results.isEmpty(); i++) {
      micros += 10_000;
      session.tick(micros);
      for (SessionOutput output : session.takeOutputs()) {
        switch (output) {
          case SessionOutput.Open(int endpoint) -> session.onUp(endpoint);
          case SessionOutput.Send(int endpoint, ClientMessage.Hello hello) ->
              session.onReply(
                  endpoint,
                  new ClientMessage.Welcome(
                      hello.id(), clock(), new RegionId("r"), 1, runsPrograms));
          case SessionOutput.Send(int endpoint, ClientMessage.Request request) ->
              coordinator.apply(request).ifPresent(reply -> session.onReply(endpoint, reply));
        }
      }
    }
    return results.getFirst();
  }

  private Optional<ClientMessage.Reply> ran(long request, TxnId txn, ProgramEnd end) {
    return Optional.of(
        new ClientMessage.Ended(
            request,
            txn,
            new Outcome.Committed(COMMITTED_AT),
            List.of(),
            clock(),
            Optional.of(new ClientMessage.Executed(end, 1, 1))));
  }

  private Outcome outcomeOf(ProgramEnd end) {
    var token = new Outcome.Token(new TxnId(clock(), 7, 1, 0), List.of(), A);
    List<Outcome> outcomes = new ArrayList<>();
    session.outcome(session.memory(), token, TIMEOUT_MICROS, outcomes::add);
    return await(outcomes, true, request -> ran(request.id(), token.txn(), end));
  }

  @Test
  void onlyAProgramThatHasReturnedIsCommitted() {
    assertEquals(
        new Outcome.Committed(COMMITTED_AT), outcomeOf(new ProgramEnd.Returned(List.of())));
    assertEquals(
        new Outcome.Aborted(
            AbortReason.of(AbortReason.Kind.INVALID, "the program gave up: sold out")),
        outcomeOf(new ProgramEnd.GaveUp("sold out")));
    var strayed =
        assertInstanceOf(Outcome.Aborted.class, outcomeOf(new ProgramEnd.Strayed(A, true)));
    assertTrue(strayed.reason().kind().isRetriable());
  }

  /// The coordinator runs no programs, and never answers the commit that validates the read.
  @Test
  void aProgramThatGaveUpInTheClientLeavesNoToken() {
    List<ProgramResult> results = new ArrayList<>();
    session.execute(TxnOptions.within(TIMEOUT_MICROS), SELL, results::add);
    ProgramResult result = await(results, false, this::findNothing);
    assertEquals(Optional.of(new ProgramEnd.GaveUp("sold out")), result.end());
    assertInstanceOf(TxnEnd.Aborted.class, result.transaction().end());
  }

  private Optional<ClientMessage.Reply> findNothing(ClientMessage.Request request) {
    if (!(request instanceof ClientMessage.Read read)) {
      return Optional.empty();
    }
    var page =
        new Reading.Page(
            new ShardId(1), 1, 5, read.ranges().getFirst().keys(), List.of(), Optional.empty());
    var result = new ClientMessage.RangeResult(List.of(page), Optional.empty());
    return Optional.of(
        new ClientMessage.ReadDone(
            read.id(), List.of(result), false, clock(), Timestamp.ZERO, Timestamp.ZERO));
  }

  /// If the previous attempt's result were kept, a history would record that the unknown attempt
  /// wrote nothing.
  @Test
  void anUnknownAttemptDoesNotShowTheEndOfTheOneBefore() {
    List<ProgramResult> results = new ArrayList<>();
    session.execute(TxnOptions.within(TIMEOUT_MICROS), SELL, results::add);
    ProgramResult result =
        await(
            results,
            true,
            request ->
                request instanceof ClientMessage.Execute m && m.txn().attempt() == 0
                    ? ran(m.id(), m.txn(), new ProgramEnd.Strayed(A, true))
                    : findNothing(request));
    assertInstanceOf(TxnEnd.Unknown.class, result.transaction().end());
    assertEquals(Optional.empty(), result.end());
  }
}
