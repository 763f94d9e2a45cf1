package meridian.bench.suite;

import com.google.protobuf.Message;
import dev.meridian.v1.GetRequest;
import dev.meridian.v1.PutRequest;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.util.concurrent.CompletableFuture;
import meridian.bench.load.Op;
import meridian.bench.load.Runner;
import meridian.bench.load.Store;
import meridian.runtime.grpc.FlushBatching;
import meridian.runtime.grpc.NodeServer;

/// Sends gets and puts to a gateway's gRPC API, on one connection.
final class GrpcRunner implements Runner, AutoCloseable {
  private static final ServiceMethod<Buffer, Buffer> GET = method("Get");
  private static final ServiceMethod<Buffer, Buffer> PUT = method("Put");

  private final Vertx vertx = NodeServer.vertx(1);
  private final Context context = vertx.getOrCreateContext();

  /// The gRPC client. It batches socket writes, as the official gRPC libraries do.
  private final GrpcClient client =
      GrpcClient.client(
          vertx,
          vertx
              .httpClientBuilder()
              .with(
                  new HttpClientOptions()
                      .setProtocolVersion(HttpVersion.HTTP_2)
                      .setHttp2ClearTextUpgrade(false))
              .withConnectHandler(FlushBatching::batch)
              .build());

  private final SocketAddress gateway;

  GrpcRunner(int port) {
    gateway = SocketAddress.inetSocketAddress(port, "127.0.0.1");
  }

  @Override
  public Store.Done run(Op op) {
    GrpcStatus status =
        switch (op) {
          case Op.Get(String key) -> call(GET, GetRequest.newBuilder().addKeys(key).build());
          case Op.Put(String key, String value) ->
              call(PUT, PutRequest.newBuilder().setKey(key).setValue(value).build());
          default -> throw new IllegalArgumentException("unsupported over gRPC: " + op);
        };
    if (status != GrpcStatus.OK) {
      throw new IllegalStateException("the gateway returned the gRPC status " + status);
    }
    return new Store.Done(Store.Ending.COMMITTED, 1);
  }

  /// Starts a Pipeline call on this connection.
  PipelineRunner openPipeline() {
    var opened = new CompletableFuture<PipelineRunner>();
    context.runOnContext(
        _ ->
            client
                .request(gateway, method("Pipeline"))
                .map(call -> new PipelineRunner(context, call))
                .onComplete(opened::complete, opened::completeExceptionally));
    return opened.join();
  }

  private GrpcStatus call(ServiceMethod<Buffer, Buffer> method, Message request) {
    Buffer body = Buffer.buffer(request.toByteArray());
    var status = new CompletableFuture<GrpcStatus>();
    context.runOnContext(
        _ ->
            client
                .request(gateway, method)
                .compose(call -> call.send(body))
                .compose(response -> response.last().map(_ -> response.status()))
                .onComplete(status::complete, status::completeExceptionally));
    return status.join();
  }

  private static ServiceMethod<Buffer, Buffer> method(String name) {
    return ServiceMethod.client(
        ServiceName.create("meridian.v1.KeyValue"),
        name,
        GrpcMessageEncoder.IDENTITY,
        GrpcMessageDecoder.IDENTITY);
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
