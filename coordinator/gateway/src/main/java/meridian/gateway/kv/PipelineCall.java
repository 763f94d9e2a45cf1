package meridian.gateway.kv;

import com.google.protobuf.Message;
import dev.meridian.v1.PipelineRequest;
import dev.meridian.v1.PipelineRequest.Operation;
import dev.meridian.v1.PipelineResponse;
import dev.meridian.v1.PipelineResponse.Result;
import io.netty.handler.codec.http2.Http2Error;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.GrpcMessageReader;
import meridian.gateway.http.PortLoop;

/// Implements the Pipeline call: runs the operations of a request stream concurrently, and streams
/// their results. Confined to one event loop.
///
/// An operation counts as running until its result has left. A slow cluster or a slow reader
/// therefore stops the intake, and [GrpcMessageReader] then stops the sender.
///
/// The stream's status is sent only after the results of all started operations. Otherwise a caller
/// could take a committed write for a failed one.
final class PipelineCall {
  /// No further message is taken while those in progress have this size.
  private static final int REQUEST_BYTES_ENOUGH = 2 << 20;

  /// The size limit of a response with several results. A larger result is sent alone.
  private static final int RESPONSE_BYTES_MAX = 64 << 10;

  private record Waiting(Operation operation, RequestMemory source) {}

  private record Finished(Result result, CallMemoryBudget allowance) {}

  private final HttpServerRequest request;
  private final PortLoop loop;
  private final CallAdmission admission;
  private final CallDispatcher dispatcher;
  private final MessageBudget budget;
  private final GrpcMessageReader input;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private final Queue<Finished> unsent = new ArrayDeque<>();
  private final Promise<Boolean> ended = Promise.promise();
  private int running;
  private long requestBytes;

  /// Whether the intake waits for the login, or for a message to be decoded.
  private boolean isPreparing = true;

  private boolean isWriting;
  private boolean isAdvanceQueued;
  private boolean isDisconnected;

  /// Why no more operations start.
  private Optional<CallFailure> failure = Optional.empty();

  PipelineCall(
      HttpServerRequest request,
      PortLoop loop,
      CallAdmission admission,
      CallDispatcher dispatcher,
      MessageBudget budget) {
    this.request = request;
    this.loop = loop;
    this.admission = admission;
    this.dispatcher = dispatcher;
    this.budget = budget;
    if (request.version() != HttpVersion.HTTP_2 || Encoding.of(request) != GrpcEncoding.NATIVE) {
      throw new CallFailure(
          FailureReason.UNIMPLEMENTED,
          "this call requires gRPC over HTTP/2: with JSON or gRPC-Web, send separate calls");
    }
    this.input =
        new GrpcMessageReader(
            request, loop, budget, refused -> stop(CallFailure.of(refused, false)));
  }

  /// @return whether the stream ended normally, once its last operation has finished
  Future<Boolean> start() {
    request.response().closeHandler(_ -> disconnected()).exceptionHandler(_ -> disconnected());
    input.start(this::queueAdvance);
    prepare(
        dispatcher
            .logIn()
            .andThen(
                login -> {
                  if (login.succeeded()) {
                    // Some clients wait for the headers before they send a message.
                    write(
                        () ->
                            request
                                .response()
                                .putHeader("content-type", GrpcEncoding.NATIVE.contentType)
                                .writeHead());
                  }
                }));
    return ended.future();
  }

  /// Drops the operations that have not started, and ends the stream after the others.
  void stop(CallFailure reason) {
    failure = Optional.of(failure.orElse(reason));
    input.close();
    while (!waiting.isEmpty()) {
      waiting.remove().source.release();
    }
    queueAdvance();
  }

  private void disconnected() {
    if (!ended.future().isComplete()) {
      isDisconnected = true;
      stop(new CallFailure(FailureReason.UNAVAILABLE, "the caller has disconnected"));
    }
  }

  /// Suspends the intake during a step whose failure ends the stream.
  private void prepare(Future<?> step) {
    isPreparing = true;
    step.onComplete(
        result -> {
          isPreparing = false;
          if (result.failed()) {
            stop(CallFailure.of(result.cause(), false));
          }
          queueAdvance();
        });
  }

  /// Advances after the tasks that are already queued, so that their results share a message.
  private void queueAdvance() {
    if (!isAdvanceQueued) {
      isAdvanceQueued = true;
      loop.context().runOnContext(_ -> advance());
    }
  }

  private void advance() {
    isAdvanceQueued = false;
    if (ended.future().isComplete()) {
      return;
    }
    if (!isWriting && !unsent.isEmpty()) {
      sendResults();
    }
    do {
      while (!waiting.isEmpty() && admission.tryStartOperation(running)) {
        startOperation(waiting.remove());
      }
    } while (takeMessage());
    input.regulate();
    if (input.isExhausted() && running == 0 && !isPreparing) {
      end();
    }
  }

  private boolean takeMessage() {
    if (isPreparing || !waiting.isEmpty() || requestBytes >= REQUEST_BYTES_ENOUGH) {
      return false;
    }
    Optional<byte[]> message = input.next();
    message.ifPresent(this::decode);
    return message.isPresent();
  }

  private void decode(byte[] message) {
    var memory = new RequestMemory(message.length);
    Future<Message> decoded =
        loop.compute(
            message.length,
            () -> {
              memory.allowance.charge(message.length);
              return GrpcEncoding.NATIVE.decode(message, Rpc.PIPELINE.request, memory.allowance);
            });
    prepare(
        decoded.andThen(
            result -> {
              if (result.succeeded() && failure.isEmpty()) {
                for (Operation operation :
                    ((PipelineRequest) result.result()).getOperationsList()) {
                  memory.users++;
                  waiting.add(new Waiting(operation, memory));
                }
              }
              memory.release();
            }));
  }

  private void startOperation(Waiting next) {
    running++;
    var allowance = new CallMemoryBudget(budget);
    PortLoop.catching(() -> execute(next.operation, allowance))
        .otherwise(error -> failed(next.operation, CallFailure.of(error, true)))
        .onSuccess(
            result -> {
              next.source.release();
              unsent.add(new Finished(result, allowance));
              queueAdvance();
            });
  }

  private Future<Result> execute(Operation operation, CallMemoryBudget allowance) {
    long startNanos = System.nanoTime();
    Message call = PipelineOperations.request(operation);
    Rpc rpc = Rpc.of(call);
    return dispatcher
        .execute(call.getSerializedSize(), () -> call, allowance)
        .andThen(result -> admission.recordDuration(rpc, result.succeeded(), startNanos))
        .map(response -> PipelineOperations.succeeded(operation, response))
        .otherwise(error -> failed(operation, CallFailure.of(error, rpc.isWrite())));
  }

  private Result failed(Operation operation, CallFailure error) {
    if (error.reason() == FailureReason.UNAUTHENTICATED) {
      stop(error); // each further operation would try the revoked credentials again
    }
    return PipelineOperations.failed(operation, error);
  }

  private void sendResults() {
    List<CallMemoryBudget> allowances = new ArrayList<>();
    var response = PipelineResponse.newBuilder();
    int bytes = 0;
    do {
      Finished next = unsent.remove();
      bytes += next.result.getSerializedSize();
      response.addResults(next.result);
      allowances.add(next.allowance);
    } while (!unsent.isEmpty()
        && bytes + unsent.element().result.getSerializedSize() <= RESPONSE_BYTES_MAX);
    isWriting = true;
    writeFrom(0, PortLoop.catching(() -> encode(response.build())))
        .onComplete(
            _ -> {
              isWriting = false;
              for (CallMemoryBudget allowance : allowances) {
                allowance.close();
                admission.endOperation(--running);
              }
              queueAdvance();
            });
  }

  /// Writes the rest of a message in chunks, so that the transfer timeout applies to each.
  private Future<Boolean> writeFrom(int start, Future<Buffer> message) {
    int end = start + ChunkedEncoder.CHUNK_BYTES;
    return write(
            () ->
                message.compose(
                    bytes ->
                        request
                            .response()
                            .write(bytes.slice(start, Math.min(end, bytes.length())))))
        .compose(
            hasLeft ->
                hasLeft && end < message.result().length()
                    ? writeFrom(end, message)
                    : Future.succeededFuture(hasLeft));
  }

  private Future<Buffer> encode(PipelineResponse response) {
    Supplier<Buffer> encoder = () -> GrpcEncoding.NATIVE.encode(response);
    // Several results are small enough for the loop, but a single one can have megabytes.
    return response.getResultsCount() > 1
        ? Future.succeededFuture(encoder.get())
        : loop.compute(response.getSerializedSize(), encoder);
  }

  private void end() {
    input.close();
    HttpServerResponse response = request.response();
    ended.complete(failure.isEmpty());
    write(
        () ->
            failure.isPresent()
                ? GrpcEncoding.NATIVE.fail(response, failure.get())
                : GrpcEncoding.NATIVE.succeed(response));
  }

  /// Writes to the stream. After a failed write, the stream is reset: a status would imply that no
  /// result is missing.
  private Future<Boolean> write(Supplier<Future<Void>> output) {
    if (isDisconnected) {
      return Future.succeededFuture(false);
    }
    return loop.write(request.connection(), output)
        .andThen(
            written -> {
              if (!written.result() && !isDisconnected) {
                disconnected();
                request.response().reset(Http2Error.INTERNAL_ERROR.code());
              }
            });
  }

  /// The memory of a request message, which is held until its last operation has been executed.
  private final class RequestMemory {
    private final CallMemoryBudget allowance = new CallMemoryBudget(budget);
    private final int bytes;

    /// The decoder and the operations that still need the message.
    private int users = 1;

    RequestMemory(int bytes) {
      this.bytes = bytes;
      requestBytes += bytes;
    }

    void release() {
      if (--users == 0) {
        allowance.close();
        requestBytes -= bytes;
      }
    }
  }
}
