package meridian.harness.etcd;

import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.client.grpc.Dialling;
import meridian.net.HostPort;

/// Calls etcd's gRPC API. It never repeats a request, so a write takes effect at most once.
/// Thread-safe.
final class EtcdPort implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 10;

  /// A call has failed, and may or may not have taken effect.
  static final class CallFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CallFailedException(Throwable cause) {
      super(cause);
    }
  }

  private final Vertx vertx = Vertx.vertx(Dialling.clientOptions());
  private final Context loop = vertx.getOrCreateContext();
  private final GrpcClient client =
      GrpcClient.client(
          vertx,
          new HttpClientOptions()
              .setProtocolVersion(HttpVersion.HTTP_2)
              .setHttp2ClearTextUpgrade(false));
  private final Supplier<HostPort> address;

  /// @param address chooses the server for a call
  EtcdPort(Supplier<HostPort> address) {
    this.address = address;
  }

  /// Sends one request, and waits for the first response.
  ///
  /// @param method such as `KV/Range`
  /// @param type the default instance of the response
  <R extends Message> R call(String method, Message request, R type) {
    var answer = new CompletableFuture<R>();
    try (var call = new Call<>(method, type, answer::complete)) {
      call.send(request, true);
      var _ = call.ended.thenAccept(answer::completeExceptionally);
      return answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException failure) {
      throw new CallFailedException(failure);
    }
  }

  /// Starts a call that streams in both directions.
  <R extends Message> Call<R> stream(String method, R type, Consumer<R> listener) {
    return new Call<>(method, type, listener);
  }

  /// A call in progress.
  final class Call<R extends Message> implements AutoCloseable {
    private final CompletableFuture<GrpcClientRequest<Message, R>> started =
        new CompletableFuture<>();
    private final CompletableFuture<Throwable> ended = new CompletableFuture<>();

    private Call(String method, R type, Consumer<R> listener) {
      String[] names = method.split("/", -1);
      ServiceMethod<R, Message> described =
          ServiceMethod.client(
              ServiceName.create("etcdserverpb", names[0]),
              names[1],
              GrpcMessageEncoder.encoder(),
              GrpcMessageDecoder.decoder(type));
      HostPort server = address.get();
      loop.runOnContext(
          _ ->
              client
                  .request(SocketAddress.inetSocketAddress(server.port(), server.host()), described)
                  .compose(request -> begin(request, listener))
                  .onFailure(ended::complete));
    }

    private Future<GrpcClientResponse<Message, R>> begin(
        GrpcClientRequest<Message, R> request, Consumer<R> listener) {
      request.connection().exceptionHandler(_ -> {}); // Vert.x logs unhandled errors as severe
      request.exceptionHandler(ended::complete);
      started.complete(request);
      return request
          .response()
          .onSuccess(
              response -> {
                response.handler(listener::accept);
                response.exceptionHandler(ended::complete);
                response.endHandler(
                    _ ->
                        ended.complete(
                            new IllegalStateException(
                                Optional.ofNullable(response.statusMessage())
                                    .orElse("the call has ended"))));
              });
    }

    void send(Message message, boolean isLast) {
      onLoop(request -> (isLast ? request.end(message) : request.write(message)).otherwiseEmpty());
    }

    private void onLoop(Consumer<GrpcClientRequest<Message, R>> action) {
      loop.runOnContext(
          _ -> {
            // The future drops the exception of an action on a stream that is already closed.
            var _ = started.thenAccept(action);
          });
    }

    boolean hasEnded() {
      return ended.isDone();
    }

    @Override
    public void close() {
      if (!hasEnded()) {
        onLoop(GrpcClientRequest::cancel);
      }
    }
  }

  @Override
  public void close() {
    vertx.close();
  }
}
