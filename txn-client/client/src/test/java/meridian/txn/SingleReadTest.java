package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.client.fake.FakeCoordinator;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.Limits;
import org.junit.jupiter.api.Test;

/// A strict read of one key ends as the same read in an ordinary transaction does (rule C40).
final class SingleReadTest {
  private static final class Run extends SessionFixture implements SingleRead.Body {
    final List<ClientMessage.Request> requests = new ArrayList<>();
    Key key = A;
    CausalContext memory = new CausalContext();
    Optional<Entry> entry = Optional.empty();
    int attemptsRun;

    /// The number of reads that the coordinators ignore.
    int ignored;

    /// What happens once the first read has arrived.
    Consumer<OperationHandle> meanwhile = _ -> {};

    @Override
    public void found(Optional<Entry> result) {
      entry = result;
    }

    @Override
    public void run(Attempt attempt) {
      attemptsRun++;
      attempt.get(
          key,
          answer -> {
            switch (answer) {
              case CallbackResult.Ok<Optional<Entry>>(var result) -> {
                entry = result;
                attempt.commit();
              }
              case CallbackResult.Failed<Optional<Entry>>(var why) -> attempt.fail(why);
            }
          });
    }

    void answerWithoutProof() {
      var done =
          (ClientMessage.ReadDone)
              new FakeCoordinator(store, "").answer(requests.getFirst(), world.nowMicros());
      session.onReply(
          0,
          new ClientMessage.ReadDone(
              done.id(),
              done.results(),
              false,
              done.clock(),
              done.at(),
              done.revealed(),
              false,
              done.turns()));
    }

    /// Returns what the caller and the servers observe.
    List<Object> observe(Consumer<Run> trouble, boolean isShort) {
      store.set("a", "1");
      session.connect(SECOND, () -> {});
      world.run(SECOND);
      trouble.accept(this);
      world.ignore(
          request ->
              !(request instanceof ClientMessage.Hello)
                  && requests.add(request)
                  && requests.size() <= ignored);
      session.tick(world.nowMicros());
      TxnOptions options = TxnOptions.within(3 * SECOND).reading(TxnOptions.Reads.STRICT);
      OperationHandle read =
          isShort
              ? SingleRead.start(session, memory, options, key, this, results::add)
              : session.transact(memory, options, this, results::add);
      world.run(SECOND / 10);
      meanwhile.accept(read);
      world.run(3 * SECOND);
      assertEquals(1, results.size());
      return List.of(
          entry,
          result().end().toString(),
          result().attempts(),
          memory.seen(),
          requests.stream().map(Object::getClass).toList());
    }
  }

  @Test
  void theUsualAnswerNeedsNoAttempt() {
    var run = new Run();
    run.observe(_ -> {}, true);
    assertEquals(Optional.of(SessionFixture.ONE), run.entry.map(Entry::value));
    assertEquals(0, run.attemptsRun);
  }

  @Test
  void anInterruptEndsTheReadAndItsRetries() {
    var run = new Run();
    run.ignored = 1;
    run.meanwhile = OperationHandle::abandon;
    run.observe(_ -> {}, true);
    assertEquals(AbortReason.Kind.CANCELLED, run.abortKind());
    assertEquals(1, run.requests.size());
  }

  @Test
  void everyEndIsThatOfAnOrdinaryTransaction() {
    Map<String, Consumer<Run>> troubles = new LinkedHashMap<>();
    troubles.put("none", _ -> {});
    troubles.put("no value", run -> run.key = SessionFixture.B);
    troubles.put("long key", run -> run.key = Key.wrap(new byte[Limits.KEY_BYTES_MAX + 1]));
    troubles.put("one lost request", run -> run.ignored = 1);
    troubles.put("no answer", run -> run.ignored = Integer.MAX_VALUE);
    troubles.put(
        "an answer that is not strict",
        run -> {
          run.ignored = 1;
          run.meanwhile = _ -> run.answerWithoutProof();
        });
    troubles.put(
        "no memory",
        run ->
            run.memory =
                new CausalContext(
                    _ -> {
                      throw new InvalidRequest("no memory");
                    }));
    for (ClientMessage.Code code : ClientMessage.Code.values()) {
      for (int times : List.of(1, 1_000)) {
        troubles.put(
            times + " times " + code,
            run -> List.of(0, 1).forEach(i -> run.world.coordinator(i).refuseNext(times, code)));
      }
    }
    assertAll(
        troubles.entrySet().stream()
            .map(
                trouble ->
                    () ->
                        assertEquals(
                            new Run().observe(trouble.getValue(), false),
                            new Run().observe(trouble.getValue(), true),
                            trouble.getKey())));
  }
}
