package meridian.backup.etcd.source;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.MessageSizeOverflowException;
import io.vertx.grpc.common.ServiceName;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import meridian.backup.BackupException;
import meridian.exit.ExitCode;
import meridian.net.HostPort;
import meridian.net.NetworkErrors;

/// A gRPC call with one request, whose responses a blocking reader takes one at a time. Flow
/// control holds back the others.
final class GrpcCall<T> implements AutoCloseable {
  static final int MESSAGE_BYTES_MAX = 32 * 1024 * 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Context loop;
  private final Parser<T> parser;

  /// Each element returns a response, or throws the failure of the call.
  private final BlockingQueue<Supplier<T>> arrived = new LinkedBlockingQueue<>();

  // Only the event loop uses these two.
  private Runnable fetch = () -> {};
  private Runnable cancel = () -> {};

  GrpcCall(Context loop, Parser<T> parser) {
    this.loop = loop;
    this.parser = parser;
  }

  /// @param method such as `KV/Range`
  void start(
      GrpcClient client,
      HostPort member,
      String method,
      Optional<String> token,
      MessageLite message) {
    String[] names = method.split("/", -1);
    loop.runOnContext(
        _ ->
            client
                .request(SocketAddress.inetSocketAddress(member.port(), member.urlHost()))
                .compose(
                    request -> {
                      cancel = request::cancel;
                      request
                          .connection()
                          .exceptionHandler(_ -> {}); // Vert.x logs unhandled errors as severe
                      request.exceptionHandler(this::fail);
                      request
                          .serviceName(ServiceName.create("etcdserverpb", names[0]))
                          .methodName(names[1]);
                      // Otherwise a partitioned member keeps a watch open, and delivers nothing.
                      request.headers().set("hasleader", "true");
                      token.ifPresent(text -> request.headers().set("token", text));
                      request.end(Buffer.buffer(message.toByteArray()));
                      return request.response().onSuccess(this::listen);
                    })
                .onFailure(this::fail));
  }

  private void listen(GrpcClientResponse<Buffer, Buffer> response) {
    fetch = () -> response.fetch(1);
    response.pause();
    response.messageHandler(
        message -> {
          byte[] bytes = message.payload().getBytes();
          arrived.add(() -> parse(bytes));
        });
    response.invalidMessageHandler(this::fail);
    response.exceptionHandler(this::fail);
    response.errorHandler(error -> fail(new CallException("the call was reset: " + error)));
    response.endHandler(
        _ ->
            fail(
                new CallException(
                    Optional.ofNullable(response.statusMessage())
                        .or(() -> Optional.ofNullable(response.trailers().get("grpc-message")))
                        .orElse("the call ended without a response"))));
    fetch.run();
  }

  private T parse(byte[] bytes) {
    try {
      return parser.parseFrom(bytes);
    } catch (InvalidProtocolBufferException malformed) {
      throw new CallException("the response is malformed: " + malformed.getMessage());
    }
  }

  void fail(Throwable why) {
    arrived.add(
        () -> {
          throw switch (why) {
            case CallException known -> known;
            // Vert.x passes this to the request's handler of exceptions.
            case MessageSizeOverflowException _ ->
                new CallException(
                    CallException.Kind.TOO_LARGE,
                    "a response exceeds " + MESSAGE_BYTES_MAX + " bytes");
            default -> new CallException(describe(why));
          };
        });
  }

  /// Uses the innermost cause, because only that explains a failed TLS handshake.
  private static String describe(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null ? NetworkErrors.describe(failure) : describe(cause);
  }

  /// Returns the next response, or empty if none arrives in time.
  Optional<T> poll(Duration wait) {
    try {
      Optional<T> next =
          Optional.ofNullable(arrived.poll(wait.toNanos(), TimeUnit.NANOSECONDS))
              .map(Supplier::get);
      next.ifPresent(_ -> loop.runOnContext(_ -> fetch.run()));
      return next;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new BackupException(ExitCode.UNAVAILABLE, "interrupted");
    }
  }

  T take() {
    return poll(TIMEOUT)
        .orElseThrow(
            () -> new CallException("no answer within " + TIMEOUT.toSeconds() + " seconds"));
  }

  @Override
  public void close() {
    loop.runOnContext(
        _ -> {
          try {
            cancel.run();
          } catch (IllegalStateException ended) {
            // The stream is already closed.
          }
        });
  }
}
