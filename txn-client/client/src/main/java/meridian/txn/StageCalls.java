package meridian.txn;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import meridian.model.AbortReason;
import meridian.model.AbortReason.Kind;
import meridian.model.StageAnswer;
import meridian.txn.ClientMessage.FromStage;
import meridian.txn.ClientMessage.Refused;

/// Sends the requests about one attempt's stages, and repeats each until it has a final answer. The
/// first failure ends them all.
final class StageCalls {
  /// Why the stages cannot commit.
  ///
  /// @param error what the attempt's body is told
  record Failure(TxnEnd.Aborted end, RuntimeException error) {
    static Failure of(AbortReason reason) {
      return new Failure(new TxnEnd.Aborted(reason), new AttemptAbortedException(reason));
    }
  }

  private static final long RETRY_MICROS = 5_000;
  private static final long RETRY_MICROS_MAX = 250_000;

  private final TxnRetryLoop run;
  private final RequestRegistry requests;
  private final BooleanSupplier mayAwaitLocks;
  private final Consumer<Failure> whenFailed;
  private final Set<Call> pending = new LinkedHashSet<>();

  /// The epoch in which the attempt has read its snapshot or used a stage (rule L65).
  private Optional<Long> epochId;

  StageCalls(
      TxnRetryLoop run,
      Optional<Long> epochId,
      BooleanSupplier mayAwaitLocks,
      Consumer<Failure> whenFailed) {
    this.mayAwaitLocks = mayAwaitLocks;
    this.run = run;
    this.requests = run.session().requests();
    this.epochId = epochId;
    this.whenFailed = whenFailed;
  }

  Optional<Long> epochId() {
    return epochId;
  }

  /// Sends a request that must be answered within the timeout of one operation, unless it may wait
  /// longer for a lock.
  Call send(LongFunction<ClientMessage.OfStages> request, Consumer<ClientMessage.Reply> then) {
    var call = new Call(request, then, true);
    call.send();
    return call;
  }

  /// Sends a request until it is answered, for as long as the transaction may last.
  Call sendPatiently(
      LongFunction<ClientMessage.OfStages> request, Consumer<ClientMessage.Reply> then) {
    var call = new Call(request, then, false);
    call.send();
    return call;
  }

  void cancelAll() {
    List.copyOf(pending).forEach(Call::cancel);
  }

  void fail(AbortReason reason) {
    whenFailed.accept(Failure.of(reason));
  }

  long backOffMicros(int times) {
    return requests.jittered(SessionConfig.doubled(RETRY_MICROS, times, RETRY_MICROS_MAX));
  }

  /// One request with its repetitions.
  final class Call implements RetryingRequest.RequestCallbacks {
    private final LongFunction<ClientMessage.OfStages> request;
    private final Consumer<ClientMessage.Reply> then;
    private long dueMicros;
    private long sentMicros;
    private int repeats;
    private String obstacle = "no coordinator answered";
    private Optional<RetryingRequest> exchange = Optional.empty();
    private Timers.Timer pause = Timers.Timer.NONE;

    private Call(
        LongFunction<ClientMessage.OfStages> request,
        Consumer<ClientMessage.Reply> then,
        boolean isUrgent) {
      this.request = request;
      this.then = then;
      this.dueMicros = isUrgent ? run.dueMicros() : run.deadlineMicros();
      pending.add(this);
    }

    /// Returns a time before the copy that was answered left this client.
    long sentMicros() {
      return sentMicros;
    }

    void cancel() {
      pending.remove(this);
      requests.timers().cancel(pause);
      exchange.ifPresent(RetryingRequest::close);
    }

    private void send() {
      sentMicros = run.nowMicros();
      exchange = Optional.of(requests.ask(this, dueMicros, dueMicros));
    }

    @Override
    public ClientMessage.Request request(long number, long timeoutMicros) {
      return request.apply(number);
    }

    @Override
    public void onReply(int endpoint, ClientMessage.Reply reply) {
      if (reply instanceof FromStage(_, StageAnswer answer, long epoch)) {
        epochId = epochId.or(() -> Optional.of(epoch).filter(id -> id != 0));
        if (epoch != 0 && epoch != epochId.orElseThrow()) {
          fail(AbortReason.of(Kind.TOO_OLD, "a shard was rebuilt meanwhile: run it again"));
          return;
        }
        if (answer instanceof StageAnswer.Queued) {
          if (mayAwaitLocks.getAsBoolean()) {
            dueMicros = Math.max(dueMicros, run.dueMicros());
          }
          repeat("it was still waiting for another transaction's keys");
          return;
        }
        if (answer instanceof StageAnswer.Retry(_, String why)) {
          repeat(why);
          return;
        }
      }
      pending.remove(this);
      then.accept(reply);
    }

    private void repeat(String why) {
      obstacle = why;
      pause = requests.timers().after(backOffMicros(repeats++), this::send);
    }

    @Override
    public void onRefused(Refused refused, boolean inDoubt) {
      switch (refused.code()) {
        case INVALID_ARGUMENT -> {
          var reason = AbortReason.of(Kind.INVALID, refused.message());
          whenFailed.accept(
              new Failure(
                  new TxnEnd.Aborted(reason, refused.reason(), refused.detail()),
                  new InvalidRequest(refused)));
        }
        case RESOURCE_EXHAUSTED -> fail(refused.asOverload());
        case UNAVAILABLE, DEADLINE_EXCEEDED ->
            fail(AbortReason.of(Kind.DEADLINE, refused.message()));
        case CLOCK_SKEW -> fail(AbortReason.of(Kind.CLOCK_SKEW, refused.message()));
        case TOO_OLD -> fail(AbortReason.of(Kind.TOO_OLD, refused.message()));
      }
    }

    @Override
    public void onExpired(boolean inDoubt) {
      fail(AbortReason.of(Kind.DEADLINE, "a large transaction timed out: " + obstacle));
    }
  }
}
