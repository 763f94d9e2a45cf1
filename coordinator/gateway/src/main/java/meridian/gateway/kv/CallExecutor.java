package meridian.gateway.kv;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;

/// Takes the calls of one event loop from their request to their response. Confined to that loop.
final class CallExecutor {
  private static final long CUT_OFF_CHECK_MILLIS = 200;

  private final PortLoop loop;
  private final CutOffGuard cutOff;
  private final CallAdmission admission;
  private final CallerConnectionPool callers;
  private final MessageBudget budget;
  private final RequestBodyReader uploads;
  private final Set<PipelineCall> pipelines = new HashSet<>();
  private final Set<Responder> waiting = new HashSet<>();

  /// The other calls that have no result yet.
  private final Set<Running> running = new HashSet<>();

  private boolean isCheckScheduled;

  private static final class Running {
    final Call call;

    /// Set by the thread that decodes the request.
    volatile Optional<Message> request = Optional.empty();

    Running(Call call) {
      this.call = call;
    }
  }

  private record Call(
      Rpc rpc,
      Encoding encoding,
      CallDispatcher dispatcher,
      CallMemoryBudget allowance,
      Responder responder) {}

  CallExecutor(
      PortLoop loop,
      CallAdmission admission,
      CutOffGuard cutOff,
      CallerConnectionPool callers,
      MessageBudget budget,
      PortLimits limits) {
    this.loop = loop;
    this.admission = admission;
    this.cutOff = cutOff;
    this.callers = callers;
    this.budget = budget;
    this.uploads = new RequestBodyReader(loop, limits);
  }

  boolean isServing() {
    return admission.isServing() && cutOff.refusal().isEmpty();
  }

  /// Ends the waiting calls, and the open pipelines after their running operations.
  void stopLongCalls(CallFailure why) {
    waiting.forEach(responder -> responder.stopWaiting(why));
    pipelines.forEach(pipeline -> pipeline.stop(why));
  }

  /// Checks periodically, while there are calls, whether the gateway has become cut off.
  private void scheduleCheck() {
    if (!isCheckScheduled) {
      isCheckScheduled = true;
      loop.context().owner().setTimer(CUT_OFF_CHECK_MILLIS, _ -> check());
    }
  }

  private void check() {
    isCheckScheduled = false;
    cutOff.refusal().ifPresent(this::interrupt);
    if (!running.isEmpty() || !waiting.isEmpty() || !pipelines.isEmpty()) {
      scheduleCheck();
    }
  }

  /// Answers the calls that cannot finish. Their work keeps its slot and memory until it ends.
  private void interrupt(CallFailure refusal) {
    stopLongCalls(refusal);
    for (Running each : List.copyOf(running)) {
      each.request
          .flatMap(request -> CutOffGuard.interruption(each.call.rpc, request, refusal))
          .ifPresent(
              failure -> {
                running.remove(each);
                each.call.responder.abandon(failure);
              });
    }
  }

  /// Reads a request and starts its call.
  void accept(Rpc rpc, HttpServerRequest request) {
    var dispatcher = new CallDispatcher(loop, callers, Caller.of(request));
    if (rpc == Rpc.PIPELINE) {
      admission
          .admit(rpc, () -> runPipeline(request, dispatcher))
          .onFailure(failure -> refuse(request, failure));
      return;
    }
    var call =
        new Call(
            rpc,
            Encoding.of(request),
            dispatcher,
            new CallMemoryBudget(budget),
            new Responder(request, loop));
    uploads
        .read(request, call.allowance)
        .compose(body -> admission.admit(rpc, () -> run(call, body)))
        .andThen(_ -> call.allowance.close())
        .onFailure(failure -> refuse(request, failure));
  }

  /// Answers a request that has not been executed.
  private static void refuse(HttpServerRequest request, Throwable failure) {
    if (!request.response().closed()) {
      Encoding.of(request).fail(request.response(), CallFailure.of(failure, false));
    }
  }

  private Future<Boolean> runPipeline(HttpServerRequest request, CallDispatcher dispatcher) {
    var pipeline = new PipelineCall(request, loop, admission, dispatcher, budget);
    Future<Boolean> ended = pipeline.start();
    pipelines.add(pipeline);
    scheduleCheck();
    return ended.andThen(_ -> pipelines.remove(pipeline));
  }

  /// Executes a call and responds. Reports whether the call succeeded.
  private Future<Boolean> run(Call call, byte[] body) {
    var started = new Running(call);
    Supplier<Message> decoder =
        () -> {
          Message request = call.encoding.decode(body, call.rpc.request, call.allowance);
          cutOff.check(request);
          started.request = Optional.of(request);
          return request;
        };
    scheduleCheck();
    Future<Message> response;
    if (call.rpc.waits()) {
      waiting.add(call.responder);
      response =
          call.dispatcher
              .await(decoder, call.allowance, call.responder)
              .andThen(_ -> waiting.remove(call.responder));
    } else {
      running.add(started);
      response =
          call.dispatcher
              .execute(body.length, decoder, call.allowance)
              .andThen(_ -> running.remove(started));
    }
    return response
        .compose(call.responder::finish)
        .map(true)
        .recover(
            failure -> call.responder.fail(CallFailure.of(failure, call.rpc.isWrite())).map(false));
  }
}
