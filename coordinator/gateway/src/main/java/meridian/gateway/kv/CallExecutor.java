package meridian.gateway.kv;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.MessageBudget;

/// Takes the calls of one event loop from their request to their response. Confined to that loop.
final class CallExecutor {
  private final PortLoop loop;
  private final CallAdmission admission;
  private final CallerConnectionPool callers;
  private final MessageBudget budget;
  private final RequestBodyReader uploads;
  private final Set<PipelineCall> pipelines = new HashSet<>();
  private final Set<Responder> waiting = new HashSet<>();

  private record Call(
      Rpc rpc,
      Encoding encoding,
      CallDispatcher dispatcher,
      CallMemoryBudget allowance,
      Responder responder) {}

  CallExecutor(
      PortLoop loop,
      CallAdmission admission,
      CallerConnectionPool callers,
      MessageBudget budget,
      PortLimits limits) {
    this.loop = loop;
    this.admission = admission;
    this.callers = callers;
    this.budget = budget;
    this.uploads = new RequestBodyReader(loop, limits);
  }

  boolean isServing() {
    return admission.isServing();
  }

  /// Ends the waiting calls, and the open pipelines after their running operations.
  void stopLongCalls() {
    waiting.forEach(Responder::stopWaiting);
    pipelines.forEach(pipeline -> pipeline.stop(CallFailure.shuttingDown()));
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
    return ended.andThen(_ -> pipelines.remove(pipeline));
  }

  /// Executes a call and responds. Reports whether the call succeeded.
  private Future<Boolean> run(Call call, byte[] body) {
    Supplier<Message> decoder = () -> call.encoding.decode(body, call.rpc.request, call.allowance);
    Future<Message> response;
    if (call.rpc.waits()) {
      waiting.add(call.responder);
      response =
          call.dispatcher
              .await(decoder, call.allowance, call.responder)
              .andThen(_ -> waiting.remove(call.responder));
    } else {
      response = call.dispatcher.execute(body.length, decoder, call.allowance);
    }
    return response
        .compose(call.responder::finish)
        .map(true)
        .recover(
            failure -> call.responder.fail(CallFailure.of(failure, call.rpc.isWrite())).map(false));
  }
}
