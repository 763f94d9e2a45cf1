package meridian.bench.suite;

import dev.meridian.v1.GetRequest;
import dev.meridian.v1.PipelineRequest;
import dev.meridian.v1.PipelineRequest.Operation;
import dev.meridian.v1.PipelineResponse;
import dev.meridian.v1.PipelineResponse.Result;
import dev.meridian.v1.PutRequest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.bench.load.Op;
import meridian.bench.load.Runner;
import meridian.bench.load.Store;

/// Sends the gets and puts of all clients on one Pipeline call of a gateway. Operations that are
/// submitted together share a message.
final class PipelineRunner implements Runner, AutoCloseable {
  private final Context loop;
  private final GrpcClientRequest<Buffer, Buffer> call;

  // The remaining state is confined to the event loop.
  private final Map<Long, CompletableFuture<Result>> unanswered = new HashMap<>();
  private final PipelineRequest.Builder unsent = PipelineRequest.newBuilder();
  private long lastId;
  private Optional<Throwable> failure = Optional.empty();

  /// Must be called on `loop`.
  PipelineRunner(Context loop, GrpcClientRequest<Buffer, Buffer> call) {
    this.loop = loop;
    this.call = call;
    call.exceptionHandler(this::fail);
    call.response().onComplete(this::listen, this::fail);
  }

  @Override
  public Store.Done run(Op op) {
    Operation.Builder operation = Operation.newBuilder();
    switch (op) {
      case Op.Get(String key) -> operation.setGet(GetRequest.newBuilder().addKeys(key));
      case Op.Put(String key, String value) ->
          operation.setPut(PutRequest.newBuilder().setKey(key).setValue(value));
      default -> throw new IllegalArgumentException("unsupported in a pipeline: " + op);
    }
    var answer = new CompletableFuture<Result>();
    loop.runOnContext(_ -> submit(operation, answer));
    Result result = answer.join();
    if (result.hasError()) {
      throw new IllegalStateException(
          "the gateway returned "
              + result.getError().getReason()
              + ": "
              + result.getError().getMessage());
    }
    return new Store.Done(Store.Ending.COMMITTED, 1);
  }

  private void submit(Operation.Builder operation, CompletableFuture<Result> answer) {
    if (failure.isPresent()) {
      answer.completeExceptionally(failure.get());
      return;
    }
    unanswered.put(++lastId, answer);
    if (unsent.addOperations(operation.setId(lastId)).getOperationsCount() == 1) {
      loop.runOnContext(_ -> flush());
    }
  }

  private void flush() {
    Buffer message = Buffer.buffer(unsent.build().toByteArray());
    unsent.clear();
    Future.succeededFuture(message).compose(call::write).onFailure(this::fail);
  }

  private void listen(GrpcClientResponse<Buffer, Buffer> response) {
    response.handler(this::receive);
    response.exceptionHandler(this::fail);
    response.endHandler(
        _ ->
            fail(
                new IllegalStateException(
                    "the pipeline ended with the gRPC status " + response.status())));
  }

  private void receive(Buffer message) {
    try {
      for (Result result : PipelineResponse.parseFrom(message.getBytes()).getResultsList()) {
        Objects.requireNonNull(unanswered.remove(result.getId()), "unknown id").complete(result);
      }
    } catch (IOException | RuntimeException unreadable) {
      fail(unreadable);
    }
  }

  private void fail(Throwable cause) {
    failure = Optional.of(cause);
    unanswered.values().forEach(answer -> answer.completeExceptionally(cause));
    unanswered.clear();
  }

  @Override
  public void close() {
    loop.runOnContext(_ -> call.cancel());
  }
}
