package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.AbortReason.Kind;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.program.ProgramCall;
import meridian.program.ProgramEnd;
import meridian.txn.ClientMessage.Refused;
import meridian.txn.ClientMessage.Reply;

/// The commit of one attempt, from when it leaves until its outcome is known or its time is up.
///
/// The same commit is sent until somebody answers (rule C5). An answer that says *unknown*, or a
/// refusal from one who may not know what another did, is followed by the question how it ended,
/// until that is known. What is not known when the time is up is unknown, and never taken for
/// aborted (rule C6).
final class Settlement {
  /// Told once how it went.
  interface Listener {
    /// How a program was run; told before its outcome.
    default void onExecuted(ClientMessage.Executed executed) {}

    void onOutcome(Outcome outcome, List<ShardId> participants, Optional<RegionId> answeredIn);

    /// The commit had no effect, and another attempt would be rejected too.
    default void onRejected(TxnEnd.Aborted aborted) {
      onOutcome(new Outcome.Aborted(aborted.reason()), List.of(), Optional.empty());
    }

    /// Nothing has happened, and nothing will under this id: it is too far from the clock last
    /// learned.
    void onSkew();
  }

  /// What a commit has to hold to.
  ///
  /// @param snapshot as of when a snapshot transaction has read; zero for every other
  /// @param reads what has to be validated
  record Terms(Isolation isolation, Timestamp snapshot, List<ClientMessage.ShardRead> reads) {}

  /// Who has been told that the outcome is unknown, and wants to hear no more.
  private static final Listener GONE =
      new Listener() {
        @Override
        public void onOutcome(
            Outcome outcome, List<ShardId> participants, Optional<RegionId> answeredIn) {}

        @Override
        public void onSkew() {}
      };

  /// What is to happen.
  sealed interface Content {
    /// What an attempt has read and written.
    record Changes(Terms terms, List<Write> writes) implements Content {}

    record Run(ProgramCall call) implements Content {}

    /// Whatever somebody has sent before.
    record Old() implements Content {}
  }

  /// The first wait before asking again how it ended, in microseconds, and the longest.
  private static final long ASK_MICROS = 20_000;

  private static final long ASK_MICROS_MAX = 500_000;

  private final Requests requests;
  private final TxnId txn;

  /// What is sent until somebody answers it.
  private final Content content;

  private final Timestamp after;
  private final long deadlineMicros;
  private final long expiresMicros;
  private Listener listener;
  private Outcome.Token token;
  private int asked;

  /// @param deadlineMicros nobody lets it wait for a lock after that
  /// @param expiresMicros when what is not known then is unknown
  Settlement(
      Requests requests,
      TxnId txn,
      Content content,
      Timestamp after,
      long deadlineMicros,
      long expiresMicros,
      Listener listener) {
    this.requests = requests;
    this.txn = txn;
    this.content = content;
    this.after = after;
    this.deadlineMicros = deadlineMicros;
    this.expiresMicros = expiresMicros;
    this.listener = listener;
    this.token = new Outcome.Token(txn, List.of(), anchor(content));
  }

  private Settlement(
      Requests requests,
      Outcome.Token token,
      Content content,
      long expiresMicros,
      Listener listener) {
    this.requests = requests;
    this.txn = token.txn();
    this.content = content;
    this.after = Timestamp.ZERO;
    this.deadlineMicros = expiresMicros;
    this.expiresMicros = expiresMicros;
    this.listener = listener;
    this.token = token;
  }

  void commit() {
    requests.ask(new Committing(), deadlineMicros, expiresMicros);
  }

  /// Finds out how a transaction of the past ended.
  static void resolve(
      Requests requests, Outcome.Token token, long expiresMicros, Listener listener) {
    new Settlement(requests, token, new Content.Old(), expiresMicros, listener).resolve();
  }

  /// Finds out what a program of the past came to: nothing if it has not run, or nobody tells.
  static void resolve(
      Requests requests,
      ProgramCall call,
      Outcome.Token token,
      long expiresMicros,
      Consumer<Optional<ProgramEnd>> done) {
    Listener listener =
        new Listener() {
          private Optional<ProgramEnd> end = Optional.empty();

          @Override
          public void onExecuted(ClientMessage.Executed executed) {
            end = Optional.of(executed.end());
          }

          @Override
          public void onOutcome(
              Outcome outcome, List<ShardId> participants, Optional<RegionId> answeredIn) {
            done.accept(end);
          }

          @Override
          public void onSkew() {
            throw new IllegalStateException("only a commit can be refused for its id");
          }
        };
    new Settlement(requests, token, new Content.Run(call), expiresMicros, listener).resolve();
  }

  private void resolve() {
    requests.ask(new Resolving(), expiresMicros, expiresMicros);
  }

  /// Asks again after a while, unless the time is up.
  private void resolveLater() {
    long waitMicros = requests.jittered(SessionConfig.doubled(ASK_MICROS, asked, ASK_MICROS_MAX));
    asked++;
    if (requests.timers().nowMicros() + waitMicros < expiresMicros) {
      requests.timers().after(waitMicros, this::resolve);
    } else {
      requests.timers().at(expiresMicros, this::giveUp);
    }
  }

  /// Tells now that the outcome is unknown. The commit is sent on as before.
  void letGo() {
    Listener waiting = listener;
    listener = GONE;
    waiting.onOutcome(new Outcome.Unknown(token), token.participants(), Optional.empty());
  }

  private void giveUp() {
    listener.onOutcome(new Outcome.Unknown(token), token.participants(), Optional.empty());
  }

  private void abort(Kind kind, String detail) {
    var aborted = new Outcome.Aborted(AbortReason.of(kind, detail));
    listener.onOutcome(aborted, List.of(), Optional.empty());
  }

  private void onReply(int endpoint, Reply reply) {
    if (!(reply instanceof ClientMessage.Ended ended) || !ended.txn().equals(txn)) {
      resolveLater(); // whatever that was, it was not about this transaction
      return;
    }
    Optional<RegionId> region = requests.endpoints().region(endpoint);
    ended.executed().ifPresent(listener::onExecuted);
    boolean isUntold =
        content instanceof Content.Run
            && ended.outcome() instanceof Outcome.Committed
            && ended.executed().isEmpty();
    if (isUntold) {
      resolveLater(); // until a shard has run it, nobody but its first coordinator can tell
      return;
    }
    switch (ended.outcome()) {
      case Outcome.Committed committed ->
          listener.onOutcome(committed, ended.participants(), region);
      case Outcome.Aborted aborted -> listener.onOutcome(aborted, ended.participants(), region);
      case Outcome.Unknown(Outcome.Token told) -> {
        token = told.participants().isEmpty() ? token : told;
        resolveLater();
      }
    }
  }

  /// Until somebody says something.
  private final class Committing implements Exchange.Asker {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return switch (content) {
        case Content.Changes(Terms terms, List<Write> writes) ->
            new ClientMessage.Commit(
                number,
                txn,
                terms.reads(),
                writes,
                after,
                timeoutMicros,
                terms.isolation(),
                terms.snapshot());
        case Content.Run(ProgramCall call) ->
            new ClientMessage.Execute(number, txn, call, after, timeoutMicros);
        case Content.Old old -> new ClientMessage.Resolve(number, token, timeoutMicros);
      };
    }

    @Override
    public void onReply(int endpoint, Reply reply) {
      Settlement.this.onReply(endpoint, reply);
    }

    @Override
    public void onRefused(Refused refused, boolean inDoubt) {
      if (inDoubt) {
        resolve();
        return;
      }
      switch (refused.code()) {
        case CLOCK_SKEW -> listener.onSkew();
        case INVALID_ARGUMENT ->
            listener.onRejected(
                new TxnEnd.Aborted(
                    AbortReason.of(Kind.INVALID, refused.message()), refused.reason()));
        case RESOURCE_EXHAUSTED -> abort(Kind.OVERLOADED, refused.message());
        case UNAVAILABLE, DEADLINE_EXCEEDED -> abort(Kind.DEADLINE, refused.message());
        case TOO_OLD -> abort(Kind.TOO_OLD, refused.message());
      }
    }

    @Override
    public void onExpired(boolean inDoubt) {
      if (inDoubt) {
        resolve();
      } else {
        abort(
            Kind.DEADLINE,
            "the commit could not be sent in time and had no effect: no coordinator was"
                + " reachable, or earlier, larger commits took too long");
      }
    }
  }

  /// Until somebody knows.
  private final class Resolving implements Exchange.Asker {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return new ClientMessage.Resolve(number, token, timeoutMicros);
    }

    @Override
    public void onReply(int endpoint, Reply reply) {
      Settlement.this.onReply(endpoint, reply);
    }

    @Override
    public void onRefused(Refused refused, boolean inDoubt) {
      resolveLater();
    }

    @Override
    public void onExpired(boolean inDoubt) {
      giveUp();
    }
  }

  private static Key anchor(Content content) {
    return switch (content) {
      case Content.Changes(Terms terms, List<Write> writes) when writes.isEmpty() ->
          terms.reads().getFirst().observed().range().start();
      case Content.Changes(Terms terms, List<Write> writes) -> writes.getFirst().key();
      case Content.Run(ProgramCall call) ->
          call.footprint().keys().stream().findFirst().orElse(Key.EMPTY);
      case Content.Old old -> Key.EMPTY;
    };
  }
}
