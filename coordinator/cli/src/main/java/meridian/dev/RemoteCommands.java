package meridian.dev;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.Service;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.client.Version;
import meridian.shell.ShellError;
import meridian.shell.Table;
import meridian.wire.proto.PingResponse;
import meridian.wire.proto.RunRequest;
import meridian.wire.proto.RunResponse;

/// Serves [DevShellCommands] over gRPC to other processes on this machine. Any node accepts
/// commands about any other node.
final class RemoteCommands implements Service {
  private final DevShellCommands commands;

  private RemoteCommands(DevShellCommands commands) {
    this.commands = commands;
  }

  static Service of(DevCluster cluster) {
    return new RemoteCommands(new DevShellCommands(cluster));
  }

  @Override
  public ServiceName name() {
    return ControlMethods.SERVICE;
  }

  @Override
  public ServiceDescriptor descriptor() {
    return ControlMethods.DESCRIPTOR;
  }

  /// Vert.x's own builder of services leaves this list empty, so that no method would be served.
  @Override
  public List<ServiceMethod<?, ?>> methods() {
    return List.of(ControlMethods.SERVE_PING, ControlMethods.SERVE_RUN);
  }

  @Override
  @SuppressWarnings("unchecked") // each method decodes and encodes its own messages
  public <Q, R> Handler<GrpcServerRequest<Q, R>> handler(ServiceMethod<Q, R> method) {
    return call ->
        call.last().compose(this::respond).onSuccess(response -> call.response().end((R) response));
  }

  private Future<?> respond(Object request) {
    return request instanceof RunRequest command
        ? run(command)
        : Future.succeededFuture(PingResponse.newBuilder().setVersion(Version.CURRENT).build());
  }

  private Future<RunResponse> run(RunRequest request) {
    Context loop = Vertx.currentContext();
    Promise<RunResponse> promise = Promise.promise();
    // Never run on an event loop: starting a node is slow, and crashing one waits for its event
    // loop.
    Thread.ofVirtual()
        .name("meridian-remote-command")
        .start(
            () -> {
              RunResponse response = answer(request.getCommand());
              loop.runOnContext(go -> promise.complete(response));
            });
    return promise.future();
  }

  private RunResponse answer(String command) {
    List<String> words = List.of(command.strip().split("\\s+"));
    try {
      Table table = commands.run(words.getFirst(), words.subList(1, words.size()));
      return RunResponse.newBuilder().setDone(true).setSaid(text(table)).build();
    } catch (ShellError error) {
      return RunResponse.newBuilder().setSaid(String.valueOf(error.getMessage())).build();
    }
  }

  private static String text(Table table) {
    return table
        .line()
        .orElseGet(
            () ->
                table.rows().stream().map(RemoteCommands::text).collect(Collectors.joining("\n")));
  }

  private static String text(List<Optional<String>> row) {
    return row.stream().map(cell -> cell.orElse("")).collect(Collectors.joining("\t"));
  }
}
