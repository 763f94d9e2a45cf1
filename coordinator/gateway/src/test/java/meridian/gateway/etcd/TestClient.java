package meridian.gateway.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.PutResponse;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import dev.meridian.etcd.TxnRequest;
import dev.meridian.etcd.TxnResponse;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import meridian.gateway.etcd.call.EtcdException;

/// A blocking gRPC client of etcd's API on loopback. Methods have names such as `KV/Range`, and a
/// failed call throws [EtcdException].
public final class TestClient implements AutoCloseable {
  private final Context loop;
  private final HttpClientAgent http;
  private final int port;
  private final Map<String, String> metadata = new ConcurrentHashMap<>();

  public TestClient(Vertx vertx, int port) {
    this.loop = vertx.getOrCreateContext();
    this.port = port;
    this.http =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_2)
                .setHttp2ClearTextUpgrade(false));
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
  }

  /// Sends metadata, such as `token`, with all later calls.
  public TestClient with(String name, String value) {
    metadata.put(name, value);
    return this;
  }

  public <R extends Message> R call(String method, Message request, R responseType) {
    Stream<R> stream = open(method, responseType);
    stream.send(request).end();
    R response = stream.take();
    stream.awaitEnd();
    return response;
  }

  public PutResponse put(String key, String value) {
    return put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)));
  }

  public PutResponse put(PutRequest.Builder request) {
    return call("KV/Put", request.build(), PutResponse.getDefaultInstance());
  }

  public RangeResponse get(String key) {
    return range(RangeRequest.newBuilder().setKey(bytes(key)));
  }

  public RangeResponse range(RangeRequest.Builder request) {
    return call("KV/Range", request.build(), RangeResponse.getDefaultInstance());
  }

  public TxnResponse txn(TxnRequest.Builder request) {
    return call("KV/Txn", request.build(), TxnResponse.getDefaultInstance());
  }

  public <R extends Message> Stream<R> open(String method, R responseType) {
    String space =
        method.startsWith("Lock/")
            ? "v3lockpb"
            : method.startsWith("Election/") ? "v3electionpb" : "etcdserverpb";
    return new Stream<>("/" + space + "." + method, responseType);
  }

  @Override
  public void close() {
    http.close().await();
  }

  /// One call.
  public final class Stream<R extends Message> implements AutoCloseable {
    private static final Object OK = new Object();

    private final R type;
    private final HttpClientRequest request;
    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
    private Buffer received = Buffer.buffer();

    private Stream(String path, R type) {
      this.type = type;
      var opened = new CompletableFuture<HttpClientRequest>();
      loop.runOnContext(
          _ -> start(path).onComplete(opened::complete, opened::completeExceptionally));
      request = opened.join();
    }

    private Future<HttpClientRequest> start(String path) {
      return http.request(HttpMethod.POST, port, "127.0.0.1", path)
          .andThen(
              (started, _) -> {
                if (started != null) {
                  started.setChunked(true).exceptionHandler(_ -> {});
                  started
                      .headers()
                      .add("content-type", "application/grpc")
                      .add("te", "trailers")
                      .addAll(metadata);
                  started.response().onComplete(this::listen, events::add);
                }
              });
    }

    public Stream<R> send(Message message) {
      return sendBytes(message.toByteArray());
    }

    public Stream<R> sendBytes(byte[] message) {
      Buffer frame =
          Buffer.buffer().appendByte((byte) 0).appendInt(message.length).appendBytes(message);
      loop.runOnContext(_ -> request.write(frame));
      return this;
    }

    /// Says that no further request follows.
    public Stream<R> end() {
      loop.runOnContext(_ -> request.end());
      return this;
    }

    /// Waits for the next response.
    @SuppressWarnings("unchecked") // the parser of `type` has made it
    public R take() {
      Object next = next();
      if (next.equals(OK)) {
        throw new AssertionError("the call has ended without a further response");
      }
      return (R) next;
    }

    /// Waits until the call succeeds without a further response.
    public void awaitEnd() {
      Object next = next();
      if (!next.equals(OK)) {
        throw new AssertionError("unexpected response: " + next);
      }
    }

    private Object next() {
      try {
        return switch (events.poll(1, TimeUnit.MINUTES)) {
          case null -> throw new AssertionError("no response in time");
          case EtcdException failure -> throw new EtcdException(failure.status(), failure.text());
          case Throwable broken -> throw new IllegalStateException(broken);
          case Object event -> event;
        };
      } catch (InterruptedException interrupted) {
        throw new IllegalStateException(interrupted);
      }
    }

    private void listen(HttpClientResponse response) {
      response
          .handler(this::receive)
          .exceptionHandler(events::add)
          .endHandler(
              _ ->
                  events.add(
                      status(
                          response.headers().contains("grpc-status")
                              ? response.headers()
                              : response.trailers())));
    }

    private static Object status(MultiMap fields) {
      var status = GrpcStatus.valueOf(Integer.parseInt(fields.get("grpc-status")));
      String text = Objects.requireNonNullElse(fields.get("grpc-message"), "").replace("+", "%2B");
      return status == GrpcStatus.OK
          ? OK
          : new EtcdException(status, URLDecoder.decode(text, StandardCharsets.UTF_8));
    }

    private void receive(Buffer chunk) {
      received.appendBuffer(chunk);
      while (received.length() >= 5 && received.length() >= 5 + received.getInt(1)) {
        int end = 5 + received.getInt(1);
        try {
          events.add(type.getParserForType().parseFrom(received.getBytes(5, end)));
        } catch (IOException malformed) {
          events.add(malformed);
        }
        received = Buffer.buffer(received.getBytes(end, received.length()));
      }
    }

    /// Cancels the call.
    @Override
    public void close() {
      loop.runOnContext(_ -> request.reset(8));
    }
  }
}
