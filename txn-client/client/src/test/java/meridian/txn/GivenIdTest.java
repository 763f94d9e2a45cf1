package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.txn.ClientMessage.Code;
import org.junit.jupiter.api.Test;

/// A write under a given id uses no other, and fails only if this copy has had no effect (rules C41
/// and N42).
class GivenIdTest {
  private static final long EPOCH = 7;
  private static final long ENDED_EPOCH = 5;

  /// A session with one write, whose coordinator answers nothing but greetings by itself.
  private static final class Client {
    final Session session = new Session(SessionConfig.of(1), 4_711_000_000L, new Random(1));
    final List<ClientMessage.Commit> copies = new ArrayList<>();
    final List<TxnEnd> ends = new ArrayList<>();
    long micros = 1_000_000_000_000L;
    final TxnId txn = new TxnId(clock(), 99, 1, 0);

    Client() {
      session.tick(micros);
      hearOf(EPOCH);
      session.transact(
          TxnOptions.within(10_000_000).onceAs(txn),
          attempt -> {
            attempt.put(Key.utf8("a"), Value.utf8("1"));
            attempt.commit();
          },
          result -> ends.add(result.end()));
      awaitCopies(1);
    }

    Timestamp clock() {
      return Timestamp.ofMicros(micros);
    }

    void awaitCopies(int count) {
      while (copies.size() < count && ends.isEmpty()) {
        micros += 50_000;
        session.tick(micros);
        session.takeOutputs().forEach(this::take);
      }
    }

    private void take(SessionOutput output) {
      switch (output) {
        case SessionOutput.Open(int endpoint) -> session.onUp(endpoint);
        case SessionOutput.Send(int _, ClientMessage.Hello hello) ->
            session.onReply(
                0, new ClientMessage.Welcome(hello.id(), clock(), new RegionId("r"), 1, true));
        case SessionOutput.Send(int _, ClientMessage.Commit commit) -> copies.add(commit);
        case SessionOutput.Send _ -> {}
      }
    }

    /// Delivers the reply to another transaction of the session.
    void hearOf(long epochId) {
      end(0, new TxnId(clock(), 98, 1, 0), new Outcome.Committed(clock()), epochId);
    }

    void abort(AbortReason.Kind kind) {
      end(copies.getLast().id(), txn, new Outcome.Aborted(AbortReason.of(kind, "test")), EPOCH);
    }

    private void end(long request, TxnId id, Outcome outcome, long epochId) {
      session.onReply(
          0,
          new ClientMessage.Ended(
              request, id, outcome, List.of(), clock(), Optional.empty(), epochId));
    }

    /// Runs the write to its end, and checks the ids of its copies.
    TxnEnd finish() {
      awaitCopies(Integer.MAX_VALUE);
      copies.forEach(copy -> assertEquals(txn, copy.txn()));
      return ends.getFirst();
    }
  }

  @Test
  void noAbortLeadsToAnotherId() {
    for (AbortReason.Kind kind : AbortReason.Kind.values()) {
      var client = new Client();
      client.abort(kind);
      assertInstanceOf(TxnEnd.Aborted.class, client.finish(), kind.name());
    }
  }

  @Test
  void noRefusalLeadsToAnotherIdOrSettlesAnEarlierCopy() {
    for (Code code : Code.values()) {
      for (int copies = 1; copies <= 2; copies++) {
        var client = new Client();
        client.awaitCopies(copies);
        client.session.onReply(
            0,
            new ClientMessage.Refused(client.copies.getLast().id(), code, "", 0, client.clock()));
        TxnEnd end = client.finish();
        if (client.copies.size() > 1) {
          assertInstanceOf(TxnEnd.Unknown.class, end, code.name());
        }
      }
    }
  }

  /// The servers that a recovery has left out may still run, and may have committed the first copy.
  @Test
  void anAbortIsUnknownAfterADetourThroughAnotherEpoch() {
    var client = new Client();
    client.hearOf(ENDED_EPOCH);
    client.awaitCopies(2);
    client.abort(AbortReason.Kind.LOCK_CONFLICT);
    assertInstanceOf(TxnEnd.Unknown.class, client.finish());
  }
}
