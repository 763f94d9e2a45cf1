package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.AbortReason;
import meridian.model.AbortReason.Kind;
import meridian.model.ErrorReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.Lane;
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

/// Sends the commit of one attempt, and tracks it until its outcome is known or it expires.
///
/// The identical commit is resent until a coordinator replies, so it cannot be applied twice (rule
/// C5). After an *unknown* reply, or a refusal while another copy may have been executed, the
/// outcome is queried repeatedly. At expiry it is reported as unknown, never as aborted, since a
/// retry could repeat the writes (rule C6).
final class CommitTracker {
  /// Receives the outcome exactly once.
  interface Listener {
    /// Called with a program's result, before its outcome.
    default void onExecuted(ClientMessage.Executed executed) {}

    /// Called before the outcome if its reply has waited for another region.
    default void onCrossing(Crossing crossing) {}

    void onOutcome(Outcome outcome, List<ShardId> participants, Optional<RegionId> answeredIn);

    /// Called when the commit was rejected: it had no effect, and another attempt would be rejected
    /// too.
    default void onRejected(TxnEnd.Aborted aborted) {
      onOutcome(new Outcome.Aborted(aborted.reason()), List.of(), Optional.empty());
    }

    /// Called when the ID was rejected because of clock skew. The commit had no effect, and never
    /// will under this ID.
    void onSkew();
  }

  /// The conditions that a commit validates.
  ///
  /// @param snapshot the read timestamp of a snapshot transaction; otherwise zero
  /// @param reads the reads to validate
  /// @param snapshotEpochId the only epoch in which it may commit, if there is one
  record CommitConditions(
      Isolation isolation,
      Timestamp snapshot,
      List<ClientMessage.ShardRead> reads,
      Optional<Long> snapshotEpochId,
      Optional<Lane> lane) {}

  /// Ignores events after the caller has abandoned the wait and received an unknown outcome.
  private static final Listener NO_LISTENER =
      new Listener() {
        @Override
        public void onOutcome(
            Outcome outcome, List<ShardId> participants, Optional<RegionId> answeredIn) {}

        @Override
        public void onSkew() {}
      };

  /// The payload of a commit.
  sealed interface Content {
    /// The reads and writes of an attempt.
    record Changes(CommitConditions terms, List<Write> writes) implements Content {}

    record Run(ProgramCall call) implements Content {}

    /// A commit that was sent earlier, whose outcome is only queried.
    record AlreadySent() implements Content {}
  }

  /// The initial and maximum backoff between outcome queries, in microseconds.
  private static final long RESOLVE_BACKOFF_MICROS = 20_000;

  private static final long RESOLVE_BACKOFF_MICROS_MAX = 500_000;

  private final RequestRegistry requests;
  private final TxnId txn;

  /// The payload, which is resent until a coordinator replies.
  private final Content content;

  private final Timestamp after;
  private final long deadlineMicros;
  private final long expiresMicros;
  private Listener listener;
  private Outcome.Token token;
  private int asked;

  /// @param deadlineMicros the time after which the transaction no longer waits for locks
  /// @param expiresMicros the time at which an undetermined outcome is reported as unknown
  CommitTracker(
      RequestRegistry requests,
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

  private CommitTracker(
      RequestRegistry requests,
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

  /// Queries the outcome of an earlier transaction.
  static void resolve(
      RequestRegistry requests, Outcome.Token token, long expiresMicros, Listener listener) {
    new CommitTracker(requests, token, new Content.AlreadySent(), expiresMicros, listener)
        .resolve();
  }

  /// Queries the result of an earlier program. Reports empty if it did not run, or no answer
  /// arrives in time.
  static void resolve(
      RequestRegistry requests,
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
    new CommitTracker(requests, token, new Content.Run(call), expiresMicros, listener).resolve();
  }

  private void resolve() {
    requests.ask(new Resolving(), expiresMicros, expiresMicros);
  }

  /// Queries the outcome again after a backoff, unless the commit expires first.
  private void resolveLater() {
    long waitMicros =
        requests.jittered(
            SessionConfig.doubled(RESOLVE_BACKOFF_MICROS, asked, RESOLVE_BACKOFF_MICROS_MAX));
    asked++;
    if (requests.timers().nowMicros() + waitMicros < expiresMicros) {
      requests.timers().after(waitMicros, this::resolve);
    } else {
      requests.timers().at(expiresMicros, this::giveUp);
    }
  }

  /// Reports an unknown outcome immediately. The commit continues in the background.
  void abandon() {
    Listener waiting = listener;
    listener = NO_LISTENER;
    waiting.onOutcome(new Outcome.Unknown(token), token.participants(), Optional.empty());
  }

  private void giveUp() {
    listener.onOutcome(new Outcome.Unknown(token), token.participants(), Optional.empty());
  }

  private void abort(Kind kind, String detail) {
    abort(AbortReason.of(kind, detail));
  }

  private void abort(AbortReason reason) {
    listener.onOutcome(new Outcome.Aborted(reason), List.of(), Optional.empty());
  }

  private void onReply(int endpoint, Reply reply) {
    if (!(reply instanceof ClientMessage.Ended ended) || !ended.txn().equals(txn)) {
      resolveLater(); // the reply does not concern this transaction
      return;
    }
    Optional<RegionId> region = requests.endpoints().region(endpoint);
    ended.crossing().ifPresent(listener::onCrossing);
    ended.executed().ifPresent(listener::onExecuted);
    boolean isUntold =
        content instanceof Content.Run
            && ended.outcome() instanceof Outcome.Committed
            && ended.executed().isEmpty();
    if (isUntold) {
      // The program committed, but the reply lacks its result, so ask again. A coordinator other
      // than the one that ran the commit can learn the result only after a shard has executed the
      // program.
      resolveLater();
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

  /// Sends the commit until a coordinator replies.
  private final class Committing implements RetryingRequest.RequestCallbacks {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return switch (content) {
        case Content.Changes(CommitConditions terms, List<Write> writes) ->
            new ClientMessage.Commit(
                number,
                txn,
                terms.reads(),
                writes,
                after,
                timeoutMicros,
                terms.isolation(),
                terms.snapshot(),
                terms.snapshotEpochId(),
                terms.lane());
        case Content.Run(ProgramCall call) ->
            new ClientMessage.Execute(number, txn, call, after, timeoutMicros);
        case Content.AlreadySent old -> new ClientMessage.Resolve(number, token, timeoutMicros);
      };
    }

    @Override
    public void onReply(int endpoint, Reply reply) {
      CommitTracker.this.onReply(endpoint, reply);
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
                    AbortReason.of(Kind.INVALID, refused.message()),
                    refused.reason(),
                    refused.detail()));
        case RESOURCE_EXHAUSTED -> abort(refused.asOverload());
        case UNAVAILABLE, DEADLINE_EXCEEDED -> abort(Kind.DEADLINE, refused.message());
        case TOO_OLD -> abort(Kind.TOO_OLD, refused.message());
      }
    }

    @Override
    public void onShed() {
      String why =
          "the cluster is overloaded, so the commit was not sent and had no effect: reduce the load, or allow more time";
      listener.onRejected(
          new TxnEnd.Aborted(AbortReason.of(Kind.DEADLINE, why), ErrorReason.RESOURCE_EXHAUSTED));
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

  /// Queries the outcome until it is known.
  private final class Resolving implements RetryingRequest.RequestCallbacks {
    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return new ClientMessage.Resolve(number, token, timeoutMicros);
    }

    @Override
    public void onReply(int endpoint, Reply reply) {
      CommitTracker.this.onReply(endpoint, reply);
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
      case Content.Changes(CommitConditions terms, List<Write> writes) when writes.isEmpty() ->
          terms.reads().getFirst().observed().range().start();
      case Content.Changes(CommitConditions terms, List<Write> writes) -> writes.getFirst().key();
      case Content.Run(ProgramCall call) ->
          call.footprint().keys().stream().findFirst().orElse(Key.EMPTY);
      case Content.AlreadySent old -> Key.EMPTY;
    };
  }
}
