package meridian.gateway.kv;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.PortLimits;
import meridian.gateway.http.PortLoop;
import meridian.gateway.http.RequestBodyReader;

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

  /// The calls other than pipelines that have no result yet.
  private final Set<Call> running = new HashSet<>();

  private boolean isCheckScheduled;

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
    running.forEach(call -> call.responder.stopWaiting(why)); // only a waiting call heeds this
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
    if (!running.isEmpty() || !pipelines.isEmpty()) {
      scheduleCheck();
    }
  }

  /// Answers the calls that cannot finish. Their work keeps its slot and memory until it ends.
  private void interrupt(CallFailure refusal) {
    stopLongCalls(refusal);
    for (Call call : List.copyOf(running)) {
      Optional<CallFailure> failure =
          call.decoded.flatMap(request -> CutOffGuard.interruption(call.rpc, request, refusal));
      if (failure.isPresent() && !call.rpc.waits()) {
        running.remove(call);
        call.responder.abandon(failure.get());
      }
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
    if (StreamedCommitCall.isRequested(rpc, request)) {
      admission
          .admitStreamedCommit(() -> runStreamedCommit(request, dispatcher))
          .onFailure(failure -> refuse(request, failure));
      return;
    }
    var call = new Call(rpc, request, dispatcher);
    uploads
        .read(request, call.allowance)
        .compose(body -> admission.admit(rpc, () -> call.run(body)))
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

  private Future<Boolean> runStreamedCommit(HttpServerRequest request, CallDispatcher dispatcher) {
    var responder = new Responder(request, loop);
    var lines = new RequestLines(loop, request);
    var allowance = new CallMemoryBudget(budget);
    return dispatcher
        .serve(allowance, new StreamedCommitCall(lines, budget, cutOff)::execute)
        .andThen(
            _ -> {
              allowance.close();
              lines.discard();
            })
        .compose(responder::finish)
        .map(true)
        .recover(failure -> responder.fail(CallFailure.of(failure, true)).map(false));
  }

  /// A call that has one request.
  private final class Call {
    private final Rpc rpc;
    private final Encoding encoding;
    private final CallDispatcher dispatcher;
    private final Responder responder;
    private final CallMemoryBudget allowance = new CallMemoryBudget(budget);

    /// Set by the thread that decodes the request.
    private volatile Optional<Message> decoded = Optional.empty();

    Call(Rpc rpc, HttpServerRequest request, CallDispatcher dispatcher) {
      this.rpc = rpc;
      this.encoding = Encoding.of(request);
      this.dispatcher = dispatcher;
      this.responder = new Responder(request, loop);
    }

    /// Executes the call and responds. Reports whether the call succeeded.
    Future<Boolean> run(byte[] body) {
      scheduleCheck();
      running.add(this);
      Future<Message> response =
          rpc.waits()
              ? dispatcher.await(() -> decode(body), allowance, responder)
              : dispatcher.execute(body.length, () -> decode(body), allowance);
      return response
          .andThen(_ -> running.remove(this))
          .compose(responder::finish)
          .map(true)
          .recover(failure -> responder.fail(CallFailure.of(failure, rpc.isWrite())).map(false));
    }

    private Message decode(byte[] body) {
      Message request = encoding.decode(body, rpc.request, allowance);
      cutOff.check(request);
      decoded = Optional.of(request);
      return request;
    }
  }
}
