package meridian.gateway.kv;

import dev.meridian.v1.GetRequest;
import dev.meridian.v1.PipelineRequest;
import dev.meridian.v1.PipelineRequest.Operation;
import dev.meridian.v1.PipelineResponse;
import dev.meridian.v1.PipelineResponse.Result;
import dev.meridian.v1.PutRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import meridian.runtime.grpc.NodeServer;

/// One Pipeline call on an HTTP/2 connection of its own.
final class PipelineClient implements AutoCloseable {
  private final Vertx vertx = NodeServer.vertx(1);
  private final HttpClientAgent http =
      vertx.createHttpClient(
          new HttpClientOptions()
              .setProtocolVersion(HttpVersion.HTTP_2)
              .setHttp2ClearTextUpgrade(false)
              .setInitialSettings(new Http2Settings().setInitialWindowSize(1 << 16))
              .setHttp2ConnectionWindowSize(1 << 20));
  private final int port;
  private final HttpClientRequest request;
  private final BlockingQueue<Result> results = new LinkedBlockingQueue<>();
  private final CompletableFuture<String> status = new CompletableFuture<>();
  private Buffer received = Buffer.buffer();

  PipelineClient(TestPort port) {
    this(port, Map.of());
  }

  PipelineClient(TestPort port, Map<String, String> headers) {
    this.port = port.server.port();
    request = open(Rpc.PIPELINE).setChunked(true).exceptionHandler(_ -> {});
    request.headers().addAll(headers);
    request.response().onComplete(this::listen, status::completeExceptionally);
    request.writeHead();
    request.response().await();
  }

  private HttpClientRequest open(Rpc rpc) {
    return http.request(HttpMethod.POST, port, "127.0.0.1", rpc.grpcPath)
        .await()
        .putHeader("content-type", "application/grpc");
  }

  private void listen(HttpClientResponse response) {
    response
        .handler(this::receive)
        .exceptionHandler(status::completeExceptionally)
        .endHandler(
            _ -> {
              var fields =
                  response.headers().contains("grpc-status")
                      ? response.headers()
                      : response.trailers();
              status.complete(
                  "0".equals(fields.get("grpc-status")) ? "OK" : fields.get("meridian-reason"));
            });
  }

  private void receive(Buffer chunk) {
    received.appendBuffer(chunk);
    while (received.length() >= 5 && received.length() >= 5 + received.getInt(1)) {
      int end = 5 + received.getInt(1);
      try {
        results.addAll(PipelineResponse.parseFrom(received.getBytes(5, end)).getResultsList());
      } catch (IOException malformed) {
        status.completeExceptionally(malformed);
      }
      received = Buffer.buffer(received.getBytes(end, received.length()));
    }
  }

  static Operation get(long id, String key) {
    return Operation.newBuilder().setId(id).setGet(GetRequest.newBuilder().addKeys(key)).build();
  }

  static Operation put(long id, String key, String value) {
    return Operation.newBuilder()
        .setId(id)
        .setPut(PutRequest.newBuilder().setKey(key).setValue(value))
        .build();
  }

  static Buffer message(Operation... operations) {
    return GrpcEncoding.NATIVE.encode(
        PipelineRequest.newBuilder().addAllOperations(List.of(operations)).build());
  }

  Future<Void> send(Buffer bytes) {
    return request.write(bytes);
  }

  Result call(Operation operation) throws InterruptedException {
    send(message(operation));
    return results.take();
  }

  /// Waits for results, and returns them in the order of their ids.
  List<Result> take(int count) throws InterruptedException {
    List<Result> taken = new ArrayList<>();
    while (taken.size() < count) {
      taken.add(results.take());
    }
    taken.sort(Comparator.comparingLong(Result::getId));
    return taken;
  }

  /// Makes an ordinary call on the same connection, and returns the size of its response.
  int unaryGet() {
    HttpClientRequest get = open(Rpc.GET);
    Future<Buffer> body = get.response().compose(HttpClientResponse::body);
    get.end(GrpcEncoding.NATIVE.encode(GetRequest.getDefaultInstance()));
    return body.await().length();
  }

  HttpClientResponse response() {
    return request.response().await();
  }

  void end() {
    request.end();
  }

  /// Waits for the end of the stream, and returns `OK` or the reason.
  String status() throws InterruptedException, ExecutionException {
    return status.get();
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
