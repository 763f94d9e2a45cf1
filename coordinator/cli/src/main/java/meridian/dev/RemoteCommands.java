package meridian.dev;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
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
final class RemoteCommands {
  private final DevShellCommands commands;

  private RemoteCommands(DevShellCommands commands) {
    this.commands = commands;
  }

  static Service of(DevCluster cluster) {
    var remote = new RemoteCommands(new DevShellCommands(cluster));
    var version = PingResponse.newBuilder().setVersion(Version.CURRENT).build();
    return Service.service(ControlMethods.SERVICE, ControlMethods.DESCRIPTOR)
        .bind(ControlMethods.SERVE_PING, call -> call.handler(_ -> call.response().end(version)))
        .bind(
            ControlMethods.SERVE_RUN,
            call -> call.last().compose(remote::run).onSuccess(call.response()::end))
        .build();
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
